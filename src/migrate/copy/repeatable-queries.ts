// Recognises the queries whose first result cannot be computed again, such as a backup or a map to generated ids.

import type { Db } from '../../platform/postgres/pool.ts';
import { spansOf, storedIdentifier, tablesReadIn } from '../plan/statements.ts';
import { hasWrite, type Write } from '../plan/writes.ts';

type Migration = {
  /** The oids of the migration's objects, which each run brings up to date. */
  readonly owned: readonly number[];
  readonly writes: readonly Write[];
};

/** A function in SQL or PL/pgSQL is volatile by default, so only the declaration of a compiled one counts. */
const callsVolatileFunction = async (db: Db, tokens: readonly string[]): Promise<boolean> => {
  const called = tokens.filter((_, at) => tokens[at + 1] === '(').map(storedIdentifier);

  const { rowCount } = await db.query(
    `SELECT FROM pg_proc p JOIN pg_language l ON l.oid = prolang
     WHERE proname = ANY ($1) AND provolatile = 'v' AND lanname IN ('c', 'internal') LIMIT 1`,
    [called],
  );
  return rowCount === 1;
};

/** Whether the query names a table that is not the migration's, and whose earlier rows the files overwrite. */
const readsOverwrittenTable = async (
  db: Db,
  tokens: readonly string[],
  { owned, writes }: Migration,
): Promise<boolean> => {
  // An alias may have the name of a closed schema, for which to_regclass fails.
  const { rows } = await db.query<{ identity: string }>(
    `SELECT identity FROM pg_class c, pg_identify_object(c.tableoid, c.oid, 0)
     WHERE c.oid IN (
         SELECT to_regclass(given) FROM unnest($1::text[]) AS given WHERE NOT EXISTS (
           SELECT FROM pg_namespace WHERE nspname = (parse_ident(given))[1] AND NOT has_schema_privilege(oid, 'USAGE')))
       AND c.oid <> ALL ($2) AND relpersistence <> 't'`,
    [tablesReadIn(tokens.join(' ')), owned],
  );
  return rows.some(({ identity }) => hasWrite(writes, identity, 'insert', 'change', 'empty'));
};

/** Whether a query can be run again without losing what its first run gave. */
export const isRepeatable = async (db: Db, query: string, migration: Migration): Promise<boolean> => {
  const tokens = spansOf(query).flatMap((span) => span.tokens);
  return !(await callsVolatileFunction(db, tokens)) && !(await readsOverwrittenTable(db, tokens, migration));
};
