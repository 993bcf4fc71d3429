/** Erased people of whom a record was stored again. */

import type { Db } from '../postgres/pool.ts';
import { type GaugeDeps, queriedGauge } from '../postgres/queried-gauge.ts';

/**
 * SQL for the places that stored a person after their latest erasure. It leaves out a place where that erasure kept
 * them, and rows that a legal hold or a retention period made it store, unless a new link has led to other rows there.
 */
export const storedAgainSql = `
  SELECT s.reference, s.person_ids, s.ended_at, s.unblocked_at, e.place, e.last_at
  FROM erasure_returns e JOIN suppressions s USING (suppression_id)
    LEFT JOIN LATERAL (
      SELECT erased_at, outcome->'kept' AS kept FROM erasure_receipts r WHERE r.person_ids && s.person_ids
      ORDER BY erased_at DESC LIMIT 1) latest ON true
  WHERE e.outcome = 'stored' AND e.last_at > coalesce(latest.erased_at, s.started_at)
    AND (e.found_at > coalesce(latest.erased_at, s.started_at) OR (NOT EXISTS (
      SELECT FROM jsonb_to_recordset(latest.kept) AS kept (place text, id text)
      WHERE e.place = CASE kept.place WHEN 'lake' THEN kept.id ELSE kept.place END)
      AND NOT EXISTS (SELECT FROM jsonb_each_text(e.deferrals) d WHERE d.value::timestamptz >= e.last_at)))`;

/** `place` is a lake table, or `mandates`. */
export type StoredAgain = { readonly place: string; readonly lastAt: string };

export const placesStoredAgain = async (db: Db, personIds: readonly string[]): Promise<StoredAgain[]> => {
  const { rows } = await db.query<{ place: string; at: Date }>(
    `SELECT place, max(last_at) AS at FROM (${storedAgainSql}) again WHERE person_ids && $1 GROUP BY 1 ORDER BY 1`,
    [personIds],
  );
  return rows.map(({ place, at }) => ({ place, lastAt: at.toISOString() }));
};

/** Registers the gauge of `ErasedPersonStored`. Another erasure ends it, and so does recording that the person is back. */
export const watchStoredAgain = (deps: GaugeDeps): void =>
  queriedGauge(
    deps,
    {
      name: 'lastro_erased_person_stored',
      help: "Places that stored an erased person again, by the erasure's reference.",
      labelNames: ['reference'],
    },
    `SELECT reference, count(DISTINCT place)::int AS value FROM (${storedAgainSql}) again
     WHERE ended_at IS NULL AND unblocked_at IS NULL GROUP BY 1`,
  );
