import { z } from 'zod';
import { type ConfiguredLake, staleModels, waitingModels } from '../lake/lake.ts';
import type { Queue } from '../platform/jobs/jobs.ts';
import { failedCommand } from '../platform/jobs/retry-policy.ts';
import {
  enqueueRun,
  type RunKind,
  type RunWorkDeps,
  retryOf,
  runQueue,
  workOnRuns,
} from '../platform/jobs/run-kinds.ts';
import type { Metrics } from '../platform/metrics.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { lastTime } from './definition/cron.ts';
import type { Pipeline } from './definition/declaration.ts';
import { cadenceNames, cadencesOf } from './definition/windows.ts';
import { dueWindows } from './due-windows.ts';
import { completeEarlierTables } from './earlier-tables.ts';
import { goldTable } from './gold/gold.ts';
import { type AlertDeps, alertOn } from './monitoring/alerts.ts';
import { watchPipelines } from './monitoring/metrics.ts';
import { retireRemoved } from './monitoring/removed-pipelines.ts';
import { type Catalogue, type Listed, type PipelineFiles, scheduledPipelines } from './registry.ts';
import { goldKind, goldRefreshKind, pipelineAssist, pipelineKind } from './runs.ts';
import { lacksFolder, recordFolder } from './worker-folder.ts';

const often = { retryLimit: 3, retryDelaySeconds: 30, retryDelayMaxSeconds: 300, expireInSeconds: 600 };
const docs = 'docs/data/pipelines.md';

/** Runs every minute to queue the pipelines that are due. */
const dueQueue: Queue<object> = { name: 'pipelines_due', role: 'data', ...often };
/** Runs hourly to alert on stale data and log broken pipeline files. */
const alertQueue: Queue<object> = { name: 'pipelines_alerts', role: 'data', ...often };

const pipelineInput = z.strictObject({
  pipeline: z.string(),
  cadence: z.enum(cadenceNames).optional(),
  rebuild: z.boolean().optional(),
});

/** Loads a pipeline's due windows into bronze and silver. Gold is refreshed in a separate run. */
export const pipelineRun: RunKind<z.output<typeof pipelineInput>> = {
  name: pipelineKind,
  role: 'data',
  input: pipelineInput,
  subject: ({ pipeline }) => pipeline,
  command: ({ pipeline, cadence, rebuild }) => [
    'pipeline',
    'run',
    pipeline,
    '--layer',
    'silver',
    '--json',
    ...(cadence ? ['--cadence', cadence] : []),
    ...(rebuild ? ['--rebuild'] : []),
  ],
  failure: (pipeline) => `Pipeline ${pipeline} failed`,
  docs,
  retry: { retryLimit: 4 },
  ordered: true,
  warm: true,
  onDone: (tx, jobs, { pipeline }) => enqueueRun(jobs, tx, goldRun, { pipeline }),
};

/** Refreshes the gold tables that depend on a pipeline. Each table has its own lease and run record. */
export const goldRun: RunKind<{ pipeline: string }> = {
  name: goldRefreshKind,
  role: 'data',
  input: z.strictObject({ pipeline: z.string() }),
  subject: ({ pipeline }) => pipeline,
  command: ({ pipeline }) => ['pipeline', 'run', pipeline, '--layer', 'gold', '--json'],
  failure: (pipeline) => `Gold of pipeline ${pipeline} failed`,
  docs,
  retry: { retryLimit: 4 },
  ordered: true,
  warm: true,
};

export const pipelineQueues: readonly Queue<object>[] = [
  dueQueue,
  alertQueue,
  runQueue(pipelineRun),
  runQueue(goldRun),
  runQueue(pipelineAssist),
];

export const pipelineRetries = {
  [pipelineKind]: retryOf(pipelineRun),
  [goldKind]: retryOf(goldRun),
  [goldRun.name]: retryOf(goldRun),
};

export type PipelineWorkDeps = RunWorkDeps &
  PipelineFiles &
  AlertDeps & {
    readonly metrics: Metrics;
    readonly openLake: () => Promise<ConfiguredLake>;
    /** Max number of pipelines that run concurrently. */
    readonly concurrency: number;
    /**
     * Returns the name of the unset environment variable for a pipeline's source URL, if there is one. Such a
     * pipeline is not scheduled.
     */
    readonly missingAddress?: (pipeline: Pipeline) => string | undefined;
  };

/**
 * Runs pipelines on schedule until the job system is closed. Windows missed during downtime are due at the
 * first poll, because due windows are computed from the stored record of loaded windows (the interval
 * ledger).
 */
export const workOnPipelines = async (deps: PipelineWorkDeps): Promise<void> => {
  const { jobs } = deps;
  const checkedAt = new Map<string, number>();
  const loaded: Listed[] = [];
  const queued: Queued = new Map();
  const catalogue = await scheduledPipelines(deps);
  await recordFolder(deps);
  await completeTables(deps, catalogue).catch((error: unknown) =>
    deps.log.error({ err: error }, "could not check earlier releases' tables; each pipeline's next run does"),
  );

  await jobs.work(dueQueue, 1, async () => {
    await startDue(deps, checkedAt, loaded);
    await startStale(deps, queued);
    await recordFolder(deps);
    await retireRemoved(deps);
  });
  await jobs.work(alertQueue, 1, () => alertOnAll(deps));
  await workOnRuns(deps, pipelineRun, deps.concurrency);
  await workOnRuns(deps, goldRun);
  await workOnRuns(deps, pipelineAssist);
  await jobs.schedule({ queue: dueQueue, cron: '* * * * *' });
  await jobs.schedule({ queue: alertQueue, cron: '0 * * * *' });
  // A broken pipeline file does not stop the others. The hourly alert job logs it again.
  logBroken(deps, catalogue);
  for (const { pipeline } of catalogue.listed) {
    const setting = deps.missingAddress?.(pipeline);
    if (setting)
      deps.log.info({ pipeline: pipeline.name }, `pipeline is not scheduled until ${setting} is set`);
  }
  watchPipelines({ ...deps, isPartial: () => lacksFolder(deps) }, () => scheduledPipelines(deps));
};

