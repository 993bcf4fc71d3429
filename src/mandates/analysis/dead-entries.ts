import type { QuorumInput, QuorumOutput, Restriction, Rule } from '../../quorum/contract.ts';
import { checkSigners, decideUnhashed, namesIn, ruleApplies } from '../../quorum/quorum.ts';
import { actsOf, type Budget } from '../model/acts.ts';
import { caseFor } from '../model/quorum-case.ts';
import { assuming } from './conditions.ts';

/** Finds the entries of a record that cannot have the effect for which they were written, with today's people. */

/** An entry to examine for one of its acts, at an instant when it is in force. */
export type Examined = { power: string; at: string } & (
  | { kind: 'allow' | 'require'; ruleIds: string[] }
  | { kind: 'grant'; holders: string[] }
);

const maxListed = 200;

const decided = (input: QuorumInput): Omit<QuorumOutput, 'inputHash'> =>
  decideUnhashed({ ...input, limit: maxListed });

const isWhole = ({ total, totalExact, minimal }: QuorumOutput['coalitions']): boolean =>
  totalExact && total === minimal.length;

const isPermission = (rule: Rule): boolean =>
  rule.effect !== 'forbid' && !rule.onlyLimits && rule.for === undefined;

const withoutProhibitions = (input: QuorumInput): QuorumInput => ({
  ...input,
  rules: input.rules.filter(({ effect }) => effect !== 'forbid'),
});

/** Whether some people sign under an `allow`, and all of them also sign without it. */
const addsNobody = (cases: readonly QuorumInput[], ruleIds: readonly string[], budget: Budget): boolean => {
  let admitsSomebody = false;

  for (const input of cases.map(withoutProhibitions)) {
    const own = input.rules.filter(({ id }) => ruleIds.includes(id));
    const others = input.rules.filter((rule) => !own.includes(rule));
    if (!budget.hasTime() || !others.some((rule) => isPermission(rule) && ruleApplies(rule, input)))
      return false;

    const needs = namesIn(own, ['needs']);
    const facts = input.facts?.map((fact) => ({ ...fact, holds: needs.includes(fact.id) }));
    const { coalitions } = decided({
      ...input,
      facts,
      rules: [...own, ...others.filter((rule) => !isPermission(rule))],
    });
    const signsAnyway = (set: readonly string[]): boolean =>
      checkSigners({ ...input, facts, rules: others }, set);
    if (!isWhole(coalitions) || !coalitions.minimal.every(signsAnyway)) return false;

    admitsSomebody ||= coalitions.total > 0;
  }
  return admitsSomebody;
};

/** Whether no signers meet a `require` and have a permission, whatever the company's other restrictions say. */
const isUnmet = (input: QuorumInput, ruleIds: readonly string[]): boolean => {
  const restrictions = (input.restrictions ?? []).flatMap((restriction): Restriction[] => {
    const metBy = restriction.metBy?.filter(({ rule = '' }) => ruleIds.includes(rule)) ?? [];
    if (metBy.length > 0) return [{ ...restriction, metBy }];
    return (restriction.under ?? restriction.for) ? [restriction] : [];
  });
  const own = restrictions
    .filter(({ metBy }) => ruleIds.includes(metBy?.[0]?.rule ?? ''))
    .map(({ id }) => id);

  const { verdict, restrictions: results = [] } = decideUnhashed({
    ...withoutProhibitions(input),
    restrictions,
    limit: 1,
  });
  return verdict === 'no_quorum' || results.some(({ id, status }) => own.includes(id) && status === 'unmet');
};

/** Returns a test of whether a person may be needed for an order, leaving aside the co-signers that a procuração asks for. */
const neededIn = (input: QuorumInput): ((person: string) => boolean) => {
  const asksForCosigners = ({ under, metBy = [] }: Restriction): boolean =>
    under !== undefined && metBy.some(({ rule }) => rule);
  const { verdict, coalitions } = decided({
    ...input,
    restrictions: input.restrictions?.filter((one) => !asksForCosigners(one)),
  });

  const needed = new Set(coalitions.minimal.flat());
  return (person) => verdict === 'undetermined' || !isWhole(coalitions) || needed.has(person);
};

/** Returns the positions of the entries without effect. Every approval and review is taken to be favourable. */
export const findDeadEntries = (
  given: QuorumInput,
  entries: readonly Examined[],
  budget: Budget,
): number[] => {
  const input = assuming(given);
  const acts = [...actsOf([input])].map(({ act }) => act);
  const needed = new Map<string, ReturnType<typeof neededIn>>();

  const needsNoneOf = (holders: readonly string[], order: QuorumInput): boolean => {
    const key = JSON.stringify([order.at, order.act]);
    const isNeeded = needed.get(key) ?? neededIn(order);
    needed.set(key, isNeeded);
    return !holders.some(isNeeded);
  };

  const isDead = (entry: Examined): boolean => {
    const cases = acts
      .filter(({ power }) => entry.power === '*' || power === entry.power)
      .map((act) => caseFor(input, act, entry.at));
    if (entry.kind === 'grant')
      return cases.every((order) => budget.hasTime() && needsNoneOf(entry.holders, order));

    const own = input.rules.filter(({ id }) => entry.ruleIds.includes(id));
    const covered = cases.filter((order) => own.some((rule) => ruleApplies(rule, order)));
    if (entry.kind === 'allow') return addsNobody(covered, entry.ruleIds, budget);
    return covered.length > 0 && covered.every((order) => budget.hasTime() && isUnmet(order, entry.ruleIds));
  };
  return entries.flatMap((entry, index) => (isDead(entry) ? [index] : []));
};
