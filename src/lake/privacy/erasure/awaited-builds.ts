/** A SQL model that was built from erased rows loses them at its next build, which then completes the receipt. */

import type { Pool } from 'pg';
import { type Tx, transaction } from '../../../platform/postgres/pool.ts';

/**
 * Selects the models in the receipt `$1` that no longer have erased rows: neither they nor the models behind them are
 * stale, and none of their sources is still pending.
 */
const builtModelsSql = `
  WITH RECURSIVE receipt AS (SELECT outcome FROM erasure_receipts WHERE receipt_id = $1),
  sources (model, name) AS (
    SELECT table_name, table_name FROM sql_models, receipt WHERE outcome->'awaitedBuilds' ? table_name
    UNION SELECT model, unnest(reads) FROM sources JOIN sql_models ON table_name = name)
  SELECT model FROM sources, receipt GROUP BY model
  HAVING NOT bool_or(
    name IN (SELECT table_name FROM sql_model_stale UNION SELECT table_name FROM sql_models WHERE reads IS NULL)
    OR (name <> model AND outcome->'kept' @> jsonb_build_array(jsonb_build_object('id', name, 'ground', 'pending'))))`;

/** SQL for a receipt's `outcome` without the line of its `toDo` for a place, which the SQL `place` names. */
export const withoutToDoSql = (place: string): string =>
  `jsonb_set(outcome, '{toDo}', jsonb_path_query_array(
     outcome, '$.toDo[*] ? (@.place != $place)', jsonb_build_object('place', ${place}::text)), false)`;

/** Removes the model `$2` from what is pending. It stays in `remaining` if it also has rows that are kept. */
const completeSql = `
  WITH rest AS (
    SELECT jsonb_path_query_array(
      outcome, '$.kept[*] ? (!(@.id == $model && @.ground == "pending"))', jsonb_build_object('model', $2::text)) AS kept
    FROM erasure_receipts WHERE receipt_id = $1),
  completed AS (
    UPDATE erasure_receipts r SET outcome = ${withoutToDoSql('$2')} || jsonb_build_object(
      'awaitedBuilds', (outcome->'awaitedBuilds') - $2,
      'kept', kept,
      'remaining', CASE WHEN kept @> jsonb_build_array(jsonb_build_object('id', $2)) THEN outcome->'remaining'
        ELSE (outcome->'remaining') - ('lake ' || $2) END,
      'expiring', ((outcome->'expiring') - ('lake ' || $2)) || to_jsonb('lake ' || $2))
    FROM rest WHERE receipt_id = $1 RETURNING r.*)
  INSERT INTO journal_entries (kind, body) SELECT 'privacy.receipt', to_jsonb(completed) FROM completed`;

/** A publication may have copied the model before its build, so only a later refresh takes it off the receipt. */
const awaitRefreshSql = `
  INSERT INTO publication_erasures (name, person_id, erased_at)
  SELECT name, person_ids[1], clock_timestamp() FROM publications, erasure_receipts
  WHERE receipt_id = $1 AND removed_at IS NULL AND outcome->'remaining' ? ('publication ' || name) ORDER BY name
  ON CONFLICT (name, person_id) DO UPDATE SET erased_at = excluded.erased_at`;

const completeReceipt = async (tx: Tx, receiptId: string): Promise<void> => {
  const { rows: built } = await tx.query<{ model: string }>(builtModelsSql, [receiptId]);
  if (built.length === 0) return;

  for (const { model } of built) await tx.query(completeSql, [receiptId, model]);
  await tx.query(awaitRefreshSql, [receiptId]);

  // Other models may have been waiting only for these.
  await completeReceipt(tx, receiptId);
};

/** Takes the models that are up to date off the receipts that await them. Call it after `recordBuild`. */
export const completeAwaitedBuilds = async (tx: Tx): Promise<void> => {
  const { rows } = await tx.query<{ id: string }>(
    `SELECT receipt_id AS id FROM erasure_receipts WHERE outcome->'awaitedBuilds' <> '[]' ORDER BY 1`,
  );
  if (rows.length === 0) return;

  await lockReceipts(tx);
  for (const { id } of rows) await completeReceipt(tx, id);
};

/** Makes builds and publications complete receipts one at a time, so that each sees what the others did. */
export const lockReceipts = async (tx: Tx): Promise<void> => {
  await tx.query("SELECT pg_advisory_xact_lock(hashtextextended('erasure receipts', 0))");
};

/** Completes a receipt that was just stored, whose models a worker may have built in the meantime. */
export const completeEarlierBuilds = async (pool: Pool, models: readonly string[]): Promise<void> => {
  // Wait for the builds that are committing now, since they may not have seen the receipt.
  for (const model of models)
    await pool.query('SELECT FROM sql_models WHERE table_name = $1 FOR SHARE', [model]);

  await transaction(pool, completeAwaitedBuilds);
};
