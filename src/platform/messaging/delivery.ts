import type { Pool } from 'pg';
import { messageOf } from '../../shared/errors.ts';
import { maskText } from '../../shared/mask.ts';
import { type JobContext, PermanentJobError } from '../jobs/jobs.ts';
import type { Log } from '../log.ts';
import { type Channel, deliveryQueue } from './outbox.ts';
import type { DeliveredMessage, SendWebhook } from './webhooks.ts';

/** Sends a message to the SQS queue at `url`, which another team of the bank consumes. */
export type SendToQueue = (url: string, message: DeliveredMessage) => Promise<void>;

export type DeliveryDeps = {
  db: Pool;
  log: Log;
  clock: () => Date;
  sendWebhook: SendWebhook;
  sendToQueue: SendToQueue;
  /**
   * This region's SQS queue. It overrides the queue URL stored with the delivery, whose region may have
   * failed since.
   */
  sqsUrl?: string | undefined;
};

type Row = {
  destino: string;
  status_entrega: string;
  corpo: string;
  envelope_id: string;
  data_criacao: Date;
};

/**
 * Delivers a message on one channel, at least once: the response can be lost after the receiver has acted. A
 * delivery recorded as successful is not repeated. One that fails its last attempt is dead (`morta`) until
 * `lastro jobs redrive`.
 */
export const deliver = async (
  { db, log, clock, sendWebhook, sendToQueue, sqsUrl }: DeliveryDeps,
  { messageId, channel }: { messageId: string; channel: Channel },
  { attempt }: Pick<JobContext, 'attempt'>,
): Promise<void> => {
  const { rows } = await db.query<Row>(
    `SELECT e.destino, e.status_entrega, m.corpo, m.envelope_id, m.data_criacao
     FROM entregas e JOIN mensagens m USING (mensagem_id) WHERE mensagem_id = $1 AND canal = $2`,
    [messageId, channel],
  );
  const [row] = rows;
  if (!row)
    throw new PermanentJobError(
      `message ${messageId} has no ${channel} delivery: its retention period has ended`,
    );
  if (row.status_entrega === 'entregue') return;
  const message = { id: messageId, orderKey: row.envelope_id, body: row.corpo, at: row.data_criacao };
  const target = channel === 'sqs' ? (sqsUrl ?? row.destino) : row.destino;
  if (target !== row.destino)
    await db.query('UPDATE entregas SET destino = $3 WHERE mensagem_id = $1 AND canal = $2', [
      messageId,
      channel,
      target,
    ]);
  try {
    await (channel === 'webhook' ? sendWebhook(target, message) : sendToQueue(target, message));
  } catch (error) {
    const final = error instanceof PermanentJobError || attempt >= deliveryQueue.retryLimit;
    await recordAttempt(db, messageId, channel, final ? 'morta' : 'pendente', clock(), error);
    throw error;
  }
  await recordAttempt(db, messageId, channel, 'entregue', clock(), null);
  log.info({ orderKey: row.envelope_id, messageId, channel }, 'message delivered');
};

const recordAttempt = async (
  db: Pool,
  messageId: string,
  channel: Channel,
  status: 'entregue' | 'pendente' | 'morta',
  at: Date,
  error: unknown,
): Promise<void> => {
  await db.query(
    `UPDATE entregas SET status_entrega = $3, tentativas = tentativas + 1, ultimo_erro = $4,
       data_entrega = CASE WHEN $3 = 'entregue' THEN $5::timestamptz END
     WHERE mensagem_id = $1 AND canal = $2`,
    [messageId, channel, status, error === null ? null : maskText(messageOf(error)), at],
  );
};
