import type { Pool, PoolClient } from 'pg';
import { ExpectedError } from '../../platform/errors.ts';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import type { Plan } from '../plan/plan-file.ts';
import type { StagedRange } from './journal.ts';
import type { Phase } from './phases.ts';

// The target database holds a migration's state in the schema lastro_migrate, so that every Lastro
// installation sees the same state.

/** The signed proof that source and target had the same data when the source was frozen. */
export type Proof = {
  readonly jws: string;
  /** The verified key ranges of each source table, with the hash over all of them (see `rootOf`). */
  readonly tables: Readonly<
    Record<string, { readonly root: string; readonly ranges: readonly StagedRange[] }>
  >;
  /**
   * The statements that set the target's identities and sequences to the source's values; see
   * `counterStatements`. Empty if an earlier release ran the cutover.
   */
  readonly counters: readonly { readonly name: string; readonly sql: string }[];
};

export type MigrationRecord = {
  readonly id: string;
  readonly phase: Phase;
  readonly plan: Plan;
  /** Where the plan was read from, if that is known. */
  readonly folder: string | null;
  /** Host, port and database of the source. */
  readonly source: string;
  /** Id of the copy journal whose range numbers the target uses to record which rows are loaded. */
  readonly pairing: string | null;
  /** The proof, from the last cutover, that source and target had the same data. */
  readonly proof: Proof | null;
};

const owner = 'REFERENCES lastro_migrate.migrations (name) ON DELETE CASCADE';

const ownTables = `
  SELECT pg_advisory_xact_lock(hashtext('lastro_migrate'));
  CREATE SCHEMA IF NOT EXISTS lastro_migrate;
  CREATE TABLE IF NOT EXISTS lastro_migrate.migrations (name text PRIMARY KEY, token bigint NOT NULL);
  CREATE TABLE IF NOT EXISTS lastro_migrate.records (
    migration text PRIMARY KEY ${owner}, id uuid NOT NULL, phase text NOT NULL, plan jsonb NOT NULL, folder text,
    source text NOT NULL, pairing uuid, proof json);
  CREATE TABLE IF NOT EXISTS lastro_migrate.objects (
    migration text ${owner}, class text, identity text, oid oid NOT NULL, marker text NOT NULL, file text,
    PRIMARY KEY (migration, class, identity));
  CREATE TABLE IF NOT EXISTS lastro_migrate.parts (
    migration text ${owner}, type text, identity text, PRIMARY KEY (migration, type, identity));
  CREATE TABLE IF NOT EXISTS lastro_migrate.ranges (
    migration text ${owner}, source text, number integer, sha256 text NOT NULL, PRIMARY KEY (migration, source, number));
  CREATE TABLE IF NOT EXISTS lastro_migrate.files (
    migration text ${owner}, path text, sha256 text NOT NULL, PRIMARY KEY (migration, path));
  CREATE TABLE IF NOT EXISTS lastro_migrate.texts (
    migration text ${owner}, sha256 text, sql text NOT NULL, PRIMARY KEY (migration, sha256));
  CREATE TABLE IF NOT EXISTS lastro_migrate.kept (migration text ${owner}, statement text NOT NULL);
  CREATE TABLE IF NOT EXISTS lastro_migrate.transformations (migration text PRIMARY KEY ${owner}, outcome jsonb NOT NULL);
  CREATE TABLE IF NOT EXISTS lastro_migrate.access (migration text PRIMARY KEY ${owner}, withheld jsonb NOT NULL, given jsonb NOT NULL);
  CREATE TABLE IF NOT EXISTS lastro_migrate.writers (migration text ${owner}, xid text, PRIMARY KEY (migration, xid));
  CREATE TABLE IF NOT EXISTS lastro_migrate.lifted (
    number bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, migration text ${owner}, sql text NOT NULL);`;

