import type { Pool } from 'pg';
import type { Lake } from '../../lake/lake.ts';
import { type Journal, publishJournal } from '../../platform/journal/journal.ts';
import { requireCurrentDatabase } from '../../platform/journal/state.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import type { OrdersTable } from '../dynamodb/orders-table.ts';
import { type Item, itemHash } from '../items/item.ts';
import { type ArchivedVersion, versionsOf } from '../journal/versions.ts';
import { splitOrder } from '../mapping/item-keys.ts';
import { readVersions } from '../table/read-versions.ts';
import { liveState, putItems } from './order-items.ts';
import { type RestoreSelection, selectVersions } from './restore-selection.ts';

type RestoreDeps = {
  readonly pool: Pool;
  readonly lake: Lake;
  readonly table: OrdersTable;
  readonly journal: Journal;
  readonly clock: () => Date;
};

/**
 * Maximum restored orders recorded in one segment of the recovery journal. The limit keeps segments small
 * when a whole area's orders are restored.
 */
const ordersPerSegment = 1_000;

export type RestoreRequest = RestoreSelection & {
  readonly by: string;
  /** Days before a restored order may be archived again. */
  readonly keepDays: number;
  readonly dryRun?: boolean;
  readonly signal?: AbortSignal;
};

export type Restored = {
  readonly orderId: string;
  /**
   * The result of restoring the order. `there already`: DynamoDB has the identical version. `newer`: DynamoDB
   * has another version, which is kept.
   */
  readonly outcome:
    | 'restored'
    | 'there already'
    | 'newer'
    | 'not archived'
    | 'would be restored'
    | 'of another table';
  /**
   * The DynamoDB table that the order was archived from, if the restore asked for the orders of a different
   * table.
   */
  readonly otherTable?: string;
  /** The number of items that only other archived versions of the order have. They are not restored. */
  readonly itemsLeft?: number;
};

/**
 * Restores archived orders to DynamoDB exactly as they were, never overwriting an existing order. Each order
 * is recorded as restored before it is written, so that no run archives it within `keepDays`, even after a
 * crash. The archive keeps the order's row and receipt, so archiving it again unchanged only deletes it from
 * DynamoDB.
 */
export async function* restoreOrders(deps: RestoreDeps, request: RestoreRequest): AsyncGenerator<Restored> {
  await requireCurrentDatabase(deps.journal);
  const wanted = await selectVersions(deps.pool, request);
  let marked = 0;
  for (const orderId of wanted.missing) yield { orderId, outcome: 'not archived' };
  const taken = new Set(wanted.versions.map(({ orderId }) => orderId));
  for (const [orderId, otherTable] of wanted.foreign)
    if (!taken.has(orderId)) yield { orderId, outcome: 'of another table', otherTable };
  for await (const { version, item } of readVersions(deps.lake, wanted.versions)) {
    request.signal?.throwIfAborted();
    const { orderId } = version;
    const itemsLeft = await countItemsLeft(deps, version, item);
    const details = { otherTable: wanted.foreign.get(orderId), ...(itemsLeft > 0 && { itemsLeft }) };
    const live = await stateOf(deps.table, version, item);
    if (live !== 'absent' || request.dryRun) {
      const outcomes = { same: 'there already', other: 'newer', absent: 'would be restored' } as const;
      yield { orderId, outcome: outcomes[live], ...details };
      continue;
    }

    await mark(deps, version, request);
    const isOurs = await putOrder(deps.table, version, item);
    if (isOurs) await markPut(deps, version);
    if (++marked % ordersPerSegment === 0) await publishJournal(deps.journal);
    yield { orderId, outcome: isOurs ? 'restored' : 'newer', ...details };
  }
  if (marked > 0) await publishJournal(deps.journal);
}

/** An application that writes an archived order's main item again starts a version without the related items. */
const countItemsLeft = async (
  { pool, lake, table: { byKey } }: RestoreDeps,
  restored: ArchivedVersion,
  order: Item,
): Promise<number> => {
  if (!byKey?.hasRelated) return 0;

  const others = (await versionsOf(pool, restored.orderId)).filter(({ hash }) => hash !== restored.hash);
  if (others.length === 0) return 0;

  const versions = await Array.fromAsync(readVersions(lake, others));
  const keys = new Set(versions.flatMap(({ item }) => splitOrder(item).map(byKey.keyOf)));
  for (const item of splitOrder(order)) keys.delete(byKey.keyOf(item));
  return keys.size;
};

const stateOf = async (
  table: OrdersTable,
  { orderId, hash }: ArchivedVersion,
  item: Item,
): ReturnType<typeof liveState> => {
  if (table.byKey) return liveState(table.byKey, item);

  const [live] = (await table.get([orderId])).items;
  if (!live) return 'absent';
  return itemHash(live) === hash ? 'same' : 'other';
};

/** Writes an order, and returns whether DynamoDB now has the archived version. */
const putOrder = async (table: OrdersTable, { hash }: ArchivedVersion, item: Item): Promise<boolean> => {
  if (table.byKey) return putItems(table.byKey, item);

  // If the id exists, either another writer created it, or an earlier attempt succeeded and its response was lost.
  const put = await table.put(item);
  return put.outcome === 'put' || (put.found !== undefined && itemHash(put.found) === hash);
};

const markPut = async ({ pool, clock }: RestoreDeps, { orderId }: ArchivedVersion): Promise<void> => {
  await pool.query('UPDATE archive_restores SET put_at = $2 WHERE ordem_id = $1', [orderId, clock()]);
};

const mark = (
  { pool, clock }: RestoreDeps,
  version: ArchivedVersion,
  { by, keepDays }: RestoreRequest,
): Promise<void> =>
  transaction(pool, async (tx) => {
    const now = clock();
    await tx.query(
      `INSERT INTO archive_restores (ordem_id, batch_id, restored_at, restored_by, keep_until) VALUES ($1, $2, $3, $4, $5)
       ON CONFLICT (ordem_id) DO UPDATE SET batch_id = $2, restored_at = $3, restored_by = $4, keep_until = $5, put_at = NULL`,
      [version.orderId, version.batchId, now, by, new Date(now.getTime() + keepDays * 86_400_000)],
    );
    await recordAudit(tx, {
      at: now,
      by,
      action: 'archive.restore',
      resource: version.orderId,
      areaId: version.areaId,
      detail: { batch: version.batchId, keepDays },
    });
  });
