import { sum } from '../../shared/sum.ts';
import { isCpf } from '../../shared/wording/check-digits.ts';
import { plainDocument, readDocument } from '../../shared/written/document.ts';
import { type AttributeValue, type Item, joinedMark, storedItem, textOf } from '../items/item.ts';
import { itemBytes } from '../items/item-size.ts';
import { sortValueOf, type TableKey, usesItemKeys } from './mapping.ts';
import type { Found } from './rename.ts';
import { valueAt } from './values.ts';

// An order of several items is archived as one: its main item, with a list of related items under `@NAME` for each
// kind. The hash covers them all, and each keeps its own key, by which it is deleted and restored.

/** Holds the reason why a joined order must stay in its table. */
const faultMark = '_originalFault';

export const sharedIdFault = 'an item with another key has the same order id';

/** Whether a sort key fits a pattern. A `*` stands for the rest of one of the parts that `#` separates. */
const fits = (sort: string, pattern: string): boolean => {
  const [parts, expected] = [sort.split('#'), pattern.split('#')];
  return (
    parts.length === expected.length &&
    expected.every((part, at) =>
      part.endsWith('*') ? parts[at]?.startsWith(part.slice(0, -1)) : parts[at] === part,
    )
  );
};

/** Returns the order's id and its source if this is an order's main item, and otherwise undefined. */
export const identify = (item: Item, mapping: TableKey): (Found & { readonly id: string }) | undefined => {
  const { key, sortKey, orderId: place } = mapping;
  const partition = textOf(item[key.name]);
  if (!partition?.startsWith(key.prefix)) return undefined;

  const from = place ?? key.name;
  const value = valueAt(item, from);
  const id = place === undefined ? partition.slice(key.prefix.length) : textOf(value) || undefined;
  if (value === undefined || id === undefined) return undefined;
  if (!sortKey) return { id, from, value };

  const [sort, expected] = [textOf(item[sortKey.name]), sortValueOf(sortKey, id)];
  const isMain = sort !== undefined && (usesItemKeys(mapping) ? fits(sort, expected) : sort === expected);
  return isMain ? { id, from, value } : undefined;
};

/** Whether an index entry may be that of an order's main item. It has the table's key, but may lack the order's id. */
export const mayBeOrder = (entry: Item, mapping: TableKey | undefined): boolean => {
  if (!mapping) return true;

  const lacksId = mapping.orderId !== undefined && valueAt(entry, mapping.orderId) === undefined;
  if (!lacksId) return identify(entry, mapping) !== undefined;

  const [sortPrefix = ''] = mapping.sortKey?.value.split(/\{id\}|\*/) ?? [];
  const partition = partitionOf(entry, mapping) ?? '';
  return partition.startsWith(mapping.key.prefix) && sortOf(entry, mapping).startsWith(sortPrefix);
};

export const partitionOf = (item: Item, { key }: TableKey): string | undefined => textOf(item[key.name]);

export const sortOf = (item: Item, { sortKey }: TableKey): string =>
  (sortKey && textOf(item[sortKey.name])) ?? '';

/** An item's key as text, for comparisons. It may be personal data, so it is neither stored nor printed. */
export const keyText = (item: Item, mapping: TableKey): string =>
  JSON.stringify([partitionOf(item, mapping), sortOf(item, mapping)]);

/** The name of each kind of related item, with the text that its sort keys start with for this order. */
export const relatedPrefixes = (main: Item, mapping: TableKey): [name: string, prefix: string][] => {
  const id = identify(main, mapping)?.id;
  if (id === undefined) return [];

  return Object.entries(mapping.relatedItems ?? {}).map(([name, template]) => [
    name,
    template.replace(/\{id\}|\{sortKey\}/g, (field) => (field === '{id}' ? id : sortOf(main, mapping))),
  ]);
};

const withFault = (main: Item, fault: string): Item => ({ ...main, [faultMark]: { S: fault } });

const withRelated = (main: Item, others: readonly Item[], mapping: TableKey): Item => {
  const prefixes = relatedPrefixes(main, mapping);
  if ([joinedMark, ...prefixes.map(([name]) => `@${name}`)].some((name) => Object.hasOwn(main, name)))
    return withFault(main, 'it has an attribute with the name under which related items are kept');

  const kindOf = (item: Item) => prefixes.find(([, prefix]) => sortOf(item, mapping).startsWith(prefix))?.[0];
  const lists: Record<string, AttributeValue> = {};
  for (const [name, items] of Map.groupBy(others, kindOf))
    if (name !== undefined) lists[`@${name}`] = { L: items.map((M) => ({ M })) };

  const names = Object.keys(lists).map((S) => ({ S }));
  return names.length === 0 ? main : { ...main, ...lists, [joinedMark]: { L: names } };
};

/** Returns the orders among items in DynamoDB's order, each joined with those of its related items that are given. */
export const joinItems = (items: readonly Item[], mapping: TableKey): Item[] => {
  if (!usesItemKeys(mapping)) return items.filter((item) => identify(item, mapping));

  const byId = Map.groupBy(items, (item) => identify(item, mapping)?.id);
  const others = Map.groupBy(byId.get(undefined) ?? [], (item) => partitionOf(item, mapping));
  byId.delete(undefined);

  return [...byId.values()].flat().map((main) => {
    if (byId.get(identify(main, mapping)?.id)?.length !== 1) return withFault(main, sharedIdFault);
    return withRelated(main, others.get(partitionOf(main, mapping)) ?? [], mapping);
  });
};

/** Returns an order's items as DynamoDB stores them, the main one first. It needs no mapping. */
export const splitOrder = (order: Item): [main: Item, ...related: Item[]] => {
  const joined = storedItem(order);
  const mark = joined[joinedMark];
  if (mark === undefined || !('L' in mark)) return [joined];

  const names = mark.L.flatMap((name) => textOf(name) ?? []);
  const related = names.flatMap((name) => {
    const list = joined[name];
    return list && 'L' in list ? list.L.flatMap((each) => ('M' in each ? [each.M] : [])) : [];
  });
  const own = Object.entries(joined).filter(([name]) => name !== joinedMark && !names.includes(name));
  return [Object.fromEntries(own), ...related];
};

/** The size of all of an order's items in DynamoDB. */
export const storedBytes = (order: Item): number => sum(splitOrder(order).map(itemBytes));

/** DynamoDB bills this much storage for each item, beyond its size. */
const itemOverheadBytes = 100;

/** The storage that DynamoDB bills for an order's items, without their entries in secondary indexes. */
export const billedBytes = (order: Item): number =>
  sum(splitOrder(order).map((item) => itemBytes(item) + itemOverheadBytes));

/** Says why an order's keys do not allow archiving it. An order id is in receipts and is never masked. */
export const keyFault = (order: Item, mapping: TableKey | undefined): string | undefined => {
  if (!usesItemKeys(mapping)) return undefined;

  const [id, requester] = [textOf(order.ordem_id) ?? '', textOf(order.cliente_requisitante_id) ?? ''];
  const document = plainDocument(requester);
  // Two serial numbers can be equal by chance.
  const isRequester = id === requester && (readDocument(id) !== undefined || id.includes('@'));
  const namesRequester =
    isRequester || (id.length >= 11 && plainDocument(id).includes(document) && isCpf(document));
  return namesRequester
    ? "its id is its requester's, or has their CPF; correct orderId"
    : textOf(order[faultMark]);
};
