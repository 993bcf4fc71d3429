import type { Pool } from 'pg';
import type { Jobs } from '../jobs/jobs.ts';
import { deadLetterOf } from '../jobs/queue.ts';
import { transaction } from '../postgres/pool.ts';
import { type Channel, deliveryQueue, deliveryTables, enqueueDelivery } from './outbox.ts';

type Stranded = {
  messageId: string;
  channel: Channel;
  target: string;
  orderKey: string;
  areaId: string | null;
  hasDeadJob: boolean;
};

const hasJobIn = (queue: string): string =>
  `EXISTS (SELECT FROM pgboss.job j WHERE j.name = ${queue} AND j.state <= 'active'
     AND j.data ->> 'messageId' = d.mensagem_id AND j.data ->> 'channel' = d.canal::text)`;

const strandedSql = (table: string): string =>
  `SELECT d.mensagem_id AS "messageId", d.canal AS channel, d.destino AS target, m.envelope_id AS "orderKey",
     m.area_id AS "areaId", ${hasJobIn('$2')} AS "hasDeadJob"
   FROM ${table} d JOIN mensagens m USING (mensagem_id)
   WHERE d.status_entrega = 'pendente' AND NOT ${hasJobIn('$1')}
   ORDER BY m.data_criacao, d.mensagem_id LIMIT 1000 FOR UPDATE OF d SKIP LOCKED`;

/**
 * Settles the pending deliveries that no job will attempt. If the job died, as when its worker was killed during the last
 * attempt, the delivery is dead too. If the job is gone, as after waiting behind others for longer than the queue
 * keeps it, the delivery gets a new one. Returns their number.
 */
export const settleStrandedDeliveries = ({
  db,
  jobs,
}: {
  db: Pool;
  jobs: Pick<Jobs, 'enqueue'>;
}): Promise<number> =>
  transaction(db, async (tx) => {
    let count = 0;

    for (const table of new Set(Object.values(deliveryTables))) {
      const queues = [deliveryQueue.name, deadLetterOf(deliveryQueue.name)];
      const { rows } = await tx.query<Stranded>(strandedSql(table), queues);
      count += rows.length;

      for (const { hasDeadJob, orderKey, ...delivery } of rows) {
        const { messageId, channel } = delivery;
        if (hasDeadJob)
          await tx.query(
            `UPDATE ${table} SET status_entrega = 'morta' WHERE mensagem_id = $1 AND canal = $2`,
            [messageId, channel],
          );
        else await enqueueDelivery(jobs, tx, { ...delivery, key: `${orderKey}:${channel}` });
      }
    }
    return count;
  });
