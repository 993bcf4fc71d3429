import { withPostgres } from '../../platform/databases/postgres/connection.ts';
import { formatLsn, parseLsn } from '../../platform/postgres/lsn.ts';
import type { Effects } from '../../shared/edit-effect.ts';
import { noticeText } from '../../shared/notice.ts';
import { unknownOptions } from '../../shared/unknown-options.ts';
import { parseTable } from '../database/pg-table.ts';
import { databaseSettings } from '../database/request-settings.ts';
import { columnChanges, tableLayout } from '../database/source-columns.ts';
import {
  readRows,
  type SourceDatabase,
  type SourceTable,
  sourceUrl,
  tableRequest,
  withTable,
} from '../database/source-table.ts';
import type { CustomSource, SourcePage } from '../definition/declaration.ts';
import { columnFilter } from './layout.ts';
import { type LogLimits, readLogPage } from './log-reading.ts';
import { havePartitionsChanged, listPartitions, partitionsChangedNotice } from './partitions.ts';
import { lookUp } from './pg-rows.ts';
import {
  checkPublication,
  confirmSlot,
  currentPosition,
  formatPosition,
  type LogPosition,
  openSlot,
  parsePosition,
  slotRetention,
} from './replication-slot.ts';

export type LogicalSourceOptions = SourceDatabase & {
  /** `schema.table`; without a schema it is `public`. It needs a primary key. */
  readonly table: string;
  /** Name of the publication, created by the source's owner: `CREATE PUBLICATION lastro FOR TABLE …`. */
  readonly publication: string;
  /**
   * Replication slot, created if missing. Each pipeline needs its own. Default: `lastro_<schema>_<table>`.
   */
  readonly slot?: string;
  /** Max changes, or rows of the initial snapshot, per page. Default 20,000. */
  readonly pageRows?: number;
  /** Max bytes per page, as sent by the source. Default 16 MiB. */
  readonly pageBytes?: number;
  /** An alert is raised if the slot retains more WAL than this on the source. Default 1 GiB. */
  readonly keptBytesLimit?: number;
};

export const logicalSourceEffects = {
  urlFrom: 'reload',
  table: 'reload',
  exclude: 'later-runs',
  readAs: 'later-runs',
  publication: 'later-runs',
  slot: 'later-runs',
  pageRows: 'later-runs',
  pageBytes: 'later-runs',
  keptBytesLimit: 'later-runs',
} satisfies Effects<LogicalSourceOptions>;

/**
 * Cursor of the next page. After the slot is created, the table is read in key order, and then the WAL from
 * the slot's start. Changes made during the table read appear in both; the WAL record is newer and wins.
 *
 * To read the table again later, the WAL comes first too (`thenTable`): its records from before a new column would
 * otherwise replace the rows that have it.
 */
type Next =
  | { phase: 'table'; after: string[] | null; from: string }
  | { phase: 'log'; lsn: string; skip: number; upTo: string; system: string; thenTable?: boolean };

type Reading = {
  readonly url: string;
  readonly slot: string;
  readonly options: LogicalSourceOptions;
  readonly limits: LogLimits;
  /** The fields that silver declares. */
  readonly declared: readonly string[];
  readonly open: <T>(work: (table: SourceTable) => Promise<T>) => Promise<T>;
};

const readOptions = [
  ...['urlFrom', 'table', 'exclude', 'readAs', 'zone', 'nativeTypes'],
  ...['publication', 'slot', 'pageRows', 'pageBytes', 'keptBytesLimit'],
];

const slotOf = ({ slot, table }: LogicalSourceOptions): string => {
  const { schema, table: name } = parseTable(table);
  const made =
    slot ??
    `lastro_${schema}_${name}`
      .toLowerCase()
      .replaceAll(/[^a-z0-9_]/g, '_')
      .slice(0, 63);
  if (!/^[a-z0-9_]{1,63}$/.test(made))
    throw new Error(`invalid slot name ${JSON.stringify(made)}; use lower-case letters, digits and _`);
  return made;
};

const transactionFields = ['_xid', '_commit'];

const toBody = (records: readonly unknown[]): Uint8Array => Buffer.from(JSON.stringify(records));

/** Reads a page of the table's rows, as the records of a snapshot at the WAL position `lsn`. */
const snapshotPage = async (
  table: SourceTable,
  { after, lsn, limits }: { after: string[] | null; lsn: bigint; limits: LogLimits },
): Promise<{ body: Uint8Array; address: string; next: string[] | null }> => {
  const { records, next } = await readRows(table, { after, limit: Math.min(limits.changes, 20_000) });
  const body = toBody(
    records.map((record, n) => ({ ...record, _op: 'snapshot', _lsn: lsn.toString(), _seq: n })),
  );
  return { body, address: table.address, next };
};

const tablePage = async (
  { url, limits, open }: Reading,
  next: Extract<Next, { phase: 'table' }>,
): Promise<SourcePage> => {
  const start = parsePosition(next.from);
  const page = await open((table) => snapshotPage(table, { after: next.after, lsn: start.lsn, limits }));

  const following: Next = page.next
    ? { ...next, after: page.next }
    : logFrom(start, await withPostgres(url, currentPosition));
  return { ...page, next: JSON.stringify(following) };
};

/**
 * Returns a cursor for the WAL up to its current position. The end is fixed, so that the read ends despite
 * new writes.
 */
