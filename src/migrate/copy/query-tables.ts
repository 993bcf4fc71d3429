import type { Tx } from '../../platform/postgres/pool.ts';
import type { PlanSql } from '../plan/plan-folder.ts';
import { closingAt, itemsOf, lineAt, spansOf, storedIdentifier } from '../plan/statements.ts';
import { hasWrite, mayName, type Write, writesIn } from '../plan/writes.ts';
import { inventoryOf } from '../state/objects.ts';
import type { Build } from '../state/transformation.ts';
import { quoted } from '../tsql/names.ts';
import type { MigrateRequest } from './deps.ts';
import { isRepeatable } from './repeatable-queries.ts';
import { runStatements } from './transform-file.ts';
import { isWrittenByOthers } from './transformed-objects.ts';
import { createdTables } from './transformed-tables.ts';

// PostgreSQL skips the query of `CREATE TABLE IF NOT EXISTS … AS` if the table exists, which would keep the rows of the
// first run. Such a table or materialized view is filled again at that point of its file, and keeps its grants and indexes.
// A table that anything else writes has rows that the query cannot give back, so it is left alone. So is a backup,
// and a table of generated ids.

/** A statement that creates a relation from a query, unless it exists. The numbers are offsets in its file. */
type QueryTable = {
  readonly name: string;
  /** The columns that the statement names itself. */
  readonly columns: readonly string[];
  readonly query: string;
  readonly start: number;
  readonly end: number;
};

const head = /^create (?:\w+ ){0,2}(?:table|view) if not exists /i;

/** The usual ways to take only the columns from a query. The file then fills the table itself. */
const withoutRows = / (with no data|limit 0|where (false|1 = [02]|0 = 1))$/i;

const queryTablesIn = (sql: string): QueryTable[] =>
  spansOf(sql).flatMap(({ tokens, offsets, start, end }) => {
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
    if (asAt >= tokens.length) {
      return [];
    }

    return {
      name: tokens.slice(nameAt, afterName).join(''),
      columns: itemsOf(tokens, afterName).map(({ tokens: [column = ''] }) => storedIdentifier(column)),
      query: sql.slice(offsets[asAt + 1], / with data$/i.test(text) ? offsets.at(-2) : end),
      start,
      end,
    };
  });

/** What one run of the files knows about the relations that they create from queries. All are qualified names. */
type Refills = {
  /** The relations that an earlier run of the transformation created. */
  readonly own: readonly string[];
  /** The oids of all objects of the migration, with its copied tables. */
  readonly owned: readonly number[];
  /** The writes of all SQL files of the plan, since transform/ can call a routine of the others. */
  readonly writes: readonly Write[];
  /** Those that someone else has written. */
  readonly kept: Set<string>;
  /** Those whose statement this run has already come to. */
  readonly seen: Set<string>;
  /** Receives those that keep their earlier rows. */
  readonly stale: string[];
};

export const startRefills = async (
  tx: Tx,
  { plan, files }: Pick<MigrateRequest, 'plan' | 'files'>,
  build: Build,
): Promise<Refills> => {
  const own = await createdTables(tx, plan);
  const names = files.transform.flatMap(({ sql }) => queryTablesIn(sql)).map(({ name }) => name);
  const kept = new Set<string>();

  for (const { identity, type } of own) {
    if (type !== 'table' || !names.some((name) => mayName(name, identity))) {
      continue;
    }

    // No row may arrive between the comparison and the TRUNCATE. The savepoint keeps the hash's settings from the files.
    await tx.query(`LOCK TABLE ${identity} IN SHARE MODE; SAVEPOINT comparison`);
    if (await isWrittenByOthers(tx, identity, build)) {
      kept.add(identity);
    }
    await tx.query('ROLLBACK TO comparison; RELEASE comparison');
  }

  const writes = writesIn([...files.before, ...files.after, ...files.transform]);
  const owned = names.length > 0 ? (await inventoryOf(tx, plan.name)).owned.map(({ oid }) => oid) : [];
  return { own: own.map(({ identity }) => identity), owned, writes, kept, seen: new Set(), stale: [] };
};

type Existing = {
  readonly identity: string;
  readonly isView: boolean;
  readonly isTemporary: boolean;
  /** Whether TRUNCATE would fail for a foreign key, or empty another table too. */
  readonly isNeeded: boolean;
  readonly columns: readonly string[];
};

