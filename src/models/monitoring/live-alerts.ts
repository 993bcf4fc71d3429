import { formatInteger, percent } from '../wording.ts';
import { driftAlert, psiAlert } from './alerts.ts';
import type { Live, ModelAlert } from './report.ts';

/** The minimum number of recent credit decisions needed to judge whether their distribution has drifted. */
export const minDecisions = 30;

/** Days without a decision before an alert fires. Three, so that a weekend does not trigger it. */
const minSilentDays = 3;

const approvalAlert = (month: string, recent: NonNullable<Live['recent']>): ModelAlert[] => {
  const { approvalRate, expectedApprovalRate: expected, decisions } = recent;
  if (expected === null) return [];
  const gap = Math.abs(approvalRate - expected);
  if (gap <= Math.max(0.1, 3 * Math.sqrt((expected * (1 - expected)) / decisions))) return [];
  const words = `Aprovação de ${percent(approvalRate)}, esperada ${percent(expected)}`;
  return [
    {
      name: 'approval_rate',
      severity: gap > 0.25 ? 'critical' : 'warning',
      month,
      subject: 'aprovacao',
      words,
    },
  ];
};

const volumeAlert = (
  month: string,
  { silentDays, dailyBeforeLast, lastWeek, usualWeek }: Live['volume'],
): ModelAlert[] => {
  const alert = { name: 'volume', month, subject: 'decisoes' } as const;
  if (silentDays >= minSilentDays && silentDays * dailyBeforeLast >= 10)
    return [{ ...alert, severity: 'critical', words: `Nenhum pedido há ${Math.floor(silentDays)} dias` }];
  if (
    usualWeek === null ||
    Math.abs(lastWeek - usualWeek) <= 4 * Math.sqrt(Math.max(usualWeek, minDecisions))
  )
    return [];
  if (lastWeek > usualWeek / 2 && lastWeek < usualWeek * 2) return [];
  return [
    {
      ...alert,
      severity: 'warning',
      words: `${formatInteger(lastWeek)} pedidos em sete dias; o usual é ${formatInteger(usualWeek)}`,
    },
  ];
};

/**
 * Returns the alerts on live decisions, those made over HTTP. `month` is the first day of the measured month.
 */
export const liveAlerts = (
  month: string,
  { recent, volume }: Live,
  open: readonly ModelAlert[] = [],
): ModelAlert[] =>
  [
    ...volumeAlert(month, volume),
    ...(recent === null || recent.decisions < minDecisions
      ? []
      : [
          ...approvalAlert(month, recent),
          ...psiAlert(month, 'pontuacao', 'Pontuação', recent),
          ...recent.drift.flatMap((each) => driftAlert(month, each, open)),
        ]),
  ].map((alert) => ({ ...alert, source: 'decisions', words: `Decisões ao vivo: ${alert.words}` }));
