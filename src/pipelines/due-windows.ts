import type { Interval, Window } from '../platform/ledger/ledger.ts';
import { allIntervals, findGaps, newestEnd } from '../platform/ledger/queries.ts';
import type { Db } from '../platform/postgres/pool.ts';
import type { Cadence, Pipeline } from './definition/declaration.ts';
import {
  type CadenceName,
  cadenceNamed,
  cadencesOf,
  cutRange,
  dueRange,
  gapsIn,
  hourMs,
  snapshotWindow,
  stepsOf,
} from './definition/windows.ts';

/** Delay after which the next run retries a hole caused by an API failure. */
const holeRetryMs = 6 * hourMs;

/**
 * Why a window is due: it has ended (`due`), was missed (`gap`), was planned but not started (`planned`),
 * failed or lost its run (`retry`), or is a hole to retry (`hole`). `again` reloads a completed window,
 * outside the ledger.
 */
export type DueReason = 'due' | 'gap' | 'planned' | 'retry' | 'hole' | 'again';

export type DueWindow = Window & { readonly cadence: CadenceName; readonly reason: DueReason };

export type DueOptions = {
  readonly now: Date;
  /** Restricts the result to this cadence. */
  readonly cadence?: CadenceName | undefined;
  /** Includes all holes, even those made by an operator. */
  readonly refill?: boolean | undefined;
};

/** Returns the windows that a run would load now, oldest first per cadence. Changes nothing. */
export const dueWindows = async (db: Db, pipeline: Pipeline, options: DueOptions): Promise<DueWindow[]> => {
  const due: DueWindow[] = [];
  for (const { name } of cadencesOf(pipeline)) {
    if (options.cadence !== undefined && options.cadence !== name) continue;
    // Completed windows are not loaded, since a minutely cadence has half a million per year.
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
  }
  return due;
};

const byStart = (a: Window, b: Window): number => a.from.getTime() - b.from.getTime();

const reasonOf = (interval: Interval, { now, refill }: DueOptions): DueReason | undefined => {
  const { state, attempts, maxAttempts, finishedAt } = interval;
  if (state === 'planned') return 'planned';
  if (state !== 'hole') return 'retry';
  if (refill === true) return 'hole';
  // Only a failure uses up all attempts; an operator's skip or a rollback does not.
  const failed = attempts >= maxAttempts;
  return failed && now.getTime() - (finishedAt?.getTime() ?? 0) >= holeRetryMs ? 'hole' : undefined;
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
    // A snapshot covers any missed ones, so its window starts where the last one ended.
    return [{ from: last && last < from ? last : from, to, cadence: name, reason: 'due' }];
  }
  const cadence = cadenceNamed(pipeline, name);
  const range = cadence && dueRange(pipeline, cadence, now);
  if (!cadence || !range) return [];
  const gaps = last ? await findGaps(db, { ...place, ...range }) : [range];
  return gaps
    .flatMap((gap) => windowsIn(gap, pipeline, cadence))
    .map((window) => ({ ...window, cadence: name, reason: last && window.from < last ? 'gap' : 'due' }));
};

/** Splits a range into windows of at most `catchUpSpan` steps. */
const windowsIn = ({ from, to }: Window, pipeline: Pipeline, cadence: Cadence): Window[] =>
  cutRange({ from, to }, stepsOf(pipeline, cadence), cadence.catchUpSpan ?? 366);

export type BackfillRange = Window & { readonly cadence: CadenceName };

/**
 * Returns the windows that backfill a range: its gaps and holes as ledger windows, and its completed parts as
 * `again` windows. For a full list, returns one window per step.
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
  const notDone = [
    ...dueFor(cut(gapsIn({ from, to }, intervals)), 'gap'),
    ...dueFor(
      intervals.filter(({ state }) => state !== 'done'),
      'hole',
    ),
  ];
  return [...notDone, ...dueFor(cut(gapsIn({ from, to }, notDone)), 'again')].sort(byStart);
};
