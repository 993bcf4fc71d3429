import { readFile } from 'node:fs/promises';
import type pg from 'pg';
import type { Config } from '../../config.ts';
import {
  applyMigration,
  inSchemaTransaction,
  type Migration,
  recordMigration,
  runScript,
} from '../migrations.ts';
import { conversionMarker } from './first-release.ts';

/** The conversion script `0.1.0-tables.sql` has the same effect as the migrations up to this number. */
const lastReproduced = 8;

/** The last migration of release 0.2.0. */
export const lastOfSecondRelease = 21;

/** Settings that 0.1.0 read from the environment and later releases store with their rows. */
export type ConversionSettings = Pick<
  Config,
  'LASTRO_ORDERS_TABLE' | 'REPORT_CURRENT_ORDERS' | 'readsOrdersByDefault'
>;

/**
 * Converts a database of release 0.1.0 to the schema of 0.2.0 in one transaction. It changes nothing in the object
 * store. The caller holds the migration lock.
 * @throws ExpectedError if a step fails; the database is then unchanged
 */
export const convertFirstRelease = (
  client: pg.PoolClient,
  migrations: readonly Migration[],
  { settings, progress }: { settings: ConversionSettings; progress: (line: string) => void },
): Promise<void> =>
  inSchemaTransaction(client, async () => {
    const run = async (name: string): Promise<void> =>
      runScript(client, name, await readFile(new URL(name, import.meta.url), 'utf8'));
    // The reports of 0.1.0 read DynamoDB only if the setting said so.
    const hadRead = settings.REPORT_CURRENT_ORDERS === 'dynamodb' && !settings.readsOrdersByDefault;
    const sources = hadRead ? ['operational', 'archive'] : ['archive'];
    await client.query(
      `SELECT set_config('lastro.orders_table', $1, true), set_config('lastro.report_sources', $2, true)`,
      [settings.LASTRO_ORDERS_TABLE, JSON.stringify(sources)],
    );

    progress('upgrade from 0.1.0: converting tables');
    await run('0.1.0-tables.sql');

    progress('upgrade from 0.1.0: applying the migrations of 0.2.0');
    await client.query(
      'TRUNCATE lastro_migrations; ALTER TABLE lastro_migrations ADD COLUMN compatible boolean NOT NULL DEFAULT false',
    );
    await recordMigration(client, { ...conversionMarker, checksum: '' });
    for (const migration of migrations.slice(0, lastOfSecondRelease))
      await (migration.number <= lastReproduced ? recordMigration : applyMigration)(client, migration);

    progress('upgrade from 0.1.0: converting orders, jobs and schedules');
    await run('0.1.0-rows.sql');
    progress('upgrade from 0.1.0: committing');
  });
