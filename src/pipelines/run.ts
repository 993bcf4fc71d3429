import {
  claimModelTable,
  findTable,
  markStale,
  readersProperty,
  requireLineage,
  requireTransactions,
} from '../lake/lake.ts';
import { runLeaseFor } from '../platform/jobs/run-lease.ts';
import { trackRun } from '../platform/jobs/runs.ts';
import { type Fence, withLease } from '../platform/ledger/leases.ts';
import * as ledger from '../platform/ledger/ledger.ts';
import { listIntervals } from '../platform/ledger/queries.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { abandonOutdatedSets, dueOrChanged } from './changed-source.ts';
import type { Pipeline } from './definition/declaration.ts';
import { type CadenceName, returnsChanges } from './definition/windows.ts';
import { runDueChecks } from './due-checks.ts';
import { type DueWindow, dueWindows } from './due-windows.ts';
import { waitingSets } from './extract/capture-sets.ts';
import { goldTransform } from './gold/gold.ts';
import { type GoldFailure, type GoldOutcome, refreshDependentGold } from './gold/refresh.ts';
import { type LeasedPipeline, loadWindow, type WindowOutcome } from './load-window.ts';
import { findLostKeys, type LostKeys } from './lost-keys.ts';
import { abandonedWindows, describeMissing } from './missing-windows.ts';
import { measureFreshness } from './monitoring/freshness.ts';
import { freshnessUnmeasuredNotice } from './notices.ts';
import { type Outdated, outdatedSets, recordDefinition } from './outdated/outdated.ts';
import { markReplaced, removeOutdatedRows } from './outdated/reload.ts';
import { forgetSourceChecks } from './quality/outcomes.ts';
import { closeRefill, openRefill, requestRefill } from './refills.ts';
import { refuseRename } from './renaming.ts';
import {
  hasNewLayout,
  hasNewOrder,
  isModelChanged,
  newRun,
  pipelineKind,
  readSilverState,
  recordLayout,
  runDetails,
} from './runs.ts';
import { applyLayout, claimSilver, historyTable, silverTable } from './schema/silver-tables.ts';
import { type LazySession, withLazySession } from './session.ts';
import { mergeSilver } from './transform/transform.ts';
import type { PipelineDeps } from './types.ts';
import { clearMarks, findUnloggedChanges, markedSets, recordRefusal } from './unlogged-changes.ts';

export const layers = ['silver', 'gold', 'checks'] as const;
export type Layer = (typeof layers)[number];

export const loadsSilver = (layer: Layer | undefined): boolean => layer === undefined || layer === 'silver';

export type RunOptions = {
  readonly cadence?: CadenceName | undefined;
  /** Also loads the time windows that an operator skipped or rolled back, or else a full list again. */
  readonly refill?: boolean | undefined;
  /** Also loads the windows that have used up their attempts: a person may just have fixed the cause. */
  readonly retryNow?: boolean | undefined;
  /** Max windows to load. The rest is left for the next run. */
  readonly limit?: number | undefined;
  /** Loads exactly these windows instead of the due ones. */
  readonly windows?: readonly DueWindow[] | undefined;
  /**
   * After loading `windows`, looks for the keys that their range has lost, and reports or removes them. `outdated`
   * removes those that only outdated windows returned.
   */
  readonly lostKeys?: 'report' | 'remove' | 'outdated' | undefined;
  /** `silver` stops after silver; `gold` begins with the gold tables; `checks` only runs the due checks. Default: all. */
  readonly layer?: Layer | undefined;
  /** Rebuilds silver and the pipeline's gold tables even if nothing changed. */
  readonly rebuild?: boolean | undefined;
  readonly signal: AbortSignal;
};

type TableReaders = { readonly table: string; readonly readers: string | undefined };

export type PipelineRun = {
  readonly pipeline: string;
  readonly windows: readonly WindowOutcome[];
  readonly gold: readonly GoldOutcome[];
  /**
   * Gold models of other pipelines that read this pipeline's tables and could not be built. Absent if there
   * are none.
   */
  readonly goldFailures?: readonly GoldFailure[];
  /** Failures of the checks that ran after gold. Absent if there are none. */
  readonly checkFailures?: readonly string[];
  /** After a backfill: the rows of silver that the source no longer returns. Absent if that cannot be told. */
  readonly lost?: LostKeys;
  /** The existing tables whose readers the run changed. Absent if there are none. */
  readonly changedReaders?: readonly TableReaders[];
  /** What is still stored as an earlier definition fetched it. Only the command sets it. */
  readonly outdated?: Outdated;
};

/**
 * Runs a pipeline: captures the due windows into bronze, merges them into silver and refreshes gold. Only one
 * run per pipeline is active at a time. A run that is killed and restarted produces the same tables.
 * @throws LeaseHeldError
 * @throws FenceLostError
 */
