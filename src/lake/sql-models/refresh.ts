/** Brings SQL models up to date. Gold tables, domains and transforms are all refreshed here. */

import { ExpectedError, expectedError } from '../../platform/errors.ts';
import { sourcesAwaitedByPass } from '../../platform/jobs/awaited-sources.ts';
import { runLeaseFor } from '../../platform/jobs/run-lease.ts';
import { type LeasedRun, RunCancelledError, type TrackRun, trackRun } from '../../platform/jobs/runs.ts';
import { whenFree } from '../../platform/jobs/when-free.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import { type Change, type CommitRequest, commit } from '../commit.ts';
import { baselineOf } from '../model-registry/baseline.ts';
import { isTracked, type SqlModel } from '../model-registry/model.ts';
import {
  builtHashes,
  readStaleness,
  recordBuild,
  registerModel,
  type Staleness,
} from '../model-registry/staleness.ts';
import { completeAwaitedBuilds } from '../privacy/erasure/awaited-builds.ts';
import { type Build, buildModel, type Comparison } from './build.ts';
import type { ModelNode } from './graph.ts';
import { loadSources } from './incremental/sources.ts';
import { describePartitions, type PartitionReport } from './partitions.ts';
import type { ModelDeps } from './result.ts';
import { awaitsFirstLoad, sourceTables } from './sources.ts';

/** The outcome of a build. `rows` counts the table's rows, or the computed ones if the model tests only those. */
export type Refreshed = {
  readonly state: 'done' | 'unchanged';
  readonly rows: number;
  readonly partitions?: PartitionReport;
};

/** `current`: the table needed no build. `waiting`: one of its sources does not exist yet. */
export type RefreshOutcome = Omit<Refreshed, 'state'> & {
  readonly state: Refreshed['state'] | 'current' | 'waiting';
};

type RefreshRequest = CommitRequest &
  Pick<Change, 'summary'> & {
    readonly stale: Staleness;
    /** Receives the old and the new rows, if they differ. */
    readonly onChange?: ((comparison: Comparison) => Promise<void>) | undefined;
    /** Runs in the transaction that commits the new rows. */
    readonly inCommit?: (tx: Tx, refreshed: Refreshed) => Promise<void>;
  };

/**
 * Returns a build's partition report with two additions, where they apply. `computedAll` says why the whole table was
 * recomputed. `corrected` counts the partitions that changed although their source rows did not.
 */
const reportOf = (model: SqlModel, stale: Staleness, build: Build): PartitionReport | undefined => {
  const { partitions, differing = [] } = build;
  if (!partitions || !isTracked(model) || partitions.computed !== undefined) return partitions;

  const computedAll = partitions.computedAll ?? stale.reason;
  const { explained } = stale;
  const drifted = explained ? differing.filter((value) => value === null || !explained.includes(value)) : [];
  return {
    ...partitions,
    ...(computedAll !== undefined && { computedAll }),
    ...(drifted.length > 0 && { corrected: drifted.length }),
  };
};

/**
 * Builds a stale model and commits it. An unchanged result commits no snapshot. The caller must hold the run's lease,
 * the lock that stops other processes from refreshing the model.
 * @throws ModelError
 * @throws TableOwnerError
 */
export const refreshModel = async (
  deps: ModelDeps,
  model: SqlModel,
  { stale, summary, onChange, inCommit, ...request }: RefreshRequest,
): Promise<Refreshed> => {
  if (stale.correction) deps.notice?.(`${model.label} is rebuilt once: ${stale.correction}`);

  // The sources are loaded before they are read, so a commit during the build counts as a change for the next one.
  const sources = isTracked(model) ? await loadSources(deps, model) : undefined;
  const build = await buildModel(deps, model, stale.groups, onChange, sources && { sources, stale });
  const changes = build.changes.map((change) => ({ ...change, summary }));
  const partitions = reportOf(model, stale, build);
  const refreshed: Refreshed = {
    state: changes.length === 0 ? 'unchanged' : 'done',
    rows: build.rows,
    ...(partitions && { partitions }),
  };

  await commit(deps, request, changes, async (tx, { snapshots }) => {
    const built = { basis: build.basis, snapshotId: snapshots[model.table] };
    await recordBuild(tx, model, stale, sources && baselineOf(model, built, sources));
    await inCommit?.(tx, refreshed);
    await completeAwaitedBuilds(tx);
  });
  return refreshed;
};

export type ModelRun = Pick<TrackRun, 'kind' | 'subject' | 'input'> & {
  readonly signal: AbortSignal;
  /** Builds the whole table even if it is up to date, and makes the table's columns match the query's exactly. */
  readonly rebuild: boolean;
  /** Whether the query differs from that of the last build, given that build's hash. */
  readonly isRedefined: (builtHash: string) => boolean;
  /**
   * Called once this process holds the lease (lock) for refreshing the model. Returns the `details` to store with the
   * run, or undefined to skip the run.
   */
  readonly prepare: () => Promise<TrackRun['details']>;
  /**
   * Wraps the refresh in the caller's own steps, and must call `refresh` once. The `inCommit` callback that it passes
   * runs in the transaction that commits the new rows.
   */
  readonly work: (
    run: LeasedRun,
    refresh: (inCommit: (tx: Tx, counts: object) => Promise<void>) => Promise<Refreshed>,
  ) => Promise<Refreshed>;
};

