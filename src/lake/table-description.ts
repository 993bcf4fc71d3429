import { rowsIn } from './iceberg/deletes.ts';
import type { LiveFile, PartitionValue } from './iceberg/manifests/data-file.ts';
import { partitionColumns } from './iceberg/manifests/schemas.ts';
import {
  currentSchema,
  defaultSortOrder,
  defaultSpec,
  type Snapshot,
  type TableMetadata,
} from './iceberg/metadata.ts';
import { mainBranch } from './iceberg/refs.ts';
import { planFiles } from './iceberg/scan/scan.ts';
import { fieldsById, type Type } from './iceberg/schema/schema.ts';
import type { Lake, Table } from './iceberg/table.ts';

/** A table's description, for both text and JSON output. */
export type TableDescription = Awaited<ReturnType<typeof describeTable>>;

/**
 * Describes a table from its current snapshot's manifests, without opening data files. Sizes are Parquet
 * bytes; times are ISO 8601.
 */
export const describeTable = async (lake: Lake, table: Table) => {
  const { metadata } = table;
  const { files, total, snapshotId } = await planFiles(lake, table);
  const deletes = [...new Set(files.flatMap((each) => each.deletes))];
  const target = Number(metadata.properties['write.target-file-size-bytes'] ?? 128 * 1024 * 1024);
  return {
    name: `${table.name.namespace}.${table.name.name}`,
    location: metadata.location,
    uuid: metadata['table-uuid'],
    formatVersion: metadata['format-version'],
    rows: total.records - rowsIn(deletes.filter(({ content }) => content === 'position-deletes')),
    files: total.files,
    bytes: total.bytes,
    // A file is small if it is below a quarter of the table's target file size.
    smallFiles: files.filter(({ file }) => file.bytes < target / 4).length,
    snapshotId,
    schema: currentSchema(metadata).fields.map(({ id, name, type, required, doc = '' }) => ({
      id,
      name,
      type: typeText(type),
      required,
      about: doc,
    })),
    // The partition fields, formatted like `dia`, `month(dia)` or `bucket[16](ordem_id)`.
    partitionBy: defaultSpec(metadata).fields.map((field) => transformed(metadata, field)),
    sortBy: defaultSortOrder(metadata).fields.map(
      (field) => `${transformed(metadata, field)} ${field.direction} ${field['null-order']}`,
    ),
    properties: metadata.properties,
    // The partitions of the current snapshot, with the most rows first.
    partitions: partitionsOf(
      metadata,
      files.map(({ file }) => file),
    ),
    // Snapshots, oldest first.
    snapshots: metadata.snapshots.map(describeSnapshot),
    // Branches and tags besides main.
    refs: Object.entries(metadata.refs)
      .filter(([ref]) => ref !== mainBranch)
      .map(([ref, { type, 'snapshot-id': at, 'max-ref-age-ms': maxAgeMs }]) => ({
        name: ref,
        type,
        snapshotId: at,
        maxAgeMs: maxAgeMs ?? null,
      })),
  };
};

const describeSnapshot = (snapshot: Snapshot) => {
  const count = (key: string): number => Number(snapshot.summary[key] ?? 0);
  return {
    id: snapshot['snapshot-id'],
    at: new Date(snapshot['timestamp-ms']).toISOString(),
    operation: snapshot.summary.operation,
    rows:
      snapshot.summary['total-records'] === undefined
        ? null
        : count('total-records') - count('total-position-deletes'),
    addedRows: count('added-records'),
    addedFiles: count('added-data-files'),
    removedFiles: count('deleted-data-files'),
  };
};

const transformed = (
  metadata: TableMetadata,
  { 'source-id': id, transform }: { 'source-id': number; transform: string },
): string => {
  const column = fieldsById(currentSchema(metadata)).get(id)?.path.join('.') ?? `column ${id}`;
  return transform === 'identity' ? column : `${transform}(${column})`;
};

const partitionsOf = (metadata: TableMetadata, files: readonly LiveFile[]) => {
  const specs = new Map(
    metadata['partition-specs'].map((spec) => [spec['spec-id'], partitionColumns(spec, metadata.schemas)]),
  );
  const found = new Map<string, { partition: string; rows: number; files: number; bytes: number }>();
  for (const file of files) {
    const parts = (specs.get(file.specId) ?? []).map(
      ({ name, transform, type }, n) =>
        `${name}=${partitionText(file.partition[n] ?? null, transform === 'identity' ? String(type) : transform)}`,
    );
    const partition = parts.join('/');
    const sum = found.get(partition) ?? {
      partition: partition || '(whole table)',
      rows: 0,
      files: 0,
      bytes: 0,
    };
    found.set(partition, {
      ...sum,
      rows: sum.rows + file.records,
      files: sum.files + 1,
      bytes: sum.bytes + file.bytes,
    });
  }
  return [...found.values()].sort((a, b) => b.rows - a.rows || (a.partition < b.partition ? -1 : 1));
};

/** Formats a partition value. Temporal values count days, microseconds, hours, months or years since 1970. */
const partitionText = (value: PartitionValue, unit: string): string => {
  if (value === null) return 'null';
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex');
  const number = Number(value);
  switch (unit) {
    case 'year':
      return String(1970 + number);
    case 'month':
      return new Date(Date.UTC(1970, number)).toISOString().slice(0, 7);
    case 'day':
    case 'date':
      return new Date(number * 86_400_000).toISOString().slice(0, 10);
    case 'hour':
      return new Date(number * 3_600_000).toISOString().slice(0, 13);
    case 'timestamp':
    case 'timestamptz':
      return new Date(number / 1_000).toISOString();
    default:
      return String(value);
  }
};

const typeText = (type: Type): string => {
  if (typeof type === 'string') return type;
  if (type.type === 'list') return `list<${typeText(type.element)}>`;
  if (type.type === 'map') return `map<${typeText(type.key)}, ${typeText(type.value)}>`;
  return `struct<${type.fields.map((field) => `${field.name}: ${typeText(field.type)}`).join(', ')}>`;
};
