import { hash } from 'node:crypto';
import * as ledger from '../../platform/ledger/ledger.ts';
import { type Db, type Tx, transaction } from '../../platform/postgres/pool.ts';
import type { Store } from '../../platform/store/store.ts';
import { cpfsIn } from '../../shared/cpf-mentions.ts';
import { newId } from '../../shared/ids.ts';
import { deskSource, insertBatch, markVerified } from '../journal/batches.ts';
import { eraseReceipts } from '../journal/receipts.ts';
import { type ArchiveRun, startWindow } from '../journal/runs.ts';
import { merkleRoot } from '../receipts/merkle.ts';
import { makeLeaves } from '../receipts/receipt.ts';
import type { ArchiveDeps } from '../writing/dependencies.ts';
import { publishRoot, statementOf, VerificationError } from '../writing/verify.ts';
import { bodyOf, type CopyLocation, copiesKey, copySql, deskFolder, hashOf, seal, unseal } from './copy.ts';
import type { DueOrders } from './due.ts';
import { readCopiesFile } from './read.ts';

/** What stays searchable of an order's body; see `archived_copies`. */
type BodyIndex = { hasEvidence: boolean; mentions: string; codes: Buffer };

type SealedOrder = CopyLocation & BodyIndex & { sealed: Buffer };

const indexOf = (copy: string): BodyIndex => {
  const { evidencias, partes, outras_decisoes } = bodyOf(copy);
  const decisions = [...partes, ...outras_decisoes];
  const texts = [
    ...evidencias.flatMap(({ consulta, endereco, corpo }) => [consulta, endereco, corpo]),
    ...decisions.flatMap(({ entrada, saida }) => [entrada, saida]),
  ];
  const certificates = decisions.flatMap(({ certificado }) => certificado ?? []);

  return {
    hasEvidence: evidencias.length > 0,
    mentions: [...new Set(texts.flatMap((text) => cpfsIn(text ?? '')))].join(),
    codes: Buffer.concat(certificates.map((one) => hash('sha256', one, 'buffer').subarray(0, 10))),
  };
};

/** Few, because the evidence of one order can take megabytes. */
const ordersPerRead = 25;

const sealOrders = async (db: Db, batchId: string, orderKeys: readonly string[]): Promise<SealedOrder[]> => {
  const orders: SealedOrder[] = [];
  let offset = 0;

  for (let at = 0; at < orderKeys.length; at += ordersPerRead) {
    const { rows } = await db.query<{ orderKey: string; copy: string }>(
      `SELECT envelope_id AS "orderKey", ${copySql} AS copy FROM envelopes e WHERE envelope_id = ANY ($2) ORDER BY envelope_id`,
      [batchId, orderKeys.slice(at, at + ordersPerRead)],
    );

    for (const { orderKey, copy } of rows) {
      const { key, sealed } = seal(copy);
      const place = { batchId, position: orders.length, offset, length: sealed.length };
      orders.push({ orderKey, ...place, key, sealed, hash: hashOf(copy), ...indexOf(copy) });
      offset += sealed.length;
    }
  }
  return orders;
};

/**
 * Reads a batch's file back from the object store, and compares each copy with the hash of its order.
 * @throws VerificationError
 */
export const verifyCopies = async (
  store: Store,
  batchId: string,
  copies: readonly CopyLocation[],
): Promise<void> => {
  const bytes = await readCopiesFile(store, batchId);
  const differences = copies
    .filter((location) => unseal(bytes, location) === null)
    .map(({ orderKey }) => ({ orderId: orderKey, difference: 'it cannot be read back' }));

  if (differences.length > 0) throw new VerificationError(batchId, differences);
};

