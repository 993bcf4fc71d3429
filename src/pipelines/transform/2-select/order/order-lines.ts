import { findTable, scan } from '../../../../lake/lake.ts';
import type { DuckSession } from '../../../../platform/duckdb/session.ts';
import { ExpectedError } from '../../../../platform/errors.ts';
import type { Pipeline } from '../../../definition/declaration.ts';
import { readsFullLists } from '../../../definition/windows.ts';
import {
  type CaptureSet,
  type IndexedCapture,
  isFullList,
  mergedCaptures,
} from '../../../extract/capture-sets.ts';
import { historyTable, silverTable } from '../../../schema/silver-tables.ts';
import { count, dropLines, fill, list, type Relation, view } from '../../workspace.ts';
import type { Lines, SilverDeps } from '../lines.ts';
import { type DeletionIndex, deletingCaptures, findDeletions } from './deletions.ts';
import { laterCaptureIds, lineEvents, mergedEvents, storedEvents } from './known-events.ts';
import { isUnrankedSql, newestOf, type Order, orderSql, readsByRange } from './rules.ts';

/**
 * An incoming row is older than a version that silver already has, so the history changes. The caller
 * rebuilds silver.
 */
export class LateVersionError extends ExpectedError {
  constructor(pipeline: string) {
    super(`${pipeline}: a version is older than one in silver; run with --rebuild`, 1);
    this.name = 'LateVersionError';
  }
}

export type OrderedLines = {
  /**
   * The incoming rows, plus the columns `_since` (start of validity) and `_order`, which order each key's
   * versions.
   */
  readonly ordered: Relation<'ordered'>;
  readonly deletions: DeletionIndex | undefined;
};

type Job = {
  readonly deps: SilverDeps;
  readonly pipeline: Pipeline;
  readonly read: Lines;
  readonly order: Order;
};

/**
 * Sorts the incoming rows into the source's order (see `orderSql`). In an incremental merge, it also drops
 * rows that repeat an older version.
 * @throws LateVersionError
 */
export const orderLines = async (
  deps: SilverDeps,
  pipeline: Pipeline,
  read: Lines & { readonly repeatedKeys: string },
  { sets, rebuild }: { sets: readonly CaptureSet[]; rebuild: boolean },
): Promise<OrderedLines> => {
  const { session } = deps;
  const { lines, responses: captures } = read;
  const { key, deletes } = pipeline.silver;
  const isFull = readsFullLists(pipeline) || sets.some((set) => isFullList(pipeline, set));
  const newest = newestOf(pipeline);
  const order = { group: isFull ? [...key, '_set'] : key, newest, byRange: readsByRange(pipeline, sets) };
  const job = { deps, pipeline, read, order };
  const isIndexed = newest.length > 0 && deletes !== undefined && !isFull;
  const isOnTop = !rebuild && !isFull && captures.length > 0;
  const later = isOnTop && order.byRange ? await laterCaptureIds(deps.pool, pipeline.name, captures) : [];
  const stored = isOnTop && newest.length > 0 ? await findStored(job, isIndexed) : undefined;
  const deletions = isIndexed
    ? {
        setIds: [...sets.map(({ setId }) => setId), ...(stored?.deletions.setIds ?? [])],
        captures: [...(await findDeletions(session, key, read)), ...(stored?.deletions.captures ?? [])],
      }
    : undefined;
  const hasKnown = later.length > 0 || (stored?.events.length ?? 0) > 0;
  const mayDiffer = newest.length > 0 || (order.byRange && hasEarlierRange(captures));
  if (!hasKnown && !(mayDiffer && (await count(session, read.repeatedKeys)) > 0)) {
    const asFetched = `SELECT *, _seen_at AS _since, 0::BIGINT AS _order FROM ${lines}`;
    return { ordered: await view(session, 'ordered', asFetched), deletions };
  }
  const contested = hasKnown
    ? lines
    : `(SELECT * FROM ${lines} SEMI JOIN ${read.repeatedKeys} USING (${list(key)}))`;
  const fresh = await lineEvents(session, pipeline, { name: 'fresh', lines: contested, captures });
  const events = hasKnown
    ? await orderOnTop(job, fresh, stored?.events ?? [], later)
    : await sort(job, fresh, []);
  const ordered = `SELECT l.*, coalesce(e._since, l._seen_at) AS _since, coalesce(e._order, 0) AS _order
    FROM ${lines} l LEFT JOIN ${events} e USING (_line)`;
  return { ordered: await view(session, 'ordered', ordered), deletions };
};

/** Whether any capture's time range ends before the range of a previously fetched capture starts. */
const hasEarlierRange = (captures: readonly IndexedCapture[]): boolean => {
  let latest = Number.NEGATIVE_INFINITY;
  return captures.some(({ rangeFrom, rangeTo }) => {
    latest = Math.max(latest, rangeFrom.getTime());
    return latest >= rangeTo.getTime();
  });
};

