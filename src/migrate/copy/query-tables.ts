// PostgreSQL skips the query of `CREATE TABLE IF NOT EXISTS … AS` if the table exists, so it keeps the rows of the first
// run. That is right for a backup and wrong for a model. The SQL does not tell them apart, so Lastro only names the table.

import type { Db } from '../../platform/postgres/pool.ts';
import { closingAt, spansOf, storedIdentifier, tablesReadIn } from '../plan/statements.ts';
import { hasWrite, mayName, writesIn } from '../plan/writes.ts';
import { relationOids, relationsNamed, relationsOf, type TargetObject } from '../state/objects.ts';
import type { MigrateRequest } from './deps.ts';
import { unownedTables } from './foreign-tables.ts';
import { createdTables } from './transformed-tables.ts';

type Request = Pick<MigrateRequest, 'plan' | 'files'>;

/** A statement that creates a relation from a query, unless it exists. The query is given as tokens. */
type QueryTable = { readonly name: string; readonly query: readonly string[] };

const head = /^create (?:unlogged table|table|materialized view) if not exists /i;

/** The usual ways to take only the columns from a query. The file then fills the table itself. */
const withoutRows = / (with no data|limit 0|where (false|1 = [02]|0 = 1))( \))?$/i;

const queryTableOf = (tokens: readonly string[]): QueryTable[] => {
  const text = tokens.join(' ');
  if (!head.test(text) || withoutRows.test(text)) {
    return [];
  }

  const nameAt = tokens.findIndex((token) => /^exists$/i.test(token)) + 1;
  const afterName = nameAt + (tokens[nameAt + 1] === '.' ? 3 : 1);
  let asAt = afterName;
  while (asAt < tokens.length && !/^as$/i.test(tokens[asAt] ?? '')) {
    asAt = closingAt(tokens, asAt) + 1;
  }

  const name = tokens.slice(nameAt, afterName).join('');
  return asAt < tokens.length ? [{ name, query: tokens.slice(asAt + 1) }] : [];
};

const renewsView =
  /^(?:refresh|drop) materialized view (?:concurrently |if exists )?(.+?)(?: with data| cascade)?$/i;

/** The existing relations whose query the files will skip, and that no other statement renews. Each has that query. */
const skippedQueries = async (db: Db, request: Request): Promise<Map<string, readonly string[]>> => {
  const { plan, files } = request;
  const statements = files.transform.flatMap(({ sql }) => spansOf(sql)).map(({ tokens }) => tokens);
  const queryTables = statements.flatMap(queryTableOf);
  const skipped = new Map<string, readonly string[]>();
  if (queryTables.length === 0) {
    return skipped;
  }

  const writes = writesIn(files.transform);
  const views = statements.flatMap((tokens) => renewsView.exec(tokens.join(' '))?.[1] ?? []);

  for (const { identity } of [...(await createdTables(db, plan)), ...(await unownedTables(db, request))]) {
    const statement = queryTables.find(({ name }) => mayName(name, identity));
    const isRenewed = hasWrite(writes, identity, 'empty') || views.some((name) => mayName(name, identity));
    if (statement && !isRenewed) {
      skipped.set(identity, statement.query);
    }
  }
  return skipped;
};

/** The qualified names of the relations that will have only their earlier rows if the files run now. */
export const staleTables = async (db: Db, request: Request): Promise<string[]> => {
  const skipped = await skippedQueries(db, request);
  const writes = skipped.size > 0 ? writesIn(request.files.transform) : [];

  return [...skipped.keys()].filter((table) => !hasWrite(writes, table, 'insert'));
};

/** Whether the query calls a volatile function, or a user's function that may read a table. */
const callsUnrepeatable = async (db: Db, query: readonly string[]): Promise<boolean> => {
  const called = query.filter((_, at) => query[at + 1] === '(').map(storedIdentifier);

  const { rowCount } = await db.query(
    `SELECT FROM pg_proc WHERE proname = ANY ($1)
       AND (provolatile = 'v' OR provolatile = 's' AND pronamespace <> 'pg_catalog'::regnamespace) LIMIT 1`,
    [called],
  );
  return rowCount === 1;
};

/** A file may change the search path, so a bare name is looked for in every schema. */
const namesOtherTables = async (db: Db, names: readonly string[], known: number[]): Promise<boolean> => {
  const { rowCount } = await db.query(
    `SELECT FROM unnest($1::text[]) AS given, parse_ident(given) AS parts, pg_class c JOIN pg_namespace n ON n.oid = relnamespace
     WHERE relname = parts[cardinality(parts)]::name AND (cardinality(parts) = 1 OR nspname = parts[1])
     GROUP BY given HAVING NOT bool_or(c.oid = ANY ($2)) LIMIT 1`,
    [names, known],
  );
  return rowCount === 1;
};

/** The names of the tables behind a query. A view or staging table of the files may pass on whatever the files read. */
const sourcesOf = (
  query: readonly string[],
  copied: readonly TargetObject[],
  { files }: Request,
): string[] => {
  const names = tablesReadIn(query.join(' '));
  const readsOnlyCopies = names.every((name) => copied.some(({ identity }) => mayName(name, identity)));

  return readsOnlyCopies ? names : files.transform.flatMap(({ sql }) => tablesReadIn(sql));
};

/**
 * Returns those of the `rebuilt` tables whose first rows a rebuild may not give back, such as a backup or a map to generated
 * ids. The query of such a table reads a table that is neither copied nor rebuilt, or calls a function that may give
 * another result, or a later statement alters the table.
 */
export const unrepeatableTables = async (
  db: Db,
  request: Request,
  rebuilt: readonly TargetObject[],
): Promise<string[]> => {
  const copied = await relationsNamed(db, relationsOf(request.plan));
  const known = relationOids([...rebuilt, ...copied]);
  const writes = writesIn(request.files.transform);
  const unrepeatable: string[] = [];

  for (const [table, query] of await skippedQueries(db, request)) {
    if (!rebuilt.some(({ identity }) => identity === table)) {
      continue;
    }

    const isUnrepeatable =
      hasWrite(writes, table, 'alter') ||
      (await callsUnrepeatable(db, query)) ||
      (await namesOtherTables(db, sourcesOf(query, copied, request), known));
    if (isUnrepeatable) {
      unrepeatable.push(table);
    }
  }
  return unrepeatable;
};
