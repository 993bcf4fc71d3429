import type { Counts, Steps } from './flow-network.ts';
import { canFill, countFilled, maxShortfall } from './flow-network.ts';
import type { ClassAlternative, Classes } from './people.ts';
import { noCounts } from './people.ts';
import { findInAlternative } from './search.ts';

/**
 * A signer set written as how many people it takes from each class of interchangeable people, omitting zeros:
 * [class, count, class, count, …].
 */
export type Vector = readonly number[];

export type VectorSearch = {
  readonly classes: Classes;
  /**
   * People who count as signers from the start, such as those who have already signed. The search finds whom
   * to add to them.
   */
  readonly base: Counts;
  /** People who may be added as signers; none is among those included from the start (`base`). */
  readonly candidates: Counts;
  readonly steps: Steps;
  /** Maximum number of results (signer sets, as counts per class of people) to find for one alternative. */
  readonly most: number;
};

export type VectorsFound = {
  readonly vectors: readonly Vector[];
  /** Whether all minimal signer sets were found. */
  readonly complete: boolean;
  /**
   * For a person-by-person search (one person per class): whether the result includes the first signer sets
   * by size and ids, up to the limit `most`, even if it is incomplete.
   */
  readonly hasFirst: boolean;
};

/**
 * Finds the inclusion-minimal sets of `candidates` that, added to `base`, satisfy some alternative. Each
 * result is a vector of counts per class of interchangeable people, and represents all sets with those
 * counts. With an empty `base`, the results are the minimal coalitions.
 *
 * Alternatives that need fewer people are searched first, each with a share of the step budget. The sets of a
 * larger alternative mostly contain those of a smaller one, so searching them for new minimal sets could use
 * the whole budget.
 */
export const findMinimalVectors = (search: VectorSearch): VectorsFound => {
  const found = new Map<string, Vector>();
  const sizes: number[] = [];
  // Keeps only the fewest people that each alternative needs, for sorting, because the search states of
  // thousands of alternatives would not fit in memory.
  const starts = search.classes.alternatives
    .flatMap((alternative) => {
      const state = openState(search, alternative, found, sizes, search.steps);
      return state ? { alternative, least: state.least } : [];
    })
    .sort((a, b) => a.least - b.least || a.alternative.index - b.alternative.index);
  let complete = true;
  let hasFirst = true;
  starts.forEach(({ alternative, least }, at) => {
    // Enough smaller signer sets have been found, and this alternative can only add larger ones.
    if (sizes.filter((size) => size < least).length >= search.most) {
      complete = false;
      return;
    }
    const state = openState(search, alternative, found, sizes, { left: 0 });
    if (!state) return;
    const share = Math.ceil(search.steps.left / (starts.length - at));
    state.steps.left = share;
    choose(state, 0, 0);
    search.steps.left -= share - state.steps.left;
    if (state.cut !== undefined) complete = false;
    if (state.cut === 'steps' || (state.cut === 'most' && !state.hasOneSize)) hasFirst = false;
  });
  return { vectors: [...found.values()], complete, hasFirst };
};

/** Converts a count for every class of people into [class, count, …] pairs, omitting the zero counts. */
export const toVector = (counts: Counts): Vector => {
  const vector: number[] = [];
  for (let own = 0; own < counts.length; own++) {
    const count = counts[own] ?? 0;
    if (count > 0) vector.push(own, count);
  }
  return vector;
};

type State = {
  readonly search: VectorSearch;
  readonly alternative: ClassAlternative;
  /**
   * Whether, in a minimal signer set, every chosen person must supply one more required signature. False if
   * there are `notTogether` pairs and some people are included from the start (`base`), because a chosen
   * person may then exclude some of them.
   */
  readonly isPlain: boolean;
  /**
   * The classes of interchangeable people from which signers are chosen, in the order in which they are
   * tried.
   */
  readonly order: readonly number[];
  readonly chosen: Counts;
  /**
   * The signer set so far: the people included from the start (`base`) plus those chosen, minus the people of
   * `base` who may not sign with a chosen person.
   */
  readonly present: Counts;
  /** The signer set so far (`present`), plus everyone who can still be chosen. */
  readonly reachable: Counts;
  /**
   * Number of required signatures that the mandatory people and those included from the start (`base`)
   * supply. Used only if each added person must supply one more signature (`isPlain`) and nobody counts
   * twice.
   */
  readonly filledAtStart: number;
  /**
   * Lower bound on how many signers must be added to those included from the start (`base`) to satisfy this
   * alternative.
   */
  readonly least: number;
  /**
   * Whether every minimal set of added signers has the same size (`least`), and the sets are generated in id
   * order. This holds if each added person must supply one more required signature (`isPlain`) and nobody
   * counts twice, since those sets are then the bases of a matroid.
   */
  readonly hasOneSize: boolean;
  readonly steps: Steps;
  readonly found: Map<string, Vector>;
  readonly sizes: number[];
  count: number;
  cut: 'steps' | 'most' | undefined;
};

