import {
  builtHashes,
  type Draft,
  downstream,
  draftModel,
  findTable,
  loadTable,
  ModelError,
  mayUseCluster,
  onBothEngines,
  openDraft,
  type Placement,
  placeModel,
  scan,
  sourceTables,
  type Transform,
  type TransformNode,
} from '../lake/lake.ts';
import type { DuckSession } from '../platform/duckdb/session.ts';
import type { Db } from '../platform/postgres/pool.ts';
import type { Pipeline } from './definition/declaration.ts';
import { goldHash } from './definition/fingerprints.ts';
import { isoWindow, requestsOf } from './definition/windows.ts';
import { dueWindows } from './due-windows.ts';
import { allSets, type CaptureSet } from './extract/capture-sets.ts';
import { goldTable, requireGold } from './gold/gold.ts';
import { goldGraph, goldName } from './gold/refresh.ts';
import { findOutdated, isListOutdated } from './outdated/outdated.ts';
import type { RunOptions } from './run.ts';
import { isModelChanged } from './runs.ts';
import { silverTable, trackColumns } from './schema/silver-tables.ts';
import { withSession } from './session.ts';
import { type Difference, differenceOf } from './transform/difference.ts';
import { draftSilver } from './transform/draft-silver.ts';
import type { PipelineDeps } from './types.ts';

export type PipelinePlan = Awaited<ReturnType<typeof planPipeline>>;

/**
 * Previews a run: its windows, API calls and their cost. If the definition of a silver or gold table changed,
 * also the rows that it would add, change and remove, computed in a draft of the lake.
 * @throws PipelineError if a run would fail because the changed definition does not fit the responses in
 * bronze or the tables
 * @throws ExpectedError if a gold model would fail
 */
export const planPipeline = (
  deps: PipelineDeps,
  pipeline: Pipeline,
  { cadence, refill, rebuild }: Pick<RunOptions, 'cadence' | 'refill' | 'rebuild'> = {},
) =>
  withSession(deps, async (session) => {
    const fetchesAgain = refill || (await isListOutdated(deps, pipeline));
    const due = await dueWindows(deps.pool, pipeline, { now: deps.clock(), cadence, refill: fetchesAgain });
    const outdated = await findOutdated(deps, pipeline);
    const windows = due.map((window) => ({
      cadence: window.cadence,
      ...isoWindow(window),
      reason: window.reason,
      // A lower bound on the window's API calls, since each request has at least one page.
      calls: requestsOf(pipeline, window.cadence, window).length,
    }));
    const calls = windows.reduce((sum, window) => sum + window.calls, 0);
    const expectedPages = Math.ceil(calls * (await pagesARequest(deps, pipeline)));
    const graph = await goldGraph(deps, session);
    requireGold(graph, pipeline);
    const own = graph.flatMap((node) => (node.pipeline === pipeline.name && node.transform) || []);
    const goldChanged = await changedGold(deps.pool, pipeline);
    const changed = rebuild === true || (await isModelChanged(deps.pool, pipeline));
    const sets = changed ? await allSets(deps.pool, pipeline.name) : undefined;
    return {
      pipeline: pipeline.name,
      windows,
      calls,
      // The number of pages that the run would fetch, estimated from the pages per request of earlier runs.
      expectedPages,
      cost: expectedPages * (pipeline.costPerCall ?? 0),
      // If the silver table's definition changed: the windows that are rebuilt from bronze, without calling
      // the source.
      rebuild: (sets ?? []).map((set) => ({ cadence: set.source, ...isoWindow(set) })),
      ...(outdated && { outdated }),
      // Gold tables whose SQL changed.
      goldChanged,
      changes: await modelChanges(deps, session, pipeline, graph, { sets, goldChanged }),
      // With TRANSFORM_ENGINE: how the rows of each gold table differ between DuckDB and that engine.
      engines: await compareEngines({ ...deps, session }, own),
      // Where each gold table is built, if an engine besides DuckDB is configured.
      runsOn: await placeGold({ ...deps, session }, own),
    };
  });

/** Returns the names of the gold tables that were built from another definition. */
export const changedGold = async (db: Db, { gold = [] }: Pick<Pipeline, 'gold'>): Promise<string[]> => {
  const built = await builtHashes(
    db,
    gold.map(({ name }) => goldTable(name)),
  );

  return gold.flatMap((each) => {
    const hash = built.get(goldTable(each.name));
    return hash === undefined || hash === goldHash(each) ? [] : each.name;
  });
};

