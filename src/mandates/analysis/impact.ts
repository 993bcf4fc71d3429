import type { QuorumInput } from '../../quorum/contract.ts';
import { namesIn, replayCase } from '../../quorum/quorum.ts';
import { caseFor } from '../model/quorum-case.ts';
import { type ActKind, actsOf, type Budget, mergeAmountRanges, namedPowers, withAllFacts } from './acts.ts';
import { assuming, conditionsOf } from './conditions.ts';

/** The signer combinations that a mandate change adds and removes for one kind of act. */
export type ImpactRow = ActKind & {
  /** When the difference first takes effect, or null if immediately. */
  from: string | null;
  /** True if the difference appears only once the rule's approvals are on record. */
  ifApproved: boolean;
  /** Set if the difference appears only once a reviewer confirms a reservation or a renewal. */
  ifReviewed?: true;
  gained: string[][];
  lost: string[][];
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
};

type Reading = { label: Pick<ImpactRow, 'ifApproved' | 'ifReviewed'>; cases: QuorumInput[] };

const maxInstants = 40;
const listed = 20;

/**
 * Returns `now` and each later instant at which a validity period starts or ends in either quorum input,
 * since a change may take effect later.
 */
const instantsOf = (cases: readonly QuorumInput[], now: string): string[] => [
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
  const cases = [before, after];
  const named = namedPowers(cases);
  const hasOtherPowers = powers.length === 0 || powers.some((power) => !named.includes(power));
  const instants = instantsOf(cases, after.at);
  const readings: Reading[] = [
    { label: { ifApproved: false }, cases },
    ...(cases.some(({ facts }) => facts?.length)
      ? [{ label: { ifApproved: true }, cases: cases.map(withAllFacts) }]
      : []),
    ...(cases.flatMap(conditionsOf).some(({ kind }) => kind !== 'fact')
      ? [
          {
            label: { ifApproved: false, ifReviewed: true as const },
            cases: cases.map((one) => assuming(withAllFacts(one))),
          },
        ]
      : []),
  ];
  const gains = new Set<string>();
  const loses = new Set<string>();
  const seen = new Map<string, Set<string>>();
  const isChanged = isChangedIn(cases);
  const losesOwn = new Set<string>();
  const rows: { kind: ActKind; outcome: Omit<ImpactRow, keyof ActKind> }[] = [];
  const result = (isWhole: boolean): Impact => ({
    rows: mergeAmountRanges(rows),
    gains: [...gains],
    loses: [...loses],
    losesCosigner: [...loses].filter((one) => !losesOwn.has(one)),
    isWhole,
  });
  let isWhole = instants.length <= maxInstants;
  for (const at of instants.slice(0, maxInstants))
    for (const reading of readings)
      for (const { kind, act } of actsOf(cases)) {
        if (!budget.hasTime()) return result(false);
        if (kind.power === null && !hasOtherPowers) continue;
        const asked = (index: 0 | 1) => caseFor(reading.cases[index] as QuorumInput, act, at);
        const replayed = replayCase(asked(0), asked(1));
        if (!replayed) continue;
        const isNew = (label: string) => {
          const scope = JSON.stringify([kind, label]);
          const known = seen.get(scope) ?? new Set<string>();
          seen.set(scope, known);
          return (set: readonly string[]) => known.size < known.add(JSON.stringify(set)).size;
        };
        const [then, now] = replayed.isWhole ? [replayed.before, replayed.after] : [[], []];
        const gained = withNewcomers(replayed.gained, now, then, () => true).filter(isNew('gained'));
        const lost = withNewcomers(replayed.lost, then, now, isChanged).filter(isNew('lost'));
        const [sizeBefore, sizeAfter] = [smallestWith(replayed.before), smallestWith(replayed.after)];
        const change = (person: string) => sizeBefore(person) - sizeAfter(person);
        for (const person of new Set(gained.flat())) if (change(person) > 0) gains.add(person);
        for (const set of lost)
          for (const person of set.filter((one) => change(one) < 0)) {
            loses.add(person);
            if (isChanged(person) || !set.some(isChanged)) losesOwn.add(person);
          }
        isWhole &&= replayed.isWhole && Math.max(gained.length, lost.length) <= listed;
        const outcome = {
          from: at === after.at ? null : at,
          ...reading.label,
          gained: gained.slice(0, listed),
          lost: lost.slice(0, listed),
        };
        if (gained.length + lost.length > 0) rows.push({ kind, outcome });
      }
  return result(isWhole);
};
