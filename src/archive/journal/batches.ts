import { z } from 'zod';
import { addJournalEntry } from '../../platform/journal/journal.ts';
import { assertFence, type Fence } from '../../platform/ledger/leases.ts';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import { monthText, parseMonth } from '../eligibility.ts';
import { insertReceipts, moveReceipts, type NewReceipts, type Outcome } from './receipts.ts';

/** Orders of one area and month that were written to the archive together; see migrations/0006_archive.sql. */
export type Batch = {
  readonly batchId: string;
  readonly runId: string;
  readonly intervalId: string;
  readonly source: string;
  readonly areaId: string;
  readonly month: Date;
  readonly state: 'committed' | 'verified' | 'finished' | 'rejected';
  readonly orders: number;
  readonly bytes: number;
  readonly files: readonly string[];
  readonly archivedAt: Date;
  readonly root: Buffer | null;
  readonly statement: string | null;
  readonly publishedKey: string | null;
  readonly removeAfter: Date | null;
  /** The other areas and months, such as `2025-03`, to which a corrected mapping moved some of its rows. */
  readonly movedTo: readonly { readonly areaId: string; readonly month: string }[];
  /** Identifies the mapping from which its rows were computed. */
  readonly mappingHash: string | null;
};

/** An area and a month of creation, which is one partition of the archive's table. */
export type Window = { readonly areaId: string; readonly month: Date };

export const windowKey = ({ areaId, month }: Window): string => `${monthText(month)} ${areaId}`;

/** The areas and months that may have rows of these batches. */
export const windowsOf = (batches: readonly Pick<Batch, 'areaId' | 'month' | 'movedTo'>[]): Window[] => {
  const windows = batches.flatMap(({ areaId, month, movedTo }) => [
    { areaId, month },
    ...movedTo.map((moved) => ({ areaId: moved.areaId, month: parseMonth(moved.month) })),
  ]);
  return [...new Map(windows.map((window) => [windowKey(window), window])).values()];
};

const columns = `batch_id AS "batchId", run_id AS "runId", interval_id AS "intervalId", source, area_id AS "areaId",
  month::timestamp AT TIME ZONE 'UTC' AS month, state, orders, bytes::float8 AS bytes, files, archived_at AS "archivedAt", root,
  statement, published_key AS "publishedKey", remove_after AS "removeAfter", moved_to AS "movedTo",
  mapping_hash AS "mappingHash"`;

/** Returns the verified batches of a DynamoDB table, by month and area. */
export const archivedBatches = async (db: Db, source: string): Promise<Batch[]> => {
  const { rows } = await db.query<Batch>(
    `SELECT ${columns} FROM archive_batches WHERE source = $1 AND state IN ('verified', 'finished') ORDER BY month, area_id, batch_id`,
    [source],
  );
  return rows;
};

/** Records the mapping from which the rows of these batches were computed. Null if that is not one mapping. */
export const markMapping = async (db: Db, batches: readonly Batch[], hash: string | null): Promise<void> => {
  await db.query('UPDATE archive_batches SET mapping_hash = $2 WHERE batch_id = ANY ($1)', [
    batches.map(({ batchId }) => batchId),
    hash,
  ]);
};

/** Returns the unfinished batches of a DynamoDB table, oldest first. */
export const openBatches = async (db: Db, source: string): Promise<Batch[]> => {
  const { rows } = await db.query<Batch>(
    `SELECT ${columns} FROM archive_batches WHERE source = $1 AND state IN ('committed', 'verified') ORDER BY archived_at, batch_id`,
    [source],
  );
  return rows;
};

export const findBatch = async (db: Db, batchId: string): Promise<Batch | undefined> => {
  const { rows } = await db.query<Batch>(`SELECT ${columns} FROM archive_batches WHERE batch_id = $1`, [
    batchId,
  ]);
  return rows[0];
};

/** Returns batches that are known to be committed, oldest first. */
export const requireBatches = async (db: Db, batchIds: readonly string[]): Promise<Batch[]> => {
  const { rows } = await db.query<Batch>(
    `SELECT ${columns} FROM archive_batches WHERE batch_id = ANY ($1) ORDER BY archived_at, batch_id`,
    [batchIds],
  );
  if (rows.length === batchIds.length) return rows;

  const missing = batchIds.find((id) => !rows.some(({ batchId }) => batchId === id));
  throw new Error(`batch ${missing} is missing from the database after its commit`);
};

export type NewBatch = Omit<
  Batch,
  'state' | 'root' | 'statement' | 'publishedKey' | 'removeAfter' | 'movedTo' | 'mappingHash'
> & {
  readonly snapshotId: string;
  /** The key of a mapped table, as JSON. */
  readonly tableKey?: string | undefined;
};

/** The journal entry of a batch's commit, by which a restored database finds the files of an unsigned batch. */
export const committedEntry = {
  kind: 'archive.batch-committed',
  shape: z.object({ batchId: z.string(), files: z.array(z.string()) }),
};

/**
 * Records a batch and its receipts, in the transaction of its lake commit.
 * @throws FenceLostError; a unique violation if a version is already archived
 */
