// @module-tag slow
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { type AddressInfo, createServer as createTcpServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { afterAll, expect, it, vi } from 'vitest';
import { parseConfig, settings } from '../../platform/config.ts';
import { loadSigningKeys, signingKeysFile } from '../../platform/security/signing-keys.ts';
import { diagnose } from '../commands/diagnose.ts';

const marker = 'zq7marker7qz';

/** A mock for every HTTP service. It responds with 401 and echoes the request's credentials. */
const server = createServer(({ headers }, response) =>
  response.writeHead(401).end(JSON.stringify({ error: headers.authorization })),
).listen(0, '127.0.0.1');
/** A mock for every non-HTTP service. It resets each connection. */
const hangingUp = createTcpServer((socket) => socket.resetAndDestroy()).listen(0, '127.0.0.1');
await Promise.all([once(server, 'listening'), once(hangingUp, 'listening')]);
const tcpHost = `127.0.0.1:${(hangingUp.address() as AddressInfo).port}`;
const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
const folder = await mkdtemp(join(tmpdir(), 'lastro-secrets-'));
afterAll(async () => {
  server.close().closeAllConnections();
  hangingUp.close();
  await rm(folder, { recursive: true });
});

const base = {
  LASTRO_HOME: join(folder, 'home'),
  LASTRO_PORT: '0',
  DATABASE_URL: `postgres://desk@${tcpHost}/desk`,
  ...Object.fromEntries(
    ['OIDC_ISSUER', 'PARTNERS_URL', 'SERVICENOW_URL', 'TRINO_URL', 'OPENLINEAGE_URL'].map((name) => [
      name,
      `http://${host}`,
    ]),
  ),
  SERVICENOW_TOKEN: 'token',
};

const logins = (...schemes: string[]): string[] =>
  schemes.flatMap((scheme) => [
    `${scheme}://user:${marker}@${tcpHost}/name`,
    `${scheme}://user:${marker}%zz@${tcpHost}/name`,
    `${scheme}://user:${marker}@${tcpHost}:port`,
  ]);

/** Extra bad values for specific settings, which get further through parsing than the generic values do. */
const ownValues: Partial<Record<keyof typeof settings, string[]>> = {
  DATABASE_URL: logins('postgres'),
  MIGRATE_SOURCE: logins('sqlserver'),
  MIGRATE_TARGET: logins('postgres'),
  CONSORCIO_URL: logins('postgres', 'sqlserver'),
  REDIS_URL: logins('redis'),
  SMTP_URL: logins('smtp'),
  LASTRO_STREAMS: [
    ...logins('kafka+ssl'),
    ...logins('a=kafka+tls'),
    `a=kafka+ssl://user:${marker}@${tcpHost}`,
  ],
  KAFKA_BROKERS: logins('kafka+tls'),
  CERTIFICATE_KEYS: [` {"keys":[{"d":"${marker}"}]}`, `{"keys":[{"d":"${marker}"`],
  DOCUMENT_CERTIFICATE: [`MIAC${marker}`, `MIIC${marker}`, `-----BEGIN PRIVATE KEY-----\n${marker}`],
  LASTRO_CONNECTIONS: [
    `smtp: { auth: { password: ${marker} } }`,
    ...[
      `: *${marker}`,
      `: !${marker}`,
      `: |${marker}`,
      `:${marker}`,
      `: a,${marker}`,
      `: "\\${marker}"`,
    ].flatMap((value) => [
      `{ servicenow: { url: "http://${host}", auth: { type: bearer, token${value} } } }`,
      `smtp:\n  tls:\n    passphrase${value}\n`,
    ]),
    `{ servicenow: { url: "http://${host}", headers: { X-Key:${marker} } } }`,
    `{ servicenow: { url: "http://${host}", auth: { type: bearer, token: ${marker} } } }`,
  ],
};

const secrets = Object.entries(settings).flatMap(([name, setting]) => ('secret' in setting ? [name] : []));

/**
 * Returns all results, errors and warnings from parsing an environment, running `lastro doctor` and loading
 * the signing keys.
 */
const outputOf = async (env: NodeJS.ProcessEnv): Promise<string> => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  const use = async () => {
    const config = parseConfig(env);
    const keys = async () => loadSigningKeys(signingKeysFile(config));
    return Promise.allSettled([diagnose(config), keys()]);
  };
  const output = inspect([await use().catch((error: unknown) => error), warn.mock.calls], {
    depth: null,
    maxStringLength: null,
  });
  warn.mockRestore();
  return output;
};

it.each(secrets)('no output reveals an invalid value of the secret setting %s', async (name) => {
  // Override PATH, or doctor would start Java and Chromium for each value.
  vi.stubEnv('PATH', folder);
  const values = [
    marker,
    `'{"d":"${marker}"}'`,
    `${marker}\n${marker}é€`,
    ...(ownValues[name as keyof typeof settings] ?? []),
  ];
  for (const value of values) {
    const output = await outputOf({ ...base, [name]: value });
    expect(output).toMatch(/invalid configuration|status: 'fail'/);
    expect(
      output.split('\n').filter((line) => line.includes(marker)),
      value,
    ).toEqual([]);
  }
  vi.unstubAllEnvs();
});
