import {
  type CountedAlternative,
  type CountedRequirement,
  type CountedRule,
  inPlayOf,
} from '../../engine/eligibility/in-play.ts';
import { membershipOf } from '../facts.ts';
import { fewestSigners } from '../rule-sentence.ts';
import { isLeftOut, type Scene } from '../scene.ts';
import { type Absence, causeFinder, isByChoice, remoteness } from './absences.ts';
import type { Cause } from './cause.ts';

// Finds the rule that comes closest to being met in a refused case, and who is missing from it. The engine has already
// given the verdict: the counting here only chooses what to say first.

/** The signers and approvals missing from one way to satisfy a rule (an alternative), such as "2 directors". */
export type Shortfall = {
  rule: CountedRule;
  /** The part of the alternative that is not met. */
  demand: CountedAlternative;
  /** The minimum number of additional signers needed to meet `demand`. */
  count: number;
  /** The people who match `demand` but cannot sign, the most relevant first. */
  absent: Absence[];
  /** The people who match `demand` and can sign. */
  available: string[];
  /** The approvals that the alternative needs and that were refused. */
  refused: string[];
};

type Context = Scene & { causeOf: ReturnType<typeof causeFinder> };
type Candidate = { person: string; weight: number; cause: Cause | undefined };
type Tally = Pick<Shortfall, 'count' | 'absent' | 'available'>;

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

const causeIn = (
  { input, causeOf }: Context,
  { excludesRequester }: CountedAlternative,
  holder: Parameters<Context['causeOf']>[0],
): Cause | undefined =>
  causeOf(holder) ??
  (excludesRequester && input.requester === holder.person ? { code: 'requester' } : undefined);

/**
 * Lists each member of a requirement's groups once. For a person in several groups, it prefers a group in which they
 * can sign, and otherwise keeps the most relevant reason why they cannot (see `remoteness`).
 */
const candidatesOf = (
  context: Context,
  alternative: CountedAlternative,
  { groups, by }: CountedRequirement,
): Candidate[] => {
  const rank = ({ person, cause }: Candidate): number =>
    cause ? remoteness(context, { person, cause }) : -Infinity;
  const best = new Map<string, Candidate>();

  for (const { id: group, members } of context.input.groups.filter(({ id }) => groups.includes(id)))
    for (const { person } of members) {
      const weight = by === 'weight' ? (membershipOf(context, group, person)?.weight ?? 0) : 1;
      const candidate = { person, weight, cause: causeIn(context, alternative, { person, group }) };
      const known = best.get(person);
      if (!known || rank(candidate) < rank(known)) best.set(person, candidate);
    }
  return [...best.values()];
};

const tallyOf = (
  candidates: readonly Candidate[],
  { min, by }: Pick<CountedRequirement, 'min' | 'by'>,
): Tally => {
  const weightOf = (some: readonly Candidate[]): number => sum(some.map(({ weight }) => weight));
  const available = candidates.filter(({ cause }) => !cause);

  // "All directors" or "a majority of directors" refers to those currently in office. A former director is therefore
  // reported as missing only if no director is in office.
  const inOffice = candidates.filter(({ cause }) => !(cause && 'at' in cause));
  const counted = typeof min === 'number' || by === 'weight' || inOffice.length === 0 ? candidates : inOffice;
  const total = weightOf(counted);
  const needed =
    typeof min === 'number' ? min : { all: Math.max(1, total), majority: Math.floor(total / 2) + 1 }[min];
  const missing = Math.max(0, needed - weightOf(available));

  return {
    count: by === 'weight' ? Math.min(1, missing) : missing,
    absent: counted.flatMap(({ person, cause }) => (cause ? { person, cause } : [])),
    available: available.map(({ person }) => person),
  };
};

/** Whether removing a person's obstacle would not help, because the order does not name them either. */
const isIrrelevant = (context: Context, absence: Absence): boolean =>
  !isByChoice(absence) && isLeftOut(context, absence.person);

/** Whether the order's `signers` omit a person. What blocks a named signer explains a refusal better. */
const isUnnamed = (context: Context, { person }: Pick<Absence, 'person'>): boolean =>
  isLeftOut(context, person) && !context.party.declined?.includes(person);

const joinTallies = (context: Context, tallies: readonly Tally[]): Tally => {
  // List only as many absent people as each requirement lacks, so that one role does not crowd out the others.
  const absent = tallies.flatMap((tally) =>
    tally.absent
      .toSorted(
        (one, other) =>
          Number(isIrrelevant(context, one)) - Number(isIrrelevant(context, other)) ||
          Number(isUnnamed(context, one)) - Number(isUnnamed(context, other)) ||
          remoteness(context, one) - remoteness(context, other),
      )
      .slice(0, Math.max(1, tally.count)),
  );

  return {
    count: sum(tallies.map(({ count }) => count)),
    absent: [...new Map(absent.map((one) => [one.person, one])).values()],
    available: [...new Set(tallies.flatMap(({ available }) => available))],
  };
};

