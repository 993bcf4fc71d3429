import { groupBy } from '../../../../shared/group-by.ts';
import { MASK_PEOPLE } from '../bitmask/bits.ts';
import { smallestHittingSet } from '../bitmask/hitting-set.ts';
import { MAX_OPTIONS } from '../findings.ts';
import type { Found } from '../permissions/search.ts';
import { eachCoalition, findCoalition, shrinkCoalition } from './coalitions.ts';
import type { Condition, Plan, Plans } from './plans.ts';

/** Lists the coalitions of a case whose permissions and restrictions must be checked separately. */

export type Listing = {
  readonly plans: Plans;
  readonly permissions: Condition;
  readonly restrictions: readonly Condition[];
  readonly people: readonly string[];
  readonly companies: readonly string[];
  readonly signed: readonly string[] | undefined;
  readonly limit: number;
};

type Conditions = Pick<Listing, 'plans' | 'permissions' | 'restrictions' | 'companies'>;

/** Step budgets. They limit only the lists of a decision, since its verdict is found before. */
const STEPS = { coalitions: 400_000, shrinking: 400_000, indispensable: 400_000, absences: 2_000_000 };

/** Orders sets of people by size, then by ids. */
const compareSets = (a: readonly string[], b: readonly string[]): number => {
  const at = a.findIndex((id, index) => id !== b[index]);
  return a.length - b.length || (at < 0 ? 0 : (a[at] ?? '') < (b[at] ?? '') ? -1 : 1);
};

/** Returns the sets that contain no other, in order. Each set must be sorted. */
const minimalSets = (sets: readonly string[][]): string[][] => {
  const minimal: string[][] = [];
  const smallerByFirst = new Map<string | undefined, string[][]>();
  const distinct = [...new Map(sets.map((set) => [JSON.stringify(set), set])).values()].sort(compareSets);

  for (const ofSize of groupBy(distinct, ({ length }) => length).values()) {
    const kept = ofSize.filter((set) =>
      set.every((id) => !smallerByFirst.get(id)?.some((other) => other.every((one) => set.includes(one)))),
    );
    for (const [first, same] of groupBy(kept, ([id]) => id))
      smallerByFirst.set(first, [...(smallerByFirst.get(first) ?? []), ...same]);
    for (const set of kept) minimal.push(set);
  }
  return minimal;
};

/** Collects sets for each permission with its own share of the budget, so that a large one cannot hide the others. */
const collect = (
  { plans, permissions, restrictions, companies }: Conditions,
  first?: ReadonlySet<string>,
) => {
  const sets: string[][] = [];
  const satisfied = new Set<Plan>();
  let left = STEPS.coalitions;
  let isWhole = true;

  for (const [index, plan] of permissions.entries()) {
    const share = Math.ceil(left / (permissions.length - index));
    const budget = { left: share };
    eachCoalition(
      { plans, budget, among: undefined, admits: () => true, first },
      [[plan], ...restrictions],
      (people) => {
        budget.left -= people.size;
        satisfied.add(plan);
        sets.push([...people].filter((id) => !companies.includes(id)).sort());
        return false;
      },
    );
    isWhole &&= budget.left > 0;
    left -= share - Math.max(0, budget.left);
  }
  return { sets, satisfied, isWhole };
};

/** Returns the first coalition in list order, or the `known` one if there are too many to list. */
export const firstListed = (conditions: Conditions, known: readonly string[]): readonly string[] => {
  const { sets, isWhole } = collect(conditions);
  return (isWhole && sets.sort(compareSets)[0]) || known;
};

/** After a cut, a set may contain a coalition that was never reached, so each one shown is checked on its own. */
const provenMinimal = (
  { plans, permissions, restrictions, companies }: Listing,
  sets: readonly string[][],
  { limit, kept }: { limit: number; kept?: ReadonlySet<string> },
): string[][] => {
  const budget = { left: STEPS.shrinking };
  const proven: string[][] = [];
  for (const set of sets.slice(0, limit)) {
    const shrunk = shrinkCoalition({ plans, budget }, [permissions, ...restrictions], new Set(set), {
      companies,
      kept,
    });
    if (budget.left <= 0 && proven.length > 0) break;
    proven.push(shrunk);
  }
  return minimalSets(proven);
};

