import { openConfiguredLake } from '../../lake/lake.ts';
import { openModelMetrics } from '../../models/models.ts';
import { missingAddressOf, missingRealAddress } from '../../pipelines/pipelines.ts';
import { openRunLastro } from '../../platform/jobs/child-process.ts';
import { configuredServiceNow } from '../../platform/jobs/incidents.ts';
import { watchRuns } from '../../platform/jobs/run-metrics.ts';
import { watchStoredAgain } from '../../platform/privacy/stored-again.ts';
import { withSandbox } from '../../platform/sandbox.ts';
import { scheduleRecovery } from '../../recovery/jobs.ts';
import { watchTransformAlerts } from '../../transforms/jobs.ts';
import type { BaseParts } from '../base-services.ts';
import type { WorkDeps } from '../queues.ts';

export type JobDeps = BaseParts & WorkDeps;

type JobOptions = Pick<WorkDeps, 'afterJobs'> & {
  /** Ends the running commands between two commits. They resume when a worker next starts. */
  readonly stopping: AbortSignal;
  /** Kills the commands that have not stopped. */
  readonly killing?: AbortSignal;
  readonly hasSandbox?: boolean | undefined;
};

export const openJobDeps = (
  parts: BaseParts,
  { stopping, killing, afterJobs, hasSandbox }: JobOptions,
): JobDeps => {
  const { config, db, clock, role } = parts;
  const { env } = process;
  const home = config.LASTRO_HOME;

  return {
    ...parts,
    // The commands that the worker starts have these defaults, and both compare a source's address with the stored one.
    env: withSandbox(env),
    home,
    afterJobs,
    runLastro: openRunLastro({ home, stopping, killing, afterJobs }),
    serviceNow: configuredServiceNow(config),
    openLake: () => openConfiguredLake({ config, pool: db, clock }),
    folder: config.LASTRO_PIPELINES,
    missingAddress: role ? missingRealAddress(config, env) : missingAddressOf(config, env, hasSandbox),
    concurrency: config.PIPELINE_CONCURRENCY,
  };
};

/** Registers what workers of either role have: the backups' schedules, and the gauges that need only the database. */
export const prepareWorker = async (deps: JobDeps): Promise<void> => {
  await scheduleRecovery(deps);

  watchRuns(deps);
  watchStoredAgain(deps);
  watchTransformAlerts(deps);
  openModelMetrics(deps);
};
