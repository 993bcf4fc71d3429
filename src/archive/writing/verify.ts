import { type Lake, loadTable, type ScanFile } from '../../lake/lake.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { type PublicJwks, publicJwks, type SigningKeys } from '../../platform/security/signing-keys.ts';
import { ObjectExistsError, readText, type Store } from '../../platform/store/store.ts';
import { messageOf } from '../../shared/errors.ts';
import { monthText } from '../eligibility.ts';
import { hashBytes, type Item, itemHash } from '../items/item.ts';
import { itemOf } from '../items/row-codec.ts';
import type { Batch } from '../journal/batches.ts';
import { windowsOf } from '../journal/batches.ts';
import { type Outcome, openOutcomes, type Receipts, receiptsOf, saltBytes } from '../journal/receipts.ts';
import { merkleRoot } from '../receipts/merkle.ts';
import { leafOf, readStatement, type Statement, signStatement } from '../receipts/receipt.ts';
import type { ArchivedRow } from '../table/parquet-reader.ts';
import { planWindows, rowsOfFile } from '../table/reader.ts';
import { archivedOrdersTable } from '../table/schema.ts';
import type { Rebuilder } from './verify-pool.ts';
import type { RebuiltRows } from './verify-rows.ts';

declare const proof: unique symbol;

/**
 * An order that was read back from the lake and matches its receipt. `delete.ts` accepts only this type, and
 * only this file can create it.
 */
export type VerifiedOrder = {
  readonly [proof]: true;
  readonly batchId: string;
  readonly position: number;
  readonly orderId: string;
  readonly hash: string;
  /** The order's DynamoDB item, as rebuilt from its row in the lake. */
  readonly item: Item;
  readonly outcome: Outcome;
};

export type Difference = { readonly orderId: string; readonly difference: string };

/** The data read back from the lake differs from what was archived. */
export class VerificationError extends ExpectedError {
  readonly differences: readonly Difference[];

  constructor(batchId: string, differences: readonly Difference[]) {
    const shown = differences.slice(0, 5).map(({ orderId, difference }) => `${orderId}: ${difference}`);
    super(
      `batch ${batchId} failed verification with ${differences.length} differences (${shown.join('; ')}${differences.length > 5 ? '; …' : ''}); none of its orders were deleted`,
      1,
    );
    this.name = 'VerificationError';
    this.differences = differences;
  }
}

/** Returns a batch's own files, or all files of its areas and months if its rows have been rewritten. */
export type BatchFiles = (batch: Batch) => ScanFile['file'][];

type VerifyDeps = { readonly lake: Lake; readonly db: Db; readonly filesOf: BatchFiles };

/** Finds the files of these batches in the table's current metadata. */
export const planBatches = async (lake: Lake, batches: readonly Batch[]): Promise<BatchFiles> => {
  const filesIn = await planWindows(lake, await loadTable(lake, archivedOrdersTable), windowsOf(batches));

  return (batch) => {
    const live = windowsOf([batch]).flatMap(filesIn);
    const own = live.filter(({ path }) => batch.files.includes(path));
    return own.length > 0 && own.length === batch.files.length ? own : live;
  };
};

async function* batchRows({ lake, filesOf }: VerifyDeps, batch: Batch): AsyncGenerator<ArchivedRow[]> {
  const archivedAt = batch.archivedAt.getTime();
  for (const file of filesOf(batch)) {
    for await (const rows of rowsOfFile(lake.store, file)) {
      yield rows.filter((row) => row.arquivado_em.getTime() === archivedAt);
    }
  }
}

