import type { Group, Restriction, Rule } from '../quorum/contract.ts';
import { isDocumentNumber } from '../quorum/quorum.ts';

/**
 * Names of the fields in signer groups and signing rules that hold ids: `people` for ids of persons, `others`
 * for ids of groups, rules or alternatives.
 */
const people = new Set(['person', 'mandatory', 'notTogether', 'for']);
const others = new Set(['id', 'group', 'rule', 'partOf', 'groups']);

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

type Signing = { groups: Group[]; rules: Rule[]; restrictions?: Restriction[] };

/**
 * Replaces CPFs and CNPJs with opaque ids, as the quorum contract requires. This covers every reference to a
 * person (memberships, `mandatory`, `notTogether`), and any group, rule or alternative whose id happens to be
 * a valid CPF or CNPJ (1% of all 11-digit numbers are). The function is pure; `idOf` must return different
 * ids for different CPFs or CNPJs. It accepts any shape, because rules declared in a request are validated
 * later by the contract's parser.
 */
export const withPersonIds = (
  {
    groups,
    rules,
    restrictions,
  }: Record<'groups' | 'rules', readonly unknown[]> & { restrictions?: readonly unknown[] | undefined },
  idOf: (document: string) => string,
): Signing =>
  mapStrings({ groups, rules, ...(restrictions && { restrictions }) }, (text, key) =>
    people.has(key) || (others.has(key) && isDocumentNumber(text)) ? idOf(text) : text,
  ) as Signing;
