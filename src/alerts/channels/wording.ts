import { timeInBrazil } from '../../shared/brazil-time.ts';
import { systemNames } from '../../shared/wording/history.ts';
import type { Alert, Severity } from '../contract.ts';
import type { Notice } from './channel.ts';

const severityWords: Readonly<Record<Severity, string>> = {
  critical: 'Crítico',
  warning: 'Aviso',
  info: 'Informação',
};

/** An alert's summary, in which a partner has the name that the portal gives it. */
export const summaryOf = ({
  name,
  annotations,
  labels,
}: Pick<Alert, 'name' | 'annotations' | 'labels'>): string => {
  const summary = annotations['summary']?.trim() || name;
  const { partner = '' } = labels;

  return Object.hasOwn(systemNames, partner)
    ? summary.replace(`parceiro ${partner}`, `parceiro de ${systemNames[partner]}`)
    : summary;
};

/**
 * Formats a title such as `[Crítico] O sistema de poderes não responde`, with a count of any further alerts.
 * Only the summary is shortened to fit `maxLength`.
 */
export const headline = ({ begun, ended, reason }: Notice, maxLength = Number.POSITIVE_INFINITY): string => {
  const [first, ...more] = begun.length > 0 ? begun : ended;
  if (!first) return 'Alerta';
  const state = begun.length > 0 ? severityWords[first.severity] : 'Resolvido';
  const others = more.length > 0 ? ` e mais ${more.length}` : '';
  const late = reason === 'escalated' || reason === 'again' ? ' (ninguém assumiu ainda)' : '';
  const titled = (summary: string): string => `[${state}] ${summary}${others}${late}`;

  const summary = summaryOf(first);
  const room = maxLength - titled('').length;
  return titled(summary.length <= room ? summary : `${summary.slice(0, room - 1).toWellFormed()}…`);
};

const maxParagraphs = 20;

/** Formats one paragraph per alert, with firing alerts before resolved ones. */
export const paragraphs = ({ begun, ended }: Notice): string[] => {
  const all = [
    ...begun.map((alert) =>
      [
        `${severityWords[alert.severity]}: ${summaryOf(alert)}`,
        ...(alert.annotations['description'] ? [alert.annotations['description']] : []),
        `Desde ${timeInBrazil(alert.since)}. O que fazer: ${alert.annotations['runbook'] ?? 'docs/operations/monitoring.md'}`,
      ].join('\n'),
    ),
    ...ended.map((alert) => `Resolvido: ${summaryOf(alert)}`),
  ];
  return all.length > maxParagraphs
    ? [...all.slice(0, maxParagraphs), `E mais ${all.length - maxParagraphs}.`]
    : all;
};
