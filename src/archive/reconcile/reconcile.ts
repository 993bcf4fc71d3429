import { setTimeout as sleep } from 'node:timers/promises';
import { checkTable, commit, findTable, type Lake, listUnreferenced, releaseFiles } from '../../lake/lake.ts';
import { runLeaseTtlMs } from '../../platform/jobs/run-lease.ts';
import { runUnderLease } from '../../platform/jobs/runs.ts';
import { type Backlog, bodiesOf, upsertRows } from '../../platform/journal/replay.ts';
import { LeaseHeldError } from '../../platform/ledger/leases.ts';
import { type Db, transaction } from '../../platform/postgres/pool.ts';
import { publicJwks } from '../../platform/security/signing-keys.ts';
import { readText } from '../../platform/store/store.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { missingDeskFiles } from '../desk/files.ts';
import { dropLookup, finishErasures, type PurgeDeps } from '../erasure/purge.ts';
import { finishedEntry, rejectBatch } from '../journal/batches.ts';
import { movedEntry, recordMove } from '../journal/moves.ts';
import { erasedEntry, eraseReceipts } from '../journal/receipts.ts';
import { type ArchiveRun, noCounts, pipeline, sourceOf, tableOf } from '../journal/runs.ts';
import { readStatement } from '../receipts/receipt.ts';
import { removeStoredReceipts } from '../receipts/stored-receipts.ts';
import { orderLookupTable, refreshOrderLookup } from '../table/lookup-index.ts';
import { archivedOrdersTable } from '../table/schema.ts';
import { type MaintenanceDeps, withTools } from '../writing/compact.ts';
import { rootKey, rootsFolder } from '../writing/verify.ts';
import {
  type RecoverDeps,
  recoverBatch,
  reissueBatch,
  retireBatch,
  type SignedBatch,
} from './recover-batch.ts';
import { type RolledForward, rollTableForward } from './roll-forward.ts';
import { findUnsignedBatches } from './unsigned-batches.ts';

export type ReconcileArchiveDeps = RecoverDeps & MaintenanceDeps & PurgeDeps;

export type ReconcileArchiveRequest = {
  readonly backlog: Backlog;
  /** Ids of the signed batches that are missing or unverified in the database, from `findUnknownBatches`. */
  readonly unknownBatches: readonly string[];
  /** If false, only the database is changed, never the object store. */
  readonly writesStore: boolean;
  readonly acceptLoss: boolean;
};

/** What a reconciliation did to the archive. */
export type ArchiveReconciled = {
  readonly rolledForward: RolledForward;
  readonly batches: number;
  readonly orders: number;
  /** Number of recovered batches that got new receipts because theirs were missing from the store. */
  readonly reissuedBatches: number;
  /**
   * Number of batches that were committed but never signed. Their rows were removed from the archive table;
   * the orders are still in DynamoDB.
   */
  readonly undoneBatches: number;
  /**
   * Number of orders in recovered batches whose rows another SQL engine has since deleted from the archive
   * table.
   */
  readonly deletedOrders: number;
  readonly areas: number;
  readonly erasures: number;
  readonly putBackOrders: number;
  /** A message for each part of the archive that could not be recovered. */
  readonly problems: readonly string[];
};

/**
 * Lists the batches that have a published Merkle root but are missing or unverified in the database. Call it
 * before reading the journal entries that the database lacks.
 */
export const findUnknownBatches = async ({
  pool,
  lake,
}: Pick<RecoverDeps, 'pool' | 'lake'>): Promise<string[]> => {
  const ids = await Array.fromAsync(lake.store.list(rootsFolder), ({ key }) =>
    key.slice(rootsFolder.length, -4),
  );
  const { rows } = await pool.query<{ id: string }>(
    `SELECT id FROM unnest($1::text[]) id
     WHERE NOT EXISTS (SELECT FROM archive_batches WHERE batch_id = id AND state <> 'committed') ORDER BY id`,
    [ids],
  );
  return rows.map(({ id }) => id);
};

/**
 * Brings the archive's state in a restored database up to date: the archive table, batches, receipts, ledger,
 * erasures, legal holds and records of orders restored to DynamoDB. Never contacts DynamoDB, deletes nothing,
 * and is safe to repeat.
 */
