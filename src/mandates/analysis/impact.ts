import { isDeepStrictEqual } from 'node:util';
import type { QuorumInput } from '../../quorum/contract.ts';
import { namesIn, openSignerCheck, replayCase } from '../../quorum/quorum.ts';
import {
  type ActKind,
  actsOf,
  type Budget,
  mergeAmountRanges,
  namedPowers,
  withAllFacts,
} from '../model/acts.ts';
import { assuming, conditionsOf } from './conditions.ts';
import { byNeeds } from './needs.ts';
import { openReduction, type Reduced, type ReducedAct } from './reduce.ts';

/** The signer combinations that a mandate change adds and removes for one kind of act. */
export type ImpactRow = ActKind & {
  /** When the difference first takes effect, or null if immediately. */
  from: string | null;
  /** True if the difference appears only once the rule's approvals are on record. */
  ifApproved: boolean;
  /** The wording of those approvals. */
  needs?: string[];
  /** Set if the difference appears only once a reviewer confirms a reservation or a renewal. */
  ifReviewed?: true;
  gained: string[][];
  lost: string[][];
  /** Set if the lists are examples. They still name everybody who is in a combination that was found. */
  isSample?: true;
};

/** What a comparison left out. Nobody gains a power there but the people in `mayGain` and in the impact's `gains`. */
export type Omitted = {
  /** The kinds of act with too many combinations to compare. */
  acts: ActKind[];
  /** The instant whose comparison the time budget ended, if it did. Later ones were not compared. */
  from: string | null;
  mayGain: string[];
};

/**
 * The effect of a mandate change on who can sign. `gains`: people who can sign a new kind of act, or need
 * fewer cosigners. `loses`: the reverse. `losesCosigner`: those in `loses` who are affected only because
 * another person's signing rights change.
 */
export type Impact = {
  rows: ImpactRow[];
  gains: string[];
  loses: string[];
  losesCosigner: string[];
  isWhole: boolean;
  omitted?: Omitted;
};

type Reading = { label: Pick<ImpactRow, 'ifApproved' | 'ifReviewed'>; cases: QuorumInput[] };

const maxListed = 200;
const sampled = 20;

/**
 * Returns `now` and each later instant at which a validity period starts or ends in either quorum input,
 * since a change may take effect later.
 */
export const instantsOf = (cases: readonly QuorumInput[], now: string): string[] => [
  now,
  ...namesIn(cases, ['from', 'to'])
    .filter((at) => Date.parse(at) > Date.parse(now))
    .sort(),
];

/**
 * Returns a lookup of the size of the smallest signer set that includes a person; infinite if no set does.
 */
export const smallestWith = (sets: readonly string[][]): ((person: string) => number) => {
  const sizes = new Map<string, number>();
  const sizeOf = (person: string): number => sizes.get(person) ?? Number.POSITIVE_INFINITY;
  for (const set of sets)
    for (const person of set) if (set.length < sizeOf(person)) sizes.set(person, set.length);
  return sizeOf;
};

/** Whether a person's restrictions or group memberships differ between two quorum inputs. */
const isChangedIn = (cases: readonly QuorumInput[]): ((person: string) => boolean) => {
  const [before, after] = cases.map(({ people, groups }) => {
    const held = Map.groupBy(
      groups.flatMap(({ id, members }) => members.map((member) => ({ ...member, group: id }))),
      ({ person }) => person,
    );
    return new Map(people.map((one) => [one.id, JSON.stringify([one, held.get(one.id) ?? []])]));
  });
  return (person) => before?.get(person) !== after?.get(person);
};

/**
 * Returns the sets that differ, and those of a person who is in none of the `others`. A replay omits the latter if
 * the rest of the set suffices: when "A alone" becomes "A with B", it reports no gain.
 */
const withNewcomers = (
  differing: string[][],
  sets: string[][],
  others: string[][],
  counts: (person: string) => boolean,
): string[][] => {
  const known = new Set(others.flat());
  return [...differing, ...sets.filter((set) => set.some((person) => !known.has(person) && counts(person)))];
};

