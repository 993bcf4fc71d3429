import { recordAudit } from '../../platform/security/audit.ts';
import { type RecallDeps, recallCopy } from './recall.ts';

export type DeskRestoreRequest = {
  readonly orderIds?: readonly string[] | undefined;
  readonly areaId?: string | undefined;
  /** Only orders created in this month. */
  readonly month?: Date | undefined;
  readonly by: string;
  readonly keepDays: number;
  readonly dryRun?: boolean | undefined;
  readonly signal?: AbortSignal;
};

type Selected = { orderKey: string; batchId: string; areaId: string };

/** Brings archived desk orders back into the database, where they stay for `keepDays`. Yields the key of each. */
export async function* restoreDeskOrders(
  deps: RecallDeps & { readonly clock: () => Date },
  { orderIds, areaId, month, by, keepDays, dryRun, signal }: DeskRestoreRequest,
): AsyncGenerator<string> {
  const { db, clock } = deps;

  for (let after: string | undefined = ''; after !== undefined; ) {
    const { rows }: { rows: Selected[] } = await db.query(
      `SELECT envelope_id AS "orderKey", batch_id AS "batchId", area_id AS "areaId"
       FROM archived_orders JOIN archive_batches USING (batch_id)
       WHERE envelope_id > $1 AND ($2::text[] IS NULL OR envelope_id = ANY ($2))
         AND ($3::text IS NULL OR area_id = $3) AND ($4::date IS NULL OR month = $4)
       ORDER BY envelope_id LIMIT 1000`,
      [after, orderIds ?? null, areaId ?? null, month?.toISOString().slice(0, 10) ?? null],
    );

    for (const { orderKey, batchId, areaId } of rows) {
      signal?.throwIfAborted();
      if (!dryRun) {
        const at = clock();
        await db.query(
          `INSERT INTO archive_restores (ordem_id, batch_id, restored_at, restored_by, keep_until)
           VALUES ($1, $2, $3, $4, $3::timestamptz + $5 * interval '1 day')
           ON CONFLICT (ordem_id) DO UPDATE SET batch_id = $2, restored_at = $3, restored_by = $4, keep_until = excluded.keep_until`,
          [orderKey, batchId, at, by, keepDays],
        );
        await recallCopy(deps, orderKey);
        await recordAudit(db, { at, by, action: 'archive.restore', resource: orderKey, areaId });
      }
      yield orderKey;
    }
    after = rows.at(-1)?.orderKey;
  }
}
