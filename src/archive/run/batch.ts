import * as ledger from '../../platform/ledger/ledger.ts';
import { preparing, transaction } from '../../platform/postgres/pool.ts';
import { publicJwks } from '../../platform/security/signing-keys.ts';
import { messageOf } from '../../shared/errors.ts';
import type { Notice } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { type Batch, finishBatch, openBatches, requireBatches } from '../journal/batches.ts';
import { restartWindow, sourceOf, startWindow } from '../journal/runs.ts';
import type { Stage } from '../writing/staging.ts';
import { type BatchFiles, planBatches, VerificationError, verifiedOrders } from '../writing/verify.ts';
import { commitStages, type StagedBatch } from './commit-stages.ts';
import type { RunContext } from './context.ts';
import { removeVerified } from './delete.ts';
import { groupSmall } from './groups.ts';
import { deletionAwaitsReplicationNotice } from './notices.ts';
import { type Failed, proveBatches } from './prove-batches.ts';

/**
 * Archives the staged orders of some areas and months together: write Parquet, commit, verify, delete from DynamoDB.
 * After a crash, the next run finds committed batches through `openBatches` and selects the other orders again.
 * @param windows the stages of each area and month
 */
export const archiveWindows = async (
  context: RunContext,
  windows: readonly (readonly Stage[])[],
): Promise<void> => {
  const { deps, run, queues } = context;
  const started = await queues.commit(() =>
    transaction(deps.pool, (tx) =>
      Array.fromAsync(windows, async (stages) => ({
        stages,
        intervalId: await startWindow(preparing(tx), run, stages[0] as Stage),
      })),
    ),
  );

  const intervalIds = started.map(({ intervalId }) => intervalId);
  const done = await runIntervals(context, intervalIds, () => commitAndProve(context, started));

  const own = (await openBatches(deps.pool, sourceOf(run.table))).filter(({ intervalId }) =>
    done.has(intervalId),
  );
  await queues.remove(() => removeDue(context, own));
};

type StartedWindow = { readonly intervalId: string; readonly stages: readonly Stage[] };

/**
 * Commits the first stage of every area and month, then the second, and so on. The next stages are written while the
 * previous ones are verified, at most one commit ahead. An area and month goes no further after a failed verification.
 */
const commitAndProve = async (context: RunContext, windows: readonly StartedWindow[]): Promise<Failed[]> => {
  const failed: Failed[] = [];
  const stagesAt = (at: number): StagedBatch[] =>
    windows.flatMap(({ intervalId, stages }) => {
      const stage = stages[at];
      const hasFailed = failed.some(({ batch }) => batch.intervalId === intervalId);
      return stage && !hasFailed ? [{ stage, intervalId }] : [];
    });

  let proving: Promise<unknown> = Promise.resolve();
  try {
    for (let at = 0; stagesAt(at).length > 0; at++) {
      context.signal.throwIfAborted();
      const batchIds = await commitStages(context, stagesAt(at));

      const former = proving;
      proving = proveBatches(context, batchIds).then((more) => failed.push(...more));
      proving.catch(() => {});
      await context.deps.failpoint?.('ahead-commit');
      await former;
    }
    await proving;
    return failed;
  } finally {
    // Wait for the last verification even after an error, so that no work continues after this function returns.
    await proving.catch(() => {});
  }
};

/**
 * Runs `work` for ledger intervals, and marks each as done or failed.
 * @returns the intervals that are done
 */
const runIntervals = async (
  { deps, run: { fence, runId }, onFault }: RunContext,
  ids: readonly string[],
  work: () => Promise<readonly Failed[]>,
): Promise<Set<string>> => {
  const record = (errorOf: (id: string) => string | undefined): Promise<void> =>
    transaction(deps.pool, async (client) => {
      const tx = preparing(client);
      for (const id of ids) {
        const error = errorOf(id);
        if (error === undefined) await ledger.markDone(tx, { id, fence, runId, output: { run: runId } });
        else await ledger.markFailed(tx, { id, fence, runId, error });
      }
    });

  const failed = await work().catch(async (error: unknown) => {
    // Recording the failure can itself fail, after a lost lease or in a database outage. Keep the original error.
    await record(() => messageOf(error)).catch(() => {});
    throw error;
  });

  const errors = new Map(failed.map(({ batch, error }) => [batch.intervalId, error.message]));
  for (const { error } of failed) onFault(error);
  await record((id) => errors.get(id));
  return new Set(ids.filter((id) => !errors.has(id)));
};

export const mayRemove = (batch: Batch, now: Date): boolean =>
  batch.state === 'verified' && batch.removeAfter !== null && batch.removeAfter <= now;

const removeBatch = async (context: RunContext, batch: Batch, filesOf: BatchFiles): Promise<void> => {
  const { deps, run, counts, knownNames, signal } = context;
  const { lake, pool, keys, table } = deps;
  const removal = {
    pool,
    table,
    fence: run.fence,
    knownNames,
    isLogCopied: deps.isLogCopied,
    notice: (notice: Notice) => deps.report?.notice?.(notice),
    failpoint: deps.failpoint,
  };
  for await (const orders of verifiedOrders({ lake, db: pool, filesOf, jwks: publicJwks(keys) }, batch)) {
    signal.throwIfAborted();
    const outcomes = await removeVerified(removal, orders);
    if (!outcomes) {
      const which = `${plainCount(batch.orders, 'archived order')} of ${batch.areaId}`;
      deps.report?.notice?.(deletionAwaitsReplicationNotice({ which }));
      return;
    }
    for (const name of ['removed', 'removedBytes', 'gone', 'changed', 'unprovable'] as const)
      counts[name] += outcomes[name] ?? 0;
    deps.report?.removed?.(outcomes.removed ?? 0);
  }
  await transaction(pool, (tx) => finishBatch(preparing(tx), run.fence, batch.batchId));
  await deps.failpoint?.('after-finish');
};

/** Deletes the orders of verified batches from DynamoDB, if the configured deletion delay has passed. */
const removeDue = async (context: RunContext, batches: readonly Batch[]): Promise<void> => {
  const { deps } = context;
  const due = batches.filter((batch) => mayRemove(batch, deps.clock()));

  for (const group of groupSmall(due, ({ orders }) => orders, deps.limits)) {
    const filesOf = await planBatches(deps.lake, group);

    for (const batch of group) {
      context.signal.throwIfAborted();
      try {
        await removeBatch(context, batch, filesOf);
      } catch (error) {
        if (!(error instanceof VerificationError)) throw error;
        context.onFault(error);
      }
    }
  }
};

/** Resumes batches of earlier runs: verifies those that need it, and deletes the orders that are due. */
export const resumeBatches = async (context: RunContext, batches: readonly Batch[]): Promise<void> => {
  const { deps, run } = context;

  for (const { batchId, intervalId } of batches.filter(({ state }) => state === 'committed')) {
    context.signal.throwIfAborted();
    const interval = await ledger.readInterval(deps.pool, intervalId);
    if (!interval) throw new Error(`batch ${batchId} refers to interval ${intervalId}, which does not exist`);

    const id = await transaction(deps.pool, (tx) => restartWindow(tx, run, interval));
    await runIntervals(context, [id], () => proveBatches(context, [batchId]));
  }

  const batchIds = batches.map(({ batchId }) => batchId);
  await removeDue(context, await requireBatches(deps.pool, batchIds));
};
