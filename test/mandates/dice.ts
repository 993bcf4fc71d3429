/**
 * A seeded source of random choices for generated scenarios (stories), and what they choose from: people,
 * signing powers, and groups of mandate features to focus on (themes).
 */
import { hash } from 'node:crypto';

export const diceOf = (seed: number) => {
  let throws = 0;
  let keys = 0;
  const next = (): number => Number.parseInt(hash('sha256', `${seed} ${++throws}`).slice(0, 8), 16) / 2 ** 32;
  const odds = (chance: number): boolean => next() < chance;
  return {
    odds,
    key: (): number => ++keys,
    pick: <const T>(...items: T[]): T => items[Math.floor(next() * items.length)] as T,
    maybe: <const T extends object>(chance: number, fields: T) =>
      odds(chance) ? (fields as Writable<T>) : {},
  };
};

type Writable<T> = { -readonly [K in keyof T]: Writable<T[K]> };

/**
 * The groups of mandate features that a generated scenario can focus on. The features of its theme occur
 * often in it; if all features occurred often, no order would have a quorum.
 */
export const themes = [
  'templates',
  'guarantors',
  'needs',
  'clauses',
  'spelling',
  'capital',
  'delegation',
  'holdings',
  'limits',
  'seats',
  'instruments',
  'revocations',
] as const;

export type Dice = ReturnType<typeof diceOf> & {
  often: (theme: (typeof themes)[number], chance?: number) => boolean;
};

export const people = ['A', 'B', 'C', 'D', 'E', 'F'];
export const powers = ['sign_credit_contract', 'sign_guarantee', 'sign_receipt_term'];
