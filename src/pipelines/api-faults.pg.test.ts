// @module-tag slow
import type { IncomingMessage } from 'node:http';
import { json as readJson } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  type Handler,
  json,
  row,
  type ScriptedApi,
  scriptedApi,
} from '../../test/services/servers/scripted-api.ts';
import { secret } from './define.ts';
import type { Pipeline } from './definition/declaration.ts';

let api: ScriptedApi;
beforeAll(async () => {
  api = await scriptedApi();
});
afterAll(() => api.close());

const pageOf = (request: IncomingMessage): { day: string; page: number } => {
  const { searchParams } = new URL(request.url ?? '', 'http://x');
  return { day: searchParams.get('day') ?? '', page: Number(searchParams.get('page')) };
};

const bronze = (pipeline: Pipeline) =>
  api.fixture.rows(`bronze.${pipeline.name}`, 'pagina, status, recusada');

/**
 * Serves three rows on two pages. A request for whose number (from 1) `nth` returns true is answered by
 * `fault` instead.
 */
const failing = (nth: (call: number) => boolean, fault: Handler): Handler => {
  let call = 0;
  return (request, response) => {
    if (nth(++call)) return fault(request, response);
    const { page } = pageOf(request);
    json(response, page === 1 ? [row(1), row(2)] : [row(3)]);
  };
};

