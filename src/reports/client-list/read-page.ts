import type { DuckDBConnection } from '@duckdb/node-api';
import { allRows, quoteText } from '../../platform/duckdb/session.ts';
import { sumOf } from '../../shared/sum.ts';
import {
  awaitsSignatureSql,
  clientOverview,
  notSignedBy,
  stateInWords,
  stateSql,
} from '../kinds/client-overview.ts';
import { borrower, clientRole, roleWords } from '../kinds/client-role.ts';
import { contract, created, orderId, participantNames } from '../kinds/columns.ts';
import type { ReportKind } from '../kinds/kind.ts';
import { amount, signedBy } from '../kinds/outcome.ts';
import type { ClientList, ClientOrder } from './schema.ts';

/**
 * The sort key, also used as the cursor. Sorted descending, orders awaiting a signature come first, then the newest.
 */
const sortKeySql = `concat(CAST(${awaitsSignatureSql} AS INTEGER), strftime(o.data_criacao AT TIME ZONE 'UTC', '%Y%m%d%H%M%S%f'), md5(o.ordem_id))`;

export const isSortKey = (text: string): boolean => /^[01]\d{20}[0-9a-f]{32}$/.test(text);

export const listedKindName = 'client-overview';

/** The report definition whose columns `readPage` reads, for a list of these customers' orders. */
export const listedKind = (clients: readonly string[]): ReportKind => ({
  ...clientOverview,
  name: listedKindName,
  columns: [
    orderId,
    contract,
    created,
    amount,
    stateInWords,
    participantNames,
    signedBy,
    notSignedBy,
    borrower,
    clientRole(clients),
    { name: 'estado', title: 'Estado', type: 'text', sql: stateSql },
    { name: 'sort_key', title: 'Posição', type: 'text', sql: sortKeySql, isKey: true },
  ],
});

const roleSql = `CASE papel_cliente ${Object.entries(roleWords)
  .map(([name, words]) => `WHEN '${words}' THEN '${name}'`)
  .join(' ')} END`;

const awaits = `starts_with(sort_key, '1')`;

const itemSql = `json_object('orderId', ordem_id, 'contractId', contrato_id,
  'createdAt', strftime(data_criacao AT TIME ZONE 'UTC', '%Y-%m-%dT%H:%M:%S.%gZ'), 'amountCents', valor_centavos,
  'role', ${roleSql}, 'borrower', empresa,
  'state', estado, 'stateText', situacao, 'awaitsSignature', ${awaits},
  'participants', coalesce(participantes, []), 'signedBy', assinaram, 'notSignedBy', nao_assinaram)`;

/** Reads one page of the view `report_rows`, and totals the orders of all pages. */
export const readPage = async (
  connection: DuckDBConnection,
  { after, limit, contract }: { after: string | undefined; limit: number; contract: string | undefined },
): Promise<Pick<ClientList, 'items' | 'total' | 'totals' | 'awaiting' | 'next'>> => {
  const matches = contract ? `contains(lower(contrato_id), lower(${quoteText(contract)}))` : 'true';

  const byRole = await allRows(
    connection,
    `SELECT ${roleSql} AS role, count(*) AS orders, count(*) FILTER (${awaits}) AS awaiting, sum(valor_centavos) AS cents,
       sum(valor_centavos) FILTER (estado IN ('signed', 'concluida')) AS signed_cents
     FROM report_rows WHERE ${matches} GROUP BY 1`,
  );
  const totalOf = (role: keyof typeof roleWords) => {
    const found = byRole.find((row) => row.role === role);
    return {
      orders: Number(found?.orders ?? 0),
      amountCents: Number(found?.cents ?? 0),
      signedCents: Number(found?.signed_cents ?? 0),
    };
  };
  const rows = await allRows(
    connection,
    `SELECT sort_key, CAST(${itemSql} AS VARCHAR) AS item FROM report_rows
     WHERE ${matches} AND ${after === undefined ? 'true' : `sort_key < ${quoteText(after)}`}
     ORDER BY sort_key DESC LIMIT ${limit + 1}`,
  );

  const page = rows.slice(0, limit);
  return {
    items: page.map(({ item }) => JSON.parse(String(item)) as ClientOrder),
    total: sumOf(byRole, ({ orders }) => Number(orders)),
    totals: { borrower: totalOf('borrower'), guarantor: totalOf('guarantor') },
    awaiting: sumOf(byRole, ({ awaiting }) => Number(awaiting)),
    next: rows.length > limit ? String(page.at(-1)?.sort_key) : null,
  };
};