export const reconcileArchive = async (
  deps: ReconcileArchiveDeps,
  request: ReconcileArchiveRequest,
): Promise<ArchiveReconciled> => {
  const { pool, lake } = deps;
  const { backlog } = request;
  const replay = (kind: string, table: string, key: string): Promise<number> =>
    upsertRows(pool, { table, key }, bodiesOf(backlog, kind));
  const areas = await replay('archive.area', 'archive_areas', 'area_id');
  const erasures = await replay('archive.erasure', 'archive_erasures', 'erasure_id');
  const putBackOrders = await replayPutBacks(pool, backlog);
  // Replay the journal's erasures before recovering batches, since an erased order version may have been
  // archived again in one of them.
  await eraseReceipts(pool, erasedIn(backlog));
  const rolledForward = await rollTableForward({ lake, db: pool }, backlog, request.unknownBatches);
  const recovered = await recoverBatches(deps, request, rolledForward);
  await replayOutcomes(pool, backlog);
  for (const move of movesIn(backlog)) {
    await recordMove(pool, move);
  }
  const undone =
    request.writesStore && rolledForward ? await undoUnsigned(deps, backlog) : { batches: 0, problems: [] };
  if (await isUnreadable(lake, orderLookupTable)) await dropLookup(deps.pool);
  const problems = [...recovered.problems, ...undone.problems, ...(await missingDeskFiles(pool, lake.store))];
  return {
    rolledForward,
    ...recovered,
    problems,
    undoneBatches: undone.batches,
    areas,
    erasures,
    putBackOrders,
  };
};

/**
 * After a reconciliation: finishes the erasures that were incomplete when the database was lost, and updates
 * the order lookup table.
 */
export const cleanUpReconciledArchive = async (deps: ReconcileArchiveDeps): Promise<void> => {
  if (!(await findTable(deps.lake, archivedOrdersTable))) return;
  // The Iceberg manifests of commits that the database restore undid contain client ids. Mark those files as
  // abandoned, since an erasure deletes them only once they are so marked.
  const { folder, files } = await listUnreferenced(deps.lake, archivedOrdersTable);
  await releaseFiles(
    deps.lake,
    folder,
    files.map(({ key }) => key),
  );
  const { rowCount } = await deps.pool.query('SELECT FROM archive_erasures WHERE finished_at IS NULL');
  await whenLeaseIsFree(() =>
    withTools<unknown>(deps, (tools) => (rowCount ? finishErasures(deps, tools) : refreshOrderLookup(tools))),
  );
};

const erasedIn = (backlog: Backlog) =>
  bodiesOf(backlog, erasedEntry.kind).flatMap((body) => erasedEntry.shape.parse(body).receipts);

const movesIn = (backlog: Backlog) =>
  bodiesOf(backlog, movedEntry.kind).map((body) => movedEntry.shape.parse(body));

const isUnreadable = (lake: Lake, name: string): Promise<boolean> =>
  findTable(lake, name).then(
    async (table) => table !== null && (await checkTable(lake, table)).problem !== null,
    () => true,
  );

const replayPutBacks = async (db: Db, { entries }: Backlog): Promise<number> => {
  const own = entries.filter(({ kind }) => kind === 'archive.restore' || kind === 'archive.restore-removed');
  const newest = [...new Map(own.map((entry) => [entry.body['ordem_id'], entry])).values()];
  const rows = (kind: string) => newest.flatMap((entry) => (entry.kind === kind ? [entry.body] : []));
  const removed = rows('archive.restore-removed').map((row) => row['ordem_id']);
  await db.query('DELETE FROM archive_restores WHERE ordem_id = ANY ($1)', [removed]);
  return upsertRows(db, { table: 'archive_restores', key: 'ordem_id' }, rows('archive.restore'));
};

