// @module-tag slow
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { Webhook } from 'standardwebhooks';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Desk, eventually, openDesk, orderOf } from '../../../test/services/builders/desk.ts';
import type { Delivery, Receiver } from './receivers.ts';

let desk: Desk;
let status = 410;
let received: string[] = [];
const requests: { path: string | undefined; body: string; headers: Record<string, string> }[] = [];
const server = createServer(async (request, response) => {
  requests.push({
    path: request.url,
    body: await text(request),
    headers: request.headers as Record<string, string>,
  });
  received.push(String(request.headers['webhook-id']));
  response.writeHead(status).end();
});
let target: string;
let areaUrl: string;
let staff: string;
const areaSecret = `whsec_${btoa('s'.repeat(32))}`;

beforeAll(async () => {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  target = `http://127.0.0.1:${(server.address() as AddressInfo).port}/orders`;
  areaUrl = new URL('/area', target).href;
  const webhooks = { tests: { url: areaUrl, areas: ['TST01'], signingSecrets: [areaSecret] } };
  desk = await openDesk({
    env: { WEBHOOK_ALLOW_PRIVATE: 'true', LASTRO_CONNECTIONS: JSON.stringify({ webhooks }) },
  });
  staff = await desk.token('CRD01', 'ops:read ops:write');
});
afterAll(async () => {
  server.closeAllConnections();
  server.close();
  await desk.close();
});

const get = async <Body>(path: string, as = staff): Promise<Body> => {
  const answer = await desk.call<Body>('GET', path, { as });
  expect(answer.status, answer.text).toBe(200);
  return answer.body;
};
const post = <Body>(path: string, body: object, as = staff) => desk.call<Body>('POST', path, { as, body });

it("lists a receiver's dead deliveries, and resends them once the receiver is back", async () => {
  for (const key of ['alone', 'half']) await desk.decide(orderOf(key, { callbackUrl: target }));
  await eventually('both deliveries to be given up', async () => {
    const { items } = await get<{ items: Receiver[] }>('/v1/receivers');
    return items.find((one) => one.target === target)?.dead === 2 ? true : undefined;
  });
  const { items: dead } = await get<{ items: Delivery[] }>('/v1/deliveries?state=dead');
  expect(dead).toHaveLength(2);
  expect(dead[0]).toMatchObject({ target, attempts: 1, lastError: expect.stringContaining('410') });

  status = 204;
  received = [];
  const again = await post<{ deliveries: number }>('/v1/deliveries/resend', { target });
  expect([again.status, again.body]).toEqual([202, { deliveries: 2 }]);
  await eventually('both to arrive', async () => (received.length === 2 ? true : undefined));
  expect(received.toSorted()).toEqual(dead.map(({ messageId }) => messageId).toSorted());
  expect((await post('/v1/deliveries/resend', { target })).body).toEqual({ deliveries: 0 });

  const [{ messageId = '' } = {}] = dead;
  expect((await post('/v1/deliveries/resend', { target, messageId })).body).toEqual({ deliveries: 1 });
  await eventually('it to arrive once more', async () => (received.length === 3 ? true : undefined));
});

it("reports a receiver's response to a test message", async () => {
  status = 503;
  const failed = await post('/v1/receivers/test', { target });
  expect(failed.body).toMatchObject({ arrived: false, error: expect.stringContaining('found 503') });
  status = 200;
  expect((await post('/v1/receivers/test', { target })).body).toMatchObject({ arrived: true, error: null });
});

it("hides a bank department's receivers and deliveries from other departments", async () => {
  const other = await desk.token('CRD02', 'ops:read ops:write');
  expect(await get('/v1/receivers', other)).toEqual({ items: [] });
  expect(await get('/v1/deliveries', other)).toEqual({ items: [], next: null });
  expect((await post('/v1/deliveries/resend', { target }, other)).body).toEqual({ deliveries: 0 });
});

const arrivals = (path: string, orderKey: string, count: number) =>
  eventually(`${count} request(s) to ${path}`, async () => {
    const found = requests.filter((request) => request.path === path && request.body.includes(orderKey));
    return found.length >= count ? found : undefined;
  });

