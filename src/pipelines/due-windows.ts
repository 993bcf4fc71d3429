import type { Interval, Window } from '../platform/ledger/ledger.ts';
import { allIntervals, findGaps, listIntervals, newestEnd } from '../platform/ledger/queries.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { startOf } from '../shared/zones.ts';
import type { Cadence, Pipeline } from './definition/declaration.ts';
import {
  type CadenceName,
  cadenceNamed,
  cadencesOf,
  cutRange,
  dueRange,
  gapsIn,
  hourMs,
  isIncremental,
  returnsChanges,
  snapshotWindow,
  stepsOf,
} from './definition/windows.ts';
import { emptyWindows } from './empty-windows.ts';
import { openRefill } from './refills.ts';

/** Delay before a window that was abandoned after API failures (state `hole`) is retried. */
const holeRetryMs = 6 * hourMs;

/**
 * Why a window is due: it has ended (`due`), was missed (`gap`), was planned but not started (`planned`), its
 * run failed or died (`retry`), or it was abandoned and is now retried (`hole`). `again` reloads a completed
 * window without changing the interval ledger.
 */
export type DueReason = 'due' | 'gap' | 'planned' | 'retry' | 'hole' | 'again';

export type DueWindow = Window & {
  readonly cadence: CadenceName;
  readonly reason: DueReason;
  /** Reads every row of a database table, not only those that changed. */
  readonly readsAll?: boolean;
};

export type DueOptions = {
  readonly now: Date;
  /** Returns only the windows of this cadence: minutely, hourly, daily or full snapshots. */
  readonly cadence?: CadenceName | undefined;
  /**
   * Includes all abandoned windows (state `hole`), even those that an operator skipped or rolled back. If
   * nothing else is due, a full list or a source of changes is read again.
   */
  readonly refill?: boolean | undefined;
  /** Includes the windows that have used up their attempts, without the usual delay. */
  readonly retryNow?: boolean | undefined;
};

/** Returns the windows that a run would load now, oldest first per cadence, and then the empty ones. Changes nothing. */
export const dueWindows = async (db: Db, pipeline: Pipeline, options: DueOptions): Promise<DueWindow[]> => {
  const due: DueWindow[] = [];
  for (const { name } of cadencesOf(pipeline)) {
    if (options.cadence !== undefined && options.cadence !== name) continue;
    // Do not query completed windows, since a pipeline with one-minute windows has half a million per year.
    const open = {
      pipeline: pipeline.name,
      source: name,
      states: ['planned', 'running', 'failed', 'hole'],
    } as const;
    const known = (await Array.fromAsync(allIntervals(db, open))).flatMap((interval) => {
      const reason = reasonOf(interval, options);
      return reason === undefined ? [] : [{ cadence: name, from: interval.from, to: interval.to, reason }];
    });
    const missing = await missingWindows(db, pipeline, name, options.now);
    due.push(...[...known, ...missing].sort(byStart));

    // The failure of a night's window may also have kept its empty ones from being requested.
    const fresh = missing.find(({ reason }) => reason === 'due');
    const next = (fresh ?? known.findLast(({ reason }) => reason === 'retry'))?.from;
    const empty = next
      ? await emptyWindows(db, pipeline, name, { next, now: options.now, isRetry: !fresh })
      : [];
    due.push(...empty.map((window): DueWindow => ({ ...window, cadence: name, reason: 'again' })));

    const readsPresent = name === 'full' || returnsChanges(pipeline);
    if (readsPresent && due.length === 0 && (options.refill || (await openRefill(db, pipeline))))
      due.push(...(await latestWindow(db, pipeline, name)));
  }
  return due;
};

/** Returns the latest completed window of a cadence, as a reload. */
export const latestWindow = async (
  db: Db,
  { name }: Pipeline,
  cadence: CadenceName,
): Promise<DueWindow[]> => {
  const place = { pipeline: name, source: cadence };
  const end = await newestEnd(db, place);
  if (!end) return [];

  const done = await listIntervals(db, { ...place, states: ['done'], from: new Date(end.getTime() - 1) });
  return done.slice(0, 1).map(({ from, to }) => ({ cadence, from, to, reason: 'again' }));
};

