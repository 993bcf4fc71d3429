import { ExpectedError } from '../../platform/errors.ts';
import { defineNotice } from '../../shared/notice.ts';
import { formatTableName, isLakeTable, parseTableName } from '../iceberg/catalog.ts';
import {
  declaredPersonal,
  declaredReaders,
  formatReaders,
  ownerProperty,
  type Personal,
  personalProperty,
  readersProperty,
} from '../iceberg/governance.ts';
import { currentSchema } from '../iceberg/metadata.ts';
import { masksAfterDeclaring, masksChange, withListedMasks } from '../iceberg/remembered-masks.ts';
import type { Lake, Table, TableDefinition } from '../iceberg/table.ts';
import { createTable, findTable, loadTable, setProperties, TableExistsError } from '../iceberg/tables.ts';
import { isOrderList, orderListTable } from '../layouts/order-list.ts';
import { listedColumns } from '../policies/masks/in-commit.ts';
import { savedProtection, saveProtection } from '../policies/masks/saved-protection.ts';
import { builtInTables } from '../policies/policies.ts';
import { mergePersonal } from '../policies/table-policy.ts';
import { requireOnePersonEach } from './erasure/several-people.ts';
import type { TypedColumn } from './erasure/subjects.ts';
import { checkNewLinks, withLinkMasks } from './links/declarations.ts';

/** Thrown if a writer, such as a pipeline or a load, tries to use a table that belongs to another writer. */
export class TableOwnerError extends ExpectedError {
  constructor(table: string, reason: string, wanted: string, remedy?: string) {
    super(
      `${wanted} cannot write to ${table}: ${reason}. Choose another name${remedy ? `. ${remedy}` : ''}`,
      1,
    );
    this.name = 'TableOwnerError';
  }
}

/** What a writer supplies to take or confirm ownership of an existing table. */
export type Claim = Pick<TableDefinition, 'readers'> & {
  readonly owner: string;
  /**
   * Whether this writer may take over a table that records no owner (created by release 0.2 or earlier, or by
   * another engine).
   */
  readonly adopts: (table: Table) => boolean;
};

/**
 * Returns the table that a writer would change, or null if the name is free. An unused built-in gold.ordens also gives
 * null, because `ensureTable` will replace it.
 * @throws ExpectedError if the built-in gold.ordens is in use
 */
export const findTableToWrite = async (lake: Lake, name: string): Promise<Table | null> => {
  const table = await findTable(lake, name);
  if (!table || !lake.orderList || !isOrderList(table.metadata.properties)) return table;

  await lake.orderList.requireUnused();
  return null;
};

/**
 * Returns the table, and creates it if it does not exist. With `definition.owner`, the table must belong to
 * that owner (a pipeline or load, for example), and who may read it is updated to `definition.readers`. The
 * columns of an existing table are not changed.
 * @throws TableOwnerError the name is reserved, or the table belongs to another owner
 */
export const ensureTable = async (
  lake: Lake,
  name: string,
  definition: TableDefinition,
  adopts: Claim['adopts'] = (table) => hasRequiredColumns(table, definition),
): Promise<Table> => {
  const { owner, readers } = definition;
  const table = (await findTableToWrite(lake, name)) ?? (await create(lake, name, definition));
  return owner === undefined ? table : claimTable(lake, table, { owner, readers, adopts });
};

const orderListReplacedNotice = defineNotice({
  code: 'lake.order_list_replaced',
  harmlessBecause: 'The list is only a copy of the orders, which stay in the desk.',
  message: ({ name }: { name: string }) =>
    `your table replaces the desk's list of orders, ${name}. The orders stay; see docs/data/bi.md`,
});

