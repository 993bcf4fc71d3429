import { expect, it } from 'vitest';
import { severalItemsMapping } from '../../../test/archive/keyed-tables.ts';
import type { Item } from '../items/item.ts';
import { joinItems } from '../mapping/item-keys.ts';
import { joinedOrders } from './joined-orders.ts';

it.each(['ORDER#{id}#SIGNER#', 'SIGNER#{id}#', 'ASSINANTE#{id}#'])(
  "a customer's orders with signers under %s are whole wherever a page ends, for at most two queries a page",
  async (signers) => {
    const mapping = { ...severalItemsMapping, relatedItems: { signers } };
    const items = Array.from({ length: 12 }, (_, id) => [
      `ORDER#${id}`,
      ...[1, 2].map((n) => signers.replace('{id}', `${id}`) + n),
    ])
      .flat()
      .sort()
      .map((S) => ({ PK: { S: 'CUSTOMER#1' }, SK: { S } }));
    let queries = 0;
    const query = async (_: Item, prefix = '') => {
      queries++;
      return { items: items.filter(({ SK }) => SK.S.startsWith(prefix)), units: 1 };
    };
    const { inPage } = joinedOrders({ query, get: () => expect.unreachable() }, mapping);
    const texts = (orders: Item[]): string[] => orders.map((order) => JSON.stringify(order)).sort();

    for (let size = 1; size <= items.length; size++) {
      const orders: Item[] = [];
      for (let at = 0; at < items.length; at += size) {
        queries = 0;
        orders.push(...(await inPage({ items: items.slice(at, at + size), units: 1 })).items);
        expect(queries).toBeLessThanOrEqual(2);
      }
      expect(texts(orders)).toEqual(texts(joinItems(items, mapping)));
    }
  },
);
