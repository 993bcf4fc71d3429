/** Lengthens the proposed lookback for a series whose values are dated long before they are published. */
import type { Cadence } from '../definition/declaration.ts';
import { dayMs } from '../definition/windows.ts';
import type { SampleColumn } from './columns.ts';

/** Shorter gaps are a daily series' weekends and holidays. */
const shortestPeriodDays = 7;

/** A month's value has the date of its first day, and may be published up to two months after its last. */
const reloadedPeriods = 3;

const dayNumberOf = (text: string): number =>
  Date.parse(text.replace(/^(\d\d)\/(\d\d)\/(\d{4})$/, '$3-$2-$1').slice(0, 10)) / dayMs;

/** The shortest gap between the sample's dates within the requested range, or 0 if it has fewer than two. */
const periodDays = (times: readonly SampleColumn[], { from, requestSpan = 1 }: Cadence): number => {
  const first = dayNumberOf(from);
  const requested = times
    .flatMap(({ texts }) => texts.map((text) => dayNumberOf(text ?? '')))
    .filter((day) => day >= first && day <= first + requestSpan);

  const days = [...new Set(requested)].sort((a, b) => a - b);
  const gaps = days.slice(1).map((day, at) => day - (days[at] ?? day));
  return gaps.length > 0 ? Math.min(...gaps) : 0;
};

/** @param times the sample's date and timestamp columns */
export const withSeriesLookback = (cadence: Cadence, times: readonly SampleColumn[]): Cadence => {
  const period = periodDays(times, cadence);
  return period < shortestPeriodDays ? cadence : { ...cadence, lookback: reloadedPeriods * period };
};