/** Compares rows that were read back with their batch's receipts, and collects the differences. */
const comparison = (batch: Batch, receipts: Receipts) => {
  const archivedAt = batch.archivedAt.getTime();
  const differences: Difference[] = [];
  const positions = new Map<string, number>();
  for (const [position, orderId] of receipts.ids.entries())
    if (orderId !== null) positions.set(orderId, position);
  const differ = (orderId: string, difference: string): void =>
    void differences.push({ orderId, difference });
  return {
    take: (rows: RebuiltRows): void => {
      const faults = new Map(rows.faults.map(({ at, fault }) => [at, fault]));
      for (const [at, orderId] of rows.ids.entries()) {
        if (rows.archivedAt[at] !== archivedAt) continue;
        const position = positions.get(orderId);
        if (position === undefined) {
          differ(orderId, 'the order is not in the batch, or appears twice');
          continue;
        }
        positions.delete(orderId);
        const fault =
          faults.get(at) ?? (isSameHash(rows.hashes, at, receipts.hashes, position) ? null : anotherHash);
        if (fault !== null) differ(orderId, fault);
      }
    },
    end: (): readonly Difference[] => {
      for (const orderId of positions.keys()) differ(orderId, 'it cannot be read back');
      if (receipts.count !== batch.orders)
        differ(batch.batchId, `${receipts.count} receipts for ${batch.orders} orders`);
      return differences;
    },
  };
};

const isSameHash = (one: Uint8Array, at: number, other: Buffer, position: number): boolean =>
  other.compare(
    one,
    at * hashBytes,
    (at + 1) * hashBytes,
    position * hashBytes,
    (position + 1) * hashBytes,
  ) === 0;

/**
 * Reads a committed batch back through the table's current metadata, with a Parquet library independent of
 * the writer. Rebuilds every item, compares its hash with that of the DynamoDB item, and checks the count.
 * @throws VerificationError
 */
export const verifyBatch = async (
  { lake, db, filesOf, rebuilder }: VerifyDeps & { rebuilder: Rebuilder },
  batch: Batch,
): Promise<{ receipts: Receipts; root: Buffer }> => {
  const files = filesOf(batch);
  const receipts = await receiptsOf(db, batch.batchId);
  const compared = comparison(batch, receipts);
  for (const file of files) await rebuilder.rebuild(lake.store, file, compared.take);
  const differences = compared.end();
  if (differences.length > 0) throw new VerificationError(batch.batchId, differences);
  return { receipts, root: merkleRoot(receipts.leaves) };
};

const anotherHash = 'the hash of the item rebuilt from its row does not match the archived hash';

/** Rebuilds a row's item, or returns the reason why it does not match the receipt's hash. */
const rebuilt = (row: ArchivedRow, receiptHash: string): Item | string => {
  try {
    const item = itemOf(row);
    return itemHash(item) === receiptHash ? item : anotherHash;
  } catch (error) {
    return messageOf(error);
  }
};

export const statementOf = (
  batch: Pick<Batch, 'batchId' | 'source' | 'areaId' | 'month' | 'orders' | 'archivedAt'>,
  root: Buffer,
): Statement => ({
  batch: batch.batchId,
  source: batch.source,
  areaId: batch.areaId,
  month: monthText(batch.month),
  orders: batch.orders,
  root: root.toString('hex'),
  archivedAt: batch.archivedAt.toISOString(),
});

export const rootsFolder = 'archive/roots/';

/** Where a batch's signed statement is published. */
export const rootKey = (batchId: string): string => `${rootsFolder}${batchId}.jws`;

/**
 * Signs a batch's statement (its summary, with the Merkle root) and writes it to the object store.
 * Idempotent.
 * @throws Error if a different statement is already stored under its key
 */
export const publishRoot = async (
  { store, keys }: { store: Store; keys: SigningKeys },
  statement: Statement,
  publishedKey = rootKey(statement.batch),
): Promise<{ statement: string; publishedKey: string }> => {
  const signed = await signStatement(keys, statement);
  try {
    await store.put(publishedKey, signed, { ifNoneMatch: true });
    return { statement: signed, publishedKey };
  } catch (error) {
    if (!(error instanceof ObjectExistsError)) throw error;
    const found = await readText(store, publishedKey);
    if (found === signed) return { statement: found, publishedKey };
    // The signing keys may have been rotated since an earlier run stored this statement and crashed, so
    // compare the statement's content rather than its signature.
    const existing = await readStatement(publicJwks(keys), found);
    if (
      typeof existing !== 'string' &&
      existing.root === statement.root &&
      existing.orders === statement.orders
    ) {
      return { statement: found, publishedKey };
    }
    throw new Error(
      `${publishedKey} does not match the batch's statement; none of its orders will be deleted`,
    );
  }
};

