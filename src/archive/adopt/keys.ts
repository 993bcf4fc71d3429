import type { InspectedTable } from '../dynamodb/inspect.ts';
import { plainName } from '../eligibility.ts';
import { type Item, textOf } from '../items/item.ts';
import { identify, partitionOf, sortOf } from '../mapping/item-keys.ts';
import type { TableKey } from '../mapping/mapping.ts';
import { valueAt } from '../mapping/values.ts';
import { customerLabel, orderIdName, orderLabel } from './names.ts';
import { nowhere, version } from './places.ts';

/** The sampled items that have one key pattern, such as `CUSTOMER#` with `ORDER#*#*`. */
export type Kind = { readonly prefix: string; readonly sort: string; readonly items: readonly Item[] };

const labelOf = (text: string): string => /^[^\d#|:/]+[#|:/]/.exec(text)?.[0] ?? '';

const textsNamed = (item: Item, name: RegExp): (string | undefined)[] =>
  Object.entries(item).flatMap(([key, value]) => (name.test(plainName(key)) ? [textOf(value)] : []));

/** Keeps the labels of a sort key, and puts `*` for its ids, dates and statuses. */
const patternOf = (sort: string, item: Item): string => {
  const statuses = textsNamed(item, /^(order|ordem)?(status|state|situacao)$/);
  const isLabel = (part: string, at: number): boolean =>
    (at === 0 ? /^[^\d|:/]*$/ : /^[A-Z_]{4,}$/).test(part) && !statuses.includes(part);
  return sort
    .split('#')
    .map((part, at) => (isLabel(part, at) ? part : `${labelOf(part)}*`))
    .join('#');
};

export const kindsOf = ({ keys: [key, sortKey], sample }: InspectedTable): Kind[] => {
  const kindOf = (item: Item): Omit<Kind, 'items'> => ({
    prefix: labelOf(textOf(item[key?.name ?? '']) ?? ''),
    sort: patternOf(textOf(item[sortKey?.name ?? '']) ?? '', item),
  });
  const groups = Map.groupBy(sample, (item) => JSON.stringify(kindOf(item)));
  return [...groups.values()].map((items) => ({ ...kindOf(items[0] ?? {}), items }));
};

/** Whether the sort key's label, or an attribute for the type of item, says that these are orders. */
export const isCalledOrder = ({ sort, items: [first = {}] }: Kind): boolean => {
  // `ORDER#*` and `ORDER#*#META` are orders, but `ORDER#*#SIGNER#*` is a part of one.
  const label = /^([^#]*)(#\*)*(#META(DATA)?)?$/.exec(sort)?.[1];
  const types = textsNamed(first, /^(entity|item)?(type|tipo)$|^entity$/);
  return [label, ...types].some((text) => orderLabel.test(plainName(text ?? '')));
};

/** The sort key of all these items, with `{id}` for the partition's id. Undefined if it does not follow from that. */
const fixedSort = (
  { prefix, sort, items }: Kind,
  [key, sortKey]: InspectedTable['keys'],
): string | undefined => {
  if (!sort.includes('*')) return sort;
  // A customer's id varies, even if a small sample has only one, or one that equals the order's.
  if (labelOf(sort) !== prefix && customerLabel.test(plainName(labelOf(sort)))) return undefined;

  const only = (texts: readonly string[]) => (new Set(texts).size === 1 ? texts[0] : undefined);
  const sortIn = (item: Item): string => textOf(item[sortKey?.name ?? '']) ?? '';
  const idIn = (item: Item): string => (textOf(item[key?.name ?? '']) ?? '').slice(prefix.length);
  const template = only(items.map((item) => sortIn(item).replaceAll(idIn(item), '{id}')));
  // A sort key that looks variable, such as `v0`, is a constant if several items all have the same.
  if (items.length > 1) return only(items.map(sortIn)) ?? template;
  return template?.includes('{id}') && !/\d/.test(template) ? template : undefined;
};

/** Where the id is, in a table whose sort key varies. Undefined if it is in the partition key. */
const orderIdPlace = (
  { prefix, sort, items }: Kind,
  [key, sortKey]: InspectedTable['keys'],
): string | undefined => {
  const keyName = key?.name ?? '';
  if (orderLabel.test(plainName(prefix)) || orderIdName.test(plainName(keyName))) return undefined;

  const names = [...new Set(items.flatMap(Object.keys))].filter((name) => orderIdName.test(plainName(name)));
  const [named] = names.sort((one, other) => other.length - one.length);
  const isPartition = (item: Item): boolean =>
    textOf(item[keyName]) === `${prefix}${textOf(item[named ?? ''])}`;
  if (named !== undefined) return items.every(isPartition) ? undefined : named;

  const parts = sort.split('#');
  const isInSortKey = orderLabel.test(plainName(parts[0] ?? '')) && parts.includes('*');
  return isInSortKey ? `${sortKey?.name}#${parts.lastIndexOf('*') + 1}` : nowhere;
};

/** The start of an item's sort key that ties it to an order of its partition, as a template and as text. */
const tieTo = (
  main: Item,
  sort: string,
  mapping: TableKey,
): { template: string; text: string } | undefined => {
  const [own, id] = [sortOf(main, mapping), identify(main, mapping)?.id];
  if (sort.startsWith(`${own}#`)) return { template: '{sortKey}#', text: `${own}#` };

  const label = labelOf(own);
  if (label !== '' && sort.startsWith(`${label}${id}#`))
    return { template: `${label}{id}#`, text: `${label}${id}#` };
  return mapping.orderId === undefined ? { template: '', text: '' } : undefined;
};

/** The kinds of item that the sample shows to be part of an order, by their label. */
const relatedIn = (sample: readonly Item[], mapping: TableKey): Record<string, string> => {
  const related = new Map<string, string>();
  for (const items of Map.groupBy(sample, (item) => partitionOf(item, mapping)).values()) {
    const mains = items.filter((item) => identify(item, mapping));
    for (const item of items.filter((each) => !mains.includes(each))) {
      const sort = sortOf(item, mapping);
      const [tie] = mains.flatMap((main) => tieTo(main, sort, mapping) ?? []);
      const label = tie && /^[a-z_-]+(?:[#|:/]|$)/i.exec(sort.slice(tie.text.length))?.[0];
      if (tie && label && plainName(label)) related.set(plainName(label), `${tie.template}${label}`);
    }
  }
  return Object.fromEntries([...related].sort());
};

/** Proposes the keys of a mapping for the kind of item that is an order's main one. */
export const proposeKeys = ({ keys, sample }: InspectedTable, kind: Kind): TableKey => {
  const [partitionKey, sortKey] = keys;
  const type = partitionKey?.type === 'N' ? 'N' : 'S';
  const key = { name: partitionKey?.name ?? '', type, prefix: kind.prefix } as const;
  if (!sortKey) return { version, key };

  const fixed = sortKey.type === 'N' ? undefined : fixedSort(kind, keys);
  const orderId = fixed === undefined ? orderIdPlace(kind, keys) : undefined;
  const mapping: TableKey = {
    version: 3,
    key,
    sortKey: { name: sortKey.name, ...(sortKey.type === 'N' && { type: 'N' }), value: fixed ?? kind.sort },
    ...(orderId !== undefined && { orderId }),
  };

  const relatedItems = relatedIn(sample, mapping);
  if (Object.keys(relatedItems).length > 0) return { ...mapping, relatedItems };
  return fixed === undefined ? mapping : { ...mapping, version };
};

/** The part of a key that follows a label such as `CUSTOMER#`. */
export const customerInKey = (
  [first = {}]: readonly Item[],
  { key, sortKey }: TableKey,
): string | undefined =>
  [key.name, sortKey?.name]
    .filter((name) => customerLabel.test(plainName(textOf(valueAt(first, `${name}#1`)) ?? '')))
    .map((name) => `${name}#2`)
    .find((place) => valueAt(first, place));
