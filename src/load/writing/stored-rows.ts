/** Finds the rows that a loaded file has in its table's data files. */
import { basename } from 'node:path';
import {
  type DataFile,
  fileColumn,
  loadTable,
  planFiles,
  rowColumn,
  type ScanPlan,
} from '../../lake/lake.ts';
import { findRun } from '../../platform/jobs/runs.ts';
import { sumOf } from '../../shared/sum.ts';
import type { RecordedFile, WrittenRows } from '../journal.ts';
import type { Work } from '../work.ts';

/** A data file, and the range of one loaded file's rows if it has those of others too. */
export type StoredRows = ScanPlan['files'][number] & { readonly range?: Exclude<WrittenRows, string> };

export type StoredPlan = Omit<ScanPlan, 'files'> & { readonly files: readonly StoredRows[] };

export const dataFileName = ({ path }: Pick<DataFile, 'path'>): string => basename(path);

/** Returns undefined if the file's rows have been rewritten since. */
export const findRows = async (
  { deps, request, target }: Work,
  earlier: RecordedFile,
): Promise<StoredPlan | undefined> => {
  const plan = await planFiles(deps.lake, await loadTable(deps.lake, request.table));
  const { dataFiles, bytes, runId, snapshotId } = earlier;

  const byName = new Map(plan.files.map((each) => [dataFileName(each.file), each]));
  const named = (dataFiles ?? []).flatMap((written): StoredRows[] => {
    const range = typeof written === 'string' ? undefined : written;
    const found = byName.get(range?.name ?? String(written));
    return found ? [{ ...found, range }] : [];
  });
  if (named.length === dataFiles?.length) return { ...plan, files: named };
  if (target.loaded.length === 1) return plan;
  if (bytes !== null) return undefined;

  // The journal has no data files for this load, but its snapshot tells them if it loaded nothing else.
  const added = plan.files.filter(({ file }) => file.snapshotId === snapshotId);
  const counts = (await findRun(deps.pool, runId))?.counts as { files?: number; rows?: number } | undefined;
  const isWhole = counts?.files === 1 && counts.rows === sumOf(added, ({ file }) => file.records);
  return isWhole ? { ...plan, files: added } : undefined;
};

/** SQL that is true for the `stored` rows, in a scan of `plan` with positions. */
export const isStoredSql = (plan: Pick<ScanPlan, 'files'>, stored: readonly StoredRows[]): string => {
  const indexes = new Map(plan.files.map(({ file }, at) => [file.path, at]));

  const conditions = stored.map(({ file, range }) => {
    const inRange = range && `${rowColumn} BETWEEN ${range.first} AND ${range.first + range.rows - 1}`;
    return `(${fileColumn} = ${indexes.get(file.path) ?? -1} AND ${inRange ?? 'true'})`;
  });
  return `list_bool_or([false, ${conditions.join(', ')}])`;
};
