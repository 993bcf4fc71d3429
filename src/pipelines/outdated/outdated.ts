/**
 * A capture set is outdated if the pipeline would now request it differently, or not at all. The next run fetches a
 * full list again. Time windows can be costly to fetch, so they wait for `lastro pipeline backfill --outdated` or
 * `lastro pipeline keep`, and so do the downstream tables.
 */

import type { Window } from '../../platform/ledger/ledger.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { type NoticeText, noticeText } from '../../shared/notice.ts';
import { wallClock } from '../../shared/zones.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { addressHash, addressVariable, declaredStart } from '../definition/fetched-as.ts';
import { layoutHash, requestHash } from '../definition/fingerprints.ts';
import {
  type CadenceName,
  isoWindow,
  maxRequestLengths,
  readsFullLists,
  returnsChanges,
} from '../definition/windows.ts';
import { pipelineTables } from '../pipeline-tables.ts';
import { changesOutdatedNotice, listOutdatedNotice, windowsOutdatedNotice } from './notices.ts';

export type RequestDeps = { readonly pool: Db; readonly env: NodeJS.ProcessEnv };

/** If this process lacks the variable from which the last run took the address, that address counts. */
export const currentRequestHash = async ({ pool, env }: RequestDeps, pipeline: Pipeline): Promise<string> => {
  const variable = addressVariable(pipeline);
  if (variable === undefined || env[variable]) {
    return requestHash(pipeline, addressHash(pipeline, env));
  }

  const { rows } = await pool.query<{ hash: string | null }>(
    'SELECT address_hash AS hash FROM pipeline_silver WHERE pipeline = $1',
    [pipeline.name],
  );
  return requestHash(pipeline, rows[0]?.hash ?? addressHash(pipeline, env));
};

/**
 * Records the address that a process which fetches has for the source. It also gives the current request and layout
 * to what an earlier release loaded.
 */
export const recordDefinition = async (deps: RequestDeps, pipeline: Pipeline): Promise<void> => {
  const { pool, env } = deps;
  const hasVariable = Boolean(env[addressVariable(pipeline) ?? '']);
  // Without its variable, an API has a default address. A database has none, so its last one stays.
  const keepsAddress = !hasVariable && pipeline.source.kind !== 'http';
  await pool.query(
    `UPDATE pipeline_silver SET layout_hash = coalesce(layout_hash, $2), address_hash = CASE WHEN $4 THEN address_hash ELSE $3 END
     WHERE pipeline = $1 AND (layout_hash IS NULL OR (NOT $4 AND address_hash IS DISTINCT FROM $3))`,
    [pipeline.name, layoutHash(pipeline), hasVariable ? addressHash(pipeline, env) : null, keepsAddress],
  );
  if (keepsAddress && addressVariable(pipeline) !== undefined) {
    return;
  }

  await pool.query(
    `UPDATE pipeline_sets SET fetched_as = $2, declared_from = coalesce(declared_from, CASE WHEN window_from >= $3 THEN window_from END)
     WHERE pipeline = $1 AND fetched_as IS NULL AND NOT progress ? 'removes'`,
    [pipeline.name, requestHash(pipeline, addressHash(pipeline, env)), declaredStart(pipeline) ?? null],
  );
};

/** Whether a pipeline's latest full list was fetched with another request. */
export const isListOutdated = async (deps: RequestDeps, pipeline: Pipeline): Promise<boolean> => {
  if (!readsFullLists(pipeline)) {
    return false;
  }

  const { rows } = await deps.pool.query<{ hash: string | null }>(
    `SELECT fetched_as AS hash FROM pipeline_sets WHERE pipeline = $1 AND state = 'merged'
     ORDER BY completed_at DESC, window_to DESC LIMIT 1`,
    [pipeline.name],
  );
  const stored = rows[0]?.hash;
  return stored != null && stored !== (await currentRequestHash(deps, pipeline));
};

export type OutdatedSet = Window & {
  readonly setId: string;
  readonly cadence: CadenceName;
  readonly completedAt: Date;
  /** False if only the declared range has changed. */
  readonly isRequestChanged: boolean;
  /** False if a backfill loaded it from before the declared range. */
  readonly wasDeclared: boolean;
  readonly hasWatermark: boolean;
};

/** Returns the outdated sets whose rows silver may still have, in the order of their windows. A full list has none. */
export const outdatedSets = async (deps: RequestDeps, pipeline: Pipeline): Promise<OutdatedSet[]> => {
  if (readsFullLists(pipeline)) {
    return [];
  }

  const { rows } = await deps.pool.query<OutdatedSet>(
    `SELECT set_id AS "setId", source AS cadence, least(window_from, declared_from) AS "from", window_to AS "to",
       completed_at AS "completedAt", fetched_as <> $2 OR is_wide AS "isRequestChanged", declared_from IS NOT NULL AS "wasDeclared",
       watermark IS NOT NULL AS "hasWatermark"
     FROM pipeline_sets s, LATERAL (SELECT $4::jsonb ? s.source AND NOT s.progress ?| '{removes,isKept}' AND EXISTS (
       SELECT FROM pipeline_captures c WHERE c.set_id = s.set_id AND refused IS NULL
         AND 1000 * extract(epoch FROM range_to - range_from) > ($4::jsonb ->> s.source)::numeric) AS is_wide) w
     WHERE pipeline = $1 AND state = 'merged' AND replaced_by IS NULL AND (fetched_as <> $2 OR declared_from < $3 OR is_wide)
     ORDER BY 3, 4`,
    [
      pipeline.name,
      await currentRequestHash(deps, pipeline),
      declaredStart(pipeline) ?? null,
      JSON.stringify(maxRequestLengths(pipeline)),
    ],
  );
  return rows;
};

