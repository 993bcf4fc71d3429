// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openBrowser, type PlainBrowser } from '../../../../test/services/builders/browser.ts';
import { type Desk, openDesk } from '../../../../test/services/builders/desk.ts';

let desk: Desk;
beforeAll(async () => {
  desk = await openDesk({ worker: false, env: { RATE_LIMIT_PER_MINUTE: '40' } });
});
afterAll(() => desk.close());

const cookie = '__Host-lastro';
const ownPage = { 'sec-fetch-site': 'same-origin' };

/** Signs a user in through the browser flow, and returns the browser and its final page. */
const signIn = async (
  person: string,
  returnTo = '/portal/ordens?q=a',
): Promise<PlainBrowser & { at: string }> => {
  const browser = openBrowser({ stopAt: `${desk.url}/portal/` });
  await browser.go(desk.sandbox.entrance);
  const choice = await browser.go(`${desk.url}/session/start?returnTo=${encodeURIComponent(returnTo)}`);
  const { url } = await browser.go(choice.url, { form: { person } });
  return { ...browser, at: url.slice(desk.url.length) };
};

const ask = async ({ go }: PlainBrowser, path: string, options: Parameters<PlainBrowser['go']>[1] = {}) => {
  const { status, text } = await go(`${desk.url}${path}`, { headers: ownPage, ...options });
  return { status, body: JSON.parse(text) as Record<string, unknown> };
};