it("sends an area's messages to its webhook, signed with its secret, with or without a callback", async () => {
  status = 204;
  const as = await desk.token('TST01', 'orders:read orders:write ops:read');
  const foreign = await desk.decide(orderOf('alone'));

  for (const callbackUrl of [undefined, areaUrl, target]) {
    const { orderKey } = await desk.decide(orderOf('alone', { areaId: 'TST01', callbackUrl }), { as });
    const [{ body = '', headers = {} } = {}] = await arrivals('/area', orderKey, 1);
    expect(new Webhook(areaSecret).verify(body, headers)).toMatchObject({ orderKey, areaId: 'TST01' });
  }

  const { items } = await get<{ items: Delivery[] }>('/v1/deliveries', as);
  expect(items.map((delivery) => delivery.target)).toEqual([target, areaUrl, areaUrl, areaUrl]);
  expect(requests.filter(({ body }) => body.includes(foreign.orderKey))).toEqual([]);
});

it("refuses another area's orders and test messages at an area's webhook", async () => {
  const placed = await desk.call('POST', '/v1/orders', {
    body: orderOf('alone', { callbackUrl: `${areaUrl}/x` }),
  });
  expect([placed.status, placed.body]).toMatchObject([422, { violations: [{ pointer: '/callbackUrl' }] }]);

  const own = await desk.token('TST01', 'ops:write');
  expect((await post('/v1/receivers/test', { target: areaUrl })).body).toMatchObject({ arrived: false });
  expect((await post('/v1/receivers/test', { target: areaUrl }, own)).body).toMatchObject({ arrived: true });
});

it.each([
  ['everything', 2],
  ['the first message', 1],
])("resending %s ends the back-off, and keeps the order's messages in sequence", async (what, deliveries) => {
  status = 503;
  const as = await desk.token('TST01', 'orders:read orders:write ops:write');
  const { orderKey } = await desk.decide(orderOf('alone', { areaId: 'TST01' }), { as });
  await post(`/v1/orders/${orderKey}/withdraw`, { reason: 'Desistiu' }, as);
  await eventually('the delivery to back off, as after a long outage', async () => {
    const { rowCount } = await desk.db.query(
      `UPDATE pgboss.job SET start_after = now() + interval '1 hour' WHERE name = 'delivery' AND state = 'retry'`,
    );
    return rowCount || undefined;
  });
  const failed = await arrivals('/area', orderKey, 1);

  status = 204;
  const messageId = what === 'everything' ? undefined : failed[0]?.headers['webhook-id'];
  expect((await post('/v1/deliveries/resend', { target: areaUrl, messageId }, as)).body).toEqual({
    deliveries,
  });

  const all = await arrivals('/area', orderKey, failed.length + 2);
  expect(all.slice(failed.length).map(({ body }) => JSON.parse(body).type)).toEqual([
    'envelope.quorum_decided',
    'envelope.withdrawn',
  ]);
});

it('filters messages by order and by time, within the areas of the token', async () => {
  const [first, second] = [await desk.decide(orderOf('alone')), await desk.decide(orderOf('alone'))];
  const ordersIn = async (query: string, area = 'CRD01') => {
    const as = await desk.token(area, 'orders:read');
    const { messages } = await get<{ messages: { orderKey: string }[] }>(`/v1/messages?${query}`, as);
    return messages.map(({ orderKey }) => orderKey);
  };
  await eventually('the last message', async () => (await ordersIn(`orderKey=${second.orderKey}`))[0]);

  expect(await ordersIn(`orderKey=${first.orderKey}`)).toEqual([first.orderKey]);
  expect(await ordersIn(`from=${second.createdAt}`)).toEqual([second.orderKey]);
  expect(await ordersIn(`from=${first.createdAt}&to=${second.createdAt}`)).toEqual([first.orderKey]);
  expect(await ordersIn(`orderKey=${first.orderKey}`, 'CRD02')).toEqual([]);
});
