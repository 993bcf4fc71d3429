import { afterAll, beforeAll, expect, it } from 'vitest';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { acquireLease } from '../ledger/leases.ts';
import { silentLog } from '../log.ts';
import { transaction } from '../postgres/pool.ts';
import { type Mail, storeMails } from './mail.ts';
import { deliverMail, pruneMail } from './mail-worker.ts';

let database: TestDatabase;
beforeAll(async () => {
  database = await testDatabase();
});
afterAll(() => database.drop());

const store = (ids: string[], at: string) =>
  transaction(database.pool, (tx) =>
    storeMails(
      tx,
      ids.map((id) => ({ id, to: 'ana@bank.example', subject: 'Ordem', text: 'Olá, "Ana"\n' })),
      new Date(at),
    ),
  );

it('stores each e-mail once, and deletes it after 90 days', async () => {
  expect(await store(['a', 'a'], '2026-01-01T12:00Z')).toEqual([{ mailId: 'a' }]);
  expect(await store(['b', 'a'], '2026-01-03T12:00Z')).toEqual([{ mailId: 'b' }]);
  await pruneMail({ db: database.pool, clock: () => new Date('2026-04-02T12:00Z') });
  const { rows } = await database.pool.query('SELECT email_id, corpo FROM emails');
  expect(rows).toEqual([{ email_id: 'b', corpo: 'Olá, "Ana"\n' }]);
});

it('concurrent jobs send each e-mail once, and take over only an expired lease', async ({
  onTestFinished,
}) => {
  const db = database.pool;
  onTestFinished(async () => void (await db.query('DELETE FROM emails')));
  const ids = ['twice', 'twice', 'refused', 'abandoned', 'held'];
  await store(ids, '2026-01-01T12:00Z');
  await acquireLease(db, { name: 'message/abandoned', holder: 'killed', ttlMs: 0 });
  await acquireLease(db, { name: 'message/held', holder: 'running', ttlMs: 3_600_000 });

  const attempted: string[] = [];
  const send = async ({ id }: Mail): Promise<void> => {
    attempted.push(id);
    if (id === 'refused') throw new Error('451');
  };
  const deps = { db, send, log: silentLog(), clock: () => new Date() };
  await Promise.allSettled(ids.map((mailId) => deliverMail(deps, { mailId }, { attempt: 0 })));

  expect(attempted.sort()).toEqual(['abandoned', 'refused', 'twice']);
  const sent = await db.query('SELECT email_id AS id FROM emails WHERE enviado_em IS NOT NULL ORDER BY 1');
  expect(sent.rows).toEqual([{ id: 'abandoned' }, { id: 'twice' }]);
  expect((await db.query('SELECT holder FROM leases')).rows).toEqual([{ holder: 'running' }]);
});
