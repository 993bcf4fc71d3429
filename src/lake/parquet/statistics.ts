import { open } from 'node:fs/promises';
import type { DuckDBConnection } from '@duckdb/node-api';
import { deserializeTCompactProtocol } from 'hyparquet/src/thrift.js';
import { allRows, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { decodeValue, lowerBound, upperBound } from '../iceberg/scan/bounds.ts';
import { decimalOf, type FoundField, fieldsById, type Schema, type Type } from '../iceberg/schema/schema.ts';
import { compareValues, type Value } from '../iceberg/values.ts';

/** The statistics that a manifest records for a Parquet file. Maps are keyed by field id. */
export type FileStats = {
  readonly records: number;
  readonly columnSizes: Map<number, number>;
  readonly valueCounts: Map<number, number>;
  readonly nullCounts: Map<number, number>;
  readonly nanCounts: Map<number, number>;
  readonly lowerBounds: Map<number, Uint8Array>;
  readonly upperBounds: Map<number, Uint8Array>;
  readonly splitOffsets: readonly number[];
};

/** The parts of a Parquet footer that are used here. Fields are named by their numbers in parquet.thrift. */
type Footer = {
  readonly field_2: readonly SchemaElement[];
  /** Thrift field `num_rows`: the number of rows in the Parquet file. */
  readonly field_3: bigint;
  /**
   * Thrift field `row_groups`: the Parquet file's row groups, each with the metadata of its column chunks.
   */
  readonly field_4: readonly { readonly field_1: readonly { readonly field_3: Chunk }[] }[];
};

/** Thrift fields `name`, `num_children` and `field_id`, in that order. */
type SchemaElement = { readonly field_4: Uint8Array; readonly field_5?: number; readonly field_9?: number };

/**
 * Thrift fields `num_values`, `total_compressed_size`, `data_page_offset`, `dictionary_page_offset` and
 * `statistics`, in that order.
 */
type Chunk = {
  readonly field_5: bigint;
  readonly field_7: bigint;
  readonly field_9: bigint;
  readonly field_11?: bigint;
  /** Column statistics: Thrift fields `null_count`, `max_value` and `min_value`, in that order. */
  readonly field_12?: {
    readonly field_3?: bigint;
    readonly field_5?: Uint8Array;
    readonly field_6?: Uint8Array;
  };
};

/**
 * Reads a local Parquet file's statistics from its footer, by field id. A column gets bounds only if it is
 * not repeated and every row group has them.
 * @throws Error if the file's columns lack the schema's field ids, or a required column has nulls
 */
export const parquetStats = async (
  connection: DuckDBConnection,
  schema: Schema,
  path: string,
): Promise<FileStats> => {
  await using file = await open(path);
  const { size } = await file.stat();
  const read = async (from: number, length: number): Promise<Buffer> =>
    (await file.read({ buffer: Buffer.alloc(length), position: from })).buffer;
  const length = (await read(size - 8, 4)).readUInt32LE();
  const stats = footerStats(schema, await read(size - 8 - length, length), path);
  await countNans(connection, schema, path, stats);
  return stats;
};

/**
 * Like `parquetStats`, but from the bytes of a footer. NaN counts are left empty, because footers do not
 * record them.
 */
export const footerStats = (schema: Schema, bytes: Uint8Array, path: string): FileStats => {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const footer = deserializeTCompactProtocol({ view, offset: 0 }) as Footer;
  const groups = footer.field_4.map((group) => group.field_1.map((column) => column.field_3));
  const stats: FileStats = {
    records: Number(footer.field_3),
    columnSizes: new Map(),
    valueCounts: new Map(),
    nullCounts: new Map(),
    nanCounts: new Map(),
    lowerBounds: new Map(),
    upperBounds: new Map(),
    // A row group's offset is that of its first column's first page.
    splitOffsets: groups.map(([first]) => Number(first?.field_11 ?? first?.field_9)),
  };
  for (const [at, field] of leafFields(footer.field_2, schema, path).entries())
    addColumn(
      stats,
      field,
      groups.flatMap((columns) => columns[at] ?? []),
    );
  requireValues(schema, stats, path);
  return stats;
};

/** The schema's field of each leaf column, in the order of the file's columns. */
const leafFields = (elements: readonly SchemaElement[], schema: Schema, path: string): FoundField[] => {
  const known = fieldsById(schema);
  return elements
    .slice(1)
    .filter((element) => !element.field_5)
    .map(({ field_4: name, field_9: id }) => {
      const field = id === undefined ? undefined : known.get(id);
      if (!field) {
        throw new Error(
          `column ${Buffer.from(name).toString()} of ${path} has ${id === undefined ? 'no field id' : `field id ${id}`}, which is not in the table's schema ${schema['schema-id']}: write the file with copyOptions(table)`,
        );
      }
      return field;
    });
};

const addColumn = (stats: FileStats, { id, type, repeated }: FoundField, chunks: readonly Chunk[]): void => {
  const sum = (values: readonly (bigint | undefined)[]): number =>
    values.reduce<number>((all, value) => all + Number(value), 0);
  const nulls = sum(chunks.map(({ field_12: found }) => found?.field_3));
  stats.columnSizes.set(id, sum(chunks.map((chunk) => chunk.field_7)));
  stats.valueCounts.set(id, sum(chunks.map((chunk) => chunk.field_5)));
  if (!Number.isNaN(nulls)) stats.nullCounts.set(id, nulls);
  if (repeated) return;
  const filled = chunks.filter((chunk) => chunk.field_12?.field_3 !== chunk.field_5);
  const [min] = inOrder(
    type,
    filled.map(({ field_12: found }) => found?.field_6),
  );
  const max = inOrder(
    type,
    filled.map(({ field_12: found }) => found?.field_5),
  ).at(-1);
  if (min === undefined || max === undefined) return;
  stats.lowerBounds.set(id, lowerBound(type, min));
  const raised = upperBound(type, max);
  if (raised) stats.upperBounds.set(id, raised);
};

/** Decodes and sorts the row groups' bounds. Returns an empty array if any row group lacks one. */
const inOrder = (type: Type, found: readonly (Uint8Array | undefined)[]): Value[] => {
  const values = found.flatMap((bytes) => (bytes && valueIn(type, bytes)) ?? []);
  return values.length === found.length ? values.sort(compareValues) : [];
};

/**
 * Decodes a Parquet statistic. The encoding matches Iceberg's, except that decimals of up to 18 digits are
 * little-endian.
 */
const valueIn = (type: Type, bytes: Uint8Array): Value | null => {
  const value = decodeValue(type, (decimalOf(type)?.precision ?? 38) > 18 ? bytes : bytes.toReversed());
  return typeof value === 'number' && !Number.isFinite(value) ? null : value;
};

const requireValues = (schema: Schema, stats: FileStats, path: string): void => {
  for (const field of schema.fields) {
    if (!field.required || typeof field.type !== 'string') continue;
    if (!stats.valueCounts.has(field.id) && stats.records > 0)
      throw new Error(`${path} lacks the required column ${field.name}`);
    const nulls = stats.nullCounts.get(field.id) ?? 0;
    if (nulls > 0)
      throw new Error(`${path} has ${plainCount(nulls, 'row')} without the required column ${field.name}`);
  }
};

/**
 * Counts the NaNs in float columns. Footers omit them, and readers need the count to know whether bounds
 * cover all values.
 */
const countNans = async (
  connection: DuckDBConnection,
  schema: Schema,
  path: string,
  { valueCounts, nanCounts }: FileStats,
): Promise<void> => {
  const floats = [...fieldsById(schema).values()].filter(
    ({ id, type, repeated }) => valueCounts.has(id) && !repeated && (type === 'float' || type === 'double'),
  );
  if (floats.length === 0) return;
  const counts = floats.map(
    ({ id, path: names }) =>
      `count(*) FILTER (isnan(${names.map(quoteName).join('.')})) AS ${quoteName(String(id))}`,
  );
  const [row] = await allRows(
    connection,
    `SELECT ${counts.join(', ')} FROM read_parquet(${quoteText(path)})`,
  );
  for (const [id, count] of Object.entries(row ?? {})) nanCounts.set(Number(id), Number(count));
};