describe('API failures', () => {
  it.each([429, 503])(
    'retries a page after an intermittent HTTP %i, and stores every response in bronze',
    async (status) => {
      const pipeline = api.makePipeline();
      api.handler = failing(
        (call) => call === 2,
        (_, response) => json(response, { error: 'later' }, status),
      );
      const { windows } = await api.run(pipeline);
      expect(windows).toMatchObject([{ state: 'done' }]);
      expect(await api.fixture.rows(`silver.${pipeline.name}`, 'id')).toEqual([
        { id: 1 },
        { id: 2 },
        { id: 3 },
      ]);
      expect(await bronze(pipeline)).toContainEqual({
        pagina: 1,
        status,
        recusada: status === 429 ? 'throttled' : 'server_error',
      });
    },
  );

  it('keeps earlier pages when a later one keeps failing, and resumes from that page in the next run', async () => {
    const pipeline = api.makePipeline();
    const asked: number[] = [];
    let down = true;
    api.handler = (request, response) => {
      const { page } = pageOf(request);
      asked.push(page);
      if (page === 2 && down) return json(response, 'oops', 500);
      json(response, page === 1 ? [row(1), row(2)] : [row(3)]);
    };
    const failed = await api.run(pipeline);
    expect(failed.windows).toMatchObject([{ state: 'failed' }]);
    expect(await api.states(pipeline)).toEqual(['failed']);
    expect(await bronze(pipeline)).toHaveLength(4);
    expect(await api.fixture.rows(`silver.${pipeline.name}`)).toEqual([]);
    down = false;
    asked.length = 0;
    const { windows } = await api.run(pipeline);
    expect(windows[0]).toMatchObject({
      state: 'done',
      report: { calls: 2, resumed: true, records: 3, added: 3 },
    });
    expect(asked[0]).toBe(2);
    expect(await api.states(pipeline)).toEqual(['done']);
  });

  it('marks a window as abandoned (state hole) after a long outage, and reloads it automatically in a later run', async () => {
    const pipeline = api.makePipeline();
    api.handler = (_, response) => json(response, 'down', 500);
    for (let attempt = 0; attempt < 5; attempt++) await api.run(pipeline);
    expect(await api.states(pipeline)).toEqual(['hole']);
    api.handler = failing(
      () => false,
      () => {},
    );
    // An abandoned window (state `hole`) is not retried until six hours after its last attempt.
    expect((await api.run(pipeline)).windows).toHaveLength(1);
    expect(await api.states(pipeline)).toEqual(['hole', 'done']);
    // A window's timestamps come from the database's clock, so set the test clock relative to the real time.
    api.fixture.setClock(new Date(Date.now() + 7 * 3_600_000).toISOString());
    const { windows } = await api.run(pipeline).finally(() => api.fixture.setClock('2024-01-03T02:00:00Z'));
    expect(windows[0]).toMatchObject({ state: 'done' });
    expect((await api.states(pipeline))[0]).toBe('done');
  });

  it('retries a timeout and then fails the window instead of treating it as empty', async () => {
    const pipeline = api.makePipeline({ source: { timeoutMs: 50, retry: { tries: 2, delayMs: 1 } } });
    api.handler = () => {};
    expect((await api.run(pipeline)).windows).toMatchObject([
      { state: 'failed', error: expect.stringContaining('timeout') },
    ]);
    expect(await api.states(pipeline)).toEqual(['failed']);
    expect(await bronze(pipeline)).toEqual([
      { pagina: 0, status: null, recusada: 'timeout' },
      { pagina: 0, status: null, recusada: 'timeout' },
    ]);
  });

  it('rejects an HTML response with status 200, stores it in bronze and retries', async () => {
    const pipeline = api.makePipeline();
    api.handler = failing(
      (call) => call === 1,
      (_, response) => {
        response.writeHead(200, { 'content-type': 'text/html' });
        response.end('<html>maintenance</html>');
      },
    );
    expect((await api.run(pipeline)).windows).toMatchObject([{ state: 'done' }]);
    expect(await bronze(pipeline)).toContainEqual({ pagina: 0, status: 200, recusada: 'not_json' });
  });

  it.each([
    [
      'with a length that it does not keep',
      { 'content-length': '400', 'content-type': 'application/json' },
      null,
      'connection',
    ],
    ['without a length', { 'content-type': 'application/json' }, 200, 'truncated'],
  ])('rejects and retries a truncated body %s', async (_, headers, status, recusada) => {
    const pipeline = api.makePipeline();
    api.handler = failing(
      (call) => call === 1,
      (__, response) => {
        response.writeHead(200, headers as Record<string, string>);
        response.write('[{"id":1,"valor":"1.5');
        if (status === null) response.destroy();
        else response.end();
      },
    );
    expect((await api.run(pipeline)).windows).toMatchObject([{ state: 'done' }]);
    expect(await bronze(pipeline)).toContainEqual({ pagina: 0, status, recusada });
  });

  it('fails a window with fewer records than expected, and continues with later windows', async () => {
    const pipeline = api.makePipeline({
      silver: { expects: ({ from }) => (from.toISOString().startsWith('2024-01-01') ? 1 : 0) },
    });
    api.handler = (_, response) => json(response, []);
    const { windows } = await api.run(pipeline, {}, 2);
    expect(windows).toMatchObject([
      { state: 'failed', error: expect.stringContaining('expected at least 1 record, found 0') },
      { state: 'done' },
    ]);
    expect(await api.states(pipeline)).toEqual(['failed', 'done']);
    api.handler = failing(
      () => false,
      () => {},
    );
    expect((await api.run(pipeline)).windows).toMatchObject([{ state: 'done', report: { added: 3 } }]);
    expect(await api.states(pipeline)).toEqual(['done', 'done']);
  });

  it('sends a secret of the body, and stores only its name', async () => {
    const pipeline = api.makePipeline({
      source: { method: 'POST', body: { login: { password: secret('API_TOKEN') } } },
    });
    const bodies: unknown[] = [];
    api.handler = async (request, response) => {
      bodies.push(await readJson(request));
      json(response, []);
    };
    await api.run(pipeline, { API_TOKEN: 's3"cret' });

    expect(bodies).toMatchObject([{ login: { password: 's3"cret' } }]);
    expect(JSON.stringify(await api.fixture.rows(`bronze.${pipeline.name}`))).not.toContain('cret');
  });

  it('follows neither a redirect nor a next-page link to another host, so no secret leaks', async () => {
    const seen: (string | undefined)[] = [];
    const headers = { authorization: secret('API_TOKEN', 'Bearer ') };
    const redirected = api.makePipeline({ source: { headers } });
    api.handler = (request, response) => {
      seen.push(request.headers.authorization);
      response.writeHead(302, { location: 'http://evil.example/' });
      response.end();
    };
    expect((await api.run(redirected, { API_TOKEN: 's3cret' })).windows).toMatchObject([
      { state: 'failed', error: expect.stringContaining('redirect') },
    ]);
    expect(seen).toEqual(['Bearer s3cret']);
    const sent = await api.fixture.rows(`bronze.${redirected.name}`, 'cabecalhos_enviados');
    expect(JSON.stringify(sent)).not.toContain('s3cret');
    expect(JSON.stringify(sent)).toContain('(API_TOKEN)');

    const linked = api.makePipeline({
      source: {
        path: '/rows?day={from:date}',
        pagination: { kind: 'link', at: 'next' },
        records: 'items',
        headers,
      },
    });
    api.handler = (_, response) => json(response, { items: [row(1)], next: 'http://evil.example/more' });
    expect((await api.run(linked, { API_TOKEN: 's3cret' })).windows).toMatchObject([
      { state: 'failed', error: expect.stringContaining('evil.example') },
    ]);
    const missing = api.makePipeline({ source: { headers } });
    expect((await api.run(missing)).windows).toMatchObject([
      { state: 'failed', error: expect.stringContaining('API_TOKEN') },
    ]);
  });
});
