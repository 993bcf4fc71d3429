// @module-tag chained
import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import type pg from 'pg';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { sandboxCases } from '../../sandbox/cases.ts';
import { mintToken } from '../../sandbox/token.ts';
import { openCommandPostgres } from '../../src/entry/command-postgres.ts';
import { register } from '../../src/entry/commands/up.ts';
import { type Addresses, up } from '../../src/entry/up.ts';
import { parseConfig } from '../../src/platform/config.ts';
import { runCommand } from '../services/builders/command-line.ts';
import { type LastroProcess, npmStart, processesNaming } from '../services/servers/lastro-process.ts';

// Starting the whole product takes seconds, so these tests start it as few times as possible, always with the
// same `LASTRO_HOME`.
vi.setConfig({ testTimeout: 600_000 });

// Long enough for a killed worker's jobs to be taken over (20 s), even on a busy machine.
const timeoutMs = 120_000;

let folder: string;
let home: string;
let started: LastroProcess[];

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'lastro-up-'));
  await chmod(folder, 0o755);
  home = join(folder, 'home');
});
afterAll(() => rm(folder, { recursive: true, force: true }));

beforeEach(() => {
  started = [];
});

afterEach(async () => {
  for (const { hasEnded, kill } of started) if (!hasEnded()) await kill('SIGTERM', 'group');
  expect(await processesNaming(folder)).toEqual([]);
});

const start = async (options?: Parameters<typeof npmStart>[1]): Promise<LastroProcess> => {
  const process = await npmStart(home, options);
  started.push(process);
  return process;
};

const quorumCase = sandboxCases().find(({ expect: end }) => 'verdict' in end && end.verdict === 'quorum');

const callsTo = async ({ api, issuer, home }: Addresses) => {
  const { token } = await mintToken({
    home,
    issuer: issuer ?? '',
    area: 'CRD01',
    scope: 'orders:write orders:read',
  });
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  const read = async (orderKey: string) =>
    (await (await fetch(`${api}/v1/orders/${orderKey}`, { headers })).json()) as {
      status: string;
      verdict: string | null;
    };
  return {
    read,
    place: async (): Promise<string> => {
      const body = JSON.stringify(quorumCase?.request);
      const answer = await fetch(`${api}/v1/orders`, { method: 'POST', headers, body });
      expect(answer.status).toBe(201);
      return ((await answer.json()) as { orderKey: string }).orderKey;
    },
    decided: async (orderKey: string) => {
      for (const until = Date.now() + timeoutMs; Date.now() < until; await sleep(50)) {
        const order = await read(orderKey);
        if (order.verdict) return order;
      }
      throw new Error(`order ${orderKey} was not decided within ${timeoutMs / 1_000} s`);
    },
  };
};

/** Keys of all placed orders. However Lastro was stopped, it must decide them after its next start. */
const placed: string[] = [];

const begin = async () => {
  const process = await start();
  const { addresses, stderr } = process;
  if (!addresses) throw new Error(`lastro did not start:\n${stderr()}`);
  const calls = await callsTo(addresses);
  for (const key of placed)
    expect(await calls.decided(key)).toMatchObject({ status: 'completed', verdict: 'quorum' });
  const place = async (count: number): Promise<void> => {
    placed.push(...(await Promise.all(Array.from({ length: count }, calls.place))));
  };
  return { ...process, addresses, decided: calls.decided, place };
};

/**
 * External issuer and partner URLs, which keep the sandbox from starting. For tests in which `up` fails
 * before it needs the sandbox.
 */
const realSystems = { OIDC_ISSUER: 'http://127.0.0.1:1', PARTNERS_URL: 'http://127.0.0.1:1' };

/**
 * Runs `lastro up` in this process and expects it to fail, with an error that matches `words`, before it
 * serves anything.
 */
const refused = async (env: NodeJS.ProcessEnv, words: string | RegExp): Promise<void> => {
  const config = parseConfig({
    LASTRO_HOME: home,
    LASTRO_PORT: '0',
    LASTRO_SANDBOX_PORT: '0',
    LASTRO_LOG_LEVEL: 'fatal',
    ...env,
  });
  const { signal } = new AbortController();
  await expect(up({ config, stderr: new PassThrough(), signal })).rejects.toThrow(words);
};

