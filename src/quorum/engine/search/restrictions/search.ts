import type { RestrictionResult, Rule } from '../../../contract.ts';
import { type Candidate, prohibitionOf, type Reading, STRICT } from '../../eligibility/slots.ts';
import type { Standing } from '../../eligibility/standing.ts';
import { NOBODY } from '../../prepare.ts';
import type { Alternative as Places } from '../../rules.ts';
import { PROVABLE, type SearchResult } from '../findings.ts';
import { type Found, named, type Ranks, type Search } from '../permissions/search.ts';
import { solveProblem } from '../solve.ts';
import { findCoalition, shrinkCoalition } from './coalitions.ts';
import { firstListed, type Listing, listCoalitions } from './listing.ts';
import { type Condition, companyKey, openPlans, type Plan, type Plans, type Pool } from './plans.ts';

/** The search of contract version 3: a coalition satisfies one permission, and meets every restriction. */

const VERDICT_STEPS = 3_000_000;
const EXAMINING_STEPS = 1_000_000;

const HOPEFUL: Reading = { ...STRICT, people: true, facts: true };

const listCompanies = ({ input }: Standing): string[] =>
  input.people.flatMap(({ id, company }) => (company ? id : []));

const listConditions = (plans: Plans, company: string | undefined): Condition[] => [
  plans.ofPermissions(company),
  ...plans.conditionsOf(company === undefined ? undefined : companyKey(company)),
];

/** Whether these people contain a coalition of the party. It has no work limit, and so is exact. */
export const containsCoalition = (
  standing: Standing,
  signed: readonly string[],
  plans: Plans = openPlans(standing, STRICT),
): boolean => {
  const among = new Set([...signed, ...listCompanies(standing)]);
  const conditions = listConditions(plans, undefined);
  return findCoalition({ plans, budget: { left: Infinity }, among }, conditions) !== undefined;
};

const findFirst = (
  standing: Standing,
  plans: Plans,
  company: string | undefined,
): ReturnType<Search['first']> => {
  const budget = { left: VERDICT_STEPS };
  const conditions = listConditions(plans, company);
  const found = findCoalition({ plans, budget, among: undefined }, conditions);
  if (!found) return { answer: budget.left > 0 ? 'no' : 'unknown', coalition: [] };

  const companies = listCompanies(standing);
  return { answer: 'yes', coalition: shrinkCoalition({ plans, budget }, conditions, found, { companies }) };
};

/**
 * Whether a plan only counts heads of people who depend on nothing. Such people are interchangeable, however many
 * powers of attorney they hold, so the search of version 1 counts their coalitions without listing them.
 */
const isPlain = (plans: Plans, { slots, apart }: Plan): boolean => {
  const excluded = apart.filter(({ length }) => length === 1);
  if (excluded.length > 1) return false;

  const isIndependent = ({ isCompany, occupies, owners }: Pool['seats'][number]): boolean =>
    !isCompany && occupies.length === 1 && owners.every((owner) => plans.conditionsOf(owner).length === 0);
  return slots.every(
    ({ pool, byWeight, isShared }) => !byWeight && !isShared && pool.seats.every(isIndependent),
  );
};

type Permission = { rule: Rule; plan: Plan };

const solvePlain = (permissions: readonly Permission[], ranks: Ranks, { signed, limit }: Listing) => {
  const rankOf = (id: string): number => ranks.rankOf.get(id) ?? NOBODY;
  const pools = new Set(permissions.flatMap(({ plan }) => plan.slots.map(({ pool }) => pool)));
  const members = new Map<Pool, number[]>(
    [...pools].map((pool) => [pool, [...pool.byPerson.keys()].map(rankOf)]),
  );

  const alternatives = permissions.map(
    ({ rule, plan }): Places => ({
      rule,
      id: '',
      requires: plan.slots.map(({ pool, need }) => ({
        group: '',
        members: members.get(pool) ?? [],
        need,
        isNumber: true,
      })),
      distinct: true,
      mandatory: [],
      notTogether: plan.apart.flatMap((set) => (set.length === 2 ? set.map(rankOf) : [])),
      excluded: plan.apart.find(({ length }) => length === 1)?.map(rankOf)[0] ?? NOBODY,
      possible: plan.slots.every(({ pool, need }) => pool.byPerson.size >= need),
    }),
  );

  const findings = solveProblem({
    people: ranks.ids.length,
    eligible: [...new Set([...members.values()].flat())].sort((a, b) => a - b),
    uncertain: [],
    alternatives,
    signed: signed?.map(rankOf),
    repairs: new Array(ranks.ids.length).fill(0),
    limit,
  });
  if (findings.byEligible !== 'yes') return undefined;

  const satisfied = permissions.filter((_, index) => findings.alternatives[index]?.satisfied);
  return { ...named(findings, ranks), satisfied: new Set(satisfied.map(({ plan }) => plan)) };
};

