import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { Pool } from 'pg';
import { expect } from 'vitest';
import { startOrdersTable } from '../../sandbox/orders-table.ts';
import { openDynamoDb } from '../../src/archive/dynamodb/client.ts';
import type { OrdersTable } from '../../src/archive/dynamodb/orders-table.ts';
import { makeReceipt } from '../../src/archive/issue-receipt.ts';
import { type Item, itemHash, textOf } from '../../src/archive/items/item.ts';
import { itemOf } from '../../src/archive/items/row-codec.ts';
import { verifyReceipt } from '../../src/archive/receipts/receipt.ts';
import { defaultLimits } from '../../src/archive/run/run.ts';
import { findOrderFiles } from '../../src/archive/table/lookup-index.ts';
import { rowsOfFile } from '../../src/archive/table/reader.ts';
import { archivedOrdersTable } from '../../src/archive/table/schema.ts';
import { compactArchive } from '../../src/archive/writing/compact.ts';
import type { Failpoint } from '../../src/archive/writing/dependencies.ts';
import { jdbcCatalog } from '../../src/lake/catalog/jdbc.ts';
import { openFileCache } from '../../src/lake/file-cache.ts';
import { findTable, openLake, tableFiles } from '../../src/lake/iceberg/tables.ts';
import { openDuckDb } from '../../src/platform/duckdb/session.ts';
import { publicJwks } from '../../src/platform/security/signing-keys.ts';
import { type MemoryOrders, memoryOrders } from '../archive/memory-orders.ts';
import { openTestArchive, order, type TestArchive } from '../archive/test-archive.ts';
import { withRetries } from '../archive/with-retries.ts';
import { testDatabase } from '../services/servers/postgres.ts';
import { blockedAfterDeath, type Meddled, pick, unreliable, unreliableStore } from './archive-faults.ts';
import { type Doomed, doomedAt, expireLeases, killsItself, type Random, random } from './dying.ts';

export const failpoints: readonly Failpoint[] = [
  'after-select',
  'ahead-select',
  'after-parquet',
  'before-commit',
  'after-commit',
  'ahead-commit',
  'before-verify',
  'after-verify',
  'after-publish',
  'after-proof',
  'before-remove',
  'after-remove',
  'after-finish',
];

/** Generates seeded orders. Most are due for archiving; some have no version, and some are still open. */
export const crashOrders = (seed: number): Item[] => {
  const next = random(seed);
  return Array.from({ length: 6 + Math.floor(next() * 14) }, (_, at) => {
    const item = order(`o${at}`, {
      area_id: { S: pick(next, ['A1', 'A2']) },
      data_criacao: { S: pick(next, ['2024-01-05T01:02:03.004Z', '2024-02-05T01:02:03Z']) },
      status_ordem: { S: next() < 0.15 ? 'em_assinatura' : 'concluida' },
      etiquetas: { SS: ['b', 'a'] },
    });
    if (next() > 0.4) return item;
    const { versao: _version, ...without } = item;
    return without;
  });
};

/**
 * Archiving limits for the tests to choose from. With small chunk and batch sizes, several chunks and batches
 * are in flight at once.
 */
const crashLimits = [
  defaultLimits,
  { ...defaultLimits, batchOrders: 2, chunkOrders: 4 },
  { ...defaultLimits, batchOrders: 1, chunkOrders: 6 },
];

const expectedFaults =
  /^killed$|no connection|answer was lost|slow down|Cannot use a pool|could not commit|terminat|not queryable/i;

/** Throws if the simulated process has been killed, so that it does no more work. */
const requireLife = ({ hasDied }: Doomed): void => {
  if (hasDied()) throw new Error('killed');
};

type Attempt = {
  readonly url: string;
  readonly admin: Pool;
  readonly table: OrdersTable;
  readonly next: Random;
  readonly dieAt: number;
  readonly rate: number;
};

/**
 * Runs the archiver once, with random call failures and a crash at the `dieAt`-th failpoint. Returns true if
 * it finished.
 */
const attempt = async (
  archive: TestArchive,
  { url, admin, table, next, dieAt, rate }: Attempt,
): Promise<boolean> => {
  const doomed = doomedAt(dieAt, { url, admin });
  const store = unreliableStore(archive.deps.lake.store, next, rate / 4);
  try {
    await archive.run({
      pool: doomed.pool,
      lake: openLake({ store, catalog: jdbcCatalog({ db: doomed.pool }) }),
      table: withRetries(
        blockedAfterDeath(table, () => requireLife(doomed)),
        { readUnits: 1e9, writeUnits: 1e9 },
        { tries: 3, sleep: async () => {} },
      ),
      limits: pick(next, crashLimits),
      failpoint: async (point) => {
        requireLife(doomed);
        await doomed.failpoint();
        // Delay the verification of some archive batches, so that later batches overtake them.
        if (point === 'before-verify' && next() < 0.3) await setTimeout(next() * 40);
      },
    });
    return true;
  } catch (error) {
    // Only injected failures may fail the run.
    expect(error instanceof Error ? error.message : String(error)).toMatch(expectedFaults);
    await expireLeases(admin);
    return false;
  } finally {
    await doomed.close();
  }
};

