import { sum } from '../../../shared/sum.ts';
import { monthNumber, monthStart } from '../../months.ts';
import { formatInteger, monthText, percent } from '../../wording.ts';
import type { ModelAlert } from '../report.ts';
import { type Comparison, deviationOf, findDeviation, periodText, singleAndPooled } from './deviation.ts';
import { ageOf, earlierThan, type Progress, progressAt } from './progress.ts';
import type { Vintage } from './vintages.ts';

export type PortfolioContext = {
  readonly asOf: string;
  readonly hasContracts: boolean;
  /** Each month's share that the model approves. Set if the data have only granted loans, whose approval is always 100 %. */
  readonly modelApproval?: ReadonlyMap<string | null, number> | undefined;
  /** The alerts of the previous run. */
  readonly open: readonly ModelAlert[];
};

type Rule = (vintages: readonly Vintage[], context: PortfolioContext) => ModelAlert[];

/** Fewer earlier months do not show what is usual. */
const minEarlierMonths = 3;

const median = (values: readonly number[]): number =>
  values.toSorted((one, next) => one - next)[Math.floor(values.length / 2)] ?? 0;

const lastEndedMonth = (asOf: string): string => monthStart(monthNumber(asOf) - 1);

const openOn = ({ open }: PortfolioContext, subject: string): ModelAlert[] =>
  open.filter((alert) => alert.subject === subject && alert.source === undefined);

/** A month's mean over `size` applications or loans, and the variance of one of them. */
type Sample = { readonly size: number; readonly mean: number; readonly variance: number };

/** Compares a vintage with the median of the months before it. `sampleOf` measures any month at that vintage's age. */
const compareWithEarlier = (
  vintages: readonly Vintage[],
  vintage: Vintage,
  sampleOf: (vintage: Vintage) => Sample,
): Comparison[] => {
  const { month, dispersion } = vintage;
  const { size, mean, variance: ownVariance } = sampleOf(vintage);
  const earlier = earlierThan(vintages, month)
    .map(sampleOf)
    .filter((each) => each.size > 0);
  if (size === 0 || earlier.length < minEarlierMonths) {
    return [];
  }

  const earlierSize = sum(earlier.map((each) => each.size));
  const usualVariance = sum(earlier.map((each) => each.size * each.variance)) / earlierSize;
  const variance = dispersion * Math.max(ownVariance, usualVariance);
  // A median varies π/2 times as much as a mean.
  const sharedError = size * Math.sqrt(((Math.PI / 2) * dispersion * usualVariance) / earlierSize);
  const expected = size * median(earlier.map((each) => each.mean));

  return [
    { since: month, month, size, actual: size * mean, expected, variance: size * variance, sharedError },
  ];
};

/** Compares the share of `part` in `whole`, for each of the last six months that have ended. */
const compareShares = (
  vintages: readonly Vintage[],
  asOf: string,
  [part, whole]: readonly [keyof Progress, keyof Progress],
): Comparison[] =>
  earlierThan(vintages, monthStart(monthNumber(asOf))).flatMap((vintage) =>
    compareWithEarlier(vintages, vintage, (each) => {
      const progress = progressAt(each, ageOf(vintage.month, asOf));
      const mean = progress[part] / progress[whole];
      return { size: progress[whole], mean, variance: Math.abs(mean * (1 - mean)) };
    }),
  );

const shareText = (found: Comparison): string =>
  `${percent(found.actual / found.size)}; o usual é ${percent(found.expected / found.size)} (${periodText(found)})`;

const withApprovalShare = (vintage: Vintage, share = 0): Vintage => ({
  ...vintage,
  statedApprovals: share * vintage.applications,
  signings: [],
});

/** Months are not pooled, or a deliberate change of the cut-off would be reported for most of a year. */
const approvalAlerts: Rule = (vintages, context) => {
  const subject = 'aprovacao';
  const { modelApproval } = context;
  const judged = modelApproval
    ? vintages.map((each) => withApprovalShare(each, modelApproval.get(each.month)))
    : vintages;
  const months = compareShares(judged, context.asOf, ['approvals', 'applications']);
  const found = findDeviation(months.slice(-1), {
    direction: 'either',
    minGap: ({ size, expected }) => Math.min(0.1 * size, expected / 3),
    open: openOn(context, subject),
  });
  if (!found) {
    return [];
  }

  const words = `Aprovação${modelApproval ? ' pelo modelo' : ''} de ${shareText(found)}`;
  return [{ name: 'approval_rate', severity: 'warning', ...deviationOf(found), subject, words }];
};