const withoutCoalition = (answer: SearchResult, { signed }: Listing): ReturnType<typeof listCoalitions> => ({
  coalitions: { total: 0, totalExact: answer === 'no', minimal: [] },
  indispensable: [],
  toleratedAbsences: null,
  signed: signed && { sufficient: false, completions: [] },
  inexact: answer === 'no' ? [] : PROVABLE.filter((field) => field !== 'signed' || signed),
  satisfied: new Set(),
});

/** Drops a plan's `notTogether` pairs. An excluded requester, who is a set of one, stays excluded. */
const withoutPairs = (plan: Plan): Plan => ({
  ...plan,
  apart: plan.apart.filter(({ length }) => length === 1),
});

const findAll = (standing: Standing, ranks: Ranks, plans: Plans, candidates: readonly Candidate[]): Found => {
  const { signed, limit = 50 } = standing.input;
  const byCandidate = candidates.map(({ rule, alternative }) =>
    plans.ofAlternative(rule, alternative).map((plan) => ({ rule, plan })),
  );
  const permissions = byCandidate.flat();

  const listing: Listing = {
    plans,
    permissions: permissions.map(({ plan }) => plan),
    restrictions: plans.conditionsOf(undefined),
    people: ranks.ids,
    companies: listCompanies(standing),
    signed,
    limit,
  };

  // Signatures that suffice prove the quorum, even if the search among everybody reaches its limit.
  const isSufficient = signed !== undefined && containsCoalition(standing, signed, plans);
  const first = findFirst(standing, plans, undefined);
  const { answer, coalition } =
    isSufficient && first.answer !== 'yes' ? { answer: 'yes' as const, coalition: signed.toSorted() } : first;

  const arePlain = listing.restrictions.length === 0 && permissions.every(({ plan }) => isPlain(plans, plan));
  const solved = answer === 'yes' && arePlain ? solvePlain(permissions, ranks, listing) : undefined;
  const { satisfied, ...lists } =
    answer === 'yes'
      ? (solved ?? listCoalitions(listing, [...coalition], isSufficient))
      : withoutCoalition(answer, listing);

  const budget = { left: EXAMINING_STEPS };
  const canMeet = (searched: Plans, conditions: readonly Condition[]): boolean =>
    findCoalition({ plans: searched, budget, among: undefined }, conditions) !== undefined;
  const unrestricted: Plans = { ...plans, conditionsOf: () => [] };

  return {
    ...lists,
    answer,
    signed: isSufficient ? { sufficient: true, completions: [] } : lists.signed,
    examine: (index) => {
      const own = (byCandidate[index] ?? []).map(({ plan }) => plan);
      const isListed = own.some((plan) => satisfied.has(plan));
      const isListPartial = answer === 'yes' && !lists.coalitions.totalExact;
      const isSatisfied = isListed || (isListPartial && canMeet(plans, [own, ...listing.restrictions]));
      if (isSatisfied) return { satisfied: true, satisfiedButForPairs: true };

      const isRestricted = canMeet(unrestricted, [own]);
      return {
        satisfied: false,
        satisfiedButForPairs: !isRestricted && canMeet(unrestricted, [own.map(withoutPairs)]),
        isRestricted,
      };
    },
  };
};

export const openRestrictionSearch = (standing: Standing, ranks: Ranks): Search => {
  const strict = openPlans(standing, STRICT);
  return {
    first: (company, reading) =>
      findFirst(standing, reading === STRICT ? strict : openPlans(standing, reading), company),
    firstListed: (reading, known) => {
      const plans = openPlans(standing, reading);
      const [permissions = [], ...restrictions] = listConditions(plans, undefined);
      return firstListed({ plans, permissions, restrictions, companies: listCompanies(standing) }, known);
    },
    all: (candidates) => findAll(standing, ranks, strict, candidates),
    count: ({ rule, alternative }, requirement) => strict.count(rule, alternative, requirement),
  };
};

const prohibitionStatus = { lifted: 'met', applies: 'unmet', unread: 'open', open: 'open' } as const;

/** States, for each prohibition and restriction that applies, whether the eligible people can meet it on its own. */
export const describeRestrictions = (standing: Standing): RestrictionResult[] => {
  const strict = openPlans(standing, STRICT);
  const hopeful = openPlans(standing, HOPEFUL);
  const budget = { left: EXAMINING_STEPS };

  const prohibitions = standing.rules
    .filter(({ effect }) => effect === 'forbid')
    .map((rule) => ({
      id: rule.id,
      version: rule.version,
      status: prohibitionStatus[prohibitionOf(standing, rule, STRICT)],
    }));

  const restrictions = standing.restrictions.map((active): RestrictionResult => {
    const { id, version } = active.restriction;
    const canMeet = (plans: Plans): boolean =>
      findCoalition({ plans, budget, among: undefined }, [plans.ofRestriction(active)]) !== undefined;
    if (canMeet(strict)) return { id, version, status: 'met' };

    const isUnread = active.ways.some(({ rule }) => rule?.coverage === 'unknown');
    const mayBeMet = isUnread || canMeet(hopeful) || budget.left <= 0;
    return { id, version, status: mayBeMet ? 'open' : 'unmet' };
  });

  return [...prohibitions, ...restrictions];
};
