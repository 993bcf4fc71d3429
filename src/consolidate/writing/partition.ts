import { type PartitionValue, partitionFields, type Table } from '../../lake/lake.ts';
import type { Batch } from '../plan.ts';

/** The columns that a table is partitioned by, whatever the transform. */
export const partitionColumns = (table: Table): string[] =>
  partitionFields(table).map(({ column }) => column);

/**
 * Returns the partition values that all rows of a batch share, in the order of the table's partition spec.
 */
export const partitionOf = (
  table: Table,
  { group, ingestedAt }: { group: Batch['group']; ingestedAt: Date },
): PartitionValue[] => {
  return partitionFields(table).map(({ column, transform }) => {
    if (column === 'topic' && transform === 'identity') return group.topic;
    if (column === 'kafka_partition' && transform === 'identity') return group.kafkaPartition;
    if (transform === 'void') return null;
    const hours = Math.floor(ingestedAt.getTime() / 3_600_000);
    const years = ingestedAt.getUTCFullYear() - 1970;
    const times: Record<string, number> = {
      hour: hours,
      day: Math.floor(hours / 24),
      month: years * 12 + ingestedAt.getUTCMonth(),
      year: years,
    };
    const value = times[transform];
    if ((column === 'ingested_at' || column === 'quarantined_at') && value !== undefined) return value;
    throw new Error(
      `${table.name.namespace}.${table.name.name} is partitioned by ${transform}(${column}); consolidation writes only to ` +
        'hour, day, month or year of ingested_at, topic and kafka_partition',
    );
  });
};
