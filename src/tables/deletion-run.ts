import {
  type Change,
  commit,
  deletionKind,
  formatTableName,
  heldCopyNotices,
  type LakeDeps,
  planFiles,
  type RowCondition,
  removedRowsProperty,
  requireTransactions,
  retryConflicts,
  stageRemoval,
  type Table,
} from '../lake/lake.ts';
import { type LeasedRun, runUnderLease } from '../platform/jobs/runs.ts';
import { journalTableChange } from '../platform/journal/table-changes.ts';
import type { Tx } from '../platform/postgres/pool.ts';
import { type NoticeText, noticeTexts } from '../shared/notice.ts';
import { plainCount } from '../shared/wording/counted.ts';
import { overrulingRuns } from './undelete.ts';

/** The rows to delete from a table or from its quarantine. */
export type DeletionTarget = { readonly table: Table; readonly condition: RowCondition };

export type Deletion = {
  readonly table: string;
  /** Whether a user's condition or a retention period selected the rows. Stored as the run's `source`. */
  readonly source: 'condition' | 'retention';
  /** Says which rows are deleted, such as `where uf = 'SP'`. Shown in the run's log and in a restore's report. */
  readonly description: string;
  /** Like `description`, but without values, which may be personal: `by a condition on uf`. For `lastro runs`. */
  readonly label: string;
  /** Loads the tables, each with the condition for the rows to delete. Called again after a commit conflict. */
  readonly targets: () => Promise<readonly DeletionTarget[]>;
  /** Runs in the commit's transaction, and cancels the commit if it throws. */
  readonly check?: (tx: Tx) => Promise<void>;
  readonly signal?: AbortSignal | undefined;
};

export type DeletionResult = {
  readonly runId: string;
  readonly rows: number;
  readonly quarantined: number;
  readonly notices: readonly NoticeText[];
};

const afterRestore: Record<Deletion['source'], string> = {
  condition: 'repeat it with `lastro table delete`',
  retention: "the next night applies the table's period again",
};

const stageAndCommit = async (
  deps: LakeDeps,
  deletion: Deletion,
  run: LeasedRun,
): Promise<DeletionResult> => {
  const { runId, fence, signal } = run;
  const counts = { rows: 0, quarantined: 0 };
  const changes: Change[] = [];

  for (const { table, condition } of await deletion.targets()) {
    const plan = await planFiles(deps.lake, table, { filter: condition.filter });
    const { rows, ...files } = await stageRemoval(deps, plan, condition.sql, signal, condition.timeZone);
    counts[formatTableName(table.name) === deletion.table ? 'rows' : 'quarantined'] = rows;
    if (files.replace.length > 0)
      changes.push({ table, ...files, summary: { [removedRowsProperty]: String(rows) } });
  }

  signal.throwIfAborted();
  const deleted = `deleted ${plainCount(counts.rows + counts.quarantined, 'row')}`;
  const text = `${deleted} ${deletion.description}`;
  const changed = await commit(deps, { fence, id: runId, runId }, changes, async (tx, { snapshots }) => {
    await deletion.check?.(tx);
    await journalTableChange(tx, {
      table: deletion.table,
      runId,
      action: 'delete',
      text: `${runId} ${text}; ${afterRestore[deletion.source]}`,
    });
    const overruling = (await overrulingRuns(tx, deletion.table, runId)).length;
    await run.finish(tx, {
      counts,
      details: { snapshots, overruling, headline: `${deleted} ${deletion.label}` },
    });
    return Object.keys(snapshots);
  });
  run.note(text);

  const notices: NoticeText[] = [];
  for (const name of changed) notices.push(...noticeTexts(await heldCopyNotices(deps, name)));
  return { runId, ...counts, notices };
};

/**
 * Deletes rows as a run with one commit, so a run that is killed deletes nothing. The table's input files stay marked
 * as loaded. Loads and consolidations may go on meanwhile; the rows that they append are not examined.
 * @throws LeaseHeldError if another deletion from the table is running
 */
export const runDeletion = (deps: LakeDeps, deletion: Deletion): Promise<DeletionResult> => {
  const { table, source, signal } = deletion;
  requireTransactions(deps.lake, 'a deletion');

  return runUnderLease(
    { pool: deps.pool, clock: deps.lake.clock, signal },
    { kind: deletionKind, subject: table, source },
    (run) => retryConflicts(() => stageAndCommit(deps, deletion, run)),
  );
};
