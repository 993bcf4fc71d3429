import { plainCount } from '../../shared/wording/counted.ts';
import { enoughApplications } from '../monitoring/drift.ts';
import { minDecisions } from '../monitoring/live-alerts.ts';
import type { MonitoringResult } from '../monitoring/monitor.ts';
import { applicationsOf } from '../monitoring/recent-months.ts';
import type { Drift, Live, MonthFigures, Report, RuleFigures } from '../monitoring/report.ts';
import type { Retraining } from '../monitoring/retraining.ts';
import { hasTooLittleData } from '../monitoring/too-little-data.ts';
import { percent } from './percent.ts';

export const nothingMeasured =
  'nothing was measured: there are no dated applications, no rows loaded since training and no recent decisions; `lastro model score` measures a batch';

const newestMonths = 3;

const figure = (value: number | null): string => value?.toFixed(3) ?? 'unknown';

export const psiText = ({ psi, psiLimit }: { psi: number | null; psiLimit: number }): string =>
  `PSI ${figure(psi)} (limit ${figure(psiLimit)})`;

const outcomesText = ({ expected, real }: Pick<MonthFigures, 'expected' | 'real'>): string | null =>
  expected &&
  real &&
  `AUC ${figure(real.auc)} (predicted ${figure(expected.auc)}), defaults ${percent(real.defaultRate)} (predicted ${percent(expected.defaultRate)})`;

const immatureText = ({ rows, maturedPart }: MonthFigures): string => {
  if (!rows || !maturedPart?.rows) return 'outcomes not known yet';

  const { contracts, heldOut } = maturedPart.rows;
  return `${contracts} of ${rows.contracts} loans have matured, ${heldOut} of them outside the training data: ${outcomesText(maturedPart) ?? 'not measured'}`;
};

const monthText = (figures: MonthFigures): string => {
  const { month, applications, approvalRate, modelApprovalRate = approvalRate } = figures;
  const outcomes = outcomesText(figures) ?? immatureText(figures);
  const byModel =
    percent(modelApprovalRate) === percent(approvalRate)
      ? ''
      : `; the model approves ${percent(modelApprovalRate)}`;
  return `${month.slice(0, 7)}: ${plainCount(applications, 'application')}, ${percent(approvalRate)} approved, ${psiText(figures)}; ${outcomes}${byModel}${figures.unfinished ? '; the month is unfinished' : ''}`;
};

const shareText = (share: number | null | undefined): string =>
  typeof share === 'number' ? percent(share) : 'unknown';

/** Says which rows a month's figures use, since those that the version was trained on cannot measure it. */
const sampleLines = ({ applications, rows, real, contractsBad }: MonthFigures): string[] => {
  if (!rows) return [];

  const lines: string[] = [];
  if (rows.applications !== applications) {
    lines.push(`  weighted, from ${plainCount(rows.applications, 'row')}`);
  }
  if (!real) return lines;

  lines.push(
    `  precision ${shareText(real.precision)}, recall ${shareText(real.recall)}; these, AUC and defaults use ${plainCount(rows.heldOut, 'loan')} outside the training data`,
  );
  if (rows.heldOut < rows.contracts) {
    lines.push(`  of all ${rows.contracts} loans, ${shareText(contractsBad?.real)} defaulted`);
  }
  return lines;
};

const poolingText = ({ pooledSince }: Pick<Drift, 'pooledSince'>): string =>
  pooledSince
    ? `; months pooled since ${pooledSince.slice(0, 7)}, as the newest has under ${enoughApplications} applications`
    : '';

type Shift = Omit<Drift, 'unknown'>;

const mostShifted = (drift: readonly Shift[]): Shift[] =>
  drift.toSorted((one, other) => other.psi - one.psi).slice(0, 1);

export const driftLines = (drift: readonly Shift[]): string[] =>
  mostShifted(drift).map(
    (each) =>
      `  most shifted of ${plainCount(drift.length, 'variable')}: ${each.variable}, ${psiText(each)}${poolingText(each)}`,
  );

const ruleLines = (rules: RuleFigures = []): string[] =>
  rules.map(
    ({ rule, action, applies, missing }) =>
      `  rule ${rule} ${action}s ${percent(applies)}; ${percent(missing)} lack its field`,
  );

/** The newest months, the newest ones with outcomes, which may be a year older, and those that await late contracts. */
const lakeLines = ({ figures, drift, knockOuts }: Report): string[] => {
  if (figures.length === 0) return ['lake: no dated applications, and no rows loaded since training'];

  const shown = [...figures.filter(({ real }) => real).slice(-newestMonths), ...figures.slice(-newestMonths)];
  const months = figures
    .filter((each) => shown.includes(each) || each.maturedPart)
    .flatMap((each) => [monthText(each), ...sampleLines(each)]);

  const [shifted] = mostShifted(drift);
  const pooled = figures.filter(({ month }) => shifted?.pooledSince && month >= shifted.pooledSince);
  const pooling =
    pooled.length > 0 ? [`  those months have ${plainCount(applicationsOf(pooled), 'application')}`] : [];
  return [...months, ...driftLines(drift), ...pooling, ...ruleLines(knockOuts)];
};

const liveLines = (recent: Live['recent'] | undefined): string[] => {
  if (!recent) return ['live: no recent decisions'];

  const { decisions, days, approvalRate, expectedApprovalRate: expected, referralRate, drift } = recent;
  const count = `live: ${plainCount(decisions, 'decision')} in ${plainCount(days, 'day')}`;
  if (decisions < minDecisions) return [`${count}, too few to measure (${minDecisions} are needed)`];

  const approved = `${percent(approvalRate)} approved${expected === null ? '' : ` (predicted ${percent(expected)})`}`;
  return [
    `${count}, ${approved}, ${percent(referralRate)} referred, ${psiText(recent)}`,
    ...driftLines(drift),
    ...ruleLines(recent.knockOuts),
  ];
};

export const tooLittleMeasured = 'too little to measure, so neither drift nor performance was checked';

const summaryOf = (report: Report): string => {
  const { alerts, measured } = report;
  if (alerts.length > 0) return `${plainCount(alerts.length, 'alert')}`;
  if (!measured) return nothingMeasured;
  return hasTooLittleData(report) ? tooLittleMeasured : 'no alerts';
};

/** Formats a monitoring run: its alerts, then the figures behind them. */
export const monitoringText = (
  model: string,
  { number, report, retrain, retraining }: MonitoringResult & Retraining,
): string => {
  const lines = [
    ...report.alerts.map(({ severity, month, words }) => `${severity} ${month}: ${words}`),
    ...(retrain === null ? [] : [`a new version should be trained: ${retrain}`]),
    `retraining: ${retraining}`,
    ...(report.measured ? [...lakeLines(report), ...liveLines(report.live?.recent)] : []),
  ];
  return [`${model}, version ${number}, as of ${report.asOf}: ${summaryOf(report)}`, ...lines].join('\n  ');
};
