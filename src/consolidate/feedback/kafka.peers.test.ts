import { isDeepStrictEqual } from 'node:util';
import { Consumer, stringDeserializers } from '@platformatic/kafka';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type ConsolidateFixture, consolidateFixture } from '../../../test/services/builders/consolidate.ts';
import { type KafkaBroker, startKafka } from '../../../test/services/servers/kafka.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { parseDomain } from '../domains/models.ts';
import { rollbackRun } from '../rollback.ts';
import { type Delivered, deliverFeedback } from './deliver.ts';
import { openKafka } from './kafka.ts';
import { feedbackChecks } from './schemas.ts';

let broker: KafkaBroker;
let database: TestDatabase;
let fixture: ConsolidateFixture;

beforeAll(async () => {
  broker = await startKafka();
  database = await testDatabase();
  fixture = await consolidateFixture(database.pool);
}, 600_000);

afterAll(async () => {
  await fixture?.close();
  await database?.drop();
  await broker?.close();
});

const domain = {
  ...parseDomain(
    'n.sql',
    "-- key: day, n\n-- feedback: changes\nSELECT day, CAST(payload ->> '$.n' AS BIGINT) AS n FROM events",
  ),
  schema: { type: 'object', properties: { n: { maximum: 10 } } },
};
const deps = { domains: [domain], feedbackTopic: 'lake' };

const deliver = async (): Promise<Delivered> => {
  const kafka = openKafka({ brokers: [broker.address], timeoutMs: 2_000 });
  const check = feedbackChecks([domain]);
  try {
    return await deliverFeedback({
      pool: database.pool,
      send: kafka.send,
      check,
      deadLetterTopic: 'lake.dead',
    });
  } finally {
    await kafka.close();
  }
};

type Told = { topic: string; key: string; id: string; body: Record<string, unknown> };

/** Reads as the manual tells a consumer to: the producer may retry a message, so an identical copy is skipped. */
const readAll = async (expected: number): Promise<Told[]> => {
  const consumer = new Consumer({
    groupId: `test-${expected}`,
    clientId: 'test',
    bootstrapBrokers: [broker.address],
    deserializers: stringDeserializers,
  });
  const stream = await consumer.consume({
    topics: ['lake', 'lake.n', 'lake.dead'],
    mode: 'earliest',
    maxWaitTime: 200,
  });
  const received: Told[] = [];
  for await (const { topic, key, value, headers } of stream) {
    const message = { topic, key, id: String(headers.get('id')), body: JSON.parse(value) as Told['body'] };
    if (!received.some((earlier) => isDeepStrictEqual(earlier, message))) received.push(message);
    if (received.length === expected) break;
  }
  await consumer.close(true);
  return received;
};

describe('feedback with a real Kafka broker', () => {
  it('delivers batch, change, dead-letter and rollback messages, and a broker outage only delays them', async () => {
    await fixture.put('t+0+0000000000.json', '{"n":1}\n{"n":11}');
    const { runId } = await fixture.run(deps);
    expect(await deliver()).toEqual({ sent: 2, dead: 1, pending: 0 });

    await broker.stop();
    const undone = await rollbackRun({ ...fixture.deps, ...deps }, { runId });
    expect(undone.rows).toBe(2);
    expect(await deliver()).toMatchObject({ sent: 0, pending: 1, error: expect.any(String) });
    await broker.start();
    await database.pool.query('UPDATE consolidate_feedback SET next_attempt_at = clock_timestamp()');
    expect(await deliver()).toEqual({ sent: 1, dead: 0, pending: 0 });

    const received = await readAll(4);
    expect(received.map(({ topic }) => topic).sort()).toEqual(['lake', 'lake', 'lake.dead', 'lake.n']);
    expect(new Set(received.map(({ id }) => id)).size).toBe(4);
    const ofTable = received.filter(({ topic }) => topic === 'lake');
    expect(ofTable.map(({ key, body }) => [key, body.type])).toEqual([
      ['kconnect.events', 'consolidate.batch_committed'],
      ['kconnect.events', 'consolidate.rolled_back'],
    ]);
    expect(received.find(({ topic }) => topic === 'lake.dead')?.body.reason).toMatch(/must be <= 10/);
  }, 300_000);
});
