import {
  compareEngines,
  type Draft,
  evaluateAlerts,
  type FiringAlert,
  locateError,
  mayUseCluster,
  missingSources,
  openDraft,
  type Placement,
  type Preview,
  placeModel,
  previewModel,
  type ValidNode,
  walkInOrder,
  whyComputeAll,
  whyStale,
} from '../lake/lake.ts';
import { transformNodes } from './graph.ts';
import { type RunRequest, selectTables, type TransformDeps } from './run.ts';

export type TablePlan = {
  readonly table: string;
  readonly isRequested: boolean;
  readonly state: 'current' | 'stale' | 'waiting' | 'failed';
  /** Why the table needs a refresh, or which of its source tables are missing. */
  readonly reason?: string;
  /**
   * How the table's rows would change. Absent if the model runs on Trino and a source must be refreshed first: the plan
   * computes that source's new rows in DuckDB, where Trino cannot read them.
   */
  readonly change?: Preview;
  /** Why a run would compute all partitions of a partitioned table. */
  readonly computesAll?: string | undefined;
  /** The alerts that would fire. */
  readonly alerts?: readonly FiringAlert[];
  /** Where the model runs, if an engine besides DuckDB is configured. */
  readonly runsOn?: Placement | undefined;
  /** With TRANSFORM_ENGINE: whether that engine gives the same rows as DuckDB. */
  readonly engines?: string | undefined;
  readonly error?: string | undefined;
};

type Step = Omit<TablePlan, 'table' | 'isRequested'>;

type PlanDeps = TransformDeps & {
  readonly draft: Draft;
  /** The tables that the draft has rebuilt. */
  readonly drafted: Set<string>;
  /** The tables found so far that a real run would rebuild. */
  readonly stale: Set<string>;
};

const planNode = async (deps: PlanDeps, { transform, wait }: ValidNode): Promise<Step> => {
  const { model } = transform;
  const staleSources = model.reads.filter((table) => deps.stale.has(table));
  const missing = await missingSources(
    deps,
    model.reads.filter((table) => !deps.stale.has(table)),
  );
  if (missing.length > 0) return { state: 'waiting', reason: `waiting for ${missing.join(', ')}` };

  const [first] = staleSources;
  const engines = first === undefined ? await compareEngines(deps, model) : undefined;
  const reason = (await whyStale(deps, transform)) ?? (first && `${first} is refreshed first`);
  if (reason === undefined) return { state: 'current', engines };

  if (wait) return { state: 'waiting', reason: `waiting for ${wait}` };

  deps.stale.add(model.table);
  const isComputable = staleSources.every((table) => model.dialect !== 'trino' && deps.drafted.has(table));
  const lacksRights = model.dialect === 'trino' && deps.lake.cluster && !(await mayUseCluster(deps));
  if (!isComputable || lacksRights) return { state: 'stale', reason };

  const computesAll = await whyComputeAll(deps, model, staleSources);
  const change = await previewModel(deps.draft, model, staleSources.length > 0);
  deps.drafted.add(model.table);

  const found = await evaluateAlerts(deps.draft, transform, { countsOnly: true });
  const error = [...found.errors.values()].join('; ') || undefined;
  return { state: 'stale', reason, change, computesAll, alerts: found.firing, engines, error };
};

/**
 * Previews what `runTransforms` would change, without writing to the lake. If a table's source would be refreshed
 * first, the table is computed from the preview of that source.
 */
export const planTransforms = async (
  deps: TransformDeps,
  { names, signal }: RunRequest,
): Promise<TablePlan[]> => {
  const { targets, nodes } = await selectTables(deps, await transformNodes(deps), names);
  const draft = await openDraft({ ...deps, signal });
  const planDeps: PlanDeps = { ...deps, signal, draft, drafted: new Set(), stale: new Set() };
  const { results, failed } = await walkInOrder(nodes, {
    signal,
    refresh: (node) => planNode(planDeps, node),
  });

  // The engine is chosen for the columns that the sources will have.
  const placing = { ...deps, files: draft.files, lake: { ...draft.lake, cluster: deps.lake.cluster } };
  return Array.fromAsync(nodes, async (node) => {
    const { table, path } = node;
    const failure = failed.get(node);
    const step: Step = results.get(node) ?? {
      state: 'failed',
      error: failure ? locateError(path, failure) : '',
    };
    const model = node.transform?.model;
    const runsOn = model && (await placeModel(placing, model));
    return { table, isRequested: targets.has(node), runsOn, ...step };
  });
};
