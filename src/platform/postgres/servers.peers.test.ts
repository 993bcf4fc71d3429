import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Writable } from 'node:stream';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { eventually, openDesk, orderOf } from '../../../test/services/builders/desk.ts';
import { freePort } from '../../../test/services/runner/free-port.ts';
import { pgbouncerMissing, startPgbouncer } from '../../../test/services/servers/pgbouncer.ts';
import { testDatabase } from '../../../test/services/servers/postgres.ts';
import { openCommandPostgres } from '../../entry/command-postgres.ts';
import { diagnose } from '../../entry/commands/diagnose.ts';
import { parseConfig } from '../config.ts';
import { minPostgresVersion } from './requirements.ts';

/**
 * Finds the binaries of a PostgreSQL major version: in the folder named by a variable such as
 * LASTRO_TEST_POSTGRES_16 (conda-forge has every version), or else where Debian installs them.
 */
const programsOf = (major: number): string | undefined =>
  [process.env[`LASTRO_TEST_POSTGRES_${major}`], `/usr/lib/postgresql/${major}/bin`].find(
    (folder) => folder && existsSync(join(folder, 'initdb')),
  );

const [oldest, tooOld] = [programsOf(minPostgresVersion), programsOf(minPostgresVersion - 1)];

/** PostgreSQL refuses to run as root, so root starts it as nobody. */
const user = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};

const newFolder = async (): Promise<string> => {
  const folder = await mkdtemp('/tmp/lastro-server-');
  await chmod(folder, 0o777);
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  return folder;
};

const startCluster = async (programs: string, primaryPort?: number) => {
  const folder = await newFolder();
  const port = await freePort();
  const run = (program: string, ...args: string[]) =>
    promisify(execFile)(join(programs, program), ['-D', 'data', ...args], { cwd: folder, ...user });
  if (primaryPort)
    await run(
      'pg_basebackup',
      '-h',
      '127.0.0.1',
      '-p',
      String(primaryPort),
      '-U',
      'desk',
      '-R',
      '-c',
      'fast',
    );
  else await run('initdb', '-U', 'desk', '-A', 'trust', '-E', 'UTF8', '--no-locale', '--no-sync');
  await run('pg_ctl', 'start', '-l', 'log', '-o', `-p ${port} -k ${folder} -h 127.0.0.1 -F`);
  onTestFinished(() => run('pg_ctl', 'stop', '-m', 'immediate').catch(() => {}));
  return {
    port,
    url: `postgres://desk@127.0.0.1:${port}/postgres`,
    control: (...args: string[]) => run('pg_ctl', ...args),
  };
};

const start = async (DATABASE_URL: string) =>
  openCommandPostgres(
    parseConfig({ DATABASE_URL, LASTRO_HOME: await newFolder() }),
    new Writable({ write: (_, __, done) => done() }),
  );

const expectRefused = async (DATABASE_URL: string, reason: string): Promise<void> => {
  await expect(start(DATABASE_URL)).rejects.toThrow(reason);
  const findings = await diagnose(
    parseConfig({ DATABASE_URL, LASTRO_HOME: await newFolder(), LASTRO_PORT: '0' }),
  );
  expect(findings.find(({ name }) => name === 'database')).toMatchObject({
    status: 'fail',
    found: expect.stringContaining(reason),
  });
};

const deskOn = async (address: string) => {
  const { pool, url, close } = await start(address);
  const desk = await openDesk({ database: { pool, url, drop: close } });
  onTestFinished(desk.close);
  return desk;
};

const expectDecides = async (desk: Awaited<ReturnType<typeof deskOn>>): Promise<void> => {
  const orders = await Promise.all(Array.from({ length: 20 }, () => desk.decide(orderOf('joint'))));
  expect(orders.filter(({ status }) => status === 'completed')).toHaveLength(20);
};

it.skipIf(!tooOld)(
  "refuses the PostgreSQL version just below the oldest supported one (needs that version's binaries)",
  async () => {
    await expectRefused((await startCluster(tooOld)).url, `needs PostgreSQL ${minPostgresVersion} or later`);
  },
);

it.skipIf(!oldest)(
  "processes signature orders on the oldest supported PostgreSQL, before and after a failover (needs that version's binaries)",
  async () => {
    const primary = await startCluster(oldest);
    const standby = await startCluster(oldest, primary.port);
    const desk = await deskOn(
      `postgres://desk@127.0.0.1:${standby.port},127.0.0.1:${primary.port}/postgres?target_session_attrs=read-write`,
    );
    await expectDecides(desk);
    await primary.control('stop', '-m', 'fast');
    await standby.control('promote');
    await eventually('readiness', async () => (await fetch(`${desk.url}/readyz`)).ok || undefined);
    await expectDecides(desk);
    expect(
      (await desk.db.query('SELECT count(*)::int AS orders, inet_server_port() AS port FROM envelopes')).rows,
    ).toEqual([{ orders: 40, port: standby.port }]);
  },
);

describe.skipIf(pgbouncerMissing())(
  'Lastro works behind PgBouncer only in session pooling mode (needs pgbouncer)',
  () => {
    const startPooler = async (...settings: string[]): Promise<string> => {
      const database = await testDatabase();
      onTestFinished(database.drop);
      const { url, close } = await startPgbouncer(database.url, settings);
      onTestFinished(close);
      return url;
    };

    it.each([
      ['pool_mode = transaction'],
      ['pool_mode = transaction', 'server_round_robin = 1'],
      ['pool_mode = statement'],
    ])(
      'Lastro refuses to start behind a PgBouncer in transaction or statement pooling mode: %s %s',
      async (...settings) =>
        expectRefused(
          await startPooler(...settings.filter((line) => typeof line === 'string')),
          'pool_mode = session',
        ),
    );

    it('processes signature orders when PgBouncer is in session mode', async () =>
      expectDecides(await deskOn(await startPooler('pool_mode = session'))));
  },
);