/** Whether a worker has the installation's pipelines: its folder or, if there is none, a registered file or a built-in API's address. */
export const hasPipelines = async (deps: PipelineWorkDeps): Promise<boolean> => {
  if (deps.folder !== undefined) return true;
  if (await lacksFolder(deps)) return false;

  const { listed } = await scheduledPipelines(deps);
  return listed.some(
    ({ pipeline, own }) => own || (pipeline.source.kind === 'http' && !deps.missingAddress?.(pipeline)),
  );
};

const completeTables = async ({ db, openLake }: PipelineWorkDeps, { listed }: Catalogue): Promise<void> => {
  const pipelines = listed.map(({ pipeline }) => pipeline);
  const { lake, close } = await openLake();
  try {
    await completeEarlierTables({ lake, pool: db }, pipelines);
  } finally {
    await close();
  }
};

/**
 * Queues a run for each of a pipeline's cadences (such as hourly or daily) that had due windows at its last
 * scheduled time. `checkedAt` records the scheduled times that this process has already checked. Runs of one
 * pipeline are serialised, so a duplicate run finds nothing to do.
 *
 * `loaded` keeps the pipelines of the previous call. One whose file has broken since stays on its schedule, so that
 * its run fails with the file's error.
 */
export const startDue = async (
  {
    db,
    clock,
    jobs,
    folder,
    home,
    missingAddress,
  }: Pick<PipelineWorkDeps, 'db' | 'clock' | 'jobs' | 'folder' | 'home' | 'missingAddress'>,
  checkedAt: Map<string, number>,
  loaded: Listed[] = [],
): Promise<void> => {
  const { listed, broken } = await scheduledPipelines({ db, folder, home });
  const lost = loaded.filter(
    ({ file }) => broken.some((each) => each.file === file) && !listed.some((each) => each.file === file),
  );
  loaded.splice(0, loaded.length, ...listed, ...lost);

  for (const { pipeline } of loaded) {
    if (missingAddress?.(pipeline)) continue;
    for (const { name: cadence, cron } of cadencesOf(pipeline)) {
      const now = lastTime(cron, pipeline.zone, clock());
      const input = { pipeline: pipeline.name, cadence };
      const place = JSON.stringify(input);
      if (checkedAt.get(place) === now.getTime()) continue;

      // If a run from the command line has failed since this scheduled time, do not retry until the next one.
      const failed = await failedCommand(db, { kind: pipelineKind, subject: pipeline.name });
      const isRefused = failed !== undefined && failed.startedAt > now;
      if (!isRefused && (await dueWindows(db, pipeline, { now, cadence })).length > 0)
        await transaction(db, (tx) => enqueueRun(jobs, tx, pipelineRun, input));
      checkedAt.set(place, now.getTime());
    }
  }
};

/**
 * For each pipeline: when its last gold refresh was queued (`at`), and the version numbers with which its
 * gold tables were marked stale at that time (`marks`).
 */
type Queued = Map<string, { readonly marks: string; readonly at: number }>;

/**
 * Minimum interval between queued refreshes of a pipeline's gold models, since an input table such as
 * `gold.envelopes` changes every few seconds.
 */
const refreshEveryMs = 5 * 60_000;

/** Queues a refresh for each pipeline with a gold table that any writer's commit has marked stale. */
export const startStale = async (
  { db, clock, jobs, folder, home }: Pick<PipelineWorkDeps, 'db' | 'clock' | 'jobs' | 'folder' | 'home'>,
  queued: Queued,
): Promise<void> => {
  const stale = await staleModels(db);
  for (const table of await waitingModels(db)) stale.delete(table);
  if (stale.size === 0) return;

  for (const { pipeline } of (await scheduledPipelines({ db, folder, home })).listed) {
    const marks = (pipeline.gold ?? []).flatMap(({ name }) => stale.get(goldTable(name)) ?? []).join();
    const [last, now] = [queued.get(pipeline.name), clock().getTime()];
    if (marks === '' || (last && (last.marks === marks || now - last.at < refreshEveryMs))) continue;
    await transaction(db, (tx) => enqueueRun(jobs, tx, goldRun, { pipeline: pipeline.name }));
    queued.set(pipeline.name, { marks, at: now });
  }
};

const alertOnAll = async (deps: PipelineWorkDeps): Promise<void> => {
  const catalogue = await scheduledPipelines(deps);
  logBroken(deps, catalogue);
  for (const { pipeline } of catalogue.listed)
    if (!deps.missingAddress?.(pipeline)) await alertOn(deps, pipeline);
};

const logBroken = ({ log }: Pick<PipelineWorkDeps, 'log'>, { broken }: Catalogue): void => {
  for (const { file, error } of broken) log.error({ file }, `pipeline file skipped: ${error}`);
};
