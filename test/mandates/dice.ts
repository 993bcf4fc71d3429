/**
 * A seeded source of random choices, and the themes, people and signing powers that generated scenarios
 * (stories) use.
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
 * Each scenario has a theme, which makes some mandate features frequent in it. If all features were frequent,
 * no order would have a quorum.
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
