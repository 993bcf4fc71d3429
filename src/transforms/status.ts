/** The states that `lastro transform list` shows. */
import {
  type FiringAlert,
  findReadableTable,
  firingAlerts,
  isTableName,
  keptTables,
  latestRun,
  type ModelDeps,
  missingSources,
  ownerProperty,
  type Period,
  type Placement,
  placeModel,
  registeredModels,
  staleModels,
  type TransformNode,
  transformOwner,
  whyStale,
  withBuildRecords,
} from '../lake/lake.ts';
import { recordedRemovals, tablesBehind } from './behind.ts';
import { type GraphDeps, isFile, transformNodes } from './graph.ts';
import { inUse } from './run.ts';
import { isGone, knownFiles } from './store.ts';

export type TransformState = {
  /** `removed`: the file is gone, and the table stays. `elsewhere`: the file is in another folder. */
  readonly state: 'current' | 'stale' | 'waiting' | 'failed' | 'invalid' | 'removed' | 'elsewhere';
  readonly reason: string | null;
};

export const stateOf = async (
  deps: GraphDeps,
  { table, transform, fault, wait }: TransformNode,
): Promise<TransformState> => {
  if (fault !== undefined || !transform) return { state: 'invalid', reason: fault ?? null };

  const reason = await whyStale(deps, transform);
  if (reason === undefined) return { state: 'current', reason: null };

  const missing = wait ? [wait] : await missingSources(deps, transform.model.reads);
  if (missing.length > 0) return { state: 'waiting', reason: `waiting for ${missing.join(', ')}` };

  const last = await latestRun(deps.pool, table);
  const hasFailed = last?.state === 'failed' && last.details['definition'] === transform.model.hash;
  return hasFailed ? { state: 'failed', reason: last.error } : { state: 'stale', reason };
};

export type ListedTransform = TransformState & {
  readonly table: string;
  readonly file: string;
  readonly sources: readonly string[];
  readonly every: Period | null;
  /** Where the model runs, if an engine besides DuckDB is configured. */
  readonly runsOn?: Placement | undefined;
  /** The tables upstream that could not be fetched or built, or have lost their definition. */
  readonly behind: readonly string[];
  readonly refreshedAt: string | null;
  readonly alerts: readonly FiringAlert[];
};

type Entry = Omit<ListedTransform, 'behind' | 'refreshedAt' | 'alerts'>;

/** Lists the tables that a transform built, but that have no SQL file in the current folder. */
const undeclaredTables = async (
  { lake, pool, folder }: GraphDeps,
  files: readonly TransformNode[],
): Promise<Entry[]> => {
  const registered = await registeredModels(pool);
  const entries: Entry[] = [];

  for (const known of await knownFiles(pool)) {
    const { table, path } = known;
    if (files.some((file) => file.table === table) || !isTableName(table)) continue;
    if ((await findReadableTable(lake, table))?.metadata.properties[ownerProperty] !== transformOwner)
      continue;

    const state: TransformState = isGone(known, { folder, files, isWorker: false })
      ? {
          state: 'removed',
          reason: `no longer refreshed, because its file was removed; to drop it, run \`lastro table drop ${table} --yes --force\``,
        }
      : { state: 'elsewhere', reason: `its file is in ${known.folder}` };
    const sources = registered.find((model) => model.table === table)?.reads ?? [];
    entries.push({ table, file: path, ...state, sources, every: null });
  }
  return entries;
};

/** Lists the derived tables in dependency order, and then those whose SQL file is not in the folder. */
export const listTransforms = async (deps: GraphDeps & ModelDeps): Promise<ListedTransform[]> => {
  const { pool } = deps;
  const graph = await inUse(deps, await transformNodes(deps));
  const outdated = new Set((await staleModels(pool)).keys());
  const undeclared = await undeclaredTables(deps, graph.filter(isFile));
  for (const { table, state } of undeclared) if (state === 'removed') outdated.delete(table);
  for (const table of [...(await keptTables(pool)), ...(await recordedRemovals(pool))])
    outdated.delete(table);

  const surveyed = await withBuildRecords(
    deps,
    graph.map(({ table }) => table),
  );
  const entries: Entry[] = [];
  for (const node of graph) {
    const { table, reads } = node.model;
    const behind = reads.find((source) => outdated.has(source));
    if (behind) outdated.add(table);

    const own = await stateOf(surveyed, node);
    if (own.state !== 'current') outdated.add(table);
    const reason = behind && `its source ${behind} is not up to date`;
    const state: TransformState = reason && own.state === 'current' ? { state: 'stale', reason } : own;
    entries.push({
      table: node.table,
      file: node.path,
      ...state,
      sources: reads,
      every: node.transform?.every ?? null,
      runsOn: node.transform && (await placeModel(deps, node.transform.model)),
    });
  }

  const failedSources = await tablesBehind(pool);
  return Array.fromAsync([...entries, ...undeclared], async (entry) => ({
    ...entry,
    behind: failedSources.get(entry.table) ?? [],
    refreshedAt: (await latestRun(pool, entry.table, 'done'))?.finishedAt?.toISOString() ?? null,
    alerts: entry.state === 'removed' ? [] : await firingAlerts(pool, entry.table),
  }));
};
