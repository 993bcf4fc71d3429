import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { freePort } from '../runner/free-port.ts';
import { installedPeer } from '../runner/peer-cache.ts';

const run = promisify(execFile);
const version = '26.5.0';

const download = async (): Promise<string> => {
  const artifact = `-Dartifact=org.keycloak:keycloak-quarkus-dist:${version}:tar.gz`;
  const folder = await installedPeer(`keycloak-${version}`, (cwd) =>
    run('mvn', ['-q', '-B', 'dependency:copy', artifact, `-DoutputDirectory=${cwd}`], { cwd }),
  );
  return join(folder, `keycloak-quarkus-dist-${version}.tar.gz`);
};

/** Starts a real Keycloak in development mode. Needs Java, and Maven to download it on first use. */
export const startKeycloak = async () => {
  const home = await mkdtemp(join(tmpdir(), 'lastro-keycloak-'));
  await run('tar', ['xzf', await download(), '-C', home, '--strip-components=1']);
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  const server = spawn(
    join(home, 'bin/kc.sh'),
    ['start-dev', '--http-host=127.0.0.1', `--http-port=${port}`],
    {
      env: {
        ...process.env,
        KC_BOOTSTRAP_ADMIN_USERNAME: 'admin',
        KC_BOOTSTRAP_ADMIN_PASSWORD: 'admin',
        JAVA_OPTS_APPEND: '-Xmx768m -XX:TieredStopAtLevel=1',
      },
      stdio: 'ignore',
      detached: true,
    },
  );
  const ended = once(server, 'exit');
  const adminToken = async (): Promise<string | undefined> => {
    const body = new URLSearchParams({
      grant_type: 'password',
      client_id: 'admin-cli',
      username: 'admin',
      password: 'admin',
    });
    const response = await fetch(`${url}/realms/master/protocol/openid-connect/token`, {
      method: 'POST',
      body,
    }).catch(() => undefined);
    return response?.ok ? ((await response.json()) as { access_token: string }).access_token : undefined;
  };
  while (!(await adminToken())) {
    if (server.exitCode !== null) throw new Error(`Keycloak exited with code ${server.exitCode}`);
    await sleep(1_000);
  }
  return {
    url,
    /** Calls the admin REST API below `/admin/realms`, as the admin console does. */
    admin: async (method: string, path: string, body?: unknown) => {
      const headers = { authorization: `Bearer ${await adminToken()}`, 'content-type': 'application/json' };
      const response = await fetch(`${url}/admin/realms${path}`, {
        method,
        headers,
        body: body === undefined ? null : JSON.stringify(body),
      });
      const text = await response.text();
      if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
      return text === '' ? undefined : JSON.parse(text);
    },
    close: async (): Promise<void> => {
      if (server.pid !== undefined && server.exitCode === null) process.kill(-server.pid, 'SIGKILL');
      await ended;
      await rm(home, { recursive: true, force: true });
    },
  };
};
