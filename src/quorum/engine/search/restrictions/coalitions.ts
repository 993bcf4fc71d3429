import type { Budget } from '../../eligibility/weights.ts';
import { type Assigning, type Assignment, assign } from './assign.ts';
import type { Condition, Plan, Plans } from './plans.ts';

/**
 * Finds sets of people that satisfy several conditions, each by an assignment of its own. A seat that is filled under
 * a power of attorney, or by a company, adds the restrictions of that instrument or company as further conditions.
 */

export type Searching = Omit<Assigning, 'admits'>;

/** The people who fill the seats so far, and what their seats depend on. */
type Signers = { people: ReadonlySet<string>; owners: ReadonlySet<string>; apart: Plan['apart'] };

const NOBODY: Signers = { people: new Set(), owners: new Set(), apart: [] };

const joined = ({ people, owners, apart }: Signers, added: Assignment): Signers => ({
  people: new Set([...people, ...added.seats.map(({ person }) => person)]),
  owners: new Set([...owners, ...added.seats.flatMap((seat) => seat.owners)]),
  apart: added.apart.length === 0 ? apart : [...apart, ...added.apart],
});

const breaksPair = ({ people, apart }: Signers): boolean =>
  apart.some((set) => set.every((person) => people.has(person)));

/**
 * Calls `then` with sets that satisfy the conditions, until it returns true or the budget runs out. Every minimal
 * set is among them; some come twice, and some are not minimal. The sets include the companies that fill a seat.
 */
export const eachCoalition = (
  assigning: Assigning,
  conditions: readonly Condition[],
  then: (people: ReadonlySet<string>) => boolean,
): boolean => {
  const { plans, budget } = assigning;

  const isMetAlready = (condition: Condition, { people, owners }: Signers): boolean => {
    const admits = (owner: string): boolean => owners.has(owner) || plans.conditionsOf(owner).length === 0;
    const own = { plans, budget, among: people, admits };
    return condition.some(
      (plan) => plan.apart.length === 0 && assign(own, plan, ({ apart }) => apart.length === 0),
    );
  };

  const satisfy = ([condition, ...rest]: readonly Condition[], signers: Signers): boolean => {
    budget.left -= 1 + (signers.apart.length >> 3);
    if (breaksPair(signers)) return false;
    if (!condition) return then(signers.people);
    if (signers !== NOBODY && isMetAlready(condition, signers)) return satisfy(rest, signers);

    return condition.some((plan) =>
      assign(assigning, plan, (assignment) => {
        const more = joined(signers, assignment);
        const added = [...more.owners].slice(signers.owners.size).flatMap(plans.conditionsOf);
        return satisfy([...rest, ...added], more);
      }),
    );
  };
  return satisfy(conditions, NOBODY);
};

/**
 * Returns one set that satisfies the conditions, or undefined if there is none or the budget ran out.
 *
 * Each condition is checked once. If the available people cannot meet a restriction of a power of attorney, its
 * holders are set aside and the check starts again. Only `notTogether` pairs need the full search.
 */
export const findCoalition = (
  searching: Searching,
  conditions: readonly Condition[],
): ReadonlySet<string> | undefined => {
  const setAside = new Set<string>();
  const assigning = { ...searching, admits: (owner: string) => !setAside.has(owner) };
  const failed = new Set<Plan>();
  let signers = NOBODY;

  const meet = (condition: Condition): boolean =>
    condition.some((plan) => {
      if (failed.has(plan)) return false;
      const isMet = assign(assigning, plan, (assignment) => {
        signers = joined(signers, assignment);
        return true;
      });
      if (!isMet) failed.add(plan);
      return isMet;
    });

  const findUnmetOwner = (): string | undefined => {
    for (let checked = 0; checked < signers.owners.size; checked++) {
      const owner = [...signers.owners][checked];
      if (!searching.plans.conditionsOf(owner).every(meet)) return owner;
    }
    return undefined;
  };

  while (searching.budget.left > 0) {
    signers = NOBODY;
    if (!conditions.every(meet)) return undefined;

    const unmet = findUnmetOwner();
    if (unmet !== undefined) setAside.add(unmet);
    else if (!breaksPair(signers)) return signers.people;
    else break;
  }

  let found: ReadonlySet<string> | undefined;
  eachCoalition(assigning, conditions, (people) => {
    found = people;
    return true;
  });
  return found;
};

/** Removes people from a coalition for as long as it remains one. `kept` are removed last. */
export const shrinkCoalition = (
  { plans, budget }: { plans: Plans; budget: Budget },
  conditions: readonly Condition[],
  coalition: ReadonlySet<string>,
  { companies, kept }: { companies: readonly string[]; kept?: ReadonlySet<string> | undefined },
): string[] => {
  const among = new Set([...coalition, ...companies]);
  const people = [...coalition].filter((id) => !companies.includes(id)).sort();
  const removable = people.toReversed().sort((a, b) => Number(kept?.has(a) ?? 0) - Number(kept?.has(b) ?? 0));
  for (const person of removable) {
    among.delete(person);
    if (!findCoalition({ plans, budget, among }, conditions)) among.add(person);
  }
  return people.filter((person) => among.has(person));
};
