// The rule that judges defaults, conversion, approval and profit: a month, or six months pooled, deviates if its gap to
// what is expected at its age is both large and beyond chance. `npm run bench -- monitoring` measures its false alarms.

import { sum } from '../../../shared/sum.ts';
import { monthNumber } from '../../months.ts';
import { monthText } from '../../wording.ts';
import type { ModelAlert } from '../report.ts';

/** A total over the months from `since` to `month`, beside what is expected of them at their age. */
export type Comparison = {
  readonly since: string;
  readonly month: string;
  /** The applications or loans that the total is about. */
  readonly size: number;
  readonly actual: number;
  readonly expected: number;
  /** The variance of `actual`. Months vary independently, so pooling evens it out. */
  readonly variance: number;
  /** The standard error of `expected`. Months share it, so pooling does not reduce it. */
  readonly sharedError: number;
};

export type Limits = {
  readonly direction: 'above' | 'below' | 'either';
  /** The smallest gap that matters, however certain it is. */
  readonly minGap: (comparison: Comparison) => number;
  /** The previous run's alerts on this figure. */
  readonly open: readonly Pick<ModelAlert, 'direction'>[];
};

const pooledMonths = 6;

/** The gap, in standard errors, from which it is beyond chance. */
const minSignificance = 3;

/** An open finding lasts down to this share of its limits, so that one near them is not sent again every few days. */
const closingShare = 2 / 3;

/** Pools the newest of these months, which are in order, with the five calendar months before it. */
export const pooled = (months: readonly Comparison[]): Comparison[] => {
  const month = months.at(-1)?.month ?? '';
  const members = months.filter((each) => monthNumber(month) - monthNumber(each.month) < pooledMonths);
  const [first, second] = members;
  if (!first || !second) {
    return [];
  }

  const total = (field: Exclude<keyof Comparison, 'since' | 'month'>): number =>
    sum(members.map((each) => each[field]));
  return [
    {
      since: first.since,
      month,
      size: total('size'),
      actual: total('actual'),
      expected: total('expected'),
      variance: total('variance'),
      sharedError: total('sharedError'),
    },
  ];
};

export const singleAndPooled = (months: readonly Comparison[]): Comparison[] => [
  ...months.slice(-1),
  ...pooled(months),
];

const directionOf = ({ actual, expected }: Comparison): 'above' | 'below' =>
  actual > expected ? 'above' : 'below';

/** Returns the most significant of the comparisons that exceed the limits, if any does. */
export const findDeviation = (
  comparisons: readonly Comparison[],
  { direction, minGap, open }: Limits,
): Comparison | undefined => {
  const gap = ({ actual, expected }: Comparison): number =>
    ({ above: actual - expected, below: expected - actual, either: Math.abs(actual - expected) })[direction];
  const significance = (each: Comparison): number =>
    gap(each) / Math.sqrt(each.variance + each.sharedError ** 2);

  const exceedsLimits = (each: Comparison): boolean => {
    // A finding in the opposite direction is another finding. Alerts of earlier releases have no direction.
    const isOpen = open.some(
      (alert) => alert.direction === undefined || alert.direction === directionOf(each),
    );
    const share = isOpen ? closingShare : 1;
    return gap(each) > share * minGap(each) && significance(each) > share * minSignificance;
  };
  return comparisons.filter(exceedsLimits).sort((one, next) => significance(next) - significance(one))[0];
};

/** The fields of an alert that say which months deviate, and in which direction. */
export const deviationOf = (found: Comparison): Pick<ModelAlert, 'month' | 'pooledSince' | 'direction'> => ({
  month: found.month,
  ...(found.since !== found.month && { pooledSince: found.since }),
  direction: directionOf(found),
});

export const periodText = ({ since, month }: Pick<Comparison, 'since' | 'month'>): string =>
  since === month ? `safra de ${monthText(month)}` : `safras de ${monthText(since)} a ${monthText(month)}`;