const byStart = (a: Window, b: Window): number => a.from.getTime() - b.from.getTime();

const reasonOf = (interval: Interval, { now, refill, retryNow }: DueOptions): DueReason | undefined => {
  const { state, attempts, maxAttempts, finishedAt } = interval;
  if (state === 'planned') return 'planned';
  if (state !== 'hole') return 'retry';
  if (refill === true) return 'hole';
  // An abandoned window is retried automatically only if it failed, which is the case if it used up all its
  // attempts. An operator's skip or a rollback leaves attempts unused.
  const failed = attempts >= maxAttempts;
  const hasWaited = now.getTime() - (finishedAt?.getTime() ?? 0) >= holeRetryMs;
  return failed && (retryNow || hasWaited) ? 'hole' : undefined;
};

const missingWindows = async (
  db: Db,
  pipeline: Pipeline,
  name: CadenceName,
  now: Date,
): Promise<DueWindow[]> => {
  const place = { pipeline: pipeline.name, source: name };
  const last = await newestEnd(db, place);
  if ('full' in pipeline.windows) {
    const { from, to } = snapshotWindow(stepsOf(pipeline, pipeline.windows), now);
    if (last && last >= to) return [];
    // A full snapshot makes up for any missed snapshots, so its window starts where the previous window
    // ended. After a change of time zone, that may be within the day.
    return [{ from: last ?? from, to, cadence: name, reason: 'due' }];
  }
  const cadence = cadenceNamed(pipeline, name);
  const range = cadence && dueRange(pipeline, cadence, now);
  if (!cadence || !range) return [];
  const gaps = last ? await findGaps(db, { ...place, ...range }) : [range];
  return gaps
    .flatMap((gap) => windowsIn(gap, pipeline, cadence))
    .map((window) => ({ ...window, cadence: name, reason: last && window.from < last ? 'gap' : 'due' }));
};

/** Splits a range into windows of at most `catchUpSpan` cadence units (minutes, hours or days). */
const windowsIn = ({ from, to }: Window, pipeline: Pipeline, cadence: Cadence): Window[] =>
  cutRange({ from, to }, stepsOf(pipeline, cadence), cadence.catchUpSpan ?? 366);

export type BackfillRange = Window & { readonly cadence: CadenceName };

/**
 * Returns the windows that backfill a time range. Missing and abandoned windows are tracked in the ledger as
 * usual; parts that are already loaded are returned as reloads (reason `again`). For a full snapshot
 * pipeline, returns one window per hour or day.
 */
export const backfillWindows = async (
  db: Db,
  pipeline: Pipeline,
  { cadence: name, from, to }: BackfillRange,
): Promise<DueWindow[]> => {
  const dueFor = (windows: readonly Window[], reason: DueReason): DueWindow[] =>
    windows.map((window) => ({ from: window.from, to: window.to, cadence: name, reason }));
  if ('full' in pipeline.windows)
    return dueFor(cutRange({ from, to }, stepsOf(pipeline, pipeline.windows), 1), 'again');
  const cadence = cadenceNamed(pipeline, name);
  if (!cadence) throw new Error(`${pipeline.name} has no ${name} windows`);
  const place = { pipeline: pipeline.name, source: name, from, to };
  const intervals = await Array.fromAsync(allIntervals(db, place));
  const cut = (gaps: readonly Window[]): Window[] => gaps.flatMap((gap) => windowsIn(gap, pipeline, cadence));

  // An incremental read leaves nothing out, but a ledger entry before the first window would show a hole after it.
  const untracked = isIncremental(pipeline) ? [{ from, to: startOf(cadence.from, pipeline.zone) }] : [];
  const notDone = [
    ...dueFor(cut(gapsIn({ from, to }, [...intervals, ...untracked])), 'gap'),
    ...dueFor(
      intervals.filter(({ state }) => state !== 'done'),
      'hole',
    ),
  ];
  return [...notDone, ...dueFor(cut(gapsIn({ from, to }, notDone)), 'again')].sort(byStart);
};