const create = async (lake: Lake, name: string, definition: TableDefinition): Promise<Table> => {
  const { owner } = definition;
  if (owner !== undefined) {
    await requireUnreserved(name, owner);
    const views = (await lake.catalog.views?.()) ?? [];
    if (views.some((view) => view.name === name))
      throw new TableOwnerError(name, 'a view has this name', owner);
  }

  if (name === orderListTable && (await findTable(lake, name))) {
    await lake.orderList?.remove();
    process.emitWarning(orderListReplacedNotice({ name }).message);
  }

  const properties = { ...definition.properties, [ownerProperty]: owner ?? '' };
  const protection = await savedProtection(lake.erasures?.db, {
    name,
    columns: definition.columns,
    properties,
  });
  return createTable(lake, name, {
    ...definition,
    properties: { ...definition.properties, ...protection },
  }).catch((error: unknown) => {
    if (error instanceof TableExistsError) return loadTable(lake, name);
    throw error;
  });
};

/**
 * Checks that an existing table belongs to the pipeline or load that writes it, and records its owner and who
 * may read it if they have changed. A table created before Lastro recorded read access keeps its current
 * access until its definition declares `readers`.
 * @throws TableOwnerError
 */
export const claimTable = async (
  lake: Lake,
  table: Table,
  { owner, readers, adopts }: Claim,
): Promise<Table> => {
  const name = formatTableName(table.name);
  await requireUnreserved(name, owner);
  const { properties } = table.metadata;
  const current = properties[ownerProperty];
  if (current === undefined ? !adopts(table) : current !== owner) {
    throw new TableOwnerError(name, `it belongs to ${current ?? 'another writer'}`, owner);
  }
  const keepsReaders = readers === undefined && declaredReaders(properties) === 'legacy';
  const wanted = {
    [ownerProperty]: owner,
    ...(keepsReaders ? {} : { [readersProperty]: formatReaders(readers) }),
  };
  const isCurrent = Object.entries(wanted).every(([key, value]) => properties[key] === value);
  return isCurrent ? table : setProperties(lake, name, wanted);
};

/**
 * Records the personal columns that a table's definition declares, replacing any earlier declaration. Call it before
 * the table gets rows. A masked column stays masked when it is left out, or `via` is added to it, until it sets `shown`.
 * @param columns the table's columns, if a write is about to change them
 * @throws ExpectedError if a link is broken
 */
export const declarePersonal = async (
  lake: Lake,
  table: Table,
  personal: Personal = {},
  columns: readonly TypedColumn[] = currentSchema(table.metadata).fields,
): Promise<Table> => {
  const name = formatTableName(table.name);
  // The caller's table may predate a commit that found personal data.
  const { properties } = (await loadTable(lake, name)).metadata;
  const textOf = (declared: Personal): string | null =>
    Object.keys(declared).length > 0 ? JSON.stringify(declared) : null;

  const withEarlierMasks = withLinkMasks(personal, mergePersonal(declaredPersonal(properties)));
  if ((properties[personalProperty] ?? null) === textOf(withEarlierMasks)) return table;

  await requireOnePersonEach(lake, name, columns, personal);
  const withCpfs = await checkNewLinks(lake, name, columns, personal);
  const wanted = withLinkMasks(
    withEarlierMasks,
    new Map(withCpfs.map((column) => [column, { shown: 'masked' }])),
  );
  const masks = withListedMasks(masksAfterDeclaring(properties, wanted), await listedColumns(lake, table));

  const declared = await setProperties(lake, name, {
    [personalProperty]: textOf(wanted),
    ...masksChange(properties, masks),
  });
  if (lake.erasures) await saveProtection(lake.erasures.db, declared);
  return declared;
};

const requireUnreserved = async (name: string, owner: string): Promise<void> => {
  if (!isLakeTable(parseTableName(name)))
    throw new TableOwnerError(name, 'its namespace is for temporary tables', owner);
  if ((await builtInTables()).has(name.toLowerCase()))
    throw new TableOwnerError(name, "it is one of Lastro's own tables", owner);
};

const hasRequiredColumns = (table: Table, { columns }: TableDefinition): boolean => {
  const present = new Set(currentSchema(table.metadata).fields.map(({ name }) => name));
  return columns.every(({ name, required }) => !required || present.has(name));
};
