import { z } from 'zod';
import { type ConfiguredLake, transformOwner } from '../lake/lake.ts';
import { loadPipelines } from '../pipelines/pipelines.ts';
import { withOpened } from '../platform/cli/context.ts';
import type { Config } from '../platform/config.ts';
import { openDuckDb } from '../platform/duckdb/session.ts';
import type { Queue } from '../platform/jobs/jobs.ts';
import {
  enqueueRun,
  type RunKind,
  type RunWorkDeps,
  runQueue,
  workOnRuns,
} from '../platform/jobs/run-kinds.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { type GaugeDeps, queriedGauge } from '../platform/postgres/queried-gauge.ts';
import { dueTransforms } from './due.ts';
import { loadTransforms } from './folder.ts';
import { recordFiles } from './store.ts';

export const transformRun: RunKind<{ table: string }> = {
  name: transformOwner,
  role: 'data',
  input: z.strictObject({ table: z.string() }),
  subject: ({ table }) => table,
  command: ({ table }) => ['transform', 'run', '--json', '--', table],
  failure: (table) => `Transform ${table} failed`,
  docs: 'docs/data/transforms.md',
  staysDue: true,
  retry: { retryLimit: 0 },
  warm: true,
};

const dueQueue: Queue<object> = {
  name: 'transform-due',
  role: 'data',
  retryLimit: 0,
  retryDelaySeconds: 1,
  retryDelayMaxSeconds: 1,
  expireInSeconds: 600,
};

export const transformQueues: readonly Queue<object>[] = [dueQueue, runQueue(transformRun)];

type DueDeps = Pick<RunWorkDeps, 'db'> & {
  readonly jobs: Pick<RunWorkDeps['jobs'], 'enqueue'>;
  readonly config: Pick<Config, 'LASTRO_TRANSFORMS' | 'LASTRO_PIPELINES' | 'LASTRO_HOME'>;
  readonly ignoresPauses?: boolean | undefined;
  readonly clock: () => Date;
  readonly openLake: () => Promise<ConfiguredLake>;
};

/** Records added and removed SQL files, and queues a run for each table that needs a refresh. Returns those tables. */
export const enqueueDueTransforms = async ({
  db,
  jobs,
  config,
  clock,
  openLake,
  ignoresPauses,
}: DueDeps): Promise<string[]> => {
  const folder = config.LASTRO_TRANSFORMS;
  // Other workers may have the folder, so its absence here does not mean that the files were deleted.
  if (folder === undefined) return [];

  const files = await loadTransforms(folder);
  await recordFiles(db, { folder, files, isWorker: true });
  if (files.length === 0) return [];

  const { listed } = await loadPipelines(config.LASTRO_PIPELINES, config.LASTRO_HOME);
  const pipelines = listed.map(({ pipeline }) => pipeline);
  await using session = await openDuckDb({ threads: 1 });
  const due = await withOpened(openLake(), ({ lake }) =>
    dueTransforms({ lake, pool: db, session, folder, pipelines, clock }, { ignoresPauses }),
  );

  for (const table of due) await transaction(db, (tx) => enqueueRun(jobs, tx, transformRun, { table }));
  return due;
};

/** Registers the gauge behind the rule `TransformAlert`. */
export const watchTransformAlerts = (deps: GaugeDeps): void =>
  queriedGauge(
    deps,
    {
      name: 'lastro_transform_alert',
      help: "1 for each key that the query of a transform's alert returned at the last refresh.",
      labelNames: ['table', 'alert', 'key', 'severity'],
    },
    'SELECT table_name AS table, name AS alert, key, severity, 1 AS value FROM transform_alerts',
  );

/** Checks each minute which transforms are due, and refreshes each in a child process. */
export const workOnTransforms = async (deps: RunWorkDeps & DueDeps): Promise<void> => {
  await workOnRuns(deps, transformRun);
  await deps.jobs.work(dueQueue, 1, async () => {
    await enqueueDueTransforms(deps);
  });
  await deps.jobs.schedule({ queue: dueQueue, cron: '* * * * *' });
};
