// @module-tag slow
import { setTimeout as sleep } from 'node:timers/promises';
import {
  DeleteStreamCommand,
  MergeShardsCommand,
  PutRecordsCommand,
  SplitShardCommand,
} from '@aws-sdk/client-kinesis';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type PipelineFixture, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { type KinesisStandIn, startKinesis } from '../../../test/services/servers/kinesis.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { consumeStream } from './consume-stream.ts';
import { openKinesisStream } from './kinesis-source.ts';

let kinesis: KinesisStandIn;
let database: TestDatabase;
let fixture: PipelineFixture;

beforeAll(async () => {
  [kinesis, database] = await Promise.all([startKinesis(), testDatabase()]);
  fixture = await pipelineFixture(database.pool);
});

afterAll(async () => {
  await fixture.close();
  await database.drop();
  await kinesis.close();
});

const keys = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];

/** Publishes numbered events, cycling through the keys. */
const put = async (StreamName: string, from: number, to: number): Promise<void> => {
  const Records = Array.from({ length: to - from }, (_, n) => ({
    PartitionKey: keys[(from + n) % keys.length],
    Data: Buffer.from(JSON.stringify({ n: from + n })),
  }));
  await kinesis.client.send(new PutRecordsCommand({ StreamName, Records }));
};

/** Consumes the stream until the expected number of new events is committed. */
const take = async (stream: string, expected: number): Promise<void> => {
  const ended = new AbortController();
  let events = 0;
  const onCommit = (more: number): void => {
    events += more;
    if (events >= expected) ended.abort();
  };
  const open = () => openKinesisStream({ kind: 'kinesis', region: 'sa-east-1', stream });
  await consumeStream({ ...fixture.deps, gatherMs: 5, onCommit }, stream, open, ended.signal);
  expect(events).toBe(expected);
};

const halfOf = (part: bigint): string => String((2n ** 128n * part) / 4n);

it('reads each event once and keeps the order per key across shard splits and merges', async () => {
  await kinesis.createStream('cards', 1);
  await put('cards', 0, 40);
  await take('cards', 40);
  const split = async (shard: number, at: string): Promise<void> => {
    const ShardToSplit = `shardId-${String(shard).padStart(12, '0')}`;
    await kinesis.client.send(
      new SplitShardCommand({ StreamName: 'cards', ShardToSplit, NewStartingHashKey: at }),
    );
    await kinesis.untilActive('cards');
  };
  await put('cards', 40, 80);
  await split(0, halfOf(2n));
  await put('cards', 80, 120);
  await split(1, halfOf(1n));
  await put('cards', 120, 160);
  await take('cards', 120);
  // Shard 4 is the upper half of shard 1, and is adjacent to shard 2.
  await kinesis.client.send(
    new MergeShardsCommand({
      StreamName: 'cards',
      ShardToMerge: 'shardId-000000000004',
      AdjacentShardToMerge: 'shardId-000000000002',
    }),
  );
  await kinesis.untilActive('cards');
  await put('cards', 160, 200);
  await take('cards', 40);
  const rows = await fixture.rows('bronze.cards', "posicao, chave, (documento ->> '$.n')::INT AS n");
  for (const key of keys) {
    const ofKey = rows
      .filter(({ chave }) => chave === key)
      .sort((a, b) => Number(a['posicao']) - Number(b['posicao']));
    const numbers = Array.from({ length: 25 }, (_, n) => keys.indexOf(key) + n * keys.length);
    expect(ofKey.map(({ n }) => n)).toEqual(numbers);
  }
});

it('resumes at the same position after an expired iterator or throttling', async () => {
  await kinesis.createStream('busy', 2);
  await put('busy', 0, 20);
  const throttled = 'ProvisionedThroughputExceededException';
  kinesis.failNext('GetRecords', 'ExpiredIteratorException', throttled, throttled, throttled, throttled);
  await take('busy', 20);
  await put('busy', 20, 40);
  await take('busy', 20);
  expect(await fixture.rows('bronze.busy', 'count(DISTINCT documento) AS n')).toEqual([{ n: '40' }]);
});

it('reads a recreated Kinesis stream from the start, and reports a missing stream by name', async () => {
  await kinesis.createStream('again', 1);
  await put('again', 0, 10);
  await take('again', 10);
  await kinesis.client.send(new DeleteStreamCommand({ StreamName: 'again' }));
  // The stream's creation time has a resolution of one second.
  await sleep(1_100);
  await kinesis.createStream('again', 1);
  await put('again', 10, 30);
  await take('again', 20);
  expect(await fixture.rows('bronze.again', 'count(DISTINCT documento) AS n')).toEqual([{ n: '30' }]);
  await expect(take('nowhere', 1)).rejects.toThrow(
    "Kinesis stream nowhere in sa-east-1 can't be read: ResourceNotFoundException",
  );
});
