// @module-tag slow
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo, LookupFunction } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import forge from 'node-forge';
import { Agent, request } from 'undici';
import { afterEach, expect, it, vi } from 'vitest';
import { startConnectProxy } from '../../test/services/servers/connect-proxy.ts';
import { openEgress } from './egress.ts';
import { proxyOf } from './proxy.ts';

afterEach(() => vi.unstubAllEnvs());

const identityOf = (hosts: readonly string[]) => {
  const keys = forge.pki.rsa.generateKeyPair(2_048);
  const certificate = forge.pki.createCertificate();
  certificate.publicKey = keys.publicKey;
  certificate.validity.notAfter.setFullYear(certificate.validity.notBefore.getFullYear() + 1);
  certificate.setExtensions([
    { name: 'subjectAltName', altNames: hosts.map((value) => ({ type: 2, value })) },
  ]);
  certificate.sign(keys.privateKey, forge.md.sha256.create());
  return { key: forge.pki.privateKeyToPem(keys.privateKey), cert: forge.pki.certificateToPem(certificate) };
};

const listen = async (server: ReturnType<typeof createServer>): Promise<number> => {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
};

const hosts = [
  'dynamodb.sa-east-1.amazonaws.com',
  'hook.example',
  'issuer.example',
  'kinesis.sa-east-1.amazonaws.com',
  'lake-example.s3.sa-east-1.amazonaws.com',
  'partners.example',
  'sqs.sa-east-1.amazonaws.com',
];

it('all outbound clients connect through HTTPS_PROXY', async () => {
  await using closing = new AsyncDisposableStack();
  const identity = identityOf(hosts);
  const folder = await mkdtemp(join(tmpdir(), 'lastro-way-out-'));
  closing.defer(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'ca.pem'), identity.cert);
  const reached = new Set<string | undefined>();
  const answer: RequestListener = ({ headers }, response) => {
    reached.add(headers.host);
    response.writeHead(204).end();
  };
  const server = createSecureServer(identity, answer);
  closing.defer(async () => void server.close());
  const proxy = closing.use(await startConnectProxy(await listen(server)));
  await promisify(execFile)(
    process.execPath,
    [join(import.meta.dirname, '../../test/services/servers/egress-process.ts')],
    {
      env: {
        ...process.env,
        HTTPS_PROXY: proxy.url,
        NODE_EXTRA_CA_CERTS: join(folder, 'ca.pem'),
        AWS_ACCESS_KEY_ID: 'test',
        AWS_SECRET_ACCESS_KEY: 'test',
      },
    },
  );
  expect([...new Set(proxy.asked.map(({ to }) => to))].sort()).toEqual(hosts.map((host) => `${host}:443`));
  expect([...reached].sort()).toEqual(hosts);
  const credentials = `Basic ${Buffer.from('desk:s@cret').toString('base64')}`;
  expect(proxy.asked.every((one) => one.as === credentials)).toBe(true);
});

it('the proxy is asked to connect only to the address that the DNS lookup allowed', async () => {
  await using closing = new AsyncDisposableStack();
  const server = createServer((_, response) => response.end('here'));
  closing.defer(async () => void server.close());
  const proxy = closing.use(await startConnectProxy(await listen(server)));
  vi.stubEnv('HTTP_PROXY', proxy.url);
  const lookup: LookupFunction = (host, _, callback) =>
    host === 'hook.example' ? callback(null, '203.0.113.7', 4) : callback(new Error('not public'), '', 4);
  const dispatcher = closing.adopt(new Agent({ connect: openEgress({ lookup, timeout: 1_500 }) }), (one) =>
    one.destroy(),
  );
  const ask = async (host: string) => (await request(`http://${host}/`, { dispatcher })).body.text();
  expect(await ask('hook.example')).toBe('here');
  // The timeout applies only to connecting, so the connection still works after it.
  await sleep(1_600);
  expect(await ask('hook.example')).toBe('here');
  await expect(ask('intranet.example')).rejects.toThrow('not public');
  expect(proxy.asked.map(({ to }) => to)).toEqual(['203.0.113.7:80']);
});

it.each([
  ['https://api.example', '', 'proxy.example'],
  ['http://api.example', '', undefined],
  ['https://localhost:8080', '', undefined],
  ['https://169.254.170.2', '', undefined],
  ['https://api.bank.example', 'other.example, .bank.example', undefined],
  ['https://bank.example', '*.bank.example', undefined],
  ['https://mybank.example', 'bank.example', 'proxy.example'],
  ['https://api.example:8443', 'api.example:8443', undefined],
  ['https://api.example:8444', 'api.example:8443', 'proxy.example'],
  ['https://api.example', '*', undefined],
])(
  'for a request to %s with NO_PROXY=%s, the chosen proxy is %s (undefined means a direct connection)',
  (url, noProxy, proxy) => {
    vi.stubEnv('HTTPS_PROXY', 'http://proxy.example:3128');
    vi.stubEnv('NO_PROXY', noProxy);
    expect(proxyOf(new URL(url))?.hostname).toBe(proxy);
  },
);
