// @module-tag slow
import { readdirSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { largeCase } from '../../test/quorum/large-case.ts';
import { newRandom } from '../../test/quorum/random.ts';
import { decide, parseInput } from '../library/quorum.ts';
import type { App } from '../platform/http/app.ts';
import { openHttp } from '../platform/http/server.ts';
import { silentLog } from '../platform/log.ts';
import { openMetrics } from '../platform/metrics.ts';
import { loadSigningKeys, publicJwks, rotateSigningKeys } from '../platform/security/signing-keys.ts';
import { canonicalJson } from '../shared/canonical-json.ts';
import { quorumRoutes } from './http.ts';
import { decisionBodySchema, decisionResponseSchema } from './http-schema.ts';
import { openDecisions } from './threads/decision-threads.ts';

const examples = new URL('../../test/fixtures/quorum/explain/', import.meta.url);
const cases = readdirSync(examples)
  .filter((file) => file.endsWith('.json'))
  .map((file) => readFileSync(new URL(file, examples), 'utf8'));
const [example = ''] = cases;

const decided = (text: string): string => {
  const parsed = parseInput(text);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.violations));
  return canonicalJson(decide(parsed.input));
};

let folder: string;
let path: string;
let app: App;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'lastro-quorum-http-'));
  path = join(folder, 'keys.json');
  app = await openHttp({
    log: silentLog(),
    metrics: openMetrics('test'),
    // Authentication is tested elsewhere, so here a token is simply the list of its scopes.
    authenticate: async (authorization) => ({
      clientId: 'test',
      subject: 'test',
      scopes: new Set((authorization ?? '').replace('Bearer ', '').split(' ')),
      areas: new Set(),
      clients: new Set<string>(),
    }),
    limits: { client: 1_000, address: 1_000, refused: 1_000 },
    ready: async () => {},
    version: '0',
  });
  const decisions = openDecisions();
  app.addHook('onClose', () => decisions.close());
  await quorumRoutes({ decisions, jwks: async () => publicJwks(await loadSigningKeys({ path })) })(app);
  await app.ready();
});
afterAll(async () => {
  await app.close();
  await rm(folder, { recursive: true, force: true });
});

const post = (body: string | Buffer, headers: Record<string, string> = {}) =>
  app.inject({
    method: 'POST',
    url: '/v1/quorum/decisions',
    headers: { authorization: 'Bearer quorum:decide', 'content-type': 'application/json', ...headers },
    body,
  });

describe('POST /v1/quorum/presentations', () => {
  it('rejects a case that names an unknown signer, with a pointer into the body', async () => {
    const answer = await app.inject({
      method: 'POST',
      url: '/v1/quorum/presentations',
      headers: { authorization: 'Bearer quorum:decide' },
      body: { input: { ...JSON.parse(example), signed: ['nobody'] } },
    });
    expect(answer.json()).toMatchObject({ status: 422, violations: [{ pointer: '/input/signed/0' }] });
  });
});