/**
 * Creates the initial search state of one alternative. Returns undefined if no choice of candidates can
 * satisfy it.
 */
const openState = (
  search: VectorSearch,
  alternative: ClassAlternative,
  found: Map<string, Vector>,
  sizes: number[],
  steps: Steps,
): State | undefined => {
  const { classes, base, candidates } = search;
  const { mandatory, conflicts, network, distinct } = alternative;
  const chosen = noCounts(base.length);
  const present = base.slice();
  let least = 0;
  for (const own of mandatory) {
    const size = classes.everyone[own] ?? 0;
    const missing = size - (base[own] ?? 0);
    if (missing > (candidates[own] ?? 0)) return undefined;
    chosen[own] = missing;
    present[own] = size;
    least += missing;
  }
  const reachable = present.slice();
  for (const own of network.classes) {
    if (!mandatory.includes(own)) reachable[own] = (base[own] ?? 0) + (candidates[own] ?? 0);
  }
  for (const own of mandatory) {
    for (const other of conflicts?.[own] ?? []) {
      present[other] = 0;
      reachable[other] = 0;
    }
  }
  if (!canFill(network, reachable, steps)) return undefined;
  const isPlain = conflicts === undefined || base.every((count) => count === 0);
  const hasOneSize = isPlain && distinct;
  const filledAtStart = hasOneSize ? countFilled(network, present, steps) : 0;
  if (hasOneSize) least += network.total - filledAtStart;
  else if (isPlain) least += maxShortfall(network, present);
  return {
    search,
    alternative,
    isPlain,
    order: network.classes.filter((own) => !mandatory.includes(own) && (candidates[own] ?? 0) > 0),
    chosen,
    present,
    reachable,
    filledAtStart,
    least,
    hasOneSize,
    steps: { left: 0 },
    found,
    sizes,
    count: 0,
    cut: undefined,
  };
};

/**
 * Branches on how many signers to take from the class of interchangeable people at `index`, largest count
 * first, then recurses to the next class. `added` is the number of people chosen so far.
 */
const choose = (state: State, index: number, added: number): void => {
  const { search, alternative, order, chosen, present, reachable, steps } = state;
  steps.left -= CHOICE;
  if (steps.left <= 0) state.cut = 'steps';
  else if (state.count >= search.most) state.cut ??= 'most';
  if (state.cut !== undefined) return;
  if (isComplete(state, added)) {
    emit(state);
    return;
  }
  if (state.cut !== undefined) return;
  const own = order[index];
  if (own === undefined) return;
  const base = present[own] ?? 0;
  const most = (reachable[own] ?? 0) - base;
  for (let take = most; take >= 0 && state.cut === undefined; take--) {
    chosen[own] = take;
    present[own] = base + take;
    reachable[own] = base + take;
    const excluded = take > 0 ? exclude(state, own) : [];
    const isUseful = take === 0 || (isNeeded(state, own, added + take) && !satisfiesOther(state));
    // If everyone in this class is chosen and that excludes nobody, the people still available (`reachable`)
    // are unchanged, so there is no need to check again that they can fill the requirements.
    const isReachable =
      isUseful &&
      ((take === most && excluded.length === 0) || canFill(alternative.network, reachable, steps));
    if (isReachable) choose(state, index + 1, added + take);
    restore(state, excluded);
    // Choosing fewer people from this class cannot fill the requirements either, unless choosing none frees
    // the people who may not sign with the class.
    if (isUseful && !isReachable && excluded.length === 0) break;
  }
  chosen[own] = 0;
  present[own] = base;
  reachable[own] = base + most;
};

/** Fixed step cost of one branch of the search. */
const CHOICE = 10;

/**
 * Removes from the search the classes of people who may not sign together with the class just chosen. Returns
 * each removed class with its two previous counts, so that `restore` can undo this.
 */
const exclude = ({ alternative, present, reachable }: State, own: number): number[] => {
  const excluded: number[] = [];
  for (const other of alternative.conflicts?.[own] ?? []) {
    if (reachable[other] === 0) continue;
    excluded.push(other, present[other] ?? 0, reachable[other] ?? 0);
    present[other] = 0;
    reachable[other] = 0;
  }
  return excluded;
};

const restore = ({ present, reachable }: State, excluded: readonly number[]): void => {
  for (let i = 0; i < excluded.length; i += 3) {
    present[excluded[i] ?? 0] = excluded[i + 1] ?? 0;
    reachable[excluded[i] ?? 0] = excluded[i + 2] ?? 0;
  }
};

