// Sets up Lastro as docs/operations/processes.md describes: separate processes, an external PostgreSQL server, and the
// database roles from deploy/postgres.
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { startSandbox } from '../../sandbox/sandbox.ts';
import { mintToken } from '../../sandbox/token.ts';
import { newSecrets } from '../../src/platform/security/installation-secrets.ts';
import { decidable } from '../crash/decidable-orders.ts';
import { type OwnPostgres, ownPostgres } from '../services/servers/own-postgres.ts';
import { startService } from '../services/servers/service-process.ts';

type Settings = Record<string, string>;
type Ended = { code: unknown; stdout: string; stderr: string };

const program = join(import.meta.dirname, '../../src/entry/lastro.ts');

/** `expect.poll` options with a long timeout, for waiting on background work in real Lastro processes. */
export const patiently = { interval: 1_000, timeout: 240_000 };

/** Polls without the test runner, so that benchmarks can use it too. */
export const until = async (what: string, isDone: () => Promise<boolean>): Promise<void> => {
  const deadline = Date.now() + patiently.timeout;
  while (!(await isDone().catch(() => false))) {
    if (Date.now() > deadline) throw new Error(`timed out waiting for ${what}`);
    await sleep(patiently.interval);
  }
};

export const untilOrdersWaitForBackup = (server: OwnPostgres): Promise<void> =>
  until(
    'the wait for the backup',
    async () => (await server.query('SHOW synchronous_standby_names'))[0] === 'lastro_wal',
  );

/** Receives all alerts by webhook. `pages` has one entry for each, such as `firing RunFailed`. */
const startPager = async (opened: AsyncDisposableStack, root: string) => {
  const pages: string[] = [];
  const server = createServer(async (request, response) => {
    const { alerts } = (await json(request)) as { alerts: { status: string; labels: Settings }[] };
    pages.push(...alerts.map(({ status, labels }) => `${status} ${labels['alertname']}`));
    response.end();
  });
  await once(opened.use(server).listen(0, '127.0.0.1'), 'listening');

  const routes = {
    receivers: { ops: { name: 'Ops', addresses: [{ webhook: 'PAGER' }] } },
    routes: [{ tell: 'ops' }],
  };
  await writeFile(join(root, 'routes.yml'), JSON.stringify(routes));
  const PAGER = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  return { pages, env: { PAGER, ALERT_ROUTES: join(root, 'routes.yml'), WEBHOOK_ALLOW_PRIVATE: 'true' } };
};

/** Returns a function that places an order at an API, and gives its key if it was accepted. */
const orderPlacer = async (issuer: string) => {
  const { token } = await mintToken({ issuer, area: 'CRD01', scope: 'orders:write' });
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  const body = JSON.stringify(decidable[0]?.request);

  return (url: string | undefined): Promise<string | undefined> =>
    fetch(`${url}/v1/orders`, { method: 'POST', headers, body })
      .then(async (response) => ((await response.json()) as { orderKey?: string }).orderKey)
      .catch(() => undefined);
};

export type OwnInstallation = Awaited<ReturnType<typeof installOnOwnServer>>;

/** Creates the server, the roles and the tables. Disposing of `opened` stops and deletes everything. */
export const installOnOwnServer = async (opened: AsyncDisposableStack) => {
  const root = await mkdtemp(join(tmpdir(), 'lastro-own-'));
  opened.defer(() => rm(root, { recursive: true, force: true }));
  await chmod(root, 0o755);

  const sandbox = await startSandbox({ port: 0, home: join(root, 'sandbox'), companies: 10 });
  opened.defer(() => sandbox.close());
  const pager = await startPager(opened, root);

  const newServer = async (name: string, bin?: string) =>
    opened.use(await ownPostgres(join(root, name), bin));
  const server = await newServer('first');
  await server.init();
  await server.start();
  await server.createRoles();

  const env: Settings = {
    ...(await newSecrets()),
    ...pager.env,
    DATABASE_URL: server.deskUrl,
    LASTRO_POSTGRES_BIN: server.bin,
    MIGRATE_AT_START: 'false',
    LASTRO_HOME: join(root, 'home'),
    OBJECT_STORE: `file://${root}/objects`,
    BACKUP_STORE: `file://${root}/backups`,
    OIDC_ISSUER: sandbox.issuer,
    PARTNERS_URL: sandbox.url,
    LASTRO_PORT: '0',
    LASTRO_WORKER_PORT: '0',
  };
  const lastro = (command: string, changes: Settings = {}, kill?: AbortSignal): Promise<Ended> =>
    new Promise((resolve) => {
      const options = { env: { ...process.env, ...env, ...changes } };
      const child = execFile(
        process.execPath,
        [program, ...command.split(' ')],
        options,
        (error, stdout, stderr) => resolve({ code: error?.code ?? 0, stdout, stderr }),
      );
      kill?.addEventListener('abort', () => child.kill('SIGKILL'));
    });
  const start = async (service: 'api' | 'worker' | 'backup', changes: Settings = {}) => {
    const started = await startService(service, { ...env, ...changes });
    opened.defer(started.stop);
    return started;
  };

  const upgraded = await lastro('schema upgrade --grant-to lastro_desk', { DATABASE_URL: server.ownerUrl });
  if (upgraded.code !== 0) throw new Error(`the schema upgrade failed: ${upgraded.stderr}`);

  const placeOrder = await orderPlacer(sandbox.issuer);
  return { root, env, server, newServer, lastro, start, placeOrder, pages: pager.pages };
};
