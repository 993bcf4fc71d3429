import type { DuckDBConnection } from '@duckdb/node-api';
import { allRows, quoteText } from '../../platform/duckdb/session.ts';
import {
  awaitsSignatureSql,
  clientOverview,
  notSignedBy,
  stateInWords,
  stateSql,
} from '../kinds/client-overview.ts';
import { contract, created, orderId, participantNames } from '../kinds/columns.ts';
import type { ReportKind } from '../kinds/kind.ts';
import { amount, signedBy } from '../kinds/outcome.ts';
import type { ClientList, ClientOrder } from './schema.ts';

/**
 * The sort key, also used as the cursor. Sorted descending, orders awaiting a signature come first, then the newest.
 */
const sortKeySql = `concat(CAST(${awaitsSignatureSql} AS INTEGER), strftime(o.data_criacao AT TIME ZONE 'UTC', '%Y%m%d%H%M%S%f'), md5(o.ordem_id))`;

export const isSortKey = (text: string): boolean => /^[01]\d{20}[0-9a-f]{32}$/.test(text);

/** The report definition whose columns `readPage` reads. */
export const listedKind: ReportKind = {
  ...clientOverview,
  name: 'client-overview',
  columns: [
    orderId,
    contract,
    created,
    amount,
    stateInWords,
    participantNames,
    signedBy,
    notSignedBy,
    { name: 'estado', title: 'Estado', type: 'text', sql: stateSql },
    { name: 'sort_key', title: 'Posição', type: 'text', sql: sortKeySql, isKey: true },
  ],
};

const awaits = `starts_with(sort_key, '1')`;

const itemSql = `json_object('orderId', ordem_id, 'contractId', contrato_id,
  'createdAt', strftime(data_criacao AT TIME ZONE 'UTC', '%Y-%m-%dT%H:%M:%S.%gZ'), 'amountCents', valor_centavos,
  'state', estado, 'stateText', situacao, 'awaitsSignature', ${awaits},
  'participants', coalesce(participantes, []), 'signedBy', assinaram, 'notSignedBy', nao_assinaram)`;

/** Reads one page of the view `report_rows`, and counts the orders of all pages. */
export const readPage = async (
  connection: DuckDBConnection,
  { after, limit, contract }: { after: string | undefined; limit: number; contract: string | undefined },
): Promise<Pick<ClientList, 'items' | 'total' | 'awaiting' | 'next'>> => {
  const matches = contract ? `contains(lower(contrato_id), lower(${quoteText(contract)}))` : 'true';

  const [counts] = await allRows(
    connection,
    `SELECT count(*) AS total, count(*) FILTER (${awaits}) AS awaiting FROM report_rows WHERE ${matches}`,
  );
  const rows = await allRows(
    connection,
    `SELECT sort_key, CAST(${itemSql} AS VARCHAR) AS item FROM report_rows
     WHERE ${matches} AND ${after === undefined ? 'true' : `sort_key < ${quoteText(after)}`}
     ORDER BY sort_key DESC LIMIT ${limit + 1}`,
  );

  const page = rows.slice(0, limit);
  return {
    items: page.map(({ item }) => JSON.parse(String(item)) as ClientOrder),
    total: Number(counts?.total),
    awaiting: Number(counts?.awaiting),
    next: rows.length > limit ? String(page.at(-1)?.sort_key) : null,
  };
};
