/**
 * The reference model of a limit per period and a dated death, written from "Limits per period" and "Deaths" in
 * docs/reference/signing-rules.md. Attorney N, his sub-delegate S and director D each sign alone. N gets a monthly
 * limit at one step, and may die. Time is measured in steps, which all fall on one day.
 */
import { diceOf } from './dice.ts';

export const monthlyLimit = 100;

export type Signature = { who: string; at: number };

export type Step =
  | { do: 'place'; amount: number }
  | { do: 'limit' }
  | { do: 'die'; day: 'yesterday' | 'today' }
  | { do: 'withdraw'; order: number }
  | ({ do: 'sign'; order: number } & Signature);

/** `id` is the step that placed the order. It `reserves` the limit while it asks N to sign. */
export type Order = { id: number; amount: number; reserves: boolean; signed?: Signature | undefined };

/** The steps so far, and the orders that have not been withdrawn. */
export type Books = { steps: readonly Step[]; orders: readonly Order[] };

const usesLimit = (signature: Signature | undefined): signature is Signature =>
  signature !== undefined && signature.who !== 'D';

const total = (orders: readonly Order[]): number => orders.reduce((sum, { amount }) => sum + amount, 0);

const isLimited = ({ steps }: Books, at: number): boolean =>
  steps.some((step, index) => step.do === 'limit' && index <= at);

/** A death takes N's power once it is on record, and both N's and S's after its day. */
const isBarredByDeath = ({ steps }: Books, { who, at }: Signature): boolean =>
  steps.some(
    (step, index) => step.do === 'die' && (step.day === 'yesterday' || (who === 'N' && index <= at)),
  );

/** Whether a signature must be rejected or, if it has completed its order, flagged. */
export const isInvalid = (books: Books, order: Order, signature: Signature | undefined): boolean => {
  if (!usesLimit(signature)) return false;

  const { at } = signature;
  const earlier = books.orders.filter(
    ({ id, signed }) => usesLimit(signed) && (signed.at < at || (signed.at === at && id < order.id)),
  );
  const exceeds = isLimited(books, at) && total(earlier) + order.amount > monthlyLimit;
  return exceeds || isBarredByDeath(books, signature);
};

const claimed = (orders: readonly Order[]): number =>
  total(orders.filter(({ reserves, signed }) => reserves || usesLimit(signed)));

/** Whether a signature must count. Where the manual also looks at earlier decisions, neither this nor `isInvalid` holds. */
export const mustCount = (books: Books, order: Order, signature: Signature): boolean => {
  if (signature.who === 'D') return true;
  if (isBarredByDeath(books, signature)) return false;
  if (!isLimited(books, signature.at)) return true;

  const others = books.orders.filter(({ id }) => id !== order.id);
  const isAlive = !books.steps.some((step) => step.do === 'die');
  return isAlive && claimed(others) + order.amount <= monthlyLimit;
};

/** Whether open orders ask N to sign more than his limit has left. */
export const isOverbooked = (books: Books): boolean =>
  isLimited(books, Infinity) &&
  books.orders.some(({ reserves }) => reserves) &&
  claimed(books.orders) > monthlyLimit;

/** Returns a random story. Each order is signed or withdrawn at most once, and half of the reports are late. */
export const storyOf = (seed: number): Step[] => {
  const { pick, odds } = diceOf(seed);
  const limitStep = pick(2, 3, 4);
  const deathStep = odds(0.4) ? pick(8, 9, 10) : undefined;
  const steps: Step[] = [];
  const open = new Set<number>();

  const next = (now: number): Step => {
    if (now === limitStep) return { do: 'limit' };
    if (now === deathStep) return { do: 'die', day: odds(0.6) ? 'yesterday' : 'today' };
    if (now < limitStep || open.size === 0 || odds(0.25)) {
      open.add(now);
      return { do: 'place', amount: pick(20, 30, 40, 60, 60) };
    }

    const order = pick(...open);
    open.delete(order);
    if (odds(0.2)) return { do: 'withdraw', order };
    return {
      do: 'sign',
      order,
      who: pick('N', 'N', 'N', 'S', 'S', 'D'),
      at: pick(now, now, order, order, now - 1),
    };
  };

  while (steps.length < 12) steps.push(next(steps.length));
  return steps;
};
