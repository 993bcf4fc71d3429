import { monthNumber } from '../months.ts';
import type { Algorithm } from '../scorecard/algorithm.ts';
import { type Calibration, calibrate, shiftLevel } from '../scorecard/calibration.ts';
import { byScore } from '../scorecard/counts.ts';
import { afterChangePoint, afterDifferentMonth, levelShift } from './level.ts';
import { countDefaults, countRows, type MonthBand, newestMonthsFirst } from './month-bands.ts';
import { type CalibrationSample, describeSample } from './sample.ts';

/**
 * The held-out defaults that a calibration needs. More would lower its sampling error, but follow a change of risk more
 * slowly. `bench/models/calibration.ts` compares other numbers.
 */
export const minCalibrationDefaults = 80;

export type FittedCalibration = { readonly calibration: Calibration; readonly sample: CalibrationSample };

/** Keeps the items of the last item's month and of the five calendar months before it. */
export const newestSixMonths = <Item extends { readonly month: string }>(items: readonly Item[]): Item[] => {
  const newest = monthNumber(items.at(-1)?.month ?? '');
  return items.filter(({ month }) => newest - monthNumber(month) < 6);
};

/** Returns as few of the newest months as have `minDefaults` held-out defaults, or else all months. */
const monthsWithEnoughDefaults = (bands: readonly MonthBand[], minDefaults: number): MonthBand[] => {
  const months: MonthBand[][] = [];
  let defaults = 0;

  for (const month of newestMonthsFirst(bands)) {
    months.unshift(month);
    defaults += countDefaults(month.filter(({ isHeldOut }) => isHeldOut));
    if (defaults >= minDefaults) break;
  }
  return months.flat();
};

/** Fits the slope to all of `bands`, and the level to those that `findChange` returns, if any. */
const fitCurrentLevel = (
  bands: readonly MonthBand[],
  findChange: (pooled: Calibration) => MonthBand[] | undefined,
): FittedCalibration | undefined => {
  const pooled = calibrate(byScore(bands), countRows(bands));
  if (!pooled) return undefined;

  const whole = { bands, calibration: pooled };
  const current = findChange(pooled);
  if (!current) {
    return { calibration: pooled, sample: describeSample(whole) };
  }

  const { shift } = levelShift(current, pooled);
  const calibration = { ...shiftLevel(pooled, shift), people: countRows(current) };
  return { calibration, sample: describeSample(whole, { bands: current, calibration }) };
};

/**
 * Fits the mapping from score to probability of default, on the held-out applicants of the newest six months, or of more
 * months if six have too few defaults. `bands` are in the order of their months.
 * @returns undefined if the score does not separate good from bad applicants
 */
export const fitCalibration = (
  bands: readonly MonthBand[],
  algorithm: Algorithm,
  minDefaults = minCalibrationDefaults,
): FittedCalibration | undefined => {
  const recent = newestSixMonths(bands.filter(({ isHeldOut }) => isHeldOut));
  if (algorithm === 1) {
    return fitCurrentLevel(recent, () => undefined);
  }
  if (algorithm < 5 || countDefaults(recent) >= minDefaults) {
    return fitCurrentLevel(recent, (pooled) => afterDifferentMonth(recent, pooled));
  }

  const extended = monthsWithEnoughDefaults(bands, minDefaults);
  const heldOut = extended.filter(({ isHeldOut }) => isHeldOut);
  return fitCurrentLevel(heldOut, (pooled) => afterChangePoint(extended, pooled));
};
