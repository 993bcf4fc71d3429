import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from 'node:zlib';
import { SMTPServer } from 'smtp-server';
import { Webhook } from 'standardwebhooks';
import { afterAll, describe, expect, it } from 'vitest';
import { makeCertificates } from '../../../test/services/builders/certificates.ts';
import { startGateway } from '../../../test/services/servers/gateway.ts';
import { openTransport } from '../../pipelines/extract/http.ts';
import { parseConfig } from '../config.ts';
import { configuredServiceNow, probeServiceNow } from '../jobs/incidents.ts';
import { openSenders } from '../messaging/senders.ts';
import { callbackProblem, webhookPolicy } from '../messaging/webhooks.ts';
import { connectionsOf, isBelow } from './connections.ts';
import { openHttpClient } from './http-client.ts';
import { openTokenSource } from './oauth.ts';

const [certificates, strangers] = await Promise.all([makeCertificates(), makeCertificates()]);
afterAll(() => Promise.all([certificates.remove(), strangers.remove()]));

const configOf = (connections: object, env = {}) =>
  parseConfig({ LASTRO_CONNECTIONS: JSON.stringify(connections), ...env });

const get = async (connection: object, url: string, options = {}) => {
  const client = openHttpClient(connection);
  try {
    return await client.send({ method: 'GET', url, ...options });
  } finally {
    await client.close();
  }
};

describe('OAuth client credentials', () => {
  it.each(['basic', 'post'] as const)(
    'concurrent requests share one OAuth token and renew it once when it is rejected (%s)',
    async (clientAuth) => {
      await using gateway = await startGateway();
      const client = openHttpClient({ auth: { ...gateway.auth, clientAuth } });
      const burst = async () => {
        const responses = await Promise.all(
          Array.from({ length: 20 }, () => client.send({ method: 'GET', url: `${gateway.url}/api` })),
        );
        return [new Set(responses.map(({ status }) => status)), gateway.issued()];
      };
      expect(await burst()).toEqual([new Set([200]), 1]);
      gateway.expireTokens();
      expect(await burst()).toEqual([new Set([200]), 2]);
      await client.close();
    },
  );

  it('renews a token before expiry, and keeps using a valid one while the endpoint is down', async () => {
    let [now, issued, status] = [0, 0, 200];
    const post = async () => ({
      status,
      body: Buffer.from(JSON.stringify({ access_token: `t${++issued}`, expires_in: '600' })),
    });
    const settings = {
      type: 'oauth',
      tokenUrl: 'https://login.example/token',
      clientId: 'a',
      clientSecret: 'b',
    } as const;
    const token = openTokenSource(settings, post, () => now);
    expect(await token()).toBe('t1');
    now = 580_000;
    await expect.poll(token).toBe('t2');
    [now, status] = [1_170_000, 503];
    expect(await token()).toBe('t2');
    now = 1_200_000;
    await expect(token()).rejects.toMatchObject({ kind: 'connection' });
  });

  it('reports a wrong or missing secret without printing it, and reads a rotated secret file', async () => {
    await using gateway = await startGateway();
    const file = join(certificates.folder, 'secret');
    const client = openHttpClient({ auth: { ...gateway.auth, clientSecret: { file } } });
    const send = () => client.send({ method: 'GET', url: `${gateway.url}/api` });
    await expect(send()).rejects.toThrow(`${file} cannot be read`);
    await writeFile(file, 'hunter2\n');
    await expect(send()).rejects.toMatchObject({
      kind: 'credentials',
      message: `no token from ${gateway.url}/token: status 401 (invalid_client)`,
    });
    await writeFile(file, 's3cret.x\n');
    expect((await send()).status).toBe(200);
    await client.close();
  });
});

describe('TLS', () => {
  const { ca } = certificates.client;

  it('presents a client certificate to the API and to its token endpoint', async () => {
    await using gateway = await startGateway(undefined, { ...certificates.server, requestCert: true });
    const connection = { tls: certificates.client, auth: gateway.auth, headers: { 'X-Api-Key': 'k' } };
    expect((await get(connection, `${gateway.url}/api`)).status).toBe(200);
    expect(gateway.seen[0]?.headers['x-api-key']).toBe('k');
  });

  it.each([
    ['an unknown authority', { ...certificates.client, ca: strangers.client.ca }, 'authority is unknown'],
    ['no client certificate', { ca }, 'client certificate'],
    ['another host name', { ...certificates.client, serverName: 'other.example' }, 'another host name'],
    [
      'the key of another certificate',
      { ...certificates.client, key: strangers.client.key },
      'cannot be loaded',
    ],
    ['a key as authority', { ca: certificates.client.key }, 'PEM format'],
  ])('names the cause of a TLS failure: %s', async (_, tls, cause) => {
    await using gateway = await startGateway(undefined, { ...certificates.server, requestCert: true });
    await expect(get({ tls }, gateway.url)).rejects.toThrow(cause);
  });
});

