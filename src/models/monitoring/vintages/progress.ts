// What a vintage had reached at a given age.

import { sum } from '../../../shared/sum.ts';
import { dayNumber, monthNumber, monthStart } from '../../months.ts';
import type { MonthFigures } from '../report.ts';
import type { Vintage } from './vintages.ts';

const daysPerMonth = 365.25 / 12;

/** A month's signing is finished at the age by which earlier months had this share of their contracts. */
const finishedShare = 0.98;

const dayAfter = (month: string): number => dayNumber(monthStart(monthNumber(month) + 1));

/** The days since a month ended. Negative while it lasts. */
export const ageOf = (month: string, asOf: string): number => dayNumber(asOf) - dayAfter(month);

export type Progress = Readonly<Record<'applications' | 'approvals' | 'loans' | 'amount', number>>;

/** A vintage's totals `age` days after its month ended. By default, all that is known. */
export const progressAt = (vintage: Vintage, age = Number.POSITIVE_INFINITY): Progress => {
  const lastDay = dayAfter(vintage.month) + age;
  const signed = vintage.signings.filter(({ day }) => day <= lastDay);

  return {
    applications: vintage.applications,
    approvals: vintage.statedApprovals + sum(signed.map(({ impliedApprovals }) => impliedApprovals)),
    loans: sum(signed.map(({ loans }) => loans)),
    amount: sum(signed.map(({ amount }) => amount)),
  };
};

/** The vintages of the six calendar months before a month. */
export const earlierThan = (vintages: readonly Vintage[], month: string): Vintage[] => {
  const first = monthStart(monthNumber(month) - 6);
  return vintages.filter((each) => each.month >= first && each.month < month);
};

/** Whether a month has not ended, or earlier months were still signing contracts at its age. */
const isUnfinished = (vintages: readonly Vintage[], month: string, asOf: string): boolean => {
  const age = ageOf(month, asOf);
  const earlier = earlierThan(vintages, month);
  const loansAt = (days?: number): number => sum(earlier.map((each) => progressAt(each, days).loans));

  return age < 0 || loansAt(age) < finishedShare * loansAt();
};

/** The share of loans in default after 1, 2, … months, up to the age that nearly all of them have reached. */
const defaultsByAge = (vintage: Vintage, knownUntil: string, months: number): number[] => {
  const { signings, defaults, isMatured } = vintage;
  const { loans } = progressAt(vintage);
  const today = dayNumber(knownUntil);

  const shares: number[] = [];
  for (let month = 1; month <= months; month++) {
    const days = month === months ? Number.POSITIVE_INFINITY : Math.ceil(month * daysPerMonth);
    const oldEnough = sum(signings.filter(({ day }) => today - day >= days).map((each) => each.loans));
    if (!isMatured && oldEnough <= finishedShare * loans) {
      break;
    }
    shares.push(sum(defaults.filter(({ age }) => age <= days).map(({ all }) => all)) / loans);
  }
  return shares;
};

/** The figures of a month that depend on its age. Only `contracts` say when a loan defaulted. */
export const ageFigures = (
  vintages: readonly Vintage[],
  month: string,
  {
    asOf,
    knownUntil,
    months,
    hasContracts,
  }: { asOf: string; knownUntil: string; months: number; hasContracts: boolean },
): Pick<MonthFigures, 'unfinished' | 'matured' | 'defaultsSoFar' | 'defaultsByAge'> => {
  const vintage = vintages.find((each) => each.month === month);
  if (!vintage) {
    return {};
  }

  const { loans } = progressAt(vintage);
  return {
    unfinished: isUnfinished(vintages, month, asOf),
    matured: vintage.isMatured,
    ...(loans > 0 && { defaultsSoFar: sum(vintage.defaults.map(({ all }) => all)) / loans }),
    ...(hasContracts && { defaultsByAge: defaultsByAge(vintage, knownUntil, months) }),
  };
};
