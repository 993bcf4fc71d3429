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
} from '../../contract.ts';
import { solveProblem } from '../find.ts';
import { type Findings, PROVABLE, type SearchResult } from '../findings.ts';
import { findNearest } from './nearest.ts';
import type { Ranks } from './search.ts';
import { firstCoalition, rankPeople, toProblem } from './search.ts';
import type { Arranged, Candidate, Reading } from './slots.ts';
import { arrange, candidatesOf, isUsable, prohibitionOf, readRequirement } from './slots.ts';
import type { Standing } from './standing.ts';
import { assess, describeMembership, instrumentStatus, NOTHING_REPAIRED, statusOf } from './standing.ts';

/**
 * The engine version written into every version 2 decision. It must change if any input would get a different
 * output.
 */
const ENGINE_VERSION = '2';

const STRICT: Reading = { people: false, facts: false, repaired: NOTHING_REPAIRED };

/**
 * Decides a version 2 case, as specified in `docs/reference/quorum-contract.md`. Weights and representing
 * companies are reduced to plain requirements on natural persons, which the version 1 search then solves.
 */
export const decideVersion2 = (input: QuorumInput): Omit<QuorumOutput, 'inputHash'> => {
  const standing = assess(input);
  const ranks = rankPeople(input);
  const people = describePeople(standing, ranks);
  const memberships = describeMemberships(standing);
  const { stableUntil } = standing;
  const restrictions = restrictionsOf(standing, undefined);
  const barred: VerdictReason[] = [
    ...(restrictions.includes('forbidden') ? (['forbidden'] as const) : []),
    ...((input.unavailable ?? []).length > 0 ? (['source_unavailable'] as const) : []),
    ...restrictions.filter((reason) => reason !== 'forbidden'),
  ];
  const described = { people, memberships, stableUntil, engineVersion: ENGINE_VERSION };
  if (restrictions.includes('forbidden')) {
    return { verdict: 'no_quorum', reasons: barred, ...nothingOf(input), alternatives: [], ...described };
  }

  const candidates = candidatesOf(standing, undefined);
  const arranged = arrange(standing, candidates, STRICT, ranks.rankOf);
  const findings = search(standing, ranks, arranged);
  const answer = strictAnswer(findings, arranged);
  const open = answer === 'yes' ? [] : openReasons(standing, ranks, undefined, answer);
  const repaired =
    answer === 'no' ? findNearest(standing, ranks, candidates) : { nearest: [], isExact: true };
  const named = (sets: readonly (readonly number[])[]): string[][] =>
    sets.map((set) => set.map((rank) => ranks.ids[rank] ?? ''));
  const isUnproven = answer === 'unknown' || !arranged.isWhole;
  const inexact = isUnproven
    ? PROVABLE.filter((field) => field !== 'signed' || input.signed)
    : findings.inexact;
  return {
    verdict: conclude(barred, answer, open),
    reasons: [...new Set([...barred, ...open])],
    coalitions: {
      total: findings.coalitions.total,
      totalExact: findings.coalitions.totalExact && !isUnproven,
      minimal: named(findings.coalitions.minimal),
    },
    indispensable: isUnproven ? [] : (named([findings.indispensable])[0] ?? []),
    toleratedAbsences: findings.toleratedAbsences,
    ...(findings.signed && {
      signed: {
        sufficient: findings.signed.sufficient,
        completions: named(findings.signed.completions),
      },
    }),
    alternatives: candidates.map((candidate, index) =>
      describeAlternative(standing, candidate, people, examined(findings, arranged, index)),
    ),
    nearest: repaired.nearest,
    inexact: repaired.isExact || inexact.includes('nearest') ? [...inexact] : [...inexact, 'nearest'],
    ...described,
  };
};

const nothingOf = ({ signed }: QuorumInput) => ({
  coalitions: { total: 0, totalExact: true, minimal: [] },
  indispensable: [],
  toleratedAbsences: null,
  ...(signed && { signed: { sufficient: false, completions: [] } }),
  nearest: [],
  inexact: [],
});

const search = (standing: Standing, ranks: Ranks, arranged: Arranged): Findings => {
  const { signed, limit } = standing.input;
  return solveProblem({
    ...toProblem(standing, ranks, arranged, STRICT),
    signed: signed?.map((id) => ranks.rankOf.get(id) ?? 0),
    limit: limit ?? 50,
  });
};

const strictAnswer = ({ byEligible }: Findings, { isWhole }: Arranged): SearchResult =>
  byEligible === 'no' && !isWhole ? 'unknown' : byEligible;

/** Returns the verdict reasons that result from the forbidding rules of the party or of a company. */
const restrictionsOf = (standing: Standing, party: string | undefined): VerdictReason[] => {
  const states = standing.rules
    .filter((rule) => rule.for === party && rule.effect === 'forbid')
    .map((rule) => prohibitionOf(standing, rule, STRICT));
  return [
    ...(states.includes('applies') ? (['forbidden'] as const) : []),
    ...(states.includes('unread') ? (['unread_restriction'] as const) : []),
    ...(states.includes('open') ? (['facts_missing'] as const) : []),
  ];
};

/**
 * Returns the verdict's reasons when the eligible people satisfy no alternative, in the order that the quorum
 * contract specifies.
 */