describe('HTTP responses', () => {
  const encoded = (encoding: string, bytes: Buffer) =>
    startGateway((_, response) => response.setHeader('content-encoding', encoding).end(bytes));

  it.each([
    ['gzip', gzipSync],
    ['deflate', deflateSync],
    ['deflate', deflateRawSync],
    ['br', brotliCompressSync],
  ])('decompresses a %s response for a pipeline', async (encoding, compress) => {
    await using gateway = await encoded(encoding, compress('[{"nome":"São Paulo"}]'));
    const transport = openTransport();
    const signal = new AbortController().signal;
    const { body, headers } = await transport.send({
      method: 'GET',
      url: gateway.url,
      headers: {},
      timeoutMs: 60_000,
      maxBytes: 100,
      signal,
    });
    await transport.close();
    expect(Buffer.from(body).toString()).toBe('[{"nome":"São Paulo"}]');
    expect(headers['content-length']).toBe(String(body.length));
    expect(gateway.seen[0]?.headers['accept-encoding']).toContain(encoding);
  });

  it.each([
    ['too_large', gzipSync(Buffer.alloc(2 * 1024 ** 2))],
    ['bad_encoding', gzipSync('[1,2,3]').subarray(0, 14)],
  ])('rejects an oversized or truncated gzip response with the error kind %s', async (kind, bytes) => {
    await using gateway = await encoded('gzip', bytes);
    await expect(get({}, gateway.url)).rejects.toMatchObject({ kind });
  });

  it("a request fails after the connection's timeout if the server never responds", async () => {
    await using gateway = await startGateway(() => {});
    await expect(get({ timeoutMs: 50 }, gateway.url, { timeoutMs: 600_000 })).rejects.toMatchObject({
      kind: 'timeout',
    });
  });
});

it('allowedNetworks blocks a host outside the listed networks, whether given by IP address or by name', async () => {
  await using gateway = await startGateway();
  for (const url of [gateway.url, gateway.url.replace('127.0.0.1', 'localhost')])
    await expect(get({ allowedNetworks: ['10.0.0.0/8'] }, url)).rejects.toThrow(
      'outside the allowed networks',
    );
  expect(gateway.seen).toEqual([]);
  expect((await get({ allowedNetworks: ['127.0.0.0/8'] }, gateway.url)).status).toBe(200);
});

it.each([
  ['https://a.example/hooks/x?y=1', true],
  ['https://a.example/hooks', true],
  ['https://a.example/hooksmith', false],
  ['https://a.example/hooks/../admin', false],
  ['https://a.example/hooks/..%2fadmin', false],
  ['https://a.example:8443/hooks', false],
  ['http://a.example/hooks', false],
])(
  'the check that the URL %s has the origin of https://a.example/hooks/ and lies under its path returns %s',
  (address, expected) => {
    expect(isBelow('https://a.example/hooks/', new URL(address))).toBe(expected);
  },
);

