import { workOnArchive } from '../../archive/jobs.ts';
import { workOnConsolidation } from '../../consolidate/jobs.ts';
import { workOnLake } from '../../lake/jobs.ts';
import { type ConfiguredLake, openConfiguredLake } from '../../lake/lake.ts';
import { workOnLoads } from '../../load/jobs.ts';
import { workOnMigrations } from '../../migrate/jobs.ts';
import { hasModelFiles, workOnModels } from '../../models/jobs.ts';
import { openModelMetrics } from '../../models/models.ts';
import { hasPipelines, workOnPipelines } from '../../pipelines/jobs.ts';
import { missingAddressOf, missingRealAddress } from '../../pipelines/pipelines.ts';
import { openRunLastro } from '../../platform/jobs/child-process.ts';
import { configuredServiceNow } from '../../platform/jobs/incidents.ts';
import type { RunWorkDeps } from '../../platform/jobs/run-kinds.ts';
import { watchRuns } from '../../platform/jobs/run-metrics.ts';
import { workOnPublications } from '../../publish/jobs.ts';
import { workOnRecovery } from '../../recovery/jobs.ts';
import { workOnTables } from '../../tables/jobs.ts';
import { watchTransformAlerts, workOnTransforms } from '../../transforms/jobs.ts';
import type { BaseParts } from '../base-services.ts';

export type JobDeps = BaseParts & RunWorkDeps & { readonly openLake: () => Promise<ConfiguredLake> };

/** `stopping` ends the running commands between two commits. They resume when a worker next starts. */
export const openJobDeps = (parts: BaseParts, stopping: AbortSignal): JobDeps => {
  const { config, db, clock } = parts;
  return {
    ...parts,
    runLastro: openRunLastro({ home: config.LASTRO_HOME, stopping }),
    serviceNow: configuredServiceNow(config),
    openLake: () => openConfiguredLake({ config, pool: db, clock }),
  };
};

/** Registers what workers of either role have: the jobs that a setting schedules, and the gauges that need only the database. */
export const workOnSharedJobs = async (deps: JobDeps): Promise<void> => {
  const isLeftToOthers = (setting: string): boolean => deps.role !== undefined && !process.env[setting];
  await workOnArchive({ ...deps, isLeftToOthers });
  await workOnRecovery({ ...deps, isLeftToOthers });

  watchRuns(deps);
  watchTransformAlerts(deps);
  openModelMetrics(deps);
};

/**
 * Registers the lake's jobs. A single pass runs them in this order, so each comes after those that write its input.
 * `lacking` names the work that a worker with a role leaves to others, and the setting that it would need.
 */
export const workOnDataJobs = async (
  deps: JobDeps,
  { hasSandbox, ignoresPauses }: { hasSandbox?: boolean | undefined; ignoresPauses?: boolean },
): Promise<{ lacking: string[]; close: () => Promise<void> }> => {
  const { config, role } = deps;
  const { env } = process;
  const home = config.LASTRO_HOME;
  const models = { ...deps, home, folder: config.LASTRO_MODELS };
  const pipelines = {
    ...deps,
    env,
    home,
    folder: config.LASTRO_PIPELINES,
    missingAddress: role ? missingRealAddress(config, env) : missingAddressOf(config, env, hasSandbox),
    concurrency: config.PIPELINE_CONCURRENCY,
  };

  const lacking: string[] = [];
  const ifEquipped = async (
    work: string,
    isEquipped: boolean,
    register: () => Promise<void>,
  ): Promise<void> => {
    if (isEquipped || role === undefined) await register();
    else lacking.push(work);
  };

  await workOnLoads(deps);
  await workOnConsolidation(deps);
  await workOnTables(deps);
  await ifEquipped('pipelines (LASTRO_PIPELINES)', await hasPipelines(pipelines), () =>
    workOnPipelines(pipelines),
  );
  await ifEquipped('transforms (LASTRO_TRANSFORMS)', config.LASTRO_TRANSFORMS !== undefined, () =>
    workOnTransforms({ ...deps, ignoresPauses }),
  );
  await ifEquipped('credit models (LASTRO_MODELS)', await hasModelFiles(models), () => workOnModels(models));
  await ifEquipped('publications (LASTRO_CONNECTIONS)', config.LASTRO_CONNECTIONS !== undefined, () =>
    workOnPublications({ ...deps, ignoresPauses }),
  );
  await ifEquipped('migrations (MIGRATE_SOURCE)', config.MIGRATE_SOURCE !== undefined, () =>
    workOnMigrations(deps),
  );
  const { close } = await workOnLake(deps);

  return { lacking, close };
};
