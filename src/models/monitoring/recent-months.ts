import { sum } from '../../shared/sum.ts';
import { monthNumber } from '../months.ts';
import type { MonthFigures } from './report.ts';

/** The figures of the month of `asOf` and of the two calendar months before it, oldest first. */
export const recentMonths = (months: readonly MonthFigures[], asOf: string): MonthFigures[] =>
  months.filter(({ month }) => monthNumber(asOf) - monthNumber(month) < 3);

export const applicationsOf = (months: readonly MonthFigures[]): number =>
  sum(months.map(({ applications }) => applications));
