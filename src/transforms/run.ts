import {
  type Definition,
  type TableOutcome as Outcome,
  type TransformDeps as RefreshDeps,
  refreshTransforms,
  sourceTables,
  type TransformNode,
  upstream,
} from '../lake/lake.ts';
import { loadedPipelines } from '../pipelines/pipelines.ts';
import { type GraphDeps, isFile, isNamed, selectNodes, transformNodes } from './graph.ts';
import { recordFiles } from './store.ts';

export type TransformDeps = GraphDeps & RefreshDeps;

export type RunRequest = {
  /** The tables to refresh. If empty, all are refreshed. */
  readonly names: readonly string[];
  /** If given, only these tables and their dependencies are refreshed. A table that the graph lacks is skipped. */
  readonly upTo?: readonly string[];
  /** Builds the requested tables even if they are up to date. */
  readonly rebuild?: boolean | undefined;
  /** If true, failed tables outside `names` are not retried, because a worker has a separate job for each table. */
  readonly isWorker?: boolean;
  readonly signal: AbortSignal;
};

export type TableOutcome = Outcome & {
  /** False for a table that was included because it reads, or is read by, a requested one. */
  readonly isRequested: boolean;
  /** The pipeline that declares it. */
  readonly pipeline?: string | undefined;
};

/** Leaves out the gold tables of the pipelines that have loaded nothing, such as the unused built-in ones. */
export const inUse = async (
  { pool }: Pick<GraphDeps, 'pool'>,
  graph: readonly TransformNode[],
): Promise<TransformNode[]> => {
  const loaded = await loadedPipelines(pool);
  return graph.filter(({ pipeline }) => pipeline === undefined || loaded.includes(pipeline));
};

/** Without names, a command also takes every gold table and domain whose sources exist. */
export const selectTables = async (
  deps: GraphDeps,
  graph: readonly TransformNode[],
  names: readonly string[],
): Promise<ReturnType<typeof selectNodes>> => {
  const { targets, nodes } = selectNodes(graph, names);
  const used = await inUse(deps, graph);
  const selected = new Set(nodes.filter((node) => used.includes(node) || targets.has(node)));

  for (const node of names.length === 0 ? used : []) {
    if (await sourceTables(deps, node.model)) selected.add(node);
  }
  return { targets, nodes: upstream(graph, (node) => selected.has(node)) };
};

/**
 * Refreshes the named tables, and the stale ones upstream and downstream, in dependency order.
 * @throws ExpectedError if the folder cannot be read, or a name is unknown
 */
export const runTransforms = async (
  deps: TransformDeps,
  { names, upTo, rebuild, isWorker = false, signal }: RunRequest,
): Promise<TableOutcome[]> => {
  const wanted = upTo ?? names;
  const isWanted = (definition: Definition): boolean => wanted.some((name) => isNamed(definition, name));
  const graph = await transformNodes({ ...deps, focus: wanted.length > 0 ? isWanted : undefined });
  const { targets, nodes } = upTo
    ? { targets: new Set<TransformNode>(), nodes: upstream(graph, ({ model }) => upTo.includes(model.table)) }
    : await selectTables(deps, graph, names);
  if (deps.folder !== undefined && !upTo) {
    await recordFiles(deps.pool, { folder: deps.folder, files: graph.filter(isFile), isWorker: false });
  }

  const isTarget = (node: TransformNode): boolean => targets.has(node);
  const outcomes = await refreshTransforms(deps, nodes, {
    signal,
    rebuild,
    isTarget,
    mayRepeat: (node) => !isWorker || isTarget(node),
  });
  return outcomes.map(({ node, ...outcome }) => ({
    ...outcome,
    isRequested: isTarget(node),
    pipeline: node.pipeline,
  }));
};
