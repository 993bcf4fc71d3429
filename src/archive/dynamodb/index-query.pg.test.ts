// @module-tag slow
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import {
  type KeyedTables,
  type Plain,
  severalItemsMapping,
  sortedTexts,
  startKeyedTables,
} from '../../../test/archive/keyed-tables.ts';
import { openTestArchive } from '../../../test/archive/test-archive.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { orderStore } from '../../orders/store/archived.ts';
import { registerWith } from '../cli.ts';
import type { TableMapping } from '../mapping/mapping.ts';
import { openDynamoDb } from './client.ts';
import type { OrdersTable } from './orders-table.ts';

let tables: KeyedTables;
let database: TestDatabase;
let home: string;
beforeAll(async () => {
  tables = await startKeyedTables();
});
afterAll(() => tables.close());
beforeEach(async () => {
  database = await testDatabase();
  home = await mkdtemp(join(tmpdir(), 'lastro-index-'));
});
afterEach(async () => {
  await database.drop();
  await rm(home, { recursive: true });
});

const old = '2024-03-01T12:00:00Z';
const order = (id: string, changes: Plain = {}): Plain => ({
  id,
  area: 'CRD01',
  customerId: 'C1',
  status: 'Completed',
  createdAt: old,
  updatedAt: old,
  ...changes,
});

const indexes = [
  { name: 'byStatus', keys: ['status', 'updatedAt'] },
  { name: 'byArea', keys: ['area', 'createdAt'] },
  { name: 'byCustomer', keys: ['customerId', 'createdAt'] },
];

const openCommands = async (table: string, items: readonly Plain[]) => {
  await tables.create(table, ['id'], items, indexes);

  const file = join(home, 'mapping.json');
  const env = {
    LASTRO_HOME: home,
    AWS_ENDPOINT_URL_DYNAMODB: tables.connection.endpoint,
    LASTRO_ORDERS_TABLE: table,
    LASTRO_ORDERS_MAPPING: file,
  };
  const register = registerWith({ orderStore, issuedReports: async () => [] });
  const text = async (...args: string[]): Promise<string> =>
    (await runCommand(register, ['archive', ...args], { pool: database.pool, env })).stdout;
  const json = async (...args: string[]) => JSON.parse(await text(...args, '--json'));
  const setIndex = async (index: string): Promise<void> =>
    writeFile(file, JSON.stringify({ ...JSON.parse(await readFile(file, 'utf8')), index }));
  return { file, text, json, setIndex };
};

