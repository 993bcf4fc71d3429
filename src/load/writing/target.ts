import {
  changeSchema,
  currentSchema,
  dropTable,
  ensureTable,
  findTable,
  ownerProperty,
  type Table,
  tableFiles,
} from '../../lake/lake.ts';
import { ExpectedError } from '../../platform/cli/errors.ts';
import { type LoadedFile, loadedFiles, loadKind } from '../journal.ts';
import type { LoadDeps, LoadRequest } from '../request.ts';
import type { NamedColumn } from '../sources/input.ts';
import { readersOf } from './readers.ts';
import type { Schema } from './schema.ts';

/** The table before a load. */
export type Target = {
  /** Empty if the table is new, or was left without rows by a failed or rolled back load: it is then created again. */
  readonly columns: readonly NamedColumn[];
  readonly loaded: readonly LoadedFile[];
  /** Those that the table declares, not those that the load requests. */
  readonly readers: LoadRequest['readers'];
};

export const columnsOf = (table: Table): NamedColumn[] =>
  currentSchema(table.metadata).fields.flatMap(({ name, type }) =>
    typeof type === 'string' ? [{ name, type: type.replace(' ', '') as typeof type }] : [],
  );

/** @throws ExpectedError if the table belongs to another writer */
export const findTarget = async ({ lake, pool }: LoadDeps, request: LoadRequest): Promise<Target> => {
  const table = await findTable(lake, request.table);
  if (!table) return { columns: [], loaded: [], readers: undefined };
  const { properties } = table.metadata;
  const owner = properties[ownerProperty];
  if (owner !== loadKind)
    throw new ExpectedError(
      `${request.table} belongs to ${owner ?? 'another writer'}; choose another table`,
      1,
    );
  const loaded = await loadedFiles(pool, table);
  const isUnused = loaded.length === 0 && (await tableFiles(lake, table)).length === 0;
  return { columns: isUnused ? [] : columnsOf(table), loaded, readers: readersOf(table) };
};

/** Creates the table or adds the new columns. The readers stay as they were. */
export const prepareTable = async (
  { lake }: LoadDeps,
  name: string,
  target: Target,
  { columns }: Schema,
): Promise<Table> => {
  const found = await findTable(lake, name);
  const isStale =
    found && target.columns.length === 0 && JSON.stringify(columnsOf(found)) !== JSON.stringify(columns);
  if (isStale) await dropTable(lake, name);
  const table = await ensureTable(lake, name, { columns, owner: loadKind, readers: target.readers });
  const present = new Set(currentSchema(table.metadata).fields.map((field) => field.name));
  const added = columns.filter((column) => !present.has(column.name));
  return added.length === 0
    ? table
    : changeSchema(
        lake,
        name,
        added.map((add) => ({ add })),
      );
};

/** Removes a table that a failed load created. */
export const dropIfNeverWritten = async ({ lake, pool }: LoadDeps, name: string): Promise<void> => {
  const table = await findTable(lake, name);
  const isOurs = table?.metadata.properties[ownerProperty] === loadKind;
  if (isOurs && table.metadata.snapshots.length === 0 && (await loadedFiles(pool, table)).length === 0)
    await dropTable(lake, name);
};
