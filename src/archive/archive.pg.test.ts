import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { memoryOrders } from '../../test/archive/memory-orders.ts';
import { openTestArchive, order, type TestArchive } from '../../test/archive/test-archive.ts';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import { findHoles } from '../platform/ledger/queries.ts';
import type { Notice } from '../shared/notice.ts';
import { itemHash } from './items/item.ts';
import { itemOf } from './items/row-codec.ts';

let database: TestDatabase;
let archive: TestArchive;
const table = memoryOrders([], { pageSize: 7 });

beforeAll(async () => {
  database = await testDatabase();
  archive = await openTestArchive(database.pool, table);
});
afterAll(async () => {
  await archive.close();
  await database.drop();
});

describe('an archive run', () => {
  it('moves due orders into the lake unchanged, and leaves the others in DynamoDB', async () => {
    const due = Array.from({ length: 40 }, (_, at) =>
      order(`o${at}`, {
        area_id: { S: `A${at % 2}` },
        data_criacao: { S: `2024-0${1 + ((at >> 1) % 2)}-06T07:08:09.010Z` },
      }),
    );
    for (const item of due) table.set(item);
    table.set(order('open', { status_ordem: { S: 'em_assinatura' } }));
    table.set(order('young', { data_atualizacao: { S: new Date().toISOString() } }));
    table.set(order('odd', { data_atualizacao: { S: 'soon' } }));
    const { counts } = await archive.run();
    expect(counts).toMatchObject({
      read: 43,
      open: 1,
      young: 1,
      unfit: 1,
      archived: 40,
      removed: 40,
      batches: 4,
    });
    expect([...table.items.keys()].sort()).toEqual(['odd', 'open', 'young']);
    const rows = await archive.rows();
    const hashes = (items: readonly string[]): string[] => items.toSorted();
    expect(hashes(rows.map((row) => itemHash(itemOf(row))))).toEqual(hashes(due.map(itemHash)));
    const { rows: intervals } = await database.pool.query(
      "SELECT DISTINCT state FROM intervals WHERE pipeline = 'archive'",
    );
    expect(intervals).toEqual([{ state: 'done' }]);
  });

  it('a second archive run finds nothing left to archive', async () => {
    const { counts } = await archive.run();
    expect(counts).toMatchObject({ read: 3, archived: 0, batches: 0, removed: 0 });
    expect(await archive.rows()).toHaveLength(40);
  });

  it('archiving does not record a month without orders as a gap in the ledger, and still archives orders that appear in that month later', async () => {
    for (const month of ['01', '04'])
      table.set(
        order(`m${month}`, { area_id: { S: 'B0' }, data_criacao: { S: `2024-${month}-06T07:08:09.010Z` } }),
      );
    await archive.run();
    expect(await findHoles(database.pool, { pipeline: 'archive' })).toEqual([]);
    table.set(order('m02', { area_id: { S: 'B0' }, data_criacao: { S: '2024-02-06T07:08:09.010Z' } }));
    expect((await archive.run()).counts).toMatchObject({ archived: 1, removed: 1 });
  });

  it("does not delete archived orders from DynamoDB until PostgreSQL's write-ahead log has been copied elsewhere", async () => {
    table.set(order('waits'));
    const notices: string[] = [];
    const report = { notice: ({ message }: Notice) => notices.push(message) };
    const behind = await archive.run({ isLogCopied: async () => false, report });
    expect(behind.counts).toMatchObject({ archived: 1, removed: 0 });
    expect(notices.join()).toContain('1 archived order of');
    expect(table.items.has('waits')).toBe(true);
    expect((await archive.run()).counts).toMatchObject({ archived: 0, removed: 1 });
    expect(table.items.has('waits')).toBe(false);
  });
});
