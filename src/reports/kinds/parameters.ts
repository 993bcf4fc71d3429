import type { OrderKey } from '../../archive/archive.ts';
import type { Predicate } from '../../lake/lake.ts';
import { quoteText } from '../../platform/duckdb/session.ts';
import type { ParameterName } from './kind.ts';

/** The conditions that a report parameter puts on an order's row. All of them must hold. */
export type ParameterCondition = {
  /** Conditions on the order's columns, which are also used to skip archive files that cannot match. */
  readonly predicate?: Predicate;
  /** At least one of these clients must be involved in the order. */
  readonly client?: ClientCondition;
  /**
   * Keys in the archive's lookup index; a matching order has one of them. Absent if the index cannot help.
   */
  readonly keys?: readonly OrderKey[];
};

/**
 * A condition that one of the clients in `ids` is a participant of the order or, if `part` is `any`, its
 * requester or a participant.
 */
export type ClientCondition = {
  readonly part: 'participant' | 'any';
  readonly ids: readonly string[];
  /** The same clients as the requester's column spells them. */
  readonly requesterIds: readonly string[];
};

/** Returns the ids under which a column may have a client. */
export type Spell = (id: string, column: 'requester' | 'participant') => readonly string[];

/** Returns a client condition as DuckDB SQL. */
export const clientSql = ({ part, ids, requesterIds }: ClientCondition): string => {
  const listOf = (values: readonly string[]): string => `[${values.map(quoteText).join(', ')}]::VARCHAR[]`;
  const [only, other] = ids;

  // A single id has a fast path, about a third faster.
  const isAmong =
    only !== undefined && other === undefined
      ? `list_contains(cliente_participante_id, ${quoteText(only)})`
      : `list_has_any(cliente_participante_id, ${listOf(ids)})`;
  const takesPart = `coalesce(${isAmong}, false)`;
  const requests =
    requesterIds.length > 0
      ? `cliente_requisitante_id IN (${requesterIds.map(quoteText).join(', ')})`
      : 'false';

  return part === 'participant' ? takesPart : `(${requests} OR ${takesPart})`;
};

const equals = (column: string, value: string): Predicate => [{ column, op: '=', value }];

const oneOf = (column: string, values: readonly string[]): Predicate =>
  values.length === 1 ? equals(column, values[0] ?? '') : [{ column, op: 'in', values }];

type ParameterRule = {
  readonly about: string;
  /** Its name in a PDF's header. */
  readonly title: string;
  readonly condition: (value: string, spell: Spell) => ParameterCondition;
};

/** These filters are applied elsewhere; see `readDeskRows` and `listFilterSql`. */
const ofList = (title: string, about: string): ParameterRule => ({ title, about, condition: () => ({}) });

export const parameterRules: { readonly [Name in ParameterName]: ParameterRule } = {
  areaId: {
    title: 'Área',
    about: 'The area that the orders belong to.',
    condition: (value) => ({ predicate: oneOf('area_id', [...new Set([value, value.toUpperCase()])]) }),
  },
  contractId: {
    title: 'Contrato',
    about: 'The contract that the orders belong to.',
    condition: (value) => ({
      predicate: equals('contrato_id', value),
      keys: [{ kind: 'contrato', value }],
    }),
  },
  clientId: {
    title: 'Cliente',
    about: 'The client who requested the orders or takes part in them.',
    condition: (value, spell) => anyOf([value], spell),
  },
  requesterId: {
    title: 'Requisitante',
    about: 'The client who requested the orders.',
    condition: (value, spell) => ({
      predicate: oneOf('cliente_requisitante_id', spell(value, 'requester')),
      keys: spell(value, 'requester').map((one) => ({ kind: 'requisitante', value: one })),
    }),
  },
  participantId: {
    title: 'Participante',
    about: 'A client who takes part in the orders.',
    condition: (value, spell) => ({
      client: { part: 'participant', ids: spell(value, 'participant'), requesterIds: [] },
      keys: spell(value, 'participant').map((one) => ({ kind: 'participante', value: one })),
    }),
  },
  orderId: {
    title: 'Ordem',
    about: 'The order id.',
    condition: (value) => ({ predicate: equals('ordem_id', value), keys: [{ kind: 'ordem', value }] }),
  },
  source: ofList('Origem', "`desk`: only the desk's orders, as in the portal."),
  q: ofList('Busca', 'A search text, as in `GET /v1/orders`.'),
  state: ofList('Situação', "The order's `state`, such as `on_hold`."),
  signingState: ofList('Situação', "The order's `signingState`, such as `awaiting_signatures`."),
  waiting: ofList('Situação', 'What the order waits for: `waiting_partner` or `needs_review`.'),
  verdict: ofList('Decisão', '`quorum`, `no_quorum` or `undetermined`.'),
  failureReason: ofList('Motivo', "The order's `failureReason`, such as `no_rule`."),
  createdBy: ofList('Criadas por', 'The id of the user or client that placed the order.'),
  minAmountCents: ofList('Valor mínimo', 'The lowest amount, in cents.'),
  maxAmountCents: ofList('Valor máximo', 'The highest amount, in cents.'),
  details: {
    title: 'Detalhes',
    about: '`true`: add the names and amounts that the kind lacks.',
    condition: () => ({}),
  },
  statuses: {
    title: 'Situações',
    about:
      "`archive` (default): desk orders count under the archive's statuses. `decision`: under their `status_ordem`, as in the other reports.",
    condition: () => ({}),
  },
};

/** Returns the condition that one of these clients requested the order or takes part in it. */
export const anyOf = (clients: readonly string[], spell: Spell): ParameterCondition => {
  const ids = [...new Set(clients.flatMap((id) => spell(id, 'participant')))];
  const requesterIds = [...new Set(clients.flatMap((id) => spell(id, 'requester')))];

  return {
    client: { part: 'any', ids, requesterIds },
    keys: [
      ...requesterIds.map((value): OrderKey => ({ kind: 'requisitante', value })),
      ...ids.map((value): OrderKey => ({ kind: 'participante', value })),
    ],
  };
};
