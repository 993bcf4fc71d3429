import { noticeTexts } from '../shared/notice.ts';
import { sum } from '../shared/sum.ts';
import type { Reading, Selection } from './reading.ts';
import { type FileSummary, type LoadSummary, modeOf } from './summary.ts';
import type { Work } from './work.ts';

/** Sums up what a load has read. Results of the commit, such as the snapshot id, come later. */
export const summaryOf = (
  { request, target, notices }: Work,
  { repeated, replacement, heldBack }: Selection,
  { schema, oldRows }: Partial<Reading>,
  files: readonly FileSummary[],
): LoadSummary => {
  const rows = sum(files.map((file) => file.rows));
  const byName = Map.groupBy(files, ({ name }) => name);
  const rowsOf = (name: string): number => sum((byName.get(name) ?? []).map((file) => file.rows));

  const replaced = replacement?.groups.map((group, at) => ({
    values: group.values,
    files: group.files.length,
    rowsBefore: oldRows?.counts[at] ?? 0,
    rows: sum([...new Set(group.files.map(({ name }) => name))].map(rowsOf)),
  }));
  return {
    runId: null,
    table: request.table,
    mode: modeOf(request),
    ...(replaced && { replaced }),
    ...(heldBack.length > 0 && { heldBack }),
    rows,
    updated: null,
    quarantined: sum(files.map((file) => file.quarantined)),
    snapshotId: null,
    columns: schema?.columns ?? target.columns,
    addedColumns: target.columns.length === 0 ? [] : (schema?.added ?? []).map(({ name }) => name),
    changedColumns: (schema?.columns ?? [])
      .filter(({ type }, at) => target.columns[at]?.type !== type)
      .map(({ name }) => name),
    files,
    alreadyLoaded: repeated,
    notices: noticeTexts(notices),
  };
};
