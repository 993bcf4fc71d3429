import { IS_CONTROL, type KafkaRecord, type RecordsBatch } from '@platformatic/kafka';

/** A Kafka record with its offset and timestamp. */
export type PositionedRecord = { readonly record: KafkaRecord; readonly offset: bigint; readonly at: Date };

/** One partition's part of a fetch response. */
export type FetchedPartition = {
  readonly records?: readonly RecordsBatch[] | null;
  readonly abortedTransactions:
    | readonly { readonly producerId: bigint; readonly firstOffset: bigint }[]
    | null;
};

/**
 * Batch attribute bit for LogAppendTime: all records have the broker's time, which is the batch's
 * `maxTimestamp`.
 */
const hasBrokerTime = 8;

/** Type of the control record that ends an aborted transaction; the type follows two bytes of version in its key. */
const abortMarker = 0;

/**
 * Returns a fetched partition's records from offset `from`, without control markers and aborted records.
 * `next` is the offset after the last batch.
 *
 * The Kafka client drops aborted records only if their marker is in the same response. So this applies the
 * protocol's rule itself: skip a producer's records from the reported start of its aborted transaction up to
 * the abort marker.
 */
export const committedRecords = (
  { records: batches, abortedTransactions }: FetchedPartition,
  from: bigint,
): { records: PositionedRecord[]; next: bigint } => {
  const records: PositionedRecord[] = [];
  let next = from;
  const toCome = [...(abortedTransactions ?? [])].sort((a, b) => Number(a.firstOffset - b.firstOffset));
  const aborting = new Set<bigint>();
  for (const batch of batches ?? []) {
    const last = batch.firstOffset + BigInt(batch.lastOffsetDelta);
    if (last >= next) next = last + 1n;
    while (toCome[0] && toCome[0].firstOffset <= last) aborting.add(toCome.shift()?.producerId ?? -1n);
    if (batch.attributes & IS_CONTROL) {
      if (batch.records[0]?.key?.readInt16BE(2) === abortMarker) aborting.delete(batch.producerId);
      continue;
    }
    if (aborting.has(batch.producerId)) continue;
    for (const record of batch.records) {
      const offset = batch.firstOffset + BigInt(record.offsetDelta);
      // The broker sends whole batches, even if the requested offset is inside one.
      if (offset < from) continue;
      const at =
        batch.attributes & hasBrokerTime ? batch.maxTimestamp : batch.firstTimestamp + record.timestampDelta;
      records.push({ record, offset, at: new Date(Number(at)) });
    }
  }
  return { records, next };
};
