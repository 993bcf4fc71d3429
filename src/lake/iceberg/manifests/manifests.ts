import { schemaById, type TableMetadata } from '../metadata.ts';
import { bigEndianTwosComplement, encodeValue, fromBigEndianTwosComplement } from '../scan/bounds.ts';
import { decimalOf, type Type } from '../schema/schema.ts';
import { compareValues, type Value } from '../values.ts';
import { type AvroRecord, type AvroSchema, readAvro, writeAvro } from './avro.ts';
import type { DataFile, PartitionValue } from './data-file.ts';
import {
  boolean,
  bytes,
  field,
  int,
  type Kind,
  listOf,
  long,
  longId,
  mapOf,
  type Names,
  oneOf,
  optional,
  recordOf,
  text,
} from './records.ts';
import { avroType, decimalBytes, type PartitionColumn, partitionColumns } from './schemas.ts';

/** A manifest's entry in a manifest list. */
export type ManifestFile = {
  readonly path: string;
  readonly length: number;
  readonly specId: number;
  readonly content: 'data' | 'deletes';
  readonly sequenceNumber: number;
  readonly minSequenceNumber: number;
  readonly addedSnapshotId: string;
  readonly addedFiles: number;
  readonly existingFiles: number;
  readonly deletedFiles: number;
  readonly addedRows: number;
  readonly existingRows: number;
  readonly deletedRows: number;
  /** Ranges of the partition values, in the order of the partition spec's fields. Absent if unknown. */
  readonly partitions?: readonly PartitionSummary[];
  readonly keyMetadata?: Uint8Array;
};

export type PartitionSummary = {
  readonly containsNull: boolean;
  readonly containsNan?: boolean;
  readonly lower?: Uint8Array;
  readonly upper?: Uint8Array;
};

export type EntryStatus = 'existing' | 'added' | 'deleted';

export type ManifestEntry = {
  readonly status: EntryStatus;
  readonly snapshotId: string;
  readonly sequenceNumber: number;
  readonly fileSequenceNumber: number;
  readonly file: DataFile;
};

/** An entry to be written; null sequence numbers are inherited from the manifest list when it is read. */
export type NewEntry = {
  readonly status: EntryStatus;
  readonly snapshotId: string;
  readonly sequenceNumber: number | null;
  readonly fileSequenceNumber: number | null;
  readonly file: DataFile;
};

const writePartitionValue = (type: Type, value: PartitionValue): unknown => {
  const decimal = decimalOf(type);
  if (decimal && value !== null) {
    const short = bigEndianTwosComplement(BigInt(value as bigint));
    const fill = (short[0] ?? 0) >= 0x80 ? 0xff : 0;
    return Buffer.concat([Buffer.alloc(decimalBytes(decimal.precision) - short.length, fill), short]);
  }
  return value instanceof Uint8Array ? Buffer.from(value) : value;
};

const readPartitionValue = (type: Type, raw: unknown): PartitionValue => {
  if (raw === null || raw === undefined) return null;
  if (raw instanceof Uint8Array) {
    return decimalOf(type) ? fromBigEndianTwosComplement(Buffer.from(raw)) : Buffer.from(raw);
  }
  if (typeof raw === 'bigint') return type === 'int' || type === 'date' ? Number(raw) : raw;
  // A partition value may have been written as an int although its column is now a long.
  if (typeof raw === 'number') return type === 'long' || type === 'time' ? BigInt(raw) : raw;
  return raw as PartitionValue;
};

/**
 * Avro codec for a partition: a record with one field per column of the partition spec, represented in memory
 * as an array of values in the same order.
 */
const partitionOf = (columns: readonly PartitionColumn[]): Kind<readonly PartitionValue[]> => ({
  type: {
    type: 'record',
    name: 'r102',
    fields: columns.map(({ avroName: name, type, fieldId }) => ({
      name,
      type: ['null', avroType(type, fieldId)],
      default: null,
      'field-id': fieldId,
    })),
  },
  write: (values) =>
    Object.fromEntries(
      columns.map(({ avroName, type }, at) => [avroName, writePartitionValue(type, values[at] ?? null)]),
    ),
  read: (raw, names) => {
    const record = (raw ?? {}) as AvroRecord;
    return columns.map(({ avroName, type, fieldId }) =>
      readPartitionValue(type, record[names.get(fieldId) ?? avroName]),
    );
  },
});

