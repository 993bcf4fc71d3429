// @module-tag slow

import { expect, it } from 'vitest';
import { eachTestArchive } from '../../test/archive/each-test-archive.ts';
import { type MemoryOrders, memoryOrders } from '../../test/archive/memory-orders.ts';
import { endRetention, order, type TestArchive } from '../../test/archive/test-archive.ts';
import type { TestDatabase } from '../../test/services/servers/postgres.ts';
import type { Notice } from '../shared/notice.ts';
import { parseAge } from './eligibility.ts';
import { erase } from './erasure/erase.ts';
import type { Item } from './items/item.ts';
import type { Counts } from './journal/runs.ts';
import { archivedOrder } from './journal/versions.ts';
import { planArchive } from './run/plan.ts';
import { type Restored, restoreOrders } from './run/restore.ts';

let database: TestDatabase;
let table: MemoryOrders;
let archive: TestArchive;

eachTestArchive((made) => {
  ({ database, table, archive } = made);
});

const without = (item: Item, name: string): Item =>
  Object.fromEntries(Object.entries(item).filter(([key]) => key !== name));

const restored = async (orders: MemoryOrders, name = 'ordens'): Promise<Restored[]> => {
  const found: Restored[] = [];
  const request = { table: name, areaId: 'CRD01', by: 'ana', keepDays: 1, dryRun: true };
  for await (const each of restoreOrders({ ...archive.deps, table: orders }, request)) found.push(each);
  return found;
};

it("erases a person's order from an archive Parquet file that also holds an order without participants, and keeps that other order", async () => {
  table.set(order('dela', { cliente_requisitante_id: { S: 'maria' } }));
  table.set(without(order('sem'), 'participantes'));
  await archive.run();
  await endRetention(database.pool, 'CRD01');
  const { pool, lake, journal, stagingFolder, clock } = archive.deps;
  const erased = await erase(
    { pool, lake, journal, stagingFolder, clock, table: 'ordens', liveOrders: async () => [] },
    { subject: { clientId: 'maria' }, mode: 'erase', reference: 'LGPD-1', by: 'ana' },
  );
  expect(erased).toMatchObject({ erased: 1 });
  expect(await archive.rows()).toMatchObject([{ ordem_id: 'sem', cliente_participante_id: null }]);
});

it('refuses an erasure while a batch archived from another DynamoDB table is still unverified', async () => {
  table.set(order('dela', { cliente_requisitante_id: { S: 'maria' } }));
  const killed = (point: string) => {
    if (point === 'after-commit') throw new Error('killed');
  };
  await expect(archive.run({ failpoint: killed }, { table: 'outra' })).rejects.toThrow('killed');
  const { pool, lake, journal, stagingFolder, clock } = archive.deps;
  const erased = erase(
    { pool, lake, journal, stagingFolder, clock, table: 'ordens', liveOrders: async () => [] },
    { subject: { clientId: 'maria' }, mode: 'erase', reference: 'LGPD-1', by: 'ana' },
  );
  await expect(erased).rejects.toThrow('run `lastro archive run --table outra`, then repeat the erasure');
});

it('counts orders missing from the DynamoDB index, and reports their ids when the whole table is scanned', async () => {
  const indexed = memoryOrders(
    [order('o1'), without(order('sem-area'), 'area_id'), without(order('sem-data'), 'data_criacao')],
    { index: true },
  );
  const notices: string[] = [];
  const report = { notice: ({ message }: Notice) => void notices.push(message) };
  const { counts } = await archive.run({ table: indexed, report });
  expect(counts).toMatchObject({ archived: 1, unindexed: 2 });
  expect(notices.join()).toMatch(/about 2 orders are missing from the index/);
  expect((await archive.run({ table: indexed, report }, { scan: true })).counts).toMatchObject({
    read: 2,
    unfit: 2,
    unindexed: 0,
  });
  expect(notices.join()).toMatch(/sem-area was skipped: expected text in area_id/);
});

it.each([true, false])(
  'an archive run skips, counts and reports orders whose status is neither final nor open (DynamoDB index used: %s)',
  async (index) => {
    const orders = memoryOrders(
      [order('o1', { status_ordem: { S: 'ASSINADA' } }), order('o2', { status_ordem: { S: 'pendente' } })],
      { index },
    );
    const notices: string[] = [];
    const { counts } = await archive.run({
      table: orders,
      report: { notice: ({ message }) => void notices.push(message) },
    });
    expect(counts).toMatchObject({ unknown: 1, archived: 0 });
    expect(notices).toEqual([
      'orders in status "ASSINADA" were skipped: the status is neither final nor open',
      expect.stringContaining('lastro archive adopt ordens'),
    ]);
    const request = { table: 'ordens', olderThan: parseAge('6mo'), areaAges: new Map() };
    const plan = await planArchive({ ...archive.deps, table: orders }, request, {
      pace: { readUnits: 1, writeUnits: 1 },
    });
    expect(plan).toMatchObject({ total: { unknown: 1 }, unknownStatuses: { ASSINADA: 1 } });
  },
);

it('after a DynamoDB table is restored from backup under a new name, its already archived orders are deleted from it, not archived twice', async () => {
  for (const id of ['o1', 'o2', 'o3']) table.set(order(id));
  const copy = memoryOrders([...table.items.values()]);
  // In the old table, one order is deleted and two still await deletion.
  await archive.run({ removeDelayMs: 3_600_000 });
  await database.pool.query(`UPDATE archive_receipts SET outcome = 'removed' WHERE ordem_id = 'o1'`);
  await database.pool.query('UPDATE archive_batches SET remove_after = clock_timestamp()');
  const { counts } = await archive.run({ table: copy }, { table: 'ordens-restaurada' });
  expect(counts).toMatchObject({ archived: 0, again: 3, removed: 3, waiting: 0 });
  expect(copy.items.size).toBe(0);
  expect((await restored(copy, 'ordens-restaurada')).map(({ outcome }) => outcome)).toEqual(
    Array(3).fill('would be restored'),
  );
});

it('a run on a copy of a DynamoDB table leaves an archived order in place while a run on the original table is still processing its batch', async () => {
  table.set(order('o1'));
  const copy = memoryOrders([order('o1')]);
  let beside: Counts | undefined;
  const { counts } = await archive.run({
    failpoint: async (point) => {
      if (point !== 'after-commit') return;
      beside = (await archive.run({ table: copy }, { table: 'copia' })).counts;
    },
  });
  expect(beside).toMatchObject({ waiting: 1, again: 0, removed: 0 });
  expect(counts).toMatchObject({ archived: 1, removed: 1 });
  expect((await archive.run({ table: copy }, { table: 'copia' })).counts).toMatchObject({
    again: 1,
    removed: 1,
  });
});

it('an archived order that someone else deleted from DynamoDB is counted as gone, and can still be looked up and restored', async () => {
  table.set(order('o1'));
  await archive.run({ removeDelayMs: 3_600_000 });
  table.items.clear();
  await database.pool.query('UPDATE archive_batches SET remove_after = clock_timestamp()');
  expect((await archive.run()).counts).toMatchObject({ gone: 1 });
  expect(await archivedOrder(database.pool, 'o1')).toMatchObject({ areaId: 'CRD01' });
  expect(await restored(table)).toEqual([{ orderId: 'o1', outcome: 'would be restored' }]);
});
