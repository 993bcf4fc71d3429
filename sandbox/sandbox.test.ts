import { mkdtemp, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createRemoteJWKSet, jwtVerify } from 'jose';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { ExpectedError } from '../src/platform/errors.ts';
import { sandboxCases, undeterminedCases } from './cases.ts';
import { areaScopes, staffScopes } from './clients.ts';
import { type Sandbox, startSandbox } from './sandbox.ts';
import { mintToken } from './token.ts';

let home: string;
let sandbox: Sandbox;

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'lastro-sandbox-'));
  sandbox = await startSandbox({ port: 0, home });
});
afterEach(() => {
  sandbox.faults.remove();
  sandbox.calls.reset();
});
afterAll(async () => {
  await sandbox.close();
  await rm(home, { recursive: true });
});

const callSandbox = async (
  method: string,
  path: string,
  body?: unknown,
  headers: Record<string, string> = {},
) => {
  const response = await fetch(`${sandbox.url}${path}`, {
    method,
    headers: { ...sandbox.headers, ...headers },
    ...(body !== undefined && { body: typeof body === 'string' ? body : JSON.stringify(body) }),
  });
  const text = await response.text();
  return { status: response.status, body: text === '' ? undefined : JSON.parse(text) };
};

const verify = async (token: string, issuer: string) => {
  const discovery = (await (await fetch(`${issuer}/.well-known/openid-configuration`)).json()) as {
    issuer: string;
    jwks_uri: string;
  };
  const keys = createRemoteJWKSet(new URL(discovery.jwks_uri));
  return jwtVerify(token, keys, { issuer: discovery.issuer, audience: 'lastro', typ: 'at+jwt' });
};

describe('sandbox token issuer', () => {
  it("the sandbox's tokens verify against the issuer's discovery document and public keys", async () => {
    const minted = await mintToken({
      issuer: sandbox.issuer,
      area: 'CRD01',
      scope: 'orders:write orders:read',
    });
    const { payload, protectedHeader } = await verify(minted.token, sandbox.issuer);
    expect(payload).toMatchObject({
      iss: sandbox.issuer,
      aud: 'lastro',
      client_id: 'area-CRD01',
      areas: ['CRD01'],
      scope: 'orders:write orders:read',
    });
    expect(protectedHeader.alg).toBe('RS256');
    expect(minted).toMatchObject({ client: 'area-CRD01', expiresIn: 28_800 });
  });

  it('the token issuer stores its signing keys in an owner-only file, so that tokens survive a restart', async () => {
    const { token } = await mintToken({ issuer: sandbox.issuer, area: 'CRD01', scope: 'orders:read' });
    const port = Number(new URL(sandbox.url).port);
    await sandbox.close();
    sandbox = await startSandbox({ port, home });
    await expect(verify(token, sandbox.issuer)).resolves.toBeDefined();
    expect((await stat(join(home, 'sandbox-issuer.json'))).mode & 0o777).toBe(0o600);
  });

  it.each([...staffScopes])(
    'issues the scope %s through the least privileged OAuth client that has it',
    async (scope) => {
      const minted = await mintToken({ issuer: sandbox.issuer, area: 'CRD02', scope });
      const owner = areaScopes.includes(scope) ? 'area' : 'staff';
      expect(minted).toMatchObject({ client: `${owner}-CRD02`, scope });
    },
  );

  it("denies staff scopes to the OAuth client of a bank department's applications", async () => {
    const response = await fetch(`${sandbox.issuer}/token`, {
      method: 'POST',
      headers: { authorization: `Basic ${btoa(`area-CRD01:${sandbox.secret}`)}` },
      body: new URLSearchParams({ grant_type: 'client_credentials', scope: 'orders:read admin' }),
    });
    expect(response.status).toBe(400);
    expect(await response.json()).toMatchObject({ error: 'invalid_scope', scope: 'admin' });
  });

  it('rejects token requests for unknown bank departments and scopes', async () => {
    const mint = (area: string, scope: string) => mintToken({ issuer: sandbox.issuer, area, scope });
    await expect(mint('XXX99', 'orders:read')).rejects.toThrow(
      'unknown area XXX99; use a sandbox area (CRD01, ',
    );
    await expect(mint('CRD01', 'orders:burn')).rejects.toThrow('unknown scope orders:burn');
    await expect(mint('CRD01', ' ')).rejects.toThrow('at least one scope');
    const nobody = mintToken({
      issuer: 'http://127.0.0.1:1/oidc',
      home,
      area: 'CRD01',
      scope: 'orders:read',
    });
    await expect(nobody).rejects.toBeInstanceOf(ExpectedError);
    await expect(nobody).rejects.toThrow('npx lastro up');
  });

  it('issues tokens without writing to standard error', async () => {
    const write = vi.spyOn(process.stderr, 'write');
    const other = await startSandbox({ port: 0, home, companies: 0 });
    await mintToken({ issuer: other.issuer, area: 'CRD01', scope: 'orders:read' });
    await other.close();
    expect(write).not.toHaveBeenCalled();
    write.mockRestore();
    expect(JSON.parse(await readFile(join(home, 'sandbox-issuer.json'), 'utf8')).keys).toHaveLength(1);
  });
});