describe('POST /v1/quorum/decisions', () => {
  it('decides one case and responds with canonical JSON', async () => {
    const answer = await post(example);
    expect(answer.statusCode).toBe(200);
    expect(answer.headers['content-type']).toMatch(/^application\/json/);
    expect(answer.body).toBe(decided(example));
  });

  it('decides a batch in order, and continues after an invalid case', async () => {
    const bad = '{"at":1.00000000000000000001,"at":2}';
    const answer = await post(`{"cases":[${[cases[0], bad, cases[1], '"text"', 'null'].join(',')}]}`);
    expect(answer.statusCode).toBe(200);
    const { decisions } = answer.json<{
      decisions: { error?: { violations: { pointer: string; message: string }[] } }[];
    }>();
    expect(decisions.map((one) => (one.error ? 'error' : canonicalJson(one)))).toEqual([
      decided(cases[0] ?? ''),
      'error',
      decided(cases[1] ?? ''),
      'error',
      'error',
    ]);
    expect(decisions[1]?.error?.violations).toEqual(
      expect.arrayContaining([
        { pointer: '/at', message: 'expected the key once, found it again' },
        { pointer: '/act', message: expect.any(String) },
      ]),
    );
  });

  it('reports the same violations for a case in a batch as for that case alone', async () => {
    const bad = JSON.stringify({ ...JSON.parse(example), limit: 0, extra: 1 });
    const alone = await post(bad);
    const batch = await post(`{"cases":[${bad}]}`);
    expect(alone.statusCode).toBe(422);
    expect(batch.json().decisions[0].error.violations).toEqual(alone.json().violations);
  });

  it('rejects invalid input with a problem response that lists all violations', async () => {
    const answer = await post('{"at":"yesterday","at":"today"}');
    expect(answer.statusCode).toBe(422);
    expect(answer.headers['content-type']).toMatch(/^application\/problem\+json/);
    expect(answer.json()).toMatchObject({ type: '/problems/validation-failed', status: 422 });
    expect(answer.json().violations.map(({ pointer }: { pointer: string }) => pointer)).toEqual(
      expect.arrayContaining(['/at', '/act', '/groups', '/rules', '/people']),
    );
  });

  it.each([
    ['no JSON', '{"at":', ''],
    ['an empty body', '', ''],
    ['a list', '[]', ''],
    ['cases that are no list', '{"cases":{}}', '/cases'],
    ['two lists of cases', '{"cases":[],"cases":[]}', '/cases'],
    ['cases with something beside them', '{"cases":[],"limit":1}', '/limit'],
    ['too many cases', `{"cases":[${'{},'.repeat(1_000)}{}]}`, '/cases'],
  ])(
    'the decision route responds with 400 or 422 to a body that is not a well-formed case or batch of cases: %s',
    async (_, body, pointer) => {
      const answer = await post(body);
      expect([400, 422]).toContain(answer.statusCode);
      if (answer.statusCode === 422)
        expect(answer.json().violations.map((one: { pointer: string }) => one.pointer)).toContain(pointer);
    },
  );

  it('refuses a body that is not UTF-8', async () => {
    const answer = await post(Buffer.from(example.replace('credit', 'cr\u00e9dit'), 'latin1'));
    expect(answer.statusCode).toBe(400);
    expect(answer.json().detail).toContain('UTF-8');
  });

  it('accepts a batch of 1,000 cases', async () => {
    const answer = await post(`{"cases":[${'{},'.repeat(999)}${example}]}`);
    expect(answer.json().decisions).toHaveLength(1_000);
    expect(canonicalJson(answer.json().decisions.at(-1))).toBe(decided(example));
  });

  it('keeps serving other requests while it decides a hard case', async () => {
    const hard = JSON.stringify(
      largeCase(newRandom(1), {
        people: 200,
        groups: 50,
        rules: 50,
        requirements: 10,
        overlap: 0.1,
        pairs: 1000,
        blocked: 0.5,
      }),
    );
    let isDecided = false;
    const decision = post(hard).finally(() => {
      isDecided = true;
    });
    let answers = 0;
    while (!isDecided) {
      const { statusCode } = await app.inject({ method: 'GET', url: '/livez' });
      if (!isDecided && statusCode === 200) answers += 1;
      await sleep(5);
    }
    expect((await decision).statusCode).toBe(200);
    // On the main thread, the decision would block the event loop, so at most one other request would be
    // answered before it finished.
    expect(answers).toBeGreaterThan(5);
  });

  it('responds with 413 and the size limit if the body is too large', async () => {
    const answer = await post(`{"cases":[${' '.repeat(17 * 1_048_576)}]}`);
    expect(answer.statusCode).toBe(413);
    expect(answer.json().detail).toContain('16 MiB');
  });

  it('requires the quorum:decide scope and a JSON content type', async () => {
    expect((await post(example, { authorization: 'Bearer orders:read' })).statusCode).toBe(403);
    expect((await post(example, { 'content-type': 'text/plain' })).statusCode).toBe(415);
  });
});

