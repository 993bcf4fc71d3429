import { Admin, Consumer, Producer, stringSerializers } from '@platformatic/kafka';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type PipelineFixture, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { type KafkaBroker, startKafka } from '../../../test/services/servers/kafka.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { consumeStream } from './consume-stream.ts';
import { openKafkaTopic } from './kafka-source.ts';

let broker: KafkaBroker;
let database: TestDatabase;
let fixture: PipelineFixture;
let admin: Admin;

beforeAll(async () => {
  [broker, database] = await Promise.all([startKafka(), testDatabase()]);
  fixture = await pipelineFixture(database.pool);
  admin = new Admin({ clientId: 'test', bootstrapBrokers: [broker.address] });
}, 600_000);

afterAll(async () => {
  await admin?.close();
  await fixture?.close();
  await database?.drop();
  await broker?.close();
});

const send = async (topic: string, from: number, to: number, partition?: number): Promise<void> => {
  const messages = Array.from({ length: to - from }, (_, n) => ({
    topic,
    key: `k${from + n}`,
    value: JSON.stringify({ n: from + n }),
    ...(partition === undefined ? {} : { partition }),
  }));
  // Use a new producer each time, because a producer caches deleted topics.
  const producer = new Producer({
    clientId: 'test',
    bootstrapBrokers: [broker.address],
    serializers: stringSerializers,
    autocreateTopics: true,
    retries: 20,
    retryDelay: 100,
  });
  // Wait for all partition leaders first. A send that fails for one partition is retried for all, creating
  // duplicates.
  const consumer = new Consumer({ clientId: 'test', groupId: 'test', bootstrapBrokers: [broker.address] });
  await expect.poll(() => consumer.listOffsets({ topics: [topic] }), { timeout: 60_000 }).toBeDefined();
  await consumer.close();
  await producer.send({ messages });
  await producer.close();
};

/** Consumes the topic until the expected number of new events is committed. */
const take = async (topic: string, expected: number): Promise<void> => {
  const ended = new AbortController();
  let events = 0;
  const onCommit = (more: number): void => {
    events += more;
    if (events >= expected) ended.abort();
  };
  const open = () =>
    openKafkaTopic({ kind: 'kafka', topic, brokers: [broker.address], tls: false }, () => new Date());
  await consumeStream({ ...fixture.deps, gatherMs: 50, onCommit }, topic, open, ended.signal);
  expect(events).toBe(expected);
};

const numbers = async (topic: string): Promise<number[]> =>
  (await fixture.rows(`bronze.${topic}`, "(documento ->> '$.n')::INT AS n")).map(({ n }) => Number(n));

const upTo = (count: number): number[] => Array.from({ length: count }, (_, n) => n);

it('reads all partitions from the start, resumes after a restart, and discovers new partitions', async () => {
  await admin.createTopics({ topics: ['events'], partitions: 2, replicas: 1 });
  await send('events', 0, 500);
  await take('events', 500);
  await admin.createPartitions({ topics: [{ name: 'events', count: 3, assignments: null }] });
  await broker.stop();
  await broker.start();
  await send('events', 500, 600, 2);
  await take('events', 100);
  expect(await numbers('events')).toEqual(upTo(600));
});

it('reads a recreated topic from the start', async () => {
  for (const [from, to] of [
    [0, 10],
    [10, 40],
  ] as const) {
    // Use one partition: a send that failed for one of two would be retried for both.
    await admin.createTopics({ topics: ['again'], partitions: 1, replicas: 1 });
    await send('again', from, to);
    await take('again', to - from);
    await admin.deleteTopics({ topics: ['again'] });
  }
  expect(await numbers('again')).toEqual(upTo(40));
});

it('counts the events that the broker deleted before they were read', async () => {
  await admin.createTopics({ topics: ['short'], partitions: 1, replicas: 1 });
  await send('short', 0, 10);
  await take('short', 10);
  await send('short', 10, 30);
  await admin.deleteRecords({ topics: [{ name: 'short', partitions: [{ partition: 0, offset: 25n }] }] });
  await take('short', 5);
  const { rows } = await database.pool.query("SELECT lost FROM stream_positions WHERE stream = 'short'");
  expect(rows).toEqual([{ lost: '15' }]);
});

it('the error for a Kafka topic that does not exist names the topic and the brokers', async () => {
  await expect(take('nowhere', 1)).rejects.toThrow(
    `cannot read topic nowhere from ${broker.address}: Unknown topic nowhere.`,
  );
});
