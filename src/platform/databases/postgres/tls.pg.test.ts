// @module-tag slow
import pg from 'pg';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Certificates, makeCertificates } from '../../../../test/services/builders/certificates.ts';
import {
  type LogicalPostgres,
  startLogicalPostgres,
} from '../../../../test/services/servers/logical-postgres.ts';
import { clientOptions } from '../../postgres/connection.ts';
import { openPool } from '../../postgres/pool.ts';
import { withReplication } from '../../postgres/replication-protocol.ts';
import { tlsPlan } from '../../postgres/tls.ts';
import { withChosenTls } from '../../postgres/tls-client.ts';
import { withPostgres } from './connection.ts';

let server: LogicalPostgres;
let certificates: Certificates;
beforeAll(async () => {
  [server, certificates] = await Promise.all([startLogicalPostgres(), makeCertificates()]);
});
afterAll(() => Promise.all([server.close(), certificates.remove()]));

const isEncrypted = async (db: pg.Pool | pg.ClientBase): Promise<boolean> =>
  (await db.query('SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()')).rows[0].ssl;

/** Returns whether the connection is encrypted, or else its error. A source and a pool must agree on that. */
const connect = async (parts: Partial<URL>): Promise<boolean | string> => {
  const url = Object.assign(new URL(server.url), parts).href;
  const pool = openPool({ url });
  const pooled = await isEncrypted(pool).catch((error: Error) => error.message);
  await pool.end();

  expect(await withPostgres(url, isEncrypted).catch((error: Error) => error.message)).toBe(pooled);
  return pooled;
};

/** The server writes the file itself, because it accepts only a key that it owns. */
const writeServerFile = (name: string, content: string) =>
  server.run(`COPY (SELECT string_to_table('${content}', E'\\n')) TO PROGRAM 'umask 077; cat > ${name}'`);

it('a source or pool prefers TLS, verifies the server whenever sslmode asks for TLS, and names the cure of each error', async () => {
  expect(await connect({})).toBe(false);
  expect(await connect({ search: 'sslmode=prefer' })).toContain('set sslmode=disable');

  await writeServerFile('server.crt', certificates.server.cert);
  await writeServerFile('server.key', certificates.server.key);
  await writeServerFile(
    'pg_hba.conf',
    'hostssl all plain all reject\nhost all plain all trust\nhostssl all all all scram-sha-256\nhostssl replication all all trust',
  );
  for (const sql of ['CREATE USER plain', 'ALTER SYSTEM SET ssl = on', 'SELECT pg_reload_conf()'])
    await server.run(sql);

  await expect.poll(() => connect({}), { timeout: 20_000 }).toBe(true);
  expect(await connect({ username: 'plain' })).toBe(false);
  expect(await connect({ password: 'wrong' })).toContain('password authentication failed');
  expect(await connect({ search: 'sslmode=disable' })).toContain('leave sslmode out');
  expect(await connect({ search: 'sslmode=require' })).toContain('add sslrootcert=FILE');
  expect(await connect({ search: 'sslmode=no-verify' })).toBe(true);
  expect(await connect({ search: `sslmode=verify-full&sslrootcert=${certificates.client.ca}` })).toBe(true);
  expect(await connect({ search: `fallback_hosts=${new URL(server.url).host}` })).toBe(true);

  const replication = { name: 'test', onError: () => {} };
  expect(
    await withReplication(server.url, replication, (client) => client.query('IDENTIFY_SYSTEM')),
  ).toMatchObject({ rows: [{}] });

  const listener = new pg.Client(await withChosenTls(clientOptions(server.url)));
  await listener.connect();
  expect(await isEncrypted(listener).finally(() => listener.end())).toBe(true);
});

it("the settings for an RDS host have Amazon's authorities, unless the URL names its own", async () => {
  const planFor = (search: string, env = {}) => {
    const url = `postgres://reader@erp.example.rds.amazonaws.com/erp?${search}`;
    return tlsPlan(clientOptions(url), env);
  };
  const { ca } = (await import('aws-ssl-profiles')).default;
  const bundled = { ssl: { ca: expect.arrayContaining(ca) }, mayFallBack: false };

  expect(await planFor('sslmode=verify-full')).toEqual(bundled);
  expect(await planFor('', { PGSSLMODE: 'require' })).toEqual(bundled);
  expect((await planFor(`sslrootcert=${certificates.client.ca}`)).ssl).toEqual({
    ca: certificates.server.ca,
  });
});
