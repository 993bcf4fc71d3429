import { sandboxOrder } from '../../sandbox/orders.ts';
import type { OrdersTable } from '../../src/archive/dynamodb/orders-table.ts';
import { type AttributeValue, type Item, textOf } from '../../src/archive/items/item.ts';
import { itemBytes } from '../../src/archive/items/item-size.ts';
import { asOrder } from '../../src/archive/mapping/as-order.ts';
import { joinItems, keyText } from '../../src/archive/mapping/item-keys.ts';
import type { TableMapping } from '../../src/archive/mapping/mapping.ts';

const until = new Date('2026-01-01T00:00:00.000Z');

/**
 * Ways to measure an order: DynamoDB's item size, or the length of its JSON, which is over 1.5 times larger.
 */
export const sizes = {
  dynamodb: itemBytes,
  json: (item: Item): number => Buffer.byteLength(JSON.stringify(item)),
} satisfies Record<string, (item: Item) => number>;

type SizeOf = (item: Item) => number;

/** Returns template orders of about 1.2 KB, all due for archiving. */
const basisOf = (sizeOf: SizeOf): Item[] => {
  const items: Item[] = [];
  for (let index = 0; items.length < 2_000; index++) {
    const item = sandboxOrder(index, { count: 20_000, until }) as unknown as Item;
    const bytes = sizeOf(item);
    if (bytes < 1_050 || bytes > 1_350) continue;
    items.push({
      ...item,
      status_ordem: { S: 'concluida' },
      data_atualizacao: { S: '2025-01-01T00:00:00.000Z' },
    });
  }
  return items;
};

/**
 * Sets a timestamp in the first map of a DynamoDB list attribute, so that every JSON column except the
 * signing rules differs between the generated orders.
 */
const shifted = (value: AttributeValue | undefined, name: string, at: string): AttributeValue => {
  const [first, ...others] = value !== undefined && 'L' in value ? value.L : [];
  if (!first || !('M' in first)) return value ?? { L: [] };
  return { L: [{ M: { ...first.M, [name]: { S: at } } }, ...others] };
};

const nthOrder = (basis: readonly Item[], at: number, prefix: string): Item => {
  const item = basis[at % basis.length] as Item;
  const time = new Date(1_704_067_200_000 + at * 1_237).toISOString();
  const parties = item.participantes !== undefined && 'L' in item.participantes ? item.participantes.L : [];
  return {
    ...item,
    ordem_id: { S: `${prefix}${at}` },
    area_id: { S: `A${at % 2}` },
    data_criacao: { S: `2024-0${1 + ((at >> 1) % 4)}-10T01:02:03.004Z` },
    metadados: { M: { canal: { S: 'app' }, valor_centavos: { N: String(at) }, protocolo: { S: time } } },
    notificacoes: shifted(item.notificacoes, 'quando', time),
    logs_eventos: shifted(item.logs_eventos, 'quando', time),
    participantes: {
      L: parties.map((each, party) =>
        'M' in each
          ? {
              M: {
                ...each.M,
                metadados: { M: { poder: { S: 'assina_contrato' }, ordem: { N: String(at * 4 + party) } } },
                logs_eventos: shifted(each.M.logs_eventos, 'quando', time),
              },
            }
          : each,
      ),
    },
  };
};

/**
 * An in-memory orders table with almost no overhead, so that only archiving is measured. Its orders span
 * eight archive windows (a window is one bank department and creation month).
 */
const costlessTable = (basis: readonly Item[], count: number, prefix: string): OrdersTable => ({
  describe: async () => ({ name: 'ordens', items: count, bytes: count * 1_200, indexes: [], index: null }),
  page: async (request) => {
    const from = request.kind === 'scan' ? Number(textOf(request.from?.ordem_id) ?? 0) : 0;
    // 800 orders fill a 1 MB page.
    const to = Math.min(count, from + 800);
    const items = Array.from({ length: to - from }, (_, at) => nthOrder(basis, from + at, prefix));
    return { items, units: 0, ...(to < count ? { next: { ordem_id: { S: String(to) } } } : {}) };
  },
  get: async () => ({ items: [], units: 0 }),
  remove: async () => ({ outcome: 'absent', units: 0, repeated: true }),
  put: async () => ({ outcome: 'put', units: 0 }),
});

export const byCustomerMapping: TableMapping = {
  version: 3,
  key: { name: 'PK', type: 'S', prefix: 'CUSTOMER#' },
  sortKey: { name: 'SK', value: 'ORDER#*#*' },
  orderId: 'SK#3',
  attributes: {
    area_id: 'area_id',
    cliente_requisitante_id: 'cliente_requisitante_id',
    data_criacao: 'data_criacao',
    data_atualizacao: 'data_atualizacao',
    status_ordem: 'status_ordem',
    versao: 'versao',
  },
  statuses: {},
  timeZone: 'UTC',
};

const withCustomerKey = ({ ordem_id, ...item }: Item): Item => ({
  ...item,
  PK: { S: `CUSTOMER#${textOf(item.cliente_requisitante_id)}` },
  SK: { S: `ORDER#${textOf(item.data_criacao)?.slice(0, 10)}#${textOf(ordem_id)}` },
});

/** The same orders in a table that is keyed by customer, read through its mapping as the DynamoDB client does. */
export const byCustomer = (table: OrdersTable): OrdersTable => ({
  ...table,
  page: async (request) => {
    const page = await table.page(request);
    const joined = joinItems(page.items.map(withCustomerKey), byCustomerMapping);
    return {
      ...page,
      items: joined.map((item) => asOrder(item, byCustomerMapping)).filter((order) => order !== null),
    };
  },
  byKey: {
    isIdInPartitionKey: false,
    hasRelated: false,
    keyOf: (item) => keyText(item, byCustomerMapping),
    read: async () => ({ items: [], units: 0 }),
    fetch: async () => ({ items: [], units: 0 }),
    remove: async () => ({ outcome: 'absent', units: 0, repeated: true }),
    put: async () => ({ outcome: 'put', units: 0 }),
  },
});

/**
 * Returns the average size of the generated orders (about 1.2 KB by `sizeOf`) and a factory for tables of
 * them.
 */
export const costlessOrders = (
  sizeOf: SizeOf,
): { averageBytes: number; table: (count: number, prefix: string) => OrdersTable } => {
  const basis = basisOf(sizeOf);
  const bytes = basis.reduce((sum, item) => sum + sizeOf(item), 0);
  return {
    averageBytes: Math.round(bytes / basis.length),
    table: (count, prefix) => costlessTable(basis, count, prefix),
  };
};