describe("a mapping's index", () => {
  it('is named by adopt, and a run reads only its due orders until --scan', async () => {
    const { updatedAt: _, ...undated } = order('undated');
    const staying = [
      order('open', { status: 'Pending' }),
      order('young', { updatedAt: new Date().toISOString() }),
      undated,
    ];
    const otherArea = order('b', { area: 'CRD02', status: 'Cancelled' });
    const { file, text, json } = await openCommands('adopted', [order('a'), otherArea, ...staying]);

    const proposal = await text('adopt', 'adopted');
    expect(proposal).toContain(
      'by status and updatedAt; would miss 1 of 5 sampled orders; to use it: --index byStatus',
    );
    expect(proposal).toContain('--index byArea');
    expect(proposal).not.toContain('byCustomer');

    await text('adopt', 'adopted', '--index', 'byStatus', '--out', file);
    expect(await json('plan', '--area', 'CRD02')).toMatchObject({ index: 'byStatus', total: { due: 1 } });
    expect(await json('run')).toMatchObject({ read: 2, removed: 2 });
    expect(await tables.contents('adopted')).toEqual(sortedTexts(staying));
    expect(await text('status')).toContain('last scan  none recorded');

    expect(await json('run', '--scan')).toMatchObject({ read: 3, unfit: 1 });
    const { lastScan, lastRun } = await json('status');
    expect(lastScan).toBe(lastRun.startedAt);
  });

  it('stops even pending deletions if it cannot be used, and restates no archived order', async () => {
    const { pool } = database;
    const { file, text, json, setIndex } = await openCommands('refused', [
      order('a', { createdAt: '09/06/2024' }),
    ]);
    await expect(text('adopt', 'refused', '--index', 'byArea', '--out', file)).rejects.toThrow('do not sort');
    await text('adopt', 'refused', '--out', file);
    await text('run', '--remove-after', '1');
    const before = await pool.query(
      'UPDATE archive_batches SET remove_after = verified_at RETURNING mapping_hash',
    );

    for (const [index, error] of Object.entries({
      byState: 'it does not exist (the table has byStatus, byArea, byCustomer)',
      byCustomer: 'found customerId (S) and createdAt (S)',
      byArea: 'createdAt has times written as day/month/year, which do not sort',
    })) {
      await setIndex(index);
      await expect(text('run')).rejects.toThrow(error);
      expect(await json('plan', '--scan')).toMatchObject({ index: null, total: { waiting: 1 } });
    }

    await setIndex('byStatus');
    expect(await json('run')).toMatchObject({ removed: 1, remapped: 0 });
    expect((await pool.query('SELECT mapping_hash FROM archive_batches')).rows).toEqual(before.rows);
  });

  it.each(['SK#2', 'id'])(
    'leads to whole orders whose id is in %s, and keeps one that changed since',
    async (orderId) => {
      const name = `several-${orderId.length}`;
      const main = (id: string, at: number): Plain => ({
        PK: 'CUSTOMER#C1',
        SK: `ORDER#${id}`,
        id,
        status: 'concluida',
        at,
      });
      const event = (id: string): Plain => ({ ...main(id, 1_709_294_400), SK: `ORDER#${id}#EVENT#1` });
      const items = [
        main('1', 1_709_294_400),
        main('12', 1_709_294_400_000),
        main('3', 1_709_294_400),
        ...['1', '12', '3'].map(event),
      ];
      await tables.create(name, ['PK', 'SK'], items, [{ name: 'byStatus', keys: ['status', 'at'] }]);

      const mapping: TableMapping = { ...severalItemsMapping, orderId, index: 'byStatus' };
      const orders = openDynamoDb({ ...tables.connection, table: name, mapping });
      const archive = await openTestArchive(database.pool, orders.table);
      onTestFinished(orders.close);
      onTestFinished(archive.close);
      const reopened = { ...main('3', 1_709_294_400), status: 'pendente' };
      const table: OrdersTable = {
        ...orders.table,
        page: async (request) => {
          const page = await orders.table.page(request);
          if (request.kind === 'index query') await tables.put(name, reopened);
          return page;
        },
      };

      expect((await archive.run({ table, mapping })).counts).toMatchObject({
        read: 3,
        removed: 2,
        open: 1,
      });
      expect(await tables.contents(name)).toEqual(sortedTexts([reopened, event('3')]));
    },
  );
});

it('a plan counts a scan by its size, and a deletion in each index that has the order', async () => {
  const orders = Array.from({ length: 30 }, (_, at) => order(`o${at}`));
  const { file, text, json } = await openCommands('priced', orders);
  await text('adopt', 'priced', '--index', 'byStatus', '--out', file);

  // Each of the four segments has less than 4 KB. The stand-in charges half a unit, even for a consistent scan.
  expect((await json('plan', '--scan')).expected).toMatchObject({ readUnits: 2, writeUnits: 120 });

  // One unit for each fetched order, and a few for the index's pages.
  const { readUnits } = (await json('plan')).expected;
  expect(readUnits).toBeGreaterThan(30);
  expect(readUnits).toBeLessThan(40);
  expect(await text('plan')).toContain('excludes the storage freed in secondary indexes');
});

it('adopt names the attribute that it takes for both dates', async () => {
  const { createdAt: _, ...item } = order('a');
  const { text } = await openCommands('one-date', [item]);

  expect(await text('adopt', 'one-date')).toContain(
    'updatedAt serves as both the creation date and the last-updated date',
  );
});

it('the saving counts each deleted order once, with DynamoDB’s overhead, and not while it is restored', async () => {
  const { file, text, json } = await openCommands('saving', [order('a'), order('b')]);
  const bytes = Object.entries(order('a')).flat().join('').length + 100;
  const dollarPerByte = ['--dynamodb-storage-price', String(2 ** 30), '--s3-storage-price', String(2 ** 29)];
  await text('adopt', 'saving', '--index', 'byArea', '--out', file);

  expect(await text('plan')).toContain(`a month: ${2 * bytes} B less in DynamoDB at US$ 0.25 per GB`);
  expect(await json('run')).toMatchObject({ removedBytes: 2 * bytes });
  const { saving, table } = await json('status', ...dollarPerByte);
  expect(saving).toMatchObject({ orders: 2, dollarsPerMonth: 2 * bytes - table.bytes / 2 });
  expect(await text('status')).toContain(`2 orders deleted since ${saving.since.slice(0, 10)}`);

  await text('restore', '--order', 'a');
  expect((await json('status')).saving).toMatchObject({ orders: 1, dynamodbBytes: bytes });

  await database.pool.query('UPDATE archive_restores SET keep_until = restored_at');
  await text('run');
  expect((await json('status')).saving).toMatchObject({ orders: 2, dynamodbBytes: 2 * bytes });
});