/** Creates verification errors that concern the whole batch rather than one order. */
const faultOf =
  ({ batchId }: Batch) =>
  (difference: string): VerificationError =>
    new VerificationError(batchId, [{ orderId: batchId, difference }]);

/**
 * Checks the signature of a batch's published statement (its signed summary), and that the batch's receipts
 * match the Merkle root in it.
 * @throws VerificationError
 */
export const requireStatement = async (
  { lake, jwks }: { lake: Lake; jwks: PublicJwks },
  batch: Batch,
  receipts: Receipts,
): Promise<void> => {
  const fault = faultOf(batch);
  const published = await readText(lake.store, batch.publishedKey ?? 'absent');
  if (published !== batch.statement)
    throw fault('the published statement does not match the one in the database');
  const statement = await readStatement(jwks, published);
  if (typeof statement === 'string') throw fault(statement);
  const root = merkleRoot(receipts.leaves).toString('hex');
  if (statement.batch !== batch.batchId || statement.orders !== receipts.count || statement.root !== root)
    throw fault('the receipts do not match the signed root');
};

const ordersAtOnce = 500;

/**
 * Yields a batch's orders that await deletion from DynamoDB, in groups of 500. It first checks the batch's
 * signed statement and Merkle root, then reads each order back from the lake and checks it against its Merkle
 * leaf and hash.
 * @throws VerificationError
 */
export async function* verifiedOrders(
  deps: VerifyDeps & { jwks: PublicJwks },
  batch: Batch,
): AsyncGenerator<VerifiedOrder[]> {
  const receipts = await receiptsOf(deps.db, batch.batchId);
  await requireStatement(deps, batch, receipts);
  const open = new Map<string, number>();
  for (const [position, orderId] of receipts.ids.entries()) {
    if (orderId !== null && openOutcomes.includes(receipts.outcomes[position] as Outcome))
      open.set(orderId, position);
  }
  if (open.size === 0) return;
  const fault = faultOf(batch);
  const archivedAt = batch.archivedAt.toISOString();
  const partOf = (block: Buffer, position: number, size: number): string =>
    block.toString('hex', position * size, (position + 1) * size);
  let found: VerifiedOrder[] = [];
  for await (const rows of batchRows(deps, batch)) {
    for (const row of rows) {
      const { ordem_id: orderId } = row;
      const position = open.get(orderId);
      if (position === undefined) continue;
      const hash = partOf(receipts.hashes, position, hashBytes);
      if (hash !== row.hash_versao) continue;
      open.delete(orderId);
      const item = rebuilt(row, hash);
      if (typeof item === 'string') throw fault(`${orderId}: ${item}`);
      const salt = partOf(receipts.salts, position, saltBytes);
      const leaf = leafOf({ orderId, versionHash: hash, salt, archivedAt });
      if (leaf.compare(receipts.leaves, position * hashBytes, (position + 1) * hashBytes) !== 0)
        throw fault(`${orderId}: the Merkle leaf does not match the order`);
      const outcome = receipts.outcomes[position];
      found.push({ batchId: batch.batchId, position, orderId, hash, item, outcome } as VerifiedOrder);
      if (found.length >= ordersAtOnce) {
        yield found;
        found = [];
      }
    }
  }
  if (found.length > 0) yield found;
  const [missing] = open.keys();
  if (missing !== undefined) throw fault(`${open.size} orders cannot be read back, including ${missing}`);
}
