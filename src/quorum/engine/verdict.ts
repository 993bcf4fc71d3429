import type {
  AlternativeResult,
  Cause,
  MembershipResult,
  PersonReason,
  PersonStatus,
  QuorumInput,
  QuorumOutput,
  Verdict,
  VerdictReason,
} from '../contract.ts';
import { type Candidate, candidatesOf, isUsable, prohibitionOf, STRICT } from './eligibility/slots.ts';
import type { Standing } from './eligibility/standing.ts';
import {
  assess,
  describeMembership,
  instrumentStatus,
  NOTHING_REPAIRED,
  statusOf,
} from './eligibility/standing.ts';
import type { SearchResult } from './search/findings.ts';
import { findNearest } from './search/permissions/nearest.ts';
import { type Examined, type Ranks, rankPeople, type Search } from './search/permissions/search.ts';
import { openPlans } from './search/restrictions/plans.ts';
import { containsCoalition, describeRestrictions } from './search/restrictions/search.ts';
import { toVersion2 } from './upgrade-input.ts';

/** A decision without the hash of its input. */
export type Decision = Omit<QuorumOutput, 'inputHash'>;

/** How the cases of one contract version are decided. */
export type Method = {
  openSearch: (standing: Standing, ranks: Ranks) => Search;
  /** It is written into each decision, and must change if any input would get a different output. */
  engineVersion: string;
};

/** Returns the reasons that keep the party from a quorum, whoever signs. */
const findBarriers = (standing: Standing): VerdictReason[] => {
  const restrictions = checkProhibitions(standing, undefined);
  const isSourceUnavailable = (standing.input.unavailable ?? []).length > 0;

  const reasons: VerdictReason[] = [];
  if (restrictions.includes('forbidden')) reasons.push('forbidden');
  if (isSourceUnavailable) reasons.push('source_unavailable');
  return [...reasons, ...restrictions.filter((reason) => reason !== 'forbidden')];
};

/** Decides a case of version 2 or 3, as specified in `docs/reference/quorum-contract.md`. */
export const decideBySearch = (input: QuorumInput, { openSearch, engineVersion }: Method): Decision => {
  const standing = assess(input);
  const ranks = rankPeople(input);
  const search = openSearch(standing, ranks);

  const people = describePeople(standing, search);
  const described = {
    people,
    memberships: describeMemberships(standing),
    ...(input.version === 3 && { restrictions: describeRestrictions(standing) }),
    stableUntil: standing.stableUntil,
    engineVersion,
  };

  const barred = findBarriers(standing);
  if (barred.includes('forbidden')) {
    return {
      verdict: 'no_quorum',
      reasons: barred,
      ...describeNoCoalition(input),
      alternatives: [],
      ...described,
    };
  }

  const candidates = candidatesOf(standing, undefined);
  const { answer, coalitions, indispensable, toleratedAbsences, signed, inexact, examine } =
    search.all(candidates);
  const open = answer === 'yes' ? [] : explainShortfall(standing, search, undefined, answer);
  const repaired =
    answer === 'no' ? findNearest(standing, ranks, candidates, search) : { nearest: [], isExact: true };

  const statuses = new Map(people.map(({ id, status }) => [id, status]));
  return {
    verdict: conclude(barred, answer, open),
    reasons: [...new Set([...barred, ...open])],
    coalitions,
    indispensable,
    toleratedAbsences,
    ...(signed && { signed }),
    alternatives: candidates.map((candidate, index) =>
      describeAlternative({ standing, search, statuses }, candidate, examine(index)),
    ),
    nearest: repaired.nearest,
    inexact: repaired.isExact || inexact.includes('nearest') ? [...inexact] : [...inexact, 'nearest'],
    ...described,
  };
};

/**
 * Whether these people may together sign a case's act: its verdict is `quorum`, and they contain a coalition. It
 * checks them directly and lists nothing, so it is exact and cheap for a case of any size and contract version.
 */
export const checkSigners = (input: QuorumInput, signed: readonly string[]): boolean =>
  openSignerCheck(input)(signed);

/** Prepares `checkSigners` once for many sets of people. */
export const openSignerCheck = (input: QuorumInput): ((signed: readonly string[]) => boolean) => {
  const standing = assess(toVersion2(input));
  if (findBarriers(standing).length > 0) return () => false;

  const plans = openPlans(standing, STRICT);
  return (signed) => containsCoalition(standing, signed, plans);
};

export type Eligibility = Required<Pick<QuorumOutput, 'people' | 'memberships'>>;

