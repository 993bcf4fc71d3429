import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Pool } from 'pg';
import type { Config } from '../../platform/config.ts';
import { findEmbeddedPostgres, startEmbeddedPostgres } from '../../platform/postgres/embedded.ts';
import { pendingMigrations } from '../../platform/postgres/migrations.ts';
import { openPool } from '../../platform/postgres/pool.ts';
import { type Finding, ok } from './finding.ts';

/** Runs a check of stored data, unless the database is down or not migrated. The `database` check reports that. */
export const checkStoredData = async (
  config: Config,
  check: (pool: Pool) => Promise<Finding>,
): Promise<Finding> => {
  const unchecked = ok('not checked: the database is not running or not migrated');
  const url = config.DATABASE_URL ?? (await findEmbeddedPostgres(config.LASTRO_HOME));
  if (url === undefined) return unchecked;

  const pool = openPool({ url, max: 2, name: 'lastro doctor' });
  try {
    const pending = await pendingMigrations(pool).catch(() => undefined);
    return pending?.length === 0 ? await check(pool) : unchecked;
  } finally {
    await pool.end();
  }
};

/** Like `checkStoredData`, but starts a stopped embedded database for the check. No other check may run meanwhile. */
export const startAndCheckStoredData: typeof checkStoredData = async (config, check) => {
  const { LASTRO_HOME: home, DATABASE_URL: url } = config;
  const isEmbedded = url === undefined && existsSync(join(home, 'postgres/data'));
  // The `schema` check reports a server that cannot start.
  const server = isEmbedded ? await startEmbeddedPostgres({ home }).catch(() => undefined) : undefined;

  return checkStoredData(config, check).finally(() => server?.stop());
};
