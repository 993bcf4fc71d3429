import type { Tx } from '../../platform/postgres/pool.ts';
import type { PlanSql } from '../plan/plan-folder.ts';
import { closingAt, itemsOf, lineAt, spansOf, storedIdentifier } from '../plan/statements.ts';
import { quoted } from '../tsql/names.ts';
import type { MigrateRequest } from './deps.ts';
import { runStatements } from './transform-file.ts';
import { truncatedTables } from './transformed-objects.ts';
import { createdTables, namedTables } from './transformed-tables.ts';

// PostgreSQL skips the query of `CREATE TABLE IF NOT EXISTS … AS` if the table exists, which would keep the rows of the
// first run. Such a table or materialized view is filled again at that point of its file, and keeps its grants and indexes.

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
  /** Those whose rows need no refill: the files truncate and fill them, or this run has already come to their statement. */
  readonly current: Set<string>;
  /** Receives those that keep their earlier rows. */
  readonly stale: string[];
};

export const startRefills = async (
  tx: Tx,
  { plan, files }: Pick<MigrateRequest, 'plan' | 'files'>,
): Promise<Refills> => {
  const own = (await createdTables(tx, plan)).map(({ identity }) => identity);
  const truncated = await truncatedTables(tx, { plan, files });
  const filled = await namedTables(tx, plan, files.transform, ({ text }) => /^insert /i.test(text));

  return { own, current: new Set(truncated.filter((name) => filled.includes(name))), stale: [] };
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
    if (!table || refills.current.has(table.identity)) {
      continue;
    }
    refills.current.add(table.identity);

    // A statement that ran its query reports itself as a SELECT.
    const hasRun = results.at(-1)?.command === 'SELECT';
    const isOwn = table.isTemporary || refills.own.includes(table.identity);
    const isFilled =
      hasRun || (isOwn && (await refill((text) => runAt(statement.start, text), statement, table)));
    if (!isFilled) {
      refills.stale.push(table.identity);
    }
  }

  await runAt(done, sql.slice(done));
};
