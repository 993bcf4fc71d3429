import type { Db } from '../../platform/postgres/pool.ts';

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