export const insertBatch = async (
  tx: Tx,
  fence: Fence,
  batch: NewBatch,
  receipts: NewReceipts,
): Promise<void> => {
  await assertFence(tx, fence);
  await tx.query(
    `INSERT INTO archive_batches (batch_id, run_id, interval_id, source, area_id, month, state, orders, bytes, files, snapshot_id, archived_at, table_key)
     VALUES ($1, $2, $3, $4, $5, $6, 'committed', $7, $8, $9, $10, $11, $12)`,
    [
      batch.batchId,
      batch.runId,
      batch.intervalId,
      batch.source,
      batch.areaId,
      batch.month.toISOString().slice(0, 10),
      batch.orders,
      batch.bytes,
      batch.files,
      batch.snapshotId,
      batch.archivedAt,
      batch.tableKey ?? null,
    ],
  );
  await insertReceipts(tx, batch.batchId, receipts);
};

export type Proven = {
  root: Uint8Array;
  statement: string;
  publishedKey: string;
  verifiedAt: Date;
  removeAfter: Date;
};

/** Marks a batch as verified, which allows its orders to be deleted from DynamoDB. */
export const markVerified = async (tx: Tx, fence: Fence, batchId: string, proven: Proven): Promise<void> => {
  await assertFence(tx, fence);
  await tx.query(
    `UPDATE archive_batches SET state = 'verified', root = $2, statement = $3, published_key = $4, verified_at = $5, remove_after = $6
     WHERE batch_id = $1 AND state = 'committed'`,
    [batchId, proven.root, proven.statement, proven.publishedKey, proven.verifiedAt, proven.removeAfter],
  );
};

/**
 * Marks a batch as rejected after its rows were removed from the lake. Deletes its receipts, so that the
 * orders can be archived again.
 */
export const rejectBatch = async (tx: Tx, fence: Fence, batchId: string, detail: unknown): Promise<void> => {
  await assertFence(tx, fence);
  await tx.query('DELETE FROM archive_receipts WHERE batch_id = $1', [batchId]);
  await tx.query(
    `UPDATE archive_batches SET state = 'rejected', finished_at = clock_timestamp(), detail = $2 WHERE batch_id = $1 AND state = 'committed'`,
    [batchId, JSON.stringify(detail)],
  );
};

/**
 * Records the intent to delete orders from DynamoDB, so that an order found missing after a crash counts as
 * deleted by the archive.
 */
export const markRemoving = async (
  tx: Tx,
  fence: Fence,
  batchId: string,
  positions: readonly number[],
): Promise<void> => {
  await assertFence(tx, fence);
  await moveReceipts(
    tx,
    batchId,
    positions.map((position) => ({ position, outcome: 'removing' })),
  );
};

/**
 * The journal entry of a batch that has no deletions pending. Its orders were deleted from DynamoDB by the
 * archive, except those listed in `exceptions`.
 */
export const finishedEntry = {
  kind: 'archive.batch-finished',
  shape: z.object({
    batchId: z.string(),
    finishedAt: z.string(),
    exceptions: z.array(z.object({ position: z.int(), outcome: z.enum(['gone', 'changed', 'unprovable']) })),
  }),
};

/**
 * Marks a batch as finished if none of its orders still awaits deletion from DynamoDB, and writes the
 * deletion outcomes to the journal.
 */
export const finishBatch = async (tx: Tx, fence: Fence, batchId: string): Promise<void> => {
  await assertFence(tx, fence);
  const { rows } = await tx.query<z.output<typeof finishedEntry.shape>>(
    `UPDATE archive_batches b SET state = 'finished', finished_at = clock_timestamp()
     WHERE batch_id = $1 AND state = 'verified'
       AND NOT EXISTS (SELECT FROM archive_receipts r WHERE r.batch_id = b.batch_id AND r.outcome IN ('pending', 'removing'))
     RETURNING batch_id AS "batchId", to_json(finished_at) AS "finishedAt", (
       SELECT coalesce(json_agg(json_build_object('position', position, 'outcome', outcome)), '[]')
       FROM archive_receipts r WHERE r.batch_id = b.batch_id AND outcome NOT IN ('removed', 'erased')) AS exceptions`,
    [batchId],
  );
  if (rows[0]) await addJournalEntry(tx, finishedEntry.kind, rows[0]);
};

/** The deletion outcomes that are reset to `pending` if the order is found in DynamoDB again. */
const formerOutcomes: readonly Outcome[] = ['removing', 'removed', 'gone', 'changed', 'unprovable'];

/**
 * Marks archived order versions as awaiting deletion again, because they are back in DynamoDB: restored,
 * recreated identically, or in a copy of the table. They will be deleted from the table named by `source`.
 */
export const reopenRemoval = async (
  tx: Tx,
  fence: Fence,
  batchId: string,
  positions: readonly number[],
  source: string,
): Promise<void> => {
  await assertFence(tx, fence);
  await moveReceipts(
    tx,
    batchId,
    positions.map((position) => ({ position, outcome: 'pending' })),
    formerOutcomes,
  );
  await tx.query(
    `UPDATE archive_batches SET source = $2, state = CASE state WHEN 'finished' THEN 'verified' ELSE state END, finished_at = NULL
     WHERE batch_id = $1 AND state <> 'rejected'`,
    [batchId, source],
  );
};

/** The `source` of the desk's batches in `archive_batches`. */
export const deskSource = 'desk';
