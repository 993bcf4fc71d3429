import { join } from 'node:path';
import type pg from 'pg';
import type { Config } from '../../config.ts';
import { type AppliedMigration, type Migration, migrate, readMigrations } from '../migrations.ts';
import { copyCluster } from './cluster-copy.ts';
import { type ConversionSettings, convertFirstRelease, lastOfSecondRelease } from './convert.ts';
import { copiesFolder } from './copies.ts';
import { conversionMarker, isFirstRelease, wasConverted } from './first-release.ts';
import { requireStopped } from './stopped.ts';

export type UpgradeOptions = {
  readonly config: ConversionSettings & Pick<Config, 'LASTRO_HOME' | 'DATABASE_URL'>;
  readonly progress: (line: string) => void;
  /**
   * True for `lastro schema upgrade`. Otherwise, as at process start-up, a 0.1.0 database is converted only
   * if it is the embedded one.
   */
  readonly requested?: boolean;
  /** Whether the embedded database is copied first. Default: true. */
  readonly copy?: boolean;
  readonly migrations?: Migration[];
};

/** The releases since 0.3.0, by the number of their last migration. */
const releaseEndingAt: Record<number, string> = {
  34: '0.3.0',
  55: '0.4.0',
  73: '0.5.0',
  84: '0.6.0',
  99: '0.7.0',
  108: '0.8.0',
  118: '0.9.0',
  122: '0.10.0',
  132: '0.11.0',
};

/** Returns the name for the pre-upgrade copy, or undefined if the database is new or already has its copy. */
const copyName = async (
  client: pg.PoolClient,
  applied: readonly AppliedMigration[],
): Promise<string | undefined> => {
  if (isFirstRelease(applied)) return '0.1.0';
  const last = applied.length;
  if (last < lastOfSecondRelease) return undefined;
  if (last > lastOfSecondRelease) return releaseEndingAt[last] ?? `schema-${last}`;
  // A database converted from 0.1.0 is in the middle of an interrupted upgrade, which has already made its
  // backup copy.
  return (await wasConverted(client)) ? undefined : '0.2.0';
};

/**
 * Upgrades a database of any release to this version, and returns the names of the steps. Every step is atomic, so
 * an interrupted upgrade continues on the next call. The embedded database is copied first, since the previous
 * version refuses it afterwards.
 * @throws ExpectedError as `migrate` does; if the copy fails; if an earlier release is still running
 */
export const upgradeDatabase = async (pool: pg.Pool, options: UpgradeOptions): Promise<string[]> => {
  const { config, progress, requested = false, copy = true } = options;
  const migrations = options.migrations ?? (await readMigrations());
  const isEmbedded = config.DATABASE_URL === undefined;
  const converted: string[] = [];
  const applied = await migrate(pool, migrations, async (client, before) => {
    const converts = isFirstRelease(before) && (isEmbedded || requested);
    if (converts || (before.length > 0 && !isFirstRelease(before))) await requireStopped(client);
    const name = isEmbedded && copy ? await copyName(client, before) : undefined;
    if (name) {
      const target = join(copiesFolder(config.LASTRO_HOME), `postgres-${name}`);
      progress(`upgrade: copying the database to ${target}`);
      await copyCluster(client, config.LASTRO_HOME, target);
    }
    if (!converts) return;
    await convertFirstRelease(client, migrations, { settings: config, progress });
    converted.push(conversionMarker.name);
    progress('upgrade from 0.1.0: converted; see CHANGELOG.md for what changed');
  });
  return [...converted, ...applied];
};
