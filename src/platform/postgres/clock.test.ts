import { afterEach, expect, it, vi } from 'vitest';
import { openDatabaseClock } from './clock.ts';
import type { Db } from './pool.ts';

afterEach(() => void vi.restoreAllMocks());

it.each([
  { skewMs: 0, maxErrorMs: 0 },
  { skewMs: 3_600_000, maxErrorMs: 1 },
  { skewMs: -3_600_000, maxErrorMs: 1 },
])(
  'the time to connect does not shift the clock of a database $skewMs ms ahead',
  async ({ skewMs, maxErrorMs }) => {
    let elapsedMs = 0;
    vi.spyOn(performance, 'now').mockImplementation(() => elapsedMs);
    const serverMs = (): number => performance.timeOrigin + elapsedMs + skewMs;
    const query = async () => {
      const isConnecting = elapsedMs === 0;
      elapsedMs += isConnecting ? 76 : 1;
      const rows = [{ ms: serverMs() }];
      elapsedMs += 1;
      return { rows };
    };

    const clock = await openDatabaseClock({ query } as unknown as Db);
    clock.close();

    expect(Math.abs(clock.now().getTime() - Math.trunc(serverMs()))).toBeLessThanOrEqual(maxErrorMs);
  },
);
