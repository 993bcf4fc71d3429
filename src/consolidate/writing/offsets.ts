import type { Db, Tx } from '../../platform/postgres/pool.ts';
import { type Batch, enumerate } from '../plan.ts';
import type { BatchReading } from '../reading/pool.ts';
import { fileStates } from '../reading/protocol.ts';
import type { TableRun } from '../runs.ts';

/** Offsets of one topic and partition, both ends included. */
export type OffsetRange = { readonly first: number; readonly last: number };

type OpenRange = { first: number; last: number };

/**
 * Appends an offset range, merging it into the last range if they overlap or touch. Ranges must arrive in
 * order of their first offset.
 */
const extend = (ranges: OpenRange[], first: number, last: number): void => {
  const before = ranges.at(-1);
  if (before && first <= before.last + 1) before.last = Math.max(before.last, last);
  else ranges.push({ first, last });
};

/** Creates an accumulator that merges offset ranges. They must be added in order of their first offset. */
export const openRanges = () => {
  const ranges: OpenRange[] = [];
  /** Offsets that were added more than once. */
  const repeated: OpenRange[] = [];
  let reached = 0;
  return {
    add: (first: number, last: number): void => {
      if (first < reached) throw new Error(`expected ranges in order, found ${first} after ${reached}`);
      reached = first;
      const before = ranges.at(-1);
      if (before && first <= before.last) extend(repeated, first, Math.min(last, before.last));
      extend(ranges, first, last);
    },
    ranges,
    repeated,
  };
};

/** The Kafka offset ranges of one topic and partition. */
export type TopicOffsets = {
  readonly topic: string;
  readonly kafkaPartition: number;
  readonly ranges: readonly OffsetRange[];
};

/**
 * For one topic and partition, the merged Kafka offset ranges of a batch's files, and the ranges that occur
 * more than once.
 */
export type BatchOffsets = TopicOffsets & { readonly repeated: readonly OffsetRange[] };

/** Returns a batch's offsets per topic and partition. Relies on the files being sorted by offset. */
export const batchOffsets = (
  { files }: Batch,
  { states, documentsOf }: Pick<BatchReading, 'states' | 'documentsOf'>,
): BatchOffsets[] => {
  const found = new Map<string, BatchOffsets & ReturnType<typeof openRanges>>();
  for (const [index, { kafka }] of enumerate(files)) {
    const documents = documentsOf[index] as number;
    if (!kafka || states[index] !== fileStates.taken || documents === 0) continue;
    const name = `${kafka.topic}/${kafka.partition}`;
    let entry = found.get(name);
    if (!entry) {
      entry = { topic: kafka.topic, kafkaPartition: kafka.partition, ...openRanges() };
      found.set(name, entry);
    }
    entry.add(kafka.offset, kafka.offset + documents - 1);
  }
  return [...found.values()];
};

/**
 * Returns SQL that turns a JSON query parameter of Kafka offset ranges (built by `listed`) into a relation
 * with the columns `topic`, `partition` and `offsets`.
 */
const relation = (parameter: string): string =>
  `(SELECT topic, partition, range_agg(int8range(first, last, '[]')) AS offsets
    FROM json_to_recordset(${parameter}) AS e (topic text, partition int, first int8, last int8)
    GROUP BY topic, partition)`;

const listed = (offsets: readonly TopicOffsets[]): string =>
  JSON.stringify(
    offsets.flatMap(({ topic, kafkaPartition: partition, ranges }) =>
      ranges.map((range) => ({ topic, partition, ...range })),
    ),
  );

/**
 * Returns the subset of `offsets` already ingested, by runs that were not rolled back or by earlier batches
 * of this run.
 */
export const ingestedOffsets = async (
  db: Db,
  table: string,
  offsets: readonly TopicOffsets[],
): Promise<TopicOffsets[]> => {
  if (offsets.length === 0) return [];
  const { rows } = await db.query<TopicOffsets>(
    `SELECT topic, partition AS "kafkaPartition",
       (SELECT json_agg(json_build_object('first', lower(taken), 'last', upper(taken) - 1)) FROM unnest(both_have) AS taken) AS ranges
     FROM (SELECT new.topic, new.partition, range_agg(new.offsets * old.offsets) AS both_have
           FROM ${relation('$2')} AS new JOIN consolidate_offsets AS old
             ON table_name = $1 AND old.topic = new.topic AND kafka_partition = partition AND old.offsets && new.offsets
           GROUP BY new.topic, new.partition) AS s`,
    [table, listed(offsets)],
  );
  return rows;
};

/**
 * Counts the gaps between ingested offset ranges. Offsets before the first range do not count, since the
 * topic may be older than the sink. In a compacted or transactional topic, gaps do not mean data loss.
 */
export const countGaps = async (
  db: Db,
  table: string,
  places: readonly { topic: string; kafkaPartition: number }[],
): Promise<number> => {
  const { rows } = await db.query<{ gaps: number }>(
    `SELECT coalesce(sum((SELECT count(*) - 1 FROM unnest(taken))), 0)::int AS gaps
     FROM (SELECT range_agg(offsets) AS taken FROM consolidate_offsets
           WHERE table_name = $1 AND (topic, kafka_partition) IN (SELECT * FROM unnest($2::text[], $3::int[]))
           GROUP BY topic, kafka_partition) AS s`,
    [table, places.map(({ topic }) => topic), places.map(({ kafkaPartition }) => kafkaPartition)],
  );
  return rows[0]?.gaps ?? 0;
};

export const storeOffsets = async (
  tx: Tx,
  { table, runId }: Pick<TableRun, 'table' | 'runId'>,
  batch: number,
  offsets: readonly TopicOffsets[],
): Promise<void> => {
  if (offsets.length === 0) return;
  await tx.query(
    `INSERT INTO consolidate_offsets (table_name, topic, kafka_partition, run_id, batch, offsets)
     SELECT $1, topic, partition, $2, $3, offsets FROM ${relation('$4')} AS new`,
    [table, runId, batch, listed(offsets)],
  );
};
