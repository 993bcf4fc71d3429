import { z } from 'zod';
import type { ConfiguredLake } from '../lake/lake.ts';
import type { RunWorkDeps } from '../platform/jobs/perform.ts';
import { enqueueRun } from '../platform/jobs/run-kinds.ts';
import { type Chore, type Poll, roleNeeds, type WithRole, type WorkKind } from '../platform/jobs/work.ts';
import type { Metrics } from '../platform/metrics.ts';
import { isConfigured, pipelinesInUse } from './built-in-use.ts';
import { cadenceNames } from './definition/windows.ts';
import { type DueDeps, dueGold, duePipelines, outdatedNotices } from './due-runs.ts';
import { completeEarlierTables } from './earlier-tables.ts';
import { type AlertDeps, alertOn } from './monitoring/alerts.ts';
import { watchPipelines } from './monitoring/metrics.ts';
import { type Catalogue, scheduledPipelines } from './registry.ts';
import { claimTables } from './run.ts';
import { goldRefreshKind, pipelineAssist, pipelineKind } from './runs.ts';
import { lacksFolder, recordFolder } from './worker-folder.ts';

const often = { retryLimit: 3, retryDelaySeconds: 30, retryDelayMaxSeconds: 300, expireInSeconds: 600 };
const docs = 'docs/data/pipelines.md';

export type PipelineWorkDeps = RunWorkDeps &
  WithRole &
  DueDeps &
  AlertDeps & {
    readonly metrics: Metrics;
    readonly openLake: () => Promise<ConfiguredLake>;
    /** Max number of pipelines that run concurrently. */
    readonly concurrency: number;
  };

const poll: Poll = { queue: { name: 'pipelines_due', role: 'data', ...often }, cron: '* * * * *' };
const needs = roleNeeds('pipelines (LASTRO_PIPELINES)', (deps: PipelineWorkDeps) => hasPipelines(deps));

const pipelineInput = z.strictObject({
  pipeline: z.string(),
  cadence: z.enum(cadenceNames).optional(),
  rebuild: z.boolean().optional(),
});

/** Loads a pipeline's due windows into bronze and silver. Gold is refreshed in a separate run. */
export const pipelineRun: WorkKind<z.output<typeof pipelineInput>, PipelineWorkDeps> = {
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
  needs,
  poll,
  prepare: (deps) => preparePipelines(deps),
  due: duePipelines,
  concurrency: ({ concurrency }) => concurrency,
  onDone: (tx, jobs, { pipeline }) => enqueueRun(jobs, tx, goldRun, { pipeline }),
};

/** Refreshes the gold tables that depend on a pipeline. Each table has its own lease and run record. */
export const goldRun: WorkKind<{ pipeline: string }, PipelineWorkDeps> = {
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
  needs,
  poll,
  due: dueGold,
};

export const pipelineAssistRun = { ...pipelineAssist, needs };

/** Alerts on stale data, and logs broken pipeline files. */
export const pipelineAlertsChore: Chore<PipelineWorkDeps> = {
  needs,
  poll: { queue: { name: 'pipelines_alerts', role: 'data', ...often }, cron: '0 * * * *' },
  open: (deps) => () => alertOnAll(deps),
};

const preparePipelines = async (deps: PipelineWorkDeps): Promise<void> => {
  const catalogue = await scheduledPipelines(deps);
  await recordFolder(deps);
  await completeTables(deps, catalogue).catch((error: unknown) =>
    deps.log.error({ err: error }, "could not check earlier releases' tables; each pipeline's next run does"),
  );

  // A broken pipeline file does not stop the others. The hourly alert job logs it again.
  logBroken(deps, catalogue);
  for (const { pipeline } of catalogue.listed.filter(({ own }) => own || !deps.ignoresPauses)) {
    const setting = deps.missingAddress?.(pipeline);
    if (setting)
      deps.log.info({ pipeline: pipeline.name }, `pipeline is not scheduled until ${setting} is set`);
  }
  watchPipelines({ ...deps, isPartial: () => lacksFolder(deps) }, async () => {
    const { listed, broken } = await scheduledPipelines(deps);
    return { listed: await pipelinesInUse(deps, listed), broken };
  });
};

/** Whether a worker has the installation's pipelines: its folder or, if there is none, a registered file or a configured built-in. */
const hasPipelines = async (deps: PipelineWorkDeps): Promise<boolean> => {
  if (deps.folder !== undefined) return true;
  if (await lacksFolder(deps)) return false;

  const { listed } = await scheduledPipelines(deps);
  return listed.some(({ pipeline, own }) => own || isConfigured(deps, pipeline, listed));
};

const completeTables = async (
  { db, log, openLake, appliesChangedDefinitions }: PipelineWorkDeps,
  { listed }: Catalogue,
): Promise<void> => {
  const pipelines = listed.map(({ pipeline }) => pipeline);
  const { lake, close } = await openLake();
  try {
    await completeEarlierTables({ lake, pool: db }, pipelines);
    if (!appliesChangedDefinitions) return;

    // A change of readers or personal columns needs no rebuild, so no run may follow.
    for (const { pipeline } of listed.filter(({ own }) => own)) {
      try {
        for (const change of await claimTables({ lake, pool: db }, pipeline))
          log.info(change, 'readers changed');
      } catch (error) {
        log.error({ err: error, pipeline: pipeline.name }, 'could not update the access to its tables');
      }
    }
  } finally {
    await close();
  }
};

const alertOnAll = async (deps: PipelineWorkDeps): Promise<void> => {
  const catalogue = await scheduledPipelines(deps);
  logBroken(deps, catalogue);
  for (const { pipeline } of catalogue.listed) {
    if (!deps.missingAddress?.(pipeline)) {
      await alertOn(deps, pipeline);
    }
  }

  // A pass prints these itself.
  for (const notice of deps.appliesChangedDefinitions ? [] : await outdatedNotices(deps)) {
    deps.log.warn(notice);
  }
};

const logBroken = ({ log, appliesChangedDefinitions }: PipelineWorkDeps, { broken }: Catalogue): void => {
  for (const { file, error } of broken) {
    // A pass's report has the whole error.
    const shown = appliesChangedDefinitions ? error.split('\n')[0] : error;
    log.error({ file }, `pipeline file skipped: ${shown}`);
  }
};
