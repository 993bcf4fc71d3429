import type { QueryResult } from 'pg';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import type { Plan } from '../plan/plan-file.ts';
import type { PlanSql } from '../plan/plan-folder.ts';
import { statementsOf } from '../plan/statements.ts';
import type { TransformedTable } from '../state/certificate.ts';
import {
  findObjects,
  inventoryOf,
  relationsNamed,
  relationsOf,
  type TargetObject,
} from '../state/objects.ts';
import { quoted } from '../tsql/names.ts';
import { printSettings } from './target-text.ts';

// Finds the tables that the files of transform/ write, and hashes their rows.

/** What the current transaction has done to a table or partition so far. */
type Activity = {
  readonly oid: number;
  /** The qualified name of the table, or of the one that it is a partition of. */
  readonly name: string;
  /** Changes when the table is truncated or rewritten. */
  readonly storage: number;
  /** Whether the transaction holds its exclusive lock, so that no other session can have replaced its storage. */
  readonly isHeld: boolean;
  readonly writes: number;
  /** The writes that updated or deleted a row. */
  readonly removals: number;
  readonly deletions: number;
  /** Whether a statement was aimed at the table, even one that changed no row. */
  readonly isAddressed: boolean;
};

const isLocked = (mode: string): string =>
  `c.oid IN (SELECT relation FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'relation' AND mode = '${mode}')`;

export const readActivity = async (tx: Tx): Promise<Activity[]> => {
  const { rows } = await tx.query<Activity>(
    `SELECT c.oid, i.identity AS name, relfilenode AS storage,
       (pg_stat_get_xact_tuples_inserted(c.oid) + pg_stat_get_xact_tuples_updated(c.oid)
         + pg_stat_get_xact_tuples_deleted(c.oid))::float8 AS writes,
       (pg_stat_get_xact_tuples_updated(c.oid) + pg_stat_get_xact_tuples_deleted(c.oid))::float8 AS removals,
       pg_stat_get_xact_tuples_deleted(c.oid)::float8 AS deletions,
       ${isLocked('RowExclusiveLock')} AS "isAddressed", ${isLocked('AccessExclusiveLock')} AS "isHeld"
     FROM pg_class c, pg_identify_object(c.tableoid, coalesce(pg_partition_root(c.oid)::oid, c.oid), 0) AS i
     WHERE c.oid >= 16384 AND relkind IN ('r', 'p', 'm') AND relpersistence <> 't' AND i.schema <> 'lastro_migrate'`,
  );
  return rows;
};

/**
 * The names of the tables that the transaction created, or whose rows it changed, between two readings.
 * @param harmless the tables whose rewrite is known to have changed no value
 */
export const writtenBetween = (
  before: readonly Activity[],
  after: readonly Activity[],
  harmless: readonly string[],
): string[] => {
  const earlier = new Map(before.map((each) => [each.oid, each]));
  const written = after.filter(({ oid, name, storage, writes, isHeld }) => {
    const was = earlier.get(oid);
    const isReplaced = isHeld && storage !== was?.storage && !harmless.includes(name);
    return isReplaced || writes > (was?.writes ?? 0);
  });

  return [...new Set(written.map(({ name }) => name))];
};

/** A table that lost rows or had them changed. `isReplaced` if it was dropped, truncated or rewritten. */
export type Harm = { readonly name: string; readonly isReplaced: boolean };

/** Pairs each table of the earlier reading with its later state, which a dropped table lacks. */
const changesBetween = (before: readonly Activity[], after: readonly Activity[]) => {
  const later = new Map(after.map((each) => [each.oid, each]));

  return before.map((was) => {
    const now = later.get(was.oid);
    return { was, now, isReplaced: !now || (now.isHeld && now.storage !== was.storage) };
  });
};

export const harmedBetween = (before: readonly Activity[], after: readonly Activity[]): Harm[] =>
  changesBetween(before, after)
    .filter(({ was, now, isReplaced }) => isReplaced || (now?.removals ?? 0) > was.removals)
    .map(({ was, isReplaced }) => ({ name: was.name, isReplaced }));

/** The earlier names of the tables that may have lost rows between two readings, or that no longer have that name. */
export const drainedBetween = (before: readonly Activity[], after: readonly Activity[]): string[] =>
  changesBetween(before, after)
    .filter(
      ({ was, now, isReplaced }) => isReplaced || now?.name !== was.name || now.deletions !== was.deletions,
    )
    .map(({ was }) => was.name);

