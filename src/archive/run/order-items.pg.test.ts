// @module-tag slow
// @module-tag extended
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import {
  type KeyedTables,
  severalItemsMapping as mapping,
  type Plain,
  sortedTexts,
  startKeyedTables,
} from '../../../test/archive/keyed-tables.ts';
import { openTestArchive, type TestArchive } from '../../../test/archive/test-archive.ts';
import { resetWork, type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { openDynamoDb } from '../dynamodb/client.ts';
import { type ItemsByKey, type OrdersTable, ThrottledError } from '../dynamodb/orders-table.ts';
import { openPacing, type Pacing } from '../dynamodb/throttling.ts';
import type { ArchiveDeps, Failpoint } from '../writing/dependencies.ts';
import { restoreOrders } from './restore.ts';

const PK = 'CUSTOMER#C1';
const main = { PK, SK: 'ORDER#1', status: 'concluida', at: '2024-03-01T12:00:00Z' };
const event = { PK, SK: 'ORDER#1#EVENT#1', type: 'signed' };
const signer = { PK, SK: 'ORDER#1#SIGNER#1', email: 'ana@example.com' };
const lateEvent = { PK, SK: 'ORDER#1#EVENT#2', type: 'downloaded' };
const others = [
  { PK, SK: 'PROFILE', name: 'Aurora' },
  { ...main, SK: 'ORDER#12', status: 'pendente' },
  { ...signer, SK: 'ORDER#12#SIGNER#1' },
];

let database: TestDatabase;
let tables: KeyedTables;
let archive: TestArchive;
let opened: ReturnType<typeof openDynamoDb>;
let name: string;
let created = 0;

beforeAll(async () => {
  database = await testDatabase();
  tables = await startKeyedTables();
});
beforeEach(async () => {
  name = `orders${created++}`;
  await tables.create(name, ['PK', 'SK'], [main, event, signer, ...others]);
  opened = openDynamoDb({ ...tables.connection, table: name, mapping });
  archive = await openTestArchive(database.pool, opened.table);
});
afterEach(async () => {
  opened.close();
  await archive.close();
  await resetWork(database.pool);
});
afterAll(async () => {
  await tables.close();
  await database.drop();
});

const run = async (changed: Partial<ArchiveDeps> = {}) => (await archive.run({ mapping, ...changed })).counts;

const restore = (table = opened.table) =>
  Array.fromAsync(
    restoreOrders({ ...archive.deps, table }, { table: 'ordens', areaId: 'CRD01', by: 'test', keepDays: 0 }),
  );

const kill = (): never => {
  throw new Error('killed');
};

/** The table, with an action before some of its requests by key, which are counted from 1. */
const interrupted = (actions: Record<number, () => Promise<unknown>>): OrdersTable => {
  const byKey = opened.table.byKey as ItemsByKey;
  let requests = 0;
  const counted =
    <Args extends unknown[], Result>(request: (...args: Args) => Promise<Result>) =>
    async (...args: Args): Promise<Result> => {
      await actions[++requests]?.();
      return request(...args);
    };
  return {
    ...opened.table,
    byKey: { ...byKey, read: counted(byKey.read), remove: counted(byKey.remove), put: counted(byKey.put) },
  };
};

const expectItems = async (...items: Plain[]): Promise<void> =>
  expect(await tables.contents(name)).toEqual(sortedTexts([...items, ...others]));

/** Archives what is left, and expects the archive to give back exactly these items. */
const expectArchived = async (...items: Plain[]): Promise<void> => {
  await run();
  await expectItems();
  await restore();
  await expectItems(...items);
};

// A deletion makes five requests: it reads the order, deletes the main item, the event and the signer, and reads again.
describe('a killed run is finished by the next', () => {
  it.each<Failpoint>([
    'after-select',
    'after-parquet',
    'before-commit',
    'after-commit',
    'before-verify',
    'after-verify',
    'after-publish',
    'after-proof',
    'before-remove',
    'after-remove',
    'after-finish',
  ])('at %s', async (point) => {
    await expect(run({ failpoint: (at) => (at === point ? kill() : undefined) })).rejects.toThrow('killed');

    await expectArchived(main, event, signer);
    expect(await archive.rows()).toHaveLength(1);
  });

  it.each([2, 3, 4, 5])('before request %i', async (request) => {
    await expect(run({ table: interrupted({ [request]: kill }) })).rejects.toThrow('killed');

    await expectArchived(main, event, signer);
  });

  it.each([2, 3, 4, 5])('before request %i, although the order then gains an item', async (request) => {
    await expect(run({ table: interrupted({ [request]: kill }) })).rejects.toThrow('killed');
    await tables.put(name, lateEvent);

    await expectArchived(main, event, lateEvent, signer);
  });

  it.each([6, 7, 8])('before request %i, while it writes the items back', async (request) => {
    const table = interrupted({ 5: () => tables.put(name, lateEvent), [request]: kill });
    await expect(run({ table })).rejects.toThrow('killed');

    await expectArchived(main, event, lateEvent, signer);
  });
});

describe('an order that is written to during its deletion stays whole', () => {
  it.each([1, 2, 3, 4, 5])('if it gains an item before request %i', async (request) => {
    const table = interrupted({ [request]: () => tables.put(name, lateEvent) });
    expect(await run({ table })).toMatchObject({ changed: 1, removed: 0 });

    await expectItems(main, event, lateEvent, signer);
    await expectArchived(main, event, lateEvent, signer);
  });

  it.each([1, 2, 3, 4, 5])('if a related item gains an attribute before request %i', async (request) => {
    const changed = { ...signer, phone: 'unknown' };
    expect(await run({ table: interrupted({ [request]: () => tables.put(name, changed) }) })).toMatchObject({
      changed: 1,
    });

    await expectItems(main, event, changed);
  });

  it.each([1, 2, 3, 4, 5])('if it is reopened before request %i', async (request) => {
    const reopened = { ...main, status: 'pendente' };
    await run({ table: interrupted({ [request]: () => tables.put(name, reopened) }) });

    await expectItems(reopened, event, signer);
  });
});

it.each([1, 2])(
  'leaves the other items if somebody deletes the main one before request %i',
  async (request) => {
    const table = interrupted({ [request]: () => tables.remove(name, { PK, SK: main.SK }) });

    expect(await run({ table })).toMatchObject({ gone: 1 });
    await expectItems(event, signer);
  },
);

it.each([3, 4])('a restore that is killed before request %i can be repeated', async (request) => {
  await run();
  await expect(restore(interrupted({ [request]: kill }))).rejects.toThrow('killed');

  expect(await restore()).toMatchObject([{ outcome: 'restored' }]);
  await expectItems(main, event, signer);
});

it('archives an order whose items span several pages of the scan', async () => {
  const events = [2, 3, 4, 5].map((at) => ({ PK, SK: `ORDER#1#EVENT#${at}`, text: 'x'.repeat(380_000) }));
  await tables.put(name, ...events);

  await expectArchived(main, event, ...events, signer);
  expect(await archive.rows()).toHaveLength(1);
});

it('leaves an item whose order id was archived under another key', async () => {
  const namesake = { ...main, PK: 'CUSTOMER#C2' };
  await run();
  await tables.put(name, namesake);

  expect(await run()).toMatchObject({ archived: 0, unfit: 1 });
  await expectItems(namesake);
});

it('of two items with one order id, archives at most one', async () => {
  const namesake = { ...main, PK: 'CUSTOMER#C2' };
  await tables.put(name, namesake);

  expect(await run()).toMatchObject({ archived: 1, unfit: 1 });
  await restore();
  await expectItems(main, event, signer, namesake);
});

it('does not restore an order of several items as one', async () => {
  await run();
  const { key, attributes, statuses, timeZone } = mapping;
  const earlier = { key, sortKey: { name: 'SK', value: 'META' }, attributes, statuses, timeZone };
  const { table, close } = openDynamoDb({ ...tables.connection, table: name, mapping: earlier });

  await expect(restore(table).finally(close)).rejects.toThrow('needs a mapping of version 3');
  await expectItems();
});

it('archives an order although the first attempt of every read is throttled', async () => {
  const { read, write } = openPacing({ readUnits: 100, writeUnits: 100 }, { sleep: async () => {} });
  const pacing: Pacing = {
    write,
    read: (request) =>
      read((attempt) => (attempt === 1 ? Promise.reject(new ThrottledError('slow')) : request(attempt))),
  };
  const { table, close } = openDynamoDb({ ...tables.connection, table: name, mapping, pacing });

  await run({ table }).finally(close);

  expect(await tables.contents(name)).toEqual(sortedTexts(others));
});

it.each([
  ['archived', run],
  ['still in the table', async () => {}],
])(
  'a main item that was written again alone, and is %s, is restored with its archived items',
  async (_, next) => {
    const cancellation = { PK, SK: main.SK, status: 'cancelada' };
    await run();
    await tables.put(name, cancellation);
    await next();

    const deps = { ...archive.deps, mapping };
    const restored = restoreOrders(deps, { table: 'ordens', areaId: 'CRD01', by: 'test', keepDays: 0 });
    expect(await Array.fromAsync(restored)).toEqual([{ orderId: '1', outcome: 'restored' }]);
    await expectItems({ ...main, ...cancellation }, event, signer);
  },
);

it('a restore counts the items that stay in the archive, because the order was written again without them', async () => {
  const cancelled = { ...main, status: 'cancelada' };
  await run();
  await tables.put(name, cancelled, signer);
  await run();

  expect(await restore()).toMatchObject([{ outcome: 'restored', itemsLeft: 1 }]);
  await expectItems(cancelled, signer);
});

it.each([
  [
    'warns if a whole order was written again without its events',
    [signer],
    [expect.stringContaining('without 1 related item')],
  ],
  ['does not warn if only the main item was written again', [], []],
  ['does not warn if all items were written again', [event, signer], []],
])('a run %s', async (_, related, expected) => {
  const notices: string[] = [];
  await run();
  await tables.put(name, { ...main, status: 'cancelada' }, ...related);

  await run({ report: { notice: ({ message }) => notices.push(message) } });

  expect(notices.filter((message) => message.includes('order 1 was written again'))).toEqual(expected);
});
