import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { PermanentJobError } from '../jobs/jobs.ts';
import { silentLog } from '../log.ts';
import { transaction } from '../postgres/pool.ts';
import { deliver } from './delivery.ts';
import { type Channel, deliveryQueue, postMessage } from './outbox.ts';
import { isDeliveryCursor, listDeliveries } from './receivers.ts';
import type { DeliveredMessage } from './webhooks.ts';

let database: TestDatabase;
let planned: { messageId: string; channel: Channel; key: string | undefined }[];
let sent: { target: string; message: DeliveredMessage }[];
let fail: Error | undefined;

beforeAll(async () => {
  database = await testDatabase();
});
beforeEach(async () => {
  await database.pool.query('TRUNCATE mensagens CASCADE');
  planned = [];
  sent = [];
  fail = undefined;
});
afterAll(() => database.drop());

const at = new Date('2026-11-22T12:00:00Z');
const body = '{"id":"msg_1"}';

const post = (callbackUrl: string | null, sqsUrl?: string) =>
  transaction(database.pool, (tx) =>
    postMessage(
      {
        jobs: {
          enqueue: async (_, __, data, options) => {
            planned.push({
              ...(data as unknown as { messageId: string; channel: Channel }),
              key: options?.key,
            });
          },
        },
        sqsUrl,
      },
      tx,
      { id: 'msg_1', type: 'test', orderKey: 'ord_1', areaId: 'CRD01', body, at, callbackUrl },
    ),
  );

const send = async (target: string, message: DeliveredMessage): Promise<void> => {
  sent.push({ target, message });
  if (fail) throw fail;
};

const run = (channel: Channel, attempt = 0) =>
  deliver(
    { db: database.pool, log: silentLog(), clock: () => at, sendWebhook: send, sendToQueue: send },
    { messageId: 'msg_1', channel },
    { attempt },
  );

const states = async () => {
  const { rows } = await database.pool.query(
    'SELECT canal, status_entrega, tentativas, ultimo_erro FROM entregas ORDER BY canal',
  );
  return rows;
};

describe('message deliveries', () => {
  it('a message gets no deliveries if it has neither a callback URL nor a queue', async () => {
    await post(null);
    expect([planned, await states()]).toEqual([[], []]);
  });

  it("a message gets one delivery job per channel, keyed by the order's id so that one order's deliveries run in sequence", async () => {
    await post('https://example.com/hook', 'https://sqs.example/queue');
    expect(planned).toEqual([
      { messageId: 'msg_1', channel: 'webhook', key: 'ord_1:webhook' },
      { messageId: 'msg_1', channel: 'sqs', key: 'ord_1:sqs' },
    ]);
    await run('webhook');
    await run('sqs');
    const message = { id: 'msg_1', orderKey: 'ord_1', body, at };
    expect(sent).toEqual([
      { target: 'https://example.com/hook', message },
      { target: 'https://sqs.example/queue', message },
    ]);
    expect(await states()).toMatchObject([
      { canal: 'sqs', status_entrega: 'entregue' },
      { canal: 'webhook', status_entrega: 'entregue' },
    ]);
  });

  it('does not repeat a successful delivery', async () => {
    await post('https://example.com/hook');
    await run('webhook');
    await run('webhook', 1);
    expect(sent).toHaveLength(1);
  });
});

