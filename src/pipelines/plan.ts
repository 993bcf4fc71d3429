import {
  builtHashes,
  changedColumns,
  inLakeTypes,
  loadTable,
  ModelError,
  onBothEngines,
  type Placement,
  placeModel,
  scan,
  sourceTables,
  type Table,
} from '../lake/lake.ts';
import { type DuckSession, quoteName } from '../platform/duckdb/session.ts';
import type { Pipeline } from './definition/declaration.ts';
import { isoWindow, requestsOf } from './definition/windows.ts';
import { dueWindows } from './due-windows.ts';
import { allSets, type CaptureSet } from './extract/capture-sets.ts';
import { goldTable } from './gold/gold.ts';
import { dependentsOf, type GoldNode, goldGraph, requireGold } from './gold/gold-graph.ts';
import type { RunOptions } from './run.ts';
import { isModelChanged } from './runs.ts';
import { silverChanges, silverTable, trackColumns } from './schema/silver-tables.ts';
import { withSession } from './session.ts';
import { requireQuality } from './transform/checks.ts';
import { type Difference, differenceOf } from './transform/difference.ts';
import { openScratch, type Proposed } from './transform/scratch-branch.ts';
import { withProposal } from './transform/transform.ts';
import type { PipelineDeps } from './types.ts';

export type PipelinePlan = Awaited<ReturnType<typeof planPipeline>>;

/**
 * Previews a run: its windows, API calls and their cost. If the definition of a silver or gold table changed,
 * also the rows that it would add, change and remove, computed on scratch branches that are dropped
 * afterwards.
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
    const due = await dueWindows(deps.pool, pipeline, { now: deps.clock(), cadence, refill });
    const windows = due.map((window) => ({
      cadence: window.cadence,
      ...isoWindow(window),
      reason: window.reason,
      // A lower bound on the window's API calls, since each request has at least one page.
      calls: requestsOf(pipeline, window.cadence, window).length,
    }));
    const calls = windows.reduce((sum, window) => sum + window.calls, 0);
    const expectedPages = Math.ceil(calls * (await pagesARequest(deps, pipeline)));
    const graph = await goldGraph(session.connection, deps.pipelines);
    requireGold(graph, pipeline);
    const own = graph.filter(({ owner }) => owner === pipeline.name);
    const built = await builtHashes(
      deps.pool,
      own.map(({ model }) => model.table),
    );
    const goldChanged = own
      .filter(({ model }) => (built.get(model.table) ?? model.hash) !== model.hash)
      .map(({ name }) => name);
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
      // Gold tables whose SQL changed.
      goldChanged,
      changes: await modelChanges(deps, session, pipeline, graph, { sets, goldChanged }),
      // With TRANSFORM_ENGINE: how the rows of each gold table differ between DuckDB and that engine.
      engines: await compareEngines({ ...deps, session }, own),
      // Where each gold table is built, if an engine besides DuckDB is configured.
      runsOn: await placeGold({ ...deps, session }, own),
    };
  });

const placeGold = async (
  deps: PipelineDeps & { session: DuckSession },
  nodes: readonly GoldNode[],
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
  nodes: readonly GoldNode[],
): Promise<EngineComparison[]> => {
  const engine = deps.lake.cluster?.name;
  if (engine === undefined) return [];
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
  graph: readonly GoldNode[],
  /** `sets`: the extractions in bronze (capture sets) to rebuild silver from, if its definition changed. */
  { sets, goldChanged }: { sets: readonly CaptureSet[] | undefined; goldChanged: readonly string[] },
): Promise<{ table: string; difference: Difference }[]> => {
  if (!sets && goldChanged.length === 0) return [];
  const changes: { table: string; difference: Difference }[] = [];
  const scratch = openScratch(deps, session);
  try {
    if (sets) {
      // Leave out the cluster engine, because scratch branches are always written by DuckDB.
      const tools = { ...deps, session, lake: { ...deps.lake, cluster: undefined } };
      await withProposal(
        tools,
        pipeline,
        { sets, rebuild: true, reshape: true },
        async ({ merged, checks }) => {
          for (const report of checks) requireQuality(pipeline, report);
          const { key } = pipeline.silver;
          const name = silverTable(pipeline.name);
          const schema = (table: Table) => silverChanges(pipeline, table, merged.columns);
          const sides = await scratch.put({ name, select: `SELECT * FROM ${await merged.rows()}`, schema });
          changes.push({
            table: name,
            difference: await differenceOf(session, { ...sides, key, ignored: track }),
          });
        },
      );
    }
    const followers = sets ? dependentsOf(graph, silverTable(pipeline.name)) : [];
    const touched = graph.filter((node) => followers.includes(node) || goldChanged.includes(node.name));
    for (const node of touched) {
      if (!(await scratch.view(node.reads))) continue;
      const sides = await scratch.put(await proposedGold(session, node));
      const difference = await differenceOf(session, { ...sides, key: node.gold.key });
      changes.push({ table: goldTable(node.name), difference });
    }
    return changes;
  } finally {
    await scratch.close();
  }
};

const proposedGold = async (session: DuckSession, node: GoldNode): Promise<Proposed> => {
  const rows = quoteName(`gold_${node.name}`);
  await session.connection.run(`CREATE OR REPLACE TABLE ${rows} AS ${node.gold.sql}`);
  const { columns, select } = await inLakeTypes({ session }, node.model, `SELECT * FROM ${rows}`);
  return { name: goldTable(node.name), select, schema: (table) => changedColumns(columns, table) };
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
