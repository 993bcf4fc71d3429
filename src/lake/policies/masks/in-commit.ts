/** Gives a table the masks that a commit's rows need, in that commit. */

import type { Tx } from '../../../platform/postgres/pool.ts';
import { formatTableName } from '../../iceberg/catalog.ts';
import { declaredPersonal, hasLink, ownerProperty, type TableProperties } from '../../iceberg/governance.ts';
import type { DataFile } from '../../iceberg/manifests/data-file.ts';
import { currentSchema } from '../../iceberg/metadata.ts';
import {
  masksChange,
  masksProperty,
  type RememberedMasks,
  rememberedMasks,
  withListedMasks,
} from '../../iceberg/remembered-masks.ts';
import type { SchemaChange } from '../../iceberg/schema/evolution.ts';
import type { Lake, Table } from '../../iceberg/table.ts';
import { findTable, loadTable, setProperties, withSchemaChanges } from '../../iceberg/tables.ts';
import { sideTableOf } from '../../layouts/side-tables.ts';
import { lineageProperty } from '../../lineage/lineage.ts';
import { factsFinder, factsOf, loadPolicy } from '../decide.ts';
import { builtInTables, readPolicies } from '../policies.ts';
import { ownPolicy, type TablePolicy } from '../table-policy.ts';
import { type ExamineDeps, examineFiles, examineStored } from './examine.ts';
import { saveProtection } from './saved-protection.ts';

/** What a commit does to one table. */
export type Write = {
  readonly table: Table | string;
  readonly schema: readonly SchemaChange[];
  readonly files: readonly DataFile[];
  readonly properties: TableProperties;
};

/** Applies what a write needs to the masks that its table has when it commits. */
export type MaskUpdate = (current: RememberedMasks) => RememberedMasks;

/** The personal columns that this process's policy file gives a table, of those that it has. */
export const listedColumns = async (lake: Lake, table: Table): Promise<TablePolicy['personal']> => {
  const policies = await lake.erasures?.policies();
  if (!policies?.builtIn) return new Map();

  const columns = currentSchema(table.metadata).fields.map(({ name }) => name.toLowerCase());
  const { personal } = ownPolicy(policies, formatTableName(table.name));
  return new Map([...personal].filter(([column]) => columns.includes(column)));
};

/** A renamed column keeps its masks under both names, because a rollback may undo the change. */
const withRenames = (masks: RememberedMasks, changes: readonly SchemaChange[]): RememberedMasks => {
  const renames = changes.filter((change) => 'rename' in change);
  const renamed = <Value>(byColumn: Record<string, Value>): Record<string, Value> => {
    const moved = renames.flatMap(({ rename, to }) => {
      const value = byColumn[rename.toLowerCase()];
      return value === undefined ? [] : [[to.toLowerCase(), value] as const];
    });
    return { ...byColumn, ...Object.fromEntries(moved) };
  };
  return {
    ...masks,
    dropped: renamed(masks.dropped),
    listed: renamed(masks.listed),
    found: renamed(masks.found),
  };
};

/** A writer may give the table with or without the changes to its columns. */
const asWritten = (table: Table, stored: Table, schema: readonly SchemaChange[]): Table =>
  table.metadata['current-schema-id'] === stored.metadata['current-schema-id']
    ? withSchemaChanges(stored, schema)
    : table;

/** Leaves out what was newly found in a SQL model's inherited personal columns, whose masks follow its definition. */
const withoutInherited = async (
  lake: Lake,
  table: Table,
  change: TableProperties,
  [before, after]: readonly [RememberedMasks, RememberedMasks],
): Promise<RememberedMasks> => {
  const properties: TableProperties = { ...table.metadata.properties, ...change, [masksProperty]: '{}' };
  const isNew = (column: string): boolean => !(column in before.found);
  if (!(lineageProperty in properties) || !Object.keys(after.found).some(isNew)) return after;

  const policies = await (lake.erasures?.policies() ?? readPolicies());
  const facts = { ...factsOf(table), properties, sequence: Infinity };
  const { personal } = await loadPolicy(
    policies,
    [formatTableName(table.name), facts],
    factsFinder(lake, 'current'),
  );

  const own = Object.entries(after.found).filter(([column]) => !isNew(column) || !personal.has(column));
  return { ...after, found: Object.fromEntries(own) };
};

const examineWrite = async (
  deps: ExamineDeps,
  stored: Table,
  written: Table,
  write: Write,
): Promise<RememberedMasks> => {
  const masks = rememberedMasks(stored.metadata.properties);
  // A damaged file must not stop the load that replaces it. Its columns then count as new.
  const earlier = masks.examined ? masks : await examineStored(deps, stored, masks).catch(() => masks);
  const before = withRenames(await withoutInherited(deps.lake, stored, {}, [masks, earlier]), write.schema);

  const declared = declaredPersonal({ ...stored.metadata.properties, ...write.properties });
  const isLinked = hasLink([...declared, ...(await listedColumns(deps.lake, written))]);
  const after = await examineFiles(deps, written, write.files, before, isLinked);
  return withoutInherited(deps.lake, written, write.properties, [before, after]);
};

/**
 * Examines a write's files, and returns the update of its table's masks, if it needs one. Call it before the transaction.
 * A history, quarantine, change or bronze table is not examined, because it follows its table.
 */
export const planMasks = async (deps: ExamineDeps, write: Write): Promise<MaskUpdate | undefined> => {
  const { lake } = deps;
  const name = typeof write.table === 'string' ? write.table : formatTableName(write.table.name);
  const isEmpty = write.files.length + write.schema.length === 0;
  const stored = isEmpty || (await builtInTables()).has(name) ? null : await findTable(lake, name);
  if (!stored) return undefined;

  const { properties } = stored.metadata;
  const written = asWritten(typeof write.table === 'string' ? stored : write.table, stored, write.schema);
  const isExamined = ownerProperty in properties && sideTableOf(name, properties) === undefined;
  const seen = isExamined ? await examineWrite(deps, stored, written, write) : undefined;
  const listed = await listedColumns(lake, written);

  const update: MaskUpdate = (current) => {
    const masks = withListedMasks(withRenames(current, write.schema), listed);
    if (!seen) return masks;

    const examined = [...new Set([...(masks.examined ?? []), ...(seen.examined ?? [])])];
    const numbers = [...new Set([...masks.numbers, ...seen.numbers])];
    return { ...masks, found: { ...masks.found, ...seen.found }, examined, numbers };
  };
  const isChange = Object.keys(masksChange(properties, update(rememberedMasks(properties)))).length > 0;
  return isChange ? update : undefined;
};

/** Stores a table's new masks. Call it before its rows, since a Glue catalog shows each step at once. */
export const applyMasks = async (lake: Lake, name: string, update: MaskUpdate, tx?: Tx): Promise<void> => {
  const catalogTx = lake.catalog.alone ? undefined : tx;
  const { properties } = (await loadTable(lake, name, catalogTx)).metadata;
  const change = masksChange(properties, update(rememberedMasks(properties)));

  const table = await setProperties(lake, name, change, catalogTx ? { tx: catalogTx } : {});
  if (tx) await saveProtection(tx, table);
};
