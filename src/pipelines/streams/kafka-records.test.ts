import type { KafkaRecord, RecordsBatch } from '@platformatic/kafka';
import { expect, it } from 'vitest';
import { committedRecords } from './kafka-records.ts';

const transactional = 16;
const control = 32;

const record = (offsetDelta: number, key: Buffer | null = null): KafkaRecord => ({
  length: 0,
  attributes: 0,
  timestampDelta: BigInt(offsetDelta),
  offsetDelta,
  key,
  value: Buffer.from('{}'),
  headers: [],
});

const batch = (first: number, count: number, more: Partial<RecordsBatch> = {}): RecordsBatch => ({
  firstOffset: BigInt(first),
  length: 0,
  partitionLeaderEpoch: 0,
  magic: 2,
  crc: 0,
  attributes: 0,
  lastOffsetDelta: count - 1,
  firstTimestamp: 1_000n,
  maxTimestamp: 9_000n,
  producerId: -1n,
  producerEpoch: 0,
  firstSequence: 0,
  records: Array.from({ length: count }, (_, n) => record(n)),
  ...more,
});

const marker = (offset: number, producerId: bigint, type: 'abort' | 'commit'): RecordsBatch =>
  batch(offset, 1, {
    attributes: control | transactional,
    producerId,
    records: [record(0, Buffer.from([0, 0, 0, type === 'abort' ? 0 : 1]))],
  });

const offsets = (...from: Parameters<typeof committedRecords>): [number[], number] => {
  const { records, next } = committedRecords(...from);
  return [records.map(({ offset }) => Number(offset)), Number(next)];
};

it('reading can start at an offset inside a record batch, and skips the offsets that compaction removed from the end of a batch', () => {
  const compacted = batch(10, 2, { lastOffsetDelta: 9 });
  expect(offsets({ records: [batch(4, 6), compacted], abortedTransactions: null }, 7n)).toEqual([
    [7, 8, 9, 10, 11],
    20,
  ]);
  expect(offsets({ records: null, abortedTransactions: null }, 7n)).toEqual([[], 7]);
});

it('omits records of aborted transactions, even if the abort marker comes in a later response', () => {
  const of = (first: number, producerId: bigint) =>
    batch(first, 2, { producerId, attributes: transactional });
  const records = [
    of(0, 1n),
    of(2, 2n),
    marker(4, 1n, 'abort'),
    of(5, 1n),
    marker(7, 1n, 'commit'),
    of(8, 1n),
  ];
  const abortedTransactions = [
    { producerId: 1n, firstOffset: 8n },
    { producerId: 1n, firstOffset: 0n },
  ];
  expect(offsets({ records, abortedTransactions }, 0n)).toEqual([[2, 3, 5, 6], 10]);
});

it('uses the broker timestamp if the topic is configured for it', () => {
  const at = (attributes: number): number[] =>
    committedRecords({ records: [batch(0, 2, { attributes })], abortedTransactions: null }, 0n).records.map(
      (one) => one.at.getTime(),
    );
  expect(at(0)).toEqual([1_000, 1_001]);
  expect(at(8)).toEqual([9_000, 9_000]);
});
