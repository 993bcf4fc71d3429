/** Recognises a series in a sample: a map keyed by date, or parallel lists of which one has the times. */
import { keyField, seriesPath } from '../../platform/columns/series.ts';
import { isDated, membersOf } from '../extract/envelope.ts';
import { isObject } from './columns.ts';

export type SampleSeries = {
  /** The value for `source.records`. */
  readonly records: string;
  /** The field of each record that has its date or time. */
  readonly timeField: string;
  readonly length: number;
};

const isEpoch = (value: unknown): boolean =>
  typeof value === 'number' && /^[12]\d{9}(\d{3})?$/.test(String(value));

const isTimeAxis = (values: readonly unknown[]): boolean =>
  values.length > 0 &&
  (values.every(isDated) || values.every(isEpoch)) &&
  new Set(values).size === values.length;

const seriesAt = (path: string | undefined, value: unknown): SampleSeries[] => {
  const members = isObject(value) ? Object.entries(value) : [];
  if (isTimeAxis(members.map(([name]) => name))) {
    return [{ records: seriesPath({ kind: 'map', path }), timeField: keyField, length: members.length }];
  }

  const lists = members.filter((member): member is [string, unknown[]] => Array.isArray(member[1]));
  const [timeField, times] = lists.find(([, values]) => isTimeAxis(values)) ?? [];
  const isParallel = lists.length > 1 && lists.every(([, values]) => values.length === times?.length);
  return timeField !== undefined && times && isParallel
    ? [{ records: seriesPath({ kind: 'lists', path }), timeField, length: times.length }]
    : [];
};

/** Returns the longest series of a response, if it has one. */
export const findSeries = (json: unknown): SampleSeries | undefined =>
  [...seriesAt(undefined, json), ...membersOf(json).flatMap(({ path, value }) => seriesAt(path, value))]
    .toSorted((a, b) => b.length - a.length)
    .at(0);