export const runPipeline = (
  deps: PipelineDeps,
  pipeline: Pipeline,
  options: RunOptions,
): Promise<PipelineRun> =>
  withLazySession(deps, async (session) => {
    const { layer, signal } = options;
    const run = { deps, pipeline, session };
    await refuseRename(deps, pipeline);
    const changedReaders = await claimTables(deps, pipeline);
    if (loadsSilver(layer)) await applyWithoutRebuild(deps, pipeline);
    const { windows, lost }: Loaded = loadsSilver(layer) ? await loadIfDue(run, options) : { windows: [] };
    await deps.failpoint?.('between-layers');
    const refreshed =
      layer === 'silver' || layer === 'checks'
        ? undefined
        : await refreshDependentGold(deps, session, pipeline, options);
    const gold = refreshed?.gold ?? [];
    if (windows.length > 0 || gold.length > 0 || layer === 'checks')
      await recordFreshness(deps, session, pipeline, gold);
    if (refreshed?.ownError) throw refreshed.ownError;

    const own = layer === 'silver' ? undefined : await runDueChecks(deps, session, pipeline, signal);
    if (own?.isCorrectable && layer === undefined && options.windows === undefined) {
      const corrected = await runPipeline(deps, pipeline, await wholeTableOptions(deps, pipeline, signal));
      return {
        ...corrected,
        windows: [...windows, ...corrected.windows],
        gold: [...gold, ...corrected.gold],
      };
    }

    const checkFailures = [...(own?.failures ?? [])];
    for (const each of otherOwners(deps, pipeline, gold))
      checkFailures.push(...(await runDueChecks(deps, session, each, signal)).failures);

    return {
      pipeline: pipeline.name,
      windows,
      gold,
      ...(refreshed?.failures.length ? { goldFailures: refreshed.failures } : {}),
      ...(checkFailures.length > 0 ? { checkFailures } : {}),
      ...(lost && { lost }),
      ...(changedReaders.length > 0 && { changedReaders }),
    };
  });

/** The options of a backfill of a database table with `--remove-missing`. */
const wholeTableOptions = async (
  deps: PipelineDeps,
  pipeline: Pipeline,
  signal: AbortSignal,
): Promise<RunOptions> => {
  const due = await dueWindows(deps.pool, pipeline, { now: deps.clock(), refill: true });
  const windows = due.slice(-1).map((window) => ({ ...window, readsAll: true }));
  return { windows, lostKeys: 'remove', signal };
};

/** Records the definition, and applies an edit that changes no row. */
const applyWithoutRebuild = async (deps: PipelineDeps, pipeline: Pipeline): Promise<void> => {
  await recordDefinition(deps, pipeline);

  if (await hasNewLayout(deps.pool, pipeline)) {
    await applyLayout(deps.lake, pipeline);
    await transaction(deps.pool, async (tx) => {
      if (hasNewOrder(await readSilverState(tx, pipeline.name), pipeline)) {
        await markStale(tx, silverTable(pipeline.name), 'all');
        await markStale(tx, historyTable(pipeline.name), 'all');
      }
      await recordLayout(tx, pipeline);
    });
  }
};

/** The other pipelines whose gold tables a run has refreshed. */
const otherOwners = (
  { pipelines }: PipelineDeps,
  pipeline: Pipeline,
  refreshed: readonly GoldOutcome[],
): Pipeline[] => {
  const names = new Set(refreshed.map(({ gold }) => gold));
  return pipelines.filter(
    ({ name, gold }) => name !== pipeline.name && gold?.some((each) => names.has(each.name)),
  );
};

const storedReaders = (
  { lake }: Pick<PipelineDeps, 'lake'>,
  { name, gold = [] }: Pipeline,
): Promise<TableReaders[]> =>
  Promise.all(
    [silverTable(name), ...gold.map((each) => `gold.${each.name}`)].map(async (table) => ({
      table,
      readers: (await findTable(lake, table))?.metadata.properties[readersProperty],
    })),
  );

/**
 * Records on the pipeline's silver and gold tables who owns them and who may read them (`readers`), so that a
 * change of access takes effect with the next run even if no window is due. Returns those changes.
 * @throws TableOwnerError
 */
export const claimTables = async (
  deps: Pick<PipelineDeps, 'lake' | 'pool'>,
  pipeline: Pipeline,
): Promise<TableReaders[]> => {
  const before = await storedReaders(deps, pipeline);

  await claimSilver(deps.lake, pipeline);
  for (const gold of pipeline.gold ?? []) {
    const { model } = goldTransform(pipeline, gold);
    await requireLineage(deps.pool, await claimModelTable(deps, model));
  }

  return (await storedReaders(deps, pipeline)).filter(({ readers }, at) => readers !== before[at]?.readers);
};