describe('webhooks', () => {
  const [shared, old, next] = ['a', 'b', 'c'].map((letter) => `whsec_${btoa(letter.repeat(24))}`);
  const message = { id: 'msg_1', orderKey: 'ord_1', body: '{}', at: new Date() };
  const sendersOf = (config) => openSenders(config, { webhookSecret: shared, clock: () => new Date() });

  it("a configured private-network receiver gets webhooks signed with its own secrets, and webhooks never use a partner's connection", async () => {
    await using gateway = await startGateway();
    const senders = sendersOf(
      configOf({
        webhooks: {
          credit: { url: `${gateway.url}/api/hooks`, auth: gateway.auth, signingSecrets: [next, old] },
        },
        partners: { powers: { url: `${gateway.url}/api/powers`, auth: gateway.auth } },
      }),
    );
    await senders.sendWebhook(`${gateway.url}/api/hooks/orders`, message);
    await expect(senders.sendWebhook(`${gateway.url}/api/powers`, message)).rejects.toThrow(
      'expected an https URL',
    );
    await senders.close();
    expect(gateway.seen).toHaveLength(1);
    const verify = (secret) => () => new Webhook(secret).verify('{}', gateway.seen[0].headers);
    expect(verify(old)).not.toThrow();
    expect(verify(next)).not.toThrow();
    expect(verify(shared)).toThrow();
  });

  it("accepts the sandbox's receiver, and nothing else on that host, only where the sandbox is in use", () => {
    const sandbox = 'http://127.0.0.1:8081';
    const own = { DATABASE_URL: 'postgres://db.bank.example/lastro' };
    const problem = (path, env) => callbackProblem(sandbox + path, webhookPolicy(parseConfig(env)));

    expect(problem('/sandbox/webhooks/loja', {})).toBeUndefined();
    expect(problem('/sandbox/webhooks/loja', { ...own, OIDC_ISSUER: `${sandbox}/oidc` })).toBeUndefined();
    expect(problem('/sandbox/faults', {})).toContain('https');
    expect(problem('/sandbox/webhooks/loja', own)).toContain('https');
    expect(problem('/sandbox/webhooks/loja', { OIDC_ISSUER: 'https://id.bank.example' })).toContain('https');
  });

  it('accepts a callback URL only if it is https and any private address is in the allowed networks', () => {
    const policy = webhookPolicy(parseConfig({ WEBHOOK_ALLOWED_NETWORKS: '10.20.0.0/16' }));
    expect(callbackProblem('https://10.20.1.2/hook', policy)).toBeUndefined();
    expect(callbackProblem('https://10.21.1.2/hook', policy)).toContain('allowed networks');
    expect(callbackProblem('http://10.20.1.2/hook', policy)).toContain('https');
  });
});

it('requests to ServiceNow keep working after the OAuth token expires', async () => {
  await using gateway = await startGateway();
  const serviceNow = configuredServiceNow(configOf({ servicenow: { url: gateway.url, auth: gateway.auth } }));
  await probeServiceNow(serviceNow);
  gateway.expireTokens();
  await probeServiceNow(serviceNow);
  expect([gateway.seen.length, gateway.issued()]).toEqual([2, 2]);
});

it('SMTP authenticates with OAuth to a server certified by a private CA, and renews a refused token', async () => {
  await using gateway = await startGateway();
  const users: string[] = [];
  let token: string | undefined;
  const server = new SMTPServer({
    ...certificates.server,
    authMethods: ['XOAUTH2'],
    disableReverseLookup: true,
    onMailFrom: (_address, _session, done) =>
      done(gateway.accepts(token) ? null : new Error('session expired')),
    onAuth: ({ username, accessToken }, _, done) => {
      token = accessToken;
      done(
        null,
        gateway.accepts(accessToken) ? { user: username } : { data: { status: '401', schemes: 'bearer' } },
      );
    },
    onData: (stream, { user, secure }, done) =>
      stream.resume().on('end', () => {
        users.push(`${user} ${secure}`);
        done();
      }),
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const smtp = {
    auth: { ...gateway.auth, username: 'desk@bank.example' },
    tls: { ca: certificates.client.ca },
  };
  const config = configOf({ smtp }, { SMTP_URL: `smtp://127.0.0.1:${server.server.address().port}` });
  const senders = openSenders(config, {
    webhookSecret: `whsec_${btoa('a'.repeat(24))}`,
    clock: () => new Date(),
  });
  const send = () => senders.sendMail({ id: 'm1', to: 'a@bank.example', subject: 's', text: 't' });
  await send();
  gateway.expireTokens();
  await expect(send()).rejects.toMatchObject({ code: 'EAUTH' });
  await send();
  await senders.close();
  server.close();
  expect(users).toEqual(['desk@bank.example true', 'desk@bank.example true']);
});

it.each([
  [{ partners: { power: { url: 'https://a.example' } } }, 'partners'],
  [
    { sources: { a: { url: 'https://u:hunter2@a.example' } } },
    'sources.a.url: expected a URL without credentials',
  ],
  [{ sources: { a: { url: 'https://a.example', tls: { cert: 'hunter2' } } } }, 'cert and key together'],
  [
    { partners: { powers: { url: 'http://a.example', tls: { passphrase: 'hunter2' } } } },
    'partners.powers.tls: nothing would be encrypted',
  ],
  [
    { kafka: { a: { brokers: ['b:1'], schemaRegistry: { url: 'http://a.example', tls: {} } } } },
    'kafka.a.schemaRegistry.tls: nothing would be encrypted',
  ],
  [
    { kafka: { a: { brokers: ['b:1'], auth: { type: 'gssapi', password: 'hunter2' } } } },
    'kafka.a.auth.type',
  ],
])('the connections file %j is rejected without revealing its secrets', (file, reason) => {
  const read = () => connectionsOf(configOf(file));
  expect(read).toThrow(reason);
  expect(read).not.toThrow('hunter2');
});