const readingsOf = (cases: QuorumInput[]): Reading[] => {
  const readings: Reading[] = [{ label: { ifApproved: false }, cases }];
  const approved = cases.map(withAllFacts);

  if (cases.some(({ facts }) => facts?.length))
    readings.push({ label: { ifApproved: true }, cases: approved });
  if (cases.flatMap(conditionsOf).some(({ kind }) => kind !== 'fact'))
    readings.push({
      label: { ifApproved: false, ifReviewed: true },
      cases: approved.map((one) => assuming(one)),
    });
  return readings;
};

type Step = { kind: ActKind; label: Reading['label']; at: string; reduced: ReducedAct };

const areEqual = ([one, other]: readonly QuorumInput[]): boolean => isDeepStrictEqual(one, other);

/** Yields what to compare, earliest first: each kind of act now, and again whenever one of its dates passes. */
function* stepsOf(before: QuorumInput, after: QuorumInput, powers: readonly string[]): Generator<Step> {
  const cases = [before, after];
  if (areEqual(cases)) return;

  const named = namedPowers(cases);
  const hasOtherPowers = powers.length === 0 || powers.some((power) => !named.includes(power));
  const differing: { step: Step; instants: Set<string> }[] = [];
  for (const { label, cases: read } of readingsOf(cases)) {
    const reduce = openReduction(read);
    for (const { kind, act } of actsOf(cases)) {
      if (kind.power === null && !hasOtherPowers) continue;

      const step = { kind, label, at: after.at, reduced: reduce(act) };
      yield step;
      if (!areEqual(step.reduced.cases))
        differing.push({ step, instants: new Set(instantsOf(step.reduced.withoutSpare(), after.at)) });
    }
  }

  for (const at of instantsOf(cases, after.at).slice(1))
    for (const { step, instants } of differing) if (instants.has(at)) yield { ...step, at };
}

/** Returns the sets not reported before, and one example for each attorney whose stand-in is in a set. */
const unreported = (sets: string[][], { standIns }: Reduced, reported: Set<string>) => {
  const isNew = (key: string): boolean => reported.size < reported.add(key).size;
  const examples = new Map(
    [...new Set(standIns.values())].map((id) => [id, sets.find((set) => set.includes(id))]),
  );

  const ofRemoved = [...standIns].flatMap(([person, standIn]) => {
    const set = examples.get(standIn);
    return set && isNew(`${person} among ${set.length}`)
      ? [set.with(set.indexOf(standIn), person).sort()]
      : [];
  });
  const all = [...sets, ...ofRemoved].filter((set) => isNew(set.join()));
  return { all, isSample: all.length > maxListed || ofRemoved.some(({ length }) => length > 1) };
};

/** Shortens a sample to its first sets, and one for each further person. */
const listed = ({ all, isSample }: ReturnType<typeof unreported>): string[][] => {
  const named = new Set<string>();
  return all.filter((set, index) => {
    const known = named.size;
    for (const person of set) named.add(person);
    return !isSample || index < sampled || named.size > known;
  });
};

/** Compares one act at one instant. `saved` is how many fewer signers a person's smallest set has. */
const compare = ({ cases, standIns }: Reduced, isChanged: (person: string) => boolean) => {
  const [old, next] = cases as [QuorumInput, QuorumInput];
  const replayed = areEqual(cases) ? undefined : replayCase(old, next);
  if (!replayed) return undefined;

  const { before, after, gained, lost, isWhole } = replayed;
  const [sizeBefore, sizeAfter] = [smallestWith(before), smallestWith(after)];
  // A set may only seem to be missing from a list that was cut short.
  const refusedBy = (input: QuorumInput, valid: string[][], all: string[][]): string[][] => {
    const sample = listed({ all, isSample: true });
    if (sample.length === 0 || valid.length === 0) return sample;

    const suffices = openSignerCheck(input);
    return sample.filter((set) => !suffices(set));
  };

  return {
    gained: isWhole ? withNewcomers(gained, after, before, () => true) : refusedBy(old, before, gained),
    lost: isWhole ? withNewcomers(lost, before, after, isChanged) : refusedBy(next, after, lost),
    saved: (person: string): number => {
      const id = standIns.get(person) ?? person;
      return sizeBefore(id) - sizeAfter(id);
    },
    isWhole,
  };
};

