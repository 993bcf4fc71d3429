import type { Db, Tx } from '../../platform/postgres/pool.ts';
import type { OrderAttempt } from './orders.ts';

/**
 * Schedules a recheck of an order against the current signing powers, at `at`. If a recheck is already
 * scheduled earlier, that time is kept.
 */
export const scheduleRecheck = async (db: Db, orderKey: string, at: Date): Promise<void> => {
  await db.query(
    `INSERT INTO reconferencias (envelope_id, tentar_em) VALUES ($1, $2)
     ON CONFLICT (envelope_id) DO UPDATE SET tentar_em = least(reconferencias.tentar_em, excluded.tentar_em)`,
    [orderKey, at],
  );
};

/** Postpones a recheck with exponential backoff, up to one minute. */
export const postponeRecheck = async (db: Db, orderKey: string): Promise<void> => {
  await db.query(
    `UPDATE reconferencias SET tentativas = tentativas + 1,
       tentar_em = now() + make_interval(secs => least(60, 2 ^ least(tentativas, 6))) WHERE envelope_id = $1`,
    [orderKey],
  );
};

/**
 * The timestamp of the order's pending recheck (`markedAt`), as read before the signing powers were fetched.
 * A later change replaces the timestamp, so the recheck for that change is not lost.
 */
type Seen = { orderKey: string; markedAt: string | null };

/** Ends the recheck of an order. */
export const finishRecheck = async (db: Db, { orderKey, markedAt }: Seen): Promise<void> => {
  if (markedAt === null) return;
  await db.query('DELETE FROM reconferencias WHERE envelope_id = $1 AND marcada_em = $2', [
    orderKey,
    markedAt,
  ]);
};

/**
 * Postpones a recheck because a partner is down, and clears the order's unprocessed-change flag unless a
 * newer change has arrived.
 */
export const retryRecheck = async (db: Db, { orderKey, markedAt }: Seen): Promise<void> => {
  await db.query(
    `INSERT INTO reconferencias (envelope_id) VALUES ($1)
     ON CONFLICT (envelope_id) DO UPDATE SET mudou = false WHERE reconferencias.marcada_em = $2`,
    [orderKey, markedAt],
  );
  await postponeRecheck(db, orderKey);
};

/** When a worker takes over a check, in case the request that needs it has died. */
export const takeoverTime = (): Date => new Date(Date.now() + 10_000);

/** Makes a check in progress of a locked order start again, and queues another. */
export const requireRecheck = async (tx: Tx, orderKey: string): Promise<void> => {
  await tx.query('UPDATE envelopes SET conferencias = conferencias + 1 WHERE envelope_id = $1', [orderKey]);
  await scheduleRecheck(tx, orderKey, takeoverTime());
};

/** Leases, for one minute, the next orders whose recheck is due. If the process dies, they become due again. */
export const claimRechecks = async (db: Db, limit: number): Promise<string[]> => {
  const { rows } = await db.query<{ orderKey: string }>(
    `UPDATE reconferencias SET tentar_em = now() + interval '1 minute' WHERE envelope_id = ANY (ARRAY(
       SELECT envelope_id FROM reconferencias WHERE tentar_em <= now() ORDER BY posicao LIMIT $1 FOR UPDATE SKIP LOCKED))
     RETURNING envelope_id AS "orderKey"`,
    [limit],
  );
  return rows.map(({ orderKey }) => orderKey);
};

/**
 * Postpones the recheck of an undecided order, and returns the order if it needs another attempt to decide it. A
 * waiting order gets two, because an attempt that began before the change can still write its result and invalidate
 * the first. Any other order stays queued until it is decided.
 */
export const postponeUndecided = async (tx: Tx, orderKey: string): Promise<OrderAttempt | undefined> => {
  const {
    rows: [waiting],
  } = await tx.query<{ attempt: number; isDone: boolean }>(
    `SELECT e.tentativas AS attempt, r.tentativas >= 2 AND e.data_atualizacao > r.marcada_em AS "isDone"
     FROM reconferencias r JOIN order_states e USING (envelope_id)
     WHERE envelope_id = $1 AND e.wait_reason IS NOT NULL AND e.decidido_em IS NULL FOR UPDATE OF r`,
    [orderKey],
  );
  if (waiting?.isDone) {
    await tx.query('DELETE FROM reconferencias WHERE envelope_id = $1', [orderKey]);
    return undefined;
  }

  await tx.query(
    `UPDATE reconferencias SET tentativas = tentativas + 1,
       tentar_em = now() + make_interval(secs => least(60, 1 + tentativas / 5)) WHERE envelope_id = $1`,
    [orderKey],
  );
  return waiting && { orderKey, attempt: waiting.attempt };
};
