import type {
  Alternative,
  Fact,
  Group,
  Membership,
  Person,
  QuorumInput,
  Requirement,
  Reservation,
  Rule,
} from '../../src/quorum/contract.ts';
import type { Random } from './random.ts';
import { randomCase } from './random-case.ts';

const LATER = ['2026-12-31T23:59:59-03:00', '2027-06-01T00:00:00+02:00', null];

/**
 * Generates a valid version 2 case that mixes all constructs, for up to five natural persons, by adding
 * version 2 features at random to a version 1 case.
 */
export const randomCase2 = (random: Random): QuorumInput => {
  const base = randomCase(random, 4);
  const facts = random.chance(0.5) ? randomFacts(random) : [];
  const companies = random.chance(0.35) ? ['co-1', 'co-2'].slice(0, 1 + random.below(2)) : [];
  const groups = withGrants(
    random,
    base.groups.map((group) => withMore(random, group, companies)),
  );
  const people = base.people.map(({ id }) => id);
  const others = companies.map(
    (company, index): Group => ({
      id: `of-${company}`,
      members: [
        ...random.some(people, 0.6),
        ...companies.slice(index + 1).filter(() => random.chance(0.7)),
      ].map((person) => ({ person, weight: 1 + random.below(4) })),
    }),
  );
  const weigh = (rule: Rule): Rule => withVersion2(random, rule, { facts, companies, people });
  return {
    version: 2,
    ...base,
    act: base.act.amountCents === null && random.chance(0.4) ? { ...base.act, openAmount: true } : base.act,
    ...(facts.length > 0 && { facts }),
    people: random.shuffle([
      ...base.people.map((person) => withPeriodLimit(random, person)),
      ...companies.map(
        (id): Person => ({
          id,
          company: true,
          ...(random.chance(0.15) && {
            reservations: [{ kind: random.pick(['other', 'suspended'] as const) }],
          }),
        }),
      ),
    ]),
    groups: [...groups, ...others],
    rules: [
      ...base.rules.map(weigh),
      ...companies.flatMap((company) => companyRules(random, company, facts)),
    ],
  };
};

/**
 * Gives some facts an expiry: long before the instant of the decision, exactly at it, a millisecond to either side,
 * or long after it.
 */
export const withExpiringFacts = (random: Random, input: QuorumInput): QuorumInput => {
  const ends = [-86_400_000, -1, 0, 0, 1, 86_400_000].map((offset) =>
    new Date(Date.parse(input.at) + offset).toISOString(),
  );
  const facts = input.facts?.map((fact) =>
    random.chance(0.5) ? { ...fact, to: random.pick([...ends, null]) } : fact,
  );
  return facts ? { ...input, facts } : input;
};

const randomFacts = (random: Random): Fact[] =>
  ['f1', 'f2'].slice(0, 1 + random.below(2)).map((id) => ({
    id,
    holds: random.pick([true, true, false, null, null]),
    ...(random.chance(0.3) && { text: 'approval by the board' }),
  }));

const periodLimit = (random: Random): Reservation => ({
  kind: 'period_limit',
  period: random.pick(['day', 'month'] as const),
  maxCents: random.pick([100, 5_000, 20_000]),
  usedCents: random.pick([0, 50, 10_000, null]),
});

const withPeriodLimit = (random: Random, person: Person): Person =>
  random.chance(0.1)
    ? { ...person, reservations: [...(person.reservations ?? []), periodLimit(random)] }
    : person;

const withMore = (random: Random, group: Group, companies: readonly string[]): Group => ({
  ...group,
  members: [
    ...group.members
      .map((one) => withEnd(random, one, group))
      .map(
        (member): Membership => ({
          ...member,
          weight: random.below(5),
          ...(typeof member.to === 'string' &&
            random.chance(0.5) && {
              extension: {
                status: random.pick(['in_force', 'unconfirmed'] as const),
                ...(random.chance(0.6) && {
                  to: random.pick(LATER.filter((date) => isAfter(date, member.to))),
                }),
              },
            }),
          ...(random.chance(0.12) && {
            reservations: [
              random.chance(0.4)
                ? periodLimit(random)
                : random.chance(0.5)
                  ? { kind: 'value_limit', maxCents: random.pick([0, 100, 5_000]) }
                  : { kind: 'other', text: 'only for exports' },
            ],
          }),
        }),
      ),
    ...companies.filter(() => random.chance(0.5)).map((person) => ({ person, weight: random.below(5) })),
  ],
});

