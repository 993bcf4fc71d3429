import { z } from 'zod';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import { hashBytes } from '../items/item.ts';

export type Outcome = 'pending' | 'removing' | 'removed' | 'gone' | 'changed' | 'unprovable' | 'erased';

/** The receipt outcomes which mean that the order's deletion from DynamoDB is not finished. */
export const openOutcomes: readonly Outcome[] = ['pending', 'removing'];

export const saltBytes = 16;

/**
 * A batch's receipts, indexed by position. They are packed into buffers, since a batch has up to 100,000. An
 * erased order has a null id, and zeros as its hash and salt.
 */
export type Receipts = {
  readonly count: number;
  readonly ids: readonly (string | null)[];
  /** Merkle leaves and version hashes, 32 bytes per order each. */
  readonly leaves: Buffer;
  readonly hashes: Buffer;
  /** Salts, 16 bytes per order. */
  readonly salts: Buffer;
  readonly outcomes: readonly Outcome[];
};

/**
 * Loads all receipts of a batch.
 * @throws Error if positions are missing, which means that rows were deleted externally
 */
export const receiptsOf = async (db: Db, batchId: string): Promise<Receipts> => {
  const { rows } = await db.query<Receipts & { last: number }>(
    `SELECT count(*)::int AS count, coalesce(max(position), -1) AS last,
       coalesce(json_agg(ordem_id ORDER BY position), '[]') AS ids,
       coalesce(string_agg(leaf, ''::bytea ORDER BY position), '') AS leaves,
       coalesce(string_agg(coalesce(version_hash, decode(repeat('00', ${hashBytes}), 'hex')), ''::bytea ORDER BY position), '') AS hashes,
       coalesce(string_agg(coalesce(salt, decode(repeat('00', ${saltBytes}), 'hex')), ''::bytea ORDER BY position), '') AS salts,
       coalesce(json_agg(outcome ORDER BY position), '[]') AS outcomes
     FROM archive_receipts WHERE batch_id = $1`,
    [batchId],
  );
  const { last, ...receipts } = rows[0] as Receipts & { last: number };
  if (receipts.count !== last + 1)
    throw new Error(
      `batch ${batchId} is missing receipts: found ${receipts.count}, but the last index is ${last}`,
    );
  return receipts;
};

export type NewReceipts = {
  readonly orders: StagedOrders;
  readonly salts: Buffer;
  readonly leaves: Buffer;
};

/** Rows per INSERT. The limit bounds memory, since the parameters are copied several times. */
const rowsAtOnce = 20_000;

/**
 * Inserts a batch's receipts. The hashes are sent as one binary parameter that PostgreSQL splits, because the
 * elements of a bytea array would each be encoded as text.
 * @throws a unique violation if a version is already archived
 */
export const insertReceipts = async (
  tx: Tx,
  batchId: string,
  { orders, salts, leaves }: NewReceipts,
): Promise<void> => {
  for (let at = 0; at < orders.ids.length; at += rowsAtOnce) {
    const to = Math.min(at + rowsAtOnce, orders.ids.length);
    const part = (block: Buffer, size: number): Buffer => block.subarray(at * size, to * size);
    await tx.query(
      `INSERT INTO archive_receipts (batch_id, position, leaf, ordem_id, version_hash, salt, versao)
       SELECT $1, $2 + n - 1, substring($3::bytea FROM ((n - 1) * ${hashBytes} + 1)::int FOR ${hashBytes}), id,
         substring($4::bytea FROM ((n - 1) * ${hashBytes} + 1)::int FOR ${hashBytes}),
         substring($5::bytea FROM ((n - 1) * ${saltBytes} + 1)::int FOR ${saltBytes}), versao
       FROM unnest($6::text[], $7::bigint[]) WITH ORDINALITY AS r (id, versao, n)`,
      [
        batchId,
        at,
        part(leaves, hashBytes),
        part(orders.hashes, hashBytes),
        part(salts, saltBytes),
        orders.ids.slice(at, to),
        orders.versions.slice(at, to).map((each) => each?.toString() ?? null),
      ],
    );
  }
};

export type Move = {
  readonly position: number;
  readonly outcome: Outcome;
  /** The size that a removed order had in DynamoDB. */
  readonly removedBytes?: number;
};