const isComplete = (state: State, added: number): boolean => {
  const { search, alternative, isPlain, filledAtStart, present, steps } = state;
  const { network, distinct } = alternative;
  if (isPlain && distinct) return filledAtStart + added === network.total;
  if (isPlain) return canFill(network, present, steps);
  const found = findInAlternative(search.classes, alternative, present, steps);
  if (found === 'unknown') state.cut = 'steps';
  return typeof found !== 'string';
};

/** Whether every chosen person still supplies a required signature that would otherwise be missing. */
const isNeeded = (state: State, own: number, added: number): boolean => {
  const { alternative, isPlain, filledAtStart, present, steps } = state;
  const { network, distinct } = alternative;
  if (!isPlain) return true;
  if (!distinct) return isNeededByCounts(state, own);
  if (filledAtStart + added > network.total) return false;
  return countFilled(network, present, steps) === filledAtStart + added;
};

/**
 * For an alternative in which a person may fill several requirements (cumulative counting): whether every
 * chosen class of people counts towards a requirement that has nobody to spare.
 */
const isNeededByCounts = (state: State, added: number): boolean => {
  const { alternative, chosen, present } = state;
  const { network, mandatory } = alternative;
  const tight = new Uint8Array(present.length);
  for (let slot = 0; slot < network.need.length; slot++) {
    const [from, to] = [network.start[slot] ?? 0, network.start[slot + 1] ?? 0];
    let have = 0;
    for (let edge = from; edge < to; edge++) have += present[network.edgeClass[edge] ?? 0] ?? 0;
    if (have > (network.need[slot] ?? 0)) continue;
    for (let edge = from; edge < to; edge++) tight[network.edgeClass[edge] ?? 0] = 1;
  }
  state.steps.left -= network.edgeClass.length + present.length;
  for (const own of network.classes) {
    if ((chosen[own] ?? 0) > 0 && tight[own] === 0 && !mandatory.includes(own)) return false;
  }
  return tight[added] === 1;
};

/**
 * Whether the signers so far (`base` plus the chosen people) already satisfy another alternative but not this
 * one, so that no larger set can be minimal. A set that satisfies both alternatives is checked later, in
 * `emit`.
 */
const satisfiesOther = (state: State): boolean => {
  const { steps } = state;
  const { classes } = state.search;
  if (classes.alternatives.length === 1) return false;
  const counts = withBase(state);
  const holds = classes.alternatives.some(
    (other) =>
      other !== state.alternative && typeof findInAlternative(classes, other, counts, steps) !== 'string',
  );
  return holds && findInAlternative(classes, state.alternative, counts, steps) === 'none';
};

/**
 * Returns the chosen people plus everyone included from the start (`base`), even those who are excluded only
 * by this alternative's `notTogether` pairs.
 */
const withBase = ({ search, chosen, steps }: State): Counts => {
  const counts = search.base.slice();
  for (let own = 0; own < counts.length; own++) counts[own] = (counts[own] ?? 0) + (chosen[own] ?? 0);
  steps.left -= counts.length;
  return counts;
};

const emit = (state: State): void => {
  const vector = toVector(state.chosen);
  const key = vector.join(' ');
  if (state.found.has(key)) return;
  state.steps.left -= vector.length + state.chosen.length;
  if (!isMinimal(state)) return;
  state.found.set(key, vector);
  state.sizes.push(state.chosen.reduce((sum, count) => sum + count, 0));
  state.count += 1;
};

/** Whether the chosen set is minimal: removing any chosen person leaves every alternative unsatisfied. */
const isMinimal = (state: State): boolean => {
  const { steps } = state;
  const { classes } = state.search;
  const counts = withBase(state);
  for (const alternative of classes.alternatives) {
    const isOwn = alternative === state.alternative;
    // If each chosen person had to supply one more required signature (`isPlain`) and nobody counts twice,
    // the signer set is already minimal for the alternative that it was built for.
    if (isOwn && state.isPlain && alternative.distinct) continue;
    // The chosen signer set rarely satisfies a second alternative, so checking the whole set once usually
    // saves checking it again with each person removed.
    if (!isOwn && findInAlternative(classes, alternative, counts, steps) === 'none') continue;
    for (let own = 0; own < counts.length; own++) {
      if (state.chosen[own] === 0) continue;
      counts[own] = (counts[own] ?? 0) - 1;
      const without = findInAlternative(classes, alternative, counts, steps);
      counts[own] = (counts[own] ?? 0) + 1;
      // If the step budget ran out, the signer set is not proven minimal, so it is dropped and the result is
      // marked as incomplete.
      if (without === 'unknown') state.cut = 'steps';
      if (without !== 'none') return false;
    }
  }
  return true;
};
