import type { Report } from '../../../src/client/openapi.ts';
import { count, counted, document, instantAfterVerb, instantInWords } from '../format.ts';
import type { State } from './order-state.ts';
import { lowerFirst } from './words.ts';

/** The report kinds as the gallery shows them: three groups, with a short name and description per kind. */
export const reportGroups: readonly {
  readonly name: string;
  /**
   * The words appended to a report's short name to form its title, for this group of report kinds. Defaults
   * to "das ordens".
   */
  readonly of?: string;
  readonly kinds: readonly { readonly kind: string; readonly name: string; readonly about: string }[];
}[] = [
  {
    name: 'Ordens',
    kinds: [
      { kind: 'orders-overview', name: 'Lista', about: 'empresa, ato, valor, situação e quem falta' },
      {
        kind: 'client-orders',
        name: 'De um cliente',
        about: 'contrato, valor, resultado, motivo e signatários',
      },
      { kind: 'area-orders', name: 'De uma área', about: 'todas, por período' },
      { kind: 'contract-orders', name: 'De um contrato', about: 'do início ao fim' },
      { kind: 'requester-orders', name: 'Pedidas por um cliente', about: 'só como requisitante' },
      { kind: 'participant-orders', name: 'Com um participante', about: 'em qualquer papel' },
      { kind: 'order-trends', name: 'Tendências', about: 'por mês, área e situação' },
    ],
  },
  {
    name: 'Detalhes de uma ordem',
    of: 'de uma ordem',
    kinds: [
      { kind: 'order-participants', name: 'Participantes', about: 'quem são, e como entram' },
      { kind: 'order-rules', name: 'Regras', about: 'o que a empresa exigia' },
      { kind: 'order-events', name: 'Histórico', about: 'cada passo, com hora' },
      { kind: 'order-notifications', name: 'Avisos', about: 'quem recebeu o quê' },
      { kind: 'order-metadata', name: 'Dados da área', about: 'o que veio com o pedido' },
    ],
  },
  {
    name: 'Detalhes de um participante',
    of: 'de um participante',
    kinds: [
      { kind: 'participant-events', name: 'Histórico', about: 'os passos em suas ordens' },
      { kind: 'participant-metadata', name: 'Dados da área', about: 'o que as áreas anotaram' },
    ],
  },
];

/** Returns a report kind's full title: `Ordens de um cliente`, `Participantes de uma ordem`. */
export const kindTitle = (kind: string): string => {
  for (const { of, kinds } of reportGroups) {
    const found = kinds.find((one) => one.kind === kind);
    if (found)
      return /^(De|Com|Pedidas) /.test(found.name)
        ? `Ordens ${lowerFirst(found.name)}`
        : `${found.name} ${of ?? 'das ordens'}`;
  }
  return kind;
};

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
  const title = kindTitle(kind);
  const name =
    kind === 'orders-overview' ? title : title.replace(/ (de um|de uma|pedidas por um|com um|das) .+$/, '');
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
      return { tone: 'good', word: `Pronto, ${counted(rows ?? 0, 'linha', 'linhas')}` };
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

export const progressWords = ({ progress: { rows, expectedRows } }: Report): string =>
  rows === null
    ? ''
    : expectedRows
      ? `${count(rows)} de ${count(expectedRows)} linhas`
      : `${count(rows)} linhas`;

/** Describes which orders a report covers, so that users understand why one is empty. */
export const coverageWords = ({ coverage }: Pick<Report, 'coverage'>): string | null => {
  if (!coverage) return null;
  if (coverage.sources.length === 0) return `Dados do lake de ${instantInWords(coverage.until)}.`;

  const has = (source: 'desk' | 'operational' | 'archive'): boolean => coverage.sources.includes(source);
  const recent = has('desk') || has('operational');
  const what =
    recent && has('archive')
      ? 'Ordens recentes e arquivadas'
      : recent
        ? 'Só as ordens da lista'
        : 'Só ordens arquivadas: as recentes não estão no arquivo';
  const omitted = coverage.omitted
    ? ' Faltam as ordens que ainda estão no DynamoDB; a operação pode incluí-las com REPORT_CURRENT_ORDERS.'
    : '';
  return `${what}, criadas até ${instantInWords(coverage.until)}.${omitted}`;
};

export const reportFormat: Record<Report['request']['format'], string> = {
  xlsx: 'Excel',
  csv: 'CSV',
  pdf: 'PDF',
  json: 'JSON',
  ndjson: 'JSON por linha',
  parquet: 'Parquet',
};

export const repeatWords = { day: 'Todo dia', week: 'Toda segunda-feira', month: 'Todo dia 1º' } as const;
