import type { Alternative, Group, QuorumInput, Requirement, Restriction, Rule } from '../../contract.ts';
import { isInside, ruleApplies } from '../rule-scope.ts';

/** Which rules, restrictions and groups of a case bear on its act. Nothing here looks at who is in office. */

/** One way to meet a restriction: the facts hold and, with `rule`, the signers satisfy that rule. */
export type Way = { readonly rule: Rule | undefined; readonly needs: readonly string[] };

export type ActiveRestriction = {
  readonly restriction: Restriction;
  /** The ways whose rule applies, and whose facts are not refused. */
  readonly ways: readonly Way[];
  /** Whether every permission in play meets it, so that it needs no check of its own. */
  readonly isImplied: boolean;
};

export type InPlay = {
  /** The rules that apply, without the permissions that a restriction leaves without effect. */
  readonly rules: readonly Rule[];
  readonly restrictions: readonly ActiveRestriction[];
};

const withNeeds = (rule: Rule, needs: readonly string[]): Rule =>
  needs.length === 0 || !rule.alternatives
    ? rule
    : {
        ...rule,
        alternatives: rule.alternatives.map((alternative) => ({
          ...alternative,
          needs: [...new Set([...(alternative.needs ?? []), ...needs])],
        })),
      };

const activeRestrictions = (input: QuorumInput): ActiveRestriction[] => {
  const { at, act, facts = [], restrictions = [] } = input;
  const rules = new Map(input.rules.map((rule) => [rule.id, rule]));
  const refused = new Set(
    facts.flatMap((fact) => (fact.holds === false && isInside(fact, at) ? fact.id : [])),
  );

  const waysOf = ({ metBy = [] }: Restriction): Way[] =>
    metBy.flatMap(({ rule: id, as: power = act.power, needs = [] }): Way[] => {
      if (needs.some((fact) => refused.has(fact))) return [];
      if (id === undefined) return [{ rule: undefined, needs }];

      const rule = rules.get(id);
      const applies = rule && rule.effect !== 'forbid' && ruleApplies(rule, { at, act: { ...act, power } });
      return applies ? [{ rule, needs }] : [];
    });

  return restrictions
    .filter((restriction) => ruleApplies(restriction, input))
    .map((restriction) => ({ restriction, ways: waysOf(restriction), isImplied: false }));
};

/**
 * Selects the rules and restrictions for a case's act. If every way to meet a restriction is itself a permission,
 * whoever meets the restriction is admitted, so the other permissions add nobody and are left out.
 * @param rules the rules that apply to the act
 */
export const selectInPlay = (input: QuorumInput, rules: readonly Rule[]): InPlay => {
  const applicable = rules.filter(({ onlyLimits }) => !onlyLimits);
  if (!input.restrictions) return { rules: applicable, restrictions: [] };

  const restrictions = activeRestrictions(input);
  const permissions = new Set(applicable);
  const implied = new Map<string | undefined, ActiveRestriction>();
  for (const active of restrictions) {
    const { restriction, ways } = active;
    const named = new Set(ways.map(({ rule }) => rule));
    const arePermissions =
      named.size === ways.length &&
      ways.every(({ rule }) => rule && permissions.has(rule) && rule.for === restriction.for);
    const isShortest = ways.length < (implied.get(restriction.for)?.ways.length ?? Infinity);
    if (restriction.under === undefined && ways.length > 0 && arePermissions && isShortest)
      implied.set(restriction.for, active);
  }

  const needsByRule = new Map(
    [...implied.values()].flatMap(({ ways }) => ways.map(({ rule, needs }) => [rule, needs] as const)),
  );
  return {
    rules: applicable.flatMap((rule) => {
      if (rule.effect === 'forbid' || !implied.has(rule.for)) return [rule];
      const needs = needsByRule.get(rule);
      return needs ? [withNeeds(rule, needs)] : [];
    }),
    restrictions: restrictions.map((active) => ({
      ...active,
      isImplied: implied.get(active.restriction.for) === active,
    })),
  };
};

/** Like `selectInPlay`, for a reader that has not selected the applicable rules. */
export const inPlayOf = (input: QuorumInput): InPlay =>
  selectInPlay(
    input,
    input.rules.filter((rule) => ruleApplies(rule, input)),
  );

export type GroupIndex = {
  /** A group and the groups that are part of it. */
  readonly counted: (group: string) => readonly string[];
  /** The groups of the holders of a power of attorney. */
  readonly holders: (instrument: string) => readonly Group[];
};

export const indexGroups = ({ groups }: Pick<QuorumInput, 'groups'>): GroupIndex => {
  const counted = new Map(groups.map(({ id }) => [id, [id]]));
  const holders = new Map<string, Group[]>();
  for (const group of groups) {
    for (const whole of group.partOf ?? []) counted.get(whole)?.push(group.id);
    for (const instrument of group.under ?? [])
      holders.set(instrument, [...(holders.get(instrument) ?? []), group]);
  }
  return {
    counted: (group) => counted.get(group) ?? [],
    holders: (instrument) => holders.get(instrument) ?? [],
  };
};