describe('rule templates', () => {
  const headers = { authorization: 'Bearer quorum:decide' };
  const make = (body: object) =>
    app.inject({ method: 'POST', url: '/v1/quorum/rules', headers, body: { power: 'sign', ...body } });

  it('lists the 20 rule templates, and each one generates rules with at least one signer combination from its example values', async () => {
    const { items } = (await app.inject({ url: '/v1/quorum/templates', headers })).json();
    expect(items).toHaveLength(20);
    for (const { id } of items) {
      const answer = await make({ template: id });
      expect([id, answer.statusCode]).toEqual([id, 200]);
      expect(answer.json().signers[0].total).toBeGreaterThan(0);
    }
  });

  it('rules generated from a template are accepted by the decision route, which finds the same signer combinations', async () => {
    const parameters = { administradores: ['p1', 'p2', 'p3'], limite: 5_000_000 };
    const {
      clause: _,
      signers,
      ...rules
    } = (await make({ template: 'isoladamente-ate-o-limite', parameters })).json();
    expect(signers.map(({ total }: { total: number }) => total)).toEqual([3, 3]);
    const act = { power: 'sign', amountCents: 5_000_001, channel: 'bankline' };
    const answer = await post(
      JSON.stringify({ ...rules, at: '2026-11-22T12:00:00Z', act, requiresChannelAccess: false }),
    );
    expect(answer.json().coalitions.minimal).toEqual(signers[1].coalitions);
  });

  it.each([
    [{ template: 'nenhuma' }, '/template'],
    [{ template: 'isoladamente', parameters: { diretores: ['p1'] } }, '/parameters/diretores'],
    [{ template: 'em-conjunto', parameters: { quantos: 0 } }, '/parameters/quantos'],
    [{ template: 'em-conjunto', parameters: { quantos: 'dois' } }, '/parameters/quantos'],
    [
      { template: 'isoladamente', parameters: { administradores: ['p1', '529.982.247-25'] } },
      '/parameters/administradores/1',
    ],
  ])(
    'a request to generate rules with an unknown template or an invalid parameter gets 422 and a pointer to the invalid value: %j',
    async (body, pointer) => {
      const answer = await make(body);
      expect(answer.statusCode).toBe(422);
      expect(answer.json()).toMatchObject({ type: '/problems/validation-failed' });
      expect(answer.json().violations[0].pointer).toBe(pointer);
    },
  );
});

describe('GET /.well-known/jwks.json', () => {
  it('publishes the public keys without a token, and picks up a rotation without a restart', async () => {
    const get = () => app.inject({ method: 'GET', url: '/.well-known/jwks.json' });
    const first = await get();
    expect(first.statusCode).toBe(200);
    expect(first.body).not.toContain('"d"');
    const [{ kid: old }] = first.json().keys;
    const { kid } = await rotateSigningKeys(path);
    expect((await get()).json().keys.map((key: { kid: string }) => key.kid)).toEqual([kid, old]);
  });
});

describe('OpenAPI', () => {
  it("the OpenAPI schemas match the parser's inputs and the engine's outputs", () => {
    for (const text of cases) {
      expect(decisionBodySchema.safeParse(JSON.parse(text)).error).toBeUndefined();
      expect(decisionResponseSchema.safeParse(JSON.parse(decided(text))).error).toBeUndefined();
    }
    expect(
      decisionBodySchema.safeParse({ cases: cases.map((text) => JSON.parse(text)) }).error,
    ).toBeUndefined();
  });

  it('the OpenAPI document includes the decision route and the public key route', async () => {
    const document = (await app.inject({ method: 'GET', url: '/openapi.json' })).json();
    expect(Object.keys(document.paths)).toEqual(
      expect.arrayContaining(['/v1/quorum/decisions', '/.well-known/jwks.json']),
    );
    expect(document.paths['/v1/quorum/decisions'].post.requestBody).toBeDefined();
  });
});
