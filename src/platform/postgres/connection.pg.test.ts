import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type pg from 'pg';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { startTcpProxy, type TcpProxy } from '../../../test/services/servers/tcp-proxy.ts';
import { checkWritable, isDatabaseUnavailable } from './connection.ts';
import { openPool, transaction } from './pool.ts';

let database: TestDatabase;
const opened = new AsyncDisposableStack();

beforeAll(async () => {
  database = await testDatabase();
  opened.defer(database.drop);
});
afterAll(() => opened.disposeAsync());

const open = (options: Partial<Parameters<typeof openPool>[0]> = {}): pg.Pool => {
  const pool = openPool({ url: database.url, max: 2, ...options });
  opened.defer(() => pool.end());
  return pool;
};

const failureOf = (work: Promise<unknown>): Promise<unknown> =>
  work.then(
    () => expect.unreachable('expected a failure'),
    (error: unknown) => error,
  );

describe('connections to a lost server', () => {
  const proxied = async (): Promise<{ proxy: TcpProxy; pool: pg.Pool }> => {
    const proxy = await startTcpProxy(database.url);
    opened.defer(proxy.close);
    return { proxy, pool: open({ url: proxy.url, idleCheckMs: 500 }) };
  };

  it.concurrent('cuts a lost connection, reports the database as unavailable, and reconnects for the next statement', async () => {
    const { proxy, pool } = await proxied();
    const begun = performance.now();
    const waiting = failureOf(
      transaction(pool, async (tx) => {
        proxy.lose();
        proxy.comeBack();
        await tx.query('SELECT 1');
      }),
    );
    const error = await waiting;
    expect(isDatabaseUnavailable(error), String(error)).toBe(true);
    expect(performance.now() - begun).toBeLessThan(20_000);
    expect((await pool.query('SELECT 1 AS one')).rows).toEqual([{ one: 1 }]);
  });

  it.concurrent('does not crash on a connection error that has no listener yet', async () => {
    const client = await open().connect();
    expect(() => client.emit('error', new Error('terminating connection'))).not.toThrow();
    client.release(true);
  });

  it.concurrent('does not mistake a slow statement for a lost connection', async () => {
    const { rows } = await open({ idleCheckMs: 500 }).query('SELECT pg_sleep(1.5), 1 AS one');
    expect(rows).toMatchObject([{ one: 1 }]);
  });
});

it('sets TCP keepalive and the statement timeout on the server', async () => {
  const { rows } = await open({ statementSeconds: 60 }).query(
    "SELECT current_setting('tcp_keepalives_idle') AS idle, current_setting('statement_timeout') AS longest",
  );
  expect(rows).toEqual([{ idle: '30', longest: '1min' }]);
});

describe('a read-only database', () => {
  it('treats a read-only database as unavailable, also on open connections, until it accepts writes again', async () => {
    const pool = open({ max: 1 });
    await checkWritable(pool);
    const name = new URL(database.url).pathname.slice(1);
    // Simulates a connection to a replica after a failover: it responds, but rejects every write.
    await pool.query('SET default_transaction_read_only = on');
    expect(isDatabaseUnavailable(await failureOf(checkWritable(pool)))).toBe(true);
    const insert = () => transaction(pool, (tx) => tx.query('CREATE TABLE IF NOT EXISTS written (at int)'));
    expect(isDatabaseUnavailable(await failureOf(insert()))).toBe(true);
    await insert();
    await database.pool.query(`ALTER DATABASE ${name} SET default_transaction_read_only = on`);
    const late = open();
    expect(isDatabaseUnavailable(await failureOf(late.query('SELECT 1')))).toBe(true);
    await database.pool.query(`ALTER DATABASE ${name} RESET default_transaction_read_only`);
    expect((await late.query('SELECT 1 AS one')).rows).toEqual([{ one: 1 }]);
  });
});

describe('password rotation', () => {
  it('rereads the password for each new connection', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'lastro-password-'));
    opened.defer(() => rm(folder, { recursive: true }));
    const file = join(folder, 'password');
    const role = `rotated_${process.pid}`;
    await database.pool.query(`CREATE ROLE ${role} LOGIN PASSWORD 'first'`);
    opened.defer(async () => void (await database.pool.query(`DROP ROLE ${role}`)));
    const url = new URL(database.url);
    url.username = role;
    url.password = '';
    url.searchParams.set('passwordfrom', `file://${file}`);
    await writeFile(file, 'first\n');
    const pool = open({ url: url.href });
    const whoAmI = async (): Promise<unknown> =>
      transaction(pool, async (tx) => (await tx.query('SELECT current_user AS me')).rows);
    expect(await whoAmI()).toEqual([{ me: role }]);
    await database.pool.query(`ALTER ROLE ${role} PASSWORD 'second'`);
    // Two concurrent transactions need a second connection, which must use the current password.
    expect(isDatabaseUnavailable(await failureOf(Promise.all([whoAmI(), whoAmI()])))).toBe(true);
    await writeFile(file, 'second\n');
    expect(await Promise.all([whoAmI(), whoAmI()])).toEqual([[{ me: role }], [{ me: role }]]);
  });
});
