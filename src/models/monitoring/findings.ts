// A finding is what an alert of a monitoring run is about. It stays the same from run to run, while its months and
// figures change.

import type { ModelAlert } from './report.ts';

export const isSameFinding = (one: ModelAlert, other: ModelAlert): boolean =>
  one.name === other.name && one.subject === other.subject && one.source === other.source;

/** Where two rules report one finding, keeps the critical alert, or else the first. */
export const oncePerFinding = (alerts: readonly ModelAlert[]): ModelAlert[] =>
  alerts.filter((alert) => {
    const alike = alerts.filter((each) => isSameFinding(each, alert));
    return alert === (alike.find(({ severity }) => severity === 'critical') ?? alike[0]);
  });

const portfolioTitles: Readonly<Record<string, string>> = {
  concedido: 'O valor concedido mudou',
  conversao: 'A conversão mudou',
  resultado: 'O resultado caiu',
};

const titleOf = ({ name, subject, source }: ModelAlert): string => {
  const titles: Record<ModelAlert['name'], string> = {
    auc: 'A AUC caiu',
    default_rate: 'A inadimplência não é a esperada',
    early_defaults: 'A inadimplência dos contratos recentes subiu',
    late_outcomes: 'As inadimplências deixaram de chegar',
    quality: `Há valores ausentes ou novos em ${subject}`,
    drift: 'O perfil dos pedidos mudou',
    volume: 'O volume de propostas mudou',
    approval_rate: 'A taxa de aprovação mudou',
    portfolio: portfolioTitles[subject] ?? subject,
  };
  return source === 'decisions' ? `${titles[name]} nas decisões ao vivo` : titles[name];
};

/**
 * Gives each alert the title by which the alert rules tell findings apart. A critical finding that release 0.9 opened
 * stays without one until it ends, since new labels would page its receivers again.
 */
export const withTitles = (alerts: readonly ModelAlert[], known: readonly ModelAlert[]): ModelAlert[] => {
  const untitled = known.filter(({ severity, title }) => severity === 'critical' && title === undefined);

  return alerts.map((alert) => {
    const wasSentUntitled =
      alert.severity === 'critical' && untitled.some((each) => isSameFinding(each, alert));
    return wasSentUntitled ? alert : { ...alert, title: titleOf(alert) };
  });
};

/** Marks the critical alerts that began as a warning. That warning stays open, or it would be announced as resolved. */
export const withEscalations = (
  alerts: readonly ModelAlert[],
  known: readonly ModelAlert[],
): ModelAlert[] => {
  const warned = known.filter(
    ({ severity, title, escalated }) => escalated || (severity === 'warning' && title !== undefined),
  );

  return alerts.map((alert) => {
    const isEscalated = alert.severity === 'critical' && warned.some((each) => isSameFinding(each, alert));
    return isEscalated ? { ...alert, escalated: true } : alert;
  });
};
