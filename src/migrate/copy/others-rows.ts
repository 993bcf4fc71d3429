// Keeps track of the transformed tables that may have rows that someone else wrote, which a rebuild would lose.

import type { Db, Tx } from '../../platform/postgres/pool.ts';
import type { Plan } from '../plan/plan-file.ts';
import { type Write, writesIn, writesOf } from '../plan/writes.ts';
import type { Build } from '../state/transformation.ts';
import type { MigrateRequest } from './deps.ts';
import { type RunFile, watchEmptying } from './emptied-tables.ts';
import { createdTables, drainedBetween, hashTable, readActivity } from './transformed-tables.ts';

type Request = Pick<MigrateRequest, 'plan' | 'files'>;

/** Returns a transaction id that is later than this transaction's and those of its savepoints so far. */
export const newHorizon = async (tx: Tx, migration: string): Promise<string | undefined> => {
  await tx.query('SAVEPOINT horizon');
  const { rows } = await tx.query<{ xmin: string }>(
    'UPDATE lastro_migrate.transformations SET migration = migration WHERE migration = $1 RETURNING xmin',
    [migration],
  );
  await tx.query('RELEASE horizon');
  return rows[0]?.xmin;
};

/** Returns those of the tables that have a cascading foreign key, through which a copy deletes their rows. */
export const cascadingTables = async (db: Db, tables: readonly string[]): Promise<string[]> => {
  const { rows } = await db.query<{ identity: string }>(
    `SELECT DISTINCT identity FROM pg_constraint, pg_identify_object('pg_class'::regclass, conrelid, 0)
     WHERE confdeltype = 'c' AND identity = ANY ($1)`,
    [tables],
  );
  return rows.map(({ identity }) => identity);
};

/** Whether a table had a cascading foreign key when it was built, and has no row that is newer than the build. */
const lostOnlyCascadedRows = async (
  db: Db,
  table: string,
  { cascading, horizon }: Build,
): Promise<boolean> => {
  if (!cascading?.includes(table)) {
    return false;
  }

  const { rowCount } = await db.query(
    `SELECT WHERE age($1::xid) > 0 AND NOT EXISTS (SELECT FROM ${table} WHERE age(xmin) < age($1::xid))`,
    [horizon ?? null],
  );
  return rowCount === 1;
};

/** Whether someone else wrote a transformed table, or that is not known. An empty table has nothing to lose. */
const isWrittenByOthers = async (db: Db, identity: string, build: Build): Promise<boolean> => {
  const recorded = build.tables.find(({ name }) => name === identity);
  const { rows, hash } = await hashTable(db, identity);
  const isSame = recorded?.rows === rows && recorded.hash === hash;
  const hasShrunk = rows !== null && rows < (recorded?.rows ?? 0);

  const isIntact = isSame || (hasShrunk && (await lostOnlyCascadedRows(db, identity, build)));
  return rows !== 0 && (!isIntact || build.written.includes(identity));
};

/** Returns the transformed tables that someone else may have written. */
export const writtenTables = async (tx: Tx, { plan }: Request, build: Build): Promise<string[]> => {
  const written: string[] = [];

  for (const { identity } of await createdTables(tx, plan)) {
    if (await isWrittenByOthers(tx, identity, build)) {
      written.push(identity);
    }
  }
  return written;
};

/** The transformed tables, without the materialized views. */
const plainTables = async (db: Db, plan: Plan): Promise<string[]> =>
  (await createdTables(db, plan)).flatMap(({ type, identity }) => (type === 'table' ? identity : []));

/** The tables to which the files may have moved the rows that they took from a table of others: all that they do not empty. */
const possibleDestinations = async (db: Db, plan: Plan, emptied: readonly string[] = []): Promise<string[]> =>
  (await plainTables(db, plan)).filter((table) => !emptied.includes(table));

export type RowsWatch = {
  readonly runFile: RunFile;
  /** What is known once the files have run. */
  readonly findings: () => Promise<Pick<Build, 'written' | 'emptied'>>;
};

/** Whether a table has as many rows as the build left, and no newer one. This takes a fraction of a hash's time. */
const looksUntouched = async (
  db: Db,
  table: string,
  { tables, horizon, written }: Build,
): Promise<boolean> => {
  const recorded = tables.find(({ name }) => name === table)?.rows;
  if (typeof recorded !== 'number' || horizon === undefined || written.includes(table)) {
    return false;
  }

  const readable = await db.query("SELECT WHERE has_table_privilege($1::text, 'SELECT')", [table]);
  if (readable.rowCount === 0) {
    return false;
  }

  const { rowCount } = await db.query(
    `SELECT FROM ${table} HAVING count(*) = $1 AND coalesce(min(age(xmin)) > age($2::xid), true) AND age($2::xid) > 0`,
    [recorded, horizon],
  );
  return rowCount === 1;
};

