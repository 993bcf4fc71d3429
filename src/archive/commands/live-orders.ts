import { configuredPacing, dynamoDbOptions, type OpenedArchive } from '../dependencies.ts';
import { openDynamoDb } from '../dynamodb/client.ts';
import { OrdersTableError, ThrottledError } from '../dynamodb/orders-table.ts';
import { findOrders } from '../dynamodb/scan.ts';
import type { LiveCopy, OrderInTable } from '../erasure/live-copies.ts';
import { isAbandoned } from '../erasure/retention.ts';
import { instantOf } from '../items/instant.ts';
import { type Item, textOf } from '../items/item.ts';
import { sourceOf } from '../journal/runs.ts';
import type { TableKey, TableMapping } from '../mapping/mapping.ts';

type Deps = Pick<OpenedArchive, 'config' | 'pool' | 'mapping'>;

/** A mapping that reads only an order's id. */
const idMapping = (key: TableKey): TableMapping => ({
  ...key,
  attributes: {
    area_id: '=',
    cliente_requisitante_id: '=',
    data_criacao: '=',
    data_atualizacao: '=',
    status_ordem: '=',
  },
  statuses: {},
  timeZone: 'UTC',
});

const restoredAmong = async (pool: Deps['pool'], orderIds: readonly string[]): Promise<string[]> => {
  const { rows } = await pool.query<{ id: string }>(
    'SELECT DISTINCT ordem_id AS id FROM archive_restores WHERE ordem_id = ANY ($1) ORDER BY 1',
    [orderIds],
  );
  return rows.map(({ id }) => id);
};

const copyOf = (table: string, item: Item): LiveCopy => {
  const orderId = textOf(item.ordem_id) ?? '';
  const areaId = textOf(item.area_id);
  const updatedAt = instantOf(textOf(item.data_atualizacao) ?? '');
  const createdAt = instantOf(textOf(item.data_criacao) ?? '') ?? undefined;
  const requester = textOf(item.cliente_requisitante_id) ?? undefined;

  return {
    table,
    orderId,
    ...(areaId &&
      updatedAt && {
        version: { orderId, areaId, updatedAt, createdAt, requester, isAbandoned: isAbandoned(item) },
      }),
  };
};

const copiesIn = async (deps: Deps, name: string, orderIds: readonly string[]): Promise<LiveCopy[]> => {
  const { config, pool } = deps;
  const { rows: batches } = await pool.query<{ key: TableKey | null }>(
    'SELECT table_key AS key FROM archive_batches WHERE source = $1 ORDER BY table_key IS NULL LIMIT 1',
    [sourceOf(name)],
  );
  const mapping = name === config.LASTRO_ORDERS_TABLE ? deps.mapping : undefined;
  const key = mapping ?? batches[0]?.key;
  // DynamoDB refuses a whole request if a numeric key is given another table's id.
  const ids = orderIds.filter((id) => key?.key.type !== 'N' || key.orderId || /^-?[\d.]+$/.test(id));

  const { table, close } = openDynamoDb({
    ...dynamoDbOptions(config),
    table: name,
    mapping: mapping ?? (key ? idMapping(key) : undefined),
    pacing: configuredPacing(config, { tries: 4 }),
  });
  try {
    await table.describe();
    const copies: LiveCopy[] = [];
    for await (const items of findOrders(table, ids))
      for (const item of items) copies.push(copyOf(name, item));
    return copies;
  } catch (error) {
    if (!(error instanceof OrdersTableError || error instanceof ThrottledError)) throw error;
    const isAbsent = error.cause instanceof Error && error.cause.name === 'ResourceNotFoundException';
    if (isAbsent && batches.length === 0) return [];

    // A table that is neither configured nor found has been retired, unless an order was restored to it.
    const isRetired = isAbsent && name !== config.LASTRO_ORDERS_TABLE;
    const unknown = isRetired ? await restoredAmong(pool, ids) : ids;
    return unknown.map((orderId) => ({ table: name, orderId, error: error.message }));
  } finally {
    close();
  }
};

/** Looks orders up in their DynamoDB tables. A table that cannot be read gives all its orders, with the error. */
export const liveOrders = async (deps: Deps, orders: readonly OrderInTable[]): Promise<LiveCopy[]> => {
  const copies: LiveCopy[] = [];
  for (const [table, own] of Map.groupBy(orders, ({ table }) => table))
    copies.push(...(await copiesIn(deps, table, own.map(({ orderId }) => orderId).sort())));
  return copies;
};
