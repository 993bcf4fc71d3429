import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { freePort } from '../../../test/services/runner/free-port.ts';
import { parseConfig } from '../../platform/config.ts';
import { diskFinding } from '../doctor/machine-checks.ts';
import { serveStandby } from '../recovery/standby.ts';
import { diagnose } from './diagnose.ts';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'lastro-doctor-'));
});
afterEach(() => rm(folder, { recursive: true }));

const diagnosed = async (env: NodeJS.ProcessEnv) => {
  const findings = await diagnose(
    parseConfig({
      LASTRO_HOME: join(folder, 'home'),
      LASTRO_PORT: '0',
      LASTRO_SANDBOX_PORT: String(await freePort()),
      ...env,
    }),
  );
  return (name: string) => findings.find((finding) => finding.name === name);
};

describe('diagnose', () => {
  it('checks a new installation without creating any files', async () => {
    const of = await diagnosed({});
    expect(of('node')).toMatchObject({ status: 'ok', group: 'installed' });
    expect(of('postgres binaries')?.found).toContain('PostgreSQL) 18.');
    expect(of('database')).toMatchObject({ status: 'ok' });
    expect(await readdir(folder)).toEqual([]);
  });

  it('diagnose reports a failure, with advice, for each configured system that is unreachable', async () => {
    const closed = `127.0.0.1:${await freePort()}`;
    const dead = `http://${closed}`;
    await writeFile(join(folder, 'a-file'), '');
    // Otherwise the SDK would ask the machine's metadata service for credentials.
    vi.stubEnv('AWS_ACCESS_KEY_ID', 'test').stubEnv('AWS_SECRET_ACCESS_KEY', 'test');
    onTestFinished(() => void vi.unstubAllEnvs());
    const of = await diagnosed({
      DATABASE_URL: `postgres://a:hush@${closed}/x`,
      OIDC_ISSUER: dead,
      PARTNERS_URL: dead,
      REDIS_URL: `redis://${closed}`,
      MESSAGES_SQS_URL: `${dead}/queue`,
      AWS_ENDPOINT_URL: dead,
      OBJECT_STORE: pathToFileURL(join(folder, 'a-file', 'below')).href,
    });
    for (const name of ['database', 'issuer', 'partners', 'messages queue', 'object store']) {
      expect(of(name)).toMatchObject({ status: 'fail', advice: expect.stringMatching(/./) });
    }
    expect(of('redis')?.status).toBe('warn');
    expect(JSON.stringify(of('database'))).not.toContain('hush');
  });

  it("diagnose passes an OIDC_ISSUER only if it serves a discovery document, and warns if another program uses the API's port", async () => {
    const server = createServer((request, response) => {
      const discovery = request.url === '/good/.well-known/openid-configuration';
      response.end(
        discovery ? JSON.stringify({ issuer: `${base}/good`, jwks_uri: `${base}/keys` }) : '{"keys":[{}]}',
      );
    }).listen(0, '127.0.0.1');
    await new Promise((resolve) => server.once('listening', resolve));
    const { port } = server.address() as AddressInfo;
    const base = `http://127.0.0.1:${port}`;
    const good = await diagnosed({ OIDC_ISSUER: `${base}/good`, PARTNERS_URL: base, LASTRO_PORT: `${port}` });
    expect(good('issuer')?.status).toBe('ok');
    expect(good('partners')?.status).toBe('ok');
    expect(good('api port')).toMatchObject({
      status: 'warn',
      found: expect.stringContaining('another program'),
    });
    const bad = await diagnosed({ OIDC_ISSUER: base });
    expect(bad('issuer')?.status).toBe('fail');
    await new Promise((resolve) => server.close(resolve));
  });

  it("recognises a standby's API on its port", async () => {
    const env = {
      LASTRO_PORT: String(await freePort()),
      REGION_LEASE: pathToFileURL(join(folder, 'lease')).href,
    };
    const standby = { onStandby: vi.fn(), onActive: vi.fn(), metrics: vi.fn(), close: vi.fn() };
    onTestFinished(await serveStandby(parseConfig(env), 'api', standby));

    expect((await diagnosed(env))('api port')).toMatchObject({
      status: 'ok',
      found: expect.stringContaining('standby'),
    });
  });

  it('diagnose reports a failure if the data folder was created by a newer PostgreSQL', async () => {
    const data = join(folder, 'home', 'postgres', 'data');
    await mkdir(data, { recursive: true });
    await writeFile(join(data, 'PG_VERSION'), '99\n');
    const of = await diagnosed({});
    expect(of('data version')).toMatchObject({
      status: 'fail',
      found: expect.stringContaining('PostgreSQL 99'),
    });
  });
});

describe('diskFinding', () => {
  it.each([
    [50, 'fail'],
    [1_000, 'warn'],
    [50_000, 'ok'],
  ])('rates %d MB of free disk space as %s', (megabytes, status) => {
    expect(diskFinding(megabytes * 1024 * 1024).status).toBe(status);
  });
});