export const describeEligibility = (input: QuorumInput, { openSearch }: Method): Eligibility => {
  const standing = assess(input);
  const search = openSearch(standing, rankPeople(input));
  return { people: describePeople(standing, search), memberships: describeMemberships(standing) };
};

const describeNoCoalition = ({ signed }: QuorumInput) => ({
  coalitions: { total: 0, totalExact: true, minimal: [] },
  indispensable: [],
  toleratedAbsences: null,
  ...(signed && { signed: { sufficient: false, completions: [] } }),
  nearest: [],
  inexact: [],
});

/** Returns the verdict reasons that result from the forbidding rules of the party or of a company. */
const checkProhibitions = (standing: Standing, party: string | undefined): VerdictReason[] => {
  const states = standing.rules
    .filter((rule) => rule.for === party && rule.effect === 'forbid')
    .map((rule) => prohibitionOf(standing, rule, STRICT));

  // A restriction that no signers can meet, and whose facts are refused, is a prohibition too.
  const isRefused = standing.restrictions.some(
    ({ restriction: { for: company, under, metBy = [] }, ways }) =>
      company === party &&
      under === undefined &&
      ways.length === 0 &&
      metBy.every(({ rule }) => rule === undefined),
  );

  const reasons: VerdictReason[] = [];
  if (states.includes('applies') || isRefused) reasons.push('forbidden');
  if (states.includes('unread')) reasons.push('unread_restriction');
  if (states.includes('open')) reasons.push('facts_missing');
  return reasons;
};

/**
 * Repeats a search that found no coalition, assuming that uncertain people are eligible (`byPeople`), that missing
 * facts hold (`byFacts`), and both (`optimistic`). A search whose result is already known is skipped.
 */
const searchOptimistically = (
  standing: Standing,
  search: Search,
  party: string | undefined,
): Record<'optimistic' | 'byPeople' | 'byFacts', SearchResult> => {
  const assume = ({ people, facts }: { people: boolean; facts: boolean }): SearchResult =>
    search.first(party, { people, facts, repaired: NOTHING_REPAIRED }).answer;

  const hasDoubts = isUncertain(standing);
  const hasOpenFacts = isAnyFactOpen(standing);
  const optimistic = hasDoubts || hasOpenFacts ? assume({ people: hasDoubts, facts: hasOpenFacts }) : 'no';

  if (optimistic === 'no') return { optimistic, byPeople: 'no', byFacts: 'no' };
  if (!hasOpenFacts) return { optimistic, byPeople: optimistic, byFacts: 'no' };
  if (!hasDoubts) return { optimistic, byPeople: 'no', byFacts: optimistic };

  return {
    optimistic,
    byPeople: assume({ people: true, facts: false }),
    byFacts: assume({ people: false, facts: true }),
  };
};

/**
 * Returns the verdict's reasons when the eligible people satisfy no alternative, in the order that the quorum
 * contract specifies.
 */
const explainShortfall = (
  standing: Standing,
  search: Search,
  party: string | undefined,
  strict: SearchResult,
): VerdictReason[] => {
  if (strict === 'unknown') return ['too_complex'];

  const { optimistic, byPeople, byFacts } = searchOptimistically(standing, search, party);

  const permits = standing.rules.filter((rule) => rule.for === party && rule.effect !== 'forbid');
  const meeting = standing.restrictions
    .filter(({ restriction }) => restriction.for === party && restriction.under === undefined)
    .flatMap(({ ways }) => ways.flatMap(({ rule }) => rule ?? []));

  const reasons: VerdictReason[] = [];
  if (optimistic === 'yes' && (byFacts === 'yes' || byPeople !== 'yes')) reasons.push('facts_missing');
  if (optimistic === 'yes' && (byPeople === 'yes' || byFacts !== 'yes')) reasons.push('uncertain_people');
  if ([...permits, ...meeting].some(({ coverage }) => coverage === 'unknown')) reasons.push('unread_rule');
  if (permits.length === 0) reasons.push('no_rule');
  if (optimistic === 'unknown') reasons.push('too_complex');
  return reasons.length > 0 ? reasons : ['not_enough_people'];
};

const isAnyFactOpen = ({ facts }: Standing): boolean =>
  [...facts.values()].some(({ fact }) => fact.holds === null);

const isUncertain = ({ people, groups, rules }: Standing): boolean => {
  const hasUnreadCompanyRule = rules.some((rule) => rule.for !== undefined && rule.coverage === 'unknown');
  if (hasUnreadCompanyRule) return true;

  const memberships = [...groups.values()].flat();
  return [...people.values(), ...memberships].some((one) => {
    const hasUnconfirmedTerm = 'term' in one && one.term === 'unconfirmed';
    return hasUnconfirmedTerm || one.hindrances.some(({ status }) => status === 'uncertain');
  });
};

