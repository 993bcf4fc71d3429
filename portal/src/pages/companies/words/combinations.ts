// States signer combinations as rules, such as "dois entre A, B e C".

import { and, combinationWords } from '../../../../../src/shared/wording/mandates.ts';

type People = readonly string[];

const or = new Intl.ListFormat('pt-BR', { type: 'disjunction' });
const numbers = ['', 'um', 'dois', 'três', 'quatro', 'cinco', 'seis', 'sete', 'oito', 'nove', 'dez'];

/** Fewer combinations than this read better as a list. */
const minSummarised = 3;

const keyOf = (people: People): string => JSON.stringify(people.toSorted());

/** Groups the people who can take each other's place in every combination. */
const poolsOf = (sets: readonly People[]): string[][] => {
  const known = new Set(sets.map(keyOf));
  const maySwap = (one: string, other: string): boolean =>
    sets.every((set) =>
      known.has(keyOf(set.map((name) => (name === one ? other : name === other ? one : name)))),
    );

  const pools: string[][] = [];
  for (const name of new Set(sets.flat())) {
    const pool = pools.find(([first = '']) => maySwap(first, name));
    if (pool) pool.push(name);
    else pools.push([name]);
  }
  return pools;
};

const seatsWords = (seats: readonly { pool: People; count: number }[]): string => {
  const [only, another] = seats;
  if (only?.count === 1 && !another) return `${or.format(only.pool)}, isoladamente`;

  const always = seats.flatMap(({ pool, count }) => (count === pool.length ? pool : []));
  const chosen = seats
    .filter(({ pool, count }) => count < pool.length)
    .map(({ pool, count }) => `${numbers[count] ?? count} entre ${and.format(pool)}`);
  return [...(always.length > 0 ? [and.format(always)] : []), ...chosen].join(', com ');
};

/** Returns lines that stand for exactly the given combinations, each with how many of them it covers. */
export const combinationLines = (sets: readonly People[]): { text: string; covers: number }[] => {
  const listed = (people: People) => ({ text: combinationWords(people), covers: 1 });
  const hasNamesakes =
    new Set(sets.map(keyOf)).size < sets.length || sets.some((set) => new Set(set).size < set.length);
  if (hasNamesakes) return sets.map(listed);

  const pools = poolsOf(sets);
  const seatsOf = (set: People) =>
    pools
      .map((pool) => ({ pool, count: pool.filter((name) => set.includes(name)).length }))
      .filter(({ count }) => count > 0);
  return [...Map.groupBy(sets, (set) => seatsWords(seatsOf(set)))].flatMap(([text, same]) =>
    same.length < minSummarised ? same.map(listed) : [{ text, covers: same.length }],
  );
};