/**
 * Refreshes a model if it is stale, in a run of its own. If another process is refreshing it, this waits.
 * @throws ModelError
 * @throws TableOwnerError
 */
export const refreshAsRun = async (
  deps: ModelDeps & { readonly clock: () => Date },
  model: SqlModel,
  { signal, rebuild, isRedefined, prepare, work, ...record }: ModelRun,
): Promise<RefreshOutcome> => {
  const { pool } = deps;
  if (!rebuild && !(await readStaleness(pool, model))) return { state: 'current', rows: 0 };

  const sources = await sourceTables(deps, model);
  if (!sources || (await awaitsFirstLoad(deps, sources))) {
    // Register the model, so that the first commit to its missing source triggers the build.
    await registerModel(pool, model, sources ?? model.reads);
    return { state: 'waiting', rows: 0 };
  }

  const lease = runLeaseFor({ pool, signal }, record.kind, record.subject);
  return whenFree<RefreshOutcome>(lease, async (held) => {
    await registerModel(pool, model, sources);
    const details = await prepare();
    if (!details) return { state: 'waiting', rows: 0 };

    const marks = await readStaleness(pool, model);
    const whole = { groups: null, versions: marks?.versions ?? [], reason: 'a rebuild was requested' };
    const stale = rebuild ? whole : marks;
    if (!stale) return { state: 'current', rows: 0 };

    const built = (await builtHashes(pool, [model.table])).get(model.table);
    const defined = { ...model, isRedefined: rebuild || (built !== undefined && isRedefined(built)) };
    return trackRun({ ...deps, ...held }, { ...record, source: model.reads.join(', '), details }, (run) =>
      work(run, (inCommit) => refreshInRun(deps, defined, { run, stale, inCommit })),
    );
  });
};

const refreshInRun = async (
  deps: ModelDeps,
  model: SqlModel,
  {
    run,
    stale,
    inCommit,
  }: { run: LeasedRun; stale: Staleness; inCommit: (tx: Tx, counts: object) => Promise<void> },
): Promise<Refreshed> => {
  const { runId, fence, signal, note } = run;
  const begun = performance.now();
  const notice = (message: string): void => {
    note(message);
    deps.notice?.(message);
  };

  const refreshed = await refreshModel({ ...deps, signal, notice }, model, {
    stale,
    fence,
    id: runId,
    runId,
    inCommit: (tx, { rows }) =>
      inCommit(tx, { records: rows, seconds: Math.round(performance.now() - begun) / 1000 }),
  });
  if (refreshed.partitions) note(describePartitions(refreshed.partitions));
  return refreshed;
};

type Walk<Node, Outcome> = {
  readonly signal: AbortSignal | undefined;
  readonly refresh: (node: Node) => Promise<Outcome>;
  /** Whether to skip a model. Models that depend on a skipped model are skipped too. */
  readonly isSkipped?: (node: Node) => Promise<boolean>;
  /** Whether an error fails only the current model. Other errors abort the whole refresh. Default: `isExpected`. */
  readonly isModelFailure?: (error: Error) => boolean;
  /** Called for a model that is not built because its definition is invalid or one of its sources failed. */
  readonly onRefusal?: (node: Node, error: Error) => Promise<void>;
};

const isExpected = (error: Error): boolean =>
  !(error instanceof RunCancelledError) && expectedError(error) !== undefined;

const refusalOf = ({ model, fault }: ModelNode, failed: ReadonlyMap<ModelNode, Error>): Error | undefined => {
  if (fault !== undefined) return new ExpectedError(fault);

  const [input, cause] = [...failed].find(([each]) => model.reads.includes(each.model.table)) ?? [];
  if (!input || !cause) return undefined;
  return new ExpectedError(
    `${model.table} was not built, because it reads ${input.model.table}: ${cause.message}`,
    1,
  );
};

/** Refreshes models that are in dependency order. A model that fails blocks only those that read it. */
export const refreshInOrder = async <Node extends ModelNode, Outcome>(
  nodes: readonly Node[],
  { signal, refresh, isSkipped, isModelFailure = isExpected, onRefusal }: Walk<Node, Outcome>,
): Promise<{ outcomes: Map<Node, Outcome>; failed: Map<Node, Error>; skipped: Set<string> }> => {
  const outcomes = new Map<Node, Outcome>();
  const failed = new Map<Node, Error>();
  const skipped = new Set<string>();
  const awaited = sourcesAwaitedByPass();
  const isRefreshed = (table: string): boolean => outcomes.keys().some(({ model }) => model.table === table);

  for (const node of nodes) {
    signal?.throwIfAborted();
    if (node.model.reads.some((table) => skipped.has(table)) || (await isSkipped?.(node))) {
      skipped.add(node.model.table);
      continue;
    }

    const refusal = refusalOf(node, failed);
    if (refusal) {
      failed.set(node, refusal);
      await onRefusal?.(node, refusal);
      continue;
    }

    if (!(awaited[node.model.table] ?? []).every(isRefreshed)) {
      skipped.add(node.model.table);
      continue;
    }

    try {
      outcomes.set(node, await refresh(node));
    } catch (error) {
      if (signal?.aborted || !(error instanceof Error) || !isModelFailure(error)) throw error;
      failed.set(node, error);
    }
  }
  return { outcomes, failed, skipped };
};