/** Stores the keys of the copies. An order that was deleted since it was read gets none, and loses its receipt. */
const insertCopies = async (tx: Tx, batchId: string, orders: readonly SealedOrder[]): Promise<void> => {
  const columns = [
    'orderKey',
    'position',
    'offset',
    'length',
    'key',
    'hasEvidence',
    'mentions',
    'codes',
  ] as const;
  const { rows: deleted } = await tx.query<{ batchId: string; position: number }>(
    `WITH copies AS (
       SELECT *, EXISTS (SELECT FROM envelopes WHERE envelope_id = c.id FOR KEY SHARE) AS is_stored
       FROM unnest($2::text[], $3::int[], $4::int[], $5::int[], $6::bytea[], $7::boolean[], $8::text[], $9::bytea[])
         AS c (id, position, byte_offset, byte_length, key, has_evidence, mentions, codes)
     ), inserted AS (
       INSERT INTO archived_copies (envelope_id, batch_id, position, byte_offset, byte_length, key, has_evidence, mentions, codes)
       SELECT id, $1, position, byte_offset, byte_length, key, has_evidence, mentions, codes FROM copies WHERE is_stored
       ON CONFLICT DO NOTHING
     )
     SELECT $1::text AS "batchId", position FROM copies WHERE NOT is_stored`,
    [batchId, ...columns.map((column) => orders.map((order) => order[column]))],
  );
  await eraseReceipts(tx, deleted);
};

/**
 * Writes the copies of due orders to one file, verifies it, and signs its Merkle root. One transaction then records the
 * batch, its receipts and its keys. A crash before that leaves a file that nobody can decrypt.
 * @returns undefined if all the orders have been deleted since they were selected
 * @throws VerificationError
 */
export const writeDeskBatch = async (
  { pool, lake: { store }, keys, clock, removeDelayMs, failpoint }: ArchiveDeps,
  run: ArchiveRun,
  { areaId, month, orderKeys }: DueOrders,
): Promise<{ batchId: string; bytes: number } | undefined> => {
  const { runId, fence } = run;
  const archivedAt = clock();
  const batchId = newId('arc', archivedAt);
  const orders = await sealOrders(pool, batchId, orderKeys);
  if (orders.length === 0) return undefined;
  await failpoint?.('desk-after-read');

  const file = Buffer.concat(orders.map(({ sealed }) => sealed));
  await store.put(copiesKey(batchId), file, { ifNoneMatch: true });
  await failpoint?.('desk-after-write');
  await verifyCopies(store, batchId, orders);

  const staged = {
    ids: orders.map(({ orderKey }) => orderKey),
    hashes: Buffer.concat(orders.map(({ hash }) => hash)),
    versions: orders.map(() => null),
  };
  const receipts = { orders: staged, ...makeLeaves(staged, archivedAt.toISOString()) };
  const root = merkleRoot(receipts.leaves);
  const batch = { batchId, source: deskSource, areaId, month, orders: orders.length, archivedAt };
  // The root is not with those of the lake's batches, which a restored database must recover: one that lacks this
  // batch still has the bodies.
  const published = await publishRoot(
    { store, keys },
    statementOf(batch, root),
    `${deskFolder}${batchId}.jws`,
  );
  await failpoint?.('desk-after-publish');

  await transaction(pool, async (tx) => {
    const intervalId = await startWindow(tx, run, { areaId, month });
    const stored = {
      runId,
      intervalId,
      bytes: file.length,
      files: [copiesKey(batchId)],
      snapshotId: '',
    };
    await insertBatch(tx, fence, { ...batch, ...stored }, receipts);
    await insertCopies(tx, batchId, orders);

    const verifiedAt = clock();
    const removeAfter = new Date(verifiedAt.getTime() + removeDelayMs);
    await markVerified(tx, fence, batchId, { root, ...published, verifiedAt, removeAfter });
    await ledger.markDone(tx, { id: intervalId, fence, runId, output: { run: runId } });
    await failpoint?.('desk-before-commit');
  });
  await failpoint?.('desk-after-commit');

  return { batchId, bytes: file.length };
};
