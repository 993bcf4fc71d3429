import { inTimeZone } from '../../platform/duckdb/session.ts';
/**
 * "Remove the rows where…": the one implementation behind `lastro table delete`, `lastro load --replace-by`, retention
 * periods and the `deleteWhere` change. `stageRemoval` does not commit, so a caller can add new rows to the same snapshot.
 */
import { rowsIn } from '../iceberg/deletes.ts';
import type { DataFile, LiveFile } from '../iceberg/manifests/data-file.ts';
import { type Predicate, predicateSql } from '../iceberg/scan/predicate.ts';
import { planFiles, type ScanFile, type ScanPlan } from '../iceberg/scan/scan.ts';
import type { CommitOptions, Committed, Lake, Table } from '../iceberg/table.ts';
import { loadTable, overwriteFiles } from '../iceberg/tables.ts';
import { streamDataFiles } from '../parquet/stream-writer.ts';
import { scanPlan } from '../scan.ts';
import { type RewriteDeps, retryConflicts } from './compact.ts';
import { countRows, eachFileWith, filesWith, queryInGroups } from './matching-files.ts';
import { changedFiles, removalsOf } from './removed-rows.ts';

/** The key, in a snapshot's summary, of the number of rows that a user's deletion or correction removed. */
export const removedRowsProperty = 'lastro.removed-rows';

/**
 * Whether any unexpired snapshot comes from a user's deletion or correction. If so, older snapshots
 * may still contain the removed rows.
 */
export const hasRemovedRows = ({ metadata }: Table): boolean =>
  metadata.snapshots.some(({ summary }) => removedRowsProperty in summary);

/** Returns the data files that a user's deletions and corrections replaced, if their snapshots have not expired. */
export const filesBeforeRemovals = async (lake: Lake, table: Table): Promise<ScanFile[]> => {
  const removing = table.metadata.snapshots.filter(({ summary }) => removedRowsProperty in summary);
  const files: ScanFile[][] = [];

  for (const removal of removalsOf(table.metadata))
    if (removing.some((snapshot) => snapshot['snapshot-id'] === removal.to))
      files.push([...(await changedFiles(lake, table, removal)).before.files]);
  return [...new Map(files.flat().map((each) => [each.file.path, each])).values()];
};

/** The files of a `replace` change, and the number of rows that the change removes. */
export type RowRemoval = {
  readonly rows: number;
  readonly replace: readonly LiveFile[];
  readonly with: readonly DataFile[];
  /** The files of `with` again, so that a commit can tell them from those that a caller adds. */
  readonly copies: readonly DataFile[];
};

/**
 * Rewrites the plan's files without the rows for which the DuckDB `condition` is true. As in SQL's DELETE, a row stays
 * if the condition is null. Matching rows that an Iceberg delete file only hides are physically removed too.
 */
export const stageRemoval = async (
  deps: RewriteDeps,
  plan: ScanPlan,
  condition: string,
  signal?: AbortSignal,
  timeZone?: string,
): Promise<RowRemoval> => {
  const { connection } = deps.session;
  const inZone = <T>(work: () => Promise<T>): Promise<T> => inTimeZone(connection, timeZone, work);
  const stays = `(${condition}) IS NOT TRUE`;
  const replace: LiveFile[] = [];
  const written: DataFile[] = [];
  let rowsBefore = 0;

  // One file at a time, so that a large deletion needs working space for only one file.
  const hits = timeZone
    ? await inZone(() => filesWith(deps, plan, condition))
    : eachFileWith(deps, plan, condition);
  for await (const hit of hits) {
    signal?.throwIfAborted();
    const one = { ...plan, files: [hit] };
    const [total = 0, kept = 0] = await inZone(() => countRows(deps, one, ['true', stays]));
    rowsBefore += total;
    replace.push(hit.file);
    if (kept === 0) continue;

    using old = await scanPlan(deps, one);
    let rows = `(FROM ${old.relation} WHERE ${stays})`;
    if (timeZone) {
      // Partitions are computed in UTC, so the files are written outside the zone.
      await inZone(() => connection.run(`CREATE OR REPLACE TABLE kept_rows AS ${rows}`));
      rows = 'kept_rows';
    }
    written.push(...(await streamDataFiles(deps, plan.table, rows)));
  }
  return { rows: rowsBefore - rowsIn(written), replace, with: written, copies: written };
};

export type TextRow = Readonly<Record<string, string | null>>;

/** Returns up to `limit` of the rows that `stageRemoval` would remove, with their values as text. */
export const sampleRows = async (
  deps: RewriteDeps,
  plan: ScanPlan,
  condition: string,
  limit: number,
): Promise<TextRow[]> => {
  const select = (rows: string): string =>
    `SELECT COLUMNS(*)::VARCHAR FROM (FROM ${rows} WHERE ${condition} LIMIT ${limit})`;

  return (await queryInGroups(deps, plan, select, limit)) as TextRow[];
};

export type Deleted = { readonly rows: number; readonly files: number; readonly committed: Committed | null };

/**
 * Deletes the rows that match the predicate by rewriting the files that contain them. Files appended
 * concurrently are not examined (snapshot isolation). If another writer rewrites the same files, it starts
 * over, for up to three attempts.
 * The rows remain in older snapshots, so an erasure must expire those afterwards.
 * @throws TableConflictError after the third attempt
 */
export const deleteRows = (
  deps: RewriteDeps,
  name: string,
  where: Predicate,
  options: CommitOptions = {},
): Promise<Deleted> =>
  retryConflicts(async () => {
    const basis = await loadTable(deps.lake, name, options.tx);
    const plan = await planFiles(deps.lake, basis, { filter: where });
    const {
      rows,
      replace: remove,
      with: add,
    } = await stageRemoval(deps, plan, predicateSql(plan.schema, where));
    if (remove.length === 0) return { rows, files: 0, committed: null };

    return {
      rows,
      files: remove.length,
      committed: await overwriteFiles(deps.lake, name, { basis, remove, add }, options),
    };
  });
