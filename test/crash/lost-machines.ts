import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { type Desk, type DeskOptions, openDesk } from '../services/builders/desk.ts';
import { testDatabase } from '../services/servers/postgres.ts';
import { startTcpProxy, type TcpProxy } from '../services/servers/tcp-proxy.ts';
import { callbackUrl, decidable } from './decidable-orders.ts';
import type { Ends } from './invariants.ts';

/**
 * Opens a desk that reaches PostgreSQL through a proxy that can be cut. The test's own `db` bypasses the
 * proxy.
 */
export const openProxiedDesk = async (
  options: DeskOptions = {},
): Promise<{ desk: Desk; proxy: TcpProxy }> => {
  const database = await testDatabase();
  const proxy = await startTcpProxy(database.url);
  const drop = async (): Promise<void> => {
    await proxy.close();
    await database.drop();
  };
  const desk = await openDesk({ ...options, database: { ...database, url: proxy.url, drop } });
  return { desk, proxy };
};

export type Load = {
  /** The times at which orders were accepted, from `performance.now()`. */
  readonly taken: number[];
  /** Number of responses by HTTP status. */
  readonly statuses: Map<number, number>;
  /** Stops the clients after their in-flight orders are accepted. */
  readonly stop: () => Promise<void>;
};

/**
 * Starts clients that place orders continuously, retrying a 503 or 409 with the same `Idempotency-Key`. Adds
 * each order's outcome to `expected`.
 */
export const placeSteadily = (
  desk: Pick<Desk, 'call'>,
  clients: number,
  expected: Map<string, Ends>,
  { pauseMs = 20 } = {},
): Load => {
  const taken: number[] = [];
  const statuses = new Map<number, number>();
  let stopping = false;
  let next = 0;
  const client = async (): Promise<void> => {
    while (!stopping) {
      const index = next++;
      const chosen = decidable[index % decidable.length] ?? expect.unreachable();
      const body = { ...chosen.request, ...(index % 3 === 0 ? { callbackUrl } : {}) };
      const headers = { 'idempotency-key': randomUUID() };
      for (;;) {
        const answer = await desk.call('POST', '/v1/orders', { body, headers });
        statuses.set(answer.status, (statuses.get(answer.status) ?? 0) + 1);
        if (answer.status === 201) {
          const { verdict, failureReason = null } = chosen.ends;
          expected.set(answer.body.orderKey, { verdict, failureReason });
          taken.push(performance.now());
          break;
        }
        if (answer.status !== 503 && answer.status !== 409)
          throw new Error(`expected 201, 409 or 503, found ${answer.status}: ${answer.text}`);
        await sleep(250);
      }
      await sleep(pauseMs);
    }
  };
  const all = Promise.all(Array.from({ length: clients }, client));
  all.catch(() => {});
  return {
    taken,
    statuses,
    stop: async () => {
      stopping = true;
      await all;
    },
  };
};