/**
 * A data file as stored in a manifest. It has no `specId`, because the manifest records one for all its
 * files.
 */
type StoredFile = Omit<DataFile, 'specId'> & { readonly keyMetadata?: Uint8Array | null };

type StoredEntry = Partial<Omit<NewEntry, 'status' | 'file'>> & {
  readonly status: NewEntry['status'];
  readonly file: StoredFile;
};

const entryOf = (columns: readonly PartitionColumn[]): Kind<StoredEntry> =>
  recordOf<StoredEntry>('manifest_entry', {
    status: field(0, 'status', oneOf(['existing', 'added', 'deleted'])),
    snapshotId: optional(1, 'snapshot_id', longId),
    sequenceNumber: optional(3, 'sequence_number', long),
    fileSequenceNumber: optional(4, 'file_sequence_number', long),
    file: field(
      2,
      'data_file',
      recordOf<StoredFile>('r2', {
        content: field(134, 'content', oneOf(['data', 'position-deletes', 'equality-deletes'])),
        path: field(100, 'file_path', text),
        format: field(101, 'file_format', { ...text, read: (raw) => String(raw).toUpperCase() }),
        partition: field(102, 'partition', partitionOf(columns)),
        records: field(103, 'record_count', long),
        bytes: field(104, 'file_size_in_bytes', long),
        columnSizes: optional(108, 'column_sizes', mapOf(117, 118, long)),
        valueCounts: optional(109, 'value_counts', mapOf(119, 120, long)),
        nullCounts: optional(110, 'null_value_counts', mapOf(121, 122, long)),
        nanCounts: optional(137, 'nan_value_counts', mapOf(138, 139, long)),
        lowerBounds: optional(125, 'lower_bounds', mapOf(126, 127, bytes)),
        upperBounds: optional(128, 'upper_bounds', mapOf(129, 130, bytes)),
        keyMetadata: optional(131, 'key_metadata', bytes),
        splitOffsets: optional(132, 'split_offsets', listOf(133, long)),
        equalityIds: optional(135, 'equality_ids', listOf(136, int)),
        sortOrderId: optional(140, 'sort_order_id', int),
        referencedDataFile: optional(143, 'referenced_data_file', text),
      }),
    ),
  });

const manifestFile = recordOf<ManifestFile>('manifest_file', {
  path: field(500, 'manifest_path', text),
  length: field(501, 'manifest_length', long),
  specId: field(502, 'partition_spec_id', int),
  content: field(517, 'content', oneOf(['data', 'deletes'])),
  sequenceNumber: field(515, 'sequence_number', long),
  minSequenceNumber: field(516, 'min_sequence_number', long),
  addedSnapshotId: field(503, 'added_snapshot_id', longId),
  addedFiles: field(504, 'added_files_count', int),
  existingFiles: field(505, 'existing_files_count', int),
  deletedFiles: field(506, 'deleted_files_count', int),
  addedRows: field(512, 'added_rows_count', long),
  existingRows: field(513, 'existing_rows_count', long),
  deletedRows: field(514, 'deleted_rows_count', long),
  partitions: optional(
    507,
    'partitions',
    listOf(
      508,
      recordOf<PartitionSummary>('r508', {
        containsNull: field(509, 'contains_null', boolean),
        containsNan: optional(518, 'contains_nan', boolean),
        lower: optional(510, 'lower_bound', bytes),
        upper: optional(511, 'upper_bound', bytes),
      }),
    ),
  ),
  keyMetadata: optional(519, 'key_metadata', bytes),
});

/** The table metadata needed to read or write a manifest. */
export type ManifestTable = Pick<
  TableMetadata,
  'location' | 'schemas' | 'current-schema-id' | 'partition-specs'
>;

export const specColumns = (table: ManifestTable, specId: number): PartitionColumn[] => {
  const spec = table['partition-specs'].find((candidate) => candidate['spec-id'] === specId);
  if (!spec) throw new Error(`the table has no partition spec ${specId}`);
  return partitionColumns(spec, table.schemas);
};

