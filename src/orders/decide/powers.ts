import type { QuorumInput, QuorumOutput } from '../../quorum/contract.ts';
import { type CountedAlternative, type CountedRule, ruleApplies, rulesInPlay } from '../../quorum/quorum.ts';

/**
 * A party's signing powers at one instant: a quorum engine input (contract version 2) and the engine's
 * decision on it.
 */
export type Reading = { input: QuorumInput; output: QuorumOutput };

const groupsOf = ({ input, output }: Reading, person: string): string[] => {
  const impaired = (output.memberships ?? []).filter(
    (one) => one.person === person && one.status !== 'eligible',
  );
  return input.groups
    .filter(
      ({ id, members }) =>
        members.some((one) => one.person === person) && !impaired.some(({ group }) => group === id),
    )
    .map(({ id }) => id);
};

/**
 * Whether an applicable rule names the person or one of their groups, and needs no approval that was refused.
 * The rule of a company that acts as representative counts only while that company has signing power itself.
 * `path` holds the companies already visited in the chain of representation.
 */
const isNamed = (
  reading: Reading,
  person: string,
  rules: readonly CountedRule[] = rulesInPlay(reading.input),
  path: readonly string[] = [],
): boolean => {
  const { input, output } = reading;
  const groups = groupsOf(reading, person);
  const isRefused = (fact: string): boolean => input.facts?.find(({ id }) => id === fact)?.holds === false;
  const names = ({ mandatory = [], requires = [], needs = [] }: CountedAlternative): boolean =>
    (mandatory.includes(person) ||
      requires.some((required) => groups.some((id) => required.groups.includes(id)))) &&
    !needs.some(isRefused);
  const isForbidden = (company: string): boolean =>
    rules.some(
      (rule) =>
        rule.for === company &&
        rule.effect === 'forbid' &&
        rule.coverage !== 'unknown' &&
        (!rule.unless?.length || rule.unless.some(isRefused)),
    );
  const mayAct = (company: string): boolean =>
    !path.includes(company) &&
    !isForbidden(company) &&
    (output.people.find(({ id }) => id === company)?.reasons ?? []).every(({ code }) =>
      code.startsWith('company_'),
    ) &&
    isNamed(reading, company, rules, [...path, company]);
  const named = rules.filter(
    (rule) => rule.effect !== 'forbid' && (rule.coverage === 'unknown' || rule.alternatives?.some(names)),
  );
  return [...new Set(named.map((rule) => rule.for))].some(
    (company) => company === undefined || mayAct(company),
  );
};

/** Whether the person's power could come only from a free-text clause that has not been reviewed. */
export const restsOnUnreadClause = (reading: Reading, person: string): boolean => {
  const rules = rulesInPlay(reading.input);
  const read = rules.filter(({ coverage }) => coverage !== 'unknown');
  return read.length < rules.length && !isNamed(reading, person, read);
};

export const statusOf = ({ output }: Reading, person: string): string | undefined =>
  output.people.find(({ id }) => id === person)?.status;

/** The groups through which a person may act; null if they may not sign at all. */
export const powersOf = (reading: Reading, person: string): string[] | null =>
  statusOf(reading, person) === 'eligible' &&
  !reading.output.reasons.includes('forbidden') &&
  isNamed(reading, person)
    ? groupsOf(reading, person)
    : null;

/**
 * Whether the person may not sign because of a date: they are outside their term of office, or a prohibition
 * with a start date applies. Such a result is valid for the evaluated instant, even if the data arrived
 * later.
 */
export const isExcludedByDate = (reading: Reading, person: string): boolean => {
  if (powersOf(reading, person) !== null) return false;
  const { input, output } = reading;
  const memberships = (output.memberships ?? []).filter((one) => one.person === person);
  const isOutsideTerm = ({ reasons }: { reasons: readonly { code: string }[] }): boolean =>
    reasons.some(({ code }) => ['validity', 'ended', 'not_begun'].includes(code));
  return (
    output.people.some((one) => one.id === person && isOutsideTerm(one)) ||
    (memberships.length > 0 && memberships.every(isOutsideTerm) && groupsOf(reading, person).length === 0) ||
    (output.reasons.includes('forbidden') &&
      input.rules.some((rule) => rule.effect === 'forbid' && rule.from && ruleApplies(rule, input)))
  );
};

export const hasPeriodLimits = ({ people, groups }: QuorumInput): boolean =>
  [...people, ...groups.flatMap(({ members }) => members)].some(({ reservations }) =>
    reservations?.some(({ kind }) => kind === 'period_limit'),
  );
