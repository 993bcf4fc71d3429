import { dayWords } from '../../shared/wording/formats.ts';
import { decimal, monthText, percent } from '../wording.ts';
import { psiActionThreshold } from './figures.ts';
import type { Drift, ModelAlert, MonthFigures } from './report.ts';

type MaturedMonth = MonthFigures & {
  readonly expected: NonNullable<MonthFigures['expected']>;
  readonly real: NonNullable<MonthFigures['real']>;
};

const isMatured = (month: MonthFigures): month is MaturedMonth =>
  month.expected !== null && month.real !== null;

/** The predicted AUC assumes a perfect calibration, so even on the training population it is off by about this much. */
const aucTolerance = 0.01;

/**
 * The significance thresholds: an AUC two standard errors below its prediction, or a default rate three
 * standard errors away from its prediction.
 */
const ranksWorse = ({ expected, real }: MaturedMonth): boolean =>
  expected.auc !== null &&
  real.auc !== null &&
  real.auc < expected.auc - aucTolerance - 2 * (real.aucError ?? Infinity);
const defaultRateDeviates = ({ expected, real }: MaturedMonth): boolean =>
  Math.abs(real.defaultRate - expected.defaultRate) > 3 * real.defaultError;

const outcomeAlerts = (months: readonly MonthFigures[]): ModelAlert[] => {
  const matured = months.filter(isMatured);
  const [before, last] = [matured.at(-2), matured.at(-1)];
  if (!last) return [];
  const { month, expected, real } = last;
  const checks = [
    {
      name: 'auc' as const,
      isOff: ranksWorse,
      words: `AUC real ${decimal(real.auc ?? 0, 3)}, esperada ${decimal(expected.auc ?? 0, 3)}: o modelo separa pior do que devia`,
    },
    {
      name: 'default_rate' as const,
      isOff: defaultRateDeviates,
      words: `Inadimplência real ${percent(real.defaultRate)}, esperada ${percent(expected.defaultRate)}`,
      direction: real.defaultRate > expected.defaultRate ? ('above' as const) : ('below' as const),
    },
  ];
  return checks
    .filter(({ isOff }) => isOff(last))
    .map(({ name, isOff, words, direction }) => {
      // One deviating month may be chance, so only two in a row are critical.
      const severity = before && isOff(before) ? 'critical' : 'warning';
      return { name, severity, month, subject: 'pontuacao', words, ...(direction && { direction }) };
    });
};

/**
 * Warns of a low AUC in the newest month with outcomes, even if it awaits late contracts. Until it has matured, it
 * leads to no retraining, and `early_defaults` judges its defaults.
 */
const maturedPartAlerts = (months: readonly MonthFigures[]): ModelAlert[] => {
  const newest = months.findLast(({ real, maturedPart }) => real ?? maturedPart?.real);
  return newest?.maturedPart
    ? outcomeAlerts([{ ...newest, ...newest.maturedPart }]).filter(({ name }) => name === 'auc')
    : [];
};

const qualityAlert = (month: string, what: string, drift: Drift): ModelAlert[] => {
  const { variable: subject, psiLimit, missingPsi, missing, missingBefore, unknown } = drift;

  if (missing > missingBefore && missingPsi > psiLimit) {
    const words = `${what}: sem valor em ${percent(missing)} das propostas, antes ${percent(missingBefore)}`;
    return [{ name: 'quality', severity: 'critical', month, subject, words }];
  }
  if (unknown > 0.01) {
    const words = `${what}: categorias novas em ${percent(unknown)} das propostas`;
    return [{ name: 'quality', severity: 'warning', month, subject, words }];
  }
  return [];
};

/** Only a warning, because the figures are right as far as they go, and a closed book has no later defaults. */
export const lateOutcomesAlert = (knownUntil: string): ModelAlert => ({
  name: 'late_outcomes',
  severity: 'warning',
  month: `${knownUntil.slice(0, 7)}-01`,
  subject: 'inadimplencia',
  words: `A inadimplência só é conhecida até ${dayWords(knownUntil)}; os contratos então em aberto ainda não contam`,
});

/** Missing or new values explain a drift, and are reported instead. A drift that is `open` has not ended, so it stays. */
export const driftAlert = (month: string, drift: Drift, open: readonly ModelAlert[]): ModelAlert[] => {
  const { variable, reason, pooledSince } = drift;
  const what = pooledSince ? `${reason} (meses somados desde ${monthText(pooledSince)})` : reason;
  const quality = qualityAlert(month, what, drift);
  const isOpen = open.some(({ variables }) => variables?.includes(variable));

  return quality.length > 0 && !isOpen ? quality : [...quality, ...psiAlert(month, variable, what, drift)];
};

type Psi = Pick<MonthFigures, 'psi' | 'psiLimit'>;

export const psiAlert = (
  month: string,
  subject: string,
  what: string,
  { psi, psiLimit }: Psi,
): ModelAlert[] => {
  if (psi === null || psi <= psiLimit) return [];
  const words = `${what}: PSI ${decimal(psi)}, limite ${decimal(psiLimit)}`;
  return [
    { name: 'drift', severity: psi > psiActionThreshold ? 'critical' : 'warning', month, subject, words },
  ];
};

/** The most shifts that an alert spells out. The report has all. */
const maxShifts = 5;

/** Joins the shifts of the score and of the variables, which usually have one cause, into one alert. */
export const withOneDrift = (alerts: readonly ModelAlert[]): ModelAlert[] => {
  const isCritical = ({ severity }: ModelAlert): number => Number(severity === 'critical');
  const shifts = alerts
    .filter(({ name }) => name === 'drift')
    .sort((one, next) => isCritical(next) - isCritical(one));
  const [worst] = shifts;
  if (!worst) {
    return [...alerts];
  }

  const texts = shifts.slice(0, maxShifts).map(({ words }) => words);
  const more = shifts.length > maxShifts ? `; e mais ${shifts.length - maxShifts}` : '';
  const drift: ModelAlert = {
    name: 'drift',
    severity: worst.severity,
    month: worst.month,
    subject: 'propostas',
    variables: [...new Set(shifts.map(({ subject }) => subject))],
    words: `O perfil dos pedidos mudou. ${texts.join('; ')}${more}`,
  };
  return [...alerts.filter(({ name }) => name !== 'drift'), drift];
};

/**
 * Derives a model's alerts from its monthly figures (oldest first) and the drift of the newest applications.
 * @param score the PSI of those applications' scores, if there are any
 */
export const alertsOf = (
  months: readonly MonthFigures[],
  drift: readonly Drift[],
  { score, open = [] }: { score?: Psi | undefined; open?: readonly ModelAlert[] } = {},
): ModelAlert[] => {
  const newest = months.at(-1);
  if (!newest) return [];

  return [
    ...outcomeAlerts(months),
    ...maturedPartAlerts(months),
    ...(score ? psiAlert(newest.month, 'pontuacao', 'Pontuação', score) : []),
    ...drift.flatMap((each) => driftAlert(newest.month, each, open)),
  ];
};