/** Runs one compaction, which may crash at a failpoint or hit failing calls. */
const compactAttempt = async (
  archive: TestArchive,
  { url, admin, next, rate }: Pick<Attempt, 'url' | 'admin' | 'next' | 'rate'>,
): Promise<void> => {
  // Compaction has three failpoints; 0 means no crash.
  const doomed = doomedAt(Math.floor(next() * 4), { url, admin });
  const store = unreliableStore(archive.deps.lake.store, next, rate / 4);
  try {
    await compactArchive(
      {
        pool: doomed.pool,
        lake: openLake({ store, catalog: jdbcCatalog({ db: doomed.pool }) }),
        stagingFolder: archive.deps.stagingFolder,
        table: 'ordens',
      },
      {
        which: 'all',
        failpoint: doomed.failpoint,
      },
    );
  } catch (error) {
    expect(error instanceof Error ? error.message : String(error)).toMatch(expectedFaults);
    await expireLeases(admin);
  } finally {
    await doomed.close();
  }
};

/**
 * Runs the archiver up to six times with crashes and failing calls, then once undisturbed, checking the
 * invariants throughout.
 */
export const crashSeed = async (seed: number): Promise<void> => {
  const database = await testDatabase();
  const initial = crashOrders(seed);
  const inner = memoryOrders(initial, { pageSize: 4, index: seed % 2 === 0 });
  const archive = await openTestArchive(database.pool, inner);
  try {
    const next = random(seed + 7_777);
    const meddled: Meddled = { gone: new Set(), replaced: new Set(), unanswered: new Set() };
    const removed = new Map<string, string>();
    // Called right after an order is deleted from DynamoDB: its archive receipt (proof of archiving) must
    // already exist, in a verified batch.
    const removing = async (item: Item): Promise<void> => {
      const hash = itemHash(item);
      const id = textOf(item.ordem_id) ?? '';
      const { rows } = await database.pool.query(
        `SELECT b.state FROM archive_receipts r JOIN archive_batches b USING (batch_id)
         WHERE r.ordem_id = $1 AND r.version_hash = decode($2, 'hex')`,
        [id, hash],
      );
      // A DynamoDB conditional delete cannot detect an attribute added to an order that has no version
      // number. The archiver puts such an order back after deleting it.
      if (rows.length === 0) {
        expect(item).not.toHaveProperty('versao');
        removed.set(hash, 'put back');
        return;
      }
      expect(rows).toEqual([{ state: 'verified' }]);
      removed.set(hash, id);
    };
    const rate = pick(next, [0, 0.02, 0.06]);
    const table = unreliable(inner, next, { rate, meddled, removing });
    for (let turn = 0; turn < 6; turn++) {
      const dieAt = next() < 0.8 ? 1 + Math.floor(next() * 14) : 0;
      const ended = await attempt(archive, {
        url: database.url,
        admin: database.pool,
        table,
        next,
        dieAt,
        rate,
      });
      if (next() < 0.3 && (await findTable(archive.lake, archivedOrdersTable)))
        await compactAttempt(archive, { url: database.url, admin: database.pool, next, rate });
      if (ended) break;
    }
    await expireLeases(database.pool);
    await archive.run();
    await requireInvariants(archive, inner, { initial, meddled, removed });
  } finally {
    await archive.close();
    await database.drop();
  }
};

