import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Admin, Consumer, MessagesStreamModes, Producer, stringSerializers } from '@platformatic/kafka';
import { definePipeline } from '../src/pipelines/define.ts';
import { consumeStream } from '../src/pipelines/streams/consume-stream.ts';
import { openKafkaTopic } from '../src/pipelines/streams/kafka-source.ts';
import { startEmbeddedPostgres } from '../src/platform/postgres/embedded.ts';
import { migrate, readMigrations } from '../src/platform/postgres/migrations.ts';
import { openPool } from '../src/platform/postgres/pool.ts';
import { pipelineFixture } from '../test/services/builders/pipelines.ts';
import { startKafka } from '../test/services/servers/kafka.ts';
import { machine, quantile } from './machine.ts';

// npm run bench -- streams [--seconds 60 --rate 1000]
// Measures the latency from sending a Kafka event to its commit in the bronze table. The baseline is the
// latency of the same events to a consumer that discards them. A pipeline takes them to silver at the start of each
// minute, as a worker does with `cron: '* * * * *'`.
const { values } = parseArgs({
  options: { seconds: { type: 'string', default: '60' }, rate: { type: 'string', default: '1000' } },
});
const [seconds, rate] = [Number(values.seconds), Number(values.rate)];
const topic = 'events';

const pipeline = definePipeline({
  name: 'latest',
  about: 'the latest event of each key',
  source: { kind: 'stream', name: topic },
  windows: [{ every: 'minute', from: new Date().toISOString().slice(0, 10), catchUpSpan: 1_440 }],
  silver: {
    columns: { id: { type: 'string', from: 'chave' }, sent_at: { type: 'long', from: 'documento.at' } },
    key: ['id'],
  },
});

const scratch = await mkdtemp(join(tmpdir(), 'lastro-bench-'));
const [broker, postgres] = await Promise.all([
  startKafka(),
  startEmbeddedPostgres({ home: join(scratch, 'home') }),
]);
const pool = openPool({ url: postgres.url, max: 4 });
const clientId = 'bench';
const bootstrapBrokers = [broker.address];
const admin = new Admin({ clientId, bootstrapBrokers });
const producer = new Producer({ clientId, bootstrapBrokers, serializers: stringSerializers });
const consumer = new Consumer({ clientId, groupId: 'bench', bootstrapBrokers });
try {
  await migrate(pool, await readMigrations());
  await admin.createTopics({ topics: [topic], partitions: 2, replicas: 1 });
  const fixture = await pipelineFixture(pool, { folder: scratch });

  const alone: number[] = [];
  const messages = await consumer.consume({
    topics: [topic],
    mode: MessagesStreamModes.EARLIEST,
    maxWaitTime: 100,
  });
  messages.on('data', ({ value }) => void alone.push(Date.now() - JSON.parse(String(value)).at));

  const ended = new AbortController();
  const commits: number[] = [];
  let committed = 0;
  const onCommit = (events: number): void => {
    commits.push(Date.now());
    committed += events;
  };
  const source = { kind: 'kafka', topic, brokers: bootstrapBrokers, tls: false } as const;
  const clock = () => new Date();
  const following = consumeStream(
    { pool, lake: fixture.lake, clock, onCommit },
    topic,
    () => openKafkaTopic(source, clock),
    ended.signal,
  );

  const inSilver = new Map<unknown, number>();
  const afterMinute: number[] = [];
  const runEachMinute = async (): Promise<void> => {
    while (inSilver.size < seconds * rate) {
      const minute = Math.ceil(Date.now() / 60_000) * 60_000;
      await sleep(minute + 10 - Date.now());
      const { windows } = await fixture.run(pipeline, {}, { clock, sleep: (ms) => sleep(ms) });
      assert.deepEqual(
        windows.flatMap(({ error }) => error ?? []),
        [],
      );

      const now = Date.now();
      afterMinute.push(now - minute);
      for (const row of await fixture.rows('silver.latest', 'id, sent_at')) {
        if (!inSilver.has(row['id'])) inSilver.set(row['id'], now - Number(row['sent_at']));
      }
    }
  };
  const scheduled = runEachMinute();
  // It is awaited below, so that a failure still stops the servers.
  scheduled.catch(() => {});

  const begun = Date.now();
  let sent = 0;
  while (sent < seconds * rate) {
    const due = Math.min(seconds * rate, Math.floor(((Date.now() - begun) * rate) / 1_000));
    const events = Array.from({ length: due - sent }, (_, n) => ({
      topic,
      key: `k${sent + n}`,
      value: JSON.stringify({ n: sent + n, at: Date.now(), text: 'x'.repeat(200) }),
    }));
    if (events.length > 0) await producer.send({ messages: events });
    sent = due;
    await sleep(20);
  }
  while (committed < sent || alone.length < sent) await sleep(50);
  await scheduled;
  ended.abort();
  await following;

  const rows = await fixture.rows(
    `bronze.${topic}`,
    "dense_rank() OVER (ORDER BY lido_em)::INT AS n, (documento ->> '$.at')::DOUBLE AS sent_at",
  );
  await fixture.close();
  assert.equal(rows.length, sent);
  const delays = rows.map((row) => (commits[Number(row['n']) - 1] ?? Number.NaN) - Number(row['sent_at']));
  const line = (name: string, ms: readonly number[]): string =>
    `${name.padEnd(24)} p50 ${String(quantile(ms, 0.5)).padStart(6)} ms   p99 ${String(quantile(ms, 0.99)).padStart(6)} ms`;
  console.log(machine());
  console.log(`${sent} events, ${rate} a second, of one Kafka broker; ${commits.length} commits`);
  console.log(line('in bronze', delays));
  console.log(line('in silver', [...inSilver.values()]));
  console.log(line('  after the minute ends', afterMinute));
  console.log(line('a consumer alone', alone));
} finally {
  await consumer.close(true);
  await producer.close();
  await admin.close();
  await pool.end();
  await postgres.stop();
  await broker.close();
  await rm(scratch, { recursive: true, force: true });
}
