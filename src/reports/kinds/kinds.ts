import type { z } from 'zod';
import type { ReportKindName } from '../../shared/wording/report-kinds.ts';
import type { reportKindsSchema } from '../view-schema.ts';
import { clientOverview } from './client-overview.ts';
import { clientRole, role } from './client-role.ts';
import {
  area,
  company,
  contract,
  created,
  jsonDocument,
  orderColumns,
  orderHead,
  orderId,
  participant,
  participantName,
  participants,
  position,
  status,
  withoutMappingRecord,
} from './columns.ts';
import { eachElement, eachParticipant, eachParticipantEvent, participantEntry } from './elements.ts';
import type { ParameterName, ParameterNeed, ReportKind, ReportParameters } from './kind.ts';
import {
  amount,
  anySigningState,
  outcome,
  reason,
  signedBy,
  signers,
  signingState,
  stateColumns,
} from './outcome.ts';
import { ordersOverview } from './overview.ts';
import { parameterRules } from './parameters.ts';
import { orderTrends } from './trends.ts';

/** All report kinds, in display order. */
const definitions: Record<ReportKindName, Omit<ReportKind, 'name'>> = {
  'client-orders': {
    title: 'Ordens do cliente',
    about:
      'Contract, amount, outcome, reason and signers of the orders that a client requested or takes part in.',
    audience: 'client',
    parameters: { clientId: 'required' },
    columns: [
      orderId,
      created,
      status,
      participants,
      area,
      contract,
      amount,
      outcome,
      reason,
      signers,
      ...stateColumns,
      signedBy,
    ],
    details: [company, role],
  },
  'area-orders': {
    title: 'Ordens da área',
    about: 'Orders of an area.',
    audience: 'area',
    parameters: { areaId: 'required' },
    columns: orderColumns,
    details: [amount, company],
  },
  'contract-orders': {
    title: 'Ordens do contrato',
    about: "Orders of one of the consumer's contracts.",
    audience: 'area',
    parameters: { contractId: 'required', areaId: 'optional' },
    columns: orderColumns,
    details: [amount, company],
  },
  'requester-orders': {
    title: 'Ordens do cliente requisitante',
    about: 'Orders that a client requested.',
    audience: 'area',
    parameters: { requesterId: 'required', areaId: 'optional' },
    columns: orderColumns,
    details: [amount, company],
  },
  'participant-orders': {
    title: 'Ordens do cliente participante',
    about: 'Orders that a client takes part in.',
    audience: 'area',
    parameters: { participantId: 'required', areaId: 'optional' },
    columns: [
      ...orderColumns.map((column) => (column === signingState ? anySigningState : column)),
      signedBy,
    ],
    details: [amount, company],
  },
  'order-participants': {
    title: 'Participantes da ordem',
    about: 'Participants of an order and their roles.',
    audience: 'area',
    parameters: { orderId: 'required' },
    each: eachParticipant,
    columns: [
      ...orderHead,
      position,
      participant,
      {
        name: 'papel',
        title: 'Papel',
        type: 'text',
        // The archive table has no column for a participant's role, so the role is stored in the
        // participant's metadata under `_atributos`.
        sql: `json_extract_string(${participantEntry('metadados_participante')}, '/_atributos/papel')`,
      },
    ],
    details: [participantName],
  },
  'order-rules': {
    title: 'Regras das ordens',
    about: 'Signing rules of an order, or of the orders of an area; one row for each rule.',
    audience: 'area',
    parameters: { orderId: 'one-of', areaId: 'one-of' },
    each: eachElement('regras_ordem'),
    columns: [...orderHead, position, jsonDocument('regra', 'Regra')],
  },
  'order-metadata': {
    title: 'Metadados das ordens',
    about: 'Metadata of an order, or of the orders of an area; one row for each order.',
    audience: 'area',
    parameters: { orderId: 'one-of', areaId: 'one-of' },
    columns: [
      ...orderHead,
      jsonDocument('metadados', 'Metadados', withoutMappingRecord('o.metadados_ordem')),
    ],
  },
  'order-notifications': {
    title: 'Notificações das ordens',
    about: 'Notifications of an order, or of the orders of an area; one row for each notification.',
    audience: 'area',
    parameters: { orderId: 'one-of', areaId: 'one-of' },
    each: eachElement('notificacoes_ordem'),
    columns: [...orderHead, position, jsonDocument('notificacao', 'Notificação')],
  },
  'order-events': {
    title: 'Eventos da ordem',
    about: 'Event log of an order; one row for each event.',
    audience: 'area',
    parameters: { orderId: 'required' },
    each: eachElement('logs_eventos_ordem'),
    columns: [...orderHead, position, jsonDocument('evento', 'Evento')],
  },
  'participant-metadata': {
    title: 'Metadados do participante',
    about: 'Metadata of a participant in their orders, or in one; one row per participation.',
    audience: 'area',
    parameters: { participantId: 'required', orderId: 'optional', areaId: 'optional' },
    each: eachParticipant,
    columns: [
      ...orderHead,
      position,
      participant,
      jsonDocument(
        'metadados',
        'Metadados',
        withoutMappingRecord(participantEntry('metadados_participante')),
      ),
    ],
  },
  'participant-events': {
    title: 'Eventos do participante',
    about: 'Event logs of a participant in their orders, or in one; one row for each event.',
    audience: 'area',
    parameters: { participantId: 'required', orderId: 'optional', areaId: 'optional' },
    each: eachParticipantEvent,
    columns: [
      ...orderHead,
      position,
      participant,
      { name: 'evento_n', title: 'Nº do evento', type: 'integer', sql: 'e.evento' },
      jsonDocument('evento', 'Evento'),
    ],
  },
  'order-trends': orderTrends,
  'orders-overview': ordersOverview,
  'client-overview': clientOverview,
};

