import assert from 'node:assert/strict';
import { join } from 'node:path';
import { startEmbeddedPostgres } from '../../../src/platform/postgres/embedded.ts';
import { queryOnce } from '../database.ts';
import { put, type Site, words } from '../driver.ts';
import type { Store } from './store.ts';

const queryBi = ({ env }: Site, sql: string) => queryOnce(env.BI_URL, sql);

const totalSql = 'SELECT sum(saldo)::text AS total FROM credito.banco_saldos';

/** A copy of the table of `loads` in the database of a BI tool. */
export const publications: Store = {
  since: '0.6.0',

  prepare: async (site, stack) => {
    const server = await startEmbeddedPostgres({ home: join(site.folder, 'bi'), durable: false });
    stack.defer(server.stop);

    const { host, pathname, username, password } = new URL(server.url);
    const auth = { type: 'basic', username, password: { env: 'BI_PASSWORD' } };
    put(site, 'connections.yml', { databases: { bi: { url: `postgres://${host}${pathname}`, auth } } });
    Object.assign(site.env, {
      LASTRO_CONNECTIONS: 'connections.yml',
      BI_URL: server.url,
      BI_PASSWORD: password,
    });
  },

  fill: async ({ site, text }) => {
    await queryBi(site, 'CREATE SCHEMA credito');
    await text(...words('publish set credito banco.saldos --to bi --area CRD01'));
  },

  read: async ({ site, text }) => {
    assert.match(await text('publish', 'list', '--json'), /banco\.saldos/);
    assert.deepEqual(await queryBi(site, totalSql), [{ total: '1490.50' }]);
  },

  write: async ({ site, text }) => {
    await text('publish', 'refresh', 'credito');
    assert.deepEqual(await queryBi(site, totalSql), [{ total: '1647.75' }]);
  },
};
