import { formatLsn, parseLsn } from '../../platform/postgres/lsn.ts';
import { withTable } from '../database/database-source.ts';
import { postgresTable } from '../database/postgres-table.ts';
import { columnChanges, readRows, type TableReader } from '../database/table-reader.ts';
import type { CustomSource, SourcePage } from '../definition/declaration.ts';
import { type LogLimits, readLogPage } from './log-reading.ts';
import { lookUp } from './pg-rows.ts';
import { type SourceDatabase, sourceUrl, withClient } from './pg-source.ts';
import { parseTable, readTable, type SourceTable, sourceAddress } from './pg-table.ts';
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
};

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

const toBody = (records: readonly unknown[]): Uint8Array => Buffer.from(JSON.stringify(records));

/** Reads a page of the table's rows, as the records of a snapshot at the WAL position `lsn`. */
const snapshotPage = async (
  table: TableReader,
  { after, lsn, limits }: { after: string[] | null; lsn: bigint; limits: LogLimits },
): Promise<{ body: Uint8Array; next: string[] | null }> => {
  const { records, next } = await readRows(table, {
    order: table.key,
    after,
    limit: Math.min(limits.changes, 20_000),
  });
  const body = toBody(
    records.map((record, n) => ({ ...record, _op: 'snapshot', _lsn: lsn.toString(), _seq: n })),
  );
  return { body, next };
};

const tablePage = (
  { url, limits }: Reading,
  next: Extract<Next, { phase: 'table' }>,
  table: SourceTable,
): Promise<SourcePage> =>
  withClient(url, async (db) => {
    const start = parsePosition(next.from);
    const page = await snapshotPage(await postgresTable(db, url, table), {
      after: next.after,
      lsn: start.lsn,
      limits,
    });
    const following: Next = page.next
      ? { ...next, after: page.next }
      : logFrom(start, await currentPosition(db));
    return {
      body: page.body,
      address: sourceAddress(url, table),
      next: JSON.stringify(following),
    };
  });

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
  { url, slot, options, limits }: Reading,
  next: Extract<Next, { phase: 'log' }>,
  table: SourceTable,
  signal: AbortSignal,
): Promise<SourcePage> => {
  const page = await readLogPage(
    { url, slot, publication: options.publication },
    table,
    { lsn: parseLsn(next.lsn), skip: next.skip },
    { upTo: parseLsn(next.upTo), limits, signal },
  );
  if (page.missing.length > 0) await withClient(url, (db) => lookUp(db, table, page.missing));

  const watermark = formatPosition({ system: next.system, lsn: page.complete });
  let following: Next | null = next.thenTable ? { phase: 'table', after: null, from: watermark } : null;
  if (page.next) following = { ...next, lsn: formatLsn(page.next.lsn), skip: page.next.skip };
  return {
    body: toBody(page.records),
    address: `${sourceAddress(url, table)} slot ${slot} from ${next.lsn}`,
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
  return {
    kind: 'custom',
    // WAL positions restart if the source is restored or moved, so they cannot order records across windows.
    inOrder: true,
    changesOnly: true,
    optionalFields: ['_xid', '_commit'],
    name: `postgres log ${options.table} publication ${options.publication} slot ${slot}`,
    read: async ({ next, watermark, knownColumns, env, signal }) => {
      const reading: Reading = { url: sourceUrl(options, env), slot, options, limits };
      const before = watermark === null ? null : parsePosition(watermark);
      const { table, place, changes } = await withClient(reading.url, async (db) => {
        await checkPublication(db, options.publication, options.table);
        const start = await openSlot(db, slot, before);
        const table = await readTable(db, options.table);
        if (next !== null) return { table, place: JSON.parse(next) as Next };

        const changes = columnChanges(await postgresTable(db, reading.url, table), knownColumns);
        const first: Next = before
          ? { ...logFrom(start, await currentPosition(db)), thenTable: changes.readsAll }
          : { phase: 'table', after: null, from: formatPosition(start) };
        return { table, place: first, changes };
      });

      const page = await (place.phase === 'table'
        ? tablePage(reading, place, table)
        : logPage(reading, place, table, signal));
      return { ...page, columns: changes?.columns, notice: changes?.notice };
    },
    readTable: (request) =>
      withTable({ url: sourceUrl(options, request.env), table: options.table }, request, async (table) => {
        const after = request.next === null ? null : (JSON.parse(request.next) as string[]);
        const { body, next } = await snapshotPage(table, { after, lsn: 0n, limits });
        return { body, address: table.address, next: next && JSON.stringify(next) };
      }),
    acknowledge: (watermark, env) =>
      withClient(sourceUrl(options, env), (db) => confirmSlot(db, slot, parsePosition(watermark))),
    hold: async (env) => {
      const limits = { connectionTimeoutMillis: 5_000, query_timeout: 5_000 };
      const found = await withClient(sourceUrl(options, env), (db) => slotRetention(db, slot), limits);
      return found && { ...found, what: `slot ${slot}`, limitBytes: options.keptBytesLimit ?? 1024 ** 3 };
    },
  };
};
