import { findTable, type Lake } from '../lake/lake.ts';
import type { Config } from '../platform/config.ts';
import type { Journal } from '../platform/journal/journal.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { isStorableText } from '../shared/storable-text.ts';
import type { OrdersTable } from './dynamodb/orders-table.ts';
import { findOrders, scanOrders } from './dynamodb/scan.ts';
import { openReturns } from './erasure/traces.ts';
import { type Item, itemHash, textOf } from './items/item.ts';
import {
  InvalidItemError,
  type OrderRow,
  type PartialRow,
  partialRowOf,
  rowOrError,
} from './items/row-codec.ts';
import { sourceOf } from './journal/runs.ts';
import { archivedAmong } from './journal/versions.ts';
import { requiredKeys } from './mapping/as-order.ts';
import { withDocuments, withSampledKinds } from './mapping/documents.ts';
import type { TableMapping } from './mapping/mapping.ts';
import { mayBePartial } from './mapping/partial-write.ts';
import { completeWrites } from './run/partial-writes.ts';
import { tableKinds } from './table/id-kinds.ts';
import { archivedOrdersTable } from './table/schema.ts';

/** An order that is still in DynamoDB, converted to the archive table's columns. */
export type CurrentOrderRow = Omit<OrderRow, 'data_criacao' | 'versao'> & {
  /** The order's creation time, as ISO 8601 in UTC. */
  readonly data_criacao: string;
  /** The order's version counter, as a string of decimal digits. */
  readonly versao: string | null;
  readonly hash_versao: string;
};

/** What tells whether an order is a later version of another. Its metadata has only the update time. */
type CurrentVersion = Pick<
  CurrentOrderRow,
  'ordem_id' | 'data_criacao' | 'cliente_requisitante_id' | 'metadados_ordem' | 'hash_versao'
>;

/** The archive, against which the orders in DynamoDB are read. */
type Archive = { readonly pool: Db; readonly lake: Lake; readonly journal: Journal };

type Source = {
  readonly table: OrdersTable;
  readonly name: string;
  readonly mapping: TableMapping | undefined;
  readonly archive: Archive | undefined;
};

type CurrentOrdersFilter = {
  readonly areas: readonly string[] | 'all';
  readonly orderId?: string;
};

/** An item that the archive's columns cannot hold, such as a counter, a draft or the remains of an update. */
export type SkippedItem = PartialRow & {
  /** Which attribute is missing or invalid. It never quotes a value. */
  readonly reason: string;
};

type ReadOptions = {
  readonly signal: AbortSignal;
  /** Receives each skipped item, whatever its area. */
  readonly onSkipped?: (item: SkippedItem) => void;
  /** Also reads the orders that an erasure removed or changed in the archive. */
  readonly withErased?: boolean | undefined;
};

const segments = 4;

const skippedItem = (item: Item, error: InvalidItemError, mapping: TableMapping | undefined): SkippedItem => {
  const key = requiredKeys.find((name) => name === error.attribute);
  const source = key && mapping?.attributes[key];
  const isRenamed = source !== undefined && source !== key;

  return {
    ...partialRowOf(item),
    reason: isRenamed ? `${error.message} (mapped from ${source})` : error.message,
  };
};

/**
 * Returns a function that gives a page of orders the form in which a run would archive them: partial writes are laid
 * over their archived orders, documents have one form, and writes that would undo an erasure are left out.
 */
const openReading = async ({ name, mapping, archive }: Source, withErased: boolean | undefined) => {
  const knownKinds = archive
    ? await tableKinds(archive, await findTable(archive.lake, archivedOrdersTable), name)
    : {};
  const returns = archive && !withErased ? await openReturns(archive.journal, () => {}) : undefined;

  return async (items: readonly Item[]): Promise<Item[]> => {
    const idKinds = withSampledKinds(knownKinds, items);
    if (!archive) {
      return items.map((item) => withDocuments(item, idKinds));
    }

    const writes = items.map((item): [string, Item] => [textOf(item.ordem_id) ?? '', item]);
    const partial = writes.filter(([id, item]) => isStorableText(id) && mayBePartial(item));
    const completed = await completeWrites({ ...archive, mapping }, name, new Map(partial));
    const changed = writes.flatMap(([id]) => (returns?.isChanged(id) ? [id] : []));
    const withReceipts = new Set(changed.length > 0 ? await archivedAmong(archive.pool, changed) : []);

    return writes.flatMap(([id, item]) => {
      const order = withDocuments(completed.get(id) ?? item, idKinds);
      const facts = { hasReceipts: withReceipts.has(id), isPartial: completed.has(id) };
      return changed.includes(id) && returns?.refuses(order, facts) ? [] : [order];
    });
  };
};

