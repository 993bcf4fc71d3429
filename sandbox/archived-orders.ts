import { createHash } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { archivedOrdersDefinition, archivedOrdersTable, refreshOrderLookup } from '../src/archive/archive.ts';
import { committedAs } from '../src/lake/iceberg/changes.ts';
import type { DataFile } from '../src/lake/iceberg/manifests/data-file.ts';
import type { Table } from '../src/lake/iceberg/table.ts';
import { append, createTable, findTable } from '../src/lake/iceberg/tables.ts';
import type { FencedDeps } from '../src/lake/maintenance/compact.ts';
import { copyOptions, importDataFile, projectToTable, type WriterDeps } from '../src/lake/parquet/writer.ts';
import { mapSettled } from '../src/platform/concurrency.ts';
import { allRows, quoteText } from '../src/platform/duckdb/session.ts';
import { orderKeysSql, ordersSql, type SyntheticOrderOptions } from './synthetic-orders.ts';

export type ArchivedOrdersOptions = Pick<SyntheticOrderOptions, 'count'> &
  Partial<SyntheticOrderOptions> & {
    /** Number of months, up to and including `lastMonth`. Default: 24. */
    readonly months?: number;
    /** The last month to generate. Default: `2026-10`. */
    readonly lastMonth?: string;
    readonly signal?: AbortSignal;
    readonly onProgress?: (done: { orders: number; of: number }) => void;
  };

/**
 * Fills the archive with synthetic orders. DuckDB writes one file per month and bank department (area),
 * several months in parallel. Values come from DuckDB's hash function, so the same options give the same
 * orders on the same DuckDB version; only file paths differ. There is one commit, with an id derived from the
 * options: a killed run leaves only orphan files, and a repeated run adds nothing (`orders` is 0).
 */
export const makeArchivedOrders = async (
  deps: Omit<FencedDeps, 'fence'>,
  { signal, onProgress, months = 24, lastMonth = '2026-10', ...options }: ArchivedOrdersOptions,
): Promise<{ orders: number }> => {
  const { lake } = deps;
  const made: SyntheticOrderOptions = { areas: 20, seed: 1, hostileEvery: 997, ...options };
  const commitId = `made-up-orders-${createHash('sha256')
    .update(JSON.stringify([made.count, made.areas, made.seed, made.hostileEvery, months, lastMonth]))
    .digest('hex')}`;
  const archive =
    (await findTable(lake, archivedOrdersTable)) ??
    (await createTable(lake, archivedOrdersTable, archivedOrdersDefinition));
  if (committedAs(archive.metadata, commitId)) {
    await refreshOrderLookup({ ...deps, fence: 'none' }, signal);
    return { orders: 0 };
  }
  const add = await writeMonths(deps, archive, made, {
    months: monthsOf(months, lastMonth),
    onProgress: onProgress ?? (() => {}),
    signal: signal ?? new AbortController().signal,
  });
  await append(lake, archivedOrdersTable, { add }, { commitId });
  await refreshOrderLookup({ ...deps, fence: 'none' }, signal);
  return { orders: made.count };
};

const monthsOf = (months: number, lastMonth: string): string[] => {
  const [year, month] = lastMonth.split('-').map(Number);
  return Array.from({ length: months }, (_, at) =>
    new Date(Date.UTC(year ?? 0, (month ?? 1) - months + at, 1)).toISOString().slice(0, 7),
  );
};

type Months = Required<Pick<ArchivedOrdersOptions, 'signal' | 'onProgress'>> & {
  readonly months: readonly string[];
};

/**
 * Writes one month per CPU concurrently, because a month's file is too small to keep more than one CPU busy.
 */
const writeMonths = async (
  { lake, session }: WriterDeps,
  archive: Table,
  made: SyntheticOrderOptions,
  { months, signal, onProgress }: Months,
): Promise<DataFile[]> => {
  const failed = new AbortController();
  const either = AbortSignal.any([signal, failed.signal]);
  let orders = 0;
  const written = await mapSettled(months, availableParallelism(), async (month, at) => {
    const [first, last] = [at, at + 1].map((part) => Math.floor((made.count * part) / months.length));
    if (either.aborted || first === undefined || last === undefined || first === last) return [];
    const connection = await session.connect();
    try {
      const deps = { lake, session: { ...session, connection } };
      const files = await writeMonth(deps, archive, { made, first, last, month, signal: either });
      orders += last - first;
      onProgress({ orders, of: made.count });
      return files;
    } catch (error) {
      // Abort instead of throwing, so that the other months' writes stop before the DuckDB session is closed.
      failed.abort(error);
      return [];
    } finally {
      connection.closeSync();
    }
  });
  either.throwIfAborted();
  return written.flat();
};

type Part = {
  readonly made: SyntheticOrderOptions;
  readonly first: number;
  readonly last: number;
  readonly month: string;
  readonly signal: AbortSignal;
};

/**
 * Writes a month's orders, one file per area. Only the keys are sorted, and full rows are generated during
 * the write, because sorting 1 KB rows is slower than generating them.
 */
const writeMonth = async (
  deps: WriterDeps,
  archive: Table,
  { made, month, signal, ...part }: Part,
): Promise<DataFile[]> => {
  const { connection, folder } = deps.session;
  await connection.run(`CREATE TEMP TABLE sandbox_keys AS ${orderKeysSql(made, { ...part, month })}`);
  const areas = await allRows(connection, 'SELECT DISTINCT area_id FROM sandbox_keys ORDER BY area_id');
  const monthNumber = Number(month.slice(0, 4)) * 12 + Number(month.slice(5)) - 1 - 1970 * 12;
  const file = join(folder, `sandbox-orders-${month}.parquet`);
  const added: DataFile[] = [];
  for (const { area_id: area } of areas) {
    signal.throwIfAborted();
    const keys = `(SELECT * FROM sandbox_keys WHERE area_id = ${quoteText(String(area))} ORDER BY cliente_requisitante_id, data_criacao)`;
    // Small row groups keep reads of one client's rows cheap.
    await connection.run(
      `COPY (${await projectToTable(connection, archive, `(${ordersSql(made, keys)})`)}) TO ${quoteText(file)} (${copyOptions(archive, { rowGroupSize: 20_480 })})`,
    );
    added.push(await importDataFile(deps, archive, file, { partition: [monthNumber, String(area)] }));
  }
  await rm(file, { force: true });
  return added;
};