const recoverBatches = async (
  deps: ReconcileArchiveDeps,
  { backlog, unknownBatches, writesStore, acceptLoss }: ReconcileArchiveRequest,
  rolledForward: RolledForward,
) => {
  const total = { batches: 0, orders: 0, reissuedBatches: 0, deletedOrders: 0, problems: [] as string[] };
  if (unknownBatches.length === 0) return total;
  const signed = await readRoots(deps, unknownBatches, total.problems);
  if (!(await findTable(deps.lake, archivedOrdersTable).catch(() => null))) {
    total.problems.push(
      `the object store has ${plainCount(signed.length, 'signed batch', 'signed batches')}, but the table ${archivedOrdersTable} is missing`,
    );
    return total;
  }
  const later = { erased: erasedIn(backlog), moves: movesIn(backlog) };
  for (const [source, batches] of Map.groupBy(signed, ({ statement }) => statement.source))
    await asRun(deps, tableOf(source), async (run) => {
      const before = total.orders;
      const count = ({ statement }: SignedBatch, found: { orders: number; missing: number }): boolean => {
        total.batches++;
        total.orders += found.orders;
        // If the archive table's state was taken from the recovery journal, it is authoritative: rows missing
        // from it were deleted on purpose, not lost.
        if (rolledForward === 'journal') total.deletedOrders += found.missing;
        else if (found.missing > 0)
          total.problems.push(
            `${plainCount(found.missing, 'order')} of batch ${statement.batch} are missing from the table`,
          );
        return rolledForward === 'journal' || found.missing === 0;
      };
      const withoutReceipts: SignedBatch[] = [];
      for (const batch of batches) {
        const found = await recoverBatch(deps, run, batch, later);
        if (found) count(batch, found);
        else withoutReceipts.push(batch);
      }
      for (const batch of writesStore ? withoutReceipts : []) {
        total.reissuedBatches++;
        if (count(batch, await reissueBatch(deps, run, batch)) || acceptLoss)
          await retireBatch(deps, run, batch);
      }
      return total.orders - before;
    });
  return total;
};

const readRoots = async ({ lake, keys }: RecoverDeps, ids: readonly string[], problems: string[]) => {
  const signed: SignedBatch[] = [];
  for (const id of ids) {
    const jws = await readText(lake.store, rootKey(id));
    const statement = await readStatement(publicJwks(keys), jws);
    if (typeof statement !== 'string' && statement.batch === id) signed.push({ statement, jws });
    else
      problems.push(
        `${rootKey(id)} is not a valid statement for this batch, or was not signed with this installation's keys`,
      );
  }
  return signed;
};

/**
 * Replays from the journal the DynamoDB deletion outcomes of batches that finished after the database's
 * restore point.
 */
const replayOutcomes = async (db: Db, backlog: Backlog): Promise<void> => {
  const finished = bodiesOf(backlog, finishedEntry.kind).map((body) => finishedEntry.shape.parse(body));
  for (const { batchId, finishedAt, exceptions } of new Map(
    finished.map((each) => [each.batchId, each]),
  ).values())
    await db.query(
      `WITH batch AS (
         UPDATE archive_batches SET state = 'finished', finished_at = $2
         WHERE batch_id = $1 AND state IN ('verified', 'finished') RETURNING batch_id)
       UPDATE archive_receipts r SET outcome = coalesce($3::jsonb ->> r.position::text, 'removed'), outcome_at = $2
       FROM batch WHERE r.batch_id = batch.batch_id AND r.outcome IN ('pending', 'removing')`,
      [
        batchId,
        finishedAt,
        Object.fromEntries(exceptions.map(({ position, outcome }) => [position, outcome])),
      ],
    );
};

/** Reverts batches that were committed to the table but never signed, since nothing attests to their rows. */
const undoUnsigned = async (deps: ReconcileArchiveDeps, backlog: Backlog) => {
  const { unsigned, problems } = await findUnsignedBatches(deps, backlog);
  if (unsigned.length > 0)
    await asRun(deps, deps.table, async ({ fence }) => {
      for (const { batchId, removal } of unsigned) {
        await commit(deps, { fence }, removal ? [removal] : [], (tx) =>
          rejectBatch(tx, fence, batchId, { reason: 'unsigned at a restore' }),
        );
        await removeStoredReceipts(deps.lake.store, batchId);
      }
      return 0;
    });
  return { batches: unsigned.length, problems };
};

/**
 * Runs `work`, which returns a count of orders, as an archive run. Batches and ledger windows must belong to
 * a run.
 */
const asRun = (
  { pool }: RecoverDeps,
  table: string,
  work: (run: ArchiveRun) => Promise<number>,
): Promise<void> =>
  whenLeaseIsFree(() =>
    runUnderLease(
      { pool, clock: () => new Date() },
      { kind: pipeline, subject: table, source: sourceOf(table), details: { reconciliation: true } },
      async (held) => {
        const archived = await work({ ...held, table });
        await transaction(pool, (tx) => held.finish(tx, { counts: { ...noCounts(), archived } }));
      },
    ),
  );

/**
 * Retries `work` until the archive's lease is free. A restored database may still hold the lease of a run
 * that was active at the restore point.
 */
const whenLeaseIsFree = async <T>(work: () => Promise<T>): Promise<T> => {
  for (const deadline = Date.now() + 2 * runLeaseTtlMs; ; await sleep(1_000)) {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof LeaseHeldError) || Date.now() > deadline) throw error;
    }
  }
};
