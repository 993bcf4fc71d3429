/** `lastro pipeline backfill --outdated`: fetches the outdated windows again, and removes what only they returned. */
import { findTable, scan } from '../../lake/lake.ts';
import { allRows, type DuckSession } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Fence } from '../../platform/ledger/leases.ts';
import type { Window } from '../../platform/ledger/ledger.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { declaredStart } from '../definition/fetched-as.ts';
import {
  type CadenceName,
  cadenceNamed,
  cadencesOf,
  dueRange,
  gapsIn,
  isIncremental,
  returnsChanges,
  stepsOf,
} from '../definition/windows.ts';
import { backfillWindows, type DueWindow, dueWindows } from '../due-windows.ts';
import { type CaptureSet, unreplacedSets, whyIncomplete } from '../extract/capture-sets.ts';
import { type LostKeys, shownKeys } from '../lost-keys.ts';
import { pipelineKind } from '../runs.ts';
import { silverTable } from '../schema/silver-tables.ts';
import { findAbsences } from '../transform/2-select/absences.ts';
import { readLines } from '../transform/2-select/lines.ts';
import { storeRemovals } from '../transform/2-select/removals.ts';
import { clearWorkspace, count, fill, list } from '../transform/workspace.ts';
import type { PipelineDeps } from '../types.ts';
import { canReload, joinRanges, type OutdatedSet, outdatedSets } from './outdated.ts';

/** The merged sets that agree with the definition. */
const currentSets = async (
  db: Db,
  { name }: Pipeline,
  outdated: readonly OutdatedSet[],
): Promise<CaptureSet[]> => {
  const ids = new Set(outdated.map(({ setId }) => setId));
  return (await unreplacedSets(db, name)).filter(({ setId }) => !ids.has(setId));
};

const newestOf = (sets: readonly OutdatedSet[]): number =>
  sets.reduce((newest, { completedAt }) => Math.max(newest, completedAt.getTime()), 0);

/** The cadence that fetches a set again, and the range that it needs. Undefined if the set is outside the declared range. */
const rangeToReload = (
  pipeline: Pipeline,
  set: OutdatedSet,
  now: Date,
): (Window & { cadence: CadenceName }) | undefined => {
  const cadence = cadenceNamed(pipeline, set.cadence) ? set.cadence : cadencesOf(pipeline)[0]?.name;
  const declared = cadence && cadenceNamed(pipeline, cadence);
  if (!cadence || !declared) {
    return undefined;
  }

  // A full list had the rows of all days.
  const range = set.cadence === 'full' ? dueRange(pipeline, declared, now) : set;
  const start = set.wasDeclared ? declaredStart(pipeline) : undefined;
  const from = start && range && range.from < start ? start : range?.from;
  return from && range && from < range.to ? { cadence, from, to: range.to } : undefined;
};

/** Widens a range to whole windows. After a change of time zone, the stored ones begin at other hours. */
const aligned = (pipeline: Pipeline, cadence: CadenceName, { from, to }: Window): Window => {
  const steps = stepsOf(pipeline, cadenceNamed(pipeline, cadence) ?? { every: 'day' });
  const start = declaredStart(pipeline);
  const floor = steps.floor(from);

  return {
    from: start && from >= start && floor < start ? start : floor,
    to: steps.add(new Date(to.getTime() - 1), 1),
  };
};

/**
 * Returns the due windows, and those that fetch the outdated ones again. What was already fetched with the current
 * request is left out, so an interrupted reload continues where it stopped.
 * @throws ExpectedError if the source cannot return past rows
 */
