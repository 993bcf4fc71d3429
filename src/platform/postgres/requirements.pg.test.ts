// @module-tag slow
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Writable } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import { openDesk, orderOf } from '../../../test/services/builders/desk.ts';
import { freePort } from '../../../test/services/runner/free-port.ts';
import { testDatabase } from '../../../test/services/servers/postgres.ts';
import { openCommandPostgres } from '../../entry/command-postgres.ts';
import { parseConfig } from '../config.ts';
import { openJobs } from '../jobs/open-jobs.ts';
import { silentLog } from '../log.ts';
import { openPool } from './pool.ts';

it('processes signature orders in a database whose default settings an operator changed', async () => {
  const database = await testDatabase();
  const name = new URL(database.url).pathname.slice(1);
  for (const setting of [
    "DateStyle = 'SQL, DMY'",
    "IntervalStyle = 'iso_8601'",
    "TimeZone = 'Asia/Tokyo'",
    "bytea_output = 'escape'",
    "client_encoding = 'LATIN1'",
    'standard_conforming_strings = off',
    "default_transaction_isolation = 'serializable'",
  ])
    await database.pool.query(`ALTER DATABASE ${name} SET ${setting}`);
  const desk = await openDesk({ database });
  onTestFinished(desk.close);
  const orders = await Promise.all(Array.from({ length: 20 }, () => desk.decide(orderOf('joint'))));
  expect(orders.filter(({ status }) => status === 'completed')).toHaveLength(20);
});

it('lists the SQL that an administrator must run for a role that owns only its schema, and installs Lastro once it has run', async () => {
  const server = await testDatabase();
  const name = `plain_${crypto.randomUUID().slice(0, 8)}`;
  await server.pool.query(`CREATE ROLE ${name} LOGIN PASSWORD 'x'`);
  await server.pool.query(`CREATE DATABASE ${name}`);
  const url = Object.assign(new URL(server.url), { pathname: name });
  const admin = openPool({ url: url.href });
  onTestFinished(async () => {
    await admin.end();
    await server.pool.query(`DROP DATABASE ${name} WITH (FORCE)`);
    await server.drop();
  });
  await admin.query(`CREATE SCHEMA AUTHORIZATION ${name}`);
  const DATABASE_URL = Object.assign(url, { username: name, password: 'x' }).href;
  const start = () =>
    openCommandPostgres(
      parseConfig({ DATABASE_URL, LASTRO_HOME: join(tmpdir(), name) }),
      new Writable({ write: (_, __, done) => done() }),
    );
  const statements = /in this database: (.*;)/.exec(await start().catch(String))?.[1];
  expect(statements).toBe(`CREATE EXTENSION btree_gist; CREATE SCHEMA pgboss AUTHORIZATION ${name};`);
  await admin.query(statements);
  await (await start()).close();
  await (await openJobs({ url: DATABASE_URL, queues: [], works: false, log: silentLog() })).close();
});

it('accepts a URL with several hosts, and skips one that is down', async () => {
  const database = await testDatabase();
  onTestFinished(database.drop);
  const { host } = new URL(database.url);
  const down = `127.0.0.1:${await freePort()}`;
  const ask = async (hosts: string) => {
    const address = Object.assign(new URL(database.url), { search: 'target_session_attrs=read-write' }).href;
    const pool = openPool({ url: parseConfig({ DATABASE_URL: address.replace(host, hosts) }).DATABASE_URL });
    return pool.query('SELECT 1').finally(() => pool.end());
  };
  expect((await ask(`${down},${host}`)).rowCount).toBe(1);
  await expect(ask(`${down},${down}`)).rejects.toThrow(/no host accepts writes: .*ECONNREFUSED/);
});
