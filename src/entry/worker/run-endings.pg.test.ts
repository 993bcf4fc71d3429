// @module-tag slow
// Every kind of run, through every ending, under a permanent worker and under a pass.

import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { type Ending, scriptedRuns } from '../../../test/services/builders/scripted-runs.ts';
import { testDatabase } from '../../../test/services/servers/postgres.ts';
import { startServiceNow } from '../../../test/services/servers/servicenow.ts';
import { parseConfig } from '../../platform/config.ts';
import { openJobs } from '../../platform/jobs/open-jobs.ts';
import { runPass } from '../../platform/jobs/pass.ts';
import type { JobReport, RunWorkDeps } from '../../platform/jobs/perform.ts';
import { enqueueRun, type RunKind } from '../../platform/jobs/run-kinds.ts';
import { listRuns } from '../../platform/jobs/runs.ts';
import { workOnRuns } from '../../platform/jobs/work.ts';
import { silentLog } from '../../platform/log.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { allQueues, runKinds } from '../queues.ts';

type JobState = 'completed' | 'retry' | 'dead';

/** Each kind's job data, and what becomes of its job. By default, a failed or stopped one is retried, and a busy one dropped. */
const cases: Record<string, { input: object } & Partial<Record<Ending, JobState>>> = {
  archive: { input: { table: 'ordens' } },
  backup: { input: {} },
  drill: { input: {} },
  load: { input: { table: 'a.b', arguments: [] }, busy: 'retry' },
  consolidate: { input: { source: 's3://in/x', table: 'raw.events' } },
  table_retention: { input: {} },
  pipeline: { input: { pipeline: 'vendas' }, busy: 'retry' },
  pipeline_checks: { input: { pipeline: 'cambio' }, busy: 'retry' },
  transform: { input: { table: 'gold.t' }, failed: 'completed', killed: 'completed', stopped: 'dead' },
  model_watch: { input: { model: 'pd' } },
  model_train: { input: { model: 'pd' } },
  publish: { input: { name: 'bi' }, failed: 'dead', killed: 'dead', stopped: 'dead' },
  migrate: { input: { name: 'erp', plan: '/plans/erp' } },
  maintenance: { input: { scope: 'files' }, failed: 'dead', killed: 'dead', stopped: 'dead' },
};

type Expected = { ending: Ending; job: JobState; runs: object[]; report: object; hasIncident?: true };

const incomplete = ['a file is unread'];
const failure = (ending: Ending, error: string): Expected => ({
  ending,
  job: 'retry',
  runs: [{ state: 'failed', error }],
  report: { outcome: 'failed', error, runId: expect.stringMatching(/^run_/) },
  hasIncident: true,
});

const endings: Expected[] = [
  {
    ending: 'done',
    job: 'completed',
    runs: [{ state: 'done' }],
    report: { outcome: 'done', runId: expect.stringMatching(/^run_/) },
  },
  {
    ending: 'incomplete',
    job: 'completed',
    runs: [{ state: 'done', details: { incomplete } }],
    report: { outcome: 'incomplete', incomplete },
  },
  { ending: 'busy', job: 'completed', runs: [], report: { outcome: 'busy', runId: null } },
  {
    ending: 'stopped',
    job: 'retry',
    runs: [{ state: 'cancelled' }],
    report: { outcome: 'done', stopped: true },
  },
  failure('failed', 'the source is down'),
  failure('killed', 'out of memory'),
  failure('overdue', 'killed after --max-minutes'),
];

const { pool: db, url, drop } = await testDatabase();
const log = silentLog();
afterAll(drop);

const inputOf = ({ name }: RunKind<object>): object => (cases[name] ?? expect.unreachable(name)).input;

const jobState = async (kind: RunKind<object>): Promise<string | undefined> => {
  const { rows } = await db.query<{ state: string }>(
    `SELECT CASE name WHEN $1 THEN state::text ELSE 'dead' END AS state FROM pgboss.job
     WHERE name IN ($1, $1 || '_dead') AND data -> 'input' = $2 ORDER BY name DESC`,
    [kind.name, inputOf(kind)],
  );
  return rows[0]?.state;
};

const underWorker = async (deps: RunWorkDeps, kind: RunKind<object>): Promise<JobReport[]> => {
  await workOnRuns(deps, kind);
  await vi.waitFor(async () => expect(await jobState(kind)).toMatch(/completed|retry|dead/), 60_000);
  return [];
};

/** The pass's time is up during its first run, so that it does not wait for a busy subject. */
const underPass = async (deps: RunWorkDeps, kind: RunKind<object>): Promise<JobReport[]> => {
  const timeUp = new AbortController();
  const runLastro: RunWorkDeps['runLastro'] = (...call) =>
    deps.runLastro(...call).finally(() => timeUp.abort());

  return runPass({ ...deps, runLastro, clock: () => new Date(), signal: timeUp.signal }, [{ work: kind }]);
};

describe.each([
  { under: 'a worker', perform: underWorker },
  { under: 'a pass', perform: underPass },
])('under $under', ({ perform }) => {
  describe.each(endings)('a run that is $ending', ({ ending, job, runs, report, hasIncident = false }) => {
    const reports: JobReport[] = [];
    let incidents: unknown[];

    beforeAll(async () => {
      await db.query('DELETE FROM runs; DELETE FROM pgboss.job');
      using instance = await startServiceNow({});
      const jobs = await openJobs({ url, queues: allQueues, works: false, log });
      for (const kind of runKinds) await transaction(db, (tx) => enqueueRun(jobs, tx, kind, inputOf(kind)));

      for (const kind of runKinds) {
        const runLastro = scriptedRuns(db, (args) => {
          const isFollowUp = args.join() !== kind.command(inputOf(kind)).join();
          return { kind: kind.name, subject: isFollowUp ? 'other' : kind.subject(inputOf(kind)), ending };
        });
        reports.push(
          ...(await perform(
            { jobs, db, log, config: parseConfig({}), runLastro, serviceNow: instance.serviceNow },
            kind,
          )),
        );
      }
      await jobs.close();
      incidents = instance.rows.map(({ correlation_id }) => correlation_id);
    });

    it.each(runKinds)('leaves the right record, job and incident: $name', async (kind) => {
      const { name } = kind;
      const subject = kind.subject(inputOf(kind));

      expect(await listRuns(db, { kinds: [name], subject })).toMatchObject(runs);
      expect(await jobState(kind)).toBe(cases[name]?.[ending === 'overdue' ? 'killed' : ending] ?? job);
      expect(incidents.includes(`lastro:${name}:${subject}`)).toBe(hasIncident);
    });

    if (perform === underPass) {
      it('is reported', () => {
        expect(reports).toMatchObject(runKinds.map(({ name }) => ({ kind: name, ...report })));
      });
    }
  });
});
