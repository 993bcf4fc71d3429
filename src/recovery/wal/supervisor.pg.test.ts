import { expect, it, onTestFinished } from 'vitest';
import { eventually } from '../../../test/services/builders/desk.ts';
import { testDatabase } from '../../../test/services/servers/postgres.ts';
import { isWalCopied } from '../../platform/postgres/wal-copy.ts';
import { superviseWal } from './supervisor.ts';

it('the supervisor does not query the WAL position if there is no WAL receiver, because Aurora rejects that call', async () => {
  const { pool, url, drop } = await testDatabase();
  onTestFinished(drop);
  // Count the calls with sequences, which advance even if the statement fails.
  await pool.query(`
    CREATE SEQUENCE wal_calls; CREATE SEQUENCE polls;
    CREATE FUNCTION public.pg_current_wal_flush_lsn() RETURNS pg_lsn LANGUAGE plpgsql AS $$
      BEGIN PERFORM nextval('wal_calls'); RAISE 'wal_level must be set to ''logical''' USING ERRCODE = '55000'; END $$;
    CREATE FUNCTION public.pg_try_advisory_lock(bigint) RETURNS boolean LANGUAGE sql AS $$ SELECT nextval('polls') < 0 $$`);
  const aurora = `${url}?options=-c%20search_path%3Dpublic,pg_catalog`;
  const supervisor = superviseWal({ url: aurora, timeoutSeconds: 5, isService: true, notice: () => {} });
  const wasCalled = async (sequence: string): Promise<boolean> =>
    (await pool.query(`SELECT is_called FROM ${sequence}`)).rows[0].is_called;
  await eventually('a poll', async () => (await wasCalled('polls')) || undefined);
  await supervisor.close();
  const client = await pool.connect();
  onTestFinished(() => client.release(true));
  await client.query('SET search_path = public, pg_catalog');
  expect(await isWalCopied(client)).toBe(true);
  expect(await wasCalled('wal_calls')).toBe(false);
});
