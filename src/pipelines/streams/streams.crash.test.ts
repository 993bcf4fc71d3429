import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Admin, Consumer, Producer, stringSerializers } from '@platformatic/kafka';
import { expect, it, onTestFinished } from 'vitest';
import { pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { shardOfSeeds } from '../../../test/services/runner/shard.ts';
import { startKafka } from '../../../test/services/servers/kafka.ts';
import { testDatabase } from '../../../test/services/servers/postgres.ts';

const program = fileURLToPath(new URL('../../../test/crash/stream-process.ts', import.meta.url));

/** Each random seed kills one consumer, and determines how long the test waits before killing it. */
const seeds = shardOfSeeds(200);
const readers = seeds.length;

/** A worker consumes all streams, so killing it interrupts up to ten consumers, each at a different point. */
const topics = Array.from({ length: 10 }, (_, n) => `events_${n}`);

it(`stores each event once while ${readers} consumers of a real Kafka are killed`, async () => {
  const [broker, database] = await Promise.all([startKafka(), testDatabase()]);
  const fixture = await pipelineFixture(database.pool);
  const client = { clientId: 'test', bootstrapBrokers: [broker.address] };
  const producer = new Producer({ ...client, serializers: stringSerializers });
  const consumer = new Consumer({ ...client, groupId: 'test' });
  const admin = new Admin(client);
  onTestFinished(async () => {
    await Promise.all([admin.close(), producer.close(), consumer.close()]);
    await fixture.close();
    await database.drop();
    await broker.close();
  });
  await admin.createTopics({ topics, partitions: 2, replicas: 1 });
  let sent = 0;
  const send = async (): Promise<void> => {
    const events = Array.from({ length: 20 }, (_, n) => `{"n":${sent + n}}`);
    const messages = topics.flatMap((topic) => events.map((value) => ({ topic, value })));
    await producer.send({ messages });
    sent += events.length;
  };
  const start = (): ChildProcess =>
    spawn(
      process.execPath,
      [program, database.url, join(fixture.folder, 'store'), broker.address, ...topics],
      {
        stdio: ['ignore', 'ignore', 'inherit'],
      },
    );
  const count = async (sql: string, ...values: unknown[]): Promise<number> =>
    (await database.pool.query<{ n: number }>(`SELECT count(*)::int AS n FROM ${sql}`, values)).rows[0]?.n ??
    0;
  const heldBy = ({ pid }: ChildProcess): Promise<number> =>
    count("leases WHERE name LIKE 'stream/%' AND expires_at > now() AND holder LIKE $1", `%:${pid}:%`);
  const kill = async (process: ChildProcess): Promise<void> => {
    process.kill('SIGKILL');
    await once(process, 'exit');
  };
  /** Counts the messages on the broker, which may include duplicates from producer retries. */
  const messagesOf = async (topic: string): Promise<number> => {
    const ends = (await consumer.listOffsets({ topics: [topic] })).get(topic) ?? [];
    return ends.reduce((sum, end) => sum + Number(end), 0);
  };
  let processes = [start(), start()];
  try {
    for (let killed = 0; killed < readers; ) {
      await send();
      await sleep((seeds[killed] * 37) % 300);
      const held = await Promise.all(processes.map(heldBy));
      const most = Math.max(...held);
      if (most < topics.length / 2) continue;
      const victim = processes[held.indexOf(most)] as ChildProcess;
      await kill(victim);
      killed += most;
      processes = [...processes.filter((each) => each !== victim), start()];
    }
    const messages = (await Promise.all(topics.map(messagesOf))).reduce((sum, each) => sum + each, 0);
    while ((await count('stream_positions HAVING sum(next_position::bigint) = $1', messages)) === 0)
      await sleep(100);
  } finally {
    await Promise.all(processes.map(kill));
  }
  for (const topic of topics) {
    const [found] = await fixture.rows(
      `bronze.${topic}`,
      'count(*) AS rows, count(DISTINCT (particao, posicao)) AS places, count(DISTINCT documento) AS documents',
    );
    const messages = String(await messagesOf(topic));
    expect(found).toEqual({ rows: messages, places: messages, documents: String(sent) });
  }
});