const existingTable = async (tx: Tx, name: string): Promise<Existing | undefined> => {
  const { rows } = await tx.query<Existing>(
    `SELECT identity, relkind = 'm' AS "isView", relpersistence = 't' AS "isTemporary",
       relhassubclass OR EXISTS (SELECT FROM pg_constraint WHERE confrelid = c.oid AND conrelid <> c.oid) AS "isNeeded",
       ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped) AS columns
     FROM pg_class c, pg_identify_object(c.tableoid, c.oid, 0) WHERE c.oid = to_regclass($1)`,
    [name],
  );
  return rows[0];
};

type Run = (sql: string) => ReturnType<typeof runStatements>;

/** Gives a relation the rows of its statement's query. Returns false if it cannot. */
const refill = async (run: Run, { query, columns }: QueryTable, table: Existing): Promise<boolean> => {
  if (table.isView) {
    await run(`REFRESH MATERIALIZED VIEW ${table.identity}`);
    return true;
  }

  const [result] = await run(`SELECT * FROM (${query}\n) AS result LIMIT 0`);
  const names = result?.fields.map(({ name }, at) => columns[at] ?? name) ?? [];
  if (table.isNeeded || !names.every((name) => table.columns.includes(name))) {
    return false;
  }

  await run(
    `TRUNCATE ${table.identity}; INSERT INTO ${table.identity} (${names.map(quoted).join(', ')}) OVERRIDING SYSTEM VALUE ${query}`,
  );
  return true;
};

/** Whether several transactions wrote a table's rows. This also shows the writes that earlier releases did not record. */
const hasSeveralWriters = async (tx: Tx, identity: string): Promise<boolean> => {
  const { rowCount } = await tx.query(
    `SELECT FROM ${identity} WHERE NOT xmin = (SELECT xmin FROM ${identity} LIMIT 1) LIMIT 1`,
  );
  return rowCount === 1;
};

/** Refills a relation whose statement was skipped, unless that could lose rows. Returns false if it stays stale. */
const catchUp = async (
  { tx, run }: { tx: Tx; run: Run },
  statement: QueryTable,
  table: Existing,
  { own, owned, writes, kept }: Refills,
): Promise<boolean> => {
  const { identity, isTemporary, isView } = table;
  if (isTemporary) {
    return refill(run, statement, table);
  }

  const isOwn = own.includes(identity);
  const mayRefill = isOwn && (await isRepeatable(tx, statement.query, { owned, writes }));
  if (isView) {
    return mayRefill && refill(run, statement, table);
  }
  if (hasWrite(writes, identity, 'empty') && hasWrite(writes, identity, 'insert')) {
    return true;
  }

  const isWritten =
    kept.has(identity) ||
    hasWrite(writes, identity, 'insert', 'change', 'empty') ||
    (isOwn && (await hasSeveralWriters(tx, identity)));
  if (isWritten) {
    const [result] = await run(`SELECT FROM (${statement.query}\n) AS result LIMIT 1`);
    return result?.rowCount === 0;
  }
  return mayRefill && refill(run, statement, table);
};

/** Runs a file of transform/, and fills the relations again whose query PostgreSQL skips. @throws TransformError */
export const runRefilling = async (tx: Tx, { path, sql }: PlanSql, refills: Refills): Promise<void> => {
  // Lines keep their numbers, for error messages.
  const runAt = (offset: number, text: string) =>
    runStatements(tx, { path, sql: '\n'.repeat(lineAt(sql, offset) - 1) + text });
  let done = 0;

  for (const statement of queryTablesIn(sql)) {
    const results = await runAt(done, sql.slice(done, statement.end));
    done = statement.end;

    const table = await existingTable(tx, statement.name);
    if (!table || refills.seen.has(table.identity)) {
      continue;
    }
    refills.seen.add(table.identity);

    // A statement that ran its query reports itself as a SELECT.
    const hasRun = results.at(-1)?.command === 'SELECT';
    const run: Run = (text) => runAt(statement.start, text);
    if (hasRun) {
      refills.kept.delete(table.identity);
    } else if (!(await catchUp({ tx, run }, statement, table, refills))) {
      refills.stale.push(table.identity);
    }
  }

  await runAt(done, sql.slice(done));
};
