import { expect, it } from 'vitest';
import { startsPerTurn, takeTurns } from './take-turns.ts';

it("starts another client's request before the rest of a burst, and the whole burst in order", async () => {
  const awaitTurn = takeTurns();
  const started: (number | string)[] = [];
  const send = (ip: string, name: number | string) =>
    awaitTurn({ ip, principal: undefined }).then(() => started.push(name));
  const burst = [...Array(64).keys()];

  await Promise.all([...burst.map((index) => send('greedy', index)), send('modest', 'read')]);

  expect(started).toEqual(burst.toSpliced(startsPerTurn, 0, 'read'));
});
