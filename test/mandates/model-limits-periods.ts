/**
 * The reference model of the period in which an order uses a limit, written from "Limits per period" in
 * docs/reference/decision-rules.md and signing-rules.md. Ana has a daily limit, and somebody else can sign instead.
 */
import { diceOf } from './dice.ts';

export const dailyLimit = 100;

/** `order` is the step that placed it. Ana signs at the step `at`, or on paper on the day `on`. */
export type Step =
  | { do: 'place'; amount: number }
  | { do: 'midnight' }
  | { do: 'withdraw' | 'revalidate'; order: number }
  | { do: 'sign'; order: number; at: number }
  | { do: 'paper'; order: number; on: number };

/** `askedOn` is the day of the last decision that asked Ana, and `signedOn` that of her signature if it counts. */
export type Order = {
  amount: number;
  decidedOn?: number;
  askedOn?: number;
  signedOn?: number;
  /** Whether an earlier day's reservation was in force when she signed. */
  wasCovered?: boolean;
};

export const dayOf = (steps: readonly Step[], at: number): number =>
  steps.slice(0, at + 1).filter((step) => step.do === 'midnight').length;

const total = (orders: readonly Order[]): number => orders.reduce((sum, { amount }) => sum + amount, 0);

/** An order is charged to the day of its latest decision. */
export const hasRoom = (others: readonly Order[], day: number, amount: number): boolean =>
  total(others.filter(({ askedOn }) => askedOn === day)) + amount <= dailyLimit;

/** Whether Ana signed more than her limit on a day, apart from what an earlier day's reservation covered. */
export const isExceeded = (orders: readonly Order[], day: number): boolean =>
  total(
    orders.filter(
      ({ signedOn, askedOn, wasCovered }) => signedOn === day && (askedOn === day || !wasCovered),
    ),
  ) > dailyLimit;

/** Returns a random story of three days, in which most signatures are reported on a later day. */
export const storyOf = (seed: number): Step[] => {
  const { pick, odds } = diceOf(seed);
  const midnights = [pick(3, 4, 5), pick(9, 11)];
  const steps: Step[] = [];
  const open = new Set<number>();

  const next = (now: number): Step => {
    if (midnights.includes(now)) return { do: 'midnight' };
    if (now < 3 || open.size === 0 || odds(0.25)) {
      open.add(now);
      return { do: 'place', amount: pick(30, 40, 60, 90) };
    }

    const order = pick(...open);
    if (odds(0.2)) return { do: 'revalidate', order };

    open.delete(order);
    if (odds(0.2)) return { do: 'withdraw', order };
    if (odds(0.5)) return { do: 'paper', order, on: dayOf(steps, now) - pick(0, 1, 1) };
    return { do: 'sign', order, at: pick(order, order, now) };
  };

  while (steps.length < 15) steps.push(next(steps.length));
  return steps;
};
