import { randomUUID } from 'node:crypto';
import { quoteName } from '../../platform/duckdb/session.ts';
import { rowsIn } from '../iceberg/deletes.ts';
import { currentSnapshot } from '../iceberg/metadata.ts';
import { predicateSql } from '../iceberg/scan/predicate.ts';
import { fileColumn, planFiles, rowColumn, type ScanFile, type ScanPlan } from '../iceberg/scan/scan.ts';
import type { Table } from '../iceberg/table.ts';
import { isJoinable, type RewriteDeps } from '../maintenance/compact.ts';
import { inFewestGroups } from '../maintenance/matching-files.ts';
import { scanGroups, scanRanges } from '../scan.ts';
import { joinToKeys } from './join-to-keys.ts';
import { keyFilters } from './key-filters.ts';
import { openKeyHashes } from './key-hashes.ts';
import { type ReplaceRequest, type RowReplacement, replaceRows } from './replace-rows.ts';

export type UpsertKeys = {
  /** The columns that identify a row. Null matches nothing. */
  readonly key: readonly string[];
  /**
   * A relation with the key values to match, in the `key` columns. It is read several times. `'all'` matches
   * every row of the table.
   */
  readonly keys: string;
  /** The columns to include in the `matched` relation, besides the key. Default: all. */
  readonly columns?: readonly string[];
};

export type UpsertRows = Pick<ReplaceRequest, 'add' | 'streaming'> & {
  /** The table to write to, if it has gained columns since the upsert was opened. */
  readonly table?: Table;
  /**
   * A relation with the existing rows to remove, each identified by its data file (`fileColumn`) and position
   * (`rowColumn`). Default: all rows that match the upsert's keys (`matched`).
   */
  readonly remove?: string;
  /**
   * A relation with the keys whose old values must be removed from disk. Every file that contains such a key
   * is rewritten, even if a delete file already hides the row.
   */
  readonly erase?: string;
  /** For a table with frequent commits: also merge small files once several of about one size have gathered. */
  readonly mergeSmallFiles?: boolean;
};

export type Upsert = AsyncDisposable & {
  /** A relation with the table's rows that have one of the keys, and their `fileColumn` and `rowColumn`. */
  readonly matched: string;
  /**
   * Writes the new data and delete files. Nothing is visible before `commit`, which fails if the affected
   * files have changed in the meantime.
   */
  readonly write: (rows: UpsertRows) => Promise<RowReplacement & { readonly table: Table }>;
};

/**
 * Replaces rows by key, at a cost proportional to the change: only files that may contain one of the keys are
 * read, and large files get a delete file unless the table is copy-on-write. The caller may compute the new
 * rows from `matched`.
 */
export const openUpsert = async (deps: RewriteDeps, table: Table, request: UpsertKeys): Promise<Upsert> => {
  const { key, keys, columns } = request;
  const { connection } = deps.session;
  const isFiltered = keys !== 'all' && currentSnapshot(table.metadata) !== null;
  const { ranges = [], values = [] } = isFiltered ? await keyFilters(deps.session, table, key, keys) : {};
  const possible = await planFiles(deps.lake, table, { filter: [...ranges, ...values] });
  const { plan, saveHashes }: Search = isFiltered
    ? await withoutMissedFiles(deps, table, possible, request)
    : { plan: possible };
  await using held = new AsyncDisposableStack();
  const selected = columns ? listOf([...new Set([...key, ...columns]), fileColumn, rowColumn]) : '*';
  const inRange = ranges.length > 0 ? ` WHERE ${predicateSql(plan.schema, ranges)}` : '';
  const candidates = (rows: string): string => `(SELECT ${selected} FROM ${rows}${inRange})`;

  let matched = quoteName(`matched_${randomUUID()}`);
  if (keys === 'all' || plan.files.length === 0) {
    matched = candidates(held.use(await scanRanges(deps, plan, { positions: true })).relation);
  } else {
    held.defer(async () => void (await connection.run(`DROP TABLE IF EXISTS ${matched}`)));
    let store = `CREATE TABLE ${matched} AS`;
    for await (const rows of scanGroups(deps, plan, inFewestGroups(deps, plan.files), { positions: true })) {
      await joinToKeys(
        deps,
        `${store} SELECT * FROM ${candidates(rows)} o SEMI JOIN ${keys} USING (${listOf(key)})`,
      );
      store = `INSERT INTO ${matched}`;
    }
  }

  const owned = held.move();
  const write: Upsert['write'] = async ({ erase, mergeSmallFiles, ...rows }) => {
    const rewrite = [
      ...(erase === undefined ? [] : await filesHolding(deps, possible, key, erase)),
      ...(mergeSmallFiles ? gatheredFiles(deps, await planFiles(deps.lake, table)) : []),
    ];
    const { table: target = table, remove = matched } = rows;
    await saveHashes?.();
    return { table, ...(await replaceRows(deps, { ...rows, table: target, plan, remove, rewrite })) };
  };
  return { matched, write, [Symbol.asyncDispose]: () => owned.disposeAsync() };
};