const openReasons = (
  standing: Standing,
  ranks: Ranks,
  party: string | undefined,
  strict: SearchResult,
): VerdictReason[] => {
  if (strict === 'unknown') return ['too_complex'];
  const candidates = candidatesOf(standing, party);
  const isWith = (people: boolean, facts: boolean): SearchResult =>
    firstCoalition(standing, ranks, candidates, { people, facts, repaired: NOTHING_REPAIRED }).answer;
  // The optimistic search, which assumes that uncertain people are eligible and missing facts hold, is
  // skipped if there are none of either, since it would give the same result.
  const [hasDoubts, hasOpenFacts] = [isUncertain(standing), isAnyFactOpen(standing)];
  const optimistic = hasDoubts || hasOpenFacts ? isWith(hasDoubts, hasOpenFacts) : 'no';
  const isMixed = hasDoubts && hasOpenFacts && optimistic !== 'no';
  const byPeople = isMixed ? isWith(true, false) : hasDoubts ? optimistic : 'no';
  const byFacts = isMixed ? isWith(false, true) : hasOpenFacts ? optimistic : 'no';
  const permits = standing.rules.filter((rule) => rule.for === party && rule.effect !== 'forbid');
  const reasons: VerdictReason[] = [];
  if (optimistic === 'yes' && (byFacts === 'yes' || byPeople !== 'yes')) reasons.push('facts_missing');
  if (optimistic === 'yes' && (byPeople === 'yes' || byFacts !== 'yes')) reasons.push('uncertain_people');
  if (permits.some(({ coverage }) => coverage === 'unknown')) reasons.push('unread_rule');
  if (permits.length === 0) reasons.push('no_rule');
  if (optimistic === 'unknown') reasons.push('too_complex');
  return reasons.length > 0 ? reasons : ['not_enough_people'];
};

const isAnyFactOpen = ({ facts }: Standing): boolean =>
  [...facts.values()].some(({ fact }) => fact.holds === null);

const isUncertain = ({ people, groups, rules }: Standing): boolean =>
  rules.some((rule) => rule.for !== undefined && rule.coverage === 'unknown') ||
  [...people.values(), ...[...groups.values()].flat()].some(
    (one) =>
      ('term' in one && one.term === 'unconfirmed') ||
      one.hindrances.some(({ status }) => status === 'uncertain'),
  );

const conclude = (
  barred: readonly VerdictReason[],
  answer: SearchResult,
  open: readonly VerdictReason[],
): Verdict => {
  if (barred.length > 0) return 'undetermined';
  if (answer === 'yes') return 'quorum';
  return open.includes('no_rule') || open.includes('not_enough_people') ? 'no_quorum' : 'undetermined';
};

const describePeople = (standing: Standing, ranks: Ranks): QuorumOutput['people'] =>
  standing.input.people.map(({ id, company }) => {
    const hindrances = standing.people.get(id)?.hindrances ?? [];
    const reasons = hindrances.map(({ reason }) => reason);
    const status = statusOf(hindrances, NOTHING_REPAIRED);
    if (!company || status === 'blocked') return { id, status, reasons };
    const verdict = verdictOfCompany(standing, ranks, id);
    if (verdict === 'quorum') return { id, status, reasons };
    const isBlocked = verdict === 'no_quorum';
    const reason: PersonReason = { code: isBlocked ? 'company_no_quorum' : 'company_undetermined' };
    return { id, status: isBlocked ? 'blocked' : 'uncertain', reasons: [...reasons, reason] };
  });

const verdictOfCompany = (standing: Standing, ranks: Ranks, company: string): Verdict => {
  const restrictions = restrictionsOf(standing, company);
  if (restrictions.includes('forbidden')) return 'no_quorum';
  if (restrictions.length > 0) return 'undetermined';
  const { answer } = firstCoalition(standing, ranks, candidatesOf(standing, company), STRICT);
  return conclude([], answer, answer === 'yes' ? [] : openReasons(standing, ranks, company, answer));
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

type Examined = { readonly satisfied: boolean; readonly satisfiedButForPairs: boolean };

/**
 * Combines the search results of the variants into which one alternative was expanded for its weights and
 * companies.
 */
const examined = ({ alternatives }: Findings, { origin }: Arranged, index: number): Examined => {
  const own = alternatives.filter((_, at) => origin[at] === index);
  return {
    satisfied: own.some(({ satisfied }) => satisfied),
    satisfiedButForPairs: own.some(({ satisfiedButForPairs }) => satisfiedButForPairs),
  };
};

const describeAlternative = (
  standing: Standing,
  { rule, alternative }: Candidate,
  people: QuorumOutput['people'],
  { satisfied, satisfiedButForPairs }: Examined,
): AlternativeResult => {
  const result = { rule: rule.id, version: rule.version, alternative: alternative.id, satisfied };
  if (satisfied) return { ...result, missing: [], causes: [] };
  const statuses = new Map<string, PersonStatus>(people.map(({ id, status }) => [id, status]));
  const excluded = alternative.excludesRequester ? standing.input.requester : undefined;
  const isAvailable = (id: string): boolean => id !== excluded && statuses.get(id) === 'eligible';
  const read = (alternative.requires ?? []).map((requirement) => {
    const { members, size, need } = readRequirement(standing, requirement, alternative, STRICT);
    const present = members.filter(
      (one) =>
        isAvailable(one.person) &&
        isUsable(instrumentStatus(standing, one, NOTHING_REPAIRED) ?? 'blocked', STRICT),
    );
    const have =
      requirement.by === 'weight' ? present.reduce((sum, { weight }) => sum + weight, 0) : present.length;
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
