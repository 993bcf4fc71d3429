import { constants, zstdCompressSync } from 'node:zlib';
import { ByteWriter, ParquetWriter, type SchemaElement } from 'hyparquet-writer';
import { freeBytes } from '../../platform/io/free-bytes.ts';
import type { Store } from '../../platform/store/store.ts';
import { sumOf } from '../../shared/sum.ts';
import { writeLocation } from '../iceberg/io.ts';
import type { DataFile } from '../iceberg/manifests/data-file.ts';
import { currentSchema, defaultSpec } from '../iceberg/metadata.ts';
import { applyTransform } from '../iceberg/partitions/transforms.ts';
import type { Field, Schema } from '../iceberg/schema/schema.ts';
import type { Table } from '../iceberg/table.ts';
import type { Value } from '../iceberg/values.ts';
import { footerStats } from './statistics.ts';
import { newDataFile } from './writer.ts';

/**
 * A cell value, represented as in `Value`: `int` and `date` as number, `long` and timestamps (microseconds)
 * as bigint.
 */
export type RowValue = Value | null;

/** The `created_by` in the footer of each file. */
export const rowWriterName = 'lastro';

const timestamp = (isAdjustedToUTC: boolean): Partial<SchemaElement> => ({
  type: 'INT64',
  logical_type: { type: 'TIMESTAMP', isAdjustedToUTC, unit: 'MICROS' },
});

/** The Parquet type of each Iceberg type that `writeRows` supports. */
const kinds: Record<string, Partial<SchemaElement>> = {
  int: { type: 'INT32' },
  date: { type: 'INT32', converted_type: 'DATE', logical_type: { type: 'DATE' } },
  long: { type: 'INT64' },
  timestamp: timestamp(false),
  timestamptz: { ...timestamp(true), converted_type: 'TIMESTAMP_MICROS' },
  string: { type: 'BYTE_ARRAY', converted_type: 'UTF8', logical_type: { type: 'STRING' } },
  binary: { type: 'BYTE_ARRAY' },
};

const elementOf = ({ id, name, type, required }: Field): SchemaElement => {
  const kind = kinds[String(type)];
  if (!kind) {
    throw new Error(`column ${name}: expected ${Object.keys(kinds).join(', ')}, found ${String(type)}`);
  }
  return { name, field_id: id, repetition_type: required ? 'REQUIRED' : 'OPTIONAL', ...kind };
};

/** With room for the worst case, zstd reads its input in place instead of copying it through a window. */
const zstd = (bytes: Uint8Array): Uint8Array =>
  zstdCompressSync(bytes, {
    chunkSize: bytes.length + (bytes.length >> 7) + 1024,
    params: { [constants.ZSTD_c_compressionLevel]: 1 },
  });

/** Returns the bytes of a Parquet file with one row group. */
const encodeRows = (schema: Schema, rows: readonly (readonly RowValue[])[]): Buffer => {
  const { fields } = schema;
  const columnData = fields.map(({ name, required }, at) => {
    const data = rows.map((row) => row[at] ?? null);
    const missing = required ? data.indexOf(null) : -1;
    if (missing >= 0) throw new Error(`row ${missing} lacks the required column ${name}`);
    return { name, data, encoding: 'PLAIN' as const };
  });

  // The writer copies each compressed page into the file before it encodes the next one.
  let lastPage: Uint8Array[] = [];
  const compressPage = (page: Uint8Array): Uint8Array => {
    lastPage.forEach(freeBytes);
    const compressed = zstd(page);
    lastPage = [page, compressed];
    return compressed;
  };

  const binaryBytes = sumOf(rows.flat(), (value) => (value instanceof Uint8Array ? value.length : 0));
  const writer = new ByteWriter(1024 * 1024 + (binaryBytes >> 1));
  const parquet = new ParquetWriter({
    writer,
    schema: [{ name: 'schema', num_children: fields.length }, ...fields.map(elementOf)],
    codec: 'ZSTD',
    compressors: { ZSTD: compressPage },
    kvMetadata: [{ key: 'iceberg.schema', value: JSON.stringify(schema) }],
    createdBy: rowWriterName,
  });
  parquet.write({ columnData, rowGroupSize: rows.length });
  parquet.finish();

  const content = Buffer.from(writer.getBuffer());
  [...lastPage, writer.getBytes()].forEach(freeBytes);
  return content;
};

/**
 * Writes one partition's rows as a single data file. Each row has a value for every column, in table order.
 * For small batches this is cheaper than DuckDB, which would take each value separately, copy it several
 * times and go through a local file. Nothing is visible before a commit.
 * @throws Error for a column type that is not in `kinds`, or a missing required value
 */
export const writeRows = async (
  store: Store,
  table: Table,
  rows: readonly (readonly RowValue[])[],
): Promise<DataFile> => {
  const { metadata } = table;
  const schema = currentSchema(metadata);
  const { fields } = schema;
  if (rows.length === 0) throw new Error('no rows to write');
  const content = encodeRows(schema, rows);
  const partition = defaultSpec(metadata).fields.map(({ transform, 'source-id': id }) => {
    const at = fields.findIndex((field) => field.id === id);
    return applyTransform(transform, fields[at]?.type ?? 'string', rows[0]?.[at] ?? null);
  });
  const file = newDataFile(metadata, partition);
  const footer = content.subarray(-8 - content.readUInt32LE(content.length - 8), -8);
  return {
    ...file,
    ...footerStats(schema, footer, file.path),
    bytes: await writeLocation(store, file.path, content),
  };
};
