/**
 * Plans a change: builds in a draft of the lake what the next pass would build from the stored data, in the same order
 * and with the same code, and compares each table with the stored one.
 */
import { pathToFileURL } from 'node:url';
import { type Consolidation, refuseRenamedEvents } from '../../consolidate/consolidate.ts';
import {
  addProtection,
  type BuildRecords,
  compareTables,
  type Draft,
  downstream,
  evaluateAlerts,
  findTable,
  isDuckDbError,
  isTableName,
  type LiftedMask,
  liftedMasks,
  type ModelDeps,
  openDraft,
  ownerProperty,
  protectionIn,
  registeredModels,
  type SqlModel,
  setProperties,
  sourceTables,
  type TableDifference,
  whyAlwaysComputeAll,
  withBuildRecords,
  zoneChoice,
} from '../../lake/lake.ts';
import {
  awaitedDecision,
  draftChecks,
  draftSilver,
  findOutdated,
  keptMasks,
  type Pipeline,
  refuseRename,
  trackColumns,
} from '../../pipelines/pipelines.ts';
import { expectedError } from '../../platform/errors.ts';
import { messageOf } from '../../shared/errors.ts';
import { maskText } from '../../shared/mask.ts';
import { counted } from '../../shared/wording/counted.ts';
import {
  describeRemovals,
  type GraphDeps,
  type LakeNode,
  lakeGraph,
  type RemovedTable,
  removalAdvice,
  sqlModelOf,
  tablesOf,
} from '../../transforms/transforms.ts';
import { draftNode } from '../definitions.ts';
import { whyNotComputable, withoutValues } from './errors.ts';
import { type Status, statusOf } from './status.ts';

export type PlannedTable = {
  readonly table: string;
  /** `unchanged`: it keeps the same rows, columns and masks. `removed`: its definition is gone, and it stays. */
  readonly state: 'changed' | 'unchanged' | 'failed' | 'not-compared' | 'removed';
  /** Why the table is affected, such as `changed definition` or `reads silver.vendas`. */
  readonly reason: string;
  /** Whether it or a table upstream was stale anyway. Its difference then includes the data that arrived since. */
  readonly wasStale: boolean;
  readonly difference?: TableDifference;
  readonly liftedMasks?: readonly LiftedMask[];
  readonly alerts?: readonly { readonly name: string; readonly severity: string; readonly rows: number }[];
  readonly notes?: readonly string[];
  /** Why it would fail, or was not compared. */
  readonly detail?: string;
};

export type PlanDeps = Omit<GraphDeps, 'removed'> &
  ModelDeps & {
    /** Lastro's own pipelines. A plan does not mention one that has never run. */
    readonly builtIn?: readonly string[];
    /** The tables whose definition is gone. */
    readonly removed?: readonly RemovedTable[];
    /** If true, no error quotes a row, whatever its table. */
    readonly hidesRows?: boolean | undefined;
  };

type Walk = PlanDeps & {
  readonly records: BuildRecords;
  readonly draft: Draft;
  readonly planned: Map<string, PlannedTable>;
  /** The tables whose readers the pass would rebuild. */
  readonly rewritten: Set<string>;
};

type Outcome = Omit<PlannedTable, 'table' | 'reason' | 'wasStale'>;

const notCompared = (detail: string): Outcome => ({ state: 'not-compared', detail });

/** Whether the draft lacks a table's planned rows. One whose alert fails has them. */
export const isUnplanned = ({ state, difference }: PlannedTable): boolean =>
  state === 'not-compared' || (state === 'failed' && !difference);

const compared = (difference: TableDifference): Outcome => {
  const { added, changed, removed, columns } = difference;
  return { state: added + changed + removed + columns.length > 0 ? 'changed' : 'unchanged', difference };
};

const declarationOf = (
  node: LakeNode,
): Pick<SqlModel, 'table' | 'personal' | 'declassify' | 'declassifiedColumns'> | undefined =>
  node.kind === 'pipeline' ? { table: node.model.table, personal: node.pipeline.personal } : sqlModelOf(node);

/** Returns an error as a log may show it. It could quote a row of the node's table, or of a source. */
const printableError = async ({ draft, hidesRows }: Walk, node: LakeNode, error: string): Promise<string> => {
  const tables = [node.model.table, ...node.model.reads].filter(isTableName);
  const protections = await Array.fromAsync(tables, (table) => protectionIn(draft, table));
  const isProtected =
    declarationOf(node)?.personal !== undefined || protections.some((each) => each.hidesRows);

  return maskText(hidesRows || isProtected ? withoutValues(error) : error);
};

