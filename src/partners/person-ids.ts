import type { Group, Rule } from '../quorum/contract.ts';
import { isDocumentNumber } from '../quorum/quorum.ts';

/**
 * Fields of groups and rules that refer to people (`people`), and to groups, rules or alternatives
 * (`others`).
 */
const people = new Set(['person', 'mandatory', 'notTogether', 'for']);
const others = new Set(['id', 'group']);

/**
 * Recursively maps every string in a value. `key` is the name of the field that holds the string or its
 * array.
 */
const mapStrings = (value: unknown, change: (text: string, key: string) => string, key = ''): unknown => {
  if (typeof value === 'string') return change(value, key);
  if (Array.isArray(value)) return value.map((item) => mapStrings(item, change, key));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, member]) => [name, mapStrings(member, change, name)]),
  );
};

/**
 * Replaces CPFs and CNPJs with opaque ids, as the quorum contract requires. This covers every person
 * (memberships, `mandatory`, `notTogether`), and any group, rule or alternative whose id happens to be a
 * valid CPF or CNPJ, as one in a hundred 11-digit numbers is. Pure; `idOf` must return different ids for
 * different documents. Accepts any shape, because declared rules are validated later by the contract's
 * parser.
 */
export const withPersonIds = (
  { groups, rules }: { groups: readonly unknown[]; rules: readonly unknown[] },
  idOf: (document: string) => string,
): { groups: Group[]; rules: Rule[] } =>
  mapStrings({ groups, rules }, (text, key) =>
    people.has(key) || (others.has(key) && isDocumentNumber(text)) ? idOf(text) : text,
  ) as { groups: Group[]; rules: Rule[] };