describe('sandbox control API', () => {
  it('the sandbox control API lists the sample orders and at least a thousand companies', async () => {
    expect((await callSandbox('GET', '/sandbox/cases')).body).toEqual(sandboxCases());
    expect((await callSandbox('GET', '/sandbox/cases/undetermined')).body).toEqual(undeterminedCases());
    const { body: companies } = await callSandbox('GET', '/sandbox/companies');
    expect(companies.length).toBeGreaterThan(1_000);
    expect(companies[0]).toMatchObject({ cnpj: '12ABC34501DE35', demo: 'joint' });
    expect((await callSandbox('GET', '/sandbox/companies/12ABC34501DE35')).body.nome).toBe(
      'Aurora Alimentos S.A.',
    );
    expect((await callSandbox('GET', '/sandbox/companies/nobody')).status).toBe(404);
  });

  it('adds and removes injected faults', async () => {
    const added = await callSandbox('POST', '/sandbox/faults', {
      partner: 'domains',
      kind: 'error',
      status: 500,
      times: 2,
    });
    expect(added).toMatchObject({ status: 201, body: { partner: 'domains', times: 2 } });
    expect((await callSandbox('GET', '/dominios/v1/dominios')).status).toBe(500);
    expect((await callSandbox('GET', '/dominios/v1/saude')).status).toBe(200);
    expect((await callSandbox('GET', '/sandbox/faults')).body).toMatchObject([{ times: 1 }]);
    expect((await callSandbox('GET', '/dominios/v1/dominios')).status).toBe(500);
    expect((await callSandbox('GET', '/dominios/v1/dominios')).status).toBe(200);
    const kept = await callSandbox('POST', '/sandbox/faults', { partner: '*', kind: 'error' });
    expect((await callSandbox('GET', '/dominios/v1/saude')).status).toBe(503);
    expect((await callSandbox('DELETE', `/sandbox/faults/${kept.body.id}`)).status).toBe(204);
    expect((await callSandbox('GET', '/sandbox/faults')).body).toEqual([]);
    const wrong = await callSandbox('POST', '/sandbox/faults', { partner: 'nobody', kind: 'error' });
    expect(wrong).toMatchObject({ status: 422, body: { error: expect.stringContaining('partner') } });
  });

  it('injects a fault into one request through the X-Sandbox-Fault header', async () => {
    const spoiled = await callSandbox('GET', '/dominios/v1/dominios', undefined, {
      'x-sandbox-fault': 'throttle',
    });
    expect(spoiled.status).toBe(429);
    expect((await callSandbox('GET', '/dominios/v1/dominios')).status).toBe(200);
  });

  it('the sandbox counts the requests that each simulated partner receives, in total and per company, and can reset the counts', async () => {
    const question = { cnpj: '12ABC34501DE35', poder: 'sign_credit_contract' };
    await callSandbox('POST', '/poderes/v1/consultas', question);
    await callSandbox('GET', '/poderes/v1/saude');
    const { body } = await callSandbox('GET', '/sandbox/calls?company=12ABC34501DE35');
    expect(body.partners.powers).toEqual({ requests: 1, health: 1, spoiled: 0 });
    expect(body.company).toMatchObject({ powers: 1, registry: 0 });
    await callSandbox('DELETE', '/sandbox/calls');
    expect((await callSandbox('GET', '/sandbox/calls')).body.partners.powers.requests).toBe(0);
  });

  it("the sandbox's notification service stores one notification per idempotency key, and rejects a reused key with a different body", async () => {
    const send = (key: string, text: string) =>
      callSandbox('POST', '/notificacoes/v1/notificacoes', { text }, { 'idempotency-key': key });
    expect([
      await send('a', '1'),
      await send('a', '1'),
      await send('a', '2'),
      await send('b', '1'),
    ]).toMatchObject([
      { status: 201, body: { notificacao_id: 'ntf_1' } },
      { status: 200, body: { notificacao_id: 'ntf_1' } },
      { status: 422 },
      { status: 201, body: { notificacao_id: 'ntf_2' } },
    ]);
    expect((await callSandbox('GET', '/sandbox/notifications')).body).toMatchObject([
      { idempotencyKey: 'a', requests: 2, body: { text: '1' } },
      { idempotencyKey: 'b', requests: 1 },
    ]);
    expect((await callSandbox('GET', '/sandbox/calls')).body.notifications).toEqual({
      messages: 2,
      requests: 4,
    });
    expect((await callSandbox('POST', '/notificacoes/v1/notificacoes', {})).status).toBe(400);
  });

  it("the sandbox's webhook receiver records deliveries, and responds with an error the requested number of times", async () => {
    const path = '/sandbox/webhooks/area-1';
    const sent = { 'webhook-id': 'msg_1' };
    expect((await callSandbox('POST', `${path}?status=503&times=1`, 'hello', sent)).status).toBe(503);
    expect((await callSandbox('POST', `${path}?status=503&times=1`, 'hello', sent)).status).toBe(204);
    const { body } = await callSandbox('GET', path);
    expect(body).toMatchObject([
      { status: 503, body: 'hello' },
      { status: 204, headers: { 'webhook-id': 'msg_1' } },
    ]);
    await callSandbox('DELETE', path);
    expect((await callSandbox('GET', path)).body).toEqual([]);
  });

  it('responds with 404 to unknown paths', async () => {
    expect((await callSandbox('GET', '/nowhere')).status).toBe(404);
    expect((await callSandbox('GET', '/poderes/v2/consultas')).status).toBe(404);
  });
});

describe('sandbox listen address', () => {
  it('refuses to listen on a non-loopback address', async () => {
    const open = startSandbox({ port: 0, host: '0.0.0.0', home, companies: 0 });
    await expect(open).rejects.toThrow('must listen on a loopback address');
  });

  it('the sandbox fails to start if its port is in use', async () => {
    const taken = startSandbox({ port: Number(new URL(sandbox.url).port), home, companies: 0 });
    await expect(taken).rejects.toMatchObject({ code: 'EADDRINUSE' });
  });
});
