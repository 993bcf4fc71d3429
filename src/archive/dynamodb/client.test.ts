import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { openDynamoDb } from './client.ts';
import { openPacing } from './throttling.ts';

it('backs off and lowers its rate while DynamoDB leaves keys unprocessed, and still reads them all', async () => {
  // A throttled BatchGetItem succeeds if it has read at least one item, and returns the other keys.
  await using server = createServer(async (request, response) => {
    const { RequestItems } = (await json(request)) as { RequestItems: { orders: { Keys: object[] } } };
    const [first, ...Keys] = RequestItems.orders.Keys;
    const UnprocessedKeys = Keys.length > 0 ? { orders: { Keys } } : {};
    response.end(JSON.stringify({ Responses: { orders: [first] }, UnprocessedKeys }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');

  const pauses: number[] = [];
  const notices: string[] = [];
  const pacing = openPacing(
    { readUnits: 1_000, writeUnits: 1_000 },
    {
      tries: 2,
      random: () => 1,
      now: () => pauses.reduce((sum, ms) => sum + ms, 0),
      sleep: async (ms) => void pauses.push(ms),
      notice: ({ message }) => notices.push(message),
    },
  );
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const credentials = { accessKeyId: 'test', secretAccessKey: 'test' };
  const { table, close } = openDynamoDb({
    table: 'orders',
    region: 'sa-east-1',
    endpoint,
    credentials,
    pacing,
  });

  expect((await table.get(['a', 'b', 'c', 'd']).finally(close)).items).toHaveLength(4);
  expect(pauses).toEqual([100, 200, 400]);
  expect(notices[0]).toContain('continuing at 500 capacity units');
});
