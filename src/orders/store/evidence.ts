import type { Pool } from 'pg';
import { batched, batchLockTimeout } from '../../platform/postgres/coalesce.ts';
import { type Db, prepared, unnestBatch } from '../../platform/postgres/pool.ts';
import type { EvidenceItem } from '../decide/facts.ts';
import { jsonRows } from './columns.ts';

// If a query gets the same response as the time before, only the time is added to the stored row: it proves that the
// powers had not changed by then. The view `evidence_receipts` has one row for each time. A response that returns after
// a different one starts a new row, so the newest row is the one in force.

type OrderEvidence = { orderKey: string; items: readonly EvidenceItem[] };

/** SQL that stores evidence. `items` selects the order's key, the partner, query, time, hash, body and address. */
export const insertEvidenceSql = (items: string): string => `
   INSERT INTO evidencias AS e (envelope_id, parceiro, consulta, recebida_em, repetida_em, hash_sha256, corpo, endereco)
   SELECT DISTINCT ON (1, 2, 3, 4) v.envelope_id, v.parceiro, v.consulta, coalesce(same.recebida_em, v.at),
     array_agg(v.at) FILTER (WHERE same.recebida_em < v.at)
       OVER (PARTITION BY v.envelope_id, v.parceiro, v.consulta, coalesce(same.recebida_em, v.at)),
     v.hash, v.corpo, v.endereco
   FROM (${items}) AS v (envelope_id, parceiro, consulta, at, hash, corpo, endereco)
     LEFT JOIN LATERAL (
       SELECT recebida_em, corpo, endereco FROM evidencias s
       WHERE (s.envelope_id, s.parceiro, s.consulta) = (v.envelope_id, v.parceiro, v.consulta) AND s.recebida_em <= v.at
       ORDER BY s.recebida_em DESC LIMIT 1
     ) same ON same.corpo = v.corpo AND same.endereco IS NOT DISTINCT FROM v.endereco
   ON CONFLICT (envelope_id, parceiro, consulta, recebida_em) DO UPDATE
     SET repetida_em = ARRAY(SELECT DISTINCT unnest(e.repetida_em || excluded.repetida_em))
     WHERE excluded.repetida_em IS NOT NULL`;

const batchSql = unnestBatch(
  '$2::text[]',
  '$3::text[]',
  '$4::text[]',
  '$5::timestamptz[]',
  '$6::text[]',
  '$7::text[]',
  '$8::text[]',
);

const storeSql = prepared(
  'orders.store-evidence',
  `WITH settings AS MATERIALIZED (
     SELECT set_config('synchronous_commit', 'off', true),
       set_config('lock_timeout', coalesce($1, current_setting('lock_timeout')), true)
   ) ${insertEvidenceSql(`SELECT i.* FROM settings, ${batchSql} i`)}`,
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
  await db.query(storeSql([batchLockTimeout(orders), ...columnsOf(orders)]));
  return orders.map(() => undefined);
});

/** SQL for the responses `v` that meet a condition, oldest first, as `parseEvidence` takes them. */
export const evidenceSql = (condition: string): string =>
  jsonRows<Omit<EvidenceItem, 'address'>>(
    {
      partner: 'v.parceiro',
      query: 'v.consulta',
      raw: 'v.corpo',
      sha256: 'v.hash_sha256',
      receivedAt: 'v.recebida_em',
    },
    `evidence_receipts v WHERE ${condition} ORDER BY v.recebida_em`,
  );

export const parseEvidence = (items: readonly EvidenceItem[]): EvidenceItem[] =>
  items.map((item) => ({ ...item, receivedAt: new Date(item.receivedAt).toISOString() }));

export const readEvidence = async (db: Db, orderKey: string): Promise<EvidenceItem[]> => {
  const { rows } = await db.query<{ items: EvidenceItem[] }>(
    `SELECT ${evidenceSql('v.envelope_id = $1')} AS items`,
    [orderKey],
  );
  return parseEvidence(rows[0]?.items ?? []);
};
