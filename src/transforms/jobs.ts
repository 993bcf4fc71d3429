import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { scheduledConsolidations } from '../consolidate/consolidate.ts';
import { type ConfiguredLake, transformOwner } from '../lake/lake.ts';
import {
  hasPipelines,
  loadedPipelines,
  loadPipelines,
  type PipelineDueDeps,
  tablesOfBrokenFiles,
} from '../pipelines/pipelines.ts';
import { withOpened } from '../platform/cli/context.ts';
import type { BrokenFile } from '../platform/cli/declared-files.ts';
import { unlessInvalid } from '../platform/cli/definition-warnings.ts';
import type { Config } from '../platform/config.ts';
import { openDuckDb } from '../platform/duckdb/session.ts';
import { keepFailures } from '../platform/jobs/latest-runs.ts';
import type { RunWorkDeps } from '../platform/jobs/perform.ts';
import { type DueRun, everyMinute, roleNeeds, type WithRole, type WorkKind } from '../platform/jobs/work.ts';
import { type GaugeDeps, queriedGauge } from '../platform/postgres/queried-gauge.ts';
import { dueTransforms } from './due.ts';
import { isFile, loadDefinitions, type Sources } from './graph.ts';
import { recordFiles } from './store.ts';

export const transformRun: WorkKind<{ table: string }, DueDeps> = {
  name: transformOwner,
  role: 'data',
  input: z.strictObject({ table: z.string() }),
  subject: ({ table }) => table,
  command: ({ table }) => ['transform', 'run', '--json', '--', table],
  failure: (table) => `Transform ${table} failed`,
  docs: 'docs/data/transforms.md',
  staysDue: true,
  runsRelated: true,
  retry: { retryLimit: 0 },
  warm: true,
  needs: roleNeeds('transforms (LASTRO_TRANSFORMS)', (deps: DueDeps) => hasDefinitions(deps)),
  lacksDefinition: async (deps, { input }) => {
    const { definitions } = await loadDefinitions((await readSources(deps)).sources).catch(() => ({
      definitions: [],
    }));
    return !definitions.some(({ table }) => isDeepStrictEqual(input, { table }));
  },
  poll: everyMinute('transform-due'),
  due: (deps) => () => dueTables(deps),
};

type DueDeps = RunWorkDeps &
  WithRole &
  PipelineDueDeps & { readonly config: Config; readonly openLake: () => Promise<ConfiguredLake> };

const readSources = async ({
  db,
  config,
}: DueDeps): Promise<{ sources: Sources; broken: readonly BrokenFile[] }> => {
  const { listed, broken } = await loadPipelines(config.LASTRO_PIPELINES, config.LASTRO_HOME);
  // The consolidations' own job reports an invalid file.
  const consolidations = await unlessInvalid(() => scheduledConsolidations(db, config));
  return {
    sources: {
      folder: config.LASTRO_TRANSFORMS,
      pipelines: listed.map(({ pipeline }) => pipeline),
      consolidations,
    },
    broken,
  };
};

const hasDefinitions = async (deps: DueDeps): Promise<boolean> => {
  const { sources } = await readSources(deps);
  return (
    sources.folder !== undefined ||
    sources.consolidations?.some(({ input }) => input.domains) ||
    hasPipelines(deps)
  );
};

/** Records added and removed SQL files, and yields the tables that need a refresh. */
async function* dueTables(deps: DueDeps): AsyncGenerator<DueRun<{ table: string }>> {
  const { db: pool, clock, env = {}, ignoresPauses, appliesChangedDefinitions } = deps;
  const { sources, broken } = await readSources(deps);
  const { definitions } = await loadDefinitions(sources);

  // Other workers may have the folder, so its absence here does not mean that the files were deleted.
  if (sources.folder !== undefined) {
    await recordFiles(pool, { folder: sources.folder, files: definitions.filter(isFile), isWorker: true });
  }
  await keepFailures(
    pool,
    transformOwner,
    definitions.map(({ table }) => table),
  );

  const loaded = await loadedPipelines(pool);
  if (definitions.every(({ pipeline }) => pipeline !== undefined && !loaded.includes(pipeline))) return;

  const skippedInPass = appliesChangedDefinitions ? await tablesOfBrokenFiles(pool, broken) : undefined;
  await using session = await openDuckDb({ threads: 1 });
  const due = await withOpened(deps.openLake(), ({ lake }) =>
    dueTransforms({ ...sources, lake, pool, session, clock, env, skippedInPass }, { ignoresPauses }),
  );

  for (const table of due) yield { input: { table } };
}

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
