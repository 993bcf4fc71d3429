import { ExpectedError } from '../platform/errors.ts';
import { sum } from '../shared/sum.ts';
import type { Reading, Selection } from './reading.ts';
import { type FileSummary, type LoadSummary, modeOf } from './summary.ts';
import { checkTotals } from './totals.ts';
import type { Work } from './work.ts';
import { checkRejects } from './writing/quarantine.ts';

/**
 * Checks what a load has read, and returns its summary. Results of the commit, such as the snapshot id, come later.
 * @throws ExpectedError if too many rows were rejected, a total disagrees, or `--replace` has no rows
 */
export const summaryOf = (
  { request, target, notices }: Work,
  { repeated, replacement, heldBack }: Selection,
  { schema, oldRows }: Partial<Reading>,
  files: readonly FileSummary[],
): LoadSummary => {
  const advice = target.keepsTypes
    ? 'Pass --evolve to widen the column, or see'
    : 'If the column needs another type:';
  checkRejects(
    request,
    files,
    target.columns.length > 0 ? `${advice} lastro table alter ${request.table} --type COLUMN=TYPE` : '',
  );
  checkTotals(request, files);

  const rows = sum(files.map((file) => file.rows));
  const isEmpty = rows === 0 && !files.some(({ leftOut }) => leftOut);
  if (request.replace && isEmpty && target.columns.length > 0 && !request.force)
    throw new ExpectedError(
      `the input has no rows, so --replace would empty ${request.table}; pass --force if that is intended`,
      1,
    );

  const rowsByFile = new Map(files.map((file) => [file.name, file.rows]));
  const replaced = replacement?.groups.map((group, at) => ({
    values: group.values,
    files: group.files.length,
    rowsBefore: oldRows?.counts[at] ?? 0,
    rows: sum(group.files.map(({ name }) => rowsByFile.get(name) ?? 0)),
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
    notices,
  };
};
