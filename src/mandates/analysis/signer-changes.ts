import { hasAmount } from '../../partners/partners.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { checkSigners, decideUnhashed, factsInPlay, replayCase } from '../../quorum/quorum.ts';
import { type ActKind, actsOf, type Budget, mergeAmountRanges } from '../model/acts.ts';
import { caseFor } from '../model/quorum-case.ts';
import { isAboutGrantors, isAboutQuotas } from '../model/reading/implied-acts.ts';
import { assuming, conditionsOf } from './conditions.ts';
import { smallestWith } from './impact.ts';

/** Compares two interpretations of the same papers: by two releases, or in two spellings. */

type Act = QuorumInput['act'];

type Change = {
  /** When the difference begins, if not at once. */
  from?: string;
  /** It appears only once some approvals are on record. */
  ifApproved: boolean;
  /** It appears only once a reviewer has answered favourably. */
  ifReviewed?: true;
  gained: string[][];
  lost: string[][];
  /** Those of `lost` that can still sign after a review. */
  needsReview: string[][];
};

export type ChangedActs = Omit<ActKind, 'power'> & Change & { powers: string[] };

export type SignerChanges = {
  /** Those who can sign a new kind of act, or need fewer co-signers. */
  gains: string[];
  loses: string[];
  /** The people in `loses` who can still sign everything that they could, provided that a reviewer agrees. */
  needsReview: string[];
  acts: ChangedActs[];
  /** False if the company is too large to compare every act and combination. */
  isWhole: boolean;
};

export type Comparison = {
  before: QuorumInput;
  input: QuorumInput;
  powers: readonly { key: string; hasAmount?: boolean | undefined }[];
  /** The instants to compare besides `input.at`. */
  later?: readonly string[];
  /** Also compares who could sign after a review. */
  withReviews?: boolean;
  /** Returns `before` for one act, if `caseFor` does not. */
  beforeFor?: (act: Act) => QuorumInput;
};

/** Every combination of this many facts of one act is compared. */
const maxFacts = 5;

/** Divides the acts of any power so that both inputs treat those of one kind alike. An act can imply others. */
const kindsOfActs = (inputs: readonly QuorumInput[]) => {
  const forAll = (input: QuorumInput): QuorumInput =>
    JSON.parse(JSON.stringify(input), (key, value) => {
      if (key === 'power') return '*';
      return key === 'powers' || key === 'exceptPowers' ? undefined : value;
    });
  return [...actsOf(inputs.map(forAll))];
};

/**
 * Whether a fact is a review question about who may sign: whether a power of attorney was validly granted, or whether a
 * former partner's shares still count. A company's approval, such as its board's, is not such a fact.
 */
const isAboutSigners = (fact: string): boolean => isAboutGrantors(fact) || isAboutQuotas(fact);

const withFacts = (input: QuorumInput, holds: (id: string) => boolean): QuorumInput => ({
  ...input,
  facts: input.facts?.map((fact) => (holds(fact.id) ? { ...fact, holds: true } : fact)),
});

/** Returns the input after a reviewer has cleared every person and dismissed every clause in words. */
export const afterReview = (input: QuorumInput): QuorumInput => {
  const aboutPeople = conditionsOf(input).filter(({ kind }) => kind !== 'fact');
  return {
    ...withFacts(assuming(input, aboutPeople), isAboutSigners),
    rules: input.rules.filter(({ coverage }) => coverage === 'complete'),
    ...(input.restrictions && {
      restrictions: input.restrictions.filter(({ kind }) => kind !== 'clause_in_words'),
    }),
  };
};

const reviewable = (input: QuorumInput, sets: string[][]): string[][] => {
  if (sets.length === 0) return [];
  if (decideUnhashed({ ...input, limit: 1 }).reasons.includes('unread_rule')) return sets;

  const favourable = assuming(afterReview(input));
  return sets.filter((set) => checkSigners(favourable, set));
};

const subsetsOf = (facts: readonly string[]): string[][] =>
  Array.from({ length: 2 ** facts.length }, (_, mask) => facts.filter((_, index) => mask & (1 << index)));

