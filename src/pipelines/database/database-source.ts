import { z } from 'zod';
import type { SourceColumn } from '../../platform/databases/relation.ts';
import { isSourceZone, sourceZoneExpected } from '../../platform/databases/zone.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { freeBytes } from '../../platform/io/free-bytes.ts';
import type { Effects } from '../../shared/edit-effect.ts';
import { noticeText } from '../../shared/notice.ts';
import type { CustomSource, SourcePage } from '../definition/declaration.ts';
import { beginSnapshot, snapshotIn } from './first-read.ts';
import { databaseSettings } from './request-settings.ts';
import { columnChanges, silverType, tableLayout } from './source-columns.ts';
import {
  columnNamed,
  hasRows,
  parseRecords,
  readJson,
  recordName,
  type SourceDatabase,
  type SourceTable,
  tableRequest,
  withTable,
} from './source-table.ts';

export type DatabaseSourceOptions = SourceDatabase & {
  /** `table` or `schema.table`. Without a primary key, as for a view, `silver.key` identifies its rows. */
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
  /** The time zone in which a view is evaluated: a name, or an offset such as `-03:00`. Default: the server's. */
  readonly zone?: string;
  /** Reads values as `lastro load` does, and gives a new column the database's type instead of text. */
  readonly nativeTypes?: boolean;
};

/** A run that finds other columns reads the whole table by itself, which covers `exclude` and `readAs`. */
export const databaseSourceEffects = {
  urlFrom: 'reload',
  table: 'reload',
  zone: 'reload',
  nativeTypes: 'reload',
  exclude: 'later-runs',
  readAs: 'later-runs',
  cursor: 'later-runs',
  overlap: 'later-runs',
  pageRows: 'later-runs',
} satisfies Effects<DatabaseSourceOptions>;

const optionsSchema = z
  .strictObject({
    urlFrom: z.string(),
    table: z.string(),
    cursor: z.string().optional(),
    overlap: z.string().optional(),
    pageRows: z.int().min(1).optional(),
    exclude: z.array(z.string()).optional(),
    readAs: z.record(z.string(), z.string().min(1)).optional(),
    zone: z.string().refine(isSourceZone, sourceZoneExpected).optional(),
    nativeTypes: z.boolean().optional(),
  })
  .refine(
    ({ cursor, overlap }) => (cursor === undefined) === (overlap === undefined),
    "cursor and overlap go together, as in cursor: 'atualizado_em', overlap: '10 minutes'",
  );

export const tableSourceOptions = Object.keys(optionsSchema.shape);

type Request = Parameters<CustomSource['read']>[0];

/** Where a page starts: after this key, among the rows whose cursor is at least `start`. */
type Position = { readonly after: string[] | null; readonly start: string | null };

const beginning: Position = { after: null, start: null };

const sinceSql = ({ orderSql, literal }: SourceColumn, start: string | null): string =>
  start === null ? 'true' : `${orderSql} >= ${literal(start)}`;

/** Pages follow the key, and the cursor only filters them, so that a read scans the table once even without an index. */
const readPage = async (
  table: SourceTable,
  { cursor, nativeTypes, pageRows: limit = 20_000 }: DatabaseSourceOptions,
  { after, start }: Position,
): Promise<SourcePage> => {
  const where = cursor === undefined ? undefined : sinceSql(columnNamed(table, cursor), start);
  const { json, next } = await readJson(table, { after, limit, where });

  // Any change of columns causes a whole read.
  const reportsTypes = nativeTypes && after === null && start === null;
  const needsSample = reportsTypes && table.columns.some(({ type }) => type === 'numeric');
  const records = needsSample ? parseRecords(json) : [];
  return {
    body: json,
    release: () => freeBytes(json),
    address: table.address,
    layout: tableLayout(table),
    next: next && JSON.stringify({ after: next, start } satisfies Position),
    types: reportsTypes
      ? table.columns.map((column) => [column.name, silverType(column, records)])
      : undefined,
  };
};

const requireCursorValues = async (table: SourceTable, { name, orderSql }: SourceColumn): Promise<void> => {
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

/** Reads the first page of the rows whose cursor column is at least the watermark minus the overlap. */
const firstChangesPage = async (
  table: SourceTable,
  options: DatabaseSourceOptions,
  { watermark, knownColumns }: Request,
): Promise<SourcePage> => {
  const { cursor: name = '', overlap = '', nativeTypes } = options;
  const cursor = columnNamed(table, name);
  await requireCursorValues(table, cursor);

  const { columns, readsAll, notice } = columnChanges(table, knownColumns, !nativeTypes);
  // A time in the future would hide every change before it, so it is no watermark.
  const isTime = /^(date|timestamp)/.test(cursor.type);
  const [[ahead] = []] =
    isTime && watermark !== null
      ? await table.query(
          `SELECT CASE WHEN ${cursor.literal(watermark)} > CURRENT_TIMESTAMP THEN 'ahead' END`,
        )
      : [];
  const isPast = isTime ? `${cursor.orderSql} <= CURRENT_TIMESTAMP` : 'true';

  const since = readsAll || ahead ? null : watermark;
  const [[start = null] = []] =
    since === null ? [] : await table.query(`SELECT ${table.minusSql(cursor, since, overlap)}`);

  // The watermark is taken before the rows, so that the next read has those which change behind this one.
  const [[latest] = []] = await table.query(
    table.greatestSql(cursor, `${sinceSql(cursor, start)} AND ${isPast}`),
  );
  const isEveryRow =
    start !== null &&
    latest != null &&
    !(await hasRows(table, `${cursor.orderSql} < ${cursor.literal(start)}`));

  return {
    ...(await readPage(table, options, { after: null, start })),
    watermark: latest ?? since ?? undefined,
    columns,
    notice: notice && noticeText(notice),
    isEveryRow,
  };
};

/** Like `databaseSource`, but does not validate its options. */
export const tableSource = (stated: DatabaseSourceOptions): CustomSource => {
  const options = { ...stated, cursor: stated.cursor && recordName(stated, stated.cursor) };
  const { table: name, cursor, overlap, urlFrom } = options;
  const open = <Result>(
    request: Pick<Request, 'env' | 'signal' | 'silver' | 'scope'>,
    work: (table: SourceTable) => Promise<Result>,
  ): Promise<Result> => withTable(tableRequest(options, request), request, work);
  const readTable: CustomSource['readTable'] = (request) => {
    const position: Position = request.next === null ? beginning : JSON.parse(request.next);
    const read = (table: SourceTable): Promise<SourcePage> => readPage(table, options, position);
    return snapshotIn(request.scope)?.(read) ?? open(request, read);
  };
  const readFirstPage = async (request: Request): Promise<SourcePage> => {
    const read = (table: SourceTable): Promise<SourcePage> => firstChangesPage(table, options, request);
    if (request.watermark !== null || !request.scope) return open(request, read);

    const snapshot = await beginSnapshot(request.scope, (work) =>
      open({ ...request, scope: undefined }, work),
    );
    return snapshot(read);
  };

  const readChanges: CustomSource['read'] = (request) =>
    request.next === null ? readFirstPage(request) : readTable(request);

  const whole: CustomSource = {
    kind: 'custom',
    name: `database rows ${name}`,
    requestSettings: databaseSettings(databaseSourceEffects, options),
    databaseUrlFrom: urlFrom,
    read: readTable,
    readTable,
  };
  if (cursor === undefined) return whole;
  return {
    ...whole,
    name: `${whole.name} by ${cursor} less ${overlap}`,
    changesOnly: true,
    read: readChanges,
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
