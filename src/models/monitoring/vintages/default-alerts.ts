import { sum } from '../../../shared/sum.ts';
import type { CalibrationSample } from '../../calibration/sample.ts';
import { dayNumber } from '../../months.ts';
import type { Calibration } from '../../scorecard/calibration.ts';
import { formatInteger } from '../../wording.ts';
import type { ModelAlert } from '../report.ts';
import { pooledReason } from '../retraining.ts';
import {
  type Comparison,
  deviationOf,
  findDeviation,
  periodText,
  pooled,
  singleAndPooled,
} from './deviation.ts';
import type { Signing, Vintage } from './vintages.ts';

/** An excess below this share of the predicted defaults is not reported. */
const minExcess = 0.2;

export type DefaultsContext = {
  /** The day to which defaults are known. Loans have aged only up to it. */
  readonly knownUntil: string;
  readonly calibration: Calibration;
  /** Absent for versions trained before release 0.9. */
  readonly errors: CalibrationSample['errors'] | undefined;
  /** The alerts of the previous run. */
  readonly open: readonly ModelAlert[];
};

/** The share of a window's defaults that has happened by an age in days, and the number of defaults that show it. */
type Timing = { readonly shareAt: (age: number) => number; readonly defaults: number };

const wholeWindow: Timing = { shareAt: () => 1, defaults: Number.POSITIVE_INFINITY };

/** One default is added at age zero, so that none is impossible, and the share is 1 without matured months. */
const timingOf = (matured: readonly Vintage[]): Timing => {
  const byAge = [1];
  for (const { defaults, dispersion } of matured) {
    for (const { age, all } of defaults) {
      byAge[age] = (byAge[age] ?? 0) + all / dispersion;
    }
  }

  let total = 0;
  const reached = Array.from(byAge, (count = 0) => {
    total += count;
    return total;
  });
  return { shareAt: (age) => (age < 0 ? 0 : (reached[age] ?? total) / total), defaults: total };
};

const totalOf = ({ signings }: Vintage, field: keyof Signing): number =>
  sum(signings.map((each) => each[field]));

/** The standard error that the calibration gives a vintage's predicted defaults, as a share of them. */
const calibrationError = (vintage: Vintage, { calibration, errors }: DefaultsContext): number => {
  const predicted = totalOf(vintage, 'predicted');
  const byIntercept = totalOf(vintage, 'byIntercept');
  if (!errors) {
    return Math.sqrt((byIntercept * totalOf(vintage, 'loans')) / calibration.people) / predicted;
  }

  const bySlope = totalOf(vintage, 'bySlope') - errors.centre * byIntercept;
  return Math.hypot(errors.level * byIntercept, errors.slope * bySlope) / predicted;
};

const compare = (vintage: Vintage, timing: Timing, context: DefaultsContext): Comparison[] => {
  const { month, signings, defaults, dispersion } = vintage;
  const today = dayNumber(context.knownUntil);
  const actual = sum(defaults.map(({ heldOut }) => heldOut));
  const expected = sum(signings.map(({ day, predicted }) => predicted * timing.shareAt(today - day)));
  if (expected === 0) {
    return [];
  }

  const reached = Math.min(1, expected / totalOf(vintage, 'predicted'));
  const timingError = Math.sqrt((1 - reached) / (reached * timing.defaults));
  const sharedError = expected * Math.hypot(calibrationError(vintage, context), timingError);

  // Small counts are skewed. The variance at `expected` alone would make three defaults for half a default significant.
  const variance = (dispersion * (actual + expected)) / 2;
  return [{ since: month, month, size: totalOf(vintage, 'loans'), actual, expected, variance, sharedError }];
};

const excessAlerts = (
  name: ModelAlert['name'],
  what: string,
  comparisons: readonly Comparison[],
  { open }: DefaultsContext,
): ModelAlert[] => {
  const found = findDeviation(comparisons, {
    // Defaults are reported late, so a shortfall says nothing.
    direction: 'above',
    minGap: ({ expected }) => minExcess * expected,
    open: open.filter((alert) => alert.name === name && alert.severity === 'critical'),
  });
  if (!found) {
    return [];
  }

  const figures = `${formatInteger(found.actual)} contratos inadimplentes; o esperado até agora é ${formatInteger(found.expected)}`;
  const words = `${what} (${periodText(found)}): ${figures}`;
  return [{ name, severity: 'critical', ...deviationOf(found), subject: 'pontuacao', words }];
};

/** Alerts on an excess of defaults in the newest matured months together, and in any months that are still young. */
export const defaultAlerts = (vintages: readonly Vintage[], context: DefaultsContext): ModelAlert[] => {
  const matured = vintages.filter(({ isMatured }) => isMatured);
  const lasting = pooled(matured.flatMap((each) => compare(each, wholeWindow, context)));

  const timing = timingOf(matured);
  const young = vintages.flatMap((each) => (each.isMatured ? [] : compare(each, timing, context)));
  const early = young.flatMap((_, at) => singleAndPooled(young.slice(0, at + 1)));

  return [
    ...excessAlerts('default_rate', pooledReason, lasting, context),
    ...excessAlerts('early_defaults', 'Inadimplência precoce', early, context),
  ];
};
