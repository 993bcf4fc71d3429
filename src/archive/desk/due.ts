import type { Db } from '../../platform/postgres/pool.ts';
import { before } from '../eligibility.ts';
import type { ArchiveRequest } from '../writing/dependencies.ts';

/** Due orders of one area and creation month. */
export type DueOrders = { readonly areaId: string; readonly month: Date; readonly orderKeys: string[] };

/**
 * SQL condition: order `e` has no work ahead that needs its body. An order that waits for a reviewer is on somebody's
 * work list, however old it is. Erasure finds an order's e-mails through its notifications, so the order stays until
 * those e-mails have been deleted.
 */
export const isIdleSql = `e.decidido_em IS NOT NULL AND e.wait_reason IS NULL
  AND NOT EXISTS (SELECT FROM reconferencias r WHERE r.envelope_id = e.envelope_id
    AND (r.mudou OR r.tentar_em < now() + interval '1 day'))
  AND NOT EXISTS (SELECT FROM notificacoes n WHERE n.envelope_id = e.envelope_id
    AND (n.consultar_em IS NOT NULL OR EXISTS (SELECT FROM emails m WHERE m.email_id = n.notificacao_id)))`;

/** Orders examined by one statement, so that its duration does not grow with the archive. */
const pageOrders = 20_000;

const dueSql = `
  WITH page AS MATERIALIZED (SELECT envelope_id FROM envelopes WHERE envelope_id > $1 ORDER BY envelope_id LIMIT ${pageOrders})
  SELECT max(envelope_id) AS last, to_json(ARRAY(
    SELECT json_build_object('areaId', area_id, 'month', date_trunc('month', data_criacao, 'UTC'),
      'orderKeys', array_agg(envelope_id ORDER BY envelope_id))
    FROM order_states e, LATERAL (SELECT coalesce($3::jsonb->>area_id, $2)::timestamptz AS cutoff) age
    WHERE envelope_id = ANY (ARRAY(
        SELECT envelope_id FROM page p WHERE NOT EXISTS (SELECT FROM archived_copies c WHERE c.envelope_id = p.envelope_id OFFSET 0)))
      AND ($4::text IS NULL OR area_id = $4) AND data_atualizacao < cutoff AND ${isIdleSql}
      AND NOT EXISTS (SELECT FROM eventos_envelope v WHERE v.envelope_id = e.envelope_id AND v.data_evento >= cutoff)
      AND NOT EXISTS (SELECT FROM archive_restores s WHERE s.ordem_id = e.envelope_id COLLATE "default" AND s.keep_until > $5)
    GROUP BY area_id, date_trunc('month', data_criacao, 'UTC') ORDER BY min(envelope_id))) AS due
  FROM page`;

type Page = { last: string | null; due: (Omit<DueOrders, 'month'> & { month: string })[] };

/** Finds the desk's idle orders whose state and timeline have not changed for their area's archiving age. */
export async function* dueDeskOrders(
  db: Db,
  { olderThan, areaAges, areaId }: ArchiveRequest,
  now: Date,
): AsyncGenerator<DueOrders> {
  const cutoffs = Object.fromEntries([...areaAges].map(([area, age]) => [area, before(now, age)]));
  const values = [before(now, olderThan).toISOString(), cutoffs, areaId ?? null, now];

  for (let after: string | null = ''; after !== null; ) {
    const [page]: Page[] = (await db.query<Page>(dueSql, [after, ...values])).rows;
    for (const orders of page?.due ?? []) yield { ...orders, month: new Date(orders.month) };
    after = page?.last ?? null;
  }
}

export const countDueDeskOrders = async (...given: Parameters<typeof dueDeskOrders>): Promise<number> => {
  let count = 0;
  for await (const { orderKeys } of dueDeskOrders(...given)) count += orderKeys.length;
  return count;
};