const conclude = (
  barred: readonly VerdictReason[],
  answer: SearchResult,
  open: readonly VerdictReason[],
): Verdict => {
  if (barred.length > 0) return 'undetermined';
  if (answer === 'yes') return 'quorum';

  const isDefinite = open.includes('no_rule') || open.includes('not_enough_people');
  return isDefinite ? 'no_quorum' : 'undetermined';
};

const describePeople = (standing: Standing, search: Search): QuorumOutput['people'] =>
  standing.input.people.map(({ id, company }) => {
    const hindrances = standing.people.get(id)?.hindrances ?? [];
    const reasons = hindrances.map(({ reason }) => reason);
    const status = statusOf(hindrances, NOTHING_REPAIRED);
    if (!company || status === 'blocked') return { id, status, reasons };

    const verdict = decideCompany(standing, search, id);
    if (verdict === 'quorum') return { id, status, reasons };

    const isBlocked = verdict === 'no_quorum';
    const reason: PersonReason = { code: isBlocked ? 'company_no_quorum' : 'company_undetermined' };
    return { id, status: isBlocked ? 'blocked' : 'uncertain', reasons: [...reasons, reason] };
  });

const decideCompany = (standing: Standing, search: Search, company: string): Verdict => {
  const restrictions = checkProhibitions(standing, company);
  if (restrictions.includes('forbidden')) return 'no_quorum';
  if (restrictions.length > 0) return 'undetermined';

  const { answer } = search.first(company, STRICT);
  const open = answer === 'yes' ? [] : explainShortfall(standing, search, company, answer);
  return conclude([], answer, open);
};

/**
 * Returns the group memberships that are not in force, unconfirmed or restricted, in a version 2 case or one
 * converted to version 2.
 */
export const membershipsOf = (input: QuorumInput): MembershipResult[] => describeMemberships(assess(input));

const describeMemberships = (standing: Standing): MembershipResult[] =>
  [...standing.groups.values()].flatMap((members) =>
    members.flatMap((membership) => {
      const described = describeMembership(standing, membership);
      const { group, person } = membership;
      return described.reasons.length > 0 ? [{ group, person, ...described }] : [];
    }),
  );

const describeAlternative = (
  {
    standing,
    search,
    statuses,
  }: { standing: Standing; search: Search; statuses: ReadonlyMap<string, PersonStatus> },
  candidate: Candidate,
  { satisfied, satisfiedButForPairs, isRestricted }: Examined,
): AlternativeResult => {
  const { rule, alternative } = candidate;
  const result = { rule: rule.id, version: rule.version, alternative: alternative.id, satisfied };
  if (satisfied) return { ...result, missing: [], causes: [] };
  if (isRestricted) return { ...result, missing: [], causes: ['restricted'] };

  const excluded = alternative.excludesRequester ? standing.input.requester : undefined;
  const isAvailable = (id: string): boolean => id !== excluded && statuses.get(id) === 'eligible';

  const read = (alternative.requires ?? []).map((requirement) => {
    const { members, size, need } = search.count(candidate, requirement);
    const present = members.filter(
      (one) =>
        isAvailable(one.person) &&
        isUsable(instrumentStatus(standing, one, NOTHING_REPAIRED) ?? 'blocked', STRICT),
    );

    const weights = [...new Map(present.map(({ person, weight }) => [person, weight])).values()];
    const have =
      requirement.by === 'weight' ? weights.reduce((sum, weight) => sum + weight, 0) : weights.length;
    return { group: requirement.group, have, need, size, min: requirement.min };
  });

  const missing = read
    .filter(({ have, need }) => have < need)
    .map(({ group, have, need }) => ({ group, have, need }));
  const facts = (alternative.needs ?? []).map((id) => standing.facts.get(id)?.fact.holds);

  const causes: Cause[] = [];
  if (facts.includes(null)) causes.push('fact_missing');
  if (facts.includes(false)) causes.push('fact_refused');
  if (!(alternative.mandatory ?? []).every(isAvailable)) causes.push('mandatory_unavailable');
  if (satisfiedButForPairs) causes.push('not_together');
  if (read.some(({ size }) => size === 0)) causes.push('empty_group');
  if (read.some(({ min, size }) => typeof min === 'number' && min > size)) causes.push('above_group_size');
  if (missing.length === 0 && causes.length === 0) causes.push('overlap');

  return { ...result, missing, causes };
};
