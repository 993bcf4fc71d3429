/** What a changed mapping did to the orders of earlier runs, and what it could not do. */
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
}): string[] => [
  ...(remapped > 0
    ? [`${remapped} orders that were archived earlier now have the columns of the current mapping`]
    : []),
  ...(moved > 0 ? [`${plainCount(moved, 'archived order')} moved to another area or month`] : []),
  ...(retired > 0
    ? [
        `removed the archived rows of ${plainCount(retired, 'restored order')} that the mapping reads as open or under another id`,
      ]
    : []),
  ...[...lost].map(
    ([key, { orders, example }]) =>
      `warning: the current mapping finds no value for ${key} in ${plainCount(orders, 'archived order')} that had one, such as ${example}. If that is a mistake, correct the mapping: the next run brings the values back`,
  ),
  ...[...itemsLeft].map(
    ([areaId, orderId]) =>
      `warning: orders of area ${areaId} that were archived earlier, such as ${orderId}, have related items that are still in DynamoDB and not in the archive. Run \`lastro archive restore --area ${areaId} --keep-days 1\`: a run on a later day archives each order with its items`,
  ),
  ...[...kept].map(([why, { orders, example }]) => `${orders} archived orders ${keptTexts[why](example)}`),
  ...(postponed > 0
    ? [
        `${postponed} months of an area keep an earlier mapping for now: run \`lastro archive compact\`, then run again`,
      ]
    : []),
];
