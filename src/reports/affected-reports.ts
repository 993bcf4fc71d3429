import type { Pool } from 'pg';
import { archivedOrdersTable } from '../archive/archive.ts';
import { exportedOrderTables } from '../lake/lake.ts';
import { erasedText } from '../platform/privacy/redact.ts';
import { mentionSql } from '../platform/privacy/search.ts';

type ReportedOrder = { readonly orderId: string; readonly areaId: string; readonly createdAt: Date };

/** A SQL condition: the report is on orders, or is the result of a query that read a table of them. */
const hasOrdersSql = `(NOT pedido ? 'query' OR ${[archivedOrdersTable, ...exportedOrderTables]
  .map((table) => `leituras @> '${JSON.stringify([{ table }])}'`)
  .join(' OR ')})`;

/** A SQL condition: the report covers the area and creation time of an order `o` that meets `condition`. */
const coversSql = (condition = 'true'): string => `${hasOrdersSql} AND EXISTS (
  SELECT FROM unnest($1::text[], $2::text[], $3::timestamptz[]) AS o (id, area, criada_em)
  WHERE coalesce(pedido->'parameters'->>'orderId', o.id) = o.id
    AND coalesce(pedido->'parameters'->>'areaId', o.area) = o.area
    AND (visao->'areas' = '"all"' OR visao->'areas' ? o.area)
    AND o.criada_em >= coalesce((pedido->>'from')::timestamptz, '-infinity')
    AND o.criada_em < coalesce((pedido->>'to')::timestamptz, 'infinity') AND ${condition})`;

const columnsOf = (orders: readonly ReportedOrder[]): unknown[] => [
  orders.map(({ orderId }) => orderId),
  orders.map(({ areaId }) => areaId),
  orders.map(({ createdAt }) => createdAt),
];

/**
 * The ids of downloadable reports that may contain one of these orders: those that cover the order's bank
 * department (area) and creation time, unless they are only about another order. Which orders a file contains
 * is not recorded, so a report of another client in the same area is included too: a false positive is better
 * than a missed report.
 */
export const reportsThatMayContain = async (
  db: Pool,
  orders: readonly ReportedOrder[],
): Promise<string[]> => {
  const { rows } = await db.query<{ id: string }>(
    `SELECT relatorio_id AS id FROM relatorios WHERE status_relatorio = 'concluido' AND ${coversSql()} ORDER BY relatorio_id`,
    columnsOf(orders),
  );
  return rows.map(({ id }) => id);
};

/**
 * The ids of the reports, expired ones included, that are about a person or may have contained one of their orders.
 * A report on one client counts only if that is one of the person's companies, or a party to the order. A report on
 * one contract counts only if one of the orders has it.
 */
export const reportsEverOn = async (
  db: Pool,
  {
    cpf,
    companies,
    orders,
    archivedContracts,
  }: {
    cpf: string;
    companies: readonly string[];
    orders: readonly ReportedOrder[];
    archivedContracts: readonly string[];
  },
): Promise<string[]> => {
  const client = `translate(coalesce(pedido->'parameters'->>'clientId', pedido->'parameters'->>'participantId'), './-', '')`;
  const hasOrder = `o.criada_em <= coalesce(terminado_em, now()) AND (${client} IS NULL OR ${client} = ANY ($4)
    OR EXISTS (SELECT FROM partes p WHERE p.envelope_id = o.id COLLATE "C" AND p.documento = ${client}))`;
  const contract = `pedido->'parameters'->>'contractId'`;
  const hasContract = `(${contract} IS NULL OR ${contract} = ANY ($5)
    OR ${contract} IN (SELECT contrato_id FROM envelopes WHERE envelope_id = ANY ($1::text[])))`;

  const { rows } = await db.query<{ id: string }>(
    `SELECT relatorio_id AS id FROM relatorios WHERE ${isAboutSql(cpf)} OR (${coversSql(hasOrder)} AND ${hasContract})`,
    [...columnsOf(orders), companies, archivedContracts],
  );
  return rows.map(({ id }) => id);
};

/** Returns a SQL condition: the report is about the person, or was created with rights to their orders. */
const isAboutSql = (cpf: string): string =>
  `(${['pedido', 'visao'].map((column) => mentionSql(column, { cpf, aliases: [] })).join(' OR ')})`;

/** Returns the ids of downloadable reports that are about a person (CPF). */
export const reportsOnPerson = async (db: Pool, cpf: string): Promise<string[]> => {
  const { rows } = await db.query<{ id: string }>(
    `SELECT relatorio_id AS id FROM relatorios
     WHERE status_relatorio = 'concluido'
       AND ${isAboutSql(cpf)} ORDER BY relatorio_id`,
  );
  return rows.map(({ id }) => id);
};

/** Expires reports early. They can no longer be downloaded, and housekeeping removes their files. */
export const expireReports = async (db: Pool, ids: readonly string[], at: Date): Promise<void> => {
  await db.query(
    `UPDATE relatorios SET expira_em = least(expira_em, $2)
     WHERE relatorio_id = ANY ($1) AND status_relatorio = 'concluido'`,
    [ids, at],
  );
};

/**
 * Erases the purposes and recipients of finished reports about a person, because this free text may name
 * them.
 */
export const blankReportsOnPerson = async (db: Pool, cpf: string): Promise<void> => {
  await db.query(
    `WITH apagados AS (
       UPDATE relatorios SET finalidade = $1, avisar = '{}'
       WHERE status_relatorio <> 'em_andamento' AND ${isAboutSql(cpf)} RETURNING relatorio_id)
     DELETE FROM textos_auditoria WHERE recurso IN (SELECT relatorio_id FROM apagados)`,
    [erasedText],
  );
};
