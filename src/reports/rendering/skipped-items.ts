import type { SkippedItem } from '../../archive/archive.ts';
import { predicateSql } from '../../lake/lake.ts';
import { allRows, type DuckSession, quoteText } from '../../platform/duckdb/session.ts';
import { maskText } from '../../shared/mask.ts';
import type { Coverage, RowsRequest } from '../contract.ts';
import { clientSql } from '../kinds/parameters.ts';
import type { OrderConditions } from './conditions.ts';
import { orderSchema, storedTypes } from './order-schema.ts';
import { stageRows } from './stage-rows.ts';

const maxListed = 20;

const ambiguousReason =
  "the customer's id is stored without its leading zeros, and fits both a CPF and a CNPJ";

type Input = Pick<RowsRequest, 'viewer' | 'signal'> & { readonly conditions: OrderConditions };

/** SQL condition: none of the attributes that an item has rules it out. A missing attribute is NULL. */
const mayMeetSql = ({ predicate, clients, status }: OrderConditions): string => {
  const onClients = clients.map((client) => {
    const column = client.part === 'any' ? 'cliente_requisitante_id' : 'cliente_participante_id';
    return `${column} IS NULL OR ${clientSql(client)}`;
  });
  const onStatus = status === undefined ? [] : [`status_ordem = ${quoteText(status)}`];
  const all = [predicateSql(orderSchema, predicate), ...onClients, ...onStatus];

  return `(${all.map((condition) => `(${condition})`).join(' AND ')}) IS NOT FALSE`;
};

const readSkipped = async (
  session: DuckSession,
  skipped: readonly SkippedItem[],
  { conditions, signal }: Input,
) => {
  const target = { table: 'skipped_items', columns: { ...storedTypes, reason: 'VARCHAR' } };
  const table = await stageRows(session, target, skipped, signal);

  return allRows(
    session.connection,
    `SELECT coalesce(ordem_id, '') AS key, reason, count(*) OVER () AS total FROM ${table}
     WHERE ${mayMeetSql(conditions)} ORDER BY 1, 2 LIMIT ${maxListed}`,
  );
};

/**
 * Counts what a report leaves out although it may belong there: skipped DynamoDB items, and `ambiguous` orders, in
 * which the customer's id may be another's. Only the bank's staff get keys, because an item may be another customer's.
 */
export const skippedCoverage = async (
  session: DuckSession,
  { skipped, ambiguous }: { skipped: readonly SkippedItem[]; ambiguous: readonly string[] },
  input: Input,
): Promise<Pick<Coverage, 'skipped'>> => {
  const found = skipped.length > 0 ? await readSkipped(session, skipped, input) : [];
  const count = Number(found[0]?.total ?? 0) + ambiguous.length;
  if (count === 0) {
    return {};
  }

  const items = [...found, ...ambiguous.map((key) => ({ key, reason: ambiguousReason }))]
    .slice(0, maxListed)
    .map(({ key, reason }) => ({ key: maskText(String(key)), reason: String(reason) }));
  return { skipped: input.viewer.clients === 'all' ? { count, items } : { count } };
};
