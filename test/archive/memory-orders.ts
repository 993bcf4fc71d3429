import type { OrderIndex } from '../../src/archive/dynamodb/indexes.ts';
import type { Condition, OrdersTable, Page, PagePosition } from '../../src/archive/dynamodb/orders-table.ts';
import { type AttributeValue, canonicalItem, type Item, textOf } from '../../src/archive/items/item.ts';

export type MemoryOrders = OrdersTable & {
  readonly items: Map<string, Item>;
  readonly set: (item: Item) => void;
};

const byArea: Omit<OrderIndex, 'items'> = {
  name: 'por_area_data',
  projected: 'all',
  status: 'ACTIVE',
  by: 'area',
  partitionKey: { name: 'area_id', type: 'S' },
  sortKey: { name: 'data_criacao', type: 'S' },
  tableKeys: [{ name: 'ordem_id', type: 'S' }],
};

const same = (one: AttributeValue | undefined, other: AttributeValue | undefined): boolean =>
  one !== undefined && other !== undefined && canonicalItem({ v: one }) === canonicalItem({ v: other });

/**
 * Evaluates, as DynamoDB would, a condition expression that requires an order to be unchanged (see
 * `unchangedCondition`).
 */
const holds = (item: Item = {}, { expression, names, values }: Condition): boolean => {
  // Read only own properties, because a DynamoDB attribute may be named `constructor`.
  const attribute = (name: string) => (Object.hasOwn(item, name) ? item[name] : undefined);
  return expression.split(' AND ').every((clause) => {
    const equal = /^(#\d+)=(:\d+)$/.exec(clause);
    if (equal) return same(attribute(names[equal[1] ?? ''] ?? ''), values[equal[2] ?? '']);
    const presence = /^attribute_(not_)?exists\(([^)]+)\)$/.exec(clause);
    if (!presence) throw new Error(`unknown clause ${clause}`);
    const name = names[presence[2] ?? ''] ?? presence[2] ?? '';
    return (attribute(name) !== undefined) === (presence[1] === undefined);
  });
};

/**
 * An in-memory DynamoDB table with the operations that the archive uses, fast enough for thousands of runs.
 * `port.ts` runs the same contract tests on it and on the real implementations.
 */
export const memoryOrders = (
  initial: readonly Item[] = [],
  options: { index?: boolean; pageSize?: number } = {},
): MemoryOrders => {
  const items = new Map<string, Item>();
  const set = (item: Item): void => void items.set(textOf(item.ordem_id) ?? '', item);
  for (const item of initial) set(item);
  const pageSize = options.pageSize ?? 100;
  const keyOf = (item: Item): string =>
    `${textOf(item.area_id)}\n${textOf(item.data_criacao)}\n${textOf(item.ordem_id)}`;
  const page = (found: Item[], position: (item: Item) => PagePosition): Page => {
    const part = found.slice(0, pageSize);
    const end = part.at(-1);
    return {
      items: part,
      units: part.length,
      ...(end && found.length > pageSize ? { next: position(end) } : {}),
    };
  };
  const indexPosition = (item: Item): PagePosition => ({
    area_id: { S: textOf(item.area_id) ?? '' },
    data_criacao: { S: textOf(item.data_criacao) ?? '' },
    ordem_id: { S: textOf(item.ordem_id) ?? '' },
  });
  /**
   * Returns the DynamoDB items in the secondary index, which omits items that lack one of its key attributes.
   */
  const indexed = (): Item[] =>
    [...items.values()].filter(({ area_id: area, data_criacao: created }) =>
      [area, created].every((key) => key !== undefined && 'S' in key),
    );
  const segmentOf = (id: string, of: number): number =>
    [...id].reduce((sum, each) => sum + (each.codePointAt(0) ?? 0), 0) % of;
  return {
    items,
    set,
    describe: async () => ({
      name: 'ordens',
      items: items.size,
      bytes: items.size * 1_200,
      indexes: options.index
        ? [
            {
              ...byArea,
              partitionKeys: [byArea.partitionKey],
              sortKeys: [byArea.sortKey],
              items: indexed().length,
            },
          ]
        : [],
      index: options.index ? { ...byArea, items: indexed().length } : null,
    }),
    page: async (request) => {
      if (request.kind === 'scan') {
        const ids = [...items.keys()].filter((id) => segmentOf(id, request.of) === request.segment).sort();
        const after = textOf(request.from?.ordem_id);
        const found = ids
          .filter((id) => after === undefined || id > after)
          .map((id) => items.get(id) as Item);
        return page(found, (item) => ({ ordem_id: { S: textOf(item.ordem_id) ?? '' } }));
      }
      const sorted = indexed().sort((one, other) => (keyOf(one) < keyOf(other) ? -1 : 1));
      if (request.kind === 'index scan') {
        const found = sorted
          .filter((item) => !request.after || keyOf(item) > keyOf(request.after))
          .slice(0, 1);
        return { items: found, units: 0.5, ...(found[0] ? { next: indexPosition(found[0]) } : {}) };
      }
      const found = sorted.filter(
        (item) =>
          textOf(item.area_id) === request.partition &&
          (textOf(item.data_criacao) ?? '') <= request.range.to &&
          (!request.from || keyOf(item) > keyOf(request.from)),
      );
      return page(found, indexPosition);
    },
    get: async (ids) => {
      const found = [...new Set(ids)].flatMap((id): Item[] => {
        const item = items.get(id);
        return item ? [item] : [];
      });
      return { items: found, units: found.length };
    },
    remove: async (id, condition) => {
      const item = items.get(id);
      if (!holds(item, condition))
        return item ? { outcome: 'changed', found: item, units: 1 } : { outcome: 'absent', units: 1 };
      items.delete(id);
      return { outcome: 'removed', old: item as Item, units: 1 };
    },
    put: async (item, over) => {
      const found = items.get(textOf(item.ordem_id) ?? '');
      if (over ? !holds(found, over) : found) return { outcome: 'taken', found, units: 1 };
      set(item);
      return { outcome: 'put', units: 1 };
    },
  };
};
