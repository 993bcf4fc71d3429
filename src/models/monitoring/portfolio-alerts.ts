import { monthNumber, monthStart } from '../months.ts';
import { formatInteger, monthText, percent } from '../wording.ts';
import type { ModelAlert, MonthFigures } from './report.ts';

type Month = Pick<
  MonthFigures,
  'month' | 'applications' | 'approvalRate' | 'conversion' | 'granted' | 'result'
>;

/** Lists every calendar month from the first of `months` to the month numbered `last`. An empty month counts as zero. */
const calendarMonths = (months: readonly Month[], last: number): Month[] => {
  const byNumber = new Map(months.map((each) => [monthNumber(each.month), each]));
  const empty = { applications: 0, approvalRate: 0, conversion: null, granted: 0, result: 0 };

  const all: Month[] = [];
  for (let number = Math.min(...byNumber.keys()); number <= last; number++) {
    all.push(byNumber.get(number) ?? { ...empty, month: monthStart(number) });
  }
  return all;
};

/** Returns a figure's value in the newest month, and its median over the three to six months before that. */
const trendOf = (months: readonly Month[], of: (month: Month) => number | null | undefined) => {
  const last = months.at(-1);
  const value = last && of(last);
  const before = months
    .slice(-7, -1)
    .flatMap((month) => of(month) ?? [])
    .sort((one, next) => one - next);
  const usual = before[Math.floor(before.length / 2)];
  return last && typeof value === 'number' && usual !== undefined && before.length >= 3
    ? { last, value, usual }
    : undefined;
};

const warning = ({ month }: Month, subject: string, words: string): ModelAlert => ({
  name: 'portfolio',
  severity: 'warning',
  month,
  subject,
  words,
});

/** Alerts on the business figures of the last complete month, and if applications have stopped reaching the lake. */
export const portfolioAlerts = (months: readonly MonthFigures[], asOf: string): ModelAlert[] => {
  const newest = months.at(-1);
  if (!newest) return [];
  if (monthNumber(asOf) - monthNumber(newest.month) >= 2) {
    const words = `Nenhuma proposta no lake depois de ${monthText(newest.month)}`;
    return [{ name: 'volume', severity: 'critical', month: newest.month, subject: 'propostas', words }];
  }
  const complete = calendarMonths(months, monthNumber(asOf) - 1);
  const alerts: ModelAlert[] = [];
  const granted = trendOf(complete, (month) => month.granted);
  if (
    granted &&
    granted.usual > 0 &&
    (granted.value < granted.usual / 2 || granted.value > granted.usual * 2)
  )
    alerts.push(
      warning(
        granted.last,
        'concedido',
        `Valor concedido de ${formatInteger(granted.value)}; o usual é ${formatInteger(granted.usual)}`,
      ),
    );
  const conversion = trendOf(complete, (month) => month.conversion);
  if (conversion) {
    const { last, value, usual } = conversion;
    const chance = 3 * Math.sqrt((usual * (1 - usual)) / (last.applications * last.approvalRate));
    if (Math.abs(value - usual) > Math.max(0.15, chance))
      alerts.push(warning(last, 'conversao', `Conversão de ${percent(value)}; o usual é ${percent(usual)}`));
  }

  const matured = months.findLast(({ real }) => real !== null);
  const result =
    matured && trendOf(calendarMonths(months, monthNumber(matured.month)), (month) => month.result);
  if (result && result.value < 0 && result.usual > 0)
    alerts.push(
      warning(
        result.last,
        'resultado',
        `Resultado da safra de ${formatInteger(result.value)}; o usual é ${formatInteger(result.usual)}`,
      ),
    );
  return alerts;
};
