import { randomUUID } from 'node:crypto';
import type { DuckDBConnection } from '@duckdb/node-api';
import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import type { Field } from '../iceberg/schema/schema.ts';

/** Rows in a table of the DuckDB session. */
export type StagedRows = {
  readonly table: string;
  readonly rows: number;
  /** Estimated in-memory size of the rows, in bytes. */
  readonly bytes: number;
  /** A SQL expression for one row's estimated in-memory size, in bytes. */
  readonly width: string;
  /** An ORDER BY clause, if the rows have yet to be sorted as they are read. */
  readonly orderBy?: string;
};

/**
 * Returns SQL that estimates a row's size in memory. DuckDB stores 16 bytes for each variable-length value in
 * addition to its content.
 */
const widthSql = (fields: readonly Field[]): string => {
  const lengths = fields.flatMap(({ name, type }) => {
    if (type === 'string') return `strlen(${quoteName(name)})`;
    if (type === 'binary') return `octet_length(${quoteName(name)})`;
    return typeof type === 'string' ? [] : `strlen(${quoteName(name)}::VARCHAR)`;
  });
  return [8 * (fields.length + lengths.length), ...lengths.map((length) => `coalesce(${length}, 0)`)].join(
    ' + ',
  );
};

const tableName = (purpose: string): string => `${purpose}_${randomUUID().replaceAll('-', '')}`;

/**
 * Runs a query into a temporary table, which can spill to disk. The query's joins and sorts then finish
 * before the Parquet writer's sort starts, so they do not compete for memory.
 */
export const stageRows = async (
  connection: DuckDBConnection,
  select: string,
  fields: readonly Field[],
): Promise<StagedRows> => {
  const table = tableName('staged');
  const width = widthSql(fields);
  await connection.run(`CREATE TEMP TABLE ${table} AS ${select}`);
  const [size] = await allRows(connection, `SELECT count(*) AS n, sum(${width}) AS bytes FROM ${table}`);
  return { table, rows: Number(size?.['n']), bytes: Number(size?.['bytes'] ?? 0), width };
};

/** An expression, and how it is ordered: `asc NULLS FIRST`. */
export type SortKey = { readonly sql: string; readonly direction: string };

export const orderBySql = (order: readonly SortKey[]): string =>
  order.length === 0 ? '' : `ORDER BY ${order.map(({ sql, direction }) => `${sql} ${direction}`).join(', ')}`;

/**
 * Copies the rows into a new table whose `rowid` follows `order`. DuckDB can run out of memory when it sorts
 * wide rows on disk, so only the sort keys are sorted as a whole. The sorted keys divide the rows into pieces
 * of about `pieceBytes`, and each piece is sorted in memory. All of the session's connections can read the new
 * table, until `held` drops it.
 */
export const sortRows = async (
  connection: DuckDBConnection,
  staged: StagedRows,
  order: readonly SortKey[],
  { pieceBytes, held }: { pieceBytes: number; held: AsyncDisposableStack },
): Promise<StagedRows> => {
  if (order.length === 0) return staged;
  const [table, places] = [tableName('sorted'), tableName('places')];
  held.defer(async () => void (await connection.run(`DROP TABLE IF EXISTS ${table}`)));

  const orderBy = orderBySql(order);
  if (staged.bytes <= pieceBytes) {
    await connection.run(`CREATE TABLE ${table} AS SELECT * FROM ${staged.table} ${orderBy}`);
  } else {
    const keys = `SELECT rowid AS id, ${staged.width} AS width, ${order.map(({ sql }, at) => `${sql} AS key${at}`).join(', ')} FROM ${staged.table}`;
    const byKeys = order.map(({ direction }, at) => `key${at} ${direction}`).join(', ');
    await connection.run(
      `CREATE TEMP TABLE ${places} AS
       SELECT id, (sum(width) OVER (ORDER BY ${byKeys} ROWS UNBOUNDED PRECEDING) // ${Math.ceil(pieceBytes)})::INTEGER AS piece FROM (${keys});
       CREATE TABLE ${table} AS SELECT * FROM ${staged.table} LIMIT 0`,
    );
    const pieces = await allRows(
      connection,
      `SELECT piece, min(id) AS first, max(id) AS last FROM ${places} GROUP BY piece ORDER BY piece`,
    );
    for (const { piece, first, last } of pieces) {
      // The rows are sorted in memory-sized pieces. The `rowid` range lets DuckDB skip row groups with no
      // rows of this piece, so nearly sorted input is read only about once.
      await connection.run(
        `INSERT INTO ${table} SELECT * FROM ${staged.table}
         WHERE rowid BETWEEN ${first} AND ${last} AND rowid IN (SELECT id FROM ${places} WHERE piece = ${piece}) ${orderBy}`,
      );
    }
    await connection.run(`DROP TABLE ${places}`);
  }
  await connection.run(`DROP TABLE ${staged.table}`);
  return { ...staged, table };
};
