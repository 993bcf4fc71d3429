import type { Pool } from 'pg';
import type { Config } from '../platform/config.ts';
import { timelineSql } from '../platform/journal/epochs.ts';
import { findEmbeddedPostgres } from '../platform/postgres/embedded.ts';
import { type Db, openPool, type PoolOptions } from '../platform/postgres/pool.ts';

/** Identifies a running PostgreSQL server, to match it with its backups. */
export type ServerIdentity = {
  /** PostgreSQL's system identifier. A replica or restored copy keeps it; a major upgrade changes it. */
  readonly system: string;
  readonly timeline: number;
  /** The major version, such as `17`. */
  readonly version: string;
  readonly now: Date;
};

export const identifyServer = async (db: Db): Promise<ServerIdentity> => {
  const { rows } = await db.query<ServerIdentity>(
    `SELECT system_identifier::text AS system, ${timelineSql} AS timeline, clock_timestamp() AS now,
       (current_setting('server_version_num')::int / 10000)::text AS version
     FROM pg_control_system()`,
  );
  if (!rows[0]) throw new Error('the server did not report its identity');
  return rows[0];
};

/** Returns the session's role, and whether it has the right to take base backups. */
export const readBackupRole = async (db: Db): Promise<{ role: string; mayBackUp: boolean }> => {
  const { rows } = await db.query<{ role: string; mayBackUp: boolean }>(
    'SELECT rolname AS role, rolsuper OR rolreplication AS "mayBackUp" FROM pg_roles WHERE rolname = session_user',
  );
  return rows[0] ?? { role: '', mayBackUp: false };
};

/** Opens a connection pool for inspection commands. With several regions, it may connect to a read-only replica. */
export const openInspectionPool = ({ REGION_LEASE }: Config, options: PoolOptions): Pool =>
  openPool({ ...options, acceptsReplica: REGION_LEASE !== undefined });

/**
 * Runs `work` on the installation's database, and returns undefined on any failure. For commands that must also work
 * while the database is down.
 */
export const ifReachable = async <Result>(
  config: Config,
  work: (db: Db) => Promise<Result>,
): Promise<Result | undefined> => {
  try {
    const url = config.DATABASE_URL ?? (await findEmbeddedPostgres(config.LASTRO_HOME));
    if (url === undefined) return undefined;

    const db = openInspectionPool(config, { url, max: 1, name: 'lastro backups', commitsLocally: true });
    return await work(db).finally(() => db.end());
  } catch {
    return undefined;
  }
};
