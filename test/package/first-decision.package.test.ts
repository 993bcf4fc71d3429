import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startSandbox } from '../../sandbox/sandbox.ts';
import { freePort } from '../services/runner/free-port.ts';
import { chromiumMissing, openChromium } from '../services/servers/chromium.ts';
import { installed, launcher, run, start } from './install.ts';

const cnpj = '11222333000181';

const underUp = async (folder, env, stack) => {
  const up = await start(folder, ['npx', 'lastro', 'up'], env);
  stack.defer(up.stop);
  return { api: up.api, issuer: up.issuer, entrance: up.portal };
};

/**
 * Starts `lastro api` and `lastro worker`. The sandbox serves only as issuer and mail server; no partner is
 * configured.
 */
const underApiAndWorker = async (folder, env, stack) => {
  const sandbox = await startSandbox({ port: await freePort(), home: env.LASTRO_HOME, companies: 0 });
  stack.defer(() => sandbox.close());
  const settings = {
    ...env,
    OIDC_ISSUER: sandbox.issuer,
    SMTP_URL: sandbox.smtp,
    OIDC_FILTERS_SCOPES: 'true',
    PORTAL_SCOPE: 'openid profile orders:read mandates:read',
  };
  for (const service of ['api', 'worker'])
    stack.defer((await start(folder, [launcher(folder), service], settings)).stop);
  return {
    api: `http://127.0.0.1:${env.LASTRO_PORT}`,
    issuer: sandbox.issuer,
    entrance: sandbox.entrance,
    sandbox,
  };
};

// An installation from git builds the package a second time, which takes minutes. A release job runs it.
const fromGit = process.env.LASTRO_TEST_GIT_INSTALL ? [['a git URL, under lastro up', 'git', underUp]] : [];

describe.each([
  ['the tarball, under lastro up', 'tarball', underUp],
  ...fromGit,
  ['the tarball, under lastro api and lastro worker', 'tarball', underApiAndWorker],
])('a first quorum decision with Lastro installed from %s', (_name, source, serve) => {
  const stack = new AsyncDisposableStack();
  let desk: { api: string; entrance: string; sandbox?: Awaited<ReturnType<typeof startSandbox>> };
  let call: (path: string, body?: object) => Promise<Response>;
  let apply: (mandates: object) => Promise<void>;

  beforeAll(async () => {
    const folder = await installed(source);
    const env = {
      LASTRO_HOME: join(folder, `${serve.name}-home`),
      LASTRO_PORT: String(await freePort()),
      LASTRO_SANDBOX_PORT: String(await freePort()),
      LASTRO_WORKER_PORT: '0',
    };
    const { issuer, ...served } = await serve(folder, env, stack);
    desk = served;
    const lastro = (...args) => run(folder, ['npx', 'lastro', ...args], env);
    await lastro('mandates', 'apply', 'node_modules/lastro/examples/mandates/aurora.yaml');
    apply = async (mandates) => {
      const file = join(env.LASTRO_HOME, 'mandates.json');
      await writeFile(file, JSON.stringify(mandates));
      await lastro('mandates', 'apply', file);
    };
    const token = (
      await lastro('token', '--area', 'JUR01', '--scope', 'orders:write orders:read', '--issuer', issuer)
    ).trim();
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
    call = (path, body) =>
      fetch(desk.api + path, { headers, method: body ? 'POST' : 'GET', body: JSON.stringify(body) });
  });
  afterAll(() => stack.disposeAsync());

  const decide = async (amountCents, document = cnpj) => {
    const body = {
      areaId: 'JUR01',
      platform: 'bankline',
      signatureMethod: 'digital',
      power: 'sign_credit_contract',
      amountCents,
      requester: { type: 'company', document },
    };
    const { orderKey } = await (await call('/v1/orders', body)).json();
    const read = async () => (await call(`/v1/orders/${orderKey}`)).json();
    await expect.poll(read, { timeout: 60_000 }).toMatchObject({ status: 'completed', verdict: 'quorum' });
    const [{ combinations, people }] = (await read()).parties;
    const nameOf = (id) => people.find((person) => person.id === id).name.split(' ')[0];
    return { orderKey, signers: combinations.map((ids) => ids.map(nameOf).sort().join(' + ')).sort() };
  };

  it("the installed package requires one signer up to the example company's amount limit and two above it, and generates the PDF", async () => {
    expect((await decide(5_000_000)).signers).toEqual(['Helena', 'Otávio']);
    const { orderKey, signers } = await decide(5_000_001);
    expect(signers).toEqual(['Helena + Otávio', 'Helena + Rita', 'Otávio + Rita']);
    const pdf = await call(`/v1/orders/${orderKey}/document`);
    expect([pdf.status, (await pdf.text()).slice(0, 5)]).toEqual([200, '%PDF-']);
    if (!desk.sandbox) return;
    await expect
      .poll(() => desk.sandbox.mail.list().flatMap(({ to }) => to), { timeout: 60_000 })
      .toContain('rita@aurora.example');
    expect(desk.sandbox.notifications()).toEqual([]);
  });

  it("the installed package puts an open order on hold within five seconds after the order's attorney is revoked", async () => {
    const attorney = {
      cpf: '90000030325',
      name: 'Rita Sales',
      email: 'rita@aurora.example',
      role: 'procurador',
    };
    const company = {
      cnpj: '11444777000161',
      name: 'Moinho Boreal Ltda',
      rules: [{ power: '*', signers: [{ procurador: 1 }] }],
    };
    await apply({ companies: [{ ...company, people: [attorney] }] });
    const { orderKey, signers } = await decide(5_000_000, company.cnpj);
    expect(signers).toEqual(['Rita']);

    await apply({ companies: [{ ...company, people: [{ ...attorney, until: '2020-12-31' }] }] });
    await expect
      .poll(async () => (await call(`/v1/orders/${orderKey}`)).json(), { timeout: 5_000 })
      .toMatchObject({
        signingState: 'awaiting_signatures',
        hold: 'no_quorum',
        presentation: { signable: false },
      });
  });

  it("the installed portal shows the example company's page in Chromium", async ({ skip }) => {
    skip(chromiumMissing() !== undefined, chromiumMissing());
    const browser = await openChromium();
    try {
      const page = await browser.newPage();
      page.setDefaultTimeout(120_000);
      await page.goto(desk.entrance);
      await page.goto(`${desk.api}/portal/empresas/${cnpj}`);
      await page.getByRole('button', { name: 'Entrar com a conta do banco' }).click();
      await page.getByRole('button', { name: 'Clara Nogueira' }).click();
      await page.getByRole('heading', { level: 1, name: 'Padaria Aurora Ltda' }).waitFor();
      await page.getByRole('link', { name: 'Por ato e valor' }).click();
      await page.getByRole('table', { name: 'Quem assina' }).waitFor();
      expect(await page.getByRole('main').textContent()).toMatch(
        /50\.000,00[\s\S]*Helena Prado, isoladamente/,
      );
    } finally {
      await browser.close();
    }
  });
});