/** Finds the rows with these keys as an upsert does, for a caller that only reads. */
export const findByKey = (
  deps: RewriteDeps,
  table: Table,
  request: UpsertKeys,
): Promise<Omit<Upsert, 'write'>> => openUpsert(deps, table, request);

const listOf = (names: readonly string[]): string => names.map(quoteName).join(', ');

/** Below this many rows, a second query costs more than it can save. */
const minSearchedRows = 200_000;

/** `saveHashes` makes the next search cheaper. A caller that only reads leaves it alone. */
type Search = { readonly plan: ScanPlan; readonly saveHashes?: () => Promise<void> };

/**
 * Leaves out the files that have none of the keys, by reading their key hashes or key columns alone. Statistics cannot skip a file for
 * random keys, although new rows and recent corrections match no old file. If the oldest tenth of the rows has a match,
 * the changes are taken to be scattered over all files, and the search ends.
 */
const withoutMissedFiles = async (
  deps: RewriteDeps,
  table: Table,
  plan: ScanPlan,
  { key, keys, columns }: UpsertKeys,
): Promise<Search> => {
  const total = rowsIn(plan.files.map(({ file }) => file));
  const readsKeyOnly = columns?.every((column) => key.includes(column));
  if (total < minSearchedRows || plan.files.length < 2 || readsKeyOnly) {
    return { plan };
  }

  const byAge = plan.files.toSorted((a, b) => a.file.fileSequenceNumber - b.file.fileSequenceNumber);
  let sampled = 0;
  const last = byAge.findIndex(({ file }) => {
    sampled += file.records;
    return sampled >= total / 10;
  });
  const hashes = await openKeyHashes(deps, table, plan, key);
  const search = async (files: readonly ScanFile[]): Promise<ScanFile[]> =>
    filesHolding(deps, { ...plan, files: await hashes.mayHold(files, keys) }, key, keys);

  const isScattered = (await search(byAge.slice(0, last + 1))).length > 0;
  if (isScattered) {
    return { plan };
  }

  // The merge may rewrite the files that have a match, so they get no hashes yet.
  const files = await search(byAge.slice(last + 1));
  const missed = byAge.filter(({ file }) => !files.some((each) => each.file === file));
  return { plan: { ...plan, files }, saveHashes: () => hashes.complete(missed) };
};

/** The files that have one of the keys in any row, deleted or not. */
const filesHolding = async (
  deps: RewriteDeps,
  plan: ScanPlan,
  key: readonly string[],
  keys: string,
): Promise<ScanFile[]> => {
  const files = plan.files.map(({ file }) => ({ file, deletes: [] }));
  const holding: ScanFile[] = [];
  for await (const rows of scanGroups(deps, plan, inFewestGroups(deps, files), { positions: true })) {
    const found = await joinToKeys(
      deps,
      `SELECT DISTINCT ${fileColumn} AS at FROM ${rows} o SEMI JOIN ${keys} USING (${listOf(key)})`,
    );
    holding.push(...found.flatMap(({ at }) => plan.files[Number(at)] ?? []));
  }
  return holding;
};

const filesPerTier = 8;

/** Smaller files are mostly Parquet metadata, so they all belong to the tier of this size. */
const minTierBytes = 8 * 1024;

/**
 * Returns the files to merge: those in a size tier with at least `filesPerTier` files. A table with a commit
 * every few seconds then keeps a few dozen files, and a row is rewritten only when its file grows eightfold.
 */
const gatheredFiles = (deps: RewriteDeps, { files }: ScanPlan): ScanFile[] => {
  const tierOf = ({ file: { partition, bytes } }: ScanFile): string =>
    `${partition.join('/')} ${Math.floor(Math.log(Math.max(bytes, minTierBytes)) / Math.log(filesPerTier))}`;
  const joinable = files.filter((each) => isJoinable(each, deps.files.groupBytes));
  return [...Map.groupBy(joinable, tierOf).values()].filter(({ length }) => length >= filesPerTier).flat();
};
