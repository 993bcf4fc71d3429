import { afterEach, describe, expect, it, vi } from 'vitest';
import { createCall } from '../src/api/client.ts';
import { ApiProblem } from '../src/api/problem.ts';
import { retryWhileInProgress } from '../src/parts/retry-in-progress.ts';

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

describe('retryWhileInProgress', () => {
  const running = () => new ApiProblem({ type: 'request-in-progress', status: 409, title: '' });

  it('retries a request while the API responds with 409 request-in-progress, until it succeeds', async () => {
    vi.useFakeTimers();
    let left = 2;
    const answer = retryWhileInProgress(async () => {
      if (left-- > 0) throw running();
      return 'placed';
    });
    await vi.advanceTimersByTimeAsync(2_000);
    expect(await answer).toBe('placed');
  });

  it('does not retry a request that fails with a 500 instead of 409 request-in-progress', async () => {
    const send = vi.fn(async () => {
      throw new ApiProblem({ type: 'internal', status: 500, title: '' });
    });
    await expect(retryWhileInProgress(send)).rejects.toMatchObject({ type: 'internal' });
    expect(send).toHaveBeenCalledOnce();
  });
});