const conversionAlerts: Rule = (vintages, context) => {
  const subject = 'conversao';
  const months = context.hasContracts ? compareShares(vintages, context.asOf, ['loans', 'approvals']) : [];
  const found = findDeviation(singleAndPooled(months), {
    direction: 'either',
    minGap: ({ size }) => 0.15 * size,
    open: openOn(context, subject),
  });
  if (!found) {
    return [];
  }

  const words = `Conversão de ${shareText(found)}`;
  return [{ name: 'portfolio', severity: 'warning', ...deviationOf(found), subject, words }];
};

/**
 * The lake has only the profit to date, and loans may go on earning after the outcome window. This estimates what a
 * loan earns in a further month, from the steps between the performing loans of successive vintages.
 */
const monthlyEarnings = (vintages: readonly Vintage[]): number => {
  const steps = vintages.flatMap((older, at) => {
    const newer = vintages[at + 1];
    if (!newer) {
      return [];
    }

    const months = monthNumber(newer.month) - monthNumber(older.month);
    return [(older.profit.performingMean - newer.profit.performingMean) / months];
  });
  return Math.max(0, median(steps));
};

const profitAlerts: Rule = (vintages, context) => {
  const subject = 'resultado';
  const matured = vintages.filter(({ isMatured, profit }) => isMatured && profit.loans > 0);
  const months = matured.flatMap((vintage) => {
    const earnings = monthlyEarnings(earlierThan(matured, vintage.month));
    return compareWithEarlier(matured, vintage, ({ month, profit: { loans, mean, variance } }) => {
      const monthsOlder = monthNumber(vintage.month) - monthNumber(month);
      return { size: loans, mean: mean - earnings * monthsOlder, variance };
    });
  });

  const found = findDeviation(singleAndPooled(months), {
    direction: 'below',
    minGap: ({ expected }) => Math.abs(expected) / 4,
    open: openOn(context, subject),
  });
  if (!found) {
    return [];
  }

  const words = `Resultado de ${formatInteger(found.actual)}; o usual é ${formatInteger(found.expected)} para ${formatInteger(found.size)} contratos (${periodText(found)})`;
  return [{ name: 'portfolio', severity: 'warning', ...deviationOf(found), subject, words }];
};

/** A month without applications counts as zero. */
const grantedAlerts: Rule = (vintages, { asOf }) => {
  const month = lastEndedMonth(asOf);
  const grantedBefore = (months: number): number => {
    const vintage = vintages.find((each) => monthNumber(month) - monthNumber(each.month) === months);
    return vintage ? progressAt(vintage, ageOf(month, asOf)).amount : 0;
  };

  const earlierMonths = Math.min(6, monthNumber(month) - monthNumber(vintages[0]?.month ?? month));
  const usual = median(Array.from({ length: earlierMonths }, (_, at) => grantedBefore(at + 1)));
  const granted = grantedBefore(0);
  const isUsual = granted >= usual / 2 && granted <= usual * 2;
  if (earlierMonths < minEarlierMonths || usual <= 0 || isUsual) {
    return [];
  }

  const words = `Valor concedido de ${formatInteger(granted)}; o usual é ${formatInteger(usual)} (${periodText({ since: month, month })})`;
  return [{ name: 'portfolio', severity: 'warning', month, subject: 'concedido', words }];
};

/** Alerts on the business figures of the months that have ended, and if applications have stopped reaching the lake. */
export const portfolioAlerts: Rule = (vintages, context) => {
  const newest = vintages.at(-1);
  if (newest && newest.month < lastEndedMonth(context.asOf)) {
    const words = `Nenhuma proposta no lake depois de ${monthText(newest.month)}`;
    return [{ name: 'volume', severity: 'critical', month: newest.month, subject: 'propostas', words }];
  }

  const rules = [grantedAlerts, approvalAlerts, conversionAlerts, profitAlerts];
  return rules.flatMap((rule) => rule(vintages, context));
};
