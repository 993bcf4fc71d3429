// @module-tag slow
import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { shardOf } from '../services/runner/shard.ts';
import { partOf, suiteNamed } from '../services/runner/suites.ts';
import { scenarios } from '../upgrade/scenarios.ts';
import { recordDurations } from './durations.ts';
import { releaseJobs } from './jobs.ts';
import { resultOf, runJob } from './run-jobs.ts';

const newCheck = (changes = {}) => ({
  folder: mkdtempSync(join(tmpdir(), 'lastro-release-')),
  commit: 'aaa',
  seed: '1',
  limitMs: 60_000,
  requireUnchanged: () => {},
  signal: new AbortController().signal,
  ...changes,
});

const job = (script: string) => ({ name: 'job', command: ['sh', '-c', script] });

it('gives every file of the long suites, and every upgrade scenario, to a job', () => {
  const jobs = releaseJobs();
  const given = (script) => jobs.flatMap(({ command }) => (command.includes(script) ? command : []));

  expect(given('test:crash')).toEqual(expect.arrayContaining(suiteNamed('crash').files));
  expect(given('test:peers')).toEqual(expect.arrayContaining(suiteNamed('peers').files));
  expect(given('test:upgrade')).toEqual(expect.arrayContaining(Object.keys(scenarios)));
  expect(new Set(jobs.map(({ name }) => name)).size).toBe(jobs.length);
});

it('runs each file with long tests in exactly one suite', () => {
  const files = [...suiteNamed('long').files, ...suiteNamed('crash').files];

  expect(releaseJobs().flatMap(({ command }) => command)).toContain('test:long');
  expect(files).toEqual(
    expect.arrayContaining(['test/mandates/model-limits.pg.test.ts', 'portal/test/portal.chromium.test.ts']),
  );
  expect(new Set(files).size).toBe(files.length);
});

it.each(['slow', 'package'])(
  'gives exactly one job the files of test:%s that are not in its core part',
  (name) => {
    const suite = suiteNamed(name);
    const [core, extended] = ['core', 'extended'].map((part) => partOf(suite, part).files);
    // The peers jobs repeat some files against other servers.
    const given = releaseJobs()
      .filter((job) => !job.name.startsWith('peers-'))
      .flatMap(({ command }) => command);

    expect(extended).not.toEqual([]);
    expect([...core, ...extended].sort()).toEqual(suite.files.toSorted());
    expect(given.filter((path) => extended.includes(path)).sort()).toEqual(extended.toSorted());
    expect(() => partOf(suite, 'short')).toThrow('expected core or extended');
  },
);

it('keeps the tests that the guarantees name in the core part', () => {
  const guarantees = readFileSync(join(import.meta.dirname, '../../docs/guarantees.md'), 'utf8');
  const { files } = partOf(suiteNamed('slow'), 'extended');

  expect(files.filter((path) => guarantees.includes(path))).toEqual([]);
});

it.each([
  ['the services lose no lease on a busy machine', 'soak-busy'],
  ['every outage alert resolves', 'soak-outages'],
])('runs the soak test "%s" only in %s', (title, expected) => {
  const soakJobs = releaseJobs().filter(({ command }) => command.includes('test:soak'));
  const running = soakJobs.filter(({ titles = '' }) => new RegExp(titles).test(title));

  expect(running.map(({ name }) => name)).toEqual([expected]);
});

it('gives every case to exactly one shard', () => {
  const cases = [1, 2, 3, 4, 5, 6, 7];

  expect(['1/3', '2/3', '3/3'].flatMap((shard) => shardOf(cases, shard)).sort()).toEqual(cases);
  expect(() => shardOf(cases, '4/3')).toThrow('such as 2/3');
});

it('repeats a failed job, and a passed one only on another commit', async () => {
  const check = newCheck();

  expect((await runJob(check, job('false'))).outcome).toBe('failed');
  expect((await runJob(check, job('test $LASTRO_TEST_SEED = 1'))).outcome).toBe('passed');
  expect(await runJob(check, job('false'))).toMatchObject({ outcome: 'passed', commit: 'aaa' });
  expect((await runJob({ ...check, commit: 'bbb' }, job('false'))).outcome).toBe('failed');
});

it.each([
  ['servers.peers.test.ts: PgBouncer is not installed', 'failed'],
  ['sqlserver.peers.test.ts: a real server', 'passed'],
])('records a job that skips "%s" as %s', async (test, outcome) => {
  expect(await runJob(newCheck(), job(`echo 'skipped: ${test}'`))).toMatchObject({
    outcome,
    skips: [{ test }],
  });
});

it('stops a job at its time limit', async () => {
  expect((await runJob(newCheck({ limitMs: 20 }), job('sleep 100'))).outcome).toBe('timed out');
});

it('records nothing for an interrupted job', async () => {
  const check = newCheck({ signal: AbortSignal.timeout(20) });

  await expect(runJob(check, job('sleep 100'))).rejects.toThrow('aborted');
  expect(resultOf(check, job(''))).toBeUndefined();
});

it("lists the duration of each job's latest pass", () => {
  const file = join(newCheck().folder, 'durations.md');
  const result = (seconds, changes = {}) => ({ seconds, outcome: 'passed', skips: [], ...changes });
  const record = (results) => recordDurations(file, new Map(Object.entries(results)));
  const skips = [{ reason: 'no server' }, { reason: 'no server' }];

  record({ kept: result(61), repeated: result(61), failed: result(61), removed: result(61) });
  record({
    kept: undefined,
    repeated: result(121, { skips }),
    failed: result(121, { outcome: 'failed' }),
  });
  record({
    kept: undefined,
    repeated: undefined,
    failed: undefined,
    new: result(181, { outcome: 'failed' }),
  });

  expect(readFileSync(file, 'utf8').match(/^\| `.*/gm)).toEqual([
    '| `kept` | 2 |  |',
    '| `repeated` | 3 | 2: no server |',
    '| `failed` | 2 |  |',
    '| `new` | | |',
  ]);
});
