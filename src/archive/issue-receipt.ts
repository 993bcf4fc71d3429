import type { Lake } from '../lake/lake.ts';
import { ExpectedError } from '../platform/errors.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { changedText, findChangedOrder } from './erasure/changed-orders.ts';
import { deskSource, findBatch } from './journal/batches.ts';
import { receiptsOf, saltBytes } from './journal/receipts.ts';
import { versionsOf } from './journal/versions.ts';
import { merkleProof } from './receipts/merkle.ts';
import type { Receipt } from './receipts/receipt.ts';
import { currentVersions } from './table/read-versions.ts';
import { archivedOrdersTable } from './table/schema.ts';
import { planBatches } from './writing/verify.ts';

/**
 * Builds the receipt of an order's current archived version, or of the version with `hash`. The public keys
 * are enough to verify it.
 * @throws ExpectedError if the archive has no verified version of the order
 */
export const makeReceipt = async (
  { db, lake }: { db: Db; lake: Lake },
  { orderId, hash }: { orderId: string; hash?: string },
): Promise<Receipt> => {
  const versions = (await versionsOf(db, orderId)).filter((each) => hash === undefined || each.hash === hash);
  const [version] = await currentVersions(lake, [versions]);
  const batch = version && (await findBatch(db, version.batchId));
  const missing = `order ${orderId} is not in the archive, or its batch is not verified yet`;
  if (!version && (await findChangedOrder({ db, lake }, orderId)))
    throw new ExpectedError(
      `order ${orderId} is archived, but ${changedText}; \`lastro archive show\` prints it`,
      1,
    );
  if (!version || !batch?.statement) throw new ExpectedError(missing, 1);
  const receipts = await receiptsOf(db, batch.batchId);
  const { position } = version;
  // A different id means that the order was erased after the lookup above.
  if (receipts.ids[position] !== orderId) throw new ExpectedError(missing, 1);
  const isDesk = batch.source === deskSource;
  const path = merkleProof(receipts.leaves, position);
  return {
    kind: 'lastro-archive-receipt',
    version: 1,
    order: {
      orderId,
      versionHash: version.hash,
      salt: receipts.salts.toString('hex', position * saltBytes, (position + 1) * saltBytes),
      archivedAt: batch.archivedAt.toISOString(),
    },
    proof: {
      index: position,
      size: receipts.count,
      path: path.map((each) => each.toString('hex')),
    },
    statement: batch.statement,
    // The row's current location. It is not signed, because compaction moves rows.
    locator: {
      ...(!isDesk && { table: archivedOrdersTable }),
      areaId: version.areaId,
      files: isDesk
        ? batch.files.map((key) => `${lake.store.url}/${key}`)
        : (await planBatches(lake, [batch]))(batch).map(({ path }) => path),
      publishedRoot: `${lake.store.url}/${batch.publishedKey}`,
    },
    removal: { outcome: version.outcome, at: version.outcomeAt?.toISOString() ?? null },
  };
};
