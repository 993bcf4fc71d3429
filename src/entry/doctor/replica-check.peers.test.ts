import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ownPostgres, ownPostgresMissing } from '../../../test/services/servers/own-postgres.ts';
import { openPool } from '../../platform/postgres/pool.ts';
import { checkReplica } from './replica-check.ts';

it("warns, with the desk's role, once a standby's replica stops streaming", async ({ skip }) => {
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

  await expect.poll(check).toEqual({ status: 'ok', found: 'server, the replica of a standby region' });
  expect(await check('first')).toMatchObject({ status: 'fail' });

  await primary.stop('immediate');
  await expect.poll(check).toMatchObject({ status: 'warn', found: expect.stringContaining('not streaming') });
});
