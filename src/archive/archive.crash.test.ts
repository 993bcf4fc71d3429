import { describe, expect, it } from 'vitest';
import { crashSeed, failpoints, killedRun } from '../../test/crash/archive-crash.ts';

describe('killed at any named point, with failing calls and orders that change meanwhile', () => {
  // Each test has its own database and lake and mostly waits for disk I/O, so five run concurrently.
  it.concurrent.each(Array.from({ length: 1_000 }, (_, seed) => seed))(
    'seed %i: never in neither place, never twice, never without a receipt, never when changed',
    (seed) => crashSeed(seed),
  );

  it.each(failpoints.flatMap((point) => [1, 2, 3].map((nth) => ({ point, nth }))))(
    'a process killed with SIGKILL $point, time $nth',
    async ({ point, nth }) => {
      expect(await killedRun({ point, nth, seed: 3 + nth })).toEqual({ killed: true });
    },
  );
});