export const kinds: readonly ReportKind[] = Object.entries(definitions).map(([name, kind]) => ({
  name,
  ...kind,
  parameters: { ...kind.parameters, ...(kind.details && { details: 'optional' }) },
}));

export const findKind = (name: string): ReportKind | undefined => kinds.find((kind) => kind.name === name);

/** Returns a request's kind of report, with the columns that its parameters ask for. */
export const requestedKind = (request: {
  kind: string;
  parameters: ReportParameters;
  from?: string | undefined;
  format?: string;
}): ReportKind | undefined => {
  const kind = findKind(request.kind);
  if (!kind) return undefined;

  const columns = kind.columnsFor?.(request) ?? kind.columns;
  const { details, clientId } = request.parameters;
  const isForPeople = request.format === 'xlsx' || (request.format === 'pdf' && kind.audience === 'client');
  const all = [...columns, ...(details === 'true' || isForPeople ? (kind.details ?? []) : [])];

  return {
    ...kind,
    columns: all.map((column) => (column === role && clientId ? clientRole([clientId]) : column)),
  };
};

/**
 * Returns the parameters that a report kind accepts, or only those marked as `need` (`required`, `one-of` or
 * `optional`).
 */
export const parametersOf = ({ parameters }: ReportKind, need?: ParameterNeed): ParameterName[] =>
  (Object.keys(parameters) as ParameterName[]).filter(
    (name) => need === undefined || parameters[name] === need,
  );

const describeParameter = (kind: ReportKind, name: ParameterName): string => {
  const { about } = parameterRules[name];
  if (kind.parameters[name] !== 'one-of') return about;

  return `${about} One of ${parametersOf(kind, 'one-of').join(', ')} is required.`;
};

/** Descriptions of the report kinds, for the API and the CLI help. */
export const reportKinds: z.output<typeof reportKindsSchema>['items'] = kinds.map((kind) => ({
  name: kind.name,
  title: kind.title,
  about: kind.about,
  audience: kind.audience,
  includesCurrent: true,
  columns: kind.columns.map(({ name, title, type }) => ({ name, title, type })),
  parameters: parametersOf(kind).map((name) => ({
    name,
    required: kind.parameters[name] === 'required',
    about: describeParameter(kind, name),
  })),
}));