const planSilver = async (
  { draft, clock, rewritten }: Walk,
  table: string,
  pipeline: Pipeline,
): Promise<Outcome> => {
  const { quarantined, failedChecks } = await draftSilver(draft, pipeline, { clock });
  rewritten.add(table);

  const ignored = trackColumns.map(({ name }) => name);
  const difference = await compareTables(draft, { table, key: pipeline.silver.key, ignored });
  const notes = failedChecks.map((name) => `check "${name}" would not pass`);
  if (quarantined > 0) notes.push(`${counted(quarantined, 'record')} would be in quarantine`);

  return { ...compared(difference), notes };
};

const planModel = async (walk: Walk, node: LakeNode, model: SqlModel): Promise<Outcome> => {
  const { draft } = walk;
  if (model.dialect === 'trino') return notCompared("it is in Trino's dialect");

  for (const name of model.reads) {
    if (!(await sourceTables(draft, { reads: [name] })))
      return notCompared(`its source ${name} does not exist yet`);
  }

  if (await draftNode(draft, node, model)) walk.rewritten.add(model.table);
  const reason = await whyAlwaysComputeAll(draft, model);
  const outcome = {
    ...compared(await compareTables(draft, model)),
    ...(reason !== undefined && { notes: [`every refresh computes all partitions, because ${reason}`] }),
  };
  const queries = (node.kind === 'transform' && node.transform?.alerts) || [];

  const { firing, errors } = await evaluateAlerts(draft, { model, alerts: queries }, { countsOnly: true });
  const alerts = firing.map(({ name, severity, rows }) => ({ name, severity, rows }));
  if (errors.size === 0) return { ...outcome, alerts };

  const details = await Array.fromAsync(errors.values(), (error) => printableError(walk, node, error));
  return { ...outcome, alerts, state: 'failed', detail: details.join('; ') };
};

const removedOwners = ({ removed = [] }: Walk): string[] => removed.map(({ owner }) => owner);

/** A run records a local source by its URL. */
const entryOf = ({ input }: Consolidation): Consolidation['input'] => ({
  ...input,
  source: input.source.includes('://') ? input.source : pathToFileURL(input.source).href,
});

const compute = async (
  walk: Walk,
  node: LakeNode,
  { definition, isStale, isRedefined }: Status,
): Promise<Outcome> => {
  const model = sqlModelOf(node);
  const hasResponses = node.kind === 'pipeline' && (definition !== 'new' || isStale);

  try {
    if (node.kind === 'pipeline')
      await refuseRename({ env: {}, ...walk }, node.pipeline, removedOwners(walk));
    if (node.kind === 'consolidation')
      await refuseRenamedEvents(
        walk,
        entryOf(node.consolidation),
        walk.removed?.map(({ table }) => table),
      );
    if (model) return await planModel(walk, node, { ...model, isRedefined });
    return hasResponses
      ? await planSilver(walk, node.model.table, node.pipeline)
      : notCompared('it has never run');
  } catch (error) {
    walk.signal?.throwIfAborted();
    const mayRunElsewhere = Boolean(
      model && model.dialect === undefined && (walk.lake.cluster || walk.queryEngine),
    );
    const limit = whyNotComputable(error, { mayRunElsewhere });
    if (limit !== undefined) return notCompared(limit);

    if (!expectedError(error) && !isDuckDbError(error)) throw error;
    return { state: 'failed', detail: await printableError(walk, node, messageOf(error)) };
  }
};

const isBuiltIn = ({ builtIn = [] }: Walk, node: LakeNode): boolean =>
  (node.kind === 'pipeline' && builtIn.includes(node.pipeline.name)) ||
  (node.kind === 'transform' && builtIn.includes(node.pipeline ?? ''));

