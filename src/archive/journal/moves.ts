import { z } from 'zod';
import type { Db } from '../../platform/postgres/pool.ts';

/**
 * The journal entry for rows of one batch that a corrected mapping moved to another area or month. A row that an
 * erasure changed has no receipt, and so no position.
 */
export const movedEntry = {
  kind: 'archive.rows-moved',
  shape: z.object({
    batchId: z.string(),
    areaId: z.string(),
    /** Such as `2025-03`. */
    month: z.string(),
    positions: z.array(z.int()),
  }),
};

export type MovedRows = z.output<typeof movedEntry.shape>;

/** Records where moved rows now are. It is safe to repeat. */
export const recordMove = async (db: Db, { batchId, areaId, month, positions }: MovedRows): Promise<void> => {
  await db.query(
    'UPDATE archive_batches SET moved_to = moved_to || $2::jsonb WHERE batch_id = $1 AND NOT moved_to @> $2::jsonb',
    [batchId, JSON.stringify([{ areaId, month }])],
  );
  await db.query(
    'UPDATE archive_receipts SET moved_area_id = $2, moved_month = $3 WHERE batch_id = $1 AND position = ANY ($4)',
    [batchId, areaId, `${month}-01`, positions],
  );
};

/** SQL for the area and the month of the row that belongs to receipt `r` of batch `b`. */
export const rowAreaSql = 'coalesce(r.moved_area_id, b.area_id)';
export const rowMonthSql = 'coalesce(r.moved_month, b.month)';
