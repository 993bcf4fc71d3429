// Chooses how a load is undone: by returning to the snapshot before it, by removing its files, or, if those were
// compacted or rewritten since, by removing its rows.

import {
  ancestry,
  type Change,
  currentSchema,
  duckType,
  planFiles,
  type RewriteDeps,
  restoredColumns,
  rolledBackSnapshots,
  type ScanPlan,
  scanPlan,
  streamDataFiles,
  type Table,
} from '../../lake/lake.ts';
import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Run } from '../../platform/jobs/runs.ts';
import { columnsOf } from '../recipe/recipe.ts';

type Snapshot = Table['metadata']['snapshots'][number];

const runOf = ({ summary }: Snapshot): string | undefined => summary['lastro.run'];
const isRetype = ({ summary }: Snapshot): boolean => summary['lastro.retype'] !== undefined;

/** Filters out the snapshots of compactions, of rolled-back loads and of their rollbacks. */
const inEffect = (snapshots: readonly Snapshot[]): Snapshot[] => {
  const undoneBy = ({ summary }: Snapshot): string | undefined =>
    /^(.+)-rollback$/.exec(summary['lastro.commit-id'] ?? '')?.[1];
  const rolledBack = new Set(snapshots.map(undoneBy));
  const undone = new Set(snapshots.flatMap((one) => runOf(one) ?? []).filter((run) => rolledBack.has(run)));
  return snapshots.filter(
    (one) => one.summary['operation'] !== 'replace' && !undone.has(undoneBy(one) ?? runOf(one) ?? ''),
  );
};

/**
 * Removes a snapshot's appended rows from the files that were rewritten since. Identical rows are
 * interchangeable, so any of them may be removed. Returns undefined if one of the rows has since been changed
 * or deleted.
 */
const withoutRows = async (
  deps: RewriteDeps,
  now: ScanPlan,
  loaded: ScanPlan,
): Promise<Change | undefined> => {
  const { table } = now;
  const appends = new Set(
    table.metadata.snapshots.flatMap((one) =>
      one.summary['operation'] === 'append' ? [one['snapshot-id']] : [],
    ),
  );
  appends.delete(loaded.snapshotId ?? '');
  const files = now.files.filter(({ file }) => !appends.has(file.snapshotId));
  using mixed = await scanPlan(deps, { ...now, files });
  using own = await scanPlan(deps, loaded);
  const ids = new Map(currentSchema(table.metadata).fields.map(({ name, id }) => [name, id]));
  const values = columnsOf(table).map(({ name, type }) => {
    const { fields } = loaded.schema;
    const field = fields.find(({ id }) => id === ids.get(name)) ?? fields.find((one) => one.name === name);
    return `TRY_CAST(${field ? quoteName(field.name) : 'NULL'} AS ${duckType(type)}) AS ${quoteName(name)}`;
  });
  const removed = `(SELECT ${values.join(', ')} FROM ${own.relation})`;
  const missing = await allRows(
    deps.session.connection,
    `SELECT 1 FROM (FROM ${removed} EXCEPT ALL FROM ${mixed.relation}) LIMIT 1`,
  );
  if (missing.length > 0) return undefined;
  const kept = await streamDataFiles(deps, table, `(FROM ${mixed.relation} EXCEPT ALL FROM ${removed})`);
  return { table, replace: files.map(({ file }) => file), with: kept };
};

/**
 * Returns the changes that undo a load: an empty list if it wrote no rows or `lastro table rollback` already
 * removed them, and undefined if later changes prevent the undo.
 * @throws ExpectedError if the load's snapshot has expired; `deleteAdvice` ends its message
 */
export const undoing = async (
  deps: RewriteDeps,
  table: Table,
  { runId, subject, details }: Run,
  deleteAdvice: string,
): Promise<Change[] | undefined> => {
  const { metadata } = table;
  const id = details['snapshotId'];
  if (typeof id !== 'string') return [];
  const history = ancestry(metadata, metadata['current-snapshot-id']);
  const at = history.findIndex((snapshot) => snapshot['snapshot-id'] === id);
  const [snapshot, previous] = [history[at], history[at + 1]];
  if (!snapshot) {
    if (metadata.snapshots.some((one) => one['snapshot-id'] === id)) return [];
    if (rolledBackSnapshots(metadata).includes(String(id))) return [];
    throw new ExpectedError(
      `the snapshot of ${runId} has expired, by age or in an erasure; load ${subject} again with --replace${deleteAdvice}`,
      1,
    );
  }
  const first = previous && runOf(previous) === runId ? previous : snapshot;
  const parent = history[history.indexOf(first) + 1]?.['snapshot-id'];
  const later = history.slice(0, at);
  const now = await planFiles(deps.lake, table);
  const then = await planFiles(deps.lake, table, { snapshotId: id });
  const own = then.files.filter(({ file }) => file.snapshotId === id);
  const live = new Set(now.files.map(({ file }) => file.path));
  const isIntact = own.every(({ file }) => live.has(file.path));
  const schema = parent === undefined ? [] : restoredColumns(table, parent, { dropped: false });
  const isCompacted = later.some(({ summary }) => summary['operation'] === 'replace');

  // If no later change is in effect, restore the previous snapshot together with its column types.
  if (inEffect(later).length === 0 && (schema.length > 0 || isCompacted || !isIntact)) {
    if (parent) return [{ table, rollbackTo: parent, schema }];
    if (!first['parent-snapshot-id']) return [{ table, replace: 'all', with: [] }];
  }
  if (isRetype(snapshot)) return [];
  // Reverting an overwrite restores old files, which have no values for a column whose type has changed
  // since.
  if (snapshot.summary['operation'] !== 'append')
    return schema.length > 0 ? undefined : [{ table, revert: runId }];
  if (isIntact) return [{ table, revert: runId }];
  const updatesRows = (one: Snapshot): boolean =>
    runOf(one) !== undefined && one.summary['operation'] !== 'append' && !isRetype(one);
  const change = inEffect(later).some(updatesRows)
    ? undefined
    : await withoutRows(deps, now, { ...then, files: own });
  return change && [change];
};