/** Yields both inputs for each instant, kind of act and combination of approvals. */
function* casesOf({ before, input, powers, later = [], withReviews, beforeFor }: Comparison) {
  const kinds = kindsOfActs([before, input]);
  // Without an amount, an act that has one exceeds every limit, as in its highest range.
  const acts = powers.flatMap((power) =>
    kinds
      .filter(({ kind }) => kind.amount !== null || !hasAmount(power))
      .map(({ kind, act }) => ({ kind: { ...kind, power: power.key }, act: { ...act, power: power.key } })),
  );
  const views = [{ label: {}, old: before, next: input }];
  if (withReviews && [before, input].some((one) => JSON.stringify(afterReview(one)) !== JSON.stringify(one)))
    views.push({ label: { ifReviewed: true }, old: afterReview(before), next: afterReview(input) });

  for (const at of [input.at, ...later])
    for (const { label, old, next } of views)
      for (const { kind, act } of acts) {
        const pair = [beforeFor?.(act) ?? caseFor(old, act, at), caseFor(next, act, at)] as const;
        // A question about grantors has another id in each input, so it counts as a review instead.
        const facts = [...new Set(pair.flatMap(factsInPlay))].filter((id) => !isAboutSigners(id));
        const isWhole = facts.length <= maxFacts;

        for (const approved of isWhole ? subsetsOf(facts) : [[], facts]) {
          const holds = (id: string): boolean => approved.includes(id);
          const when = { ...(at !== input.at && { from: at }), ifApproved: approved.length > 0, ...label };
          yield { kind, when, isWhole, old: withFacts(pair[0], holds), next: withFacts(pair[1], holds) };
        }
      }
}

type Row = { kind: ActKind; outcome: Change };

/** Joins the adjacent amounts, and then the powers, whose signers change in the same way. */
const merged = (rows: readonly Row[]): ChangedActs[] => {
  const ranges = [...Map.groupBy(rows, ({ outcome }) => JSON.stringify(outcome)).values()].flatMap(
    mergeAmountRanges,
  );
  return [...Map.groupBy(ranges, ({ power, ...rest }) => JSON.stringify(rest)).values()].map((same) => {
    const { power: _, ...first } = same[0] as ActKind & Change;
    return { powers: same.flatMap(({ power }) => power ?? []), ...first };
  });
};

/** Returns the sets of signers that one input admits and the other does not. Each is listed once for a kind of act. */
export const signerChanges = (comparison: Comparison, budget: Budget): SignerChanges => {
  const [gains, loses, losesOutright] = [new Set<string>(), new Set<string>(), new Set<string>()];
  const seen = new Set<string>();
  const rows: Row[] = [];
  let isWhole = true;

  for (const { kind, when, old, next, ...one } of casesOf(comparison)) {
    if (!budget.hasTime()) break;
    const replayed = replayCase(old, next);
    isWhole &&= one.isWhole && replayed?.isWhole !== false;
    if (!replayed) continue;

    const unseen = (list: 'gained' | 'lost'): string[][] =>
      replayed[list].filter((set) => seen.size < seen.add(JSON.stringify([kind, list, set])).size);
    // If a list of combinations was cut short, a set may only seem to be missing from it.
    const gained = unseen('gained').filter((set) => replayed.isWhole || !checkSigners(old, set));
    const lost = unseen('lost').filter((set) => replayed.isWhole || !checkSigners(next, set));
    const needsReview = reviewable(next, lost);
    if (gained.length + lost.length > 0) rows.push({ kind, outcome: { ...when, gained, lost, needsReview } });

    const [sizeBefore, sizeAfter] = [smallestWith(replayed.before), smallestWith(replayed.after)];
    for (const id of gained.flat()) if (sizeAfter(id) < sizeBefore(id)) gains.add(id);
    for (const set of lost)
      for (const id of set.filter((person) => sizeAfter(person) > sizeBefore(person))) {
        loses.add(id);
        if (!needsReview.includes(set)) losesOutright.add(id);
      }
  }

  return {
    gains: [...gains],
    loses: [...loses],
    needsReview: [...loses].filter((id) => !losesOutright.has(id)),
    acts: merged(rows),
    isWhole: isWhole && !budget.isSpent(),
  };
};

const maxListed = 20;

/** Replaces people's ids with their names, and shortens long lists of combinations. */
export const namedChanges = (changes: SignerChanges, nameOf: (id: string) => string): SignerChanges => {
  const names = (ids: readonly string[]): string[] => ids.map(nameOf).sort();
  const listed = (sets: readonly string[][]): string[][] => sets.slice(0, maxListed).map(names);
  const isCut = changes.acts.some(({ gained, lost }) => Math.max(gained.length, lost.length) > maxListed);

  return {
    gains: names(changes.gains),
    loses: names(changes.loses),
    needsReview: names(changes.needsReview),
    acts: changes.acts.map((row) => ({
      ...row,
      gained: listed(row.gained),
      lost: listed(row.lost),
      needsReview: listed(row.needsReview),
    })),
    isWhole: changes.isWhole && !isCut,
  };
};
