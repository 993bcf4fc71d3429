import type { ReportKindName } from '../../shared/wording/report-kinds.ts';
import type { OrderRow } from '../items/row-codec.ts';

/** The elements of a JSON column as reports count them: anything but a list or null is one. */
const elementsOf = (value: unknown): unknown[] =>
  Array.isArray(value) ? value : value === null ? [] : [value];

const listIn = (json: string | null): unknown[] => elementsOf(JSON.parse(json ?? 'null'));

const participantsIn = (row: OrderRow): number => row.cliente_participante_id?.length ?? 0;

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
  'participant-orders': (row) => Math.min(1, participantsIn(row)),
  'order-participants': participantsIn,
  'order-rules': (row) => listIn(row.regras_ordem).length,
  'order-notifications': (row) => listIn(row.notificacoes_ordem).length,
  'order-events': (row) => listIn(row.logs_eventos_ordem).length,
  'participant-metadata': participantsIn,
  'participant-events': (row) => listIn(row.logs_eventos_participante).flatMap(elementsOf).length,
};

/** Returns an order's row count in each report kind, summed over its participants. */
export const reportRowsOf = (row: OrderRow): Record<string, number> =>
  Object.fromEntries(Object.entries(counters).map(([kind, count]) => [kind, count(row)]));

/** Finds the report kinds in which none of the orders that it is given has a row. */
export const openEmptyKinds = () => {
  const empty = new Map(Object.entries(counters));
  let isUsed = false;
  return {
    add: (row: OrderRow): void => {
      isUsed = true;
      for (const [kind, count] of empty) if (count(row) > 0) empty.delete(kind);
    },
    kinds: (): string[] => (isUsed ? [...empty.keys()] : []),
  };
};
