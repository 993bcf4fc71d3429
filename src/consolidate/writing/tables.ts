import type { PartitionBy, TableDefinition } from '../../lake/lake.ts';
import { rawColumns } from '../../lake/lake.ts';
import { ExpectedError } from '../../platform/errors.ts';

/**
 * Columns of an events table, in order. The document is stored verbatim as JSON text; its fields get types
 * only in the domain tables derived from it.
 */
export const eventColumns: TableDefinition['columns'] = [
  { name: 'source', type: 'string', required: true, doc: 'URL of the source directory or bucket' },
  { name: 'object_key', type: 'string', required: true, doc: 'Key of the object within the source' },
  { name: 'position', type: 'int', required: true, doc: 'Zero-based position of the document in the object' },
  { name: 'topic', type: 'string', doc: 'Kafka topic, from the name of the object' },
  { name: 'kafka_partition', type: 'int', doc: 'Kafka partition, from the name of the object' },
  {
    name: 'kafka_offset',
    type: 'long',
    doc: 'Kafka offset: the offset in the object name plus the position',
  },
  {
    name: 'ingested_at',
    type: 'timestamptz',
    required: true,
    doc: 'Start of the run that loaded the document',
  },
  { name: 'run_id', type: 'string', required: true, doc: 'Run that loaded the document' },
  {
    name: rawColumns.documents.document,
    type: 'string',
    required: true,
    doc: 'The original document, byte for byte',
  },
];

export const quarantineColumns: TableDefinition['columns'] = [
  { name: 'id', type: 'string', required: true, doc: 'Hash of the content and its location in the source' },
  { name: 'source', type: 'string', required: true },
  { name: 'object_key', type: 'string', required: true },
  { name: 'position', type: 'int', required: true, doc: 'Zero-based position of the record in the object' },
  { name: 'topic', type: 'string' },
  { name: 'kafka_partition', type: 'int' },
  { name: 'kafka_offset', type: 'long' },
  { name: 'reason', type: 'string', required: true },
  {
    name: 'fault_at',
    type: 'long',
    required: true,
    doc: 'Byte offset of the error in the decompressed object',
  },
  { name: rawColumns.consolidateQuarantine.bytes, type: 'binary', required: true, doc: 'The original bytes' },
  { name: 'raw_bytes', type: 'long', required: true, doc: 'Length of the original, in bytes' },
  { name: 'raw_cut', type: 'boolean', required: true, doc: 'True if only the first 8 MiB are kept' },
  { name: 'content_hash', type: 'string', required: true },
  { name: 'quarantined_at', type: 'timestamptz', required: true },
  { name: 'run_id', type: 'string', required: true },
];

/** Returns the name of an events table's quarantine table. */
export const quarantineTable = (table: string): string => `${table}_quarantine`;

const kafkaColumns = ['topic', 'kafka_partition'];

/**
 * Parses a `--partition` value such as `day(ingested_at),topic`. Accepts `topic`, `kafka_partition`, and the
 * hour, day, month or year of `ingested_at`. All rows of a batch can share these values, so each batch is
 * written as one file.
 * @throws ExpectedError
 */
export const parsePartitionBy = (text: string): PartitionBy[] =>
  text.split(',').map((part) => {
    const column = part.trim();
    if (kafkaColumns.includes(column)) return { column, transform: 'identity' };
    const time = /^(hour|day|month|year)\(ingested_at\)$/.exec(column)?.[1];
    if (time === 'hour' || time === 'day' || time === 'month' || time === 'year') {
      return { column: 'ingested_at', transform: time };
    }
    throw new ExpectedError(
      `--partition: expected hour(ingested_at), day(ingested_at), month(ingested_at), year(ingested_at), topic or kafka_partition, separated by commas, found ${JSON.stringify(column)}`,
    );
  });

export const defaultPartitionBy: PartitionBy[] = [{ column: 'ingested_at', transform: 'day' }];