/**
 * Reads orders from DynamoDB with strong consistency: one by id, or else by a full scan. The area index is
 * not used, because it is eventually consistent and could miss an order. Like an archive run, it skips the items that
 * are not whole orders.
 */
async function* readCurrentOrders<Other>(
  source: Source,
  { areas, orderId }: CurrentOrdersFilter,
  ofOtherArea: (version: CurrentVersion) => Other[],
  { signal, onSkipped, withErased }: ReadOptions,
): AsyncGenerator<CurrentOrderRow | Other> {
  const { table, mapping } = source;
  const asArchived = await openReading(source, withErased);
  const pages = orderId === undefined ? scan(table, signal) : findOrders(table, [orderId], signal);

  for await (const items of pages) {
    for (const item of await asArchived(items)) {
      const row = rowOrError(item);
      if (row instanceof InvalidItemError) {
        onSkipped?.(skippedItem(item, row, mapping));
      } else if (areas === 'all' || areas.includes(row.area_id)) {
        yield {
          ...versionOf(row, item),
          ...row,
          data_criacao: row.data_criacao.toISOString(),
          versao: row.versao?.toString() ?? null,
        };
      } else {
        yield* ofOtherArea(versionOf(row, item));
      }
    }
  }
}

const versionOf = (row: OrderRow, item: Item): CurrentVersion => ({
  ordem_id: row.ordem_id,
  data_criacao: row.data_criacao.toISOString(),
  cliente_requisitante_id: row.cliente_requisitante_id,
  metadados_ordem: JSON.stringify({ _atributos: { data_atualizacao: textOf(item.data_atualizacao) } }),
  hash_versao: itemHash(item),
});

async function* scan(table: OrdersTable, signal: AbortSignal | undefined): AsyncGenerator<readonly Item[]> {
  // Fails if the table has another key than the mapping expects.
  await table.describe();
  for await (const { items } of scanOrders(table, { segments, signal })) yield items;
}

export type CurrentOrdersReader = {
  readonly read: (filter: CurrentOrdersFilter, options: ReadOptions) => AsyncGenerator<CurrentOrderRow>;
  /** Like `read`, plus the version of each order of another area, to which it may have moved. */
  readonly readWithVersions: (
    filter: CurrentOrdersFilter,
    options: ReadOptions,
  ) => AsyncGenerator<CurrentOrderRow | CurrentVersion>;
  /** Whether the table's mapping has `deskOrderKey`. */
  readonly hasDeskKeys: boolean;
  readonly close: () => void;
};

/**
 * Whether the bank has a DynamoDB table of orders that reports do not read: one that the settings name, or one that
 * orders were archived from.
 */
export const hasUnreadTable = async (db: Db, config: Config): Promise<boolean> => {
  if (config.skipsOrdersTable) {
    return true;
  }

  const isRead = config.REPORT_CURRENT_ORDERS === 'dynamodb';
  const { rowCount } = await db.query(
    'SELECT FROM archive_batches WHERE starts_with(source, $1) AND source IS DISTINCT FROM $2 LIMIT 1',
    [sourceOf(''), isRead ? sourceOf(config.LASTRO_ORDERS_TABLE) : null],
  );
  return rowCount === 1;
};

/** Opens a reader of the configured orders table. The DynamoDB client is imported on demand. */
export const openCurrentOrders = async (config: Config, archive?: Archive): Promise<CurrentOrdersReader> => {
  const { openConfiguredOrders } = await import('./dependencies.ts');
  const { table, mapping, close } = await openConfiguredOrders(config);
  const source = { table, name: config.LASTRO_ORDERS_TABLE, mapping, archive };

  return {
    read: (filter, options) => readCurrentOrders(source, filter, () => [], options),
    readWithVersions: (filter, options) => readCurrentOrders(source, filter, (version) => [version], options),
    hasDeskKeys: mapping?.deskOrderKey !== undefined,
    close,
  };
};
