/** Refreshes transforms. Each table has its own lease, run and commit, whichever command builds it. */

import { ExpectedError, expectedError } from '../../../platform/errors.ts';
import { runLeaseFor } from '../../../platform/jobs/run-lease.ts';
import {
  endRun,
  type LeasedRun,
  RunCancelledError,
  recordCounts,
  runUnderLease,
  trackRun,
} from '../../../platform/jobs/runs.ts';
import { whenFree } from '../../../platform/jobs/when-free.ts';
import { assertFence } from '../../../platform/ledger/leases.ts';
import { type Tx, transaction } from '../../../platform/postgres/pool.ts';
import type { OnNotice } from '../../../shared/notice.ts';
import { ModelError, transformOwner } from '../../model-registry/model.ts';
import {
  builtHashes,
  readStaleness,
  registerModel,
  requestRefresh,
  type Staleness,
} from '../../model-registry/staleness.ts';
import { evaluateAlerts } from '../alerts/evaluate.ts';
import { type FiringAlert, firingAlerts, recordAlerts } from '../alerts/store.ts';
import type { Comparison } from '../build.ts';
import { describePartitions } from '../partitions.ts';
import { type Refreshed, refreshModel } from '../refresh.ts';
import type { ModelDeps } from '../result.ts';
import { awaitsFirstLoad, sourceTables } from '../sources.ts';
import type { TransformNode } from './graph.ts';
import { areAlertsDue, attemptOf, latestRun, missingSources, whyStale } from './state.ts';
import { isRedefined, type Transform } from './transform.ts';

/** `onChange` receives a build's old and new rows. `queue` stores its messages, in the transaction of its commit. */
export type FeedbackHooks = {
  readonly onChange: (comparison: Comparison) => Promise<void>;
  readonly queue: (tx: Tx) => Promise<void>;
};

export type TransformDeps = ModelDeps & {
  readonly clock: () => Date;
  /** For a transform with `-- feedback: changes`. Absent if there is no Kafka. */
  readonly openFeedback?:
    | ((deps: ModelDeps, transform: Transform, runId: string) => FeedbackHooks)
    | undefined;
  /** For tests of crashes. */
  readonly atCommit?: ((point: 'in-transaction' | 'after') => Promise<void> | void) | undefined;
};

export type TableOutcome = Omit<Refreshed, 'state'> & {
  readonly table: string;
  /** `current`: it needed no build. `waiting`: it keeps its rows; see `waitingFor`. */
  readonly state: Refreshed['state'] | 'current' | 'waiting' | 'failed';
  /** Why the table was not built or, if it was, why one of its alerts could not run. */
  readonly error?: string | undefined;
  /** The error that kept the table from being built. */
  readonly cause?: Error | undefined;
  readonly runId?: string | undefined;
  /** The sources that do not exist yet, or the decision that it needs. */
  readonly waitingFor?: readonly string[] | undefined;
  readonly alerts: readonly FiringAlert[];
};

type Outcome = Omit<TableOutcome, 'table' | 'alerts'>;

export type Valid = TransformNode & { readonly transform: Transform };

const isValid = (node: TransformNode): node is Valid => node.transform !== undefined;

const current: Outcome = { state: 'current', rows: 0 };

const recordOf = async (deps: TransformDeps, node: TransformNode, details: object = {}) => ({
  kind: transformOwner,
  subject: node.table,
  source: (node.transform ?? node).model.reads.join(', '),
  input: { table: node.table },
  details: { ...node.origin, ...(await attemptOf(deps, node)), ...details },
});

/** Evaluates the alerts of a table that is up to date, and ends its run. Returns the run's error, if any. */
const finishWithAlerts = async (
  deps: TransformDeps,
  node: Valid,
  run: LeasedRun,
): Promise<string | undefined> => {
  const { firing, errors } = await evaluateAlerts({ ...deps, signal: run.signal }, node.transform);
  const error = errors.size > 0 ? [...errors.values()].join('; ') : undefined;
  const details = await attemptOf(deps, node);

  await transaction(deps.pool, async (tx) => {
    await assertFence(tx, run.fence);
    await recordAlerts(tx, node.table, firing, [...errors.keys()]);
    if (error === undefined) await run.finish(tx);
    else await endRun(tx, run.runId, { state: 'failed', error, details });
  });
  return error;
};

