import type { SourceModel, SourceTable } from '../plan/model.ts';
import type { PlanTable } from '../plan/plan-file.ts';
import type { SqlServer } from '../sqlserver/connection.ts';
import { newReadProgress } from '../sqlserver/result-set.ts';
import type { StagedRange } from '../state/journal.ts';
import { type KeyPosition, keyColumns, keyPositionComparator, textLiteral } from '../state/key-position.ts';
import { fieldsOf } from '../text/fields.ts';
import { bracketed, bracketedPath } from '../tsql/names.ts';
import { endsOf } from './range-hashes.ts';

// Queries SQL Server's change tracking to find the rows that changed since the last copy.

/**
 * Returns the current change tracking version, or null if no table is tracked or the database is a replica,
 * which cannot read changes.
 */
export const trackingVersion = async (
  server: SqlServer,
  { tables, state }: SourceModel,
): Promise<string | null> => {
  if (state.isReplica || !tables.some(({ tracking }) => tracking === 'on')) return null;
  const [[version = null] = []] = await server.query('SELECT CHANGE_TRACKING_CURRENT_VERSION()');
  return version;
};

/**
 * Whether change tracking reports every row whose copy would change. It identifies rows by primary key, and
 * misses changes to computed columns that are not persisted.
 */
export const isTracked = (table: PlanTable, source: SourceTable | undefined): boolean => {
  const primary = source?.indexes.find(({ kind }) => kind === 'primary key')?.columns ?? [];
  const key = new Set(keyColumns(table).map(({ column }) => column.source));
  const copiesFormula = source?.columns.some(
    ({ name, computed, isPersisted }) =>
      computed !== null && !isPersisted && table.columns.some((each) => each.source === name),
  );
  return (
    source?.tracking === 'on' &&
    !copiesFormula &&
    primary.length === key.size &&
    primary.every(({ name }) => key.has(name))
  );
};

/**
 * Whether change tracking still covers everything since a version. False after the retention period, after TRUNCATE
 * TABLE, after tracking was turned off and on, and after a restore.
 */
export const tracksChangesSince = async (
  server: SqlServer,
  table: PlanTable,
  since: string,
): Promise<boolean> => {
  const [[oldest = null, now = null] = []] = await server.query(
    `SELECT CHANGE_TRACKING_MIN_VALID_VERSION(OBJECT_ID(${textLiteral(bracketedPath(table.source))})), CHANGE_TRACKING_CURRENT_VERSION()`,
  );
  return oldest !== null && now !== null && BigInt(since) >= BigInt(oldest) && BigInt(since) <= BigInt(now);
};

const changeTable = ({ source }: PlanTable, since: string): string =>
  `CHANGETABLE(CHANGES ${bracketedPath(source)}, ${since}) AS c`;

/**
 * Counts the rows that changed after a version. Returns undefined if change tracking no longer covers that
 * version.
 */
export const countChanges = async (
  server: SqlServer,
  table: PlanTable,
  since: string | null,
): Promise<number | undefined> => {
  if (since === null || !(await tracksChangesSince(server, table, since))) return undefined;
  const [[count] = []] = await server.query(`SELECT COUNT_BIG(*) FROM ${changeTable(table, since)}`);
  return Number(count);
};

/**
 * Returns the aliases that `changedRowsSql` gives to the tracked key columns, so that the table's own columns
 * need no prefix.
 */
export const changedKeyNames = ({ key }: PlanTable): string[] =>
  key.map((_, at) => `[changed key ${at + 1}]`);

/**
 * A FROM clause for the rows that changed after a change tracking version. FORCESEEK keeps the optimizer from
 * scanning the table.
 */
export const changedRowsSql = (table: PlanTable, since: string, join: 'JOIN' | 'LEFT JOIN'): string => {
  const names = changedKeyNames(table);
  const keys = keyColumns(table).map(({ column }) => bracketed(column.source));
  const changed = `SELECT ${keys.map((key, at) => `${key} AS ${names[at]}`).join(', ')} FROM ${changeTable(table, since)}`;
  const equal = keys.map((key, at) => `${key} = ${names[at]}`).join(' AND ');
  return `(${changed}) AS changed ${join} ${bracketedPath(table.source)} WITH (FORCESEEK) ON ${equal}`;
};

/** Returns a function that finds the index of the key range in `ranges` that contains a row's key. */
export const rangeFinder = (
  table: PlanTable,
  ranges: readonly StagedRange[],
): ((key: KeyPosition) => number) => {
  const compare = keyPositionComparator(table);
  const ends = endsOf(ranges);
  return (key) => {
    let low = 0;
    let high = ends.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (compare(key, ends[middle] ?? []) > 0) low = middle + 1;
      else high = middle;
    }
    return low;
  };
};

/** Returns the indexes of the key ranges that contain a row that changed after a change tracking version. */
export const changedRanges = async (
  server: SqlServer,
  table: PlanTable,
  { ranges, since }: { ranges: readonly StagedRange[]; since: string },
): Promise<Set<number>> => {
  const keys = keyColumns(table).map(({ column }) => bracketed(column.source));
  const rangeOf = rangeFinder(table, ranges);
  const changed = new Set<number>();
  for await (const block of server.read(
    `SELECT ${keys.join(', ')} FROM ${changeTable(table, since)}`,
    newReadProgress(),
  ))
    for (const line of block.toString().split('\n').slice(0, -1))
      changed.add(rangeOf(fieldsOf(line).map(String)));
  return changed;
};
