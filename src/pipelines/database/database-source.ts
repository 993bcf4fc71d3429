import { z } from 'zod';
import { ExpectedError } from '../../platform/cli/errors.ts';
import { connectMysql } from '../../platform/mysql/connection.ts';
import { databaseKind } from '../../shared/database-url.ts';
import { type SourceDatabase, sourceUrl, withClient } from '../cdc/pg-source.ts';
import { readTable } from '../cdc/pg-table.ts';
import type { CustomSource, SourcePage } from '../definition/declaration.ts';
import { openMysqlTable } from './mysql-table.ts';
import { postgresTable } from './postgres-table.ts';
import {
  columnChanges,
  hasRows,
  type RowsPage,
  readRows,
  type SourceColumn,
  type TableReader,
} from './table-reader.ts';

export type DatabaseSourceOptions = SourceDatabase & {
  /** `table` or `schema.table`. It needs a primary key. */
  readonly table: string;
  /**
   * A column that grows with every insert and update: `atualizado_em`, or a number from a sequence. Without it, every
   * run reads the whole table.
   */
  readonly cursor?: string;
  /**
   * Required with `cursor`. How far before the watermark the next read starts: `10 minutes` for a time, `1000` for a
   * number. A row gets its value when written but is visible only on commit, so choose more than the longest
   * transaction.
   */
  readonly overlap?: string;
  /** Max rows per page. Default 20,000. */
  readonly pageRows?: number;
};

const optionsSchema = z
  .strictObject({
    urlFrom: z.string(),
    table: z.string(),
    cursor: z.string().optional(),
    overlap: z.string().optional(),
    pageRows: z.int().min(1).optional(),
  })
  .refine(
    ({ cursor, overlap }) => (cursor === undefined) === (overlap === undefined),
    "cursor and overlap go together, as in cursor: 'atualizado_em', overlap: '10 minutes'",
  );

type Request = Parameters<CustomSource['read']>[0];

/** Runs `work` with a table of the PostgreSQL, MySQL or MariaDB at `url`, on a connection of its own. */
export const withTable = async <T>(
  { url, table }: { url: string; table: string },
  context: Pick<Request, 'env' | 'signal'>,
  work: (table: TableReader) => Promise<T>,
): Promise<T> => {
  if (databaseKind(url) !== 'mysql')
    return withClient(url, async (db) => work(await postgresTable(db, url, await readTable(db, table))));

  using session = await connectMysql(url, context);
  return await work(await openMysqlTable(session, url, table));
};

const sourcePage = ({ address }: TableReader, { records, next }: RowsPage): SourcePage => ({
  body: Buffer.from(JSON.stringify(records)),
  address,
  next: next && JSON.stringify(next),
});

const positionsIn = (next: string | null): string[] | null =>
  next === null ? null : (JSON.parse(next) as string[]);

const cursorColumn = (table: TableReader, name: string): SourceColumn => {
  const cursor = table.columns.find((column) => column.name === name);
  if (cursor) return cursor;
  const names = table.columns.map((column) => column.name).join(', ');
  throw new Error(`no column ${name} in ${table.name}; its columns are ${names}`);
};

const requireCursorValues = async (table: TableReader, { name, orderSql }: SourceColumn): Promise<void> => {
  // In MySQL, IS NULL also finds zero dates, which sort first and so are read.
  const [[nulls] = []] = await table.query(
    `SELECT concat(count(*) - count(${orderSql})) FROM ${table.fromSql} WHERE ${orderSql} IS NULL`,
  );
  if (nulls === '0') return;
  throw new Error(
    `${table.name}: ${name} is null in ${nulls} ${nulls === '1' ? 'row' : 'rows'}, which would never be read; ` +
      'fill it in and make it NOT NULL, or use databaseSource without a cursor',
  );
};

/** Reads a page of the rows whose cursor column is at least the watermark minus the overlap. */
const changesPage = async (
  table: TableReader,
  { cursor: name = '', overlap = '', pageRows: limit = 20_000 }: DatabaseSourceOptions,
  { next, watermark, knownColumns }: Request,
): Promise<SourcePage> => {
  const cursor = cursorColumn(table, name);
  const order = [cursor, ...table.key.filter((column) => column !== cursor)];
  if (next !== null) {
    const page = await readRows(table, { order, after: positionsIn(next), limit });
    return { ...sourcePage(table, page), watermark: page.last?.[0] };
  }

  await requireCursorValues(table, cursor);
  const { columns, readsAll, notice } = columnChanges(table, knownColumns);
  const since = readsAll ? null : watermark;
  const [[start] = []] =
    since === null ? [] : await table.query(`SELECT ${table.minusSql(cursor, since, overlap)}`);
  const where = start ? `${cursor.orderSql} >= ${cursor.literal(start)}` : undefined;
  const page = await readRows(table, { order, after: null, limit, where });

  const isEveryRow =
    start != null &&
    page.records.length > 0 &&
    !(await hasRows(table, `${cursor.orderSql} < ${cursor.literal(start)}`));
  return {
    ...sourcePage(table, page),
    watermark: page.last?.[0] ?? since ?? undefined,
    columns,
    notice,
    isEveryRow,
  };
};

/** Like `databaseSource`, but does not validate its options. */
export const tableSource = (options: DatabaseSourceOptions): CustomSource => {
  const { table: name, cursor, overlap, pageRows: limit = 20_000 } = options;
  const open = (
    request: Pick<Request, 'env' | 'signal'>,
    work: (table: TableReader) => Promise<SourcePage>,
  ) => withTable({ url: sourceUrl(options, request.env), table: name }, request, work);
  const readWholeTable: CustomSource['readTable'] = (request) =>
    open(request, async (table) =>
      sourcePage(table, await readRows(table, { order: table.key, after: positionsIn(request.next), limit })),
    );

  const shared = { kind: 'custom', readTable: readWholeTable } as const;
  if (cursor === undefined) return { ...shared, name: `database rows ${name}`, read: readWholeTable };
  return {
    ...shared,
    name: `database rows ${name} by ${cursor} less ${overlap}`,
    changesOnly: true,
    read: (request) => open(request, (table) => changesPage(table, options, request)),
  };
};

/**
 * Reads a table of PostgreSQL, MySQL or MariaDB, as the URL in the variable `urlFrom` says.
 *
 * With a `cursor`, each read starts at the watermark minus the overlap. It misses deletions, updates that do not
 * change the cursor column, and rows that commit later than the overlap allows. A `source` check finds them.
 *
 * @throws ExpectedError if an option is not valid
 */
export const databaseSource = (options: DatabaseSourceOptions): CustomSource => {
  const { error } = optionsSchema.safeParse(options);
  if (error) throw new ExpectedError(`databaseSource: ${z.prettifyError(error)}`);
  return tableSource(options);
};
