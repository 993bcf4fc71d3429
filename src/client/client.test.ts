import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createClient } from './client.ts';
import { ApiError } from './problem.ts';

const serve = async (respond, options = {}) => {
  const requests = [];
  const server = createServer(async (request, response) => {
    const { method, url, headers } = request;
    requests.push({ method, url, headers, body: await text(request) });
    respond(response);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  let tokens = 0;
  const baseUrl = `http://127.0.0.1:${server.address().port}/desk/`;
  return { requests, call: createClient({ baseUrl, token: async () => `t${++tokens}`, ...options }) };
};

const reply = (status, type, body, headers) => (response) =>
  response.writeHead(status, { 'content-type': type, ...headers }).end(body);

describe('the API client', () => {
  it("the API client gets a new token for each request, keeps the base URL's path, escapes parameters, and sends the body and idempotency key", async () => {
    const { call, requests } = await serve(reply(201, 'application/json; charset=utf-8', '{"orderKey":"o"}'));
    expect(await call('POST /v1/orders', { body: { areaId: 'A' }, idempotencyKey: 'k' })).toEqual({
      orderKey: 'o',
    });
    await call('GET /v1/orders', { query: { limit: 5, cursor: undefined, areaId: 'a&b' } });
    await call('GET /v1/orders/{orderKey}', { path: { orderKey: '../x?y' } });
    expect(requests).toMatchObject([
      {
        method: 'POST',
        url: '/desk/v1/orders',
        body: '{"areaId":"A"}',
        headers: { authorization: 'Bearer t1', 'idempotency-key': 'k', 'content-type': 'application/json' },
      },
      { url: '/desk/v1/orders?limit=5&areaId=a%26b', body: '', headers: { authorization: 'Bearer t2' } },
      { url: '/desk/v1/orders/..%2Fx%3Fy' },
    ]);
  });

  it.each(['', '.', '..', undefined])(
    'refuses the path parameter %j, which would send the request to another route',
    async (orderKey) => {
      const { call, requests } = await serve(reply(200, 'application/json', '{}'));
      await expect(call('GET /v1/orders/{orderKey}', { path: { orderKey } })).rejects.toThrow(
        'path.orderKey',
      );
      expect(requests).toEqual([]);
    },
  );

  it.each([Buffer.from('%PDF'), new TextEncoder().encode('a%PDFz').subarray(1, 5), new Blob(['%PDF'])])(
    'uploads %o as bytes',
    async (body) => {
      const { call, requests } = await serve(reply(200, 'application/json', '{}'));
      await call('POST /v1/orders/{orderKey}/contract', { path: { orderKey: 'o' }, body });
      expect(requests[0].body).toBe('%PDF');
      expect(requests[0].headers['content-type']).not.toBe('application/json');
    },
  );

  it('returns the unread Response for a file download', async () => {
    const { call } = await serve(reply(200, 'application/pdf', '%PDF'));
    const response = await call('GET /v1/orders/{orderKey}/document', { path: { orderKey: 'o' } });
    expect(await response.text()).toBe('%PDF');
  });

  it('throws an ApiError with the fields of the problem document', async () => {
    const violations = [{ pointer: '/power', message: 'unknown power' }];
    const problem = { type: '/problems/invalid-request', title: 'Invalid', requestId: 'r1', violations };
    const { call } = await serve(reply(422, 'application/problem+json', JSON.stringify(problem)));
    const error = await call('GET /v1/orders').catch((thrown) => thrown);
    expect(error).toBeInstanceOf(ApiError);
    expect(error).toMatchObject({ status: 422, type: 'invalid-request', requestId: 'r1', violations });
    expect(error.message).toContain('/power: unknown power');
  });

  it('throws an error of type conflict, with its reason, for a 409 response', async () => {
    const problem = { type: '/problems/conflict', title: 'Conflict', status: 409, reason: 'already_decided' };
    const { call } = await serve(reply(409, 'application/problem+json', JSON.stringify(problem)));
    await expect(call('GET /v1/orders')).rejects.toMatchObject({
      type: 'conflict',
      reason: 'already_decided',
    });
  });

  it("throws an error of type unknown for a proxy's HTML error page", async () => {
    const { call } = await serve(reply(503, 'text/html', '<h1>down</h1>', { 'retry-after': '7' }));
    await expect(call('GET /v1/orders')).rejects.toMatchObject({
      status: 503,
      type: 'unknown',
      retryAfter: 7,
    });
  });

  it('an API call times out if the server never responds', async () => {
    const { call } = await serve(() => {}, { timeoutMs: 20 });
    await expect(call('GET /v1/orders')).rejects.toMatchObject({ name: 'TimeoutError' });
  });
});