/** Returns the fewest absences that leave none of the sets whole, or else a lower bound. */
const fewestAbsences = (sets: readonly string[][]): { fewest: number; isExact: boolean } => {
  const people = [...new Set(sets.flat())];
  if (people.length <= MASK_PEOPLE) {
    const masks = sets.map((set) => set.reduce((mask, id) => mask | (1 << people.indexOf(id)), 0));
    const fewest = smallestHittingSet(masks, STEPS.absences);
    if (fewest !== undefined) return { fewest, isExact: true };
  }

  // Sets without a common person each need an absence of their own. That many are enough if, in each of them, the
  // person who is in the most sets breaks all the others too.
  const uses = groupBy(sets.flat(), (id) => id);
  const used = new Set<string>();
  const absent = new Set<string | undefined>();
  const overlap = (set: readonly string[]) => set.reduce((sum, id) => sum + (uses.get(id)?.length ?? 0), 0);
  const byOverlap = sets.map((set) => ({ set, shared: overlap(set) })).sort((a, b) => a.shared - b.shared);
  for (const { set } of byOverlap) {
    if (set.some((id) => used.has(id))) continue;
    for (const id of set) used.add(id);
    absent.add(set.toSorted((a, b) => (uses.get(b)?.length ?? 0) - (uses.get(a)?.length ?? 0))[0]);
  }
  return { fewest: absent.size, isExact: sets.every((set) => set.some((id) => absent.has(id))) };
};

const completionsOf = (sets: readonly string[][], signed: ReadonlySet<string>): string[][] =>
  minimalSets(sets.map((set) => set.filter((id) => !signed.has(id)))).slice(0, MAX_OPTIONS);

/** Finds who completes the signatures if the list of coalitions was cut, by searching again with the signers first. */
const searchCompletions = (listing: Listing, signed: ReadonlySet<string>, known: string[][]): string[][] => {
  const nearest = completionsOf([...known, ...collect(listing, signed).sets], signed);
  const sets = nearest.map((added) => [...signed, ...added]);
  return completionsOf(provenMinimal(listing, sets, { limit: MAX_OPTIONS, kept: signed }), signed);
};

const isIndispensable = (listing: Listing, person: string, budget: { left: number }): boolean => {
  const { plans, permissions, restrictions, people, companies } = listing;
  const among = new Set([...people.filter((id) => id !== person), ...companies]);
  return !findCoalition({ plans, budget, among }, [permissions, ...restrictions]) && budget.left > 0;
};

/**
 * Lists the coalitions of a case that has at least one.
 * @param known that coalition
 * @param isSufficient whether those who signed contain a coalition
 * @returns the fields of the decision, and the permissions that the search saw satisfied
 */
export const listCoalitions = (
  listing: Listing,
  known: string[],
  isSufficient: boolean,
): Omit<Found, 'answer' | 'examine'> & { satisfied: ReadonlySet<Plan> } => {
  const { limit, signed } = listing;
  const { sets, satisfied, isWhole } = collect(listing);
  const found = minimalSets([known, ...sets]);
  const minimal = isWhole ? found : provenMinimal(listing, found, { limit });

  const budget = { left: STEPS.indispensable };
  const indispensable = (minimal[0] ?? [])
    .filter((person) => found.every((set) => set.includes(person)))
    .filter((person) => isWhole || isIndispensable(listing, person, budget));
  const absences = indispensable.length > 0 ? { fewest: 1, isExact: true } : fewestAbsences(found);

  const complete = (signers: ReadonlySet<string>): string[][] =>
    isWhole ? completionsOf(found, signers) : searchCompletions(listing, signers, minimal);
  const isInexact = {
    coalitions: !isWhole,
    indispensable: budget.left <= 0,
    toleratedAbsences: !absences.isExact || (!isWhole && indispensable.length === 0),
    signed: !isWhole && signed !== undefined && !isSufficient,
  };
  return {
    coalitions: { total: minimal.length, totalExact: isWhole, minimal: minimal.slice(0, limit) },
    indispensable,
    toleratedAbsences: absences.fewest - 1,
    signed: signed && {
      sufficient: isSufficient,
      completions: isSufficient ? [] : complete(new Set(signed)),
    },
    inexact: (['coalitions', 'indispensable', 'toleratedAbsences', 'signed'] as const).filter(
      (one) => isInexact[one],
    ),
    satisfied,
  };
};
