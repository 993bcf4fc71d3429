import { type Lake, loadTable } from '../../lake/lake.ts';
import * as ledger from '../../platform/ledger/ledger.ts';
import { type Tx, transaction } from '../../platform/postgres/pool.ts';
import { newId } from '../../shared/ids.ts';
import { parseMonth } from '../eligibility.ts';
import { itemHash } from '../items/item.ts';
import { itemOf } from '../items/row-codec.ts';
import { findBatch, insertBatch, markVerified, rejectBatch, windowsOf } from '../journal/batches.ts';
import type { MovedRows } from '../journal/moves.ts';
import { eraseReceipts, knownVersions, moveReceipts, type ReceiptPosition } from '../journal/receipts.ts';
import { type ArchiveRun, startWindow } from '../journal/runs.ts';
import { merkleRoot } from '../receipts/merkle.ts';
import { makeLeaves, type Statement } from '../receipts/receipt.ts';
import { readStoredReceipts, type StoredReceipts, storeReceipts } from '../receipts/stored-receipts.ts';
import { liveRowsOfFile } from '../table/deleted-rows.ts';
import { scanWindow } from '../table/reader.ts';
import { archivedOrdersTable } from '../table/schema.ts';
import type { ArchiveDeps } from '../writing/dependencies.ts';
import { publishRoot, rootKey } from '../writing/verify.ts';

export type RecoverDeps = Pick<ArchiveDeps, 'pool' | 'lake' | 'keys' | 'removeDelayMs'>;

/** A batch's published statement (its signed summary), both parsed and as a JWS. */
export type SignedBatch = { readonly statement: Statement; readonly jws: string };

/**
 * Order counts of a recovered batch. `missing` counts orders that the batch's receipts or signed statement
 * include, but the archive table lacks.
 */
export type RecoveredBatch = { readonly orders: number; readonly missing: number };

type FoundRow = { readonly hash: string; readonly version: bigint | null };
type FoundRows = {
  readonly rows: ReadonlyMap<string, FoundRow>;
  readonly files: string[];
  readonly bytes: number;
};

/** Reads a batch's rows from the current table, and skips rows whose content does not match their hash. */
const findRows = async (
  lake: Lake,
  { areaId, month, archivedAt }: Statement,
  movedTo: readonly MovedRows[] = [],
): Promise<FoundRows> => {
  const table = await loadTable(lake, archivedOrdersTable);
  const rows = new Map<string, FoundRow>();
  const files = new Map<string, number>();
  const time = Date.parse(archivedAt);
  const windows = windowsOf([{ areaId, month: parseMonth(month), movedTo }]);
  for (const scanned of (await Promise.all(windows.map((window) => scanWindow(lake, table, window)))).flat())
    for await (const group of liveRowsOfFile(lake.store, table, scanned))
      for (const row of group) {
        if (row.arquivado_em.getTime() !== time || itemHash(itemOf(row)) !== row.hash_versao) continue;
        rows.set(row.ordem_id, { hash: row.hash_versao, version: row.versao });
        files.set(scanned.file.path, scanned.file.bytes);
      }
  return { rows, files: [...files.keys()], bytes: files.values().reduce((sum, bytes) => sum + bytes, 0) };
};

/**
 * Rebuilds the database record of a signed batch that is missing or unverified there, from its stored
 * receipts.
 * @returns undefined if the store has no receipts that match the signed root
 */
export const recoverBatch = async (
  deps: RecoverDeps,
  run: ArchiveRun,
  signed: SignedBatch,
  { erased, moves }: { erased: readonly ReceiptPosition[]; moves: readonly MovedRows[] },
): Promise<RecoveredBatch | undefined> => {
  const { statement } = signed;
  const stored = await readStoredReceipts(deps.lake.store, statement);
  if (stored?.count !== statement.orders || merkleRoot(stored.leaves).toString('hex') !== statement.root)
    return undefined;
  // An interrupted erasure may not have updated the receipts file in the object store, so clear the erased
  // orders' ids here.
  const gone = new Set(
    erased.flatMap(({ batchId, position }) => (batchId === statement.batch ? [position] : [])),
  );
  const receipts = { ...stored, ids: stored.ids.map((id, position) => (gone.has(position) ? null : id)) };
  const found = await findRows(
    deps.lake,
    statement,
    moves.filter(({ batchId }) => batchId === statement.batch),
  );
  await recordBatch(deps, run, signed, receipts, found);
  const ids = receipts.ids.filter((id) => id !== null);
  const orders = ids.filter((id) => found.rows.has(id)).length;
  return { orders, missing: ids.length - orders };
};

/**
 * Issues new receipts for a signed batch whose receipts are lost (release 0.2.0 stored none). The rows become
 * a new batch with a new signed root. Receipts that were already issued stay valid.
 */