describe('npm start', () => {
  it("`npm start` allows one instance per `LASTRO_HOME`, reuses a killed instance's database, and loses no order to SIGKILL or Ctrl-C", async () => {
    const first = await begin();
    await first.place(1);
    expect(await first.decided(placed[0] ?? '')).toMatchObject({ status: 'completed', verdict: 'quorum' });

    const runs = `lastro is already running on ${home} (process ${first.addresses.pid}`;
    await refused(realSystems, runs);
    const { port } = new URL(first.addresses.api);
    for (const LASTRO_HOST of ['127.0.0.1', '0.0.0.0'])
      await refused({ LASTRO_PORT: port, LASTRO_HOST }, runs);
    expect((await fetch(`${first.addresses.api}/livez`)).status).toBe(200);

    await first.place(20);
    process.kill(first.addresses.pid, 'SIGKILL');
    await first.ended;
    const sandboxes = async () => (await processesNaming(home)).filter((name) => name.includes('sandbox'));
    for (const until = Date.now() + timeoutMs; (await sandboxes()).length > 0 && Date.now() < until; )
      await sleep(50);
    expect((await processesNaming(home)).join('\n')).toMatch(/postgres/);
    expect(await sandboxes()).toEqual([]);

    const restartedAt = new Date();
    const second = await begin();
    expect(second.stderr()).toContain('PostgreSQL joined');

    // The embedded database stays up while any process uses it: the server keeps it after a CLI command
    // exits, and a CLI command keeps it after the server exits.
    const config = parseConfig({ LASTRO_HOME: home });
    const visit = await openCommandPostgres(config, process.stderr);
    await visit.close();
    expect((await fetch(`${second.addresses.api}/readyz`)).status).toBe(200);
    const stay = await openCommandPostgres(config, process.stderr);
    await using staying = new AsyncDisposableStack();
    staying.defer(stay.close);
    await second.place(20);
    // The terminal sends SIGINT to the whole process group and npm forwards it again, so Lastro must treat
    // the two signals as one.
    expect(await second.kill('SIGINT', 'group')).toBe(0);
    expect(second.stderr()).toContain('lastro: stopped');
    // The killed instance may have left a scheduled job active, which no order waits for and which expires later.
    const inHand = await stay.pool.query(
      "SELECT name FROM pgboss.job WHERE state = 'active' AND started_on >= $1",
      [restartedAt],
    );
    expect(inHand.rows).toEqual([]);
    await staying.disposeAsync();
    expect(await processesNaming(home)).toEqual([]);
  });

  it('`npm start` decides the orders left pending by an earlier Ctrl-C, and shuts down fully when npm receives SIGTERM', {
    tags: ['long'],
  }, async () => {
    const third = await begin();
    await third.place(20);
    expect(await third.kill('SIGTERM')).toBe(0);
    expect(third.stderr()).toContain('lastro: stopped');
    expect(await processesNaming(home)).toEqual([]);
    const fourth = await begin();
    expect(await fourth.kill('SIGTERM')).toBe(0);
  });
});

describe('npm start errors', () => {
  afterEach(async () => {
    expect(await processesNaming(home)).toEqual([]);
  });

  it('`npm start` refuses to start if another program uses its port', async () => {
    const other = createServer().listen(0, '127.0.0.1');
    await new Promise((resolve) => other.once('listening', resolve));
    const address = other.address();
    const port = typeof address === 'object' && address ? String(address.port) : '';
    await refused({ LASTRO_PORT: port }, /in use by another program\. Set LASTRO_PORT \(or --port\)/);
    await refused({ LASTRO_SANDBOX_PORT: port }, /the sandbox, is in use .*LASTRO_SANDBOX_PORT/);
    await new Promise((resolve) => other.close(resolve));
  });

  it('`npm start` refuses to start on data from a newer Lastro version', async () => {
    const postgres = await openCommandPostgres(parseConfig({ LASTRO_HOME: home }), process.stderr);
    await postgres.pool.query(
      "INSERT INTO lastro_migrations (number, name, checksum) VALUES (9999, '9999_later.sql', 'x')",
    );
    await postgres.close();
    await refused({}, /upgraded by a newer lastro: it has the migration 9999_later\.sql/);
  });

  it('reports a full disk without a stack trace', async () => {
    // A file size limit fails writes like a full disk, and needs neither root nor a separate file system.
    const wrap = ['/bin/sh', '-c', 'ulimit -f 2000; exec "$@"', 'sh'];
    const process = await start({ wrap, env: { ...realSystems, LASTRO_HOME: join(folder, 'full') } });
    expect(process.addresses).toBeUndefined();
    expect(await process.ended).toBe(1);
    expect(process.stderr()).toMatch(/the disk of .* is full: PostgreSQL could not write/);
    expect(process.stderr()).not.toMatch(/^\s+at /m);
  });

  it('rejects an invalid setting or an unknown flag', async () => {
    const run = (...args: string[]) => runCommand(register, ['up', ...args], { pool: {} as pg.Pool });
    await expect(run('--port', 'eighty')).rejects.toThrow(/LASTRO_PORT: .*expected number/);
    await expect(run('--prot', '80')).rejects.toThrow(/unknown option '--prot'/);
  });
});
