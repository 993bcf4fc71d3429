import type { Report } from '../../../src/client/openapi.ts';
import { quantity } from '../../../src/shared/wording/formats.ts';
import type { ReportKindName } from '../../../src/shared/wording/report-kinds.ts';
import { skippedItemsWords } from '../../../src/shared/wording/skipped-items.ts';
import { count, day, document, instantAfterVerb, instantInWords, time } from '../format.ts';
import type { State } from './order-state.ts';

/**
 * The report kinds, in menu order. `noun` is followed by the subject in a report's title: `Histórico de ord_1`.
 */
export const kindWords: Record<ReportKindName, { title: string; noun: string; about: string }> = {
  'orders-overview': {
    title: 'Lista das ordens',
    noun: 'Lista das ordens',
    about: 'empresa, ato, valor, situação e quem falta',
  },
  'client-overview': {
    title: 'Lista das ordens de um cliente',
    noun: 'Lista das ordens',
    about: 'para ler: valor em reais, situação e nomes',
  },
  'client-orders': {
    title: 'Ordens de um cliente',
    noun: 'Ordens',
    about: 'para sistemas: todos os campos, com códigos',
  },
  'area-orders': { title: 'Ordens de uma área', noun: 'Ordens', about: 'todas, por período' },
  'contract-orders': { title: 'Ordens de um contrato', noun: 'Ordens', about: 'do início ao fim' },
  'requester-orders': {
    title: 'Ordens pedidas por um cliente',
    noun: 'Ordens',
    about: 'só como requisitante',
  },
  'participant-orders': { title: 'Ordens com um participante', noun: 'Ordens', about: 'em qualquer papel' },
  'order-trends': { title: 'Tendências das ordens', noun: 'Tendências', about: 'por mês, área e situação' },
  'order-participants': {
    title: 'Participantes de uma ordem',
    noun: 'Participantes',
    about: 'quem são, e como entram',
  },
  'order-rules': { title: 'Regras de uma ordem', noun: 'Regras', about: 'o que a empresa exigia' },
  'order-events': { title: 'Histórico de uma ordem', noun: 'Histórico', about: 'cada passo, com hora' },
  'order-notifications': { title: 'Avisos de uma ordem', noun: 'Avisos', about: 'quem recebeu o quê' },
  'order-metadata': {
    title: 'Dados enviados com uma ordem',
    noun: 'Dados enviados',
    about: 'o que veio com o pedido',
  },
  'participant-events': {
    title: 'Atividade de um participante',
    noun: 'Atividade',
    about: 'os passos em suas ordens',
  },
  'participant-metadata': {
    title: 'Anotações sobre um participante',
    noun: 'Anotações',
    about: 'o que as áreas registraram',
  },
};

const wordsByKind = new Map(Object.entries(kindWords));

const customerTitles = new Map([
  ['client-overview', 'Suas ordens'],
  ['client-orders', 'Dados das suas ordens'],
  ['requester-orders', 'Ordens que você pediu'],
]);

export const kindTitle = (kind: string, isForCustomer: boolean): string =>
  (isForCustomer ? customerTitles.get(kind) : undefined) ?? wordsByKind.get(kind)?.title ?? kind;

/** Returns a report's title, including its subject: `Ordens de 12.ABC.345/01DE-35`. */
export const reportTitle = (
  {
    request: { kind, parameters, query },
  }: { request: Pick<Report['request'], 'kind' | 'parameters' | 'query'> },
  areaName: (areaId: string) => string,
): string => {
  if (query) return query.name;

  const { areaId, contractId, clientId, requesterId, participantId, orderId } = parameters;
  const client = clientId ?? requesterId ?? participantId;
  const what = orderId ?? contractId ?? (client && clientText(client)) ?? (areaId && areaName(areaId));
  const name = wordsByKind.get(kind)?.noun ?? kind;
  return what ? `${name} de ${what}` : name;
};

const clientText = (id: string): string => (/^(\d{11}|[0-9A-Z]{12}\d{2})$/.test(id) ? document(id) : id);