describe('failed deliveries', () => {
  beforeEach(() => post('https://example.com/hook'));

  it('records the error of a failed delivery and retries it', async () => {
    fail = new Error('expected 2xx, found 500');
    await expect(run('webhook')).rejects.toThrow('found 500');
    expect(await states()).toEqual([
      { canal: 'webhook', status_entrega: 'pendente', tentativas: 1, ultimo_erro: 'expected 2xx, found 500' },
    ]);
    fail = undefined;
    await run('webhook', 1);
    expect(await states()).toEqual([
      { canal: 'webhook', status_entrega: 'entregue', tentativas: 2, ultimo_erro: null },
    ]);
  });

  it('marks a delivery dead after its last attempt, and delivers it on redrive', async () => {
    fail = new Error('found 500');
    await expect(run('webhook', deliveryQueue.retryLimit)).rejects.toThrow();
    expect(await states()).toMatchObject([{ status_entrega: 'morta' }]);
    fail = undefined;
    await run('webhook', 0);
    expect(await states()).toMatchObject([{ status_entrega: 'entregue' }]);
  });

  it('masks personal data in the recorded delivery error', async () => {
    fail = new Error('the receiver said: 52998224725 <maria@example.com> is unknown');
    await expect(run('webhook')).rejects.toThrow();
    expect(await states()).toMatchObject([
      { ultimo_erro: 'the receiver said: ***.982.247-** <m***@example.com> is unknown' },
    ]);
  });

  it('marks a delivery dead at once on a permanent error', async () => {
    fail = new PermanentJobError('the receiver answered 410 (gone)');
    await expect(run('webhook')).rejects.toThrow(PermanentJobError);
    expect(await states()).toMatchObject([
      { status_entrega: 'morta', ultimo_erro: 'the receiver answered 410 (gone)' },
    ]);
  });

  it('a delivery fails permanently if the retention job has deleted its message', async () => {
    await database.pool.query('DELETE FROM mensagens');
    await expect(run('webhook')).rejects.toThrow(PermanentJobError);
  });
});

describe('listDeliveries', () => {
  it('pages through all deliveries, even if a page ends between two deliveries of the same message', async () => {
    await post('https://example.com/hook', 'https://sqs.example/queue');
    const found: string[] = [];
    let after: string | undefined;
    do {
      const { items, next } = await listDeliveries(database.pool, { areas: null, limit: 1, after });
      found.push(...items.map(({ channel, state, createdAt }) => `${channel} ${state} ${createdAt}`));
      after = next ?? undefined;
      expect(after === undefined || isDeliveryCursor(after)).toBe(true);
    } while (after !== undefined && found.length < 5);
    const created = at.toISOString();
    expect(found).toEqual([`webhook pending ${created}`, `sqs pending ${created}`]);
  });
});

it("an SQS delivery created in another AWS region is sent to the sending region's own queue, while a webhook keeps its URL", async () => {
  await post('https://example.com/hook', 'https://sqs.sa-east-1.example/queue');
  const sqsUrl = 'https://sqs.us-east-1.example/queue';
  const deps = {
    db: database.pool,
    log: silentLog(),
    clock: () => at,
    sendWebhook: send,
    sendToQueue: send,
    sqsUrl,
  };
  for (const channel of ['sqs', 'webhook'] as const)
    await deliver(deps, { messageId: 'msg_1', channel }, { attempt: 0 });
  expect(sent.map(({ target }) => target)).toEqual([sqsUrl, 'https://example.com/hook']);
  const { items } = await listDeliveries(database.pool, { areas: null, target: sqsUrl, limit: 10 });
  expect(items).toMatchObject([{ channel: 'sqs', state: 'delivered' }]);
});

it("a pending delivery follows an area's webhook to its new URL, and is not sent once the webhook is removed", async () => {
  await post(null);
  await database.pool.query(
    `INSERT INTO entregas_area (mensagem_id, canal, destino) VALUES ('msg_1', 'area', 'https://old.example')`,
  );
  const deps = { db: database.pool, log: silentLog(), clock: () => at, sendWebhook: send, sendToQueue: send };
  const job = { messageId: 'msg_1', channel: 'area' } as const;

  await expect(deliver(deps, job, { attempt: 0 })).rejects.toThrow('CRD01 no longer has a webhook');
  await deliver({ ...deps, areaWebhooks: new Map([['CRD01', 'https://new.example']]) }, job, { attempt: 0 });

  expect(sent.map(({ target }) => target)).toEqual(['https://new.example']);
});

it('retries a delivery for three days, even with the shortest back-off', () => {
  const { retryLimit, retryDelaySeconds, retryDelayMaxSeconds } = deliveryQueue;
  let seconds = 0;
  for (let retry = 0; retry < retryLimit; retry++)
    seconds += Math.min(retryDelayMaxSeconds, retryDelaySeconds * 2 ** retry);

  expect(Math.floor(seconds / 86_400)).toBe(3);
});
