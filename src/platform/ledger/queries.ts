import type { Db } from '../postgres/pool.ts';
import type { Interval, IntervalState, Json, Window } from './ledger.ts';
import { type IntervalRow, intervalColumns, toInterval } from './ledger.ts';

export type IntervalFilter = {
  pipeline?: string;
  source?: string;
  states?: readonly IntervalState[];
  /** Only intervals whose last run is one of these. */
  runIds?: readonly string[];
  /** Only intervals that overlap `[from, to)`. */
  from?: Date;
  to?: Date;
  limit?: number;
  /** Cursor: the last id of the previous page. */
  after?: string;
};

/**
 * Lists intervals sorted by pipeline, source and window: at most `limit` (default 1,000), starting after the
 * cursor `after`.
 */
export const listIntervals = async (db: Db, filter: IntervalFilter = {}): Promise<Interval[]> => {
  const found = await db.query<IntervalRow>(
    `SELECT ${intervalColumns} FROM intervals i
     WHERE ($1::text IS NULL OR i.pipeline = $1) AND ($2::text IS NULL OR i.source = $2)
       AND ($3::text[] IS NULL OR i.state = ANY ($3))
       AND ($4::timestamptz IS NULL OR i.window_to > $4) AND ($5::timestamptz IS NULL OR i.window_from < $5)
       AND ($6::bigint IS NULL OR (i.pipeline, i.source, i.window_from) >
            (SELECT pipeline, source, window_from FROM intervals WHERE id = $6))
       AND ($8::text[] IS NULL OR i.run_id = ANY ($8))
     ORDER BY i.pipeline, i.source, i.window_from LIMIT $7`,
    [
      filter.pipeline ?? null,
      filter.source ?? null,
      filter.states ?? null,
      filter.from?.toISOString() ?? null,
      filter.to?.toISOString() ?? null,
      filter.after ?? null,
      filter.limit ?? 1_000,
      filter.runIds ?? null,
    ],
  );
  return found.rows.map(toInterval);
};

/**
 * A window whose data is missing. Either it was abandoned (`interval` is its ledger row), or it was never
 * planned (`interval` is undefined).
 */
export type Hole = Window & { pipeline: string; source: string; interval?: Interval };

export type HoleFilter = Pick<IntervalFilter, 'pipeline' | 'source' | 'from' | 'to'>;

/**
 * Finds the time ranges that no interval covers, in any state, for sources that have intervals. It searches
 * between each source's first and last window, or from `from` to `to` if given.
 */
export const findGaps = async (db: Db, { pipeline, source, from, to }: HoleFilter): Promise<Hole[]> => {
  const gaps = await db.query<{ pipeline: string; source: string; lo: Date; hi: Date }>(
    `SELECT s.pipeline, s.source, lower(gap) AS lo, upper(gap) AS hi
     FROM (SELECT pipeline, source, range_agg(tstzrange(window_from, window_to)) AS covered,
                  tstzrange(min(window_from), max(window_to)) AS span
           FROM intervals WHERE ($1::text IS NULL OR pipeline = $1) AND ($2::text IS NULL OR source = $2)
           GROUP BY pipeline, source) s,
     unnest(tstzmultirange(tstzrange(coalesce($3, lower(s.span)), greatest(coalesce($3, lower(s.span)), coalesce($4, upper(s.span))))) - s.covered) AS gap`,
    [pipeline ?? null, source ?? null, from?.toISOString() ?? null, to?.toISOString() ?? null],
  );
  return gaps.rows.map((row) => ({ pipeline: row.pipeline, source: row.source, from: row.lo, to: row.hi }));
};

/** Finds all missing windows: intervals in the state `hole`, and gaps (see `findGaps`). */
export const findHoles = async (db: Db, filter: HoleFilter = {}): Promise<Hole[]> => {
  const holes = await findGaps(db, filter);
  for await (const interval of allIntervals(db, { ...filter, states: ['hole'] })) {
    holes.push({
      pipeline: interval.pipeline,
      source: interval.source,
      from: interval.from,
      to: interval.to,
      interval,
    });
  }
  return holes.sort(
    (a, b) =>
      compare(a.pipeline, b.pipeline) || compare(a.source, b.source) || a.from.getTime() - b.from.getTime(),
  );
};

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/** Yields every interval that matches the filter, reading them page by page. */
export async function* allIntervals(db: Db, filter: IntervalFilter): AsyncGenerator<Interval> {
  let after = filter.after;
  for (;;) {
    const page = await listIntervals(db, { ...filter, after });
    yield* page;
    after = page.at(-1)?.id;
    if (after === undefined || page.length < (filter.limit ?? 1_000)) return;
  }
}

/**
 * Returns the end and watermark of a source's last done window before the first gap or unfinished window.
 * Returns undefined if the first window is not done.
 */
export const frontier = async (
  db: Db,
  { pipeline, source }: { pipeline: string; source: string },
): Promise<{ to: Date; watermark: string | null } | undefined> => {
  const found = await db.query<{ window_to: Date; watermark: string | null }>(
    `SELECT window_to, watermark FROM (
       SELECT window_to, watermark, window_from,
              bool_and(state = 'done' AND window_from = coalesce(previous, window_from)) OVER (ORDER BY window_from) AS whole
       FROM (SELECT *, lag(window_to) OVER (ORDER BY window_from) AS previous
             FROM intervals WHERE pipeline = $1 AND source = $2) s
     ) t WHERE whole ORDER BY window_from DESC LIMIT 1`,
    [pipeline, source],
  );
  const row = found.rows[0];
  return row && { to: row.window_to, watermark: row.watermark };
};

/**
 * Returns the end of a source's newest window, optionally in a given state, or undefined if there is none.
 */
export const newestEnd = async (
  db: Db,
  { pipeline, source, state }: { pipeline: string; source: string; state?: IntervalState },
): Promise<Date | undefined> => {
  const { rows } = await db.query<{ window_to: Date }>(
    `SELECT window_to FROM intervals WHERE pipeline = $1 AND source = $2 AND ($3::text IS NULL OR state = $3)
     ORDER BY window_from DESC LIMIT 1`,
    [pipeline, source, state ?? null],
  );
  return rows[0]?.window_to;
};

/** A recorded change in the processing state of one of a pipeline's intervals. */
export type HistoryEntry = {
  readonly at: Date;
  readonly from: IntervalState | null;
  readonly to: IntervalState;
  readonly runId: string | null;
  readonly attempts: number;
  readonly detail: string | null;
  readonly output: Json;
};

/** Returns an interval's state transitions, oldest first. */
export const readHistory = async (db: Db, id: string): Promise<HistoryEntry[]> => {
  const { rows } = await db.query<HistoryEntry>(
    `SELECT at, from_state AS "from", to_state AS "to", run_id AS "runId", attempts, detail, output
     FROM interval_history WHERE interval_id = $1 ORDER BY interval_history.at`,
    [id],
  );
  return rows;
};