/** Joins the ranges that touch or overlap, and sorts the result. */
export const joinRanges = (ranges: readonly Window[]): Window[] => {
  const joined: { from: Date; to: Date }[] = [];
  for (const { from, to } of ranges.toSorted((one, other) => one.from.getTime() - other.from.getTime())) {
    const last = joined.at(-1);
    if (!last || last.to < from) {
      joined.push({ from, to });
    } else if (last.to < to) {
      last.to = to;
    }
  }
  return joined;
};

/** Whether the source can return past rows again. One that continues from its own position cannot, except a table. */
export const canReload = ({ source }: Pipeline, sets: readonly OutdatedSet[]): boolean => {
  if (source.kind !== 'custom' || source.readTable) {
    return true;
  }
  return !source.changesOnly && !sets.some(({ cadence, hasWatermark }) => hasWatermark && cadence !== 'full');
};

/** The stored data that differs from what the definition would load. */
export type Outdated = {
  /** Empty if the source has no time range, such as a full list. */
  readonly windows: readonly { readonly from: string; readonly to: string }[];
  /** Says which days differ, and how to repair them. */
  readonly notice: NoticeText;
};

const maxNamedRanges = 5;

const describeDays = ({ zone }: Pipeline, ranges: readonly Window[]): string => {
  const dayOf = (ms: number): string => wallClock(new Date(ms), zone).toISOString().slice(0, 10);
  const named = ranges.slice(0, maxNamedRanges).map(({ from, to }) => {
    const [first, last] = [dayOf(from.getTime()), dayOf(to.getTime() - 1)];
    return first === last ? first : `${first} to ${last}`;
  });

  const more = ranges.length - named.length;
  return more > 0 ? `${named.join(', ')} and ${more} more` : named.join(', ');
};

/** Compares a pipeline's stored windows with its definition. Returns undefined if they agree. Changes nothing. */
export const findOutdated = async (deps: RequestDeps, pipeline: Pipeline): Promise<Outdated | undefined> => {
  if (await isListOutdated(deps, pipeline)) {
    return { windows: [], notice: noticeText(listOutdatedNotice()) };
  }

  const sets = await outdatedSets(deps, pipeline);
  if (sets.length === 0) {
    return undefined;
  }

  const reload = canReload(pipeline, sets)
    ? `to make silver follow the definition: lastro pipeline backfill ${pipeline.name} --outdated`
    : `its source cannot be read again from the beginning; to start from nothing: lastro pipeline drop ${pipeline.name} --yes`;
  const remedy = `${reload}; if they are still right: lastro pipeline keep ${pipeline.name}`;
  if (returnsChanges(pipeline)) {
    return { windows: [], notice: noticeText(changesOutdatedNotice({ remedy })) };
  }

  const start = declaredStart(pipeline) ?? new Date(0);
  const changed = joinRanges(sets.filter(({ isRequestChanged }) => isRequestChanged));
  const outside = joinRanges(
    sets
      .filter(({ isRequestChanged }) => !isRequestChanged)
      .map(({ from, to }) => ({ from, to: new Date(Math.min(to.getTime(), start.getTime())) })),
  );
  const causes = [
    ...(changed.length > 0
      ? [`${describeDays(pipeline, changed)} were fetched with an earlier request`]
      : []),
    ...(outside.length > 0 ? [`${describeDays(pipeline, outside)} are before its first window`] : []),
  ];
  return {
    windows: joinRanges([...changed, ...outside]).map(isoWindow),
    notice: noticeText(windowsOutdatedNotice({ causes, remedy })),
  };
};

/** Returns why a pipeline waits for the user's decision, if it does. An outdated full list needs none. */
export const awaitedDecision = async (deps: RequestDeps, pipeline: Pipeline): Promise<string | undefined> =>
  readsFullLists(pipeline) ? undefined : (await findOutdated(deps, pipeline))?.notice;

/** Records that the outdated windows are still right, and returns their number. A later edit outdates them again. */
export const keepOutdated = async (deps: RequestDeps, pipeline: Pipeline): Promise<number> => {
  const sets = await outdatedSets(deps, pipeline);
  await deps.pool.query(
    `UPDATE pipeline_sets SET fetched_as = $2, declared_from = CASE WHEN declared_from >= $3 THEN declared_from END,
       progress = progress || '{"isKept": true}'
     WHERE set_id = ANY ($1)`,
    [
      sets.map(({ setId }) => setId),
      await currentRequestHash(deps, pipeline),
      declaredStart(pipeline) ?? null,
    ],
  );
  return sets.length;
};

/** Returns the tables whose downstream tables wait for the user's decision, each with what they wait for. */
export const outdatedTables = async (
  deps: RequestDeps,
  pipelines: readonly Pipeline[],
): Promise<Map<string, string>> => {
  const waits = new Map<string, string>();
  for (const pipeline of pipelines) {
    const { name } = pipeline;
    const tables = (await awaitedDecision(deps, pipeline)) ? pipelineTables(name) : [];
    for (const table of tables)
      waits.set(table, `the outdated rows of silver.${name} to be reloaded or kept`);
  }
  return waits;
};
