import { afterAll, beforeAll, expect, it } from 'vitest';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { transaction } from '../postgres/pool.ts';
import { storeMails } from './mail.ts';
import { pruneMail } from './mail-worker.ts';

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
