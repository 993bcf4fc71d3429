/** What a pipeline's own commands do about gold tables. Workers refresh them like any other transform. */
import {
  downstream,
  type PartitionReport,
  refreshTransforms,
  type TableOutcome,
  type TransformNode,
  transformGraph,
  withWaits,
} from '../../lake/lake.ts';
import type { DuckSession } from '../../platform/duckdb/session.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { outdatedTables } from '../outdated/outdated.ts';
import { historyTable, silverTable } from '../schema/silver-tables.ts';
import type { LazySession } from '../session.ts';
import type { PipelineDeps } from '../types.ts';
import { goldDefinitions, goldTable } from './gold.ts';

/** The state `waiting` means that one of its sources does not exist yet, or is outdated. */
export type GoldOutcome = {
  readonly gold: string;
  readonly state: 'unchanged' | 'done' | 'current' | 'waiting';
  readonly rows: number;
  readonly partitions?: PartitionReport;
};

/** A gold table that was not built. `owner` is its pipeline. */
export type GoldFailure = { readonly gold: string; readonly owner: string; readonly error: string };

export const goldName = (table: string): string => table.slice(goldTable('').length);

export const goldOutcome = ({ table, state, rows, partitions }: TableOutcome): GoldOutcome[] =>
  state === 'failed' ? [] : [{ gold: goldName(table), state, rows, ...(partitions && { partitions }) }];

export const goldGraph = (deps: PipelineDeps, session: DuckSession): Promise<TransformNode[]> =>
  transformGraph({ ...deps, session }, goldDefinitions(deps));

/** Returns a pipeline's own gold tables, and those downstream of its tables. */
export const goldOfPipeline = (graph: readonly TransformNode[], { name }: Pipeline): TransformNode[] => {
  const silver = [silverTable(name), historyTable(name)];
  const reached = downstream(
    graph,
    ({ pipeline, model }) => pipeline === name || model.reads.some((table) => silver.includes(table)),
  );
  return graph.filter((node) => node.pipeline === name || reached.includes(node));
};

export type RefreshedGold = {
  readonly gold: readonly GoldOutcome[];
  readonly failures: readonly GoldFailure[];
  /** The first failure among the pipeline's own tables, for the caller to throw. */
  readonly ownError?: Error | undefined;
};

/** With `rebuild`, the pipeline's own tables are built even if they are up to date. */
export const refreshDependentGold = async (
  deps: PipelineDeps,
  lazySession: LazySession,
  pipeline: Pipeline,
  { signal, rebuild }: { signal: AbortSignal; rebuild?: boolean | undefined },
): Promise<RefreshedGold> => {
  const isMentioned = ({ gold = [] }: Pipeline): boolean =>
    gold.some(({ sql }) => sql.toLowerCase().includes(pipeline.name));
  if (!pipeline.gold?.length && !deps.pipelines.some(isMentioned)) return { gold: [], failures: [] };

  const session = await lazySession();
  const waits = await outdatedTables(deps, deps.pipelines);
  const graph = withWaits(await goldGraph(deps, session), ({ model }) =>
    model.reads.map((name) => waits.get(name)).find(Boolean),
  );

  const isTarget = (node: TransformNode): boolean => node.pipeline === pipeline.name;
  const atCommit = (point: string) => deps.failpoint?.(point === 'after' ? 'after-gold' : 'at-gold-commit');
  const outcomes = await refreshTransforms({ ...deps, session, atCommit }, goldOfPipeline(graph, pipeline), {
    signal,
    rebuild,
    isTarget,
  });

  const failed = outcomes.filter(({ cause }) => cause);
  return {
    gold: outcomes.every(({ state }) => state === 'current') ? [] : outcomes.flatMap(goldOutcome),
    failures: failed.map(({ table, node, error = '' }) => ({
      gold: goldName(table),
      owner: node.pipeline ?? '',
      error,
    })),
    ownError: failed.find(({ node }) => isTarget(node))?.cause,
  };
};
