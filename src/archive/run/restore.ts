import type { Pool } from 'pg';
import type { Lake } from '../../lake/lake.ts';
import { type Journal, publishJournal } from '../../platform/journal/journal.ts';
import { requireCurrentDatabase } from '../../platform/journal/state.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import type { OrdersTable } from '../dynamodb/orders-table.ts';
import { type Condition, unchangedCondition } from '../dynamodb/orders-table.ts';
import { findChangedOrder } from '../erasure/changed-orders.ts';
import { openReturns } from '../erasure/traces.ts';
import { type Item, itemHash } from '../items/item.ts';
import { itemOf } from '../items/row-codec.ts';
import { type ArchivedVersion, versionsOf } from '../journal/versions.ts';
import { splitOrder } from '../mapping/item-keys.ts';
import type { TableMapping } from '../mapping/mapping.ts';
import { asWhole, isPartialOver, laidOver } from '../mapping/partial-write.ts';
import { currentFirst } from '../table/current-version.ts';
import { readVersions } from '../table/read-versions.ts';
import { liveState, putItems, readLive } from './order-items.ts';
import { misplacedOrder } from './remap-row.ts';
import { type RestoreSelection, selectVersions } from './restore-selection.ts';

type RestoreDeps = {
  readonly pool: Pool;
  readonly lake: Lake;
  readonly table: OrdersTable;
  readonly mapping?: TableMapping | undefined;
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
   * The result of restoring the order. `there already`: DynamoDB has the identical version. `newer` and `older`:
   * DynamoDB has another version, which is kept.
   */
  readonly outcome:
    | 'restored'
    | 'there already'
    | 'newer'
    | 'older'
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
 * Restores the current version of archived orders to DynamoDB. It overwrites nothing but a partial write, which the
 * restored order then includes. Each order
 * is recorded as restored before it is written, so that no run archives it within `keepDays`, even after a
 * crash. The archive keeps the order's row and receipt, so archiving it again unchanged only deletes it from
 * DynamoDB.
 */
export async function* restoreOrders(deps: RestoreDeps, request: RestoreRequest): AsyncGenerator<Restored> {
  await requireCurrentDatabase(deps.journal);
  const wanted = await selectVersions(deps, request);
  const { isChanged } = await openReturns(deps.journal, () => {});
  let marked = 0;
  for (const orderId of wanted.missing) yield { orderId, outcome: 'not archived' };
  const taken = new Set(wanted.versions.map(({ orderId }) => orderId));
  for (const [orderId, otherTable] of wanted.foreign)
    if (!taken.has(orderId)) yield { orderId, outcome: 'of another table', otherTable };
  for await (const { version, item } of readVersions(deps.lake, wanted.versions)) {
    request.signal?.throwIfAborted();
    const { orderId } = version;
    if (isChanged(orderId) && (await isOutdatedByErasure(deps, version, item))) {
      yield { orderId, outcome: 'not archived' };
      continue;
    }

    const archived = asWhole(item);
    const itemsLeft = await countItemsLeft(deps, version, archived);
    const details = { otherTable: wanted.foreign.get(orderId), ...(itemsLeft > 0 && { itemsLeft }) };
    const write = await planWrite(deps, version, archived);
    if (typeof write === 'string' || request.dryRun) {
      yield { orderId, outcome: typeof write === 'string' ? write : 'would be restored', ...details };
      continue;
    }

    await mark(deps, version, request);
    const isOurs = await putOrder(deps.table, write);
    if (isOurs) await markPut(deps, version, archived);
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

/** Whether the order's current version is one that an erasure changed, and that has no receipt. */
const isOutdatedByErasure = async (
  { pool, lake }: RestoreDeps,
  version: ArchivedVersion,
  item: Item,
): Promise<boolean> => {
  const changed = await findChangedOrder({ db: pool, lake }, version.orderId);
  return (
    changed !== undefined &&
    currentFirst({ item: itemOf(changed), archivedAt: changed.arquivado_em }, { ...version, item }) < 0
  );
};

type Write = { readonly order: Item; readonly over?: Condition };

/** Decides what to write for an archived order, or why nothing is written. */
const planWrite = async (
  { pool, table, mapping }: RestoreDeps,
  version: ArchivedVersion,
  archived: Item,
): Promise<Write | 'there already' | 'newer' | 'older'> => {
  const state = table.byKey && (await liveState(table.byKey, archived));
  if (state === 'same') return 'there already';

  const live = state === 'absent' ? undefined : await readLive(table, archived);
  if (!live) return { order: archived };

  const hash = itemHash(live);
  if (hash === itemHash(archived)) return 'there already';

  const isArchived = (await versionsOf(pool, version.orderId)).some((each) => each.hash === hash);
  const isPartial = isPartialOver(live, archived);
  const whole = isPartial ? laidOver(live, archived, mapping) : live;
  const isNewer =
    !isArchived &&
    currentFirst({ item: whole ?? live, archivedAt: null }, { ...version, item: archived }) < 0;

  // A partial write is replaced only if the archive or the restored order has its content.
  const order = isArchived ? archived : isNewer && whole && asWhole(whole);
  const over =
    isPartial && order && unchangedCondition(splitOrder(live)[0], Object.keys(splitOrder(order)[0]));
  if (over) return { order, over };
  return isNewer ? 'newer' : 'older';
};

/** Writes an order, and returns whether DynamoDB now has it. */
const putOrder = async (table: OrdersTable, { order, over }: Write): Promise<boolean> => {
  if (table.byKey) return putItems(table.byKey, order, over);

  // If the id exists, either another writer created it, or an earlier attempt succeeded and its response was lost.
  const put = await table.put(order, over);
  return put.outcome === 'put' || (put.found !== undefined && itemHash(put.found) === itemHash(order));
};

const markPut = async (
  { pool, clock, mapping }: RestoreDeps,
  { orderId }: ArchivedVersion,
  order: Item,
): Promise<void> => {
  // The next run reads the batch again, and removes a row that this mapping would not have archived.
  if (misplacedOrder(order, mapping)) {
    await pool.query(
      'UPDATE archive_batches SET mapping_hash = NULL WHERE batch_id IN (SELECT batch_id FROM archive_receipts WHERE ordem_id = $1)',
      [orderId],
    );
  }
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
