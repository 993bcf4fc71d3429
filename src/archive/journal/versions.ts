import type { Db } from '../../platform/postgres/pool.ts';
import { rowAreaSql, rowMonthSql } from './moves.ts';

export type ArchivedVersion = {
  readonly batchId: string;
  readonly position: number;
  readonly orderId: string;
  readonly hash: string;
  readonly source: string;
  /** The area and month in which its row is now. */
  readonly areaId: string;
  readonly month: Date;
  readonly archivedAt: Date;
  readonly outcome: string;
  readonly outcomeAt: Date | null;
  /** Whether the order was deleted from DynamoDB, by the archive or anyone else, and not restored since. */
  readonly isAway: boolean;
};

/** Returns the archived versions of orders in verified batches, by order id, the last archived first. */
export const versionsOfOrders = async (
  db: Db,
  orderIds: readonly string[],
): Promise<Map<string, ArchivedVersion[]>> => {
  if (orderIds.length === 0) return new Map();

  const { rows } = await db.query<ArchivedVersion>(
    `SELECT r.batch_id AS "batchId", r.position, r.ordem_id AS "orderId", encode(r.version_hash, 'hex') AS hash, b.source,
       ${rowAreaSql} AS "areaId", ${rowMonthSql}::timestamp AT TIME ZONE 'UTC' AS month, b.archived_at AS "archivedAt",
       r.outcome, r.outcome_at AS "outcomeAt",
       r.outcome IN ('removed', 'gone') AND NOT EXISTS (
         SELECT FROM archive_restores s WHERE s.ordem_id = r.ordem_id AND s.put_at > r.outcome_at) AS "isAway"
     FROM archive_receipts r JOIN archive_batches b USING (batch_id)
     WHERE r.ordem_id = ANY ($1) AND b.state IN ('verified', 'finished')
     ORDER BY b.archived_at DESC, r.position DESC`,
    [orderIds],
  );
  return Map.groupBy(rows, ({ orderId }) => orderId);
};

export const versionsOf = async (db: Db, orderId: string): Promise<ArchivedVersion[]> =>
  (await versionsOfOrders(db, [orderId])).get(orderId) ?? [];

/**
 * Returns the area and archiving time of an order that was moved out of DynamoDB. Undefined if it never was,
 * or was restored.
 */
export const archivedOrder = async (
  db: Db,
  orderId: string,
): Promise<{ areaId: string; archivedAt: Date } | undefined> => {
  const version = (await versionsOf(db, orderId)).find(({ isAway }) => isAway);
  return version && { areaId: version.areaId, archivedAt: version.archivedAt };
};

/** Returns those of the orders that have an archive receipt. */
export const archivedAmong = async (db: Db, orderIds: readonly string[]): Promise<string[]> => {
  const { rows } = await db.query<{ id: string }>(
    'SELECT DISTINCT ordem_id AS id FROM archive_receipts WHERE ordem_id = ANY ($1)',
    [orderIds],
  );
  return rows.map(({ id }) => id);
};
