import { expect, it, onTestFinished } from 'vitest';
import {
  severalItemsMapping as mapping,
  type Plain,
  sortedTexts,
  startKeyedTables,
} from '../../../test/archive/keyed-tables.ts';
import { openTestArchive } from '../../../test/archive/test-archive.ts';
import { failpoints } from '../../../test/crash/archive-crash.ts';
import { expireLeases, killsItself } from '../../../test/crash/dying.ts';
import { testDatabase } from '../../../test/services/servers/postgres.ts';
import { openDynamoDb } from '../dynamodb/client.ts';
import { restoreOrders } from './restore.ts';

const table = 'by_customer';
const customers = [1, 2, 3, 4, 5, 6];

const orderItems = (customer: number, suffix: string, status: string): Plain[] => {
  const [PK, SK] = [`CUSTOMER#C${customer}`, `ORDER#${customer}${suffix}`];
  return [
    { PK, SK, status, at: '2024-03-01T12:00:00Z' },
    { PK, SK: `${SK}#EVENT#1`, type: 'signed' },
    { PK, SK: `${SK}#SIGNER#1`, email: 'ana@example.com' },
  ];
};

const due = customers.flatMap((customer) =>
  ['', '1'].flatMap((suffix) => orderItems(customer, suffix, 'concluida')),
);
const open = customers.flatMap((customer) => orderItems(customer, '2', 'pendente'));
const lateEvents = customers.map((customer) => ({
  PK: `CUSTOMER#C${customer}`,
  SK: `ORDER#${customer}#EVENT#2`,
}));

const openFixture = async (items: readonly Plain[]) => {
  const [database, tables] = [await testDatabase(), await startKeyedTables()];
  const orders = openDynamoDb({ ...tables.connection, table, mapping });
  const archive = await openTestArchive(database.pool, orders.table);
  onTestFinished(async () => {
    orders.close();
    await tables.close();
    await archive.close();
    await database.drop();
  });

  await tables.create(table, ['PK', 'SK'], items);
  return { database, tables, archive };
};

it.each([
  ...failpoints.map((point) => ({ point, nth: 1 })),
  ...[1, 3, 5].map((nth) => ({ point: 'after-item', nth })),
])(
  'orders of several items, keyed by customer, survive a SIGKILL at $point, occurrence $nth, and later writes',
  async ({ point, nth }) => {
    // A run reads ahead only if the scan has several pages, of 1 MB each.
    const photo = 'x'.repeat(point === 'ahead-select' ? 390_000 : 1);
    const staying = [
      ...open,
      ...customers.map((customer) => ({ PK: `CUSTOMER#C${customer}`, SK: 'PROFILE', photo })),
    ];
    const { database, tables, archive } = await openFixture([...due, ...staying]);

    const places = [database.url, archive.folder, tables.connection.endpoint];
    expect(
      await killsItself('archive-process.ts', [
        ...places,
        point,
        String(nth),
        table,
        JSON.stringify(mapping),
      ]),
    ).toBe(true);
    await expireLeases(database.pool);
    await tables.put(table, ...lateEvents);

    // An event that arrives after its order's deletion has finished stays in the table.
    await archive.run({ mapping });
    const left = (await tables.contents(table)).filter((item) => !sortedTexts(lateEvents).includes(item));
    expect(left).toEqual(sortedTexts(staying));
    const versions = (await archive.rows()).map((row) => row.hash_versao);
    expect(new Set(versions).size).toBe(versions.length);

    await Array.fromAsync(
      restoreOrders(archive.deps, { table: 'ordens', areaId: 'CRD01', by: 'test', keepDays: 0 }),
    );
    expect(await tables.contents(table)).toEqual(sortedTexts([...due, ...lateEvents, ...staying]));
  },
);
