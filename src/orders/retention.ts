import type { Pool } from 'pg';
import type { Partners } from '../partners/partners.ts';
import type { Log } from '../platform/log.ts';
import { batch } from '../platform/postgres/batches.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { holdsOnOrderSql } from '../platform/privacy/holds.ts';
import { ordersWithRuleSql, ownDaysSql, retainedUntilSql } from '../platform/privacy/retention.ts';
import { newId } from '../shared/ids.ts';

const isUnheldSql = (): string => `NOT EXISTS (${holdsOnOrderSql('e')})`;

/** The evidence of an order is never deleted in its first year, nor that of a cancelled one with the draft. */
const hasOldEvidenceSql = `e.decidido_em < $1::timestamptz - greatest(interval '365 days',
  CASE WHEN r.is_confirmed THEN make_interval(months => r.months) ELSE make_interval(days => ${ownDaysSql}) END)`;

/** What is deleted at the end of the period: whole orders, or their evidence and signed papers. */
export type RetentionTarget = 'orders' | 'evidence';

const isDueSql = (target: RetentionTarget): string =>
  `${retainedUntilSql()} <= $1 ${target === 'evidence' ? `AND ${hasOldEvidenceSql}` : ''}`;

const hasEvidenceSql = `(EXISTS (SELECT FROM evidencias WHERE envelope_id = e.envelope_id)
  OR EXISTS (SELECT FROM papeis_assinados WHERE envelope_id = e.envelope_id)
  OR EXISTS (SELECT FROM archived_orders WHERE envelope_id = e.envelope_id AND has_evidence))`;

/** SQL that selects which of the orders `$2` are due at `$1` and under no hold. Each deletion checks this itself. */
export const expiredAmongSql = (target: RetentionTarget): string =>
  `SELECT e.envelope_id FROM ${ordersWithRuleSql} WHERE e.envelope_id = ANY ($2) AND ${isDueSql(target)} AND ${isUnheldSql()}`;

const keysPerRead = 100_000;

/** Yields, in batches, the keys of the orders whose period has ended, held ones included. */
export async function* dueOrders(
  db: Db,
  { now, target, exceptAreas }: { now: Date; target: RetentionTarget; exceptAreas: readonly string[] },
): AsyncGenerator<string[]> {
  // Only in these areas can an order be due before its stored date, which has an index.
  const { rows: confirmed } = await db.query<{ id: string }>(
    'SELECT area_id AS id FROM area_retention WHERE is_confirmed',
  );

  for (let after: string | undefined = ''; after !== undefined; ) {
    const { rows }: { rows: { key: string }[] } = await db.query(
      `WITH due AS MATERIALIZED (
         SELECT e.envelope_id AS key FROM ${ordersWithRuleSql}
         WHERE (e.excluir_em <= $1 OR e.area_id = ANY ($2)) AND e.area_id <> ALL ($3) AND ${isDueSql(target)}
           ${target === 'evidence' ? `AND ${hasEvidenceSql}` : ''})
       SELECT key FROM due WHERE key > $4 ORDER BY key LIMIT ${keysPerRead}`,
      [now, confirmed.map(({ id }) => id), exceptAreas, after],
    );
    const keys = rows.map(({ key }) => key);

    for (let at = 0; at < keys.length; at += batch) yield keys.slice(at, at + batch);
    after = keys.length === keysPerRead ? keys.at(-1) : undefined;
  }
}

/**
 * Records each area's current evidenceRetentionDays, so that a longer one reaches the stored orders. Returns the areas
 * whose source did not answer: their period is unknown, so nothing of theirs may be deleted.
 */
export const refreshSourcePeriods = async (
  { db, partners, log }: { db: Pool; partners: Pick<Partners, 'parameters'>; log: Log },
  now: Date,
): Promise<string[]> => {
  const { rows } = await db.query<{ areaId: string }>('SELECT area_id AS "areaId" FROM areas');
  const unknown: string[] = [];

  for (const { areaId } of rows) {
    try {
      const { value } = await partners.parameters(areaId, { requestId: newId('req', now) });
      if (!value) continue;
      await db.query(
        'UPDATE areas SET source_retention_days = $2 WHERE area_id = $1 AND source_retention_days IS DISTINCT FROM $2',
        [areaId, value.evidenceRetentionDays],
      );
    } catch (err) {
      log.warn(
        { err, areaId },
        'could not read the retention period of an area; its orders are kept for another hour',
      );
      unknown.push(areaId);
    }
  }

  // A confirmation that a longer period has overtaken must not return when that period is lowered again.
  await db.query(
    `UPDATE archive_areas SET confirmed_days = NULL WHERE area_id IN (
       SELECT area_id FROM area_retention WHERE confirmed_days IS NOT NULL AND NOT is_confirmed)`,
  );
  return unknown;
};

/** How many desk orders a new period keeps `longer` or `shorter`, and how many of the latter it makes `due` at once. */
export type RetentionEffect = { readonly longer: number; readonly shorter: number; readonly due: number };

/** Counts what confirming a period for an area would change, or with null, removing it. */
export const retentionEffect = async (
  db: Db,
  { areaId, months, now }: { areaId: string; months: number | null; now: Date },
): Promise<RetentionEffect> => {
  const [before, after] = [retainedUntilSql(), retainedUntilSql('proposed')];
  const { rows } = await db.query<RetentionEffect>(
    `SELECT count(*) FILTER (WHERE ${after} > ${before})::int AS longer,
       count(*) FILTER (WHERE ${after} < ${before})::int AS shorter,
       count(*) FILTER (WHERE ${after} <= $1 AND ${before} > $1)::int AS due
     FROM ${ordersWithRuleSql},
       LATERAL (SELECT $3::int AS months, $3 IS NOT NULL AS is_confirmed, r.evidence_days) proposed
     WHERE e.area_id = $2`,
    [now, areaId, months],
  );
  return rows[0] ?? { longer: 0, shorter: 0, due: 0 };
};
