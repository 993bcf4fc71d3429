import { z } from 'zod';
import {
  commit,
  findTable,
  openSession,
  recipeProperty,
  requireTransactions,
  type Table,
  TableConflictError,
} from '../lake/lake.ts';
import { ExpectedError } from '../platform/errors.ts';
import { runLeaseFor } from '../platform/jobs/run-lease.ts';
import { findRun, type Run } from '../platform/jobs/runs.ts';
import { journalTableChange } from '../platform/journal/table-changes.ts';
import { type Fence, withLease } from '../platform/ledger/leases.ts';
import { deleteAdvice } from './changes/delete-advice.ts';
import { planUndo } from './changes/undo.ts';
import { fileHistory, loadKind, recordRollback } from './journal.ts';
import { memoryProperty } from './memory.ts';
import type { LoadDeps } from './request.ts';
import { quarantineOf } from './writing/quarantine.ts';

export type RolledBack = {
  readonly runId: string;
  readonly table: string;
  readonly rows: number;
  readonly quarantined: number;
  /** The number of replaced or updated rows that return. */
  readonly restored: number;
  readonly dryRun?: true;
};

const propertyChange = z.object({ before: z.string(), after: z.string() });

/** The table's properties that a load may change, by their names in its run's details. */
const learnedProperties = { recipe: recipeProperty, memory: memoryProperty } as const;

/**
 * Returns the recipe or the memory without the settings that a load added, unless it has changed again since. Also
 * removes the settings of earlier loads that were rolled back while this load was still in effect.
 */
const propertyBefore = async (
  { pool }: LoadDeps,
  { metadata }: Table,
  run: Run,
  detail: keyof typeof learnedProperties,
): Promise<string | undefined> => {
  let text = metadata.properties[learnedProperties[detail]];
  const forget = ({ details }: Run): void => {
    const change = propertyChange.safeParse(details[detail]).data;
    if (change && change.after === text) text = change.before;
  };
  forget(run);
  const runIds = new Set(metadata.snapshots.flatMap(({ summary }) => summary['lastro.run'] ?? []));
  for (const runId of [...runIds].reverse().filter((one) => one !== run.runId)) {
    const other = await findRun(pool, runId);
    if (other?.state !== 'rolled_back') break;
    forget(other);
  }
  return text;
};

/** Checks that a load can be undone, and undoes it. Without the lease's `fence`, it stops after the checks. */
const undo = async (deps: LoadDeps, runId: string, fence?: Fence): Promise<RolledBack> => {
  // Read the run's state while holding the table's lease, because a concurrent rollback may already have
  // undone it.
  const run = await findRun(deps.pool, runId);
  if (run?.state !== 'done')
    throw new ExpectedError(
      `run ${runId} is ${run?.state.replace('_', ' ')}; there is nothing to roll back`,
      1,
    );
  const table = await findTable(deps.lake, run.subject);
  if (!table || table.metadata['table-uuid'] !== run.details['tableUuid'])
    throw new ExpectedError(`run ${runId} loaded nothing into the current ${run.subject}`, 1);

  const { files = 1, rows = 0, quarantined = 0, updated = 0 } = run.counts as Partial<Record<string, number>>;
  const { loaded, replaced } = await fileHistory(deps.pool, table);
  const later = loaded.at(-1)?.runId;
  // Deleting a correction's rows would not bring back those that it replaced.
  const isCorrection = updated > 0 || replaced.some(({ replacedBy }) => replacedBy === runId);
  const advice = isCorrection
    ? ', or load the earlier files again, with the options of that load and --force'
    : await deleteAdvice(deps.lake, table, loaded, runId);

  await using session = await openSession(deps.lake, { temporaryParent: deps.workFolder });
  using scans = new DisposableStack();
  const plan = await planUndo({ ...deps, session, scans }, table, run, advice);

  const conflict = new ExpectedError(
    `the rows of ${runId} have since been ${later === runId ? 'changed or rewritten; see lastro table rollback' : `replaced, updated or rewritten; roll back later loads first (the latest is ${later})`}, or load ${run.subject} again with --replace${advice}`,
    1,
  );
  const hasReplacedFiles = loaded.filter((file) => file.runId === runId).length < files;
  if (!plan || (plan.changesTable && hasReplacedFiles)) throw conflict;

  const result = { runId, table: run.subject, rows, quarantined, restored: plan.restored };
  if (!fence) return { ...result, dryRun: true };

  const changes = await plan.stage();
  for (const detail of later === runId ? (['recipe', 'memory'] as const) : []) {
    const property = learnedProperties[detail];
    const before = await propertyBefore(deps, table, run, detail);
    if (before !== undefined && before !== table.metadata.properties[property]) {
      changes.push({ id: `${runId}-${detail}`, table, append: [], properties: { [property]: before } });
    }
  }

  const deleteWhere = [{ column: 'run_id', op: '=', value: runId } as const];
  if (quarantined > 0)
    changes.push({ table: quarantineOf(run.subject), deleteWhere, using: { ...deps, session } });
  try {
    await commit(deps, { fence, id: `${runId}-rollback` }, changes, async (tx) => {
      await recordRollback(tx, { runId, fence });
      await journalTableChange(tx, {
        table: run.subject,
        runId,
        action: 'undo',
        text: `the load ${runId} was undone; repeat that with \`lastro load rollback\``,
      });
    });
  } catch (error) {
    throw error instanceof TableConflictError ? conflict : error;
  }
  return result;
};

/**
 * Undoes a load in one commit: removes its rows and quarantined rows, and restores the rows that it replaced.
 * Later loads are kept, and its files can be loaded again.
 * @throws ExpectedError if there is no such load, or its rows have since been rewritten
 */
export const rollbackLoad = async (
  deps: LoadDeps,
  { runId, dryRun, signal }: { runId: string; dryRun?: boolean; signal?: AbortSignal },
): Promise<RolledBack> => {
  requireTransactions(deps.lake, 'a rollback');
  const run = await findRun(deps.pool, runId);
  if (run?.kind !== loadKind)
    throw new ExpectedError(`no load ${JSON.stringify(runId)}; see lastro runs --kind load`);
  if (dryRun) return undo(deps, runId);

  const lease = runLeaseFor({ pool: deps.pool, signal }, loadKind, run.subject, 'rollback');
  return withLease(lease, ({ fence }) => undo(deps, runId, fence));
};
