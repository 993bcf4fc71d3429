import type { Db } from '../../platform/postgres/pool.ts';

/** Schedules a recheck of an order against its source at `at`. An earlier scheduled time is kept. */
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
 * The recheck mark that a check saw before reading the source. A later change replaces the mark, so its recheck is
 * not lost.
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

/** Postpones a recheck because the source is down, and records that its change has been seen. */
export const retryRecheck = async (db: Db, { orderKey, markedAt }: Seen): Promise<void> => {
  await db.query(
    `INSERT INTO reconferencias (envelope_id) VALUES ($1)
     ON CONFLICT (envelope_id) DO UPDATE SET mudou = false WHERE reconferencias.marcada_em = $2`,
    [orderKey, markedAt],
  );
  await postponeRecheck(db, orderKey);
};