export const reissueBatch = async (
  deps: RecoverDeps,
  run: ArchiveRun,
  { statement }: SignedBatch,
): Promise<RecoveredBatch> => {
  const { lake, pool, keys } = deps;
  const found = await findRows(lake, statement);
  // If the database has this batch as unverified, drop its receipts first; otherwise its rows would be
  // filtered out below as already archived.
  await transaction(pool, (tx) => rejectIfUnproven(tx, run, statement.batch));
  const { versions } = await knownVersions(pool, [...found.rows.keys()]);
  const rows = [...found.rows].filter(
    ([id, { hash }]) => !versions.get(id)?.some((known) => known.hash === hash),
  );
  if (rows.length > 0) {
    const ids = rows.map(([id]) => id);
    const hashes = Buffer.from(rows.map(([, { hash }]) => hash).join(''), 'hex');
    const receipts = { count: ids.length, ids, hashes, ...makeLeaves({ ids, hashes }, statement.archivedAt) };
    const root = merkleRoot(receipts.leaves).toString('hex');
    const next = { ...statement, batch: newId('arc', new Date()), orders: ids.length, root };
    await storeReceipts(lake.store, next.batch, receipts);
    const { statement: jws } = await publishRoot({ store: lake.store, keys }, next);
    await recordBatch(deps, run, { statement: next, jws }, receipts, found);
  }
  return { orders: found.rows.size, missing: Math.max(0, statement.orders - found.rows.size) };
};

/**
 * Records a signed batch as replaced by a new batch, or as lost, so that later reconciliations skip its
 * published Merkle root.
 */
export const retireBatch = (
  { pool }: RecoverDeps,
  run: ArchiveRun,
  { statement }: SignedBatch,
): Promise<void> =>
  transaction(pool, async (tx) => {
    if (await findBatch(tx, statement.batch)) return;
    const none = Buffer.alloc(0);
    const receipts = { count: 0, ids: [], hashes: none, salts: none, leaves: none };
    await insertInWindow(tx, run, statement, receipts, { rows: new Map(), files: [], bytes: 0 });
    await rejectIfUnproven(tx, run, statement.batch);
  });

const rejectIfUnproven = async (tx: Tx, { fence }: ArchiveRun, batchId: string): Promise<void> => {
  if ((await findBatch(tx, batchId))?.state === 'committed')
    await rejectBatch(tx, fence, batchId, { reason: 'its receipts were lost in a restore' });
};

const recordBatch = (
  { pool, removeDelayMs }: RecoverDeps,
  run: ArchiveRun,
  { statement, jws }: SignedBatch,
  receipts: StoredReceipts,
  found: FoundRows,
): Promise<void> =>
  transaction(pool, async (tx) => {
    const batchId = statement.batch;
    if (!(await findBatch(tx, batchId))) await insertInWindow(tx, run, statement, receipts, found);
    const positions = [...receipts.ids.keys()];
    await eraseReceipts(
      tx,
      positions.flatMap((position) => (receipts.ids[position] === null ? [{ batchId, position }] : [])),
    );
    // The orders may already be deleted from DynamoDB. If the journal lacks their deletion outcomes, the next
    // archive run determines them.
    await moveReceipts(
      tx,
      batchId,
      positions.map((position) => ({ position, outcome: 'removing' })),
    );
    const verifiedAt = new Date(statement.archivedAt);
    await markVerified(tx, run.fence, batchId, {
      root: Buffer.from(statement.root, 'hex'),
      statement: jws,
      publishedKey: rootKey(batchId),
      verifiedAt,
      removeAfter: new Date(verifiedAt.getTime() + removeDelayMs),
    });
  });

/** Inserts a batch, and records its area and month as done in the ledger. */
const insertInWindow = async (
  tx: Tx,
  run: ArchiveRun,
  statement: Statement,
  { ids, hashes, salts, leaves }: StoredReceipts,
  { rows, files, bytes }: FoundRows,
): Promise<void> => {
  const { fence, runId } = run;
  const window = { areaId: statement.areaId, month: parseMonth(statement.month) };
  const intervalId = await startWindow(tx, run, window);
  const batch = {
    ...window,
    batchId: statement.batch,
    runId,
    intervalId,
    source: statement.source,
    orders: statement.orders,
    bytes,
    files,
    snapshotId: '',
    archivedAt: new Date(statement.archivedAt),
  };
  const orders = {
    // An erased receipt has no order id, so it is inserted with a unique placeholder id, which the same
    // transaction clears.
    ids: ids.map((id, position) => id ?? `${statement.batch}/${position}`),
    hashes,
    versions: ids.map((id) => rows.get(id ?? '')?.version ?? null),
  };
  await insertBatch(tx, fence, batch, { orders, salts, leaves });
  await ledger.markDone(tx, { id: intervalId, fence, runId, output: { run: runId, recovered: true } });
};