const sort = ({ deps, order }: Job, fresh: string, known: readonly string[]): Promise<string> => {
  const all = [fresh, ...known.map((relation) => `SELECT * FROM ${relation}`)];
  return fill(
    deps.session,
    'events',
    orderSql(`(${all.map((each) => `(${each})`).join(' UNION ALL BY NAME ')})`, order),
  );
};

const exists = async (session: DuckSession, from: string): Promise<boolean> =>
  (await count(session, `(SELECT 1 FROM ${from} LIMIT 1)`)) > 0;

/** Finds the latest stored state of each key of the incoming rows: its current silver row or its deletion. */
const findStored = async (
  job: Job,
  isIndexed: boolean,
): Promise<{ events: string[]; deletions: DeletionIndex }> => {
  const { deps, pipeline, read } = job;
  const { lines } = read;
  const table = silverTable(pipeline.name);
  const current = await storedEvents(deps, pipeline, { name: 'current_events', table, lines });
  const events = current ? [current] : [];
  if (!isIndexed) return { events, deletions: { setIds: [], captures: [] } };
  if (read.emptied) await requireNothingNewer(job, read.emptied);
  const { captureIds, unindexed: setIds } = await deletingCaptures(deps, pipeline, lines);
  const captures = await mergedCaptures(deps.pool, { captureIds, setIds });
  if (captures.length === 0) return { events, deletions: { setIds, captures: [] } };
  const merged = await mergedEvents(deps, pipeline, { name: 'deleting', captures, lines });
  if (pipeline.silver.deletes?.all !== undefined) {
    const { newest } = job.order;
    await dropLines(
      deps.session,
      read,
      `SELECT _line FROM ${lines} l WHERE EXISTS (SELECT 1 FROM ${merged.typed} t
         WHERE t._outcome = 'truncate' AND (${list(newest, 'l')}) < (${list(newest, 't')}))`,
    );
  }
  const found = setIds.length > 0 ? await findDeletions(deps.session, pipeline.silver.key, merged) : [];
  return { events: [...events, merged.events], deletions: { setIds, captures: found } };
};

/**
 * Checks that no silver row is newer than an incoming truncate record, which would wrongly delete that row
 * too.
 * @throws LateVersionError
 */
const requireNothingNewer = async (
  { deps, pipeline, order: { newest } }: Job,
  emptied: string,
): Promise<void> => {
  const table = await findTable(deps.lake, silverTable(pipeline.name));
  if (!table) return;
  using rows = await scan(deps, table);
  if (
    await exists(
      deps.session,
      `${rows.relation} r, ${emptied} e WHERE (${list(newest, 'r')}) > (${list(newest, 'e')})`,
    )
  )
    throw new LateVersionError(pipeline.name);
};

/**
 * Orders the incoming row versions among those already merged. They usually come after silver's current rows,
 * so the history table is read only if some version does not. Responses for later time ranges are read only
 * if the version columns (`silver.newest`) do not decide the order.
 * @throws LateVersionError
 */
const orderOnTop = async (
  job: Job,
  fresh: string,
  stored: readonly string[],
  later: readonly string[],
): Promise<string> => {
  const { deps, pipeline, read, order } = job;
  const { session } = deps;
  const { lines } = read;
  const keys = list(order.group);
  const known = [...stored];
  let events = await sort(job, fresh, known);
  const neighbour = (direction: string): string =>
    `last_value(CASE WHEN _line IS NULL THEN _mark END IGNORE NULLS) OVER (PARTITION BY ${keys} ORDER BY _order ${direction} ROWS UNBOUNDED PRECEDING)`;
  const older = `(SELECT _line, _mark, ${neighbour('ASC')} AS _before, ${neighbour('DESC')} AS _after FROM ${events}
    QUALIFY _line IS NOT NULL AND _after IS NOT NULL)`;
  const isUndecided = (): Promise<boolean> =>
    exists(
      session,
      `(SELECT 1 FROM ${events} GROUP BY ${keys}, _rank HAVING min(_mark) <> max(_mark) OR bool_or(${isUnrankedSql(order.newest)}))`,
    );
  if (order.newest.length > 0) {
    if (!(await exists(session, older)) && !(await isUndecided())) return events;
    const table = historyTable(pipeline.name);
    const history = await storedEvents(deps, pipeline, { name: 'past_events', table, lines });
    if (history) known.push(history);
    events = await sort(job, fresh, known);
  }
  if (later.length > 0 && (await isUndecided())) {
    const captures = await mergedCaptures(deps.pool, { captureIds: later, setIds: [] });
    known.push((await mergedEvents(deps, pipeline, { name: 'later', captures, lines })).events);
    events = await sort(job, fresh, known);
  }
  if (await exists(session, `${older} WHERE _mark <> _after AND _mark IS DISTINCT FROM _before`))
    throw new LateVersionError(pipeline.name);
  await dropLines(session, read, `SELECT _line FROM ${older}`);
  return events;
};
