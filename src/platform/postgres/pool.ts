import { hash } from 'node:crypto';
import pg from 'pg';
import { type ConnectionLimits, connectionOptions, isReadOnlyError } from './connection.ts';

/** Anything that runs a statement: a pool, a client, or the client of an open transaction. */
export type Db = {
  query<Row extends pg.QueryResultRow = pg.QueryResultRow>(
    text: string,
    values?: unknown[],
  ): Promise<pg.QueryResult<Row>>;
  query<Row extends pg.QueryResultRow = pg.QueryResultRow>(
    statement: PreparedStatement,
  ): Promise<pg.QueryResult<Row>>;
};

export type PreparedStatement = { name: string; text: string; values: unknown[] };

/**
 * A statement that each connection parses and plans once. For statements that run for every order: planning
 * the larger ones took longer than running them.
 */
export const prepared =
  (name: string, text: string) =>
  (values: unknown[]): PreparedStatement => ({ name, text, values });

/**
 * Builds the `unnest` of a batch's array parameters, such as `$1::text[]`, and hides their length from the planner.
 * Otherwise PostgreSQL plans a prepared statement again for every batch of fewer than ten items.
 */
export const unnestBatch = (...arrays: string[]): string =>
  `unnest(${arrays.map((array) => `(SELECT ${array})`).join(', ')})`;

/** A name is a hash of its text, so that it means the same statement in every process behind a connection pooler. */
const statementNames = new Map<string, string>();

/** A connection keeps each prepared statement until it closes, so further texts run unprepared. */
const maxStatementNames = 200;

/**
 * Returns `db` with every parameterised statement prepared, for a frequent flow that runs many of them. Their best plans
 * must not depend on the values, and they must name their result columns: `*` would fail after a migration adds one.
 */
export const preparing = <Client extends Db>(db: Client): Client extends Tx ? Tx : Db => {
  const query = (text: string | PreparedStatement, values?: unknown[]): Promise<pg.QueryResult> => {
    if (typeof text !== 'string') return db.query(text);
    if (!values?.length) return db.query(text);

    if (!statementNames.has(text) && statementNames.size < maxStatementNames)
      statementNames.set(text, `statement.${hash('sha256', text, 'base64url')}`);

    const name = statementNames.get(text);
    return name ? db.query({ name, text, values }) : db.query(text, values);
  };
  return { query } as Tx;
};

/**
 * Builds a UNION ALL of one query per bank department (area), or a single query if `areas` is null (all
 * departments). An index returns one department's rows in order, but for several departments PostgreSQL would
 * scan all rows to find those of a department that has few. The area ids are the statement's parameters from
 * number `first` on.
 */
export const byArea = (
  areas: readonly string[] | null,
  first: number,
  query: (condition: string) => string,
): string => {
  if (areas === null) return query('true');
  if (areas.length === 0) return query('false');
  return areas.map((_, index) => `(${query(`area_id = $${first + index}`)})`).join(' UNION ALL ');
};

/** A transaction's client. The brand keeps a pool from being passed where atomicity is needed. */
export type Tx = Db & { readonly inTransaction: true };

export type PoolOptions = ConnectionLimits & {
  url: string;
  max?: number;
  /** Idle connections that stay open. */
  min?: number;
  /** How long the other idle connections stay open. Default: 10. */
  idleSeconds?: number;
  name?: string;
};

const addresses = new WeakMap<pg.Pool, string>();

/**
 * Opens a pool. An idle client's error (a restarted server) is swallowed: the next query gets a new client. No wait is
 * unlimited: see `connectionOptions`.
 */
export const openPool = ({
  url,
  max = 10,
  min = 0,
  idleSeconds = 10,
  name = 'lastro',
  ...limits
}: PoolOptions): pg.Pool => {
  const pool = new pg.Pool({
    ...connectionOptions(url, limits),
    max,
    min,
    idleTimeoutMillis: idleSeconds * 1_000,
    application_name: name,
  });
  pool.on('error', () => {});
  addresses.set(pool, url);
  return pool;
};

/** Returns the URL that a pool was opened with, for code that needs its own connections. */
export const addressOf = (pool: pg.Pool): string => {
  const url = addresses.get(pool);
  if (url === undefined) throw new Error('expected a pool created by openPool');
  return url;
};

/**
 * Runs `work` in one transaction: committed if it resolves, rolled back if it rejects. A client whose
 * rollback fails, or whose server is read-only, is destroyed instead of returned to the pool.
 */
export const transaction = async <T>(pool: pg.Pool, work: (tx: Tx) => Promise<T>): Promise<T> => {
  const client = await pool.connect();
  let broken: Error | undefined;
  // A connection lost between statements emits an `error` event, which would crash the process if unhandled.
  const lost = (error: Error): void => {
    broken = error;
  };
  client.on('error', lost);
  try {
    await client.query('BEGIN');
    const result = await work(client as unknown as Tx);
    await client.query('COMMIT');
    return result;
  } catch (error) {
    if (isReadOnlyError(error)) broken = error;
    await client.query('ROLLBACK').catch((cause: unknown) => {
      broken = cause instanceof Error ? cause : new Error(String(cause));
    });
    throw error;
  } finally {
    client.off('error', lost);
    client.release(broken);
  }
};