const naturalPersons = ({ people }: QuorumInput): string[] =>
  people.flatMap(({ id, company }) => (company ? [] : id));

/** The impact of a change that could not be compared at all. */
export const unknownImpact = (after: QuorumInput): Impact => ({
  rows: [],
  gains: [],
  loses: [],
  losesCosigner: [],
  isWhole: false,
  omitted: { acts: [], from: after.at, mayGain: naturalPersons(after) },
});

/**
 * Compares who can sign each kind of act before and after a mandate change.
 * @param powers every power that an order can request; give it if `before` covers only these powers
 */
export const impactOf = (
  before: QuorumInput,
  after: QuorumInput,
  budget: Budget,
  powers: readonly string[] = [],
): Impact => {
  const isChanged = isChangedIn([before, after]);
  const [gains, loses, losesOwn] = [new Set<string>(), new Set<string>(), new Set<string>()];
  const reported = new Map<string, { gained: Set<string>; lost: Set<string> }>();
  const rows: { kind: ActKind; outcome: Omit<ImpactRow, keyof ActKind> }[] = [];
  const tooLarge = new Map<string, { kind: ActKind; outcome: object }>();
  let stoppedAt: string | null = null;

  for (const { kind, label, at, reduced: forAct } of stepsOf(before, after, powers)) {
    if (!budget.hasTime()) {
      stoppedAt = at;
      break;
    }
    const reduced = forAct.at(at);
    const compared = compare(reduced, isChanged);
    if (!compared) continue;

    const key = JSON.stringify(kind);
    const known = reported.get(key) ?? { gained: new Set(), lost: new Set() };
    reported.set(key, known);
    if (!compared.isWhole) tooLarge.set(key, { kind, outcome: {} });

    const gained = unreported(compared.gained, reduced, known.gained);
    const lost = unreported(compared.lost, reduced, known.lost);
    if (gained.all.length + lost.all.length === 0) continue;

    for (const person of gained.all.flat()) if (compared.saved(person) > 0) gains.add(person);
    for (const set of lost.all)
      for (const person of set.filter((one) => compared.saved(one) < 0)) {
        loses.add(person);
        if (isChanged(person) || !set.some(isChanged)) losesOwn.add(person);
      }

    const isSample = gained.isSample || lost.isSample || !compared.isWhole;
    const lists = { gained: listed(gained), lost: listed(lost) };
    const from = at === after.at ? null : at;
    for (const part of label.ifApproved ? byNeeds(lists, reduced) : [lists]) {
      rows.push({ kind, outcome: { from, ...label, ...part, ...(isSample && { isSample }) } });
    }
  }

  const byCondition = Map.groupBy(rows, ({ outcome: { from, ifReviewed, needs } }) =>
    JSON.stringify([from, ifReviewed, needs]),
  );
  const isCut = stoppedAt !== null || tooLarge.size > 0;
  const mayGain = naturalPersons(after).filter((person) => !gains.has(person));
  return {
    rows: [...byCondition.values()].flatMap(mergeAmountRanges),
    gains: [...gains],
    loses: [...loses],
    losesCosigner: [...loses].filter((one) => !losesOwn.has(one)),
    isWhole: !isCut && !rows.some(({ outcome }) => outcome.isSample),
    ...(isCut && { omitted: { acts: mergeAmountRanges([...tooLarge.values()]), from: stoppedAt, mayGain } }),
  };
};
