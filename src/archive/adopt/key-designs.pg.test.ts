// @module-tag slow
// @module-tag extended

import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import {
  type KeyedTables,
  type Plain,
  sortedTexts,
  startKeyedTables,
} from '../../../test/archive/keyed-tables.ts';
import { archivedRows, endRetention } from '../../../test/archive/test-archive.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { openConfiguredLake } from '../../lake/lake.ts';
import { orderStore } from '../../orders/store/archived.ts';
import { parseConfig } from '../../platform/config.ts';
import { registerWith } from '../cli.ts';
import { openCurrentOrders } from '../current-orders.ts';

const [ana, bia, caio] = ['52998224725', '11144477735', '39053344705'];

let database: TestDatabase;
let tables: KeyedTables;
let home: string;

beforeAll(async () => {
  tables = await startKeyedTables();
});
beforeEach(async () => {
  database = await testDatabase();
  home = await mkdtemp(join(tmpdir(), 'lastro-keys-'));
});
afterEach(async () => {
  await database.drop();
  await rm(home, { recursive: true, force: true });
});
afterAll(() => tables.close());

/** Orders 1, 12 and 123 are due. Their ids begin alike, so that a careless prefix would take another order's items. */
const orders = [
  { id: '1', customerId: ana, status: 'COMPLETED', at: '2024-03-01T12:00:00.000Z', isDue: true },
  { id: '12', customerId: ana, status: 'CANCELLED', at: '2024-03-02T12:00:00.000Z', isDue: true },
  { id: '123', customerId: bia, status: 'COMPLETED', at: '2024-03-03T12:00:00.000Z', isDue: true },
  { id: '13', customerId: ana, status: 'PENDING', at: '2024-03-04T12:00:00.000Z', isDue: false },
  { id: '124', customerId: bia, status: 'COMPLETED', at: new Date().toISOString(), isDue: false },
];

type Order = (typeof orders)[number];
type Design = { keys: string[]; itemsOf: (order: Order) => Plain[]; others?: Plain[]; mapping: object };

const facts = ({ status, at }: Order): Plain => ({ area: 'CRD01', status, createdAt: at, updatedAt: at });
const whole = (order: Order): Plain => ({ orderId: order.id, customerId: order.customerId, ...facts(order) });
const profiles = [ana, bia].map((cpf) => ({
  PK: `CUSTOMER#${cpf}`,
  SK: 'PROFILE',
  customerId: cpf,
  status: 'CLOSED',
  createdAt: '2020-01-01T00:00:00Z',
  updatedAt: '2020-01-01T00:00:00Z',
}));
const related = (PK: string, start: string, { at }: Order): Plain[] => [
  { PK, SK: `${start}SIGNER#${caio}`, name: 'Caio Reis', email: 'caio@example.com' },
  { PK, SK: `${start}EVENT#${at}#1`, type: 'signed', email: 'caio@example.com' },
  { PK, SK: `${start}EVENT#${at}#2`, type: 'closed' },
];

const designs = {
  single: {
    keys: ['PK', 'SK'],
    itemsOf: (order) => [
      {
        PK: `CUSTOMER#${order.customerId}`,
        SK: `ORDER#${order.at.slice(0, 10)}#${order.id}`,
        ...whole(order),
      },
    ],
    others: profiles,
    mapping: { orderId: 'orderId', sortKey: { value: 'ORDER#*#*' } },
  },
  idsOnlyInKeys: {
    keys: ['PK', 'SK'],
    itemsOf: (order) => [
      {
        PK: `CUSTOMER#${order.customerId}`,
        SK: `ORDER#${order.at.slice(0, 10)}#${order.id}`,
        ...facts(order),
      },
    ],
    others: profiles,
    mapping: { orderId: 'SK#3', attributes: { cliente_requisitante_id: 'PK#2' } },
  },
  customerAndDate: {
    keys: ['customerId', 'createdAt'],
    itemsOf: (order) => [whole(order)],
    mapping: { orderId: 'orderId', sortKey: { value: '*' } },
  },
  idAndDate: {
    keys: ['orderId', 'createdAt'],
    itemsOf: (order) => [whole(order)],
    mapping: { key: { name: 'orderId' }, sortKey: { value: '*' } },
  },
  idAndEpoch: {
    keys: ['orderId', 'createdAt'],
    itemsOf: (order) => [{ ...whole(order), createdAt: Math.floor(Date.parse(order.at) / 1_000) }],
    mapping: { sortKey: { type: 'N', value: '*' } },
  },
  severalItems: {
    keys: ['PK', 'SK'],
    itemsOf: (order) => [
      { PK: `ORDER#${order.id}`, SK: 'META', ...whole(order) },
      ...related(`ORDER#${order.id}`, '', order),
    ],
    others: profiles,
    mapping: {
      relatedItems: { event: 'EVENT#', signer: 'SIGNER#' },
      attributes: { participantes: '@signer', logs_eventos: '@event' },
      participant: { cliente_participante_id: 'SK#2' },
    },
  },
  severalItemsByCustomer: {
    keys: ['PK', 'SK'],
    itemsOf: (order) => [
      { PK: `CUSTOMER#${order.customerId}`, SK: `ORDER#${order.id}`, ...whole(order) },
      ...related(`CUSTOMER#${order.customerId}`, `ORDER#${order.id}#`, order),
    ],
    others: profiles,
    mapping: { orderId: 'orderId', relatedItems: { event: '{sortKey}#EVENT#', signer: '{sortKey}#SIGNER#' } },
  },
} satisfies Record<string, Design>;

