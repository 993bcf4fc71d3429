import { peopleOf, totalOf } from './counts.ts';
import type { Characteristic } from './scorecard.ts';

/** A judgement call, set well above the values that credit application data usually reach. */
export const maxInformationValue = 2;

export const hasBinOfDefaults = ({ bins }: Characteristic): boolean =>
  bins.some((bin) => bin.bad >= 30 && bin.bad / peopleOf(bin) >= 0.97);

/** Whether a variable predicts so well that it was probably filled in after the outcome. */
export const mayLeak = (characteristic: Characteristic): boolean =>
  characteristic.value > maxInformationValue || hasBinOfDefaults(characteristic);

/** With this many defaults expected, chance does not explain that there are none. */
export const minExpectedDefaults = 10;

/**
 * Whether a bin has no default, although it would have many at the rate of the safest other bin. Its applicants were
 * then probably never granted a loan. `defaults` is the version's unweighted number of them.
 */
export const hasBinWithoutDefaults = ({ bins }: Characteristic, defaults: number): boolean => {
  const rates = bins.filter(({ bad }) => bad > 0).map((bin) => bin.bad / peopleOf(bin));
  const safest = Math.min(...rates) * Math.min(1, defaults / totalOf(bins).bad);

  return bins.some(({ good, bad }) => bad === 0 && good * safest >= minExpectedDefaults);
};
