import {
  commit,
  countRows,
  loadTable,
  openSession,
  type Predicate,
  planFiles,
  requireTransactions,
} from '../lake/lake.ts';
import { type DuckSession, quoteText } from '../platform/duckdb/session.ts';
import { ExpectedError } from '../platform/errors.ts';
import { runLeaseFor } from '../platform/jobs/run-lease.ts';
import { findRun, type Run } from '../platform/jobs/runs.ts';
import { type Fence, withLease } from '../platform/ledger/leases.ts';
import * as ledger from '../platform/ledger/ledger.ts';
import type { Tx } from '../platform/postgres/pool.ts';
import type { ConsolidateDeps } from './consolidate.ts';
import { changedDay } from './domains/events.ts';
import { refreshDomains } from './domains/refresh.ts';
import { queueFeedback } from './feedback/queue.ts';
import type { RolledBackBody } from './feedback/schemas.ts';
import { consolidateKinds, ledgerSource, pipeline } from './runs.ts';
import { replayingRuns } from './writing/quarantine.ts';
import { quarantineTable } from './writing/tables.ts';

export type RollbackDeps = Pick<ConsolidateDeps, 'pool' | 'lake' | 'files' | 'domains' | 'feedbackTopic'>;

const findConsolidation = async (deps: RollbackDeps, runId: string): Promise<Run> => {
  requireTransactions(deps.lake, 'a rollback');
  const run = await findRun(deps.pool, runId);
  if (!run || !consolidateKinds.some((kind) => kind === run.kind))
    throw new ExpectedError(`run ${JSON.stringify(runId)} not found; see lastro consolidate runs`);
  return run;
};

const requireUndoable = async (deps: RollbackDeps, session: DuckSession, run: Run): Promise<void> => {
  const { runId } = run;
  if (run.state === 'rolled_back') throw new ExpectedError(`run ${runId} has already been rolled back`, 1);

  const replays = await replayingRuns(deps, session, run.subject, runId);
  if (replays.length > 0) {
    // Refuse the rollback: the next run would ingest the objects again, and duplicate the documents that were
    // replayed from the quarantine.
    throw new ExpectedError(
      `${replays.join(', ')} replayed records that ${runId} quarantined: roll back the replay first`,
      1,
    );
  }
};

const rowsOfRun = (runId: string): Predicate => [{ column: 'run_id', op: '=', value: runId }];

/** Counts what `rollbackRun` would remove, and changes nothing. @throws ExpectedError as `rollbackRun` does */
export const previewRollback = async (deps: RollbackDeps, runId: string) => {
  const run = await findConsolidation(deps, runId);
  await using session = await openSession(deps.lake);
  await requireUndoable(deps, session, run);

  const countIn = async (table: string): Promise<number> => {
    const plan = await planFiles(deps.lake, await loadTable(deps.lake, table), { filter: rowsOfRun(runId) });
    const [rows = 0] = await countRows({ ...deps, session }, plan, [`run_id = ${quoteText(runId)}`]);
    return rows;
  };
  return {
    runId,
    table: run.subject,
    rows: await countIn(run.subject),
    quarantined: await countIn(quarantineTable(run.subject)),
    domains: (deps.domains ?? []).map(({ name }) => name),
    dryRun: true,
  };
};

/**
 * Rolls back a consolidation run in one commit: its events, quarantine entries, records of
 * processed objects, Kafka offsets and replays, and its day's ledger interval. The next run ingests the same
 * objects again. Queues a `rolled_back` feedback message for Kafka, and refreshes the domains.
 * It deletes rows instead of reverting snapshots, so it also works after compaction or snapshot expiry.
 * @throws ExpectedError if the run does not exist, was already rolled back, or another run replayed its
 * quarantine entries
 * @throws LeaseHeldError if a run has the table's lease
 */
export const rollbackRun = async (
  deps: RollbackDeps,
  { runId, signal }: { runId: string; signal?: AbortSignal },
) => {
  const run = await findConsolidation(deps, runId);
  const lease = runLeaseFor({ pool: deps.pool, signal }, 'consolidate', run.subject, 'rollback');
  return withLease(lease, async ({ fence }) => {
    await using session = await openSession(deps.lake);
    return await undo(deps, session, runId, fence);
  });
};

const undo = async (deps: RollbackDeps, session: DuckSession, runId: string, fence: Fence) => {
  // Read again under the lease: another rollback may have come first.
  const run = await findConsolidation(deps, runId);
  await requireUndoable(deps, session, run);

  const tools = { ...deps, session };
  const undone = { runId, table: run.subject };
  const changeId = `${runId}-rollback`;
  const changes = [run.subject, quarantineTable(run.subject)].map((table) => ({
    table,
    deleteWhere: rowsOfRun(runId),
    using: tools,
    ...changedDay(run.startedAt),
    summary: { 'lastro.rolled-back': runId },
  }));
  const result = await commit(deps, { fence, id: changeId }, changes, async (tx, { deletedRows }) => {
    const rows = deletedRows[run.subject] ?? 0;
    await forget(tx, run, fence);
    const names = (deps.domains ?? []).map(({ name }) => name);
    if (deps.feedbackTopic !== undefined) await queueRollbackFeedback(tx, deps.feedbackTopic, run, rows);
    // `rows` and `quarantined` count the rows deleted from the events table and the quarantine table.
    return { ...undone, rows, quarantined: deletedRows[quarantineTable(run.subject)] ?? 0, domains: names };
  });

  const { failures, waiting } = await refreshDomains({ ...tools, clock: deps.lake.clock }, undone);
  const outdated = [...failures, ...waiting.values()];
  if (outdated.length > 0) throw new ExpectedError(`${outdated.join('; ')}. Run ${runId} was rolled back`, 1);
  return result;
};

/** Deletes the run's records of processed objects, offsets and replays, and marks the run as rolled back. */
const forget = async (tx: Tx, run: Run, fence: Fence): Promise<void> => {
  for (const table of ['consolidate_objects', 'consolidate_offsets', 'consolidate_replays']) {
    await tx.query(`DELETE FROM ${table} WHERE run_id = $1`, [run.runId]);
  }
  await tx.query(`UPDATE runs SET state = 'rolled_back' WHERE run_id = $1`, [run.runId]);
  // Reopen the ledger interval for the run's day: it is now incomplete, even if another run marked it done.
  const days = await tx.query<{ id: string }>(
    `SELECT id FROM intervals WHERE pipeline = $1 AND source = $2 AND state = 'done' AND window_from <= $3 AND window_to > $3`,
    [pipeline, ledgerSource({ ...run, table: run.subject }), run.startedAt],
  );
  for (const { id } of days.rows) {
    await ledger.reopen(tx, { id, fence, to: 'hole', reason: `run ${run.runId} was rolled back` });
  }
};

const queueRollbackFeedback = async (tx: Tx, topic: string, run: Run, rows: number): Promise<void> => {
  const batches = await tx.query<{ commit_id: string }>(
    'SELECT commit_id FROM consolidate_batches WHERE run_id = $1 ORDER BY batch',
    [run.runId],
  );
  const { runId, subject: table } = run;
  const body: RolledBackBody = {
    type: 'consolidate.rolled_back',
    id: `${runId}-rolled-back`,
    runId,
    table,
    status: 'rolled_back',
    batches: batches.rows.map(({ commit_id }) => commit_id),
    rows,
  };
  const message = { id: body.id, runId, topic, key: table, schema: 'rolled_back' };
  await queueFeedback(tx, { ...message, body: JSON.stringify(body) });
};
