/** Builds a stale SQL model, and commits it. */
import type { Tx } from '../../platform/postgres/pool.ts';
import { type CommitRequest, commit } from '../commit.ts';
import { baselineOf } from '../model-registry/baseline.ts';
import { isTracked, type SqlModel } from '../model-registry/model.ts';
import { registeredSources } from '../model-registry/outside-writes.ts';
import { recordBuild, type Staleness } from '../model-registry/staleness.ts';
import { completeAwaitedBuilds } from '../privacy/erasure/awaited-builds.ts';
import { type Build, buildModel, type Comparison } from './build.ts';
import { loadSources } from './incremental/sources.ts';
import { rebuiltOnceNotice } from './notices.ts';
import type { PartitionReport } from './partitions.ts';
import type { ModelDeps } from './result.ts';

/** The outcome of a build. `rows` counts the table's rows, or the computed ones if the model tests only those. */
export type Refreshed = {
  readonly state: 'done' | 'unchanged';
  readonly rows: number;
  readonly partitions?: PartitionReport;
};

type RefreshRequest = CommitRequest & {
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
  { stale, onChange, inCommit, ...request }: RefreshRequest,
): Promise<Refreshed> => {
  if (stale.correction)
    deps.notice?.(rebuiltOnceNotice({ label: model.label, correction: stale.correction }));

  // The sources are loaded before they are read, so a commit during the build counts as a change for the next one.
  const sources = isTracked(model) ? await loadSources(deps, model) : undefined;
  const read = new Map([...(await registeredSources(deps, model.table)), ...(sources ?? [])]);
  const build = await buildModel(deps, model, stale.groups, onChange, sources && { sources, stale });
  const { changes } = build;
  const partitions = reportOf(model, stale, build);
  const refreshed: Refreshed = {
    state: changes.length === 0 ? 'unchanged' : 'done',
    rows: build.rows,
    ...(partitions && { partitions }),
  };

  await commit(deps, { ...request, using: deps }, changes, async (tx, { snapshots }) => {
    const built = { basis: build.basis, snapshotId: snapshots[model.table] };
    await recordBuild(tx, model, stale, baselineOf(model, built, read));
    await inCommit?.(tx, refreshed);
    await completeAwaitedBuilds(tx);
  });
  return refreshed;
};
