// An application that updates an order after it has left DynamoDB creates an item with only the attributes that it
// wrote. The archive lays that item over the archived one. The result records which attributes were written, so its hash
// and its deletion concern the item that DynamoDB had, while reports and restores get the whole order.

import {
  type Attributes,
  type AttributeValue,
  type Item,
  joinedMark,
  mark,
  setAttribute,
  storedItem,
  textOf,
  wholeItem,
  writtenKey,
} from '../items/item.ts';
import { asOrder, requiredKeys } from './as-order.ts';
import type { TableMapping } from './mapping.ts';
import { withRecord } from './rename.ts';

export const lacksRequired = (order: Item): boolean => requiredKeys.some((key) => order[key] === undefined);

/** Whether an order is a partial write, provided that it has an archived version with what it lacks. */
export const mayBePartial = (order: Item): boolean =>
  order.participantes === undefined || lacksRequired(order);

export const isPartialOver = (write: Item, archived: Item): boolean =>
  lacksRequired(write) || (write.participantes === undefined && archived.participantes !== undefined);

/** Merges maps at any depth. Any other value, such as a list, is replaced whole. */
const merged = (base: Attributes, write: Attributes): Attributes => {
  const result: Record<string, AttributeValue> = { ...base };

  for (const [name, value] of Object.entries(write)) {
    const former = Object.hasOwn(base, name) ? base[name] : undefined;
    setAttribute(
      result,
      name,
      former && 'M' in former && 'M' in value ? { M: merged(former.M, value.M) } : value,
    );
  }
  return result;
};

const shapeOf = (map: Attributes): AttributeValue => ({
  M: Object.fromEntries(
    Object.entries(map).map(([name, value]) => [name, 'M' in value ? shapeOf(value.M) : { BOOL: true }]),
  ),
});

const relatedNames = ({ [joinedMark]: names }: Item): string[] =>
  names && 'L' in names ? names.L.flatMap((name) => textOf(name) ?? []) : [];

const recordOf = ({ [mark]: record }: Item): Attributes => (record && 'M' in record ? record.M : {});

const withShape = (order: Item, shape: AttributeValue): Item => {
  const marked = withRecord(order);
  return { ...marked, [mark]: { M: { ...recordOf(marked), [writtenKey]: shape } } };
};

/** Lays a partial write over an archived order. Null if the mapping does not read the result as an order. */
export const laidOver = (write: Item, archived: Item, mapping: TableMapping | undefined): Item | null => {
  const [written, base] = [storedItem(write), wholeItem(archived)];
  const names = [...new Set([...relatedNames(written), ...relatedNames(base)])].map((S) => ({ S }));
  const whole = { ...merged(base, written), ...(names.length > 0 && { [joinedMark]: { L: names } }) };

  const order = asOrder(whole, mapping);
  return order && withShape(order, shapeOf(written));
};

/** Reads an archived order again under a mapping. A partial write stays one. */
export const readAgain = (archived: Item, mapping: TableMapping | undefined): Item | null => {
  const order = asOrder(wholeItem(archived), mapping);
  const shape = recordOf(archived)[writtenKey];
  return order && shape ? withShape(order, shape) : order;
};

/** Returns an archived order as if it had been written whole. */
export const asWhole = (order: Item): Item => {
  const { [writtenKey]: shape, ...record } = recordOf(order);
  return shape ? { ...order, [mark]: { M: record } } : order;
};