describe('signing in', () => {
  it('signing in returns the user to the original page and sets an HttpOnly, SameSite=Strict cookie', async () => {
    const ana = await signIn('ana.operadora');
    expect(ana.at).toBe('/portal/ordens?q=a');
    expect([...ana.cookies.keys()].filter((name) => name.startsWith('__Host-'))).toEqual([cookie]);
    expect(ana.cookies.get(cookie)?.line).toMatch(/; Path=\/; HttpOnly; Secure; SameSite=Strict$/);
    expect(await ask(ana, '/session')).toMatchObject({
      body: { person: { id: 'ana.operadora', name: 'Ana Moreira', areas: ['CRD01'], hasConsorcio: false } },
    });
    expect(await ask(ana, '/v1/orders')).toMatchObject({ status: 200, body: { items: [] } });
  });

  it('stores neither the cookie value nor plain tokens in the database', async () => {
    const ana = await signIn('ana.operadora');
    const { rows } = await desk.db.query('SELECT * FROM sessoes_portal');
    const text = JSON.stringify(rows);
    expect(text).not.toContain(ana.cookies.get(cookie)?.value);
    // Every RS256 JWT starts with this encoded header.
    expect(text).not.toMatch(/"eyJhbGciOiJSUzI1NiI/);
  });

  it.each([
    'https://evil.example/portal/',
    '//evil.example/portal/',
    '/\\evil.example/portal/',
    '/v1/orders',
  ])('signing in ignores the unsafe return URL %s', async (returnTo) => {
    expect((await signIn('ana.operadora', returnTo)).at).toBe('/portal/');
  });

  it('supports signing in from several tabs at once', async () => {
    const browser = openBrowser({ stopAt: `${desk.url}/portal/` });
    await browser.go(desk.sandbox.entrance);
    const tabs = await Promise.all(
      ['a', 'b'].map((page) => browser.go(`${desk.url}/session/start?returnTo=/portal/${page}`)),
    );
    for (const [index, { url }] of tabs.entries()) {
      const { url: end } = await browser.go(url, { form: { person: 'ana.operadora' } });
      expect(end).toBe(`${desk.url}/portal/${'ab'[index]}`);
    }
  });

  it('rejects a callback for a sign-in that this browser did not start', async () => {
    const browser = openBrowser({ stopAt: `${desk.url}/portal/` });
    const { url } = await browser.go(`${desk.url}/session/callback?code=stolen&state=unknown`);
    expect(url).toBe(`${desk.url}/portal/?entrada=falhou`);
    expect(browser.cookies.size).toBe(0);
    const name = '__Host-lastro-unknown';
    browser.cookies.set(name, { name, value: 'cut sh', path: '/', line: `${name}=cut sh` });
    const again = await browser.go(`${desk.url}/session/callback?code=stolen&state=unknown`);
    expect(again.url).toBe(`${desk.url}/portal/?entrada=falhou`);
  });

  it('reports a declined or failed sign-in on the page where it started', async () => {
    const back = async (answer: (state: string) => string) => {
      const browser = openBrowser({ stopAt: desk.sandbox.issuer });
      const { url } = await browser.go(`${desk.url}/session/start?returnTo=/portal/ordens`);
      const state = new URL(url).searchParams.get('state') ?? '';
      const end = openBrowser({ stopAt: `${desk.url}/portal/` });
      for (const [name, kept] of browser.cookies) end.cookies.set(name, kept);
      return (await end.go(`${desk.url}/session/callback?${answer(state)}`)).url;
    };
    const iss = encodeURIComponent(desk.sandbox.issuer);
    expect(await back((state) => `error=access_denied&state=${state}&iss=${iss}`)).toBe(
      `${desk.url}/portal/ordens?entrada=recusada`,
    );
    expect(await back((state) => `error=invalid_scope&state=${state}&iss=${iss}`)).toBe(
      `${desk.url}/portal/ordens?entrada=configuracao`,
    );
    expect(await back((state) => `code=wrong&state=${state}&iss=${iss}`)).toBe(
      `${desk.url}/portal/ordens?entrada=falhou`,
    );
  });
});

describe('requests with a session cookie', () => {
  const order = { json: { areaId: 'CRD01' } };
  let ana: PlainBrowser;
  beforeAll(async () => {
    ana = await signIn('ana.operadora');
  });

  it.each<[string, Record<string, string>]>([
    ['another site', { 'sec-fetch-site': 'cross-site' }],
    ['a neighbour under the same domain', { 'sec-fetch-site': 'same-site' }],
    ['an old browser at another site', { origin: 'https://evil.example' }],
    ['an address that somebody typed', { 'sec-fetch-site': 'none' }],
    ['nobody knows where', {}],
  ])(
    "responds with 403 to a state-changing request that has a session cookie but does not come from the portal's origin (CSRF): %s",
    async (_, headers) => {
      expect((await ask(ana, '/v1/orders', { ...order, headers })).status).toBe(403);
      expect((await ask(ana, '/session/end', { json: {}, headers })).status).toBe(403);
    },
  );

  it("accepts state-changing requests from the portal's own pages, even if the browser sends an Origin header but no Sec-Fetch-Site", async () => {
    expect((await ask(ana, '/v1/orders', order)).status).toBe(422);
    expect((await ask(ana, '/v1/orders', { ...order, headers: { origin: desk.url } })).status).toBe(422);
  });

  it('treats an unknown session cookie as signed out', async () => {
    const browser = openBrowser();
    browser.cookies.set(cookie, { name: cookie, value: 'made-up', path: '/', line: '' });
    expect((await ask(browser, '/v1/orders')).status).toBe(401);
    expect(await ask(browser, '/session')).toEqual({ status: 200, body: { person: null } });
  });
});

describe('signing out', () => {
  it("signing out ends only the current session, and returns the issuer's logout URL", async () => {
    const [one, other] = [await signIn('bruno.revisor'), await signIn('bruno.revisor')];
    const { body } = await ask(one, '/session/end', { json: {} });
    expect(body.location).toMatch(new RegExp(`^${desk.sandbox.issuer}/session/end\\?`));
    expect(one.cookies.has(cookie)).toBe(false);
    expect((await ask(other, '/v1/orders')).status).toBe(200);
  });

  it('signing out everywhere ends all sessions of that user only', async () => {
    const [one, other, ana] = [
      await signIn('bruno.revisor'),
      await signIn('bruno.revisor'),
      await signIn('ana.operadora'),
    ];
    await ask(one, '/session/end', { json: { everywhere: true } });
    expect((await ask(other, '/v1/orders')).status).toBe(401);
    expect((await ask(ana, '/v1/orders')).status).toBe(200);
  });
});

describe('expiring tokens', () => {
  it('refreshes the tokens once for concurrent requests', async () => {
    const clara = await signIn('clara.supervisora');
    const realNow = Date.now;
    const { rows: before } = await desk.db.query('SELECT sessao_id, tokens_cifrados FROM sessoes_portal');
    // Move the clock to just before the issuer's eight-hour tokens expire. The session lasts longer.
    Date.now = () => realNow() + 8 * 3_600_000 - 20_000;
    try {
      const answers = await Promise.all(Array.from({ length: 5 }, () => ask(clara, '/v1/areas')));
      expect(answers.map(({ status }) => status)).toEqual([200, 200, 200, 200, 200]);
    } finally {
      Date.now = realNow;
    }
    const { rows: after } = await desk.db.query('SELECT sessao_id, tokens_cifrados FROM sessoes_portal');
    const changed = after.filter(({ sessao_id, tokens_cifrados }) =>
      before.some((row) => row.sessao_id === sessao_id && row.tokens_cifrados !== tokens_cifrados),
    );
    expect(changed).toHaveLength(1);
  });

  it.each([
    [
      'has ended the session',
      async () => Response.json({ error: 'invalid_grant' }, { status: 400 }),
      401,
      401,
    ],
    // This case must be last: after the issuer fails to answer, all token refreshes fail for a few seconds.
    ['does not answer', () => Promise.reject(new TypeError('fetch failed')), 503, 200],
  ])(
    'a token refresh ends the session only if the issuer rejects it: the issuer %s',
    async (_, answer, meanwhile, afterwards) => {
      const clara = await signIn('clara.supervisora');
      const { fetch: realFetch } = globalThis;
      const realNow = Date.now;
      globalThis.fetch = (input, init) =>
        String(input).startsWith(desk.sandbox.issuer) ? answer() : realFetch(input, init);
      Date.now = () => realNow() + 8 * 3_600_000 - 20_000;
      try {
        expect((await ask(clara, '/v1/areas')).status).toBe(meanwhile);
      } finally {
        Object.assign(globalThis, { fetch: realFetch });
        Date.now = realNow;
      }
      expect((await ask(clara, '/v1/areas')).status).toBe(afterwards);
    },
  );
});

it('applies the rate limit per user, not to the portal as a whole', async () => {
  const [davi, ana] = [await signIn('davi.cliente'), await signIn('ana.operadora')];
  const answers = await Promise.all(Array.from({ length: 45 }, () => ask(davi, '/v1/reports')));
  expect(answers.filter(({ status }) => status === 429).length).toBeGreaterThan(0);
  expect((await ask(ana, '/v1/orders')).status).toBe(200);
});
