import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ownPostgres, ownPostgresMissing } from '../../../test/services/servers/own-postgres.ts';
import { openPool } from '../../platform/postgres/pool.ts';
import { checkReplica } from './replica-check.ts';

it("warns, with the desk's role, once a standby's replica lags or stops streaming", async ({ skip }) => {
  skip(ownPostgresMissing !== undefined, ownPostgresMissing);
  const folder = await mkdtemp(join(tmpdir(), 'lastro-replica-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  await chmod(folder, 0o755);

  await using primary = await ownPostgres(join(folder, 'a'));
  await primary.init();
  await primary.start();
  await primary.createRoles();
  await primary.query(`CREATE TABLE active_region AS SELECT 'first' AS region`);
  await primary.query('GRANT SELECT ON active_region TO lastro_desk');

  await using replica = await ownPostgres(join(folder, 'b'));
  await replica.follow(primary.ownerUrl);
  const db = openPool({ url: replica.deskUrl, acceptsReplica: true });
  onTestFinished(() => db.end());
  const check = (region = 'second') => checkReplica(db, region, 'server');

  await expect.poll(check).toEqual({ status: 'ok', found: expect.stringContaining('lag unknown') });

  await primary.query(`CREATE SCHEMA later AUTHORIZATION lastro_desk`);
  await primary.query(`CREATE FUNCTION later.now() RETURNS timestamptz RETURN now() + interval '200 s'`);
  await expect.poll(check).toEqual({ status: 'ok', found: expect.stringMatching(/up to \d+ s behind/) });

  // The receiver is still connected 200 seconds later, but no commit has arrived.
  const setUp = 'SET search_path = public, later, pg_catalog';
  const later = openPool({ url: replica.deskUrl, acceptsReplica: true, setUp });
  onTestFinished(() => later.end());
  await expect
    .poll(() => checkReplica(later, 'second', 'server'))
    .toMatchObject({ status: 'warn', found: expect.stringMatching(/region; up to 2\d\d s behind/) });

  expect(await check('first')).toMatchObject({ status: 'fail' });

  await primary.stop('immediate');
  await expect.poll(check).toMatchObject({ status: 'warn', found: expect.stringContaining('not streaming') });
});
