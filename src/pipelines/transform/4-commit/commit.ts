import { type Change, type CommitRequest, commit, findTable } from '../../../lake/lake.ts';
import { markIncomplete } from '../../../platform/jobs/outcomes/outcome.ts';
import type { LeasedRun } from '../../../platform/jobs/runs.ts';
import { letIn } from '../../../platform/ledger/kept-out.ts';
import * as ledger from '../../../platform/ledger/ledger.ts';
import { listIntervals } from '../../../platform/ledger/queries.ts';
import type { Tx } from '../../../platform/postgres/pool.ts';
import type { Screening } from '../../../platform/privacy/screening.ts';
import type { Pipeline } from '../../definition/declaration.ts';
import { gapsIn, lookbackOf } from '../../definition/windows.ts';
import { type CaptureSet, keptOutOf, mergeSets, whyIncomplete } from '../../extract/capture-sets.ts';
import { clearBlockingOutcomes, recordOutcomes } from '../../quality/outcomes.ts';
import type { QualityReport } from '../../quality/run-checks.ts';
import { type RunReport, type RunSnapshots, type SilverState, writeSilverState } from '../../runs.ts';
import { historyTable, quarantineTable, silverTable } from '../../schema/silver-tables.ts';
import type { LazySession } from '../../session.ts';
import type { PipelineDeps } from '../../types.ts';
import { type DeletionIndex, indexDeletions } from '../2-select/order/deletions.ts';
import { type RejectedUpdate, storeRejectedUpdates } from '../rejected-updates.ts';
import { recordReplays, type WrittenQuarantine } from './quarantine.ts';

export type MergeSilverRequest = {
  readonly pipeline: Pipeline;
  readonly session: LazySession;
  readonly run: LeasedRun;
  readonly report: RunReport;
  /** Rebuilds silver from all of bronze, even if the pipeline's definition is unchanged. */
  readonly rebuild?: boolean;
  /**
   * True if more windows follow in this run. Responses that would force a rebuild of silver then stay
   * unmerged, so that one later rebuild covers them all.
   */
  readonly mayDefer?: boolean;
};

/** The capture sets that a commit merges, the resulting silver state, and the run's counts. */
export type MergedSets = {
  readonly waiting: readonly CaptureSet[];
  readonly inputHash: string;
  readonly seen: SilverState;
  readonly report: RunReport;
};

/** The output of a merge: files that are stored but not yet committed. */
export type StagedMerge = {
  readonly changes: readonly Change[];
  readonly using: CommitRequest['using'];
  readonly quarantine: WrittenQuarantine;
  readonly checks: readonly QualityReport[];
  readonly screening: Screening;
  readonly rejectedUpdates: readonly RejectedUpdate[] | undefined;
  readonly deletions: DeletionIndex | undefined;
};

/**
 * Commits silver atomically: rows, history, quarantine, capture sets, windows with their watermark, the run's
 * record and the flags that mark gold tables as stale. `merge` is undefined if the responses contain nothing
 * new.
 */
export const commitSilver = (
  deps: PipelineDeps,
  { pipeline, run }: MergeSilverRequest,
  { waiting, inputHash, seen, report }: MergedSets,
  merge?: StagedMerge,
): Promise<void> =>
  commit(
    deps,
    { fence: run.fence, id: run.runId, runId: run.runId, using: merge?.using },
    merge?.changes ?? [],
    async (tx) => {
      const { name } = pipeline;
      if (merge?.deletions) await indexDeletions(tx, pipeline, merge.deletions);
      await clearBlockingOutcomes(tx, pipeline);
      if (merge) {
        await merge.screening.record(tx, silverTable(name));
        await recordOutcomes(tx, pipeline, merge.checks);
        await recordReplays(tx, { pipeline: name, runId: run.runId, ...merge.quarantine });
      }
      await writeSilverState(tx, name, seen);
      await mergeSets(tx, waiting, run.runId);
      if (merge?.rejectedUpdates) await storeRejectedUpdates(tx, name, merge.rejectedUpdates);
      for (const set of waiting.filter(({ progress }) => !progress.removes)) {
        await closeWindow(tx, name, run, set, { ...report, inputHash });
        await letIn(tx, { ...set, pipeline: name });
        await closeReturnedHoles(tx, pipeline, run, set);
      }
      const snapshots: RunSnapshots | undefined = merge && {
        tables: await snapshotsOf(deps, tx, name),
        seenTo: seen.seenTo?.toISOString() ?? null,
        changedTo: seen.changedTo?.toISOString() ?? null,
        codeHash: seen.codeHash,
      };
      await markIncomplete(tx, run.runId, report.incomplete ?? []);
      await run.finish(tx, { counts: report, details: { inputHash, snapshots } });
      await deps.failpoint?.('at-silver-commit');
    },
  );

const snapshotsOf = async (
  { lake }: PipelineDeps,
  tx: Tx,
  name: string,
): Promise<Record<string, string | null>> => {
  const snapshots: Record<string, string | null> = {};
  for (const table of [silverTable(name), historyTable(name), quarantineTable(name)])
    snapshots[table] = (await findTable(lake, table, tx))?.metadata['current-snapshot-id'] ?? null;
  return snapshots;
};

/** Marks as done what an operator skipped or rolled back, as far as a capture set's lookback has loaded it again. */
const closeReturnedHoles = async (
  tx: Tx,
  pipeline: Pipeline,
  run: LeasedRun,
  set: CaptureSet,
): Promise<void> => {
  if (whyIncomplete(set)) return;
  const { name } = pipeline;

  for (const range of gapsIn(lookbackOf(pipeline, set.source, set.from), keptOutOf(set))) {
    for (const hole of await listIntervals(tx, {
      pipeline: name,
      source: set.source,
      states: ['hole'],
      ...range,
    })) {
      if (hole.attempts >= hole.maxAttempts || hole.to > range.to) continue;

      const from = new Date(Math.max(hole.from.getTime(), range.from.getTime()));
      if (from > hole.from) await ledger.splitHole(tx, hole, from);
      await closeWindow(tx, name, run, { ...set, from, to: hole.to }, { coveredBy: run.runId });
    }
  }
};

/** Marks a capture set's time window as done in the ledger, even if the run that captured it has died. */
const closeWindow = async (
  tx: Tx,
  pipeline: string,
  { fence, runId }: LeasedRun,
  { source, from, to, watermark }: CaptureSet,
  output: object,
): Promise<void> => {
  const interval = (await listIntervals(tx, { pipeline, source, from, to })).find(
    (each) => each.from.getTime() === from.getTime() && each.to.getTime() === to.getTime(),
  );
  if (!interval) return;
  const { id, state } = interval;
  // A finished window that was fetched again is reopened in the ledger only at this commit, so that a failed
  // refetch leaves it marked done.
  if (state === 'done')
    await ledger.reopen(tx, { id, fence, to: 'planned', reason: `refetched by ${runId}` });
  if (state === 'hole') await ledger.refill(tx, { id, reason: runId });
  // A window whose merge was deferred is still marked as running under this lease. Reassign it to the run
  // that merges it, so that a rollback of that run finds it.
  if (state === 'running' && interval.runId !== runId) await ledger.takeOver(tx, { id, fence, runId });
  else if (state !== 'running') await ledger.start(tx, { id, fence, runId });
  await ledger.markDone(tx, {
    id,
    fence,
    runId,
    output: output as ledger.Json,
    watermark: watermark ?? to.toISOString(),
  });
};
