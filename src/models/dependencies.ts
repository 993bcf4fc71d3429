import type { Pool } from 'pg';
import { configuredPolicies, type Lake, openConfiguredLake, openEngine } from '../lake/lake.ts';
import type { CliContext } from '../platform/cli/context.ts';
import { formatBrokenFile } from '../platform/cli/declared-files.ts';
import { workFolder } from '../platform/cli/temp-dir.ts';
import type { Config } from '../platform/config.ts';
import { openDuckDb } from '../platform/duckdb/session.ts';
import { openCommandOutbox } from '../platform/messaging/command-outbox.ts';
import { type Catalogue, loadModels } from './definition/registry.ts';
import { refreshStaleSources } from './stale-sources.ts';
import type { PeopleDeps } from './training/people.ts';
import type { TrainDeps } from './training/train-deps.ts';

export type ModelDeps = TrainDeps & {
  readonly catalogue: Catalogue;
  readonly close: () => Promise<void>;
};

/** Like `openLakeReading`, for a lake that is already open. */
export const openReadingOf = async (
  { config, pool, lake }: { config: Config; pool: Pool; lake: Lake },
  opened: AsyncDisposableStack,
): Promise<PeopleDeps> => {
  const policies = await configuredPolicies(config, pool);
  // Always use DuckDB, whatever SQL_ENGINE is set to, because only it reads pinned snapshots.
  const engine = await openEngine({ lake: async () => lake, config: { ...config, SQL_ENGINE: 'duckdb' } });
  opened.defer(() => engine.close());
  const session = await openDuckDb({
    memoryLimit: config.SQL_MEMORY,
    maxTemporarySize: config.SQL_TEMPORARY,
    temporaryParent: await workFolder(config.LASTRO_HOME),
  });
  opened.defer(() => session.close());
  return { lake, engine, session, policies };
};

/**
 * Opens the lake, SQL engine and DuckDB session that a model needs to read its data. Disposing `opened`
 * closes them.
 */
export const openLakeReading = async (
  config: Config,
  pool: Pool,
  opened: AsyncDisposableStack,
): Promise<PeopleDeps> => {
  const { lake, close } = await openConfiguredLake({ config, pool });
  opened.defer(close);
  return openReadingOf({ config, pool, lake }, opened);
};

/** Opens the dependencies of training and monitoring from the settings. */
export const openModelDeps = async (context: CliContext): Promise<ModelDeps> => {
  const config = context.config();
  const catalogue = await loadModels(config.LASTRO_MODELS, config.LASTRO_HOME);
  for (const each of catalogue.broken) context.stderr.write(`${formatBrokenFile(each)}\n`);
  const pool = await context.postgres();
  await using opened = new AsyncDisposableStack();
  const outbox = await openCommandOutbox(context);
  opened.defer(outbox.close);
  const reading = await openLakeReading(config, pool, opened);
  const kept = opened.move();
  return {
    ...reading,
    catalogue,
    pool,
    refreshSources: (queries) => refreshStaleSources(context, { ...reading, pool }, queries),
    clock: () => new Date(),
    jobs: outbox.jobs,
    sqsUrl: outbox.sqsUrl,
    areaWebhooks: outbox.areaWebhooks,
    close: () => kept.disposeAsync(),
  };
};