const logFrom = (from: LogPosition, now: LogPosition): Extract<Next, { phase: 'log' }> => ({
  phase: 'log',
  lsn: formatLsn(from.lsn),
  skip: 0,
  upTo: formatLsn(now.lsn),
  system: from.system,
});

const logPage = async (
  { url, slot, options, limits, declared, open }: Reading,
  next: Extract<Next, { phase: 'log' }>,
  { knownLayout, signal }: Parameters<CustomSource['read']>[0],
): Promise<SourcePage> => {
  const described = await open(async (table) => table);
  const { key, address } = described;
  const isKept = columnFilter(described, { declared, withheldBefore: knownLayout?.withheld ?? [] });

  const page = await readLogPage(
    { url, slot, publication: options.publication },
    { ...parseTable(options.table), key: key.map(({ name }) => name), isKept, readAs: options.readAs },
    { lsn: parseLsn(next.lsn), skip: next.skip },
    { upTo: parseLsn(next.upTo), limits, signal },
  );
  if (page.missing.length > 0) await open((table) => lookUp(table, page.missing));

  const watermark = formatPosition({ system: next.system, lsn: page.complete });
  let following: Next | null = next.thenTable ? { phase: 'table', after: null, from: watermark } : null;
  if (page.next) following = { ...next, lsn: formatLsn(page.next.lsn), skip: page.next.skip };
  return {
    body: toBody(page.records),
    address: `${address} slot ${slot} from ${next.lsn}`,
    next: following && JSON.stringify(following),
    watermark,
  };
};

/**
 * Reads a PostgreSQL table by logical replication (`pgoutput`): every insert, update, delete and truncate,
 * once each, in commit order. The first window also reads a snapshot of the table. The watermark is a WAL
 * position, which is confirmed to the source database only after Lastro has committed it.
 *
 * Requires `wal_level = logical`, a role with REPLICATION, a publication and a primary key. change-record.ts
 * describes the records.
 */
export const pgLogicalSource = (options: LogicalSourceOptions): CustomSource => {
  const slot = slotOf(options);
  const limits: LogLimits = {
    changes: options.pageRows ?? 20_000,
    bytes: options.pageBytes ?? 16 * 1024 * 1024,
  };
  const readingFor = (request: Parameters<NonNullable<CustomSource['readTable']>>[0]): Reading => {
    // The log identifies rows only by a primary key.
    const table = { ...tableRequest(options, request), key: undefined };
    const { url, required: declared = [] } = table;
    return { url, slot, options, limits, declared, open: (work) => withTable(table, request, work) };
  };

  return {
    kind: 'custom',
    // WAL positions restart if the source is restored or moved, so they cannot order records across windows.
    inOrder: true,
    changesOnly: true,
    optionalFields: transactionFields,
    name: `postgres log ${options.table} publication ${options.publication} slot ${slot}`,
    requestSettings: databaseSettings(logicalSourceEffects, options),
    databaseUrlFrom: options.urlFrom,
    definitionErrors: unknownOptions('pgLogicalSource', options, readOptions),
    read: async (request) => {
      const { next, watermark, knownColumns, knownLayout } = request;
      const reading = readingFor(request);
      const pageAt = (position: Next): Promise<SourcePage> =>
        position.phase === 'table' ? tablePage(reading, position) : logPage(reading, position, request);

      const before = watermark === null ? null : parsePosition(watermark);
      const start = await withPostgres(reading.url, async (db) => {
        await checkPublication(db, options.publication, options.table);
        return openSlot(db, slot, before);
      });
      if (next !== null) return pageAt(JSON.parse(next) as Next);

      const described = await reading.open(async (table) => table);
      const { columns, readsAll, notice } = columnChanges(described, knownColumns);
      const partitions = await withPostgres(reading.url, (db) => listPartitions(db, options.table));
      const hasUnloggedChanges =
        before !== null && havePartitionsChanged(partitions, knownLayout?.partitions ?? []);
      const layout = {
        ...tableLayout(described),
        partitions: partitions.map(({ version }) => version),
        ...(hasUnloggedChanges && { hasUnloggedChanges }),
      };
      const notices = [
        ...(notice ? [notice] : []),
        ...(hasUnloggedChanges ? [partitionsChangedNotice({ table: options.table })] : []),
      ];

      const first: Next = before
        ? { ...logFrom(start, await withPostgres(reading.url, currentPosition)), thenTable: readsAll }
        : { phase: 'table', after: null, from: formatPosition(start) };
      // Only a pipeline's first read reports them, so that a table without these columns stays as it is.
      const types = before ? undefined : transactionFields.map((field) => [field, 'string'] as const);
      return {
        ...(await pageAt(first)),
        columns,
        types,
        layout,
        notice: notices.length > 0 ? noticeText(...notices) : undefined,
      };
    },
    readTable: (request) =>
      readingFor(request).open(async (table) => {
        const after = request.next === null ? null : (JSON.parse(request.next) as string[]);
        const page = await snapshotPage(table, { after, lsn: 0n, limits });
        return { ...page, next: page.next && JSON.stringify(page.next) };
      }),
    acknowledge: (watermark, env) =>
      withPostgres(sourceUrl(options, env), (db) => confirmSlot(db, slot, parsePosition(watermark))),
    hold: async (env) => {
      const limits = { connectionTimeoutMillis: 5_000, query_timeout: 5_000 };
      const found = await withPostgres(sourceUrl(options, env), (db) => slotRetention(db, slot), limits);
      return found && { ...found, what: `slot ${slot}`, limitBytes: options.keptBytesLimit ?? 1024 ** 3 };
    },
  };
};
