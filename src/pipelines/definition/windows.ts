import { isDeepStrictEqual } from 'node:util';
import type { Window } from '../../platform/ledger/ledger.ts';
import { startOf, startOfDay, wallClock } from '../../shared/zones.ts';
import { defaultCrons } from './cron.ts';
import type { Cadence, Pipeline, Slice } from './declaration.ts';
import { hasPlaceholder } from './url-template.ts';

export const hourMs = 3_600_000;
export const dayMs = 24 * hourMs;

/** Date arithmetic in the unit of a cadence: minutes, hours, or calendar days in a time zone. */
export type Steps = {
  /** Returns the start of the minute, hour or day that contains the instant. */
  readonly floor: (at: Date) => Date;
  /** Returns the start of the minute, hour or day that is `count` units later. */
  readonly add: (at: Date, count: number) => Date;
};

const stepsOfMs = (ms: number): Steps => {
  const add = (at: Date, count: number): Date => new Date((Math.floor(at.getTime() / ms) + count) * ms);
  return { floor: (at) => add(at, 0), add };
};

const evenSteps = { minute: stepsOfMs(60_000), hour: stepsOfMs(hourMs) };

const days = (zone: string | undefined): Steps => {
  const add = (at: Date, count: number): Date =>
    startOfDay(Math.floor(wallClock(at, zone).getTime() / dayMs) + count, zone);
  return { floor: (at) => add(at, 0), add };
};

export const stepsOf = ({ zone }: Pick<Pipeline, 'zone'>, { every }: Pick<Cadence, 'every'>): Steps =>
  every === 'day' ? days(zone) : evenSteps[every];

/**
 * The names under which the ledger records windows, one per cadence: a window length, or `full` for full
 * snapshots.
 */
export const cadenceNames = ['minutely', 'hourly', 'daily', 'full'] as const;
export type CadenceName = (typeof cadenceNames)[number];

const cadenceName = ({ every }: Pick<Cadence, 'every'>): CadenceName =>
  (({ minute: 'minutely', hour: 'hourly', day: 'daily' }) as const)[every];

/**
 * Returns a pipeline's cadences (its window lengths, such as hourly and daily), each with its name in the
 * ledger and its cron schedule.
 */
export const cadencesOf = ({
  windows,
}: Pipeline): { name: CadenceName; every: Cadence['every']; cron: string }[] =>
  ('full' in windows ? [windows] : windows).map((cadence) => ({
    name: 'full' in cadence ? 'full' : cadenceName(cadence),
    every: cadence.every,
    cron: cadence.cron ?? defaultCrons[cadence.every],
  }));

/** Whether the source returns only what changed since its watermark, whatever the window. */
export const returnsChanges = ({ source }: Pick<Pipeline, 'source'>): boolean =>
  source.kind === 'custom' && source.changesOnly === true;

/** Whether every read goes from a cursor to the present, wherever its window ends. */
export const isIncremental = ({ source }: Pick<Pipeline, 'source'>): boolean =>
  returnsChanges({ source }) || (source.kind === 'http' && source.incremental !== undefined);

/** Whether every read is the source's whole list, so that a row which it lacks was deleted. */
export const readsFullLists = (pipeline: Pick<Pipeline, 'source' | 'windows'>): boolean =>
  'full' in pipeline.windows && !returnsChanges(pipeline);

export const cadenceNamed = (pipeline: Pipeline, name: CadenceName): Cadence | undefined =>
  'full' in pipeline.windows ? undefined : pipeline.windows.find((cadence) => cadenceName(cadence) === name);

/**
 * Returns the time range that should be loaded by `now` for one cadence (such as hourly or daily): from its
 * first window to the last one that is due.
 */
export const dueRange = (pipeline: Pipeline, cadence: Cadence, now: Date): Window | undefined => {
  const steps = stepsOf(pipeline, cadence);
  const from = startOf(cadence.from, pipeline.zone);
  // With `lag` 1, today's window is not due until tomorrow, so the latest due day is yesterday (D-1).
  const to = steps.add(now, -Math.max(0, (cadence.lag ?? 1) - 1));
  return from < to ? { from, to } : undefined;
};

/** The window of a full snapshot that is taken now. */
export const snapshotWindow = (steps: Steps, now: Date): Window => ({
  from: steps.floor(now),
  to: steps.add(now, 1),
});

/**
 * Splits a range into windows of at most `span` cadence units (minutes, hours or days), aligned to unit
 * boundaries.
 */
export const cutRange = ({ from, to }: Window, steps: Steps, span: number): Window[] => {
  const windows: Window[] = [];
  for (let at = from; at < to; ) {
    const end = steps.add(at, span);
    windows.push({ from: at, to: end < to ? end : to });
    at = end;
  }
  return windows;
};

/** The parts of a range that no window covers. `covered` may be in any order. */
export const gapsIn = (range: Window, covered: readonly Window[]): Window[] => {
  const gaps: Window[] = [];
  let at = range.from.getTime();
  for (const window of covered.toSorted((a, b) => a.from.getTime() - b.from.getTime())) {
    if (window.to.getTime() <= at) continue;
    const end = Math.min(window.from.getTime(), range.to.getTime());
    if (end > at) gaps.push({ from: new Date(at), to: new Date(end) });
    at = Math.max(at, window.to.getTime());
    if (at >= range.to.getTime()) break;
  }
  if (at < range.to.getTime()) gaps.push({ from: new Date(at), to: range.to });
  return gaps;
};