/**
 * Updates the deletion outcomes in a batch's receipts, skipping receipts whose current outcome is not in
 * `from`.
 */
export const moveReceipts = async (
  db: Db,
  batchId: string,
  moves: readonly Move[],
  from: readonly Outcome[] = openOutcomes,
): Promise<void> => {
  await db.query(
    `UPDATE archive_receipts r SET outcome = o.outcome, outcome_at = clock_timestamp(), removed_bytes = o.bytes
     FROM unnest($2::int[], $3::text[], $5::bigint[]) AS o (position, outcome, bytes)
     WHERE r.batch_id = $1 AND r.position = o.position AND r.outcome = ANY ($4)`,
    [
      batchId,
      moves.map(({ position }) => position),
      moves.map(({ outcome }) => outcome),
      from,
      moves.map(({ removedBytes }) => removedBytes ?? null),
    ],
  );
};

const receiptPosition = z.object({ batchId: z.string(), position: z.int() });

export type ReceiptPosition = z.output<typeof receiptPosition>;

/** The journal entry that lists the receipts cleared by an erasure. It names neither orders nor people. */
export const erasedEntry = {
  kind: 'archive.receipts-erased',
  shape: z.object({ receipts: z.array(receiptPosition) }),
};

/**
 * Clears the order id, version, hash and salt of receipts. Their Merkle leaves stay, so the proofs of all
 * other orders remain valid.
 */
export const eraseReceipts = async (db: Db, receipts: readonly ReceiptPosition[]): Promise<void> => {
  await db.query(
    `UPDATE archive_receipts r SET outcome = 'erased', outcome_at = clock_timestamp(), ordem_id = NULL, version_hash = NULL, salt = NULL, versao = NULL
     FROM unnest($1::text[], $2::int[]) AS e (batch_id, position)
     WHERE r.batch_id = e.batch_id AND r.position = e.position AND r.outcome <> 'erased'`,
    [receipts.map(({ batchId }) => batchId), receipts.map(({ position }) => position)],
  );
};

export type KnownVersion = {
  readonly batchId: string;
  readonly position: number;
  readonly hash: string;
  readonly outcome: Outcome;
  /** The DynamoDB table that this version of the order was last archived from. */
  readonly source: string;
};

const listed = 'ARRAY(SELECT json_array_elements_text($1::json))';

/**
 * Returns the archived versions of these orders, and the time until which each restored order stays in
 * DynamoDB.
 */
export const knownVersions = async (
  db: Db,
  orderIds: readonly string[],
): Promise<{ versions: Map<string, KnownVersion[]>; keptUntil: Map<string, Date> }> => {
  const versions = new Map<string, KnownVersion[]>();
  if (orderIds.length === 0) return { versions, keptUntil: new Map() };
  // Send the ids as one JSON string, because the PostgreSQL driver would quote each element of an array
  // separately.
  const ids = [JSON.stringify(orderIds)];
  const restoresQuery = db.query<{ ordem_id: string; keep_until: Date }>(
    `SELECT ordem_id, keep_until FROM archive_restores WHERE ordem_id = ANY (${listed})`,
    ids,
  );
  restoresQuery.catch(() => {});
  const found = await db.query<KnownVersion & { orderId: string }>(
    `SELECT ordem_id AS "orderId", batch_id AS "batchId", position, encode(version_hash, 'hex') AS hash, outcome, source
     FROM archive_receipts JOIN archive_batches USING (batch_id) WHERE ordem_id = ANY (${listed})`,
    ids,
  );
  for (const { orderId, ...version } of found.rows) {
    versions.set(orderId, [...(versions.get(orderId) ?? []), version]);
  }
  const kept = await restoresQuery;
  return { versions, keptUntil: new Map(kept.rows.map((row) => [row.ordem_id, row.keep_until])) };
};

/**
 * The ids, hashes and version numbers of the orders in a staging file, by position. It uses arrays and
 * buffers rather than an object per order, since a run holds this for the orders being archived and for those
 * being staged next.
 */
export type StagedOrders = {
  readonly ids: readonly string[];
  /** Hash of each order's content, 32 bytes each. */
  readonly hashes: Buffer;
  readonly versions: readonly (bigint | null)[];
};
