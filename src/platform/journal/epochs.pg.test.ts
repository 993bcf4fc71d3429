import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type pg from 'pg';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { transactionsOver } from '../../../test/services/builders/visibility.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { copyTemplateCluster } from '../../../test/services/servers/template-cluster.ts';
import { postMessage, readMessages } from '../messaging/outbox.ts';
import { startEmbeddedPostgres } from '../postgres/embedded.ts';
import { migrate } from '../postgres/migrations.ts';
import { openPool, transaction } from '../postgres/pool.ts';
import { ensureEpoch } from './epochs.ts';

let old: TestDatabase;
let moved: pg.Pool;
const opened = new AsyncDisposableStack();

beforeAll(async () => {
  old = await testDatabase();
  opened.defer(old.drop);
  const home = await mkdtemp(join(tmpdir(), 'lastro-moved-'));
  opened.defer(() => rm(home, { recursive: true, force: true }));
  await copyTemplateCluster(home);
  const server = await startEmbeddedPostgres({ home, durable: false });
  opened.defer(server.stop);
  moved = openPool({ url: server.url });
  opened.defer(() => moved.end());
  await migrate(moved);
});
afterAll(() => opened.disposeAsync());

const post = (pool: pg.Pool, id: string) =>
  transaction(pool, (tx) =>
    postMessage({ jobs: { enqueue: async () => {} } }, tx, {
      id,
      type: 'test',
      orderKey: 'ord_1',
      areaId: 'CRD01',
      callbackUrl: null,
      body: JSON.stringify({ id }),
      at: new Date(),
    }),
  );

const read = async (pool: pg.Pool, after?: string, limit = 100) => {
  await transactionsOver(pool);
  const page = await readMessages(pool, { areas: null, after, limit });
  return { ids: page.messages.map((message) => (message as { id: string }).id), next: page.next };
};

/** Copies a table's rows with all their column values, as `pg_dump` and replication do. */
const copyTable = async (table: string): Promise<void> => {
  const { rows } = await old.pool.query<{ all: string }>(`SELECT json_agg(t)::text AS all FROM ${table} t`);
  await moved.query(`TRUNCATE ${table} CASCADE`);
  await moved.query(
    `INSERT INTO ${table} OVERRIDING SYSTEM VALUE SELECT * FROM json_populate_recordset(NULL::${table}, $1::json)`,
    [rows[0]?.all],
  );
};

describe('a database that is copied to another server', () => {
  it('starts a new transaction-id epoch on the new server, and an outbox cursor continues across both epochs', async () => {
    // Advance the old server's transaction id beyond the new server's.
    for (let count = 0; count < 40; count++) await old.pool.query('SELECT pg_current_xact_id()');
    expect(await ensureEpoch(old.pool)).toBeUndefined();
    for (const id of ['m1', 'm2', 'm3']) await post(old.pool, id);
    const seen = await read(old.pool, undefined, 2);
    expect(seen.ids).toEqual(['m1', 'm2']);

    for (const table of ['mensagens', 'epocas']) await copyTable(table);
    expect(await ensureEpoch(moved)).toBe(2);
    expect(await ensureEpoch(moved)).toBeUndefined();
    await post(moved, 'm4');
    const rest = await read(moved, seen.next);
    expect(rest.ids).toEqual(['m3', 'm4']);
    expect((await read(moved)).ids).toEqual(['m1', 'm2', 'm3', 'm4']);
    await post(moved, 'm5');
    expect((await read(moved, rest.next)).ids).toEqual(['m5']);
    const { rows } = await moved.query<{ sequencia: string }>(
      'SELECT sequencia FROM mensagens ORDER BY transacao, sequencia',
    );
    expect(rows.map(({ sequencia }) => Number(sequencia))).toEqual([1, 2, 3, 4, 5]);
  });

  it('starts a new transaction-id epoch if rows copied from another server have future transaction ids', async () => {
    await moved.query('UPDATE mensagens SET transacao = (5::bigint << 48) + 7 WHERE mensagem_id = $1', [
      'm5',
    ]);
    expect(await ensureEpoch(moved)).toBe(6);
    await post(moved, 'm6');
    expect((await read(moved)).ids.at(-1)).toBe('m6');
  });

  it('starts only one new transaction-id epoch when several processes start at once', async () => {
    await moved.query("UPDATE epocas SET servidor = 'another/1'");
    const found = await Promise.all([ensureEpoch(moved), ensureEpoch(moved), ensureEpoch(moved)]);
    expect(found.toSorted()).toEqual([7, undefined, undefined]);
  });
});

it("starts on a server that refuses the control functions with Aurora's error", async () => {
  await old.pool.query(`CREATE SCHEMA aurora;
    CREATE FUNCTION aurora.pg_control_recovery(OUT min_recovery_end_timeline integer) LANGUAGE plpgsql
      AS $$ BEGIN RAISE SQLSTATE '55000'; END $$`);
  const aurora = openPool({ url: old.url, setUp: 'SET search_path = public, aurora, pg_catalog' });

  expect(await ensureEpoch(aurora).finally(() => aurora.end())).toBeUndefined();
});
