import { escapeLiteral, type QueryResult, type QueryResultRow } from 'pg';
import type { Db, Tx } from '../../platform/postgres/pool.ts';

// Lastro's own queries need fixed session settings. The plan's SQL gets those of the target database, as it would in psql.

export type Settings = Readonly<Record<string, string>>;

/** Makes PostgreSQL print values exactly as they appear in the staged text. */
export const printSettings: Settings = {
  timezone: 'UTC',
  datestyle: 'ISO',
  intervalstyle: 'postgres',
  extra_float_digits: '1',
  bytea_output: 'hex',
};

/** Makes PostgreSQL print a definition with qualified names, and the same in every session. */
export const definitionSettings: Settings = { ...printSettings, search_path: 'pg_catalog', jit: 'off' };

/** The statement that applies settings until the transaction ends. */
export const setLocally = (settings: Settings): string => {
  const calls = Object.entries(settings).map(
    ([name, value]) => `set_config('${name}', ${escapeLiteral(value)}, true)`,
  );
  return `SELECT ${calls.join(', ')}`;
};

/** Runs statements under other settings, in one transaction, and returns the rows of the first query among them. */
export const queryUnder = async <Row extends QueryResultRow>(
  db: Db,
  settings: Settings,
  sql: string,
): Promise<Row[]> => {
  const current = Object.keys(settings).map((name) => `current_setting('${name}') AS ${name}`);
  const { rows } = await db.query<Settings>(`SELECT ${current.join(', ')}`);

  const results = await db.query(`${setLocally(settings)}; ${sql}; ${setLocally(rows[0] ?? {})}`);
  const [, ...own] = results as unknown as QueryResult<Row>[];
  return own.find(({ command }) => command === 'SELECT')?.rows ?? [];
};

/** The settings that Lastro's connections override, and that can change the result or the speed of a statement. */
const overridden = [...Object.keys(printSettings), 'jit'];

/**
 * Runs the plan's SQL with the settings of the target database and its role, such as `DateStyle`. Afterwards it undoes
 * every SET and SET ROLE of that SQL, because the connection is used again.
 */
export const withDatabaseSettings = async <Result>(tx: Tx, work: () => Promise<Result>): Promise<Result> => {
  const { rows: own } = await tx.query<{ name: string; value: string }>(
    "SELECT name, setting AS value FROM pg_settings WHERE source = 'session'",
  );
  await tx.query(overridden.map((name) => `SET LOCAL ${name} TO DEFAULT`).join('; '));

  const result = await work();

  // The migration's search path must end with the transaction.
  const { rows: repairs } = await tx.query<{ sql: string }>(
    `SELECT format('RESET %I', name) || coalesce('; SELECT set_config(' || quote_literal(name) || ', ' || quote_literal(value) || ', '
       || (name = 'search_path')::text || ')', '') AS sql
     FROM pg_settings LEFT JOIN json_to_recordset($1) AS own (name text, value text) USING (name)
     WHERE (source = 'session' OR value IS NOT NULL) AND setting IS DISTINCT FROM value AND NOT starts_with(name, 'transaction_')`,
    [JSON.stringify(own)],
  );
  await tx.query(['RESET ROLE', ...repairs.map(({ sql }) => sql)].join('; '));
  return result;
};