const requireInvariants = async (
  archive: TestArchive,
  table: MemoryOrders,
  {
    initial,
    meddled,
    removed,
  }: { initial: readonly Item[]; meddled: Meddled; removed: ReadonlyMap<string, string> },
): Promise<void> => {
  const rows = await archive.rows();
  const archived = rows.map((row) => itemHash(itemOf(row)));
  const live = new Set([...table.items.values()].map(itemHash));
  // No order version is archived twice.
  expect(new Set(archived).size).toBe(archived.length);
  // Every order deleted from DynamoDB is in the archive, and its signed archive receipt can be verified
  // without the database.
  for (const [hash, id] of removed) {
    if (id === 'put back') {
      const isKept = live.has(hash) || archived.includes(hash) || meddled.replaced.has(hash);
      // Only the response to the DynamoDB delete reveals an attribute that another writer added. If that
      // response is lost, only the order's previous version survives.
      expect(isKept || meddled.unanswered.has(hash)).toBe(true);
      continue;
    }
    expect(archived).toContain(hash);
    const receipt = await makeReceipt({ db: archive.deps.pool, lake: archive.lake }, { orderId: id, hash });
    expect(await verifyReceipt(receipt, { jwks: publicJwks(archive.deps.keys) })).toMatchObject({
      valid: true,
    });
  }
  await requireTrueLookup(archive);
  // No order is lost: each is live, archived in some version, or was deleted by another writer.
  const ids = new Set(rows.map((row) => row.ordem_id));
  for (const item of initial) {
    const id = textOf(item.ordem_id) ?? '';
    expect(table.items.has(id) || ids.has(id) || meddled.gone.has(id)).toBe(true);
  }
  // No order that is due for archiving remains in DynamoDB, and no archive batch or ledger window is
  // unfinished.
  const due = [...table.items.values()].filter(
    (item) => textOf(item.status_ordem) === 'concluida' && (textOf(item.data_atualizacao) ?? '') < '2025',
  );
  expect(due).toEqual([]);
  const { rows: open } = await archive.deps.pool.query(
    "SELECT 1 FROM archive_batches WHERE state IN ('committed', 'verified')",
  );
  expect(open).toEqual([]);
  const { rows: intervals } = await archive.deps.pool.query("SELECT 1 FROM intervals WHERE state <> 'done'");
  expect(intervals).toEqual([]);
};

/** Checks that the lookup index has no false negatives: it never excludes a file that contains the order. */
const requireTrueLookup = async ({ lake, folder }: TestArchive): Promise<void> => {
  const table = await findTable(lake, archivedOrdersTable);
  if (!table) return;
  const session = await openDuckDb({ temporaryParent: folder });
  try {
    const files = await openFileCache({ store: lake.store, folder: join(folder, 'cache'), maxBytes: 1e9 });
    for (const file of await tableFiles(lake, table)) {
      for await (const rows of rowsOfFile(lake.store, file)) {
        for (const { ordem_id: value } of rows) {
          const mayHold = await findOrderFiles({ lake, session, files }, [[{ kind: 'ordem', value }]]);
          expect(mayHold?.(file.path) ?? true).toBe(true);
        }
      }
    }
  } finally {
    await session.close();
  }
};

/**
 * Archives from the DynamoDB emulator in a process that SIGKILLs itself at the nth hit of a failpoint, then
 * archives again to completion.
 */
export const killedRun = async ({
  point,
  nth,
  seed,
}: {
  point: Failpoint;
  nth: number;
  seed: number;
}): Promise<{ killed: boolean }> => {
  const database = await testDatabase();
  const initial = crashOrders(seed);
  // Omit DynamoDB's secondary index when testing the `ahead-select` failpoint. The index returns all of a
  // bank department's orders at once, so the archiver would never read more orders while archiving earlier
  // ones.
  const standIn = await startOrdersTable({ index: point !== 'ahead-select' });
  await standIn.load(initial);
  const credentials = { accessKeyId: 'a', secretAccessKey: 'b' };
  const orders = openDynamoDb({ table: 'ordens', region: 'us-east-1', endpoint: standIn.url, credentials });
  const archive = await openTestArchive(database.pool, orders.table);
  try {
    const killed = await killsItself('archive-process.ts', [
      database.url,
      archive.folder,
      standIn.url,
      point,
      String(nth),
    ]);
    await expireLeases(database.pool);
    await requireNothingLost(archive, orders.table, initial);
    await archive.run();
    await requireNothingLost(archive, orders.table, initial);
    const due = initial.filter((item) => textOf(item.status_ordem) === 'concluida');
    expect((await archive.rows()).map((row) => itemHash(itemOf(row))).sort()).toEqual(
      due.map(itemHash).sort(),
    );
    return { killed };
  } finally {
    orders.close();
    await standIn.close();
    await archive.close();
    await database.drop();
  }
};

/**
 * Checks that each order is either in DynamoDB or archived with a valid signed receipt, and that none is
 * archived twice.
 */
const requireNothingLost = async (
  archive: TestArchive,
  table: OrdersTable,
  initial: readonly Item[],
): Promise<void> => {
  const archived = (await archive.rows()).map((row) => itemHash(itemOf(row)));
  expect(new Set(archived).size).toBe(archived.length);
  const live = new Set(
    (await table.get(initial.map((item) => textOf(item.ordem_id) ?? ''))).items.map(itemHash),
  );
  for (const item of initial) {
    const hash = itemHash(item);
    if (live.has(hash)) continue;
    expect(archived).toContain(hash);
    const receipt = await makeReceipt(
      { db: archive.deps.pool, lake: archive.lake },
      { orderId: textOf(item.ordem_id) ?? '', hash },
    );
    expect(await verifyReceipt(receipt, { jwks: publicJwks(archive.deps.keys) })).toMatchObject({
      valid: true,
    });
  }
};
