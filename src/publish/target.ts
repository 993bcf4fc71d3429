// The target database. A publication's schema has a registry table, which lists the tables that Lastro created and
// what each holds. It changes in the same transaction as they do.

import { DatabaseError, escapeIdentifier, escapeLiteral } from 'pg';
import type { Config } from '../platform/config.ts';
import { connectionsOf } from '../platform/connections/connections.ts';
import { secretValue } from '../platform/connections/secrets.ts';
import { ExpectedError } from '../platform/errors.ts';
import { openPool, type Tx, transaction } from '../platform/postgres/pool.ts';
import { databaseAddress } from '../shared/database-url.ts';
import { messageOf } from '../shared/errors.ts';
import { setUsualLockTimeout, tryToDrop } from './locks.ts';
import type { Publication } from './publications.ts';

/** A table that Lastro created. `access` and `version` are empty if its rows were deleted. */
export type OwnTable = { readonly access: string; readonly version: string; readonly rows: number };

/** An open transaction on a publication's schema, which no other refresh can enter. */
export type Target = {
  readonly tx: Tx;
  readonly publication: Publication;
  readonly address: string;
  readonly hasRegistry: boolean;
  /** By name, as they were when the transaction began. */
  readonly own: ReadonlyMap<string, OwnTable>;
};

const registryName = '_lastro';

export const qualified = ({ publication }: Pick<Target, 'publication'>, table: string): string =>
  `${escapeIdentifier(publication.name)}.${escapeIdentifier(table)}`;

const markOf = ({ id }: Publication): string => `The tables of the Lastro publication ${id}. Do not change.`;

const connectionOf = (config: Config, name: string) => {
  const { databases } = connectionsOf(config);
  const connection = Object.hasOwn(databases, name) ? databases[name] : undefined;
  if (!connection)
    throw new ExpectedError(
      `LASTRO_CONNECTIONS has no entry ${name} under databases; see docs/data/publish.md`,
    );
  return connection;
};

const urlOf = ({ url, auth }: ReturnType<typeof connectionOf>): string => {
  if (!auth) return url;

  const withLogin = new URL(url);
  withLogin.username = encodeURIComponent(secretValue(auth.username));
  withLogin.password = encodeURIComponent(secretValue(auth.password));
  return withLogin.href;
};

const foreignError = (table: string): ExpectedError =>
  new ExpectedError(
    `${table} exists, and this publication did not create it; rename it, or give the publication another name`,
  );

const enter = async (tx: Tx, publication: Publication, address: string): Promise<Target> => {
  const desks = await tx.query(`SELECT FROM pg_class WHERE relname = 'lastro_migrations'`);
  if (desks.rowCount)
    throw new ExpectedError(`${address} is the database of a Lastro desk; publish to a database of its own`);

  await tx.query(setUsualLockTimeout);
  await tx.query('SELECT pg_advisory_xact_lock(hashtext($1))', [`lastro publish ${publication.name}`]);

  const registry = qualified({ publication }, registryName);
  const { rows: marks } = await tx.query<{ mark: string | null }>(
    `SELECT obj_description(oid, 'pg_class') AS mark FROM pg_class WHERE oid = to_regclass($1)`,
    [registry],
  );
  if (marks.length === 0) return { tx, publication, address, hasRegistry: false, own: new Map() };
  if (marks[0]?.mark !== markOf(publication)) throw foreignError(`${publication.name}.${registryName}`);

  // A table that was dropped or renamed is no longer Lastro's, even if another has its name.
  const { rows } = await tx.query<OwnTable & { name: string }>(
    `SELECT name, access, version, row_count::float8 AS rows FROM ${registry}
     WHERE relation = to_regclass(format('%I.%I', $1::text, name))`,
    [publication.name],
  );
  return { tx, publication, address, hasRegistry: true, own: new Map(rows.map((row) => [row.name, row])) };
};

/**
 * Runs `work` in one transaction on the publication's database.
 * @throws ExpectedError if that cannot be reached, is a desk's, or refuses a statement
 */
export const inTarget = async <Result>(
  config: Config,
  publication: Publication,
  work: (target: Target) => Promise<Result>,
): Promise<Result> => {
  const connection = connectionOf(config, publication.connection);
  const address = databaseAddress(connection.url);
  const pool = openPool({ url: urlOf(connection), max: 1, name: 'lastro publish' });

  let isConnected = false;
  try {
    return await transaction(pool, async (tx) => {
      isConnected = true;
      return work(await enter(tx, publication, address));
    });
  } catch (error) {
    if (isConnected && !(error instanceof DatabaseError)) throw error;
    throw new ExpectedError(`database ${publication.connection} (${address}): ${messageOf(error)}`, 1);
  } finally {
    await pool.end();
  }
};

/** @throws ExpectedError if something that Lastro did not create has one of these names */
export const refuseForeignTables = async (target: Target, names: readonly string[]): Promise<void> => {
  for (const name of names.filter((each) => !target.own.has(each))) {
    const found = await target.tx.query('SELECT WHERE to_regclass($1) IS NOT NULL', [
      qualified(target, name),
    ]);
    if (found.rowCount) throw foreignError(`${target.publication.name}.${name}`);
  }
};

export const createRegistry = async (target: Target): Promise<void> => {
  const { tx, publication } = target;
  const registry = qualified(target, registryName);

  // IF NOT EXISTS would need the right to create schemas even if this one exists.
  const schemas = await tx.query('SELECT FROM pg_namespace WHERE nspname = $1', [publication.name]);
  if (!schemas.rowCount) await tx.query(`CREATE SCHEMA ${escapeIdentifier(publication.name)}`);

  await tx.query(
    `CREATE TABLE ${registry} (name text PRIMARY KEY, relation regclass NOT NULL, access text NOT NULL,
       version text NOT NULL, row_count bigint NOT NULL, copied_at timestamptz NOT NULL);
     COMMENT ON TABLE ${registry} IS ${escapeLiteral(markOf(publication))}`,
  );
};

export const dropRegistry = async (target: Target): Promise<void> => {
  if (target.hasRegistry) await tryToDrop(target.tx, qualified(target, registryName));
};

/** Records what a table holds, or with null that it is gone. */
export const register = async (target: Target, name: string, table: OwnTable | null): Promise<void> => {
  const registry = qualified(target, registryName);

  await target.tx.query(`DELETE FROM ${registry} WHERE name = $1`, [name]);
  if (table)
    await target.tx.query(`INSERT INTO ${registry} VALUES ($1, to_regclass($2), $3, $4, $5, now())`, [
      name,
      qualified(target, name),
      table.access,
      table.version,
      table.rows,
    ]);
};