/**
 * Returns the groups whose members can fill a requirement of a rule. It is the index's own list unless the rule's
 * power of attorney changes it.
 * @param isLimit whether the rule is checked as a limit of that power of attorney, rather than as a permission
 */
export const groupsFilling = (
  index: GroupIndex,
  { under }: Rule,
  { group, holdersOnly }: Requirement,
  isLimit: boolean,
): readonly string[] => {
  const counted = index.counted(group);
  if (under === undefined) return counted;

  const holders = index.holders(under);
  const isCounted = ({ id, partOf }: Group): boolean => id === group || partOf?.includes(group) === true;
  const isHeir = ({ inherits }: Group): boolean =>
    inherits?.groups.includes(group) === true && (isLimit || !inherits.onlyLimits);
  if (holdersOnly) return holders.filter((held) => isCounted(held) || isHeir(held)).map(({ id }) => id);

  const heirs = holders.filter((held) => isHeir(held) && !isCounted(held));
  return heirs.length === 0 ? counted : [...counted, ...heirs.map(({ id }) => id)];
};

export type CountedRequirement = Requirement & { groups: readonly string[] };
export type CountedAlternative = Omit<Alternative, 'requires'> & { requires?: CountedRequirement[] };

/** A rule in which each requirement lists the `groups` whose members can fill it. */
export type CountedRule = Omit<Rule, 'alternatives'> & { alternatives?: CountedAlternative[] };

const countAlternative = (
  index: GroupIndex,
  rule: Rule,
  { requires = [], ...alternative }: Alternative,
  isLimit: boolean,
): CountedAlternative[] => {
  const counted = requires.map((required) => ({
    ...required,
    groups: groupsFilling(index, rule, required, isLimit),
  }));
  if (rule.under === undefined || alternative.mandatory) return [{ ...alternative, requires: counted }];

  // The rule needs one of its holders. If only one seat is open to them, nobody else can take it.
  const held = index.holders(rule.under).map(({ id }) => id);
  const heldIn = ({ groups }: CountedRequirement): string[] => held.filter((id) => groups.includes(id));
  const [only, second] = counted.filter((required) => heldIn(required).length > 0);
  if (!only) return [];

  const isSingleSeat = !second && only.min === 1;
  const narrowed = counted.map((required) =>
    required === only && isSingleSeat ? { ...required, groups: heldIn(only) } : required,
  );
  return [{ ...alternative, requires: narrowed }];
};

/** Lists the groups that can fill each requirement of these rules of a case. */
export const withGroups = (input: Pick<QuorumInput, 'groups'>, rules: readonly Rule[]): CountedRule[] => {
  const index = indexGroups(input);
  return rules.map((rule) => countRule(index, rule, false));
};

const countRule = (index: GroupIndex, rule: Rule, isLimit: boolean): CountedRule => {
  const { alternatives, ...rest } = rule;
  return alternatives
    ? { ...rest, alternatives: alternatives.flatMap((one) => countAlternative(index, rule, one, isLimit)) }
    : rest;
};

/**
 * Returns the rules that bear on a case's act, in any contract version: the prohibitions and permissions that apply,
 * and the rules through which a restriction can be met. Readers of a decision use it to tell whom the rules name.
 */
export const rulesInPlay = (input: QuorumInput): CountedRule[] => {
  const index = indexGroups(input);
  const { rules, restrictions } = inPlayOf(input);
  const found = new Map(rules.map((rule) => [rule.id, countRule(index, rule, false)]));

  const add = ({ restriction, ways }: ActiveRestriction): void => {
    for (const { rule, needs } of ways)
      if (rule && !found.has(rule.id))
        found.set(rule.id, countRule(index, withNeeds(rule, needs), restriction.under !== undefined));
  };
  for (const active of restrictions) if (active.restriction.under === undefined) add(active);

  // A limit of a power of attorney matters only if another rule in play can seat one of its holders.
  const named = [...found.values()].flatMap(({ alternatives = [] }) => alternatives);
  const groups = new Set(named.flatMap(({ requires = [] }) => requires.flatMap((one) => one.groups)));
  const people = new Set(named.flatMap(({ mandatory = [] }) => mandatory));
  const isSeated = ({ id, members }: Group): boolean =>
    groups.has(id) || members.some(({ person }) => people.has(person));
  for (const active of restrictions) {
    const { under } = active.restriction;
    if (under !== undefined && index.holders(under).some(isSeated)) add(active);
  }
  return [...found.values()];
};

/** Returns the facts that the decision for a case's act can depend on, through a rule in play or a restriction. */
export const factsInPlay = (input: QuorumInput): string[] => [
  ...new Set([
    ...rulesInPlay(input).flatMap(({ unless = [], alternatives = [] }) => [
      ...unless,
      ...alternatives.flatMap(({ needs = [] }) => needs),
    ]),
    ...factsOfRestrictions(input),
  ]),
];

/** Returns the facts through which a restriction on the act can be met. */
export const factsOfRestrictions = (input: QuorumInput): string[] =>
  inPlayOf(input).restrictions.flatMap(({ ways }) => ways.flatMap(({ needs }) => needs));
