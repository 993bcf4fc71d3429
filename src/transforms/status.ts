/** Tells whether a transform's table is up to date, and if not, why. */

import { hash } from 'node:crypto';
import {
  builtHashes,
  type FiringAlert,
  findReadableTable,
  firingAlerts,
  isTableName,
  keptTables,
  type ModelDeps,
  ownerProperty,
  type Period,
  type Placement,
  placeModel,
  readStaleness,
  registeredModels,
  sourceTables,
  staleModels,
  transformOwner,
} from '../lake/lake.ts';
import { listRuns, type Run } from '../platform/jobs/runs.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { wallClock } from '../shared/zones.ts';
import { recordedRemovals, tablesBehind } from './behind.ts';
import { type FileNode, type GraphDeps, type GraphNode, isFile, transformGraph } from './graph.ts';
import type { Transform } from './parse-file.ts';
import { isGone, knownFiles } from './store.ts';

type Deps = Pick<GraphDeps, 'pool' | 'clock'>;

export const latestRun = async (db: Db, table: string, state?: Run['state']): Promise<Run | undefined> =>
  (await listRuns(db, { kinds: [transformOwner], subject: table, state, limit: 1 }))[0];

/**
 * Returns the day (`2026-12-30`) or hour (`2026-12-30T09`) that contains `at`, in the time zone of a transform that is
 * refreshed daily or hourly. Returns an empty string for other transforms.
 */
const periodAt = ({ every, model }: Transform, at: Date): string =>
  every
    ? wallClock(at, model.zone)
        .toISOString()
        .slice(0, every === 'day' ? 10 : 13)
    : '';

/** Returns why a table must be refreshed, or undefined if it is up to date. */
export const whyStale = async ({ pool, clock }: Deps, transform: Transform): Promise<string | undefined> => {
  const { model, every } = transform;
  const built = (await builtHashes(pool, [model.table])).get(model.table);
  if (built === undefined) return 'it has not been built yet';
  if (built !== model.hash) return 'its file changed';

  const stale = await readStaleness(pool, model);
  if (stale) return stale.correction ?? 'a source changed';

  // Alerts are evaluated after the table's commit, so an interrupted run may not have evaluated them.
  const last = await latestRun(pool, model.table);
  if (last?.state !== 'done') return 'its last run did not finish';
  return periodAt(transform, last.startedAt) === periodAt(transform, clock())
    ? undefined
    : `a new ${every} has begun`;
};

/**
 * Fingerprints of a run's SQL and source versions. Workers compare them to tell whether a retry could end differently.
 */
export type Attempt = { readonly definition: string; readonly inputs: string };

export const attemptOf = async (
  { pool, clock }: Deps,
  { table, transform, fault }: FileNode,
): Promise<Attempt> => {
  if (fault !== undefined || !transform) return { definition: hash('sha256', fault ?? ''), inputs: '' };

  const version = (await staleModels(pool)).get(table) ?? '';
  return { definition: transform.model.hash, inputs: `${version} ${periodAt(transform, clock())}` };
};

export type TransformState = {
  /** `removed`: the file is gone, and the table stays. `elsewhere`: the file is in another folder. */
  readonly state: 'current' | 'stale' | 'waiting' | 'failed' | 'invalid' | 'removed' | 'elsewhere';
  readonly reason: string | null;
};

/** The tables and views that a model reads and that do not exist yet. */
export const missingSources = async (deps: GraphDeps, reads: readonly string[]): Promise<string[]> => {
  const missing: string[] = [];
  for (const name of reads) if (!(await sourceTables(deps, { reads: [name] }))) missing.push(name);
  return missing;
};

export const stateOf = async (
  deps: GraphDeps,
  { table, transform, fault }: FileNode,
): Promise<TransformState> => {
  if (fault !== undefined || !transform) return { state: 'invalid', reason: fault ?? null };

  const reason = await whyStale(deps, transform);
  if (reason === undefined) return { state: 'current', reason: null };

  const missing = await missingSources(deps, transform.model.reads);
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
  files: readonly FileNode[],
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

/** Returns a warning for each table that depends, directly or not, on a table whose file was removed. */
export const removedSourceWarnings = async (
  deps: GraphDeps,
  graph: readonly GraphNode[],
): Promise<Map<string, string>> => {
  const warnings = new Map<string, string>();
  const kept = await keptTables(deps.pool);
  for (const { table, file, state } of await undeclaredTables(deps, graph.filter(isFile))) {
    if (state !== 'removed' || kept.includes(table)) continue;

    const frozen = new Set([table]);
    for (const { model } of graph) {
      const sources = (await sourceTables(deps, model)) ?? model.reads;
      if (!sources.some((source) => frozen.has(source))) continue;

      frozen.add(model.table);
      warnings.set(
        model.table,
        `it depends on ${table}, which is no longer refreshed; restore ${file}, or read another table`,
      );
    }
  }
  return warnings;
};

/** Lists the folder's tables in dependency order, and then the tables that have no file there. */
export const listTransforms = async (deps: GraphDeps & ModelDeps): Promise<ListedTransform[]> => {
  const { pool } = deps;
  const graph = await transformGraph(deps);
  const outdated = new Set((await staleModels(pool)).keys());
  const undeclared = await undeclaredTables(deps, graph.filter(isFile));
  for (const { table, state } of undeclared) if (state === 'removed') outdated.delete(table);
  for (const table of [...(await keptTables(pool)), ...(await recordedRemovals(pool))])
    outdated.delete(table);
  const warnings = await removedSourceWarnings(deps, graph);

  const entries: Entry[] = [];
  for (const node of graph) {
    const { table, reads } = node.model;
    const behind = reads.find((source) => outdated.has(source));
    if (behind) outdated.add(table);
    if (!isFile(node)) continue;

    const own = await stateOf(deps, node);
    if (own.state !== 'current') outdated.add(table);
    const reason = warnings.get(table) ?? (behind && `its source ${behind} is not up to date`);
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