/** Plans one table, after its sources. Returns undefined if the next pass would leave it alone. */
const planNode = async (walk: Walk, node: LakeNode): Promise<PlannedTable | undefined> => {
  const { table, reads } = node.model;
  if (node.fault !== undefined)
    return { table, state: 'failed', reason: 'invalid definition', wasStale: false, detail: node.fault };

  const status = await statusOf(walk, node);
  const sources = reads
    .flatMap((name) => walk.planned.get(name) ?? [])
    .filter((source) => isUnplanned(source) || walk.rewritten.has(source.table));
  if (status.definition === 'same' && !status.isStale && sources.length === 0) return undefined;

  const bySources =
    sources.length > 0 ? `reads ${sources.map((source) => source.table).join(', ')}` : 'stale anyway';
  const reasons = {
    same: bySources,
    new: 'new definition',
    changed: 'changed definition',
    rezoned: 'changed time zone',
  };
  const reason = reasons[status.definition];
  const wasStale = status.isStale || sources.some((source) => source.wasStale);

  const blocker = sources.find(isUnplanned);
  const wait = node.kind === 'transform' && node.wait;
  if (wait) {
    const state = wait === zoneChoice ? 'failed' : 'not-compared';
    return { table, reason, wasStale, state, detail: `it waits for ${wait}` };
  }

  const outcome = blocker
    ? notCompared(
        `its source ${blocker.table} ${blocker.state === 'failed' ? 'would fail' : 'was not compared'}`,
      )
    : await compute(walk, node, status);

  const isUnused = isBuiltIn(walk, node) && status.definition === 'new' && outcome.state === 'not-compared';
  return isUnused ? undefined : { table, reason, wasStale, ...outcome };
};

/** Returns a pipeline's entry with the checks that do not pass on the planned tables, or undefined if all do. */
const planChecks = async (
  walk: Walk,
  node: Extract<LakeNode, { kind: 'pipeline' }>,
  unplanned: Plan['unplanned'],
): Promise<PlannedTable | undefined> => {
  const { table } = node.model;
  const planned: PlannedTable = walk.planned.get(table) ?? {
    table,
    state: 'unchanged',
    reason: 'its checks',
    wasStale: false,
  };
  const notes = [...(planned.notes ?? [])];
  const failures: string[] = [];

  const results = await draftChecks(walk.draft, node.pipeline, { ...walk, unplanned }).catch(
    (error: unknown) => {
      const limit = whyNotComputable(error, { mayRunElsewhere: false });
      if (limit === undefined) throw error;

      notes.push(`its checks are ${limit}`);
      return [];
    },
  );

  for (const { name, kind, onFail, outcome, found } of results.filter((each) => each.outcome !== 'pass')) {
    // A check may read any table, so its error is never shown with values.
    const cause = outcome === 'error' ? `: ${maskText(withoutValues(found ?? ''))}` : '';
    // A stopping check next runs on a load with new rows, and those renew the table's newest time.
    const stops = onFail === 'stop' && (kind !== 'freshness' || outcome === 'error');

    if (stops) failures.push(`check "${name}" would stop the next load${cause}`);
    else notes.push(`check "${name}" would not pass${cause}`);
  }

  if (failures.length > 0) return { ...planned, notes, state: 'failed', detail: failures.join('\n') };
  return notes.length > 0 ? { ...planned, notes } : undefined;
};

/** Returns a pipeline's entry if its stored windows differ from what it would fetch now. A plan calls no source. */
const planRequests = async (
  { pool, env = {}, planned }: Walk,
  { pipeline, model: { table } }: Extract<LakeNode, { kind: 'pipeline' }>,
): Promise<PlannedTable | undefined> => {
  const outdated = await findOutdated({ pool, env }, pipeline);
  if (!outdated) {
    return undefined;
  }

  const entry = planned.get(table) ?? {
    table,
    state: 'not-compared',
    reason: 'changed request',
    wasStale: false,
  };
  const notes = [...(entry.notes ?? []), outdated.notice];
  return (await awaitedDecision({ pool, env }, pipeline))
    ? { ...entry, notes, state: 'failed' }
    : { ...entry, notes };
};

/** Returns the protection that a run would record on a node's table. */
const appliedDeclaration = async (
  draft: Draft,
  node: LakeNode,
): Promise<ReturnType<typeof declarationOf>> => {
  if (node.kind !== 'pipeline') return declarationOf(node);

  const { table } = node.model;
  const [stored, planned] = [await findTable(draft.stored.lake, table), await findTable(draft.lake, table)];
  const kept = stored && planned && keptMasks(node.pipeline, stored, planned).masks;
  return { table, personal: { ...node.pipeline.personal, ...kept } };
};