/** The bytes of a manifest of data files or of delete files. */
export const encodeManifest = (
  table: ManifestTable,
  specId: number,
  content: 'data' | 'deletes',
  entries: readonly NewEntry[],
): Buffer => {
  const schema = schemaById(table, table['current-schema-id']);
  const spec = table['partition-specs'].find((candidate) => candidate['spec-id'] === specId);
  const entry = entryOf(specColumns(table, specId));
  return writeAvro(entry.type, entries.map(entry.write) as AvroRecord[], {
    schema: JSON.stringify(schema),
    'schema-id': String(schema['schema-id']),
    'partition-spec': JSON.stringify(spec?.fields ?? []),
    'partition-spec-id': String(specId),
    'format-version': '2',
    content,
  });
};

/** Reads a manifest; sequence numbers that are null are taken from its entry in the manifest list, as the spec says. */
export const decodeManifest = (
  table: ManifestTable,
  { path, specId, sequenceNumber, addedSnapshotId }: ManifestFile,
  bytes: Buffer,
): ManifestEntry[] => {
  const avro = readAvro(bytes, path);
  const names = namesById(avro.schema);
  const { read } = entryOf(specColumns(table, specId));
  return avro.records.map((record) => {
    const { file, status, ...numbers } = read(record, names);
    if (file.keyMetadata) throw new Error(`${file.path} is encrypted; encrypted files are not supported`);
    const inherited = status === 'added' ? sequenceNumber : 0;
    return {
      status,
      snapshotId: numbers.snapshotId ?? addedSnapshotId,
      sequenceNumber: numbers.sequenceNumber ?? inherited,
      fileSequenceNumber: numbers.fileSequenceNumber ?? inherited,
      file: { ...file, specId },
    };
  });
};

const namesById = (schema: AvroSchema): Names => {
  const names = new Map<number, string>();
  const visit = (part: unknown): void => {
    if (Array.isArray(part)) part.forEach(visit);
    else if (typeof part === 'object' && part !== null) {
      if ('field-id' in part && 'name' in part) names.set(Number(part['field-id']), String(part.name));
      for (const inner of Object.values(part)) visit(inner);
    }
  };
  visit(schema);
  return names;
};

/** The bytes of a manifest list. */
export const encodeManifestList = (
  manifests: readonly ManifestFile[],
  snapshot: { snapshotId: string; parentId: string | null; sequenceNumber: number },
): Buffer =>
  writeAvro(manifestFile.type, manifests.map(manifestFile.write) as AvroRecord[], {
    'snapshot-id': snapshot.snapshotId,
    'parent-snapshot-id': snapshot.parentId ?? 'null',
    'sequence-number': String(snapshot.sequenceNumber),
    'format-version': '2',
  });

export const decodeManifestList = (bytes: Buffer, path: string): ManifestFile[] => {
  const { schema, records } = readAvro(bytes, path);
  const names = namesById(schema);
  return records.map((record) => manifestFile.read(record, names));
};

/** Computes the partition value ranges that a manifest list stores for a manifest. */
export const summarizePartitions = (
  columns: readonly PartitionColumn[],
  files: readonly DataFile[],
): PartitionSummary[] =>
  columns.map((column, at) => {
    const values = files.map((file) => file.partition[at] ?? null);
    const isNan = (value: PartitionValue): boolean => typeof value === 'number' && Number.isNaN(value);
    let [min, max]: [Value | null, Value | null] = [null, null];
    for (const value of values) {
      if (value === null || isNan(value)) continue;
      if (min === null || compareValues(value, min) < 0) min = value;
      if (max === null || compareValues(value, max) > 0) max = value;
    }
    return {
      containsNull: values.includes(null),
      // Optional in the specification, but Spark cannot read the table `all_manifests` without it.
      containsNan: values.some(isNan),
      ...(min === null ? {} : { lower: encodeValue(column.type, min) }),
      ...(max === null ? {} : { upper: encodeValue(column.type, max) }),
    };
  });
