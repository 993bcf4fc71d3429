import { z } from 'zod';
import type { ConfiguredLake } from '../lake/lake.ts';
import type { RunWorkDeps } from '../platform/jobs/perform.ts';
import { type Chore, type Poll, roleNeeds, type WithRole, type WorkKind } from '../platform/jobs/work.ts';
import type { Metrics } from '../platform/metrics.ts';
import { pipelinesInUse } from './built-in-use.ts';
import { cadenceNames } from './definition/windows.ts';
import { type DueDeps, duePipelines, hasPipelines, outdatedNotices, pipelinesToCheck } from './due-runs.ts';
import { completeEarlierTables } from './earlier-tables.ts';
import { type AlertDeps, alertOn } from './monitoring/alerts.ts';
import { watchPipelines } from './monitoring/metrics.ts';
import { type Catalogue, scheduledPipelines } from './registry.ts';
import { claimTables } from './run.ts';
import { checksKind, pipelineAssist, pipelineKind } from './runs.ts';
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

/** Loads a pipeline's due windows into bronze and silver. Its gold tables are transforms. */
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
};

/** Runs the checks that no merge has covered, and measures the freshness of the pipeline's tables. */
export const checksRun: WorkKind<{ pipeline: string }, PipelineWorkDeps> = {
  name: checksKind,
  role: 'data',
  input: z.strictObject({ pipeline: z.string() }),
  subject: ({ pipeline }) => pipeline,
  command: ({ pipeline }) => ['pipeline', 'run', pipeline, '--layer', 'checks', '--json'],
  failure: (pipeline) => `Gold or checks of pipeline ${pipeline} failed`,
  docs,
  retry: { retryLimit: 4 },
  ordered: true,
  warm: true,
  needs,
  poll,
  due: pipelinesToCheck,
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
    deps.log.warn(notice.message);
  }
};

const logBroken = ({ log, appliesChangedDefinitions }: PipelineWorkDeps, { broken }: Catalogue): void => {
  for (const { file, error } of broken) {
    // A pass's report has the whole error.
    const shown = appliesChangedDefinitions ? error.split('\n')[0] : error;
    log.error({ file }, `pipeline file skipped: ${shown}`);
  }
};
