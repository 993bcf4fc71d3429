import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Desk, eventually, openDesk, orderOf } from '../../../test/services/desk.ts';
import type { Delivery, Receiver } from './receivers.ts';

let desk: Desk;
let status = 410;
let received: string[] = [];
const server = createServer((request, response) => {
  received.push(String(request.headers['webhook-id']));
  response.writeHead(status).end();
});
let target: string;
let staff: string;

beforeAll(async () => {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  target = `http://127.0.0.1:${(server.address() as AddressInfo).port}/orders`;
  desk = await openDesk({ env: { WEBHOOK_ALLOW_PRIVATE: 'true' } });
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
