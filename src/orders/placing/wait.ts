import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { type Db, prepared } from '../../platform/postgres/pool.ts';
import type { Reader } from '../callers.ts';
import type { OrdersDeps } from '../dependencies.ts';
import { fromStatusEnvelope, type WaitReason } from '../model.ts';
import { getOrder } from '../view/find-orders.ts';
import type { OrderView } from '../view/view.ts';

/** Well below the minute after which the server, and most proxies, drop a silent connection. */
const maxWaitSeconds = 30;

export const waitQuery = z.object({
  wait: z.coerce
    .number()
    .min(0)
    .default(0)
    .describe(`Seconds to wait for the decision. More than ${maxWaitSeconds} counts as ${maxWaitSeconds}.`),
});

const isReady = (status: OrderView['status'], waitReason: WaitReason | null | undefined): boolean =>
  status === 'completed' || status === 'failed' || waitReason === 'needs_review';

const progressSql = prepared(
  'orders.progress',
  'SELECT first_status, wait_reason FROM order_states WHERE envelope_id = $1',
);

/** Reads only the order's status, because building the whole order costs many times as much. */
const isPending = async (db: Db, orderKey: string): Promise<boolean> => {
  const { rows } = await db.query<{ first_status: string; wait_reason: WaitReason | null }>(
    progressSql([orderKey]),
  );
  return rows.some((row) => !isReady(fromStatusEnvelope(row.first_status), row.wait_reason));
};

/**
 * Polls a new order until it is decided or needs a review. Returns null if the time runs out first, or the
 * client disconnects. No database connection is held in between.
 */
export const waitForDecision = async (
  deps: OrdersDeps,
  reader: Reader,
  orderKey: string,
  seconds: number,
): Promise<OrderView | null> => {
  const deadline = performance.now() + Math.min(seconds, maxWaitSeconds) * 1_000;

  for (let pauseMs = 40; !reader.signal?.aborted; pauseMs = Math.min(500, pauseMs * 1.5)) {
    const leftMs = deadline - performance.now();
    if (leftMs <= 0) break;
    await sleep(Math.min(pauseMs, leftMs));

    // The order is already stored. An error response would make the client place it again.
    if (await isPending(deps.db, orderKey).catch(() => false)) continue;

    const order = await getOrder(deps, reader, orderKey).catch(() => null);
    if (!order || isReady(order.status, order.waiting?.reason)) return order;
  }
  return null;
};
