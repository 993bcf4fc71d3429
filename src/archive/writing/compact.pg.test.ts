// @module-tag slow
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { eachTestArchive } from '../../../test/archive/each-test-archive.ts';
import type { MemoryOrders } from '../../../test/archive/memory-orders.ts';
import { order, type TestArchive } from '../../../test/archive/test-archive.ts';
import type { TestDatabase } from '../../../test/services/servers/postgres.ts';
import { openFileCache } from '../../lake/file-cache.ts';
import { loadTable, tableFiles } from '../../lake/iceberg/tables.ts';
import { openDuckDb } from '../../platform/duckdb/session.ts';
import { publicJwks } from '../../platform/security/signing-keys.ts';
import { makeReceipt } from '../issue-receipt.ts';
import { verifyReceipt } from '../receipts/receipt.ts';
import { defaultLimits } from '../run/run.ts';
import { findOrderFiles } from '../table/lookup-index.ts';
import { archivedOrdersTable } from '../table/schema.ts';
import { type CompactRequest, compactArchive } from './compact.ts';

let database: TestDatabase;
let table: MemoryOrders;
let archive: TestArchive;
eachTestArchive((made) => {
  ({ database, table, archive } = made);
});

/** Archives orders of the same month and area, each into its own file. */
const archiveApart = async (count: number, from = 0): Promise<void> => {
  for (let at = from; at < from + count; at++) table.set(order(`o${at}`));
  await archive.run({ limits: { ...defaultLimits, batchOrders: 1 } });
};

const compact = (request: Partial<CompactRequest> = {}) =>
  compactArchive(
    { pool: database.pool, lake: archive.lake, stagingFolder: archive.deps.stagingFolder, table: 'ordens' },
    { which: 'paying', ...request },
  );

const files = async (): Promise<string[]> =>
  (await tableFiles(archive.lake, await loadTable(archive.lake, archivedOrdersTable))).map(
    ({ path }) => path,
  );

const requireWhole = async (count: number): Promise<void> => {
  const rows = await archive.rows();
  expect(rows.map(({ ordem_id }) => ordem_id).sort()).toEqual(
    Array.from({ length: count }, (_, at) => `o${at}`).sort(),
  );
  for (const { ordem_id: orderId } of rows) {
    const receipt = await makeReceipt({ db: database.pool, lake: archive.lake }, { orderId });
    expect(await verifyReceipt(receipt, { jwks: publicJwks(archive.deps.keys) })).toMatchObject({
      valid: true,
    });
  }
};

/** Asserts that the lookup index covers the compacted file, and no longer covers the replaced one. */
const requireLookup = async (
  [joined = '']: string[],
  [gone = '']: string[],
  orderId: string,
): Promise<void> => {
  await using session = await openDuckDb({ temporaryParent: archive.folder });
  const { store } = archive.lake;
  const cache = await openFileCache({ store, folder: join(archive.folder, 'c'), maxBytes: 1e9 });
  const ask = async (value: string) =>
    findOrderFiles({ lake: archive.lake, session, files: cache }, [[{ kind: 'ordem', value }]]);
  expect((await ask(orderId))?.(joined)).toBe(true);
  expect((await ask('absent'))?.(joined)).toBe(false);
  // A file that the lookup index does not cover must always be searched.
  expect((await ask('absent'))?.(gone)).toBe(true);
};

describe('archive compaction', () => {
  it('compacts a partition with eight small files, or with two after a week without new batches', async () => {
    await archiveApart(7);
    expect(await compact()).toMatchObject({ filesBefore: 0, committed: null });
    await archiveApart(1, 7);
    const gone = await files();
    expect(await compact()).toMatchObject({ filesBefore: 8, filesAfter: 1 });
    await requireLookup(await files(), gone, 'o3');
    await archiveApart(1, 8);
    expect(await compact()).toMatchObject({ filesBefore: 0 });
    await database.pool.query("UPDATE archive_batches SET archived_at = archived_at - interval '8 days'");
    expect(await compact()).toMatchObject({ filesBefore: 2, filesAfter: 1 });
    await database.pool.query("UPDATE archive_batches SET archived_at = archived_at + interval '8 days'");
    await requireWhole(9);
  });

  it('keeps rows, receipts and the lookup index intact when a compaction is skipped, rejected or killed', async () => {
    const killedAt = (dieAt: string) => (point: string) => {
      if (point === dieAt) throw new Error('killed');
    };
    await archiveApart(2);
    table.set(order('o2'));
    await expect(archive.run({ failpoint: killedAt('after-commit') })).rejects.toThrow('killed');
    // A partition with an unverified batch is skipped.
    expect(await compact({ which: 'all' })).toMatchObject({ filesBefore: 0 });
    await archive.run();

    const before = await files();
    expect(before).toHaveLength(3);
    // Simulate a disk fault or writer bug: every new Parquet file gets the contents of an old one.
    const { store } = archive.lake;
    const old = await (await store.get((before[0] ?? '').slice(store.url.length + 1))).bytes();
    const put: typeof store.put = (key, body, options) =>
      store.put(key, key.endsWith('.parquet') ? old : body, options);
    const lake = { ...archive.lake, store: { ...store, put } };
    const deps = { pool: database.pool, lake, stagingFolder: archive.deps.stagingFolder, table: 'ordens' };
    await expect(compactArchive(deps, { which: 'all' })).rejects.toThrow(/the table was not changed/);
    expect(await files()).toEqual(before);

    for (const [dieAt, left] of [
      ['before-compact', 3],
      ['after-compact', 1],
      ['after-lookup', 1],
    ] as const) {
      await expect(compact({ which: 'all', failpoint: killedAt(dieAt) })).rejects.toThrow('killed');
      expect(await files()).toHaveLength(left);
      await requireWhole(3);
    }
    await compact({ which: 'all' });
    await requireLookup(await files(), before, 'o2');
  });
});