/**
 * Sometimes gives a group membership an end date in the past, since most rules on terms of office concern
 * expired ones.
 */
const withEnd = (random: Random, member: Membership, { members }: Group): Membership =>
  members.filter(({ person }) => person === member.person).length === 1 &&
  member.to === undefined &&
  member.from === undefined &&
  random.chance(0.2)
    ? { ...member, to: '2026-03-01T00:00:00Z' }
    : member;

const isAfter = (date: string | null, to: string | null | undefined): boolean =>
  date === null || Date.parse(date) > Date.parse(to ?? '');

/**
 * Makes some group memberships delegated from another membership. The delegator is always in an earlier
 * group, which rules out cycles.
 */
const withGrants = (random: Random, groups: readonly Group[]): Group[] =>
  groups.map((group, index) => ({
    ...group,
    members: group.members.map((member) => {
      const sources = groups
        .slice(0, index)
        .flatMap(({ id, members }) => members.map(({ person }) => ({ group: id, person })));
      return sources.length > 0 && random.chance(0.15) ? { ...member, source: random.pick(sources) } : member;
    }),
  }));

const withVersion2 = (
  random: Random,
  rule: Rule,
  {
    facts,
    companies,
    people,
  }: { facts: readonly Fact[]; companies: readonly string[]; people: readonly string[] },
): Rule => ({
  ...rule,
  ...(random.chance(0.1) && { power: '*', exceptPowers: random.some(['sign', 'pay'], 0.3) }),
  ...(rule.effect === 'forbid' &&
    random.chance(0.5) && { unless: random.some(facts, 0.7).map(({ id }) => id) }),
  ...(rule.alternatives && {
    alternatives: rule.alternatives.map((one): Alternative => {
      const { counting, ...alternative } = one;
      const mandatory = [...(one.mandatory ?? []), ...companies.filter(() => random.chance(0.1))];
      const hasCompany = mandatory.length > (one.mandatory ?? []).length;
      return {
        ...alternative,
        ...(companies.length === 0 && counting && { counting }),
        ...(mandatory.length > 0 && { mandatory }),
        ...(!hasCompany &&
          people.length > 0 &&
          random.chance(0.3) && { mandatoryCounts: random.chance(0.8) }),
        ...(random.chance(0.25) && { needs: random.some(facts, 0.6).map(({ id }) => id) }),
        ...(one.requires && { requires: one.requires.map((requirement) => byWeight(random, requirement)) }),
      };
    }),
  }),
});

const byWeight = (random: Random, requirement: Requirement): Requirement =>
  random.chance(0.25)
    ? {
        ...requirement,
        by: 'weight',
        min: random.pick(['majority', 'all', 1 + random.below(8)] as const),
      }
    : requirement;

const companyRules = (random: Random, company: string, facts: readonly Fact[]): Rule[] => {
  const rules: Rule[] = [];
  if (random.chance(0.92)) {
    rules.push({
      id: `by-laws-${company}`,
      version: 1,
      for: company,
      coverage: 'complete',
      power: random.pick(['*', 'sign', 'sign']),
      alternatives: [1, 2].slice(0, 1 + random.below(2)).map((min) => ({
        id: `a${min}`,
        requires: [byWeight(random, { group: `of-${company}`, min })],
        ...(random.chance(0.15) && { needs: random.some(facts, 0.6).map(({ id }) => id) }),
      })),
    });
  }
  if (random.chance(0.08)) {
    rules.push({ id: `unread-${company}`, version: 1, for: company, coverage: 'unknown', power: '*' });
  }
  if (random.chance(0.08)) {
    rules.push({
      id: `ban-${company}`,
      version: 1,
      for: company,
      effect: 'forbid',
      coverage: random.pick(['complete', 'unknown'] as const),
      power: 'sign',
      unless: random.some(facts, 0.8).map(({ id }) => id),
    });
  }
  return rules;
};