/** `isFinished`: the commit has also ended the run. */
type Built = { readonly refreshed: Refreshed; readonly isFinished: boolean };

const build = async (
  deps: TransformDeps,
  { transform }: Valid,
  { run, stale, rebuild }: { run: LeasedRun; stale: Staleness; rebuild: boolean },
): Promise<Built> => {
  const { runId, fence, signal, note } = run;
  const { model, alerts, explain } = transform;
  const begun = performance.now();
  const notice: OnNotice = (each) => {
    note(each.message);
    deps.notice?.(each);
  };

  const built = (await builtHashes(deps.pool, [model.table])).get(model.table);
  const defined = { ...model, isRedefined: rebuild || (built !== undefined && isRedefined(model, built)) };
  const feedback = transform.feedback ? deps.openFeedback?.(deps, transform, runId) : undefined;
  let isFinished = false;
  const inCommit = async (tx: Tx, { rows }: Refreshed): Promise<void> => {
    const counts = { records: rows, seconds: Math.round(performance.now() - begun) / 1000 };
    await feedback?.queue(tx);
    // If no alert follows, a kill after the commit leaves nothing to repeat.
    isFinished = alerts.length === 0 && (await firingAlerts(tx, model.table)).length === 0;
    await (isFinished ? run.finish(tx, { counts }) : recordCounts(tx, runId, counts));
    await deps.atCommit?.('in-transaction');
  };

  const request = { stale, fence, id: runId, runId, onChange: feedback?.onChange, inCommit };
  const refreshed = await refreshModel({ ...deps, signal, notice }, defined, request).catch(
    async (error: unknown) => {
      if (error instanceof ModelError && explain) error.message = await explain(deps, error, model);
      throw error;
    },
  );
  if (refreshed.partitions) note(describePartitions(refreshed.partitions));

  await deps.atCommit?.('after');
  return { refreshed, isFinished };
};

/** Returns the error of a table's last run, if that run tried the same SQL on the same sources. */
const knownFailure = async (deps: TransformDeps, node: TransformNode): Promise<string | null> => {
  const last = await latestRun(deps.pool, node.table);
  if (last?.state !== 'failed' || last.details['isRefusal']) return null;

  const { definition, inputs } = await attemptOf(deps, node);
  return last.details['definition'] === definition && last.details['inputs'] === inputs ? last.error : null;
};

type Options = { readonly signal: AbortSignal; readonly rebuild: boolean; readonly mayRepeat: boolean };

/** Refreshes a table if it is stale. If another process is refreshing it, this waits. */
const refreshTransform = async (
  deps: TransformDeps,
  node: Valid,
  { signal, rebuild, mayRepeat }: Options,
): Promise<Outcome> => {
  const { pool } = deps;
  const { table, transform } = node;
  const { model } = transform;
  const isStale = rebuild || (await whyStale(deps, transform)) !== undefined;
  if (!isStale && !(await areAlertsDue(deps, transform))) return current;
  if (node.wait !== undefined)
    return isStale ? { state: 'waiting', rows: 0, waitingFor: [node.wait] } : current;

  const failure = mayRepeat ? null : await knownFailure(deps, node);
  // If only an alert query failed, the table is up to date, so its downstream tables can still be built.
  if (failure && !(await readStaleness(pool, model))) return { ...current, error: failure };
  if (failure) throw new ExpectedError(failure, 1);

  // Trino may read tables outside the lake, which would be awaited for ever.
  const sources =
    (await sourceTables(deps, model)) ?? (model.input && model.dialect === 'trino' ? model.reads : undefined);
  if (!sources || (await awaitsFirstLoad(deps, sources))) {
    // Register the model, so that the first commit to its missing source triggers the build.
    await registerModel(pool, model, sources ?? model.reads);
    return { state: 'waiting', rows: 0, waitingFor: await missingSources(deps, model.reads) };
  }

  return whenFree<Outcome>(runLeaseFor({ pool, signal }, transformOwner, table), async (held) => {
    await registerModel(pool, model, sources);
    // A commit to a source marks the table as stale, but a new day, an interrupted run or another engine does not.
    let marks = await readStaleness(pool, model);
    if (!marks && (await whyStale(deps, transform))) {
      await requestRefresh(pool, table);
      marks = await readStaleness(pool, model);
    }

    const stale = rebuild
      ? { groups: null, versions: marks?.versions ?? [], reason: 'a rebuild was requested' }
      : marks;
    if (!stale && !(await areAlertsDue(deps, transform))) return current;

    return trackRun({ ...deps, ...held }, await recordOf(deps, node), async (run) => {
      const built = stale && (await build(deps, node, { run, stale, rebuild }));
      const error = built?.isFinished ? undefined : await finishWithAlerts(deps, node, run);
      return { ...(built?.refreshed ?? current), error, runId: run.runId };
    });
  });
};

