import { readFile } from 'node:fs/promises';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { createCall } from '../src/api/client.ts';
import { creatingOperations } from '../src/api/idempotency.ts';

afterEach(() => vi.unstubAllGlobals());

const answering = (answer: () => Response | Promise<Response>) => {
  const asked: { url: string; init: RequestInit }[] = [];
  vi.stubGlobal('fetch', async (url: string, init: RequestInit) => {
    asked.push({ url, init });
    return answer();
  });
  const refused = vi.fn();
  return { asked, refused, call: createCall({ refused }) };
};

const problem = (status: number, body: unknown, headers: Record<string, string> = {}) =>
  new Response(typeof body === 'string' ? body : JSON.stringify(body), { status, headers });

describe('API client', () => {
  it('encodes path and query parameters and sends the session cookie only to the same origin', async () => {
    const { asked, call } = answering(() => Response.json({ items: [], next: null }));
    await call('GET /v1/orders', { query: { areaId: 'A B', limit: 5 } });
    await call('POST /v1/orders/{orderKey}/cancel', { path: { orderKey: 'a/b?c' } });
    expect(asked.map(({ url }) => url)).toEqual([
      '/v1/orders?areaId=A+B&limit=5',
      '/v1/orders/a%2Fb%3Fc/cancel',
    ]);
    expect(asked[0]?.init).toMatchObject({
      credentials: 'same-origin',
      redirect: 'error',
      cache: 'no-store',
    });
  });

  it("throws an error with the fields of the API's problem document", async () => {
    const { call, refused } = answering(() =>
      problem(
        422,
        {
          type: '/problems/validation-failed',
          title: 't',
          detail: 'd',
          violations: [{ pointer: '/a', message: 'm', code: 'too_big', params: { max: 3 } }, { pointer: 1 }],
          requestId: 'req_1',
        },
        { 'retry-after': '7' },
      ),
    );
    await expect(call('GET /v1/areas')).rejects.toMatchObject({
      type: 'validation-failed',
      status: 422,
      detail: 'd',
      violations: [{ pointer: '/a', text: 'O máximo é 3.' }],
      requestId: 'req_1',
      retryAfter: 7,
    });
    expect(refused).not.toHaveBeenCalled();
  });

  it('reports an expired session on a 401', async () => {
    const { call, refused } = answering(() => problem(401, { type: '/problems/unauthenticated' }));
    await expect(call('GET /v1/areas')).rejects.toMatchObject({ type: 'unauthenticated' });
    expect(refused).toHaveBeenCalledOnce();
  });

  it('reports a proxy\'s error page as the problem type "unknown", and a network failure as "no-answer"', async () => {
    const page = answering(() => problem(502, '<h1>Bad gateway</h1>'));
    await expect(page.call('GET /v1/areas')).rejects.toMatchObject({ type: 'unknown', status: 502 });
    const away = answering(() => Promise.reject(new TypeError('Failed to fetch')));
    await expect(away.call('GET /v1/areas')).rejects.toMatchObject({ type: 'no-answer', status: 0 });
  });
});

describe('a request that creates something', () => {
  const body = { page: '/ordens', helpful: true };
  const keysOf = (asked: readonly { init: RequestInit }[]) =>
    asked.map(({ init }) => new Headers(init.headers).get('idempotency-key'));

  it('is every operation that accepts an Idempotency-Key, and every other that answers 201 stores by content', async () => {
    type Described = { parameters?: { name: string }[]; responses: object };
    const { paths } = JSON.parse(
      await readFile(new URL('../../surface/current/openapi.json', import.meta.url), 'utf8'),
    ) as { paths: Record<string, { post?: Described }> };
    const posts = Object.entries(paths).flatMap(([path, { post }]) =>
      post ? [{ ...post, name: `POST ${path}` }] : [],
    );
    const hasKey = ({ parameters = [] }: Described) =>
      parameters.some(({ name }) => name === 'Idempotency-Key');

    expect(new Set(posts.filter(hasKey).map(({ name }) => name))).toEqual(creatingOperations);
    // A file is stored under its hash, and a repeated proposal returns the pending one.
    expect(
      posts
        .filter((post) => '201' in post.responses && !hasKey(post))
        .map(({ name }) => name)
        .sort(),
    ).toEqual([
      'POST /v1/mandates/changes',
      'POST /v1/mandates/companies/{cnpj}/documents',
      'POST /v1/mandates/people/documents',
      'POST /v1/orders/{orderKey}/authorisations',
      'POST /v1/orders/{orderKey}/papers',
      'POST /v1/orders/{orderKey}/review/documents',
    ]);
  });

  it('keeps its key through lost and cut responses, and takes a new one after a success or for another body', async () => {
    const answers = [
      () => Promise.reject(new TypeError('Failed to fetch')),
      () => new Response('{"id": "fb'),
      () => problem(502, 'Bad gateway'),
    ];
    const { asked, call } = answering(() => answers.shift()?.() ?? Response.json({ id: 'fbk_1' }));

    for (const type of ['no-answer', 'no-answer', 'unknown'])
      await expect(call('POST /v1/feedback', { body })).rejects.toMatchObject({ type });
    await call('POST /v1/feedback', { body: { ...body, helpful: false } });
    await call('POST /v1/feedback', { body });
    await call('POST /v1/feedback', { body });

    const keys = keysOf(asked);
    expect(keys.map((key) => keys.indexOf(key))).toEqual([0, 0, 0, 3, 0, 5]);
  });

  it('waits for its first attempt, if that is still running', async () => {
    const answers = [problem(409, { type: '/problems/request-in-progress' })];
    const { asked, call } = answering(() => answers.shift() ?? Response.json({ id: 'fbk_1' }));

    expect(await call('POST /v1/feedback', { body })).toEqual({ id: 'fbk_1' });
    expect(new Set(keysOf(asked)).size).toBe(1);
  });
});
