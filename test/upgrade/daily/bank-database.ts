import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import pg from 'pg';
import { startEmbeddedPostgres } from '../../../src/platform/postgres/embedded.ts';
import { put, type Site } from '../driver.ts';

/**
 * Starts a PostgreSQL server that stands in for a bank's database. `connect` configures a Lastro installation to read
 * from it through `ERP_URL`, and to write to it through the connection `bi`.
 */
export const openBankDatabase = async (folder: string, stack: AsyncDisposableStack) => {
  const home = join(folder, 'bank-database');
  mkdirSync(home, { recursive: true });
  const server = await startEmbeddedPostgres({ home, durable: false });
  stack.defer(() => server.stop());

  const database = new pg.Pool({ connectionString: server.url });
  stack.defer(() => database.end());
  await database.query('CREATE SCHEMA credito');

  const connect = (site: Site): void => {
    const { host, pathname, search, username, password } = new URL(server.url);
    const auth = { type: 'basic', username, password: { env: 'BI_PASSWORD' } };
    put(site, 'connections.yml', {
      databases: { bi: { url: `postgres://${host}${pathname}${search}`, auth } },
    });
    Object.assign(site.env, {
      ERP_URL: server.url,
      LASTRO_CONNECTIONS: 'connections.yml',
      BI_PASSWORD: decodeURIComponent(password),
    });
  };
  return { database, connect };
};