/**
 * Measures the freshness of the tables that the run changed. A failure here does not fail the run: the
 * `status` command or the next run measures whatever was missed.
 */
export const recordFreshness = async (
  deps: PipelineDeps,
  session: LazySession,
  pipeline: Pipeline,
  gold: readonly GoldOutcome[],
): Promise<void> => {
  const tables = new Set(gold.map((each) => `gold.${each.gold}`));
  const others = deps.pipelines.filter(
    ({ name, freshness }) =>
      name !== pipeline.name && freshness?.tables?.some(({ table }) => tables.has(table)),
  );
  for (const each of [pipeline, ...others]) {
    await measureFreshness(deps, session, each).catch((error: unknown) =>
      deps.notice?.(freshnessUnmeasuredNotice({ name: each.name, cause: String(error) })),
    );
  }
};

/** Whether the run has any work. Most scheduled runs have none, and then skip taking the lease. */
const hasWork = async (run: Unheld, options: RunOptions): Promise<boolean> =>
  options.windows !== undefined ||
  (await isSilverStale(run, options)) ||
  (await dueOrChanged(run.deps, run.pipeline, options)).length > 0;

/**
 * Whether silver is behind bronze: an earlier run was killed after writing bronze and before merging, or the
 * silver definition has changed.
 */
const isSilverStale = async (
  { deps: { pool }, pipeline }: Unheld,
  { rebuild = false }: RunOptions,
): Promise<boolean> =>
  rebuild || (await isModelChanged(pool, pipeline)) || (await waitingSets(pool, pipeline.name)).length > 0;

/**
 * Runs `work` under the pipeline's lease.
 * @throws ExpectedError if the catalog does not support transactions
 * @throws LeaseHeldError
 */
export const underLease = async <T>(
  { pool, lake }: PipelineDeps,
  pipeline: Pipeline,
  signal: AbortSignal,
  work: (held: { fence: Fence; signal: AbortSignal }) => Promise<T>,
): Promise<T> => {
  requireTransactions(lake, 'a pipeline');
  return withLease(runLeaseFor({ pool, signal }, pipelineKind, pipeline.name, 'pipeline'), work);
};

type Unheld = Pick<LeasedPipeline, 'deps' | 'pipeline'>;

type Loaded = { readonly windows: WindowOutcome[]; readonly lost?: LostKeys | undefined };

/** Loads silver if it has any work. A run of the due windows also takes up a refill that has not succeeded yet. */
const loadIfDue = async (
  run: Omit<LeasedPipeline, 'fence' | 'signal'>,
  options: RunOptions,
): Promise<Loaded> => {
  const { deps, pipeline } = run;
  const loadsDue = options.windows === undefined;
  if (loadsDue && options.refill) {
    await requestRefill(deps.pool, pipeline, options.cadence);
  }

  const refill = loadsDue ? await openRefill(deps.pool, pipeline) : undefined;
  const loaded = (await hasWork(run, options)) ? await loadAndCorrectSilver(run, options) : { windows: [] };
  if (refill && loaded.windows.every(({ state }) => state !== 'failed')) {
    await closeRefill(deps.pool, refill);
  }
  return loaded;
};

/** Loads silver, and then applies the changes that the source's log has omitted, before gold reads silver. */
const loadAndCorrectSilver = async (
  run: Omit<LeasedPipeline, 'fence' | 'signal'>,
  options: RunOptions,
): Promise<Loaded> => {
  const { deps, pipeline } = run;
  const { signal } = options;
  const leased = <T>(work: (held: LeasedPipeline) => Promise<T>): Promise<T> =>
    underLease(deps, pipeline, signal, (held) => work({ ...run, ...held }));

  const loaded = await leased((held) => loadSilver(held, options));
  const hasFailed = loaded.windows.some(({ state }) => state === 'failed');
  const mayCorrect = returnsChanges(pipeline) && options.windows === undefined && !hasFailed;
  const marked = mayCorrect ? await markedSets(deps.pool, pipeline.name) : [];
  if (marked.length === 0) {
    return loaded;
  }

  const finding = await findUnloggedChanges(run, signal);
  if (finding.kind === 'refused') {
    return { windows: [...loaded.windows, await leased((held) => recordRefusal(held, finding.error))] };
  }
  if (finding.kind === 'equal') {
    await clearMarks(deps.pool, marked);
    return loaded;
  }

  const wholeTable = await wholeTableOptions(deps, pipeline, signal);
  const corrected = await leased((held) => loadSilver(held, wholeTable));
  return { ...corrected, windows: [...loaded.windows, ...corrected.windows] };
};