export const reportFailure: Record<NonNullable<Report['failure']>['reason'], string> = {
  not_allowed: 'Direito retirado',
  too_large: 'Grande demais para este formato',
  time_limit: 'Demorou demais: peça um período menor',
  interrupted: 'Interrompido várias vezes',
  technical: 'Falha nossa, já registrada',
  query_invalid: 'A consulta tem um erro, ou pede o que você não pode ver',
};

export const isRunning = ({ status }: Report): boolean => status === 'queued' || status === 'running';

/** Returns a report's status label. */
export const reportState = ({ status, rows, failure, expiresAt }: Report): State => {
  switch (status) {
    case 'queued':
      return { tone: 'run', word: 'Na fila' };
    case 'running':
      return { tone: 'run', word: 'Em andamento' };
    case 'completed':
      return { tone: 'good', word: `Pronto, ${quantity(rows ?? 0, 'linha', 'linhas')}` };
    case 'failed':
      return { tone: 'bad', word: failure ? reportFailure[failure.reason] : 'Falhou' };
    case 'cancelled':
      return { tone: 'off', word: 'Cancelado' };
    case 'expired':
      return { tone: 'off', word: `Arquivo expirou${expiresAt ? ` ${instantAfterVerb(expiresAt)}` : ''}` };
  }
};

/** Returns a running report's progress from 0 to 1, or null if the total is unknown. */
export const progressOf = ({ progress: { rows, expectedRows } }: Report): number | null =>
  rows === null || !expectedRows ? null : Math.min(1, rows / expectedRows);

export const progressWords = ({ progress: { rows, expectedRows } }: Report): string => {
  if (rows === null) return '';
  return expectedRows ? `${count(rows)} de ${count(expectedRows)} linhas` : `${count(rows)} linhas`;
};

/** Formats the range of order creation dates that a report covers, capped at `until` (the time the report ran). */
const periodWords = ({ from, to }: Pick<Report['request'], 'from' | 'to'>, until: string): string => {
  const isMidnight = (iso: string): boolean => time(iso) === '00:00';
  const start = from && `de ${isMidnight(from) ? day(from) : instantInWords(from)} `;
  const end = to && to < until ? to : until;

  // The end is exclusive, so a period that ends at midnight is shown as ending on the previous day.
  const last =
    end === to && isMidnight(to) ? day(new Date(Date.parse(to) - 1).toISOString()) : instantInWords(end);
  return `${start ?? ''}até ${last}`;
};

const describeSources = (sources: NonNullable<Report['coverage']>['sources']): string => {
  const hasRecent = sources.includes('desk') || sources.includes('operational');
  if (!hasRecent) return 'Só ordens arquivadas: as recentes não estão no arquivo';

  return sources.includes('archive') ? 'Ordens recentes e arquivadas' : 'Só as ordens da lista';
};

/** Describes which orders a report covers, so that users understand why one is empty. */
export const coverageWords = ({ coverage, request }: Pick<Report, 'coverage' | 'request'>): string | null => {
  if (!coverage) return null;
  if (coverage.sources.length === 0) return `Dados do lake de ${instantInWords(coverage.until)}.`;

  const what = describeSources(coverage.sources);
  const omitted = coverage.omitted
    ? ' Faltam as ordens que ainda estão no DynamoDB; a operação pode incluí-las com REPORT_CURRENT_ORDERS.'
    : '';
  const keys = coverage.skipped?.items?.map(({ key }) => key).join(', ');
  const skipped = coverage.skipped
    ? ` ${skippedItemsWords(coverage.skipped.count)}${keys ? `: ${keys}` : ''}.`
    : '';
  return `${what}, criadas ${periodWords(request, coverage.until)}.${omitted}${skipped}`;
};

export const reportFormat: Record<Report['request']['format'], string> = {
  xlsx: 'Excel',
  csv: 'CSV',
  pdf: 'PDF',
  json: 'JSON',
  ndjson: 'JSON por linha',
  parquet: 'Parquet',
};

/** The purpose that the audit trail records when customers read their own orders. */
export const ownOrdersPurpose = 'Consulta às próprias ordens';

export const repeatWords = { day: 'Todo dia', week: 'Toda segunda-feira', month: 'Todo dia 1º' } as const;

/** The period before each report of a schedule. */
export const previousWords = {
  day: 'O dia anterior',
  week: 'A semana anterior',
  month: 'O mês anterior',
} as const;
