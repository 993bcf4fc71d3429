import { z } from 'zod';
import {
  ancestry,
  type Change,
  type CommitDeps,
  commit,
  deletionKind,
  restoredColumns,
  type Table,
  TableConflictError,
} from '../lake/lake.ts';
import { ExpectedError } from '../platform/errors.ts';
import { runLeaseFor } from '../platform/jobs/run-lease.ts';
import { findRun } from '../platform/jobs/runs.ts';
import { journalTableChange } from '../platform/journal/table-changes.ts';
import { type Fence, withLease } from '../platform/ledger/leases.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { requireTable } from './writers.ts';

export type Undeleted = { readonly runId: string; readonly table: string; readonly rows: number };

type OverrulingRun = { readonly runId: string; readonly kind: string; readonly isLater: boolean };

const finishedDeletion = z.object({
  subject: z.string(),
  counts: z.object({ rows: z.number() }),
  details: z.object({ snapshots: z.record(z.string(), z.string()), overruling: z.number() }),
});

/**
 * Lists, newest first, the runs that may make it unsafe to undo `deletion`. For example, if a load has replaced the
 * deleted day, restoring the old rows would duplicate that day. This reads the run history because, in the table's
 * snapshots, such a load looks like any other append. Runs from before the deletion are listed too.
 */
export const overrulingRuns = async (db: Db, table: string, deletion: string): Promise<OverrulingRun[]> => {
  const { rows } = await db.query<OverrulingRun>(
    `SELECT run_id AS "runId", kind, seq > (SELECT seq FROM runs WHERE run_id = $2) AS "isLater"
     FROM runs WHERE subject = $1 AND run_id <> $2 AND CASE kind
       WHEN 'load' THEN state = 'done' AND details ? 'supersedes' AND (details->'unrelated' ? $2) IS NOT TRUE
       WHEN $3 THEN state = 'done' AND source = 'condition'
       ELSE state = 'rolled_back' OR details ? 'supersedes' END
     ORDER BY seq DESC`,
    [table, deletion, deletionKind],
  );
  return rows;
};

const undoCommands: Readonly<Record<string, string>> = {
  load: 'load rollback',
  [deletionKind]: 'table undelete',
};

const overruledText = (table: string, runs: readonly OverrulingRun[]): string => {
  const later = runs.filter(({ isLater }) => isLater);
  if (later.length === 0)
    return `the data files of ${table} were rewritten since, by a compaction or another run; see lastro runs --subject ${table}`;

  const changed = `${later.map(({ runId }) => runId).join(', ')} changed rows of ${table} since`;
  if (!later.every(({ kind }) => kind in undoCommands)) return changed;
  return `${changed}; first run ${later.map(({ kind, runId }) => `lastro ${undoCommands[kind]} ${runId}`).join(', then ')}`;
};

const refusal = (runId: string, reason: string): ExpectedError =>
  new ExpectedError(
    `${runId} cannot be undone: ${reason}. To read the rows from their files again, see docs/data/correcting.md`,
    1,
  );

const reverting = (table: Table, runId: string, snapshotId: string): Change => {
  const history = ancestry(table.metadata, table.metadata['current-snapshot-id']).map(
    (each) => each['snapshot-id'],
  );
  const before = history.includes(snapshotId) ? history[history.indexOf(snapshotId) + 1] : undefined;

  if (before === undefined)
    throw refusal(
      runId,
      'the snapshot with its rows has expired, by age or in an erasure, or the table was rolled back',
    );
  if (restoredColumns(table, before, { dropped: false }).length > 0)
    throw refusal(runId, "the table's columns have changed since");
  return { table, revert: runId };
};

const undo = async (deps: CommitDeps, runId: string, fence: Fence): Promise<Undeleted> => {
  const run = await findRun(deps.pool, runId);
  if (run?.state !== 'done')
    throw new ExpectedError(`run ${runId} is ${run?.state.replace('_', ' ')}; there is nothing to undo`, 1);

  const { subject: table, counts, details } = finishedDeletion.parse(run);
  const changes: Change[] = [];
  for (const [name, snapshotId] of Object.entries(details.snapshots))
    changes.push(reverting(await requireTable(deps.lake, name), runId, snapshotId));

  await commit(deps, { fence, id: `${runId}-rollback` }, changes, async (tx) => {
    if ((await overrulingRuns(tx, table, runId)).length !== details.overruling)
      throw new TableConflictError(`rows of ${table} were changed after ${runId}`);

    await tx.query(`UPDATE runs SET state = 'rolled_back' WHERE run_id = $1`, [runId]);
    await journalTableChange(tx, {
      table,
      runId,
      action: 'undo',
      text: `the deletion ${runId} was undone; if its rows are missing, repeat \`lastro table undelete\``,
    });
  }).catch(async (error: unknown) => {
    if (!(error instanceof TableConflictError)) throw error;
    throw refusal(runId, overruledText(table, await overrulingRuns(deps.pool, table, runId)));
  });
  return { runId, table, rows: counts.rows };
};

/**
 * Brings back the rows of a deletion in one commit, and keeps the rows that were appended since.
 * @throws ExpectedError if there is no such deletion, its snapshot has expired, or later changes conflict with it
 */
export const undelete = async (deps: CommitDeps, runId: string, signal?: AbortSignal): Promise<Undeleted> => {
  const run = await findRun(deps.pool, runId);
  if (run?.kind !== deletionKind)
    throw new ExpectedError(`no deletion ${JSON.stringify(runId)}; see lastro runs --kind ${deletionKind}`);

  const lease = runLeaseFor({ pool: deps.pool, signal }, deletionKind, run.subject, 'undelete');
  return withLease(lease, ({ fence }) => undo(deps, runId, fence));
};
