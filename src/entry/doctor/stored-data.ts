import type { Pool } from 'pg';
import type { Config } from '../../platform/config.ts';
import { isReplica } from '../../platform/postgres/connection.ts';
import { findEmbeddedPostgres } from '../../platform/postgres/embedded.ts';
import { pendingMigrations } from '../../platform/postgres/migrations.ts';
import { hasEmbeddedDatabase, hasTables, openInspectionPool } from '../../recovery/recovery.ts';
import { codeOf, messageOf } from '../../shared/errors.ts';
import { type Finding, ok, unchecked, uncheckedOnReplica } from './finding.ts';

type Check = (pool: Pool) => Promise<Finding>;

const runAgain = 'See the checks `database` and `schema`, then run `lastro doctor` again.';

/** Runs `check` whatever the database's schema version. Runs `checkNew` instead if there are no tables yet. */
export const checkAnySchema = async (
  config: Config,
  check: Check,
  checkNew: () => Promise<Finding>,
): Promise<Finding> => {
  const { LASTRO_HOME: home } = config;
  const url = config.DATABASE_URL ?? (await findEmbeddedPostgres(home));
  if (url === undefined)
    return hasEmbeddedDatabase(home) ? unchecked('the database is not running', runAgain) : checkNew();

  const pool = openInspectionPool(config, { url, max: 2, name: 'lastro doctor' });
  try {
    const found = await hasTables(pool).catch((error: unknown) => messageOf(error) || codeOf(error));
    if (typeof found === 'string') return unchecked(found, runAgain);
    return await (found ? check(pool) : checkNew());
  } finally {
    await pool.end();
  }
};

/** Runs a check of stored data. If the database does not answer or is not migrated, the result is a warning. */
export const checkStoredData = (config: Config, check: Check): Promise<Finding> =>
  checkAnySchema(
    config,
    async (pool) => {
      const pending = await pendingMigrations(pool).catch(messageOf);
      if (typeof pending === 'string') return unchecked(pending, runAgain);
      return pending.length > 0 ? unchecked('the database is not migrated', runAgain) : check(pool);
    },
    async () => ok('nothing is stored yet'),
  );

/** Like `checkStoredData`, for state that exists only on the primary. On a replica, returns a warning. */
export const checkWriter = (config: Config, check: Check): Promise<Finding> =>
  checkStoredData(config, async (pool) => ((await isReplica(pool)) ? uncheckedOnReplica : check(pool)));