const loadSilver = async (run: LeasedPipeline, options: RunOptions): Promise<Loaded> => {
  // A mark that this read sets must stay: the read may return logged rows of a partition that is already gone.
  const marked = options.lostKeys === 'remove' ? await markedSets(run.deps.pool, run.pipeline.name) : [];
  const windows = await loadWindows(run, options);
  const { deps, pipeline, fence } = run;
  const { lostKeys } = options;
  // A first load has only now created the record.
  await recordDefinition(deps, pipeline);
  if (!lostKeys || windows.some(({ state }) => state === 'failed')) {
    return { windows };
  }

  const tools = { ...deps, session: await run.session() };
  const outdated = lostKeys === 'outdated' ? await outdatedSets(deps, pipeline) : undefined;
  const lost = outdated
    ? await removeOutdatedRows(tools, pipeline, { outdated, fence })
    : await findLostKeys(tools, pipeline, options.windows ?? [], lostKeys === 'remove' ? fence : undefined);
  if (lost?.isRemoved) {
    windows.push(await rebuildSilver(run, false));
  }
  if (marked.length > 0 && lost && !lost.unknownBecause) {
    await clearMarks(deps.pool, marked);
  }
  if (outdated && !lost?.unknownBecause) {
    await markReplaced(deps.pool, pipeline, outdated);
  }

  await forgetSourceChecks(deps.pool, pipeline);
  return { windows, lost };
};

const loadWindows = async (run: LeasedPipeline, options: RunOptions): Promise<WindowOutcome[]> => {
  const { deps, pipeline, signal } = run;
  const outcomes: WindowOutcome[] = [];
  // A window whose attempts were used up by killed runs cannot start. Abandon it, so that it does not block
  // the others.
  await transaction(deps.pool, (tx) => ledger.abandonExhausted(tx, { pipeline: pipeline.name }));
  await abandonOutdatedSets(deps, pipeline);
  if (await isSilverStale(run, options)) outcomes.push(await rebuildSilver(run, options.rebuild === true));
  const due = options.windows ?? (await dueOrChanged(deps, pipeline, options));
  const taken = due.slice(0, options.limit ?? due.length);
  // Windows that are already in bronze and wait for a single rebuild of silver to merge them all.
  const deferred: WindowOutcome[] = [];
  const missing = await abandonedWindows(deps.pool, pipeline, { cadence: options.cadence, due });
  for (const window of taken) {
    signal.throwIfAborted();
    const { isDeferred, ...outcome } = await loadWindow(run, window, window !== taken.at(-1), missing);
    if (outcome.state === 'failed') missing.push(describeMissing(pipeline, window.cadence, window));
    if (isDeferred) deferred.push(outcome);
    else if (outcome.state === 'failed') outcomes.push(outcome);
    else outcomes.push(...deferred.splice(0), outcome);
    if (outcome.state === 'failed' && !outcome.retryOthers) break;
  }
  return deferred.length > 0 ? [...outcomes, ...(await mergeDeferred(run, deferred))] : outcomes;
};

/**
 * Merges into silver the windows that were left in bronze for a later window to merge, after that later
 * window failed. If it failed in the merge itself, these windows are marked as failed too.
 */
const mergeDeferred = async (
  run: LeasedPipeline,
  deferred: readonly WindowOutcome[],
): Promise<WindowOutcome[]> => {
  const { deps, pipeline, fence } = run;
  const waiting = await waitingSets(deps.pool, pipeline.name);
  const merged = waiting.length > 0 ? [await rebuildSilver(run, false)] : [];
  const error = 'the rebuild that included this window failed';
  const runIds = deferred.map(({ runId }) => runId);
  const unmerged = await listIntervals(deps.pool, { pipeline: pipeline.name, states: ['running'], runIds });
  await transaction(deps.pool, async (tx) => {
    for (const { id, runId } of unmerged)
      await ledger.markFailed(tx, { id, fence, runId: runId ?? '', error });
  });
  const isMerged = ({ from }: WindowOutcome): boolean =>
    waiting.some((set) => set.from.getTime() === from?.getTime());
  return [
    ...deferred.map((each): WindowOutcome => (isMerged(each) ? each : { ...each, state: 'failed', error })),
    ...merged,
  ];
};

/**
 * Merges the responses that an earlier run left in bronze into silver, or rebuilds silver after its
 * definition changed. It does not call the source.
 */
export const rebuildSilver = (held: LeasedPipeline, rebuild: boolean): Promise<WindowOutcome> => {
  const { deps, pipeline, session } = held;
  const { name } = pipeline;
  const input = { pipeline: name, rebuild };
  const record = newRun(name, 'silver', runDetails(deps, pipeline), input);
  return trackRun({ ...deps, ...held }, record, async (run) => {
    const { state, report } = await mergeSilver(deps, { pipeline, session, run, report: {}, rebuild });
    return {
      runId: run.runId,
      cadence: 'silver',
      from: null,
      to: null,
      state: state === 'skipped' ? state : 'done',
      report,
    };
  });
};
