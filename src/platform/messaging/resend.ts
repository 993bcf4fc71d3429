import type { Pool } from 'pg';
import type { Jobs } from '../jobs/jobs.ts';
import { retryNow } from '../jobs/retry-now.ts';
import { type Tx, transaction } from '../postgres/pool.ts';
import { recordAudit } from '../security/audit.ts';
import { type Channel, deliveryQueue, deliveryTables, enqueueDelivery } from './outbox.ts';

type Resending = {
  areas: readonly string[] | null;
  target: string;
  /** The message to resend. Default: all pending and dead deliveries. */
  messageId?: string | undefined;
  by: string;
  at: Date;
  requestId: string;
};

type Resent = { messageId: string; channel: Channel; areaId: string | null; wasPending: boolean };

const markResent = async (
  tx: Tx,
  table: string,
  { target, areas, messageId, at }: Resending,
): Promise<Resent[]> => {
  const { rows } = await tx.query<Resent>(
    `UPDATE ${table} e SET status_entrega = 'pendente', reenviada_em = $4
     FROM (
       SELECT mensagem_id, canal, area_id, status_entrega FROM ${table} d JOIN mensagens USING (mensagem_id)
       WHERE destino = $1 AND ($2::text[] IS NULL OR area_id = ANY ($2))
         AND CASE WHEN $3::text IS NULL THEN status_entrega <> 'entregue' ELSE mensagem_id = $3 END
       ORDER BY mensagem_id, canal FOR UPDATE OF d
     ) found
     WHERE (e.mensagem_id, e.canal) = (found.mensagem_id, found.canal)
     RETURNING e.mensagem_id AS "messageId", e.canal AS channel, found.area_id AS "areaId",
       found.status_entrega = 'pendente' AS "wasPending"`,
    [target, areas, messageId ?? null, at],
  );
  return rows;
};

const idOf = ({ messageId, channel }: Pick<Resent, 'messageId' | 'channel'>): string =>
  `${messageId}:${channel}`;

/**
 * Sends one message again, whatever its state, or everything that a receiver has not got yet. Pending
 * deliveries keep their jobs, and so their sequence within an order. Returns the count.
 */
export const resendDeliveries = (
  { db, jobs }: { db: Pool; jobs: Pick<Jobs, 'enqueue'> },
  resending: Resending,
): Promise<number> =>
  transaction(db, async (tx) => {
    const { target, messageId: chosen, by, at, requestId } = resending;
    const deliveries = [
      ...(await markResent(tx, deliveryTables.webhook, resending)),
      ...(await markResent(tx, deliveryTables.area, resending)),
    ];
    if (deliveries.length === 0) return 0;

    const pending = deliveries.flatMap(({ messageId, channel, wasPending }) =>
      wasPending ? [{ messageId, channel }] : [],
    );
    const unfinished = await retryNow(tx, deliveryQueue, pending);

    // A chosen message does not wait behind an earlier one that keeps failing, so it gets a job of its own.
    const underWay = new Set(
      unfinished.filter(({ hasStarted }) => hasStarted || !chosen).map(({ data }) => idOf(data)),
    );
    for (const delivery of deliveries)
      if (!underWay.has(idOf(delivery)))
        await enqueueDelivery(jobs, tx, { ...delivery, target, key: `${idOf(delivery)}:${requestId}` });

    await recordAudit(tx, {
      at,
      by,
      requestId,
      action: 'delivery.resend',
      resource: chosen ?? new URL(target).host,
      detail: { deliveries: deliveries.length },
    });
    return deliveries.length;
  });
