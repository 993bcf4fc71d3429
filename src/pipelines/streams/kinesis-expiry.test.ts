import { DescribeStreamSummaryCommand, PutRecordCommand } from '@aws-sdk/client-kinesis';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type KinesisStandIn, startKinesis } from '../../../test/services/servers/kinesis.ts';
import { openKinesisStream } from './kinesis-source.ts';

let kinesis: KinesisStandIn;
let createdAt: number | undefined;

beforeAll(async () => {
  kinesis = await startKinesis();
  await kinesis.createStream('cards', 1);
  const StreamName = 'cards';
  await kinesis.client.send(new PutRecordCommand({ StreamName, PartitionKey: 'k', Data: Buffer.from('{}') }));
  const { StreamDescriptionSummary } = await kinesis.client.send(
    new DescribeStreamSummaryCommand({ StreamName }),
  );
  createdAt = StreamDescriptionSummary?.StreamCreationTimestamp?.getTime();
});
afterAll(() => kinesis.close());

/** Starts a Kinesis reader, reads twice, and returns its count of lost events and its shard positions. */
const resume = async (from: ReadonlyMap<string, string>, hoursLater = 0) => {
  const clock = (): Date => new Date(Date.now() + hoursLater * 3_600_000);
  const source = openKinesisStream({ kind: 'kinesis', region: 'sa-east-1', stream: 'cards' }, clock);
  const reached = [...(await source.read(from, 0)).reached, ...(await source.read(from, 0)).reached];
  await source.close();
  const lost = reached.reduce((sum, [, each]) => sum + each.lost, 0n);
  return { lost, positions: new Map(reached.map(([name, { next }]) => [name, next])) };
};

it('reports lost events once for a shard that expired half read, and never for one that was fully read', async () => {
  const expired = `${createdAt}/shardId-000000000099`;
  const first = await resume(new Map([[expired, '1:1']]));
  expect(first.lost).toBe(1n);
  expect((await resume(first.positions)).lost).toBe(0n);
  expect((await resume(new Map([[expired, '2:end']]))).lost).toBe(0n);
});

it('reports lost events for a shard whose last read is older than the retention period', async () => {
  const { positions } = await resume(new Map());
  expect((await resume(positions, 20)).lost).toBe(0n);
  expect((await resume(positions, 30)).lost).toBe(1n);
});
