import type { Db, Tx } from '../../platform/postgres/pool.ts';
import type { ApprovalUse } from '../decide/approval-ceilings.ts';

/** Returns the uses of these companies' approvals, oldest first. Without companies it makes no query. */
export const readApprovalUses = async (db: Db, companies: readonly string[]): Promise<ApprovalUse[]> => {
  if (companies.length === 0) return [];

  const { rows } = await db.query<ApprovalUse>(
    `SELECT envelope_id AS "orderKey", company, fact, power, contract_id AS "contractId",
       amount_cents::float8 AS "amountCents", used_at AS at
     FROM approval_uses WHERE company = ANY ($1) ORDER BY used_at, envelope_id`,
    [companies],
  );
  return rows;
};

/** Replaces what an order takes from approvals' ceilings. The caller holds `lockLimits` for their companies. */
export const setApprovalUses = async (
  tx: Tx,
  orderKey: string,
  uses: readonly ApprovalUse[],
): Promise<void> => {
  await tx.query(
    `WITH wanted AS (
       SELECT DISTINCT ON (company, fact, power) * FROM json_to_recordset($2::json)
         AS u (company text, fact text, power text, "contractId" text, "amountCents" bigint, at timestamptz)
     ), released AS (
       DELETE FROM approval_uses WHERE envelope_id = $1 AND (company, fact, power) NOT IN (SELECT company, fact, power FROM wanted)
     )
     INSERT INTO approval_uses AS u SELECT $1, * FROM wanted
     ON CONFLICT (envelope_id, company, fact, power) DO UPDATE SET used_at = excluded.used_at WHERE u.used_at <> excluded.used_at`,
    [orderKey, JSON.stringify(uses)],
  );
};

/**
 * Sets the uses of these orders after a restore, also of those that it lost. `rows` is a JSON array of whole rows, from
 * the recovery journal. An open order also keeps the uses that the restored database has.
 */
export const replaceApprovalUses = async (tx: Tx, keys: readonly string[], rows: string): Promise<void> => {
  await tx.query(
    `DELETE FROM approval_uses u WHERE envelope_id = ANY ($1)
       AND NOT EXISTS (SELECT FROM order_states e WHERE e.envelope_id = u.envelope_id AND is_open)`,
    [keys],
  );
  await tx.query(
    `INSERT INTO approval_uses SELECT * FROM jsonb_populate_recordset(NULL::approval_uses, $1) u
     WHERE NOT EXISTS (SELECT FROM order_states e WHERE e.envelope_id = u.envelope_id
       AND (decidido_em IS NULL OR recorded_state IN ('withdrawn', 'expired')))
     ON CONFLICT DO NOTHING`,
    [rows],
  );
};

/** Releases the uses of those of these orders that no longer exist, and returns the keys of those that had any. */
export const deleteLostApprovalUses = async (tx: Tx, keys: readonly string[]): Promise<string[]> => {
  const { rows } = await tx.query<{ key: string }>(
    `DELETE FROM approval_uses u WHERE envelope_id = ANY ($1)
       AND NOT EXISTS (SELECT FROM envelopes e WHERE e.envelope_id = u.envelope_id) RETURNING envelope_id AS key`,
    [keys],
  );
  return rows.map(({ key }) => key);
};