export const windowsToReload = async (deps: PipelineDeps, pipeline: Pipeline): Promise<DueWindow[]> => {
  const { pool } = deps;
  const now = deps.clock();
  const outdated = await outdatedSets(deps, pipeline);
  if (outdated.length === 0) {
    return [];
  }
  if (!canReload(pipeline, outdated)) {
    throw new ExpectedError(
      `the source of ${pipeline.name} cannot be read again from the beginning; to start from nothing: lastro pipeline drop ${pipeline.name} --yes`,
      1,
    );
  }

  if (returnsChanges(pipeline)) {
    const windows = await dueWindows(pool, pipeline, { now, refill: true });
    // Without a whole read, every unchanged row would count as outdated.
    if (windows.length === 0) {
      throw new ExpectedError(
        `${pipeline.name} has no window in which to read its table; check \`from\` in its windows`,
        1,
      );
    }
    return windows.map((window) => (window === windows.at(-1) ? { ...window, readsAll: true } : window));
  }

  const due = await dueWindows(pool, pipeline, { now });
  const ranges = outdated.flatMap((set) => rangeToReload(pipeline, set, now) ?? []);
  const [first] = ranges;
  if (isIncremental(pipeline)) {
    return first ? [{ cadence: first.cadence, from: first.from, to: now, reason: 'again' }] : due;
  }

  const outdatedAt = newestOf(outdated);
  const refetched = (await currentSets(pool, pipeline, outdated)).filter(
    (set) => (set.completedAt?.getTime() ?? 0) > outdatedAt && !whyIncomplete(set),
  );
  const windows = [...due];
  for (const [cadence, own] of Map.groupBy(ranges, (range) => range.cadence)) {
    const covered = [...refetched, ...windows];
    const missing = joinRanges(own).flatMap((range) => gapsIn(range, covered));

    for (const range of joinRanges(missing.map((gap) => aligned(pipeline, cadence, gap)))) {
      const reloads = await backfillWindows(pool, pipeline, { cadence, ...range });
      // The other windows of the range are due anyway, or an operator has skipped them.
      windows.push(...reloads.filter(({ reason }) => reason === 'again'));
    }
  }
  return windows.sort((one, other) => one.from.getTime() - other.from.getTime());
};

type RemovalDeps = PipelineDeps & { readonly session: DuckSession };

/**
 * Finds the rows of silver that no current set has, and stores their keys for the next merge to remove. Call it after
 * `windowsToReload` were merged. `kept` counts the other rows whose values no current set has.
 */
export const removeOutdatedRows = async (
  deps: RemovalDeps,
  pipeline: Pipeline,
  { outdated, fence }: { outdated: readonly OutdatedSet[]; fence: Fence },
): Promise<LostKeys> => {
  const { session } = deps;
  const { name, silver } = pipeline;
  const nothing = { count: 0, keys: [], isRemoved: false };
  const table = await findTable(deps.lake, silverTable(name));
  const [first] = outdated;
  if (!table || !first) {
    return nothing;
  }

  const sets = await currentSets(deps.pool, pipeline, outdated);
  const latestOfWindows = new Map(sets.map((set) => [`${set.from.getTime()} ${set.to.getTime()}`, set]));
  const outdatedAt = newestOf(outdated);
  const reloads = [...latestOfWindows.values()].filter(
    (set) => (set.completedAt?.getTime() ?? 0) > outdatedAt,
  );
  const doubt = reloads.map(whyIncomplete).find(Boolean);
  if (doubt) {
    return { ...nothing, unknownBecause: doubt };
  }

  try {
    const lines = await readLines({ ...deps, assistance: undefined }, pipeline, { sets });
    const { absences } = await findAbsences(session, pipeline, lines, sets);
    using stored = await scan(deps, table);
    const key = list(silver.key);
    const lost = await fill(
      session,
      'lost_keys',
      `SELECT ${key} FROM ${stored.relation} ANTI JOIN ${absences.present} USING (${key})`,
    );
    const kept = await count(
      session,
      `(SELECT ${key} FROM ${stored.relation} ANTI JOIN ${lines.selected} USING (${key}, hash_linha) EXCEPT FROM ${lost})`,
    );

    const lostRows = await count(session, lost);
    if (lostRows > 0) {
      // A version from a later range would outrank the removal, so its range spans them all.
      const ranges = joinRanges([...outdated, ...sets]);
      const span = { from: ranges[0]?.from ?? first.from, to: ranges.at(-1)?.to ?? first.to };
      const source = cadencesOf(pipeline)[0]?.name ?? first.cadence;
      await storeRemovals(deps, pipeline, { keys: lost, place: { pipeline: name, source, ...span }, fence });
    }

    const keys = await allRows(session.connection, `FROM ${lost} ORDER BY ALL LIMIT ${shownKeys}`);
    return { count: lostRows, keys, isRemoved: lostRows > 0, ...(kept > 0 && { keptOutdated: kept }) };
  } finally {
    await clearWorkspace(session);
  }
};

/** Records that these sets no longer count. A rollback of the pipeline's latest run undoes that. */
export const markReplaced = async (
  db: Db,
  { name }: Pipeline,
  sets: readonly OutdatedSet[],
): Promise<void> => {
  await db.query(
    `UPDATE pipeline_sets SET replaced_by = coalesce((
       SELECT run_id FROM runs WHERE kind = $1 AND subject = $2 AND state = 'done' ORDER BY seq DESC LIMIT 1), '')
     WHERE set_id = ANY ($3)`,
    [pipelineKind, name, sets.map(({ setId }) => setId)],
  );
};
