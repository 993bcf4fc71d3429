import { expect, it } from 'vitest';
import type { JobReport } from '../../platform/jobs/perform.ts';
import { describePass } from './pass-report.ts';

const run: JobReport = { kind: 'pipeline', subject: 'sales', runId: null, outcome: 'done' };

const report = (details: Partial<JobReport>) =>
  describePass({
    runs: [{ ...run, ...details }],
    alerts: [],
    stopped: false,
    notices: [],
    lacking: ['credit models'],
    behind: [],
    causes: { removed: [], unbuilt: [] },
    incomplete: [],
  });

it.each<[string, Partial<JobReport>, string]>([
  [
    "prints the command's lines and notices",
    { runId: 'run_1', summary: ['5 records'], notices: ['new field'] },
    'pipeline sales: done (run_1)\n  5 records\n  new field',
  ],
  ['omits a run without work', { summary: [] }, 'Nothing is due.'],
  ['prints a run whose command has no summary', { runId: 'run_1' }, 'pipeline sales: done (run_1)'],
  [
    'prints an incomplete run without work',
    { summary: [], outcome: 'incomplete' },
    'pipeline sales: incomplete',
  ],
  [
    'prints the cause below a failed run',
    { outcome: 'failed', error: 'no such column\nLINE 1' },
    'pipeline sales: failed\n  no such column',
  ],
  [
    "does not repeat a cause that the command's lines have",
    { outcome: 'failed', error: 'HTTP 503', summary: ['daily: failed: HTTP 503'] },
    'pipeline sales: failed\n  daily: failed: HTTP 503',
  ],
  [
    'names the run that is in progress',
    { outcome: 'busy', busyWith: 'run_0' },
    'pipeline sales: busy\n  run run_0 is in progress',
  ],
])('the text of a pass %s', (_, details, text) => {
  expect(report(details).text).toBe(text);
});

it('the JSON of a pass has the runs without work, and the systems that are not configured', () => {
  expect(report({ summary: [] }).result).toMatchObject({
    fields: { runs: [run], notices: ['Not configured here: credit models.'] },
  });
});
