import { canonicalJson } from '../../shared/canonical-json.ts';
import type { Dated } from '../model/instruments.ts';
import { isSameGrant, overlap } from '../model/members.ts';
import type { Representative } from '../model/schema.ts';

/**
 * Predicates that recognise the same representative, rule or approval in a later version of a company's
 * record, most reliable first.
 */
export type Matchers<T> = readonly ((one: T, other: T) => boolean)[];

export const withoutDates = <T extends Dated>({ from, until, afterTerm, afterTermUntil, ...rest }: T) => rest;

const withoutCitation = ({ instrument, clause, ...rest }: Dated & { clause?: string }): object => rest;

export const sameRepresentative: Matchers<Representative> = [
  (one, other) =>
    isSameGrant(one, other) &&
    one.instrument === other.instrument &&
    one.from === other.from &&
    one.until === other.until,
  (one, other) => isSameGrant(one, other) && one.from === other.from && one.until === other.until,
  (one, other) => isSameGrant(one, other) && one.from === other.from,
  (one, other) => isSameGrant(one, other) && overlap(one, other),
  isSameGrant,
];

const texts = new WeakMap<Dated, string>();
const textOf = (item: Dated): string => {
  const text = texts.get(item) ?? canonicalJson(withoutCitation(withoutDates(item)));
  texts.set(item, text);
  return text;
};

export const sameClause: Matchers<Dated> = [
  (one, other) =>
    one.instrument === other.instrument && one.from === other.from && textOf(one) === textOf(other),
  (one, other) => one.from === other.from && textOf(one) === textOf(other),
  (one, other) => textOf(one) === textOf(other),
  // A rule gets an id so that an amendment can name it.
  (one, { id: _, ...other }) => one.instrument === other.instrument && textOf(one) === textOf(other),
  (one, other) => one.id !== undefined && one.id === other.id,
  (one, other) => one.from !== undefined && one.from === other.from,
];

/**
 * Pairs each of `earlier` with at most one of `unmatched`, and removes that one from the set.
 * @param entryOf the entry that an item of `earlier` stands for
 */
export const pairUp = <Earlier, T>(
  earlier: readonly Earlier[],
  unmatched: Set<T>,
  matchers: Matchers<T>,
  entryOf: (item: Earlier) => T,
): Map<Earlier, T> => {
  const pairs = new Map<Earlier, T>();
  for (const matches of matchers)
    for (const item of earlier) {
      const found = !pairs.has(item) && unmatched.values().find((other) => matches(entryOf(item), other));
      if (!found) continue;
      pairs.set(item, found);
      unmatched.delete(found);
    }
  return pairs;
};
