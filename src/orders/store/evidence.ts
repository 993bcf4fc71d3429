import type { Pool } from 'pg';
import { batched, batchLockTimeout } from '../../platform/postgres/coalesce.ts';
import { type Db, prepared, type Tx, unnestBatch } from '../../platform/postgres/pool.ts';
import type { EvidenceItem } from '../decide/facts.ts';

// If a query gets the same response as the time before, only the time is added to the stored row: it proves that the
// powers had not changed by then. The view `evidence_receipts` has one row for each time. A response that returns after
// a different one starts a new row, because release 0.4.0 takes the newest row to be the one in force.

type OrderEvidence = { orderKey: string; items: readonly EvidenceItem[] };

const storeSql = prepared(
  'orders.evidence',
  `WITH settings AS MATERIALIZED (
     SELECT set_config('synchronous_commit', coalesce($1, current_setting('synchronous_commit')), true),
       set_config('lock_timeout', coalesce($2, current_setting('lock_timeout')), true)
   )
   INSERT INTO evidencias AS e (envelope_id, parceiro, consulta, recebida_em, repetida_em, hash_sha256, corpo, endereco)
   SELECT DISTINCT ON (1, 2, 3, 4) v.envelope_id, v.parceiro, v.consulta, coalesce(same.recebida_em, v.at),
     array_agg(v.at) FILTER (WHERE same.recebida_em < v.at)
       OVER (PARTITION BY v.envelope_id, v.parceiro, v.consulta, coalesce(same.recebida_em, v.at)),
     v.hash, v.corpo, v.endereco
   FROM settings, ${unnestBatch('$3::text[]', '$4::text[]', '$5::text[]', '$6::timestamptz[]', '$7::text[]', '$8::text[]', '$9::text[]')}
       AS v (envelope_id, parceiro, consulta, at, hash, corpo, endereco)
     LEFT JOIN LATERAL (
       SELECT recebida_em, corpo, endereco FROM evidencias s
       WHERE (s.envelope_id, s.parceiro, s.consulta) = (v.envelope_id, v.parceiro, v.consulta) AND s.recebida_em <= v.at
       ORDER BY s.recebida_em DESC LIMIT 1
     ) same ON same.corpo = v.corpo AND same.endereco IS NOT DISTINCT FROM v.endereco
   ON CONFLICT (envelope_id, parceiro, consulta, recebida_em) DO UPDATE
     SET repetida_em = ARRAY(SELECT DISTINCT unnest(e.repetida_em || excluded.repetida_em))
     WHERE excluded.repetida_em IS NOT NULL`,
);

const columnsOf = (orders: readonly OrderEvidence[]): unknown[][] => {
  const rows = orders.flatMap(({ orderKey, items }) => items.map((item) => ({ orderKey, ...item })));
  const names = ['orderKey', 'partner', 'query', 'receivedAt', 'sha256', 'raw', 'address'] as const;
  return names.map((name) => rows.map((row) => row[name] ?? null));
};

/**
 * Stores partner responses as evidence, with `synchronous_commit` off. The WAL is flushed in order, so a
 * durable decision implies durable evidence. An unused response that is lost in a crash is simply fetched
 * again.
 */
export const insertEvidence = batched<Pool, OrderEvidence, void>(async (db, orders) => {
  await db.query(storeSql(['off', batchLockTimeout(orders), ...columnsOf(orders)]));
  return orders.map(() => undefined);
});

/** Stores partner responses as evidence, within the caller's transaction. */
export const appendEvidence = async (
  tx: Tx,
  orderKey: string,
  items: readonly EvidenceItem[],
): Promise<void> => {
  if (items.length > 0) await tx.query(storeSql([null, null, ...columnsOf([{ orderKey, items }])]));
};

export const readEvidence = async (db: Db, orderKey: string): Promise<EvidenceItem[]> => {
  const { rows } = await db.query<Omit<EvidenceItem, 'receivedAt'> & { receivedAt: Date }>(
    `SELECT parceiro AS partner, consulta AS query, corpo AS raw, hash_sha256 AS sha256, recebida_em AS "receivedAt"
     FROM evidence_receipts WHERE envelope_id = $1 ORDER BY recebida_em`,
    [orderKey],
  );
  return rows.map((row) => ({ ...row, receivedAt: row.receivedAt.toISOString() }));
};