/** Adds the lifted masks to the plan. A table can lose one without being rebuilt. */
const planMasks = async ({ draft, planned }: Walk, graph: readonly LakeNode[]): Promise<void> => {
  const declarations = await Array.fromAsync(graph, (node) => appliedDeclaration(draft, node));

  for (const [table, masks] of await liftedMasks(
    draft,
    declarations.filter((each) => each !== undefined),
  )) {
    const entry: PlannedTable = planned.get(table) ?? {
      table,
      state: 'changed',
      reason: 'its masks',
      wasStale: false,
    };
    planned.set(table, {
      ...entry,
      state: entry.state === 'unchanged' ? 'changed' : entry.state,
      liftedMasks: masks,
    });
  }
};

/** Lists the stored tables without a definition at hand: the removed ones, and the readers of a changed table. */
const undefinedTables = async (walk: Walk, graph: readonly LakeNode[]): Promise<PlannedTable[]> => {
  const removals = await describeRemovals(walk.pool, walk.removed ?? []);
  const tables = removals.map((removal): PlannedTable => {
    const { table } = removal;

    // The records do not show what the planned definitions read.
    const undeclared = removal.downstream.filter((name) => !graph.some(({ model }) => model.table === name));
    const isFrozen = (name: string): boolean => name === table || undeclared.includes(name);
    const planned = downstream(
      graph.map((node) => ({ model: node.model })),
      ({ model }) => model.reads.some(isFrozen),
    ).map(({ model }) => model.table);
    const notes = removalAdvice({ ...removal, downstream: [...planned, ...undeclared].sort() });
    return { table, state: 'removed', reason: 'removed definition', wasStale: false, notes };
  });

  const known = new Set([...removals, ...graph.map(({ model }) => model)].map(({ table }) => table));
  for (const { table, reads } of await registeredModels(walk.pool)) {
    const source = reads.find((name) => walk.rewritten.has(name));
    if (source === undefined || known.has(table)) continue;
    tables.push({
      table,
      reason: `reads ${source}`,
      wasStale: false,
      ...notCompared('its definition is not at hand'),
    });
  }
  return tables;
};

export type Plan = {
  /** The affected tables, in dependency order, and then those that are listed only for their checks or masks. */
  readonly tables: readonly PlannedTable[];
  /** The lake as the next pass would leave it, except for the tables in `unplanned`, which gives the reasons. */
  readonly draft: Draft;
  readonly unplanned: ReadonlyMap<string, string>;
  readonly graph: readonly LakeNode[];
};

export const planLake = async (given: PlanDeps): Promise<Plan> => {
  const takenOver = (given.removed ?? [])
    .filter(({ isRedeclared }) => isRedeclared)
    .map(({ table }) => table);
  const graph = await lakeGraph({ ...given, removed: given.removed?.map(({ table }) => table) });
  const deps = await withBuildRecords(
    given,
    graph.map(({ model }) => model.table),
  );

  // A column that only the planned definitions make personal must be hidden among the old values too.
  const baseline = await openDraft(deps);
  for (const declared of graph.flatMap((node) => declarationOf(node) ?? []))
    await addProtection(baseline, declared);

  const draft = await openDraft(baseline);
  for (const { table, owner } of graph.flatMap((node) => sqlModelOf(node) ?? [])) {
    if (takenOver.includes(table)) {
      await setProperties(draft.lake, table, { [ownerProperty]: owner });
    }
  }

  const walk: Walk = { ...deps, draft, planned: new Map(), rewritten: new Set() };
  const unplanned = new Map<string, string>();
  for (const node of graph) {
    deps.signal?.throwIfAborted();
    const planned = await planNode(walk, node);
    if (!planned) continue;

    walk.planned.set(planned.table, planned);
    for (const table of isUnplanned(planned) ? tablesOf(node) : [])
      unplanned.set(table, planned.detail ?? '');
  }

  for (const node of graph) {
    const checked = node.kind === 'pipeline' && (await planChecks(walk, node, unplanned));
    if (checked) walk.planned.set(checked.table, checked);
  }

  await planMasks(walk, graph);

  for (const node of graph) {
    const outdated = node.kind === 'pipeline' && (await planRequests(walk, node));
    if (outdated) {
      walk.planned.set(outdated.table, outdated);
    }
  }

  return {
    tables: [...walk.planned.values(), ...(await undefinedTables(walk, graph))],
    draft,
    unplanned,
    graph,
  };
};