type Walk<Result> = {
  readonly signal: AbortSignal;
  readonly refresh: (node: Valid) => Promise<Result>;
  /** Called for a table that is not built because its definition is invalid, or one of its sources failed. */
  readonly onRefusal?: (node: TransformNode, error: Error) => Promise<void>;
};

/** A table was not built, because one of its sources failed. */
export class SourceFailedError extends ExpectedError {
  /** The message without the source's own error. */
  readonly summary: string;

  constructor(table: string, source: string, sourceError: Error | undefined) {
    const summary = `${table} was not built, because it reads ${source}`;
    super(`${summary}: ${sourceError?.message}`, 1);
    this.summary = summary;
  }
}

const refusalOf = (
  { model, fault }: TransformNode,
  failed: ReadonlyMap<TransformNode, Error>,
): Error | undefined => {
  if (fault !== undefined) return new ExpectedError(fault);

  const [input, cause] = [...failed].find(([each]) => model.reads.includes(each.model.table)) ?? [];
  return input && new SourceFailedError(model.table, input.model.table, cause);
};

/** Visits tables that are in dependency order. One that fails blocks only its downstream tables. */
export const walkInOrder = async <Result>(
  nodes: readonly TransformNode[],
  { signal, refresh, onRefusal }: Walk<Result>,
): Promise<{ results: Map<TransformNode, Result>; failed: Map<TransformNode, Error> }> => {
  const results = new Map<TransformNode, Result>();
  const failed = new Map<TransformNode, Error>();

  for (const node of nodes) {
    signal.throwIfAborted();
    const refusal = refusalOf(node, failed);

    try {
      if (refusal) {
        failed.set(node, refusal);
        await onRefusal?.(node, refusal);
      } else if (isValid(node)) {
        results.set(node, await refresh(node));
      }
    } catch (error) {
      const isOwnFailure =
        error instanceof Error && !(error instanceof RunCancelledError) && expectedError(error);
      if (signal.aborted || !isOwnFailure) throw error;
      failed.set(node, error);
    }
  }
  return { results, failed };
};

export type RefreshRequest = {
  readonly signal: AbortSignal;
  /** The tables that the command is about. If one of them cannot start, it gets a failed run, which shows the error. */
  readonly isTarget: (node: TransformNode) => boolean;
  /** Builds the targets whole even if they are up to date, and gives them exactly their queries' columns. */
  readonly rebuild?: boolean | undefined;
  /** The tables whose failure is tried again although nothing has changed. Default: all. A worker has its own policy. */
  readonly mayRepeat?: (node: TransformNode) => boolean;
};

/** Refreshes the stale tables among `nodes`, which are in dependency order. Returns an outcome for each node. */
export const refreshTransforms = async (
  deps: TransformDeps,
  nodes: readonly TransformNode[],
  { signal, isTarget, rebuild = false, mayRepeat = () => true }: RefreshRequest,
): Promise<(TableOutcome & { readonly node: TransformNode })[]> => {
  const { results, failed } = await walkInOrder(nodes, {
    signal,
    refresh: (node) =>
      refreshTransform(deps, node, {
        signal,
        rebuild: rebuild && isTarget(node),
        mayRepeat: mayRepeat(node),
      }),
    onRefusal: async (node, error) => {
      if (!isTarget(node)) return;
      // The outcome has the error.
      await runUnderLease(deps, await recordOf(deps, node, { isRefusal: true }), () =>
        Promise.reject(error),
      ).catch(() => {});
    },
  });

  return Array.fromAsync(nodes, async (node) => {
    const cause = failed.get(node);
    const outcome: Outcome = results.get(node) ?? { state: 'failed', rows: 0, error: cause?.message, cause };
    return { node, table: node.table, ...outcome, alerts: await firingAlerts(deps.pool, node.table) };
  });
};
