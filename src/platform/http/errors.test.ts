import { connect } from 'node:net';
import { describe, expect, it } from 'vitest';
import { lines, useSampleHttp } from '../../../test/services/builders/sample-http.ts';
import { Problem, problemBody, problemTypes } from './problem.ts';

describe('error responses', () => {
  const { url, call, post } = useSampleHttp();

  it.each([{}, { 'content-type': 'application/json' }])(
    'refuses a QUERY request without a body as a client error, with headers %j',
    async (headers) => {
      const { status } = await call('/v1/things', {
        method: 'QUERY',
        headers: { authorization: 'Bearer me orders:write', ...headers },
      });
      expect([400, 404]).toContain(status);
      expect(lines.join()).not.toContain('request failed');
    },
  );

  describe('problem+json format', () => {
    it.each([
      ['a body that is not JSON', () => post('{"name":'), 400, 'malformed-body'],
      ['an empty body', () => post(''), 400, 'malformed-body'],
      [
        'a body of another type',
        () => post('name=x', { 'content-type': 'text/plain' }),
        415,
        'unsupported-media-type',
      ],
      ['XML', () => post('<x/>', { 'content-type': 'application/xml' }), 415, 'unsupported-media-type'],
      ['a body of more than 1 MiB', () => post(`"${'x'.repeat(1_048_576)}"`), 413, 'body-too-large'],
      [
        'bytes that are not UTF-8',
        () => post(Buffer.from('{"name":"\xff"}', 'latin1')),
        400,
        'malformed-body',
      ],
      [
        'a body nested 10,000 deep',
        () => post(`${'['.repeat(10_000)}${']'.repeat(10_000)}`, {}, '/v1/anything'),
        400,
        'malformed-body',
      ],
      ['a path that is not there', () => call('/v1/nothing'), 404, 'not-found'],
      ['a method that is not there', () => call('/v1/things', { method: 'DELETE' }), 404, 'not-found'],
    ])(
      'responds to an invalid request (%s) with the matching 4xx status and a problem+json body that has the request id',
      async (_, ask, status, type) => {
        const answer = await ask();
        expect(answer).toMatchObject({ status, body: { type: `/problems/${type}`, status } });
        expect(answer.headers.get('content-type')).toMatch(/^application\/problem\+json/);
        expect(answer.body.requestId).toBe(answer.headers.get('x-request-id'));
      },
    );

    it('lists every schema violation with its JSON pointer', async () => {
      expect(await post('{"name":"long","nested":{"deep":"x"},"more":1,"~a/b.c":2}')).toMatchObject({
        status: 422,
        body: {
          type: '/problems/validation-failed',
          violations: [
            { pointer: '/name', message: expect.any(String) },
            { pointer: '/nested/deep', message: expect.any(String) },
            { pointer: '/more', message: 'unknown field' },
            { pointer: '/~0a~1b.c', message: 'unknown field' },
          ],
        },
      });
    });

    it.each([
      ['a body that says it is compressed', { 'content-encoding': 'gzip' }, 415, 'unsupported-media-type'],
      ['a body that declares the identity encoding', { 'content-encoding': 'identity' }, 200, undefined],
    ])(
      'accepts only the identity Content-Encoding, and responds 415 to any other: %s',
      async (_, headers, status, type) => {
        const answer = await post('{"name":"x"}', headers);
        expect([answer.status, answer.body.type]).toEqual([status, type && `/problems/${type}`]);
      },
    );

    /** Sends raw bytes and returns everything received until the server closes the connection. */
    const send = (bytes: string): Promise<string> =>
      new Promise((resolve, reject) => {
        const socket = connect(Number(new URL(url()).port), '127.0.0.1', () => socket.write(bytes));
        let answer = '';
        socket.setEncoding('utf8').on('data', (text: string) => {
          answer += text;
        });
        socket.on('error', reject).on('close', () => resolve(answer));
      });

    it.each([
      ['read to its end', 200_000, 422],
      ['refused past the limit', 1_100_000, 413],
    ])(
      'a large chunked request body is read in full if within the size limit, and gets 413 if over it (%s)',
      async (_, length, status) => {
        const body = JSON.stringify({ name: 'x'.repeat(length) });
        const head =
          'POST /v1/things HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer me orders:write\r\nConnection: close\r\n' +
          'Content-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n';
        const answer = await send(`${head}${body.length.toString(16)}\r\n${body}\r\n0\r\n\r\n`);
        expect(answer).toMatch(new RegExp(`^HTTP/1.1 ${status} `));
      },
    );

    it.each([
      ['bytes that are not HTTP', '\x16\x03\x01\x02\r\n\r\n', 400, 'malformed-request'],
      [
        'two lengths of one body',
        'POST /v1/things HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n',
        400,
        'malformed-request',
      ],
      ['no host', 'GET /livez HTTP/1.1\r\nConnection: close\r\n\r\n', 400, 'malformed-request'],
    ])(
      'responds with a problem+json error to a request that is not valid HTTP: %s',
      async (_, bytes, status, type) => {
        const answer = await send(bytes);
        expect(answer).toMatch(new RegExp(`^HTTP/1.1 ${status} `));
        expect(answer).toMatch(/content-type: application\/problem\+json/i);
        expect(JSON.parse(answer.slice(answer.indexOf('\r\n\r\n')))).toMatchObject({
          type: `/problems/${type}`,
          status,
        });
      },
    );

    it.each(['{"document": 52998224725 x}', '{"document" "52998224725"}', '{52998224725: 1}'])(
      'the error response does not quote a request body that cannot be parsed: %s',
      async (body) => {
        const { text } = await post(body);
        expect(text).not.toContain('52998');
        expect(text).toMatch(/expected .* at character \d+/);
      },
    );
  });

  describe('internal details', () => {
    const failing = (code?: string) =>
      call(`/v1/failing${code ? `?code=${code}` : ''}`, {
        headers: { authorization: 'Bearer me orders:read' },
      });

    it('hides the cause of a 500 from the client and logs it under the request id', async () => {
      const answer = await failing();
      expect(answer).toMatchObject({ status: 500, body: { type: '/problems/internal' } });
      expect(answer.text).not.toMatch(/secret_table|10\.0\.0\.7|at .*\.ts/);
      const logged = lines.map((line) => JSON.parse(line) as Record<string, unknown>);
      expect(logged).toContainEqual(
        expect.objectContaining({ msg: 'request failed', requestId: answer.body.requestId, level: 'error' }),
      );
    });

    it.each(['08006', '57P01', '53300', 'ECONNREFUSED', 'ECONNRESET'])(
      'responds 503 with Retry-After if the database is unavailable (%s)',
      async (code) => {
        const answer = await failing(code);
        expect(answer).toMatchObject({ status: 503, body: { type: '/problems/unavailable' } });
        expect(answer.headers.get('retry-after')).toBe('5');
        expect(answer.text).not.toContain('secret_table');
      },
    );
  });

  it('treats a parse error inside a route as a server error, and does not quote the input', async () => {
    const { status, text } = await call('/v1/unreadable', {
      headers: { authorization: 'Bearer me orders:read' },
    });
    expect(status).toBe(500);
    expect(text).not.toContain('Ana');
  });

  it('serves the title and status of every problem type at /problems/<type>', async () => {
    for (const [type, { status, title }] of Object.entries(problemTypes))
      expect(await call(`/problems/${type}`)).toMatchObject({
        status: 200,
        body: { type: `/problems/${type}`, status, title },
      });
    for (const type of ['nothing', 'constructor', '__proto__'])
      expect(await call(`/problems/${type}`)).toMatchObject({ status: 404 });
  });

  it('a problem response lists only the first 100 validation errors', async () => {
    const violations = Array.from({ length: 1_000 }, (_, n) => ({ pointer: `/${n}`, message: 'wrong' }));
    const { violations: listed } = problemBody(
      new Problem('validation-failed', 'See violations.', { violations }),
    );
    expect(listed).toEqual(violations.slice(0, 100));
  });
});