/** Leaves out the tables that the transaction has never locked. If one of those is gone, another session dropped it. */
export const lockedAmong = async (tx: Tx, tables: readonly Activity[]): Promise<Activity[]> => {
  const { rows } = await tx.query<{ oid: number }>(
    "SELECT relation AS oid FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'relation'",
  );
  const locked = new Set(rows.map(({ oid }) => oid));

  return tables.filter(({ oid }) => locked.has(oid));
};

export const holdsRows = ({ type }: TargetObject): boolean =>
  type === 'table' || type === 'materialized view';

/** The tables that the statements of these files name as the ones that they create or change. */
export const namedTables = async (db: Db, { name }: Plan, files: readonly PlanSql[]): Promise<string[]> => {
  const statements = files.flatMap(({ sql }) => statementsOf(sql));
  const names = statements.flatMap(({ subject }) => subject ?? []);
  const qualified = names.filter((each) => !each.includes(' . ')).map((each) => `${quoted(name)}.${each}`);

  const found = await findObjects(
    db,
    "o.classid = 'pg_class'::regclass AND o.oid IN (SELECT to_regclass(name)::oid FROM unnest($1::text[]) AS name)",
    [[...names, ...qualified]],
  );
  return found.filter(holdsRows).map(({ identity }) => identity);
};

/** The tables and materialized views that the migration's transformations created, without their partitions. */
export const createdTables = async (db: Db, plan: Plan): Promise<TargetObject[]> => {
  const { owned, fromFiles, adopted } = await inventoryOf(db, plan.name);
  const planned = await relationsNamed(db, relationsOf(plan));
  const { rows: partitions } = await db.query<{ oid: number }>(
    'SELECT oid FROM pg_class WHERE relispartition',
  );
  const others = new Set([...fromFiles, ...adopted, ...planned, ...partitions].map(({ oid }) => oid));

  return owned.filter((object) => holdsRows(object) && !others.has(object.oid));
};

/** The planner underrates the cost of printing a row, and would hash a table of several megabytes in one process. */
const parallelSettings =
  "SET LOCAL parallel_setup_cost = 100; SET LOCAL min_parallel_table_scan_size = '1MB'";

const hashSettings = `${printSettings.replaceAll('SET ', 'SET LOCAL ')}; SET LOCAL intervalstyle = 'postgres';
  SET LOCAL jit = off; ${parallelSettings}`;

const hashSettingNames = [...hashSettings.matchAll(/SET LOCAL (\w+)/g)].map(([, name]) => name);

type Selection = {
  /** Quoted names. Default: all columns. */
  readonly columns?: readonly string[];
  /** A condition in SQL. Default: all rows. */
  readonly where?: string;
};

/**
 * Counts a table's rows, and adds up the 64-bit hashes of their text. This detects mistakes, but not someone who
 * chooses rows to match the sum. It runs in PostgreSQL because it is part of the freeze, and sending the rows here
 * would take about as long as transforming them.
 */
export const hashTable = async (
  db: Db,
  name: string,
  { columns, where = 'true' }: Selection = {},
): Promise<TransformedTable> => {
  // Files of transform/ may run next in the transaction, and must find its time zone and other settings unchanged.
  const { rows: readable } = await db.query<{ restoreSettings: string }>(
    `SELECT (SELECT string_agg(format('SET LOCAL %s = %L', setting, current_setting(setting)), '; ')
       FROM unnest($2::text[]) AS setting) AS "restoreSettings"
     FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
     WHERE nspname = (parse_ident($1))[1] AND relname = (parse_ident($1))[2]
       AND relispopulated AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')`,
    [name, hashSettingNames],
  );
  if (!readable[0]) return { name, rows: null, hash: null };

  const row = columns ? `ROW(${columns.map((column) => `t.${column}`)})` : '(t.*)';
  const results = (await db.query(
    `${hashSettings};
     SELECT count(*) AS count, sum(hashtextextended(${row}::text COLLATE "C", 0)) AS sum FROM ${name} AS t WHERE ${where};
     ${readable[0].restoreSettings}`,
  )) as unknown as QueryResult<{ count: string; sum: string | null }>[];
  const totals = results.find(({ command }) => command === 'SELECT')?.rows[0];

  const sum = BigInt.asUintN(64, BigInt(totals?.sum ?? 0));
  return { name, rows: Number(totals?.count), hash: sum.toString(16).padStart(16, '0') };
};

/** Returns the current state of the tables that no longer have their recorded rows. */
export const changedTables = async (
  db: Db,
  recorded: readonly TransformedTable[],
): Promise<TransformedTable[]> => {
  const changed: TransformedTable[] = [];

  for (const { name, rows, hash } of recorded) {
    const now = await hashTable(db, name);
    if (now.rows !== rows || now.hash !== hash) changed.push(now);
  }
  return changed;
};
