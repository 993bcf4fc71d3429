import { randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { mkdtempDisposable, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { DuckDBConnection } from '@duckdb/node-api';
import { mapSettled } from '../../platform/concurrency.ts';
import { allRows, type DuckSession, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import type { Store } from '../../platform/store/store.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { rowsIn } from '../iceberg/deletes.ts';
import { writeLocation } from '../iceberg/io.ts';
import type { DataFile, PartitionValue } from '../iceberg/manifests/data-file.ts';
import { type PartitionColumn, partitionColumns } from '../iceberg/manifests/schemas.ts';
import { currentSchema, defaultSortOrder, defaultSpec, type TableMetadata } from '../iceberg/metadata.ts';
import { partitionText } from '../iceberg/partitions/partition-text.ts';
import { transformSql } from '../iceberg/partitions/transforms.ts';
import { duckType, fieldIdsSql } from '../iceberg/schema/duckdb-types.ts';
import { childrenOf, type Field, fieldsById, fixedOf } from '../iceberg/schema/schema.ts';
import type { Table } from '../iceberg/table.ts';
import { parseValue } from '../iceberg/values.ts';
import { registerBucket } from './bucket-function.ts';
import { orderBySql, type SortKey, type StagedRows, sortRows, stageRows } from './sorted-rows.ts';
import { parquetStats } from './statistics.ts';

export type WriterDeps = { readonly lake: { readonly store: Store }; readonly session: DuckSession };

export type WriteOptions = {
  /** Bytes of Parquet to aim at for one file. Default: the table's `write.target-file-size-bytes`, else 128 MiB. */
  readonly targetFileBytes?: number;
  /**
   * Rows per row group. Fewer rows allow more skipping; more compress better. Default: 122,880, capped at
   * about 16 MB.
   */
  readonly rowGroupSize?: number;
  /** The compression level, if the table uses zstd. Default: 3. */
  readonly zstdLevel?: number;
};

/** The size that a table's data files should have. */
export const targetFileBytes = ({ metadata }: Table): number =>
  Number(metadata.properties['write.target-file-size-bytes'] ?? 128 * 1024 * 1024);

/**
 * The options of a `COPY … TO … (…)` that writes a file of this table: format, field ids, compression, and the key
 * `iceberg.schema`, by which readers that know no field ids map the columns.
 */
export const copyOptions = (
  table: Pick<Table, 'metadata'>,
  options: { rowGroupSize?: number; zstdLevel?: number } = {},
): string => {
  const schema = currentSchema(table.metadata);
  for (const field of fieldsById(schema).values()) {
    if (fixedOf(field.type) !== null) {
      throw new Error(
        `${field.path.join('.')} is ${String(field.type)}, and DuckDB cannot write fixed-length binary columns`,
      );
    }
  }
  const codec = table.metadata.properties['write.parquet.compression-codec'] ?? 'zstd';
  if (!['zstd', 'snappy', 'gzip', 'uncompressed', 'lz4_raw', 'brotli'].includes(codec)) {
    throw new Error(
      `write.parquet.compression-codec is ${codec}; expected zstd, snappy, gzip, lz4_raw, brotli or uncompressed`,
    );
  }
  return [
    'FORMAT parquet',
    `COMPRESSION ${codec}`,
    ...(codec === 'zstd' && options.zstdLevel ? [`COMPRESSION_LEVEL ${options.zstdLevel}`] : []),
    ...(options.rowGroupSize === undefined ? [] : [`ROW_GROUP_SIZE ${options.rowGroupSize}`]),
    `FIELD_IDS ${fieldIdsSql(schema.fields)}`,
    `KV_METADATA {'iceberg.schema': ${quoteText(JSON.stringify(schema))}}`,
  ].join(', ');
};

const columnsOf = async (connection: DuckDBConnection, relation: string): Promise<Map<string, string>> => {
  const described = await allRows(connection, `DESCRIBE SELECT * FROM ${relation}`);
  return new Map(described.map((row) => [String(row['column_name']), String(row['column_type'])]));
};

/**
 * Returns a SELECT of the relation with the table's columns, order and types. Missing columns become null,
 * since another engine may have added them to the table.
 * @throws Error if a missing column is required
 */
export const projectToTable = async (
  connection: DuckDBConnection,
  table: Pick<Table, 'metadata'>,
  relation: string,
): Promise<string> => projectKnownColumns(table, relation, await columnsOf(connection, relation));

/** Like `projectToTable`, for a relation whose column names are known. */
export const projectKnownColumns = (
  table: Pick<Table, 'metadata'>,
  relation: string,
  given: Pick<ReadonlySet<string>, 'has'>,
): string => {
  const columns = currentSchema(table.metadata).fields.map(({ name, type, required }) => {
    if (!given.has(name) && required) throw new Error(`the required column ${name} is missing`);
    return `CAST(${given.has(name) ? quoteName(name) : 'NULL'} AS ${duckType(type)}) AS ${quoteName(name)}`;
  });
  return `SELECT ${columns.join(', ')} FROM ${relation}`;
};

/**
 * Writes the rows of `relation` (any FROM item with the table's column names) as the table's Parquet files:
 * split by partition, sorted, and near the target size. Missing columns become null. Memory use does not
 * depend on the row count. Nothing is visible before a commit.
 * @throws Error for an unknown column, or a lossy conversion (such as double to long), which needs an
 * explicit cast
 */
export const writeDataFiles = async (
  deps: WriterDeps,
  table: Table,
  relation: string,
  options: WriteOptions = {},
): Promise<DataFile[]> => {
  const { session } = deps;
  const connection = await session.connect();
  await using temporary = await mkdtempDisposable(join(session.folder, 'write-'));
  await using held = new AsyncDisposableStack();
  held.defer(() => connection.closeSync());

  registerBucket(connection);
  const columns = partitionColumns(defaultSpec(table.metadata), table.metadata.schemas);
  const select = await checkedProjection(connection, table, relation);
  const keys = columns.map((column, at) => `${partitionSql(table, column)} AS ${quoteName(keyName(at))}`);
  const { fields } = currentSchema(table.metadata);
  const staged = await stageRows(connection, `SELECT ${['*', ...keys].join(', ')} FROM (${select})`, fields);
  if (staged.rows === 0) return [];

  const order = [...(await partitionOrder(connection, staged, columns)), ...sortSql(table)];
  const maxFileBytes = options.targetFileBytes ?? targetFileBytes(table);
  const isOneSmallFile = columns.length === 0 && staged.bytes <= Math.min(smallBytes(session), maxFileBytes);
  // Sort a sixth of the memory limit at a time: a sort needs about three times its input, and DuckDB also
  // keeps as many of the staged rows in memory as fit.
  const sorted = isOneSmallFile
    ? { ...staged, orderBy: orderBySql(order) }
    : await sortRows(connection, staged, order, { pieceBytes: session.memoryBytes / 6, held });

  const partitions = await partitionRanges(connection, sorted, columns);
  const idle = [connection];
  const files = await mapSettled(partitions, concurrentWrites(session, partitions), async (partition) => {
    const own = idle.pop() ?? held.adopt(await session.connect(), (opened) => opened.closeSync());
    const fileDeps = { lake: deps.lake, session: { ...session, connection: own, folder: temporary.path } };

    const written = await writePartition(fileDeps, table, sorted, partition, options);
    idle.push(own);
    return written;
  });
  return files.flat();
};

const smallBytes = ({ memoryBytes }: DuckSession): number => Math.min(maxRowGroupBytes, memoryBytes / 24);

/** DuckDB writes a small partition on one thread, so up to three are written at once if they fit in memory. */
const concurrentWrites = (session: DuckSession, partitions: readonly Partition[]): number =>
  partitions.every(({ bytes }) => bytes <= smallBytes(session)) ? 3 : 1;

const keyName = (at: number): string => `__lastro_partition_${at}`;

/** Returns the sort keys that bring each partition's rows together. Rows that share one partition need none. */
const partitionOrder = async (
  connection: DuckDBConnection,
  staged: StagedRows,
  columns: readonly PartitionColumn[],
): Promise<SortKey[]> => {
  if (columns.length === 0) return [];

  const keys = columns.map((_, at) => quoteName(keyName(at)));
  const found = await allRows(
    connection,
    `SELECT 1 FROM ${staged.table} GROUP BY ${keys.join(', ')} LIMIT 2`,
  );
  return found.length > 1 ? keys.map((sql) => ({ sql, direction: 'asc' })) : [];
};

const partitionSql = (table: Table, column: PartitionColumn): string => {
  if (column.transform === 'void') return 'CAST(NULL AS INTEGER)';
  const source = currentSchema(table.metadata).fields.find((field) => field.id === column.sourceId);
  if (!source)
    throw new Error(
      `partition field ${column.name} uses a nested or dropped column, which is not supported for writing`,
    );
  return transformSql(column.transform, source.type, source.name);
};

const sortSql = (table: Table): SortKey[] => {
  const { fields } = currentSchema(table.metadata);
  return defaultSortOrder(table.metadata).fields.map((sort) => {
    const source = fields.find((field) => field.id === sort['source-id']);
    if (!source)
      throw new Error(`the sort order uses column id ${sort['source-id']}, which is nested or dropped`);
    const nulls = sort['null-order'] === 'nulls-last' ? 'LAST' : 'FIRST';
    return {
      sql: transformSql(sort.transform, source.type, source.name),
      direction: `${sort.direction} NULLS ${nulls}`,
    };
  });
};

/** For each target type, the source types that convert to it without loss. */
const safeCasts: Record<string, readonly string[]> = {
  INTEGER: ['TINYINT', 'SMALLINT', 'UTINYINT', 'USMALLINT'],
  BIGINT: ['TINYINT', 'SMALLINT', 'INTEGER', 'UTINYINT', 'USMALLINT', 'UINTEGER'],
  DOUBLE: ['FLOAT', 'TINYINT', 'SMALLINT', 'INTEGER'],
  FLOAT: ['TINYINT', 'SMALLINT'],
  VARCHAR: ['JSON'],
  TIMESTAMP: ['TIMESTAMP_S', 'TIMESTAMP_MS', 'DATE'],
};

const checkedProjection = async (
  connection: DuckDBConnection,
  table: Table,
  relation: string,
): Promise<string> => {
  const { fields } = currentSchema(table.metadata);
  const given = await columnsOf(connection, relation);
  for (const [name, type] of given) {
    const field = fields.find((each) => each.name === name);
    if (!field) {
      throw new Error(
        `column ${JSON.stringify(name)} is not in the table; its columns are ${fields.map((each) => each.name).join(', ')}`,
      );
    }
    requireSafeCast(field, type);
  }
  return projectKnownColumns(table, relation, given);
};

const requireSafeCast = (field: Field, given: string): void => {
  const wanted = duckType(field.type);
  const plain = (type: string): string => type.replaceAll(/["\s]/g, '').toUpperCase();
  const decimal = /^DECIMAL\((\d+),(\d+)\)$/;
  const [from, to] = [decimal.exec(given), decimal.exec(wanted)];
  const widerDecimal =
    from !== null &&
    to !== null &&
    Number(to[2]) >= Number(from[2]) &&
    Number(to[1]) - Number(to[2]) >= Number(from[1]) - Number(from[2]);
  const isSafe =
    plain(given) === plain(wanted) ||
    given === '"NULL"' ||
    given === 'NULL' ||
    widerDecimal ||
    safeCasts[wanted]?.includes(given);
  // Structs, lists and maps are not checked here: DuckDB's own cast checks them member by member.
  if (!isSafe && childrenOf(field.type).length === 0) {
    throw new Error(
      `column ${field.name} is ${given} but the table has ${wanted}: add an explicit cast to the query, because the conversion may change values`,
    );
  }
};

/** A partition's range in the table of sorted rows: `rows` consecutive rows, starting at `rowid` `first`. */
type Partition = { values: PartitionValue[]; first: number; rows: number; bytes: number };

const partitionRanges = async (
  connection: DuckDBConnection,
  sorted: StagedRows,
  columns: readonly PartitionColumn[],
): Promise<Partition[]> => {
  if (columns.length === 0) return [{ values: [], first: 0, rows: sorted.rows, bytes: sorted.bytes }];
  const names = columns.map((_, at) => quoteName(keyName(at)));
  const texts = names.map((name, at) => `CAST(${name} AS VARCHAR) AS value${at}`);
  const found = await allRows(
    connection,
    `SELECT ${texts.join(', ')}, min(rowid) AS first, max(rowid) AS last, count(*) AS n, sum(${sorted.width}) AS bytes
     FROM ${sorted.table} GROUP BY ${names.join(', ')} ORDER BY min(rowid)`,
  );
  return found.map((row) => {
    const values = columns.map((column, at) => {
      const text = row[`value${at}`] ?? null;
      const value = text === null ? null : parseValue(column.type, String(text));
      if (value === null && text !== null) {
        throw new Error(
          `${column.name}: ${String(text)} cannot be a partition value of type ${String(column.type)}`,
        );
      }
      return value;
    });
    const [first, rows] = [Number(row['first']), Number(row['n'])];
    if (Number(row['last']) - first + 1 !== rows)
      throw new Error('the sorted rows of a partition are not contiguous; nothing was written');
    return { values, first, rows, bytes: Number(row['bytes']) };
  });
};

/**
 * Maximum row group size. A writer holds a few row groups in memory, and a reader decodes a whole one to find
 * a single row.
 */
const maxRowGroupBytes = 16 * 1024 * 1024;

/** Returns the number of rows per row group, given that `rows` rows take about `bytes` in memory. */
export const rowGroupRows = (rows: number, bytes: number, max = 122_880): number =>
  Math.min(max, Math.max(2_048, Math.floor((maxRowGroupBytes * rows) / bytes)));

/**
 * Writes a partition as consecutive ranges of the sort order, each about the target size. DuckDB's own FILE_SIZE_BYTES
 * fills its files from all threads in turn, so each file would span the whole order and no reader could skip it.
 */
const writePartition = async (
  deps: WriterDeps,
  table: Table,
  sorted: StagedRows,
  { values, first, rows, bytes }: Partition,
  options: WriteOptions,
): Promise<DataFile[]> => {
  const { connection, folder } = deps.session;
  const target = options.targetFileBytes ?? targetFileBytes(table);
  const rowGroupSize = rowGroupRows(rows, bytes, options.rowGroupSize);
  const columns = currentSchema(table.metadata).fields.map((field) => quoteName(field.name));
  const copy = async (from: number, to: number): Promise<string> => {
    const local = join(folder, `${randomUUID()}.parquet`);
    await connection.run(
      `COPY (SELECT ${columns.join(', ')} FROM ${sorted.table} WHERE rowid >= ${first + from} AND rowid < ${first + to} ${sorted.orderBy ?? ''})
       TO ${quoteText(local)} (${copyOptions(table, { ...options, rowGroupSize })}, PRESERVE_ORDER true)`,
    );
    return local;
  };
  let pieces = 1;
  if (bytes > target) {
    // Write one row group as a sample, to estimate how well the rows compress.
    const sampleRows = Math.min(rows, rowGroupSize);
    const { size } = await stat(await copy(0, sampleRows));
    pieces = Math.min(rows, Math.max(1, Math.round((size * rows) / sampleRows / target)));
  }
  const files: DataFile[] = [];
  for (let piece = 0; piece < pieces; piece++) {
    const local = await copy(Math.floor((rows * piece) / pieces), Math.floor((rows * (piece + 1)) / pieces));
    files.push(await importDataFile(deps, table, local, { partition: values }));
    await rm(local);
  }
  const written = rowsIn(files);
  if (written !== rows)
    throw new Error(`expected to write ${plainCount(rows, 'row')}, wrote ${written}; nothing was committed`);
  return files;
};

/**
 * Puts a local Parquet file that was written with `copyOptions(table)` into the table's data folder and describes it.
 * Its rows must all be of `partition` (raw values in the spec's order; omit for an unpartitioned table). The local
 * file stays.
 * @throws Error for a file without the table's field ids, or with nulls in required columns; nothing is stored then
 */
export const importDataFile = async (
  deps: WriterDeps,
  table: Table,
  localFile: string,
  { partition = [] }: { partition?: readonly PartitionValue[] } = {},
): Promise<DataFile> => {
  const { metadata } = table;
  const file = newDataFile(metadata, partition);
  const stats = await parquetStats(deps.session.connection, currentSchema(metadata), localFile);
  // Size the read buffer to the file: allocating a full megabyte for a small file costs more than the rest of
  // the import.
  const highWaterMark = Math.min((await stat(localFile)).size, 1024 * 1024);
  const content = createReadStream(localFile, { highWaterMark });
  const bytes = await writeLocation(deps.lake.store, file.path, content);
  return { ...file, ...stats, bytes, sortOrderId: metadata['default-sort-order-id'] || undefined };
};

/**
 * Returns the descriptor of a new data file, with a unique path in the table's data folder.
 * @throws Error if the partition values do not fit the default spec
 */
export const newDataFile = (
  metadata: TableMetadata,
  partition: readonly PartitionValue[],
): Pick<DataFile, 'content' | 'path' | 'format' | 'specId' | 'partition'> => {
  const columns = partitionColumns(defaultSpec(metadata), metadata.schemas);
  if (partition.length !== columns.length) {
    throw new Error(
      `${metadata.location}: expected ${columns.length} partition values (${columns.map((column) => column.name).join(', ')}), found ${partition.length}`,
    );
  }
  const path = `${metadata.location}/data/${partitionFolder(columns, partition)}${randomUUID()}.parquet`;
  return { content: 'data', path, format: 'PARQUET', specId: metadata['default-spec-id'], partition };
};

/**
 * Returns a partition's folder, such as `day=2026-11-22/area=CRD/`. It is only for people and non-Iceberg
 * engines; Iceberg readers ignore it.
 */
const partitionFolder = (
  columns: readonly PartitionColumn[],
  partition: readonly PartitionValue[],
): string => {
  const parts = columns.map((column, at) => `${column.name}=${partitionText(column, partition[at] ?? null)}`);
  const encoded = parts.map((part) =>
    encodeURIComponent(part.normalize('NFC').toWellFormed()).replaceAll('%3D', '='),
  );
  // File systems limit names to 255 bytes, so the partition folder is omitted if a partition value is long.
  // The manifest still records the values.
  return encoded.some((part) => part.length > 120) ? '' : encoded.map((part) => `${part}/`).join('');
};
