import type { ReportKindName } from '../../shared/wording/report-kinds.ts';
import type { OrderRow } from '../items/row-codec.ts';

/** Returns a JSON value's elements as reports count them: null has none, and any other non-list value is one. */
const toList = (value: unknown): unknown[] => {
  if (value === null) return [];
  return Array.isArray(value) ? value : [value];
};

const parseList = (json: string | null): unknown[] => toList(JSON.parse(json ?? 'null'));

const countParticipants = (row: OrderRow): number => row.cliente_participante_id?.length ?? 0;

/** How many rows an order has in each report kind. */
const counters: Readonly<Record<ReportKindName, (row: OrderRow) => number>> = {
  'orders-overview': () => 1,
  'client-overview': () => 1,
  'client-orders': () => 1,
  'area-orders': () => 1,
  'requester-orders': () => 1,
  'order-metadata': () => 1,
  'order-trends': () => 1,
  'contract-orders': (row) => (row.contrato_id === null ? 0 : 1),
  'participant-orders': (row) => Math.min(1, countParticipants(row)),
  'order-participants': countParticipants,
  'order-rules': (row) => parseList(row.regras_ordem).length,
  'order-notifications': (row) => parseList(row.notificacoes_ordem).length,
  'order-events': (row) => parseList(row.logs_eventos_ordem).length,
  'participant-metadata': countParticipants,
  'participant-events': (row) => parseList(row.logs_eventos_participante).flatMap(toList).length,
};

/** Returns an order's row count in each report kind, summed over its participants. */
export const reportRowsOf = (row: OrderRow): Record<string, number> =>
  Object.fromEntries(Object.entries(counters).map(([kind, count]) => [kind, count(row)]));

/** Tracks the report kinds in which none of the orders passed to `add` has a row. */
export const openEmptyKinds = () => {
  const empty = new Map(Object.entries(counters));
  let isUsed = false;

  return {
    add: (row: OrderRow): void => {
      isUsed = true;
      for (const [kind, count] of empty) {
        if (count(row) > 0) empty.delete(kind);
      }
    },
    kinds: (): string[] => (isUsed ? [...empty.keys()] : []),
  };
};
