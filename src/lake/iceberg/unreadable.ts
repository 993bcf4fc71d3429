/** Tables that are in the catalog, but that Lastro cannot read. Each stops only the work that needs it. */
import { mapSettled } from '../../platform/concurrency.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { ObjectNotFoundError } from '../../platform/store/store.ts';
import { formatTableName } from './catalog.ts';
import { UnreadableTableError } from './commit.ts';
import { OutsideStoreError } from './io.ts';
import type { Lake, Table } from './table.ts';
import { findTable, listTables } from './tables.ts';

export type UnreadableTable = {
  readonly name: string;
  /** A sentence that names the table and the cause. */
  readonly problem: string;
  /** Its metadata file is missing, or in another store. */
  readonly isAbsent: boolean;
};

const damage = new WeakMap<Lake, Map<string, string>>();

/** The tables whose manifests or data files were found damaged since this lake was opened, each with its cause. */
export const damageOf = (lake: Lake): Map<string, string> => {
  const found = damage.get(lake) ?? new Map<string, string>();
  damage.set(lake, found);
  return found;
};

/** Loads a table, or says why it cannot be read. Returns null if it does not exist. An outage of the store is thrown. */
export const inspectTable = async (lake: Lake, name: string): Promise<Table | UnreadableTable | null> => {
  const cause = damageOf(lake).get(name);
  if (cause !== undefined)
    return { name, problem: `table ${name} cannot be read: ${cause}`, isAbsent: false };

  try {
    return await findTable(lake, name);
  } catch (error) {
    if (error instanceof UnreadableTableError) {
      return { name, problem: error.message, isAbsent: error.cause instanceof OutsideStoreError };
    }
    if (error instanceof ObjectNotFoundError) {
      return { name, problem: `table ${name} cannot be read: ${error.message}`, isAbsent: true };
    }
    throw error;
  }
};

export const isUnreadable = (found: Table | UnreadableTable | null): found is UnreadableTable =>
  found !== null && 'problem' in found;

/** Like `findTable`, but returns null for a table that cannot be read too. For work that looks through many tables. */
export const findReadableTable = async (lake: Lake, name: string): Promise<Table | null> => {
  const found = await inspectTable(lake, name);
  return isUnreadable(found) ? null : found;
};

/**
 * Loads every table of the lake.
 * @throws ExpectedError if the store has no table's metadata, which means that it is not this database's store
 */
export const surveyTables = async (
  lake: Lake,
): Promise<{ tables: Table[]; unreadable: UnreadableTable[] }> => {
  const names = (await listTables(lake)).map(formatTableName);
  const found = await mapSettled(names, 8, (name) => inspectTable(lake, name));
  const tables = found.flatMap((each) => (each === null || isUnreadable(each) ? [] : [each]));
  const unreadable = found.filter(isUnreadable);

  const absent = unreadable.find(({ isAbsent }) => isAbsent);
  if (absent && tables.length === 0) {
    throw new ExpectedError(
      `${absent.problem}. Check OBJECT_STORE. If the database was restored or moved, put its object store back too.`,
      1,
    );
  }
  return { tables, unreadable };
};
