import type { z } from 'zod';
import { byArea, type Db } from '../../platform/postgres/pool.ts';
import { minIdAt } from '../../shared/ids.ts';
import { type StateFilter, stateConditions } from '../store/filters.ts';
import type { countsSchema } from './desk-schema.ts';
import { findCommon, findCompanies, matchingOrdersSql, readSearchTerms } from './search.ts';
import { type OrderSummary, type SummaryRow, summaryColumns, summaryOf } from './summary.ts';

export type OrderFilter = StateFilter & {
  /** The areas to include, or null for all. */
  areas: readonly string[] | null;
  contractId?: string | undefined;
  updatedSince?: Date | undefined;
  platform?: string | undefined;
  signatureMethod?: string | undefined;
  power?: string | undefined;
  minAmountCents?: number | undefined;
  maxAmountCents?: number | undefined;
  /** The user or client that created the order: the subject claim of its access token. */
  createdBy?: string | undefined;
  /** CNPJ or CPF of the requester. */
  requester?: string | undefined;
  /** Free search text: a name, CNPJ or CPF, a part of a contract id, or an order key. */
  text?: string | undefined;
  from?: Date | undefined;
  to?: Date | undefined;
  /** Pagination cursor: the last order key of the previous page. */
  after?: string | undefined;
  limit: number;
};

/** Collects a statement's parameters. `add` returns the positional placeholder of the value. */
type Values = { readonly all: unknown[]; readonly add: (value: unknown) => string };

const newValues = (first: readonly unknown[]): Values => {
  const all = [...first];
  return { all, add: (value) => `$${all.push(value)}` };
};

/**
 * Builds the WHERE conditions for the filters that are set. Unset filters are left out, because PostgreSQL
 * uses a partial index (such as the one for waiting orders) only if its condition appears in the statement.
 */
const conditionsOf = (filter: OrderFilter, { add }: Values): string => {
  const equal = {
    contrato_id: filter.contractId,
    plataforma_id: filter.platform,
    meio_assinatura_id: filter.signatureMethod,
    poder: filter.power,
    criado_por: filter.createdBy,
    requisitante_id: filter.requester,
  };
  return [
    `envelope_id >= ${add(filter.from ? minIdAt('ord', filter.from) : '')}`,
    `envelope_id < ${add(earliest(filter.after, filter.to ? minIdAt('ord', filter.to) : undefined))}`,
    ...Object.entries(equal).flatMap(([column, value]) =>
      value === undefined ? [] : [`${column} = ${add(value)}`],
    ),
    ...stateConditions(filter, add),
    ...(filter.updatedSince ? [`data_atualizacao >= ${add(filter.updatedSince)}`] : []),
    ...(filter.minAmountCents === undefined ? [] : [`valor_centavos >= ${add(filter.minAmountCents)}`]),
    ...(filter.maxAmountCents === undefined ? [] : [`valor_centavos <= ${add(filter.maxAmountCents)}`]),
  ].join(' AND ');
};

const earliest = (one: string | undefined, other: string | undefined): string => {
  const keys = [one, other].filter((key) => key !== undefined).sort();
  // An upper bound for all keys: `~` sorts after every digit and letter.
  return keys[0] ?? 'ord_~';
};

/**
 * Returns a page of orders, newest first. Keys sort by creation time, so pagination is stable: orders created
 * meanwhile sort before the first page and shift nothing.
 */
export const listOrders = async (
  db: Db,
  filter: OrderFilter,
): Promise<{ orders: OrderSummary[]; next: string | null }> => {
  const { areas, limit, text } = filter;
  // `byArea` expects one parameter per area, starting at $1. A text search passes the areas as one array
  // instead.
  const values = newValues(text === undefined ? (areas ?? []) : []);
  const conditions = conditionsOf(filter, values);
  const most = values.add(limit + 1);
  const found =
    text === undefined
      ? byArea(
          areas,
          1,
          (inArea) =>
            `SELECT envelope_id FROM order_states WHERE ${inArea} AND ${conditions} ORDER BY envelope_id DESC LIMIT ${most}`,
        )
      : await searchIn(db, text, { areas, conditions, most, add: values.add });
  const { rows } = await db.query<SummaryRow>(
    // Strip the large request fields that summaries do not need: 200 full requests can reach 25 MiB.
    `SELECT ${summaryColumns}, e.pedido - '{metadata,representatives,signing}'::text[] AS pedido
     FROM order_states e WHERE envelope_id = ANY (ARRAY(SELECT envelope_id FROM (${found}) k ORDER BY 1 DESC LIMIT ${most}))
     ORDER BY envelope_id DESC`,
    values.all,
  );
  const page = rows.slice(0, limit);
  const last = page.at(-1);
  return { orders: page.map(summaryOf), next: rows.length > limit && last ? last.envelope_id : null };
};

const searchIn = async (
  db: Db,
  text: string,
  {
    areas,
    conditions,
    most,
    add,
  }: { areas: readonly string[] | null; conditions: string; most: string } & Pick<Values, 'add'>,
): Promise<string> => {
  const terms = readSearchTerms(text);
  const narrowed = { conditions, areas: areas === null ? null : add(areas) };
  const [companies, common] = await Promise.all([findCompanies(db, terms), findCommon(db, terms)]);
  return matchingOrdersSql(terms, { companies, common }, narrowed, { most, add });
};

/** Maximum value of an order count. A larger exact number would be of no use to a user. */
export const maxCount = 10_000;

export type OrderCounts = z.output<typeof countsSchema>;

/**
 * Counts the orders in each of the portal's standard views. `today` counts those created since `todaySince`.
 */
export const countOrders = async (
  db: Db,
  { areas, todaySince }: { areas: readonly string[] | null; todaySince: Date },
): Promise<OrderCounts> => {
  const filters = {
    waitingPartner: { waiting: 'waiting_partner' },
    needsReview: { waiting: 'needs_review' },
    noQuorumToday: { verdict: 'no_quorum', from: todaySince },
    today: { from: todaySince },
  } as const satisfies Record<string, Partial<OrderFilter>>;
  const values = newValues(areas ?? []);
  const counts = Object.entries(filters).map(([name, filter]) => {
    const conditions = conditionsOf({ ...filter, areas, limit: 0 }, values);
    const found = byArea(
      areas,
      1,
      (inArea) => `SELECT FROM order_states WHERE ${inArea} AND ${conditions} LIMIT ${maxCount}`,
    );
    return `(SELECT least(count(*), ${maxCount})::int FROM (${found}) e) AS "${name}"`;
  });
  const { rows } = await db.query<Record<keyof typeof filters, number>>(
    `SELECT ${counts.join(', ')}`,
    values.all,
  );
  const { waitingPartner = 0, needsReview = 0, noQuorumToday = 0, today = 0 } = rows[0] ?? {};
  return {
    waitingPartner,
    needsReview,
    noQuorumToday,
    today,
    most: maxCount,
    todaySince: todaySince.toISOString(),
  };
};
