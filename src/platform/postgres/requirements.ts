import type pg from 'pg';
import { ExpectedError } from '../errors.ts';
import type { Db } from './pool.ts';

/** The first migration uses `STORAGE` in CREATE TABLE, which PostgreSQL 16 introduced. */
export const minPostgresVersion = 16;

const docs = 'See docs/reference/connections.md#postgresql.';

const backendOf = async (client: pg.ClientBase): Promise<number | undefined> =>
  (await client.query<{ pid: number }>('SELECT pg_backend_pid() AS pid')).rows[0]?.pid;

/**
 * Whether a connection pooler gives one client's server connection to another client. Two clients query their
 * backend pids alternately. In session mode each keeps its own backend; in other modes they share a backend
 * or their backends change, however the pooler assigns them.
 */
const sharesSessions = async (pool: pg.Pool): Promise<boolean> => {
  const first = await pool.connect();
  try {
    const own = await backendOf(first);
    // A pooler announces a made-up process id, so a match with the real backend pid means that there is no
    // pooler.
    if ('processID' in first && first.processID === own) return false;
    const second = await pool.connect();
    try {
      const other = await backendOf(second);
      const again = [await backendOf(second), await backendOf(first), await backendOf(first)];
      return own === other || String(again) !== String([other, own, own]);
    } finally {
      second.release();
    }
  } finally {
    first.release();
  }
};

/**
 * Checks that a PostgreSQL server meets Lastro's requirements. The pool must allow two connections.
 * @throws ExpectedError for an old version, an encoding other than UTF-8, or a pooler in transaction mode
 */
export const checkServer = async (pool: pg.Pool): Promise<void> => {
  const { rows } = await pool.query<{ major: number; encoding: string }>(
    "SELECT current_setting('server_version_num')::int / 10000 AS major, current_setting('server_encoding') AS encoding",
  );
  const { major = 0, encoding } = rows[0] ?? {};
  if (major < minPostgresVersion)
    throw new ExpectedError(
      `Lastro needs PostgreSQL ${minPostgresVersion} or later, found ${major}. ${docs}`,
      1,
    );
  if (encoding !== 'UTF8')
    throw new ExpectedError(`Lastro needs a database with the encoding UTF8, found ${encoding}. ${docs}`, 1);
  if (await sharesSessions(pool))
    throw new ExpectedError(
      'DATABASE_URL points to a connection pooler in transaction or statement mode. ' +
        'Lastro needs sessions for prepared statements, advisory locks and LISTEN: use ' +
        `pool_mode = session, or connect directly. ${docs}`,
      1,
    );
};

/**
 * Checks that the role may create what the first migration and the job system create, before any of it is created.
 * @throws ExpectedError with the statements that an administrator must run
 */
export const checkRightsToInstall = async (db: Db): Promise<void> => {
  const { rows } = await db.query<{ needed: string[] }>(
    `SELECT array_remove(ARRAY[
       CASE WHEN to_regclass('lastro_migrations') IS NULL AND NOT coalesce(has_schema_privilege(current_schema(), 'CREATE'), false)
         THEN format('GRANT CREATE ON SCHEMA %I TO %I;', coalesce(current_schema(), 'public'), current_user) END,
       CASE WHEN NOT may_create AND NOT EXISTS (SELECT FROM pg_extension WHERE extname = 'btree_gist')
         THEN 'CREATE EXTENSION btree_gist;' END,
       CASE WHEN NOT may_create AND to_regnamespace('pgboss') IS NULL
         THEN format('CREATE SCHEMA pgboss AUTHORIZATION %I;', current_user) END,
       CASE WHEN NOT has_schema_privilege(to_regnamespace('pgboss')::oid, 'USAGE')
         THEN format('ALTER SCHEMA pgboss OWNER TO %I;', current_user) END
     ], NULL) AS needed
     FROM has_database_privilege(current_database(), 'CREATE') AS may_create`,
  );
  const needed = rows[0]?.needed ?? [];
  if (needed.length > 0)
    throw new ExpectedError(
      `the role of DATABASE_URL lacks rights to install Lastro's tables. Ask an administrator to run in this database: ${needed.join(' ')} ${docs}`,
      1,
    );
};