const placeGold = async (
  deps: PipelineDeps & { session: DuckSession },
  nodes: readonly Transform[],
): Promise<(Placement & { table: string })[]> => {
  const placed = await Array.fromAsync(nodes, async ({ model }) => {
    const placement = await placeModel(deps, model);
    return placement ? [{ table: model.table, ...placement }] : [];
  });
  return placed.flat();
};

/**
 * A comparison of a gold table on two SQL engines. `difference` lists the changes from DuckDB's rows to the
 * other engine's. `error` is set if either engine rejects the SQL.
 */
export type EngineComparison = { table: string; engine: string } & (
  | { difference: Difference }
  | { error: string }
);

const compareEngines = async (
  deps: PipelineDeps & { session: DuckSession },
  nodes: readonly Transform[],
): Promise<EngineComparison[]> => {
  const engine = deps.lake.cluster?.name;
  if (engine === undefined || !(await mayUseCluster(deps))) return [];
  const comparisons: EngineComparison[] = [];
  for (const { model } of nodes) {
    if (!(await sourceTables(deps, model))) continue;
    const { table, key } = model;
    try {
      const difference = await onBothEngines(deps, model, ({ duckdb, cluster }) =>
        differenceOf(deps.session, { before: duckdb, after: cluster, key }),
      );
      if (difference) comparisons.push({ table, engine, difference });
    } catch (error) {
      if (!(error instanceof ModelError)) throw error;
      comparisons.push({ table, engine, error: error.message });
    }
  }
  return comparisons;
};

const pagesARequest = async ({ pool }: PipelineDeps, { name }: Pipeline): Promise<number> => {
  const found = await pool.query<{ pages: string | null }>(
    `SELECT count(*)::numeric / nullif(count(DISTINCT (set_id, request)), 0) AS pages FROM pipeline_captures
     WHERE pipeline = $1 AND refused IS NULL`,
    [name],
  );
  return Number(found.rows[0]?.pages ?? 1);
};

const track = trackColumns.map(({ name }) => name);

/**
 * Returns the row-level differences of silver, and of the gold tables that depend on it or whose SQL changed.
 */
const modelChanges = async (
  deps: PipelineDeps,
  session: DuckSession,
  pipeline: Pipeline,
  graph: readonly TransformNode[],
  /** `sets`: the extractions in bronze (capture sets) to rebuild silver from, if its definition changed. */
  { sets, goldChanged }: { sets: readonly CaptureSet[] | undefined; goldChanged: readonly string[] },
): Promise<{ table: string; difference: Difference }[]> => {
  if (!sets && goldChanged.length === 0) return [];

  const draft = await openDraft({ ...deps, session });
  const changes: { table: string; difference: Difference }[] = [];
  const silver = silverTable(pipeline.name);
  if (sets) {
    await draftSilver(draft, pipeline, { sets, clock: deps.clock, failpoint: deps.failpoint });
    changes.push({
      table: silver,
      difference: await draftDifference(draft, silver, pipeline.silver.key, track),
    });
  }

  const followers = sets ? downstream(graph, ({ model }) => model.reads.includes(silver)) : [];
  const affected = graph.filter(
    (node) => followers.includes(node) || goldChanged.includes(goldName(node.table)),
  );
  for (const { model } of affected.flatMap(({ transform }) => transform ?? [])) {
    if (!(await sourceTables(draft, model))) continue;

    // This plan shows the rows even if a test would refuse them. `lastro plan` runs the tests.
    await draftModel(draft, { ...model, tests: [], dialect: 'duckdb', isRedefined: true });
    changes.push({ table: model.table, difference: await draftDifference(draft, model.table, model.key) });
  }
  return changes;
};

const draftDifference = async (
  draft: Draft,
  name: string,
  key: readonly string[],
  ignored: readonly string[] = [],
): Promise<Difference> => {
  const stored = await findTable(draft.stored.lake, name);
  using before = stored && (await scan(draft.stored, stored));
  using after = await scan(draft, await loadTable(draft.lake, name));

  return await differenceOf(draft.session, { before: before?.relation, after: after.relation, key, ignored });
};

/** Compares two snapshots of a table. If `to` is undefined, the current snapshot is used. */
export const snapshotDifference = (
  deps: PipelineDeps,
  table: string,
  key: readonly string[],
  { from, to }: { from: string; to: string | undefined },
): Promise<Difference> =>
  withSession(deps, async (session) => {
    const loaded = await loadTable(deps.lake, table);
    using before = await scan({ ...deps, session }, loaded, { snapshotId: from });
    using after = await scan({ ...deps, session }, loaded, { snapshotId: to });
    const sides = { before: before.relation, after: after.relation };
    return await differenceOf(session, { ...sides, key, ignored: track });
  });
