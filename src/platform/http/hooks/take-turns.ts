import type { FastifyRequest } from 'fastify';
import { callerKey } from '../auth.ts';

/** Starting a small request takes about a millisecond. */
export const startsPerTurn = 4;

type Line = { started: number; readonly waiting: (() => void)[] };

/**
 * Returns a hook that starts only a few of one client's requests in each turn of the event loop. Another client's
 * request needs several turns, and would otherwise wait for a whole burst in each of them.
 */
export const takeTurns = (): ((request: Pick<FastifyRequest, 'principal' | 'ip'>) => Promise<void>) => {
  const lines = new Map<string, Line>();

  const nextTurn = (): void => {
    for (const [client, line] of lines) {
      const starting = line.waiting.splice(0, startsPerTurn);
      line.started = starting.length;
      if (starting.length === 0) lines.delete(client);
      for (const start of starting) start();
    }

    if (lines.size > 0) setImmediate(nextTurn);
  };

  return async ({ principal, ip }) => {
    if (lines.size === 0) setImmediate(nextTurn);

    const client = principal ? callerKey(principal) : ip;
    const line = lines.get(client) ?? { started: 0, waiting: [] };
    lines.set(client, line);

    if (line.started++ >= startsPerTurn) await new Promise<void>((start) => line.waiting.push(start));
  };
};