/** Whether the target has this table of the schema lastro_migrate. */
export const hasNotes = async (db: Db, table: string): Promise<boolean> =>
  (await db.query('SELECT WHERE to_regclass($1) IS NOT NULL', [`lastro_migrate.${table}`])).rowCount === 1;

/**
 * Reads a migration's record from the target. It never writes, even if the database has no migration schema.
 */
export const readRecord = async (db: Db, migration: string): Promise<MigrationRecord | undefined> => {
  if (!(await hasNotes(db, 'records'))) return undefined;
  const { rows } = await db.query<MigrationRecord>(
    'SELECT id, phase, plan, folder, source, pairing, proof FROM lastro_migrate.records WHERE migration = $1',
    [migration],
  );
  return rows[0];
};

/**
 * The first fencing token that this release issues. Releases up to 0.3 use their lease's much smaller token
 * and stop when they see a higher one. This value locks them out, because they do not know about migration
 * phases.
 */
const firstToken = 2n ** 40n;

/**
 * Writes the migration record to the target and returns a new fencing token, which blocks further writes by
 * any earlier command.
 */
export const claimRecord = async (tx: Tx, record: MigrationRecord): Promise<bigint> => {
  const { id, phase, plan, folder, source, pairing, proof } = record;
  await tx.query(ownTables);
  const { rows } = await tx.query<{ token: string }>(
    `INSERT INTO lastro_migrate.migrations AS m VALUES ($1, $2)
     ON CONFLICT (name) DO UPDATE SET token = greatest(m.token + 1, excluded.token) RETURNING token`,
    [plan.name, String(firstToken)],
  );
  await tx.query(
    `INSERT INTO lastro_migrate.records VALUES ($1, $2, $3, $4, $5, $6, $7, $8)
     ON CONFLICT (migration) DO UPDATE SET plan = excluded.plan, folder = excluded.folder, source = excluded.source`,
    [plan.name, id, phase, JSON.stringify(plan), folder, source, pairing, proof && JSON.stringify(proof)],
  );
  return BigInt(rows[0]?.token ?? 0);
};

/**
 * The file descriptor of the connection that holds the migration's lock in the target. A child process that
 * inherits it keeps the lock even if Lastro is killed.
 */
export type RecordLock = number | undefined;

/**
 * Returns the connection's file descriptor. Uses Node.js internals, because TLS sockets have no public API
 * for it.
 */
const descriptorOf = (client: PoolClient): RecordLock => {
  const { connection } = client as { connection?: { stream?: { _handle?: { fd?: number } } } };
  const fd = connection?.stream?._handle?.fd ?? -1;
  return fd < 0 ? undefined : fd;
};

/**
 * Runs `work` while no other command, of any installation, works on the migration in this target. The lock ends with its
 * connection; the fencing token stops a command that goes on without it.
 * @throws ExpectedError if another command holds the lock
 */
export const withRecordLock = async <Result>(
  pool: Pool,
  migration: string,
  work: (lock: () => RecordLock) => Promise<Result>,
): Promise<Result> => {
  const key = "hashtext('lastro_migrate'), hashtext($1)";
  const client = await pool.connect();
  try {
    // TCP keepalives make PostgreSQL release the migration's lock within a minute if this machine goes down.
    await client.query(
      "SET tcp_keepalives_idle = 30; SET tcp_keepalives_interval = 10; SET tcp_keepalives_count = 3; SET lock_timeout = '2s'",
    );
    // A short wait: the session of a command that was just killed may still be ending.
    await client.query(`SELECT pg_advisory_lock(${key})`, [migration]).catch((cause: { code?: string }) => {
      if (cause.code !== '55P03') throw cause;
      const words = `Another command is working on the migration ${migration} in this target. Wait until it ends, with any hook that it started`;
      throw new ExpectedError(words, 1, { cause });
    });
    return await work(() => descriptorOf(client));
  } finally {
    await client.query(`SELECT pg_advisory_unlock(${key})`, [migration]).catch(() => {});
    client.release(true);
  }
};
