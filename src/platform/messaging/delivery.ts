import type { Pool } from 'pg';
import { messageOf } from '../../shared/errors.ts';
import { maskText } from '../../shared/mask.ts';
import { type JobContext, PermanentJobError } from '../jobs/jobs.ts';
import type { Log } from '../log.ts';
import { type Channel, deliveryQueue, deliveryTables, type Subscribers } from './outbox.ts';
import type { DeliveredMessage, SendWebhook } from './webhooks.ts';

/** Sends a message to the SQS queue at `url`, which another team of the bank consumes. */
export type SendToQueue = (url: string, message: DeliveredMessage) => Promise<void>;

export type DeliveryDeps = Subscribers & {
  db: Pool;
  log: Log;
  clock: () => Date;
  sendWebhook: SendWebhook;
  sendToQueue: SendToQueue;
};

type Row = {
  destino: string;
  status_entrega: string;
  corpo: string;
  envelope_id: string;
  area_id: string | null;
  data_criacao: Date;
  reenviada_em: Date | null;
};

/**
 * Returns where a delivery goes now. The configuration overrides the stored URL: the queue's region may have
 * failed since, and an area may have moved its webhook. Undefined if the area has removed it.
 */
const currentTarget = (
  { sqsUrl, areaWebhooks }: Subscribers,
  channel: Channel,
  row: Row,
): string | undefined =>
  ({ webhook: row.destino, area: areaWebhooks?.get(row.area_id ?? ''), sqs: sqsUrl ?? row.destino })[channel];

/**
 * Delivers a message on one channel, at least once: the response can be lost after the receiver has acted. A
 * delivery recorded as successful is not repeated. One that fails its last attempt is dead (`morta`) until
 * it is resent or redriven.
 */
export const deliver = async (
  { db, log, clock, sendWebhook, sendToQueue, ...subscribers }: DeliveryDeps,
  { messageId, channel }: { messageId: string; channel: Channel },
  { attempt, setOrder }: Pick<JobContext, 'attempt'> & Partial<Pick<JobContext, 'setOrder'>>,
): Promise<void> => {
  const { rows } = await db.query<Row>(
    `SELECT e.destino, e.status_entrega, m.corpo, m.envelope_id, m.area_id, m.data_criacao, e.reenviada_em
     FROM ${deliveryTables[channel]} e JOIN mensagens m USING (mensagem_id) WHERE mensagem_id = $1 AND canal = $2`,
    [messageId, channel],
  );
  const [row] = rows;
  if (!row)
    throw new PermanentJobError(
      `message ${messageId} has no ${channel} delivery: its retention period has ended`,
    );
  if (row.status_entrega === 'entregue') return;
  setOrder?.(row.envelope_id);

  const message = { id: messageId, orderKey: row.envelope_id, body: row.corpo, at: row.data_criacao };
  const target = currentTarget(subscribers, channel, row);
  if (target && target !== row.destino)
    await db.query(
      `UPDATE ${deliveryTables[channel]} SET destino = $3 WHERE mensagem_id = $1 AND canal = $2`,
      [messageId, channel, target],
    );

  try {
    if (!target) throw new PermanentJobError(`area ${row.area_id} no longer has a webhook`);
    const sender = { areas: row.area_id === null ? [] : [row.area_id], requestedAt: row.reenviada_em };
    await (channel === 'sqs' ? sendToQueue(target, message) : sendWebhook(target, message, sender));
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
    `UPDATE ${deliveryTables[channel]} SET status_entrega = $3, tentativas = tentativas + 1, ultimo_erro = $4,
       data_entrega = CASE WHEN $3 = 'entregue' THEN $5::timestamptz END
     WHERE mensagem_id = $1 AND canal = $2`,
    [messageId, channel, status, error === null ? null : maskText(messageOf(error)), at],
  );
};
