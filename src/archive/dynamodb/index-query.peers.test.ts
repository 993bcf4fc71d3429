import { once } from 'node:events';
import { createServer, type IncomingMessage, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type KeyedTables, type Plain, startKeyedTables } from '../../../test/archive/keyed-tables.ts';
import { openTestArchive } from '../../../test/archive/test-archive.ts';
import { expireLeases, killsItself } from '../../../test/crash/dying.ts';
import { dynamoDbLocalMissing, startDynamoDbLocal } from '../../../test/services/servers/dynamodb-local.ts';
import { testDatabase } from '../../../test/services/servers/postgres.ts';
import type { TableMapping } from '../mapping/mapping.ts';
import { openDynamoDb } from './client.ts';

const missing = dynamoDbLocalMissing();
const table = 'pedidos';
const hour = 3_600_000;
const now = Date.now();

const isDue = (index: number): boolean => index % 100 === 0;

const nthOrder = (index: number): Plain => {
  const isOldAndOpen = index % 1_000 === 1;
  const ageInDays = isDue(index) || isOldAndOpen ? 200 + (index % 7) : index % 170;
  const millis = now - ageInDays * 24 * hour - index;
  const status = index % 7 === 0 ? 'Voided' : 'Completed';
  return {
    id: `order-${index}`,
    area: `CRD0${index % 3}`,
    status: isOldAndOpen ? 'Sent' : status,
    millis,
    text: new Date(millis - 3 * hour).toISOString().replace('Z', '-03:00'),
  };
};

const mappingOf = (index: string | undefined, time: string): TableMapping => ({
  version: 2,
  key: { name: 'id', type: 'S', prefix: '' },
  index,
  attributes: {
    area_id: 'area',
    cliente_requisitante_id: '=C1',
    status_ordem: 'status',
    data_criacao: time,
    data_atualizacao: time,
  },
  statuses: { Completed: 'concluida', Voided: 'cancelada', Sent: 'pendente' },
  timeZone: 'UTC',
});

/** Forwards requests to DynamoDB, and counts the items and index entries that it says it has read. */
const startMeter = async (target: string) => {
  let items = 0;
  const server = createServer(async (incoming, outgoing) => {
    const forwarded = incoming.pipe(
      request(target, { method: 'POST', headers: incoming.headers, agent: false }),
    );
    const [response] = (await once(forwarded, 'response')) as [IncomingMessage];
    const body = await buffer(response);

    const { ScannedCount = 0, Responses, Item } = JSON.parse(String(body));
    items += ScannedCount + (Responses?.[table]?.length ?? 0) + (Item ? 1 : 0);
    outgoing.writeHead(response.statusCode ?? 500, response.headers).end(body);
  });
  // The archive runs without retries here, so no connection may time out while it works on a large page.
  server.keepAliveTimeout = 0;
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());

  return { endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, items: () => items };
};

describe.skipIf(missing !== undefined)(
  `100,000 orders on Amazon's DynamoDB Local${missing ? `: left out, ${missing}` : ''}`,
  { timeout: 300_000 },
  () => {
    const all = Array.from({ length: 100_000 }, (_, index) => nthOrder(index));
    const due = all.filter((_, index) => isDue(index));
    const dueIds = due.map(({ id }) => String(id)).sort();
    let tables: KeyedTables;

    beforeAll(async () => {
      const { url, stop } = await startDynamoDbLocal();
      tables = await startKeyedTables(async () => ({ url, close: stop }));
      await tables.create(table, ['id'], all, [
        { name: 'byStatus', keys: ['status', 'text'] },
        { name: 'byArea', keys: ['area', 'millis'] },
      ]);
    }, 600_000);
    afterAll(() => tables?.close());

    const open = async (mapping: TableMapping) => {
      await tables.put(table, ...due);
      const meter = await startMeter(tables.connection.endpoint);
      const database = await testDatabase();
      const orders = openDynamoDb({
        ...tables.connection,
        endpoint: meter.endpoint,
        table,
        mapping,
        timeoutMs: 120_000,
      });
      const archive = await openTestArchive(database.pool, orders.table);
      onTestFinished(async () => {
        orders.close();
        await archive.close();
        await database.drop();
      });
      return { meter, database, archive, orders: orders.table };
    };

    it.each([
      { name: 'a scan', mapping: mappingOf(undefined, 'text'), maxItems: 100_000 },
      { name: 'an index by status and text', mapping: mappingOf('byStatus', 'text'), maxItems: 3_000 },
      { name: 'an index by area and number', mapping: mappingOf('byArea', 'millis'), maxItems: 3_000 },
      {
        name: 'an index, after a kill',
        mapping: mappingOf('byStatus', 'text'),
        maxItems: 3_000,
        killAt: 'after-remove',
      },
    ])(
      '$name moves the 1,000 due orders, and reads at most $maxItems items',
      async ({ mapping, maxItems, killAt }) => {
        const { meter, database, archive, orders } = await open(mapping);
        if (killAt) {
          const args = [
            database.url,
            archive.folder,
            tables.connection.endpoint,
            killAt,
            '2',
            table,
            JSON.stringify(mapping),
          ];
          expect(await killsItself('archive-process.ts', args)).toBe(true);
          await expireLeases(database.pool);
        }

        await archive.run({ mapping });

        expect(meter.items()).toBeLessThanOrEqual(maxItems);
        expect((await archive.rows()).map((row) => row.ordem_id).sort()).toEqual(dueIds);
        expect((await orders.describe()).items).toBe(99_000);
      },
    );

    it('an order that changes after the index was read stays', async () => {
      const mapping = mappingOf('byStatus', 'text');
      const { archive, orders } = await open(mapping);
      const get: typeof orders.get = async (ids) => {
        if (ids.includes('order-100')) await tables.put(table, { ...nthOrder(100), status: 'Sent' });
        const page = await orders.get(ids);
        if (ids.includes('order-200')) await tables.put(table, { ...nthOrder(200), status: 'Sent' });
        return page;
      };

      const { counts } = await archive.run({ mapping, table: { ...orders, get } });

      expect(counts).toMatchObject({ removed: 998, open: 1, changed: 1 });
      expect((await orders.get(['order-100', 'order-200'])).items).toHaveLength(2);
    });
  },
);
