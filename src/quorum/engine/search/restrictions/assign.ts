import type { Budget } from '../../eligibility/weights.ts';
import type { Plan, Plans, Seat, Slot } from './plans.ts';
import { type Capacity, isTaken, release, type TakenSeats, take } from './taken-seats.ts';

/** Assigns people to the slots of one plan, by backtracking. A matching rules out hopeless branches first. */

export type Assignment = { readonly seats: readonly Seat[]; readonly apart: Plan['apart'] };

export type Assigning = {
  readonly plans: Plans;
  readonly budget: Budget;
  /** The people who may fill a slot; everybody if undefined. */
  readonly among: ReadonlySet<string> | undefined;
  /** Whether a seat that depends on this power of attorney or company may be used. */
  readonly admits: (owner: string) => boolean;
  /** People to try before the others. */
  readonly first?: ReadonlySet<string> | undefined;
};

const IN_PERSON: Capacity = [];

const freeSeats = (
  { among, admits, first, budget }: Assigning,
  { pool, isShared, capacity = IN_PERSON }: Slot,
  taken: TakenSeats,
): Seat[] => {
  const listed =
    among && among.size < pool.seats.length
      ? [...among].flatMap((person) => pool.byPerson.get(person) ?? [])
      : pool.seats;
  budget.left -= 4 + listed.length;

  const free = listed.filter(
    ({ person, owners, occupies }) =>
      (among?.has(person) ?? true) &&
      owners.every(admits) &&
      !capacity.some(({ company }) => company === person) &&
      (isShared || !isTaken(taken, occupies, capacity)),
  );
  return first ? free.sort((a, b) => Number(first.has(b.person)) - Number(first.has(a.person))) : free;
};

const valueIn = ({ byWeight }: Slot, { weight }: Seat): number => (byWeight ? weight : 1);

/**
 * Gives each required signature a different grant, by augmenting paths. Returns the seats chosen for the first slot,
 * or undefined if there is no such matching, and hence no assignment.
 */
const matchGrants = (slots: readonly Slot[], seats: readonly Seat[][]): Set<Seat> | undefined => {
  const matched = new Map<string | undefined, { slot: number; seat: Seat }>();
  const place = (slot: number, tried: Set<number>): boolean => {
    tried.add(slot);
    const own = seats[slot] ?? [];
    const seat =
      own.find(({ occupies }) => !matched.has(occupies.at(-1))) ??
      own.find(({ occupies }) => {
        const holder = matched.get(occupies.at(-1))?.slot ?? slot;
        return !tried.has(holder) && place(holder, tried);
      });
    if (seat) matched.set(seat.occupies.at(-1), { slot, seat });
    return seat !== undefined;
  };

  for (const [index, slot] of slots.entries()) {
    const total = (seats[index] ?? []).reduce((sum, seat) => sum + valueIn(slot, seat), 0);
    if (total < slot.need) return undefined;
    if (slot.byWeight || slot.isShared || slot.capacity) continue;
    for (let count = 0; count < slot.need; count++) if (!place(index, new Set())) return undefined;
  }
  return new Set([...matched.values()].flatMap(({ slot, seat }) => (slot === 0 ? [seat] : [])));
};

/** Returns the seats for the first slot in the order to try them, or none if the slots cannot all be filled. */
const seatsToTry = (assigning: Assigning, slots: readonly Slot[], taken: TakenSeats): Seat[] => {
  const seats = slots.map((slot) => freeSeats(assigning, slot, taken));
  const [own = []] = seats;
  const matched = matchGrants(slots, seats);
  if (!matched) return [];

  // With the largest weights first, no chosen signer is superfluous.
  return slots[0]?.byWeight
    ? own.filter(({ weight }) => weight > 0).sort((a, b) => b.weight - a.weight)
    : [...matched, ...own.filter((seat) => !matched.has(seat))];
};

/**
 * Returns the `Capacity` of a signature that counts for the requirement `slot`. If the requirement lets one person sign
 * twice (`sharesSigners`), it adds an entry that distinguishes "in her own name" from "for her holding company".
 * @param company the company that the person represents in that requirement; omitted if they count in their own name
 */
const capacityIn = (slot: Slot, company?: string): Capacity => {
  const { capacity = IN_PERSON, sharesSigners } = slot;
  return sharesSigners ? [...capacity, { slot, company }] : capacity;
};

/**
 * A company chosen as a signer needs people to sign for it. Returns one copy of the plan `next` for each way in which
 * `company` may sign, extended with the signers that it then requires, such as two of its directors.
 */
const withSignersOf = (plans: Plans, slot: Slot, company: string, next: Plan): Plan[] => {
  const capacity = capacityIn(slot, company);

  return plans.ofPermissions(company).map((own) => ({
    slots: [...next.slots, ...own.slots.map((one) => (capacity.length > 0 ? { ...one, capacity } : one))],
    apart: [...next.apart, ...own.apart],
  }));
};

/**
 * Calls `then` with each assignment of people to a plan's slots, until it returns true or the budget runs out.
 * A company fills its seat through one of its own permissions. Returns whether `then` returned true.
 */
export const assign = (assigning: Assigning, plan: Plan, then: (found: Assignment) => boolean): boolean => {
  const { plans, budget } = assigning;
  const taken: TakenSeats = new Map();
  const chosen: Seat[] = [];

  const fillSlots = (slots: readonly Slot[], apart: Plan['apart']): boolean => {
    const [slot, ...rest] = slots;
    if (!slot) return then({ seats: [...chosen], apart });

    const seats = seatsToTry(assigning, slots, taken);
    const occupied: TakenSeats = slot.isShared ? new Map() : taken;
    const capacity = capacityIn(slot);
    const total = seats.reduce((sum, seat) => sum + valueIn(slot, seat), 0);

    const choose = (from: number, missing: number, available: number, next: Plan): boolean => {
      if (missing <= 0) return fillSlots(next.slots, next.apart);

      let left = available;
      for (let index = from; left >= missing && budget.left > 0; index++) {
        const seat = seats[index] as Seat;
        const value = valueIn(slot, seat);
        left -= value;
        budget.left -= 1;
        if (isTaken(occupied, seat.occupies, capacity)) continue;

        const continuations = seat.isCompany ? withSignersOf(plans, slot, seat.person, next) : [next];
        take(occupied, seat.occupies, capacity);
        chosen.push(seat);
        const isDone = continuations.some((after) => choose(index + 1, missing - value, left, after));
        chosen.pop();
        release(occupied, seat.occupies);
        if (isDone) return true;
      }
      return false;
    };
    return choose(0, slot.need, total, { slots: rest, apart });
  };

  // Weights come last: the matching does not cover them, so they should find the other slots filled.
  return fillSlots(
    plan.slots.toSorted((a, b) => Number(a.byWeight) - Number(b.byWeight)),
    plan.apart,
  );
};