/** Creates a table, and returns the commands for it with the mapping that `adopt` proposes. */
const adopted = async (table: string, { keys, itemsOf, others = [] }: Design) => {
  const all = [...orders.flatMap(itemsOf), ...others];
  await tables.create(table, keys, all);

  const file = join(home, 'mapping.json');
  const env = {
    LASTRO_HOME: home,
    AWS_ENDPOINT_URL_DYNAMODB: tables.connection.endpoint,
    LASTRO_ORDERS_TABLE: table,
    LASTRO_ORDERS_MAPPING: file,
  };
  const archive = (...args: string[]) =>
    runCommand(registerWith({ orderStore, issuedReports: async () => [] }), ['archive', ...args], {
      pool: database.pool,
      env,
    });
  const json = async (...args: string[]) => JSON.parse((await archive(...args, '--json')).stdout);
  const adoption = await json('adopt', table, '--out', file);
  return { all, file, config: parseConfig(env), archive, json, adoption };
};

const lakeRows = async () => {
  const { lake } = await openConfiguredLake({
    config: parseConfig({ LASTRO_HOME: home }),
    pool: database.pool,
  });
  return archivedRows(lake);
};

it.each<[string, Design]>(Object.entries(designs))(
  '%s: exactly the due orders leave the table, and a restore gives the same items',
  async (table, design) => {
    const { all, config, json, adoption } = await adopted(table, design);
    expect(adoption).toMatchObject({ due: 3, obstacle: null, mapping: { version: 3, ...design.mapping } });

    expect(await json('run')).toMatchObject({ read: 5, archived: 3, removed: 3, open: 1, young: 1 });
    const staying = orders.filter(({ isDue }) => !isDue).flatMap(design.itemsOf);
    expect(await tables.contents(table)).toEqual(sortedTexts([...staying, ...(design.others ?? [])]));

    const live = await openCurrentOrders(config);
    const found = await Array.fromAsync(
      live.read({ areas: 'all', orderId: '13' }, { signal: AbortSignal.any([]) }),
    );
    live.close();
    expect(found).toMatchObject([{ ordem_id: '13', cliente_requisitante_id: ana }]);

    expect(await json('restore', '--area', 'CRD01')).toMatchObject({ restored: 3 });
    expect(await tables.contents(table)).toEqual(sortedTexts(all));
    expect(await json('restore', '--order', '12')).toMatchObject({ 'there already': 1 });
  },
);

it("an order's related items are its participants and events", async () => {
  const { json } = await adopted('reports', designs.severalItems);
  await json('run');

  const [row] = await lakeRows();
  expect(row?.cliente_participante_id).toEqual([caio]);
  expect(JSON.parse(row?.logs_eventos_ordem ?? '')).toMatchObject([{ type: 'signed' }, { type: 'closed' }]);
  expect(JSON.parse(row?.logs_eventos_participante ?? '')).toMatchObject([[{ type: 'signed' }]]);
});

it('a CPF in a key is masked, is in no receipt, and is erased; an erased order is not archived again', async () => {
  const { archive, json } = await adopted('erasure', designs.severalItemsByCustomer);
  await json('run');
  const shown = (await archive('show', '1')).stdout;
  expect(shown).toContain('CUSTOMER#***.982.247-**');
  expect(shown + (await archive('receipt', '1')).stdout).not.toMatch(new RegExp(`${ana}|${caio}`));

  await endRetention(database.pool, 'CRD01');
  await archive('restore', '--order', '1', '--keep-days', '1');
  expect(await json('erase', '--client', ana, '--reference', 'LGPD-1')).toMatchObject({
    erased: 2,
    live: ['1'],
  });
  await json('erase', '--client', caio, '--reference', 'LGPD-2');
  await database.pool.query('UPDATE archive_restores SET keep_until = restored_at');
  const before = await tables.contents('erasure');

  expect((await json('plan')).total).toMatchObject({ due: 0, erased: 1 });
  expect((await archive('run')).stderr).toMatch(
    /not archived again, because request LGPD-1 erased them.*: 1\n/,
  );
  expect(await tables.contents('erasure')).toEqual(before);
  const rows = await lakeRows();
  expect(rows.map(({ ordem_id }) => ordem_id)).toEqual(['123']);
  expect(rows.flatMap(Object.values).join()).not.toMatch(new RegExp(`${ana}|${caio}|Caio|caio@`));
});

it("deletes nothing with a mapping that would take a customer's items for an order's", async () => {
  const { all, file, archive, json } = await adopted('mistakes', designs.severalItemsByCustomer);
  const proposed = JSON.parse(await readFile(file, 'utf8'));
  const change = (changes: object) => writeFile(file, JSON.stringify({ ...proposed, ...changes }));

  await change({ relatedItems: { signer: 'ORDER#{id}' } });
  await expect(archive('run')).rejects.toThrow('must contain {id}# or {sortKey}#');
  await change({ version: 2 });
  await expect(archive('run')).rejects.toThrow('need "version": 3');

  // In earlier versions, `*` matches only itself.
  await change({ version: 2, orderId: undefined, relatedItems: undefined });
  expect(await json('run')).toMatchObject({ read: 0 });
  await change({ orderId: undefined });
  const { stdout, stderr } = await archive('run', '--json');
  expect(JSON.parse(stdout)).toMatchObject({ archived: 0, unfit: 3 });
  expect(stderr).toContain("order ***.982.247-** was skipped: its id is its requester's");
  expect(await tables.contents('mistakes')).toEqual(sortedTexts(all));
});