const isFilled = (writes: readonly Write[], table: string): boolean =>
  writesOf(writes, table).some(({ text }) => /^(merge .* then )?insert /i.test(text));

/**
 * The tables that the last run left empty, and that the files never fill. Any row that the files find there is someone else's,
 * and may arrive after the comparison. A lock against that could deadlock with the application.
 */
const intakeTables = ({ files }: Request, { tables }: Build): string[] => {
  const empty = tables.flatMap(({ name, rows }) => (rows === 0 ? name : []));
  const writes = empty.length > 0 ? writesIn(files.transform) : [];

  return empty.filter((table) => !isFilled(writes, table));
};

/**
 * Follows the rows of others through a run in place. They must be looked for first, because the run records new hashes,
 * which include those rows. To keep a freeze short, a table that the last run emptied is hashed only if it looks changed.
 */
export const watchOthersRows = async (tx: Tx, request: Request, build: Build): Promise<RowsWatch> => {
  const { plan, files } = request;
  const tables = await plainTables(tx, plan);
  const suspects: string[] = [];

  // The savepoint releases the comparison's locks, which would look like a read by the files.
  await tx.query('SAVEPOINT comparison');
  for (const table of tables) {
    const isUntouched = build.emptied?.includes(table) && (await looksUntouched(tx, table, build));
    if (!isUntouched && (await isWrittenByOthers(tx, table, build))) {
      suspects.push(table);
    }
  }
  await tx.query('ROLLBACK TO comparison; RELEASE comparison');

  const watch = await watchEmptying(tx, files.transform, tables);
  const intakes = intakeTables(request, build).filter((table) => tables.includes(table));
  const before = suspects.length + intakes.length > 0 ? await readActivity(tx) : [];

  const findings: RowsWatch['findings'] = async () => {
    const emptied = watch.emptied();
    const written = suspects.filter((table) => !emptied.includes(table));

    const sources = [...suspects, ...intakes].filter((table) => !emptied.includes(table));
    const drained = sources.length > 0 ? drainedBetween(before, await readActivity(tx)) : [];
    const mayHaveMoved = sources.some((table) => drained.includes(table));

    return { emptied, written: mayHaveMoved ? await possibleDestinations(tx, plan, emptied) : written };
  };
  return { runFile: watch.runFile, findings };
};

/**
 * Returns the tables, other than those known to be written, with a row that another transaction wrote between the build's
 * horizon and the `next` one. A row that arrives while the files run in place escapes the comparison before them, and
 * is part of the new hashes.
 */
const writtenMeanwhile = async (
  tx: Tx,
  plan: Plan,
  { tables, horizon, written, emptied = [] }: Build,
  next: string | undefined,
): Promise<string[]> => {
  if (horizon === undefined || next === undefined) {
    return [];
  }

  const settled = [...written, ...emptied];
  const found: string[] = [];

  for (const table of await plainTables(tx, plan)) {
    const hasRows = tables.some(({ name, rows }) => name === table && (rows ?? 0) > 0);
    if (!hasRows || settled.includes(table)) {
      continue;
    }

    const { rowCount } = await tx.query(
      `SELECT FROM (SELECT DISTINCT age(xmin) AS age FROM ${table} WHERE age(xmin) BETWEEN age($2::xid) AND age($1::xid)) AS writers
       WHERE pg_xact_status((pg_current_xact_id()::text::bigint - age)::text::xid8) = 'committed' LIMIT 1`,
      [horizon, next],
    );
    if (rowCount === 1) {
      found.push(table);
    }
  }
  return found;
};

type Run = {
  readonly horizon: string | undefined;
  /** The tables in which the files changed or removed rows, and that are neither copied nor transformed. */
  readonly harmed: readonly string[];
};

/**
 * Returns the tables that may have rows of others after a run, which has recorded its hashes in `build`. The rows of an outside
 * table are someone else's, unless the files fill that table.
 */
export const writtenAfterRun = async (
  tx: Tx,
  { plan, files }: Request,
  build: Build,
  { horizon, harmed }: Run,
): Promise<string[]> => {
  const writes = harmed.length > 0 ? writesIn(files.transform) : [];

  if (harmed.some((table) => !isFilled(writes, table))) {
    return possibleDestinations(tx, plan, build.emptied);
  }
  return [...build.written, ...(await writtenMeanwhile(tx, plan, build, horizon))];
};
