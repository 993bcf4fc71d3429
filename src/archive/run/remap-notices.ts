/** What a changed mapping did to the orders of earlier runs, and what it could not do. */
import { defineNotice, type Notice } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import type { Attributes, AttributeValue, Item } from '../items/item.ts';
import { deskKeyAttribute } from '../mapping/desk-key.ts';
import { attributeKeys, participantKeys } from '../mapping/mapping.ts';
import { isSignature } from '../mapping/participants.ts';
import { isBlank } from '../mapping/values.ts';

const hasValue = (value: AttributeValue | undefined): boolean => {
  if (value === undefined || isBlank(value)) {
    return false;
  }
  return 'L' in value ? value.L.length > 0 : !('M' in value) || Object.keys(value.M).length > 0;
};

/** The mapping's keys for which an order has a value. */
const filledKeys = (order: Item): string[] => {
  const { participantes, valor_centavos, valor_reais } = order;
  const listed = participantes && 'L' in participantes ? participantes.L : [];
  const entries = listed.flatMap((each): Attributes[] => ('M' in each ? [each.M] : []));
  const isFilled = (key: string, entry: Attributes): boolean =>
    key === 'assinou' ? isSignature(entry[key]) : hasValue(entry[key]);

  return [
    // An amount may move from one of its two keys to the other.
    ...attributeKeys.filter((key) => !key.startsWith('valor_') && hasValue(order[key])),
    ...(hasValue(valor_centavos ?? valor_reais) ? ['the amount'] : []),
    ...(hasValue(order[deskKeyAttribute]) ? ['deskOrderKey'] : []),
    ...participantKeys
      .filter((key) => entries.some((entry) => isFilled(key, entry)))
      .map((key) => `participant.${key}`),
  ];
};

/** Returns the mapping's keys that had a value in an order, and have none in its new reading. */
export const lostKeys = (before: Item, after: Item): string[] => {
  const kept = filledKeys(after);
  return filledKeys(before).filter((key) => !kept.includes(key));
};

/** A number of orders, and the id of the first. */
type Counted = { readonly orders: number; readonly example: string };

export type Tally = {
  remapped: number;
  /** Those of them that are now in another area or month. */
  moved: number;
  /** Rows that left the archive, because their orders are where the mapping puts them. */
  retired: number;
  readonly kept: Map<keyof typeof keptTexts, Counted>;
  /** By the mapping's key. */
  readonly lost: Map<string, Counted>;
  /** For each area, an order that left related items in DynamoDB. */
  readonly itemsLeft: Map<string, string>;
};

export const emptyTally = (): Tally => ({
  remapped: 0,
  moved: 0,
  retired: 0,
  kept: new Map(),
  lost: new Map(),
  itemsLeft: new Map(),
});

export const countOrder = <Key>(counts: Map<Key, Counted>, key: Key, orderId: string): void => {
  const { orders, example } = counts.get(key) ?? { orders: 0, example: orderId };
  counts.set(key, { orders: orders + 1, example });
};

const keptTexts = {
  unreadable: (id: string): string =>
    `keep their columns: the mapping does not read them as closed orders with the same id. Correct the mapping or, if they are open or have other ids, return each to DynamoDB, as in \`lastro archive restore --order ${id}\`, and run again`,
};

const ordersRemappedNotice = defineNotice({
  code: 'archive.orders_remapped',
  harmlessBecause: 'It reports that the archive now follows the mapping.',
  message: ({ remapped }: { remapped: number }) =>
    `${remapped} orders that were archived earlier now have the columns of the current mapping`,
});

const ordersMovedNotice = defineNotice({
  code: 'archive.orders_moved',
  harmlessBecause: 'It reports that the archive now follows the mapping.',
  message: ({ moved }: { moved: number }) =>
    `${plainCount(moved, 'archived order')} moved to another area or month`,
});

const restoredOrdersRetiredNotice = defineNotice({
  code: 'archive.restored_orders_retired',
  harmlessBecause: 'Only the rows of orders that are back in DynamoDB were removed.',
  message: ({ retired }: { retired: number }) =>
    `removed the archived rows of ${plainCount(retired, 'restored order')} that the mapping reads as open or under another id`,
});

const mappedValuesLostNotice = defineNotice({
  code: 'archive.mapped_values_lost',
  harmlessBecause: "The columns follow the user's own mapping, and the archived items keep the values.",
  message: ({ key, orders, example }: { key: string; orders: number; example: string }) =>
    `warning: the current mapping finds no value for ${key} in ${plainCount(orders, 'archived order')} that had one, such as ${example}. If that is a mistake, correct the mapping: the next run brings the values back`,
});

const relatedItemsLeftNotice = defineNotice({
  code: 'archive.related_items_left',
  harmlessBecause: 'The related items stay in DynamoDB, untouched.',
  message: ({ areaId, orderId }: { areaId: string; orderId: string }) =>
    `warning: orders of area ${areaId} that were archived earlier, such as ${orderId}, have related items that are still in DynamoDB and not in the archive. Run \`lastro archive restore --area ${areaId} --keep-days 1\`: a run on a later day archives each order with its items`,
});

const ordersNotRemappedNotice = defineNotice({
  code: 'archive.orders_not_remapped',
  harmlessBecause: 'The orders keep the columns with which they were archived, and their items stay whole.',
  message: ({ orders, why, example }: { orders: number; why: keyof typeof keptTexts; example: string }) =>
    `${orders} archived orders ${keptTexts[why](example)}`,
});

const remapPostponedNotice = defineNotice({
  code: 'archive.remap_postponed',
  harmlessBecause: 'The months keep their earlier columns, and every later run tries them again.',
  message: ({ postponed }: { postponed: number }) =>
    `${postponed} months of an area keep an earlier mapping for now: run \`lastro archive compact\`, then run again`,
});

export const remapNotices = ({
  remapped,
  moved,
  retired,
  postponed,
  kept,
  lost,
  itemsLeft,
}: Tally & {
  /** Areas and months that wait for a later run. */
  readonly postponed: number;
}): Notice[] => [
  ...(remapped > 0 ? [ordersRemappedNotice({ remapped })] : []),
  ...(moved > 0 ? [ordersMovedNotice({ moved })] : []),
  ...(retired > 0 ? [restoredOrdersRetiredNotice({ retired })] : []),
  ...[...lost].map(([key, { orders, example }]) => mappedValuesLostNotice({ key, orders, example })),
  ...[...itemsLeft].map(([areaId, orderId]) => relatedItemsLeftNotice({ areaId, orderId })),
  ...[...kept].map(([why, { orders, example }]) => ordersNotRemappedNotice({ orders, why, example })),
  ...(postponed > 0 ? [remapPostponedNotice({ postponed })] : []),
];
