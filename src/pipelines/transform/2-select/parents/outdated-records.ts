/** Leaves out the records that are older versions of their parent. The others then apply in the order of their fetch. */
import { findByKey, findTable } from '../../../../lake/lake.ts';
import type { Pipeline } from '../../../definition/declaration.ts';
import { type CaptureSet, type IndexedCapture, mergedCaptures } from '../../../extract/capture-sets.ts';
import { silverTable } from '../../../schema/silver-tables.ts';
import { dropLines, fill, list, rejectedSql } from '../../workspace.ts';
import type { Lines, SilverDeps } from '../lines.ts';
import { type DeletionIndex, deletingCaptures, findDeletions } from '../order/deletions.ts';
import { laterCaptureIds, readMerged, stageRanges } from '../order/known-events.ts';
import { orderSql, readsByRange } from '../order/rules.ts';
import { type Arrivals, recordArrivals } from './arrivals.ts';
import { namesOf, type Parents } from './parents.ts';

type Job = {
  readonly deps: SilverDeps;
  readonly pipeline: Pipeline;
  readonly parents: Parents;
  /** The incoming arrivals. */
  readonly incoming: string;
};

/** Returns a SELECT of arrivals as the events of `orderSql`. Only incoming ones have a `_line`. */
const eventsOf = async (
  { deps, parents, incoming }: Job,
  arrivals: string,
  captures: readonly IndexedCapture[],
): Promise<string> => {
  const ranges = await stageRanges(deps.session, `${arrivals}_ranges`, captures);
  const values = list([...new Set(namesOf([...parents.key, ...parents.newest]))]);
  return `SELECT ${values}, _seen_at, posicao, _from, _to, ${arrivals === incoming ? '_arrival' : 'NULL::BIGINT'} AS _line
    FROM ${arrivals} JOIN ${ranges} USING (captura_id, _set)`;
};

/** Returns a relation with the version that each incoming parent has in silver's rows. */
const storedVersions = async ({ deps, pipeline, parents, incoming }: Job): Promise<string | undefined> => {
  const table = await findTable(deps.lake, silverTable(pipeline.name));
  if (!table) {
    return undefined;
  }

  const values = [...new Set(namesOf([...parents.key, ...parents.newest]))];
  const columns = [...values, 'valido_desde'];
  await using rows = await findByKey(deps, table, { key: namesOf(parents.key), keys: incoming, columns });
  return await fill(
    deps.session,
    'stored_parents',
    `SELECT ${list(values)}, max(valido_desde) AS _seen_at, 0 AS posicao FROM ${rows.matched} GROUP BY ALL`,
  );
};

/**
 * Finds the merged arrivals that an incoming one may be older than. Silver has those with rows. The responses in which
 * a parent had no rows, and those of later ranges, are read again from bronze.
 */
const knownArrivals = async (
  job: Job,
  laterIds: readonly string[],
): Promise<{ events: string[]; deletions: DeletionIndex }> => {
  const { deps, pipeline, parents, incoming } = job;
  const key = namesOf(parents.key);
  const isRanked = parents.newest.length > 0;

  const stored = isRanked ? await storedVersions(job) : undefined;
  const events = stored ? [`FROM ${stored}`] : [];
  const returning = `(FROM ${incoming} ${stored ? `ANTI JOIN ${stored} USING (${list(key)})` : ''} WHERE NOT _deletes)`;
  const { captureIds, unindexed: setIds } = isRanked
    ? await deletingCaptures(deps, pipeline, returning, key)
    : { captureIds: [], unindexed: [] };

  const captures = await mergedCaptures(deps.pool, { captureIds: [...captureIds, ...laterIds], setIds });
  if (captures.length === 0) {
    return { events, deletions: { setIds, captures: [] } };
  }

  const merged = await readMerged(deps, pipeline, { name: 'merged', captures });
  const arrivals = await recordArrivals(deps.session, parents, { ...merged, name: 'merged_arrivals' });
  const emptied =
    setIds.length > 0 ? await findDeletions(deps.session, key, { ...merged, selected: arrivals }) : [];
  return {
    events: [...events, await eventsOf(job, arrivals, captures)],
    deletions: { setIds, captures: emptied },
  };
};

/**
 * Drops the rows of each record that the source has superseded by the time of its fetch, and of those that delete their
 * parent. `deletions` indexes the responses in which a parent had no rows.
 */
export const dropOutdatedRecords = async (
  deps: SilverDeps,
  pipeline: Pipeline,
  parents: Parents,
  { read, sets, rebuild }: { read: Lines; sets: readonly CaptureSet[]; rebuild: boolean },
): Promise<{ arrivals: Arrivals; dropped: number; deletions: DeletionIndex | undefined }> => {
  const { session } = deps;
  const key = namesOf(parents.key);
  const incoming = await recordArrivals(session, parents, { ...read, name: 'incoming_arrivals' });
  const job = { deps, pipeline, parents, incoming };

  const byRange = readsByRange(pipeline, sets);
  const isOnTop = !rebuild && read.responses.length > 0;
  const laterIds = isOnTop && byRange ? await laterCaptureIds(deps.pool, pipeline.name, read.responses) : [];
  const known = isOnTop ? await knownArrivals(job, laterIds) : undefined;

  const events = [await eventsOf(job, incoming, read.responses), ...(known?.events ?? [])];
  const all = `(${events.map((select) => `(${select})`).join(' UNION ALL BY NAME ')})`;
  const ordered = orderSql(all, { group: key, newest: namesOf(parents.newest), byRange });
  const outdated = await fill(
    session,
    'outdated_arrivals',
    `SELECT _line AS _arrival FROM (${ordered}) QUALIFY _line IS NOT NULL AND _seen_at >= min(_seen_at)
       OVER (PARTITION BY ${list(key)} ORDER BY _order DESC ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING)`,
  );
  const dropped = await dropLines(
    session,
    read,
    `SELECT l._line FROM ${read.lines} l JOIN ${incoming} a USING (_registro, captura_id, _set)
     WHERE a._deletes OR a._arrival IN (FROM ${outdated})`,
  );

  const deletions =
    parents.newest.length === 0
      ? undefined
      : {
          setIds: [...sets.map(({ setId }) => setId), ...(known?.deletions.setIds ?? [])],
          captures: [
            ...(await findDeletions(session, key, { ...read, selected: incoming })),
            ...(known?.deletions.captures ?? []),
          ],
        };

  // A record can still be quarantined after this, for conflicting rows.
  const whole = `(FROM ${incoming} ANTI JOIN ${outdated} USING (_arrival) WHERE _registro NOT IN (${rejectedSql(read.faults)}))`;
  const joinToLines = `LEFT JOIN ${whole} a ON a._registro = l._registro AND a.captura_id = l.captura_id AND a._set = l._set`;
  return { arrivals: { whole, joinToLines }, dropped, deletions };
};