const shortfallOf = (context: Context, rule: CountedRule, alternative: CountedAlternative): Shortfall => {
  const { requires = [], mandatory = [], needs = [] } = alternative;
  const refused = needs.filter((id) =>
    context.input.facts?.some((fact) => fact.id === id && fact.holds === false),
  );

  const byName = mandatory.map((person) =>
    tallyOf([{ person, weight: 1, cause: causeIn(context, alternative, { person }) }], { min: 1 }),
  );
  const byRole = requires.map((one) => tallyOf(candidatesOf(context, alternative, one), one));
  const unmet = [...byName, ...byRole].filter(({ count }) => count > 0);
  if (unmet.length > 0) {
    const demand = {
      ...alternative,
      mandatory: mandatory.filter((_, index) => byName[index]?.count),
      requires: requires.filter((_, index) => byRole[index]?.count),
    };
    return { rule, demand, refused, ...joinTallies(context, unmet) };
  }

  // Each role has enough people on its own. The total may still fall short, since a person with two roles signs once.
  const all = joinTallies(context, [...byName, ...byRole]);
  const count = Math.max(0, fewestSigners(alternative) - all.available.length);
  return { rule, demand: alternative, refused, ...all, count };
};

const isUnmet = ({ count, refused }: Shortfall): boolean => count + refused.length > 0;

/**
 * Picks the unmet rule alternative that looks easiest to fix. For example, one whose signer merely declined beats one
 * that needs a vacant office filled. `distance` lists the criteria in order of priority; lower is better.
 */
const nearestOf = (context: Context, shortfalls: readonly Shortfall[]): Shortfall | undefined => {
  const namesSigners = context.input.people.some(({ id }) => isUnnamed(context, { person: id }));
  const areNamed = (absent: readonly Absence[]): boolean =>
    absent.length > 0 && !absent.some((one) => isUnnamed(context, one));

  const distance = ({ count, absent, refused }: Shortfall): number[] => [
    Number(absent.length < count),
    Number(namesSigners && !areNamed(absent)),
    Number(absent.length === 0 || !absent.every(isByChoice)),
    Number(count > 0 && absent.length === 0),
    Number(absent.some((one) => isIrrelevant(context, one))),
    count + refused.length,
    count > 0 ? Math.max(-2, ...absent.map((one) => remoteness(context, one))) : 0,
  ];
  const compare = (one: Shortfall, other: Shortfall): number => {
    const theirs = distance(other);
    return (
      distance(one)
        .map((value, index) => value - (theirs[index] ?? 0))
        .find(Boolean) ?? 0
    );
  };

  return shortfalls.filter(isUnmet).sort(compare)[0];
};

/**
 * The maximum number of rule alternatives to examine. A case can have thousands, and each needs a scan of its people.
 */
const maxAlternatives = 200;

const shortfallsOf = (context: Context, rules: readonly CountedRule[]): Shortfall[] =>
  rules
    .flatMap((rule) => (rule.alternatives ?? []).map((alternative) => ({ rule, alternative })))
    .slice(0, maxAlternatives)
    .map(({ rule, alternative }) => shortfallOf(context, rule, alternative));

/**
 * Finds the unmet signing option in `rules` that is easiest to fix, and returns the signers and approvals it lacks.
 * Does not check that the rules apply to the order's act.
 */
export const shortfallAmong = (scene: Scene, rules: readonly CountedRule[]): Shortfall | undefined => {
  const context = { ...scene, causeOf: causeFinder(scene) };
  return nearestOf(context, shortfallsOf(context, rules));
};

/**
 * Returns the unmet rule that best explains a refusal. Restrictions on all signers come first. The conditions of a
 * power of attorney come next, if the attorney could otherwise sign. Ordinary signing rules come last.
 * @param company the representing company whose rules to read, instead of the party's own
 */
export const decisiveShortfall = (scene: Scene, company?: string): Shortfall | undefined => {
  const context = { ...scene, causeOf: causeFinder(scene) };
  const inPlay = inPlayOf(scene.input);
  const among = (ids: readonly (string | undefined)[]): Shortfall[] =>
    shortfallsOf(
      context,
      scene.rules.filter((rule) => rule.for === company && ids.includes(rule.id)),
    );

  const unmetRestrictions = (ofAttorneys: boolean): Shortfall[] =>
    inPlay.restrictions
      .filter(({ restriction }) => (restriction.under !== undefined) === ofAttorneys)
      .filter(({ ways }) => ways.every(({ rule }) => rule))
      .map(({ ways }) => among(ways.map(({ rule }) => rule?.id)))
      .filter((options) => options.every(isUnmet))
      .flat();

  const required = nearestOf(context, unmetRestrictions(false));
  if (required) return required;

  const permissions = among(inPlay.rules.map(({ id }) => id));
  const ofAttorney = permissions.every(isUnmet) ? undefined : nearestOf(context, unmetRestrictions(true));
  return ofAttorney ?? nearestOf(context, permissions);
};