/** Formats a window's bounds as ISO 8601. */
export const isoWindow = ({ from, to }: Window): { from: string; to: string } => ({
  from: from.toISOString(),
  to: to.toISOString(),
});

/** Whether the pipeline still makes requests with these values. Those that come from a parent record are not compared. */
export const isDeclaredSlice = ({ slices, source }: Pipeline, requested: Slice): boolean => {
  const fromParent = (source.kind === 'http' && source.parent?.slice) || {};
  const own = Object.fromEntries(Object.entries(requested).filter(([name]) => !(name in fromParent)));

  return (slices?.length ? slices : [{}]).some((slice) => isDeepStrictEqual({ ...slice }, own));
};

/** One request of a window, before pagination. */
export type RangeRequest = { readonly slice: Slice; readonly from: Date; readonly to: Date };

/**
 * The cadence by which a pipeline requests ranges. Streams and incremental sources have none: a stream is read for the
 * whole window, and an incremental source from its cursor.
 */
export const rangedCadence = (pipeline: Pipeline, name: CadenceName): Cadence | undefined =>
  pipeline.source.kind === 'stream' || isIncremental(pipeline) ? undefined : cadenceNamed(pipeline, name);

/** The ends of the request's range that fill one of these columns, as the day of a report of totals does. */
const endsIn = ({ silver: { columns } }: Pipeline, names: readonly string[]): Set<'from' | 'to'> =>
  new Set(
    names.flatMap((name) => {
      const from = columns[name]?.from;
      return typeof from === 'object' && 'request' in from ? [from.request] : [];
    }),
  );

export const isKeyedByRequest = (pipeline: Pipeline): boolean =>
  endsIn(pipeline, pipeline.silver.key).size > 0;

/**
 * Whether the requests, the key or the columns name only one end of the range. That names one window, so a wider
 * request would get only one of its windows, or date the rows of several as one.
 */
export const namesOneEnd = (pipeline: Pipeline): boolean => {
  const { source, silver } = pipeline;
  const requests = source.kind === 'http' ? [source, source.parent] : [];
  const names = (...placeholders: string[]): boolean =>
    requests.some((request) => request && hasPlaceholder(request, ...placeholders));

  const inColumns = [silver.key, Object.keys(silver.columns)].some(
    (each) => endsIn(pipeline, each).size === 1,
  );
  return inColumns || (names('from') !== names('to', 'last') && !isIncremental(pipeline));
};

/** Max windows in one request. */
export const requestSpanOf = (pipeline: Pipeline, { requestSpan }: Cadence): number =>
  requestSpan ?? (namesOneEnd(pipeline) ? 1 : 366);

/** For each cadence, the length in milliseconds above which a stored request lacks data. Empty if none does. */
export const maxRequestLengths = (pipeline: Pipeline): Partial<Record<CadenceName, number>> => {
  const lengths = cadenceNames.flatMap((name) => {
    const cadence = namesOneEnd(pipeline) && rangedCadence(pipeline, name);
    if (!cadence) return [];

    // Half a window allows for a day on which the clocks change.
    const windowMs = { minute: 60_000, hour: hourMs, day: dayMs }[cadence.every];
    return [[name, (requestSpanOf(pipeline, cadence) + 0.5) * windowMs]];
  });
  return Object.fromEntries(lengths);
};

/** The earlier range that a window which begins at `start` requests again. It is empty without a `lookback`. */
export const lookbackOf = (pipeline: Pipeline, name: CadenceName, start: Date): Window => {
  const cadence = rangedCadence(pipeline, name);
  if (!cadence?.lookback) return { from: start, to: start };

  const first = startOf(cadence.from, pipeline.zone).getTime();
  const back = stepsOf(pipeline, cadence).add(start, -cadence.lookback).getTime();
  return { from: new Date(Math.min(start.getTime(), Math.max(first, back))), to: start };
};

/**
 * Returns the requests for a window: one per slice and range. The ranges cover the window and its lookback, and are
 * at most `requestSpan` long. `keptOut` is left out of the lookback only.
 */
export const requestsOf = (
  pipeline: Pipeline,
  name: CadenceName,
  window: Window,
  keptOut: readonly Window[] = [],
): RangeRequest[] => {
  const slices = pipeline.slices && pipeline.slices.length > 0 ? pipeline.slices : [{}];
  const cadence = rangedCadence(pipeline, name);
  if (!cadence) return slices.map((slice) => ({ slice, ...window }));

  const whole = { from: lookbackOf(pipeline, name, window.from).from, to: window.to };
  const omitted = keptOut
    .filter(({ from }) => from < window.from)
    .map(({ from, to }) => ({ from, to: new Date(Math.min(to.getTime(), window.from.getTime())) }));
  const ranges = gapsIn(whole, omitted).flatMap((range) =>
    cutRange(range, stepsOf(pipeline, cadence), requestSpanOf(pipeline, cadence)),
  );

  return slices.flatMap((slice) => ranges.map((range) => ({ slice, ...range })));
};
