import { expect, it, onTestFinished } from 'vitest';
import { testDatabase } from '../../../test/services/servers/postgres.ts';
import { migrate, readMigrations } from '../../platform/postgres/migrations.ts';
import { readStaleness, staleModels } from './staleness.ts';

it('the upgrade marks for one rebuild the models that release 0.9.0 or earlier built, and no others', async () => {
  const { pool, drop } = await testDatabase();
  onTestFinished(drop);
  await pool.query('DROP SCHEMA public CASCADE; CREATE SCHEMA public');
  await migrate(pool, (await readMigrations()).slice(0, 132));
  await pool.query(`INSERT INTO sql_models (table_name, reads, hash, built_at, needs_review, reviewed_build) VALUES
    ('by.v0_8', '{}', 'h', now(), true, NULL),
    ('by.v0_9', '{}', 'h', now(), false, NULL),
    ('by.v0_11', '{}', 'h', now(), false, now()),
    ('never.built', '{}', NULL, NULL, true, NULL)`);

  await migrate(pool);

  expect([...(await staleModels(pool)).keys()].sort()).toEqual(['by.v0_8', 'by.v0_9']);
  expect(await readStaleness(pool, { table: 'by.v0_11', hash: 'h' })).toBeUndefined();
  expect(await readStaleness(pool, { table: 'by.v0_9', hash: 'h' })).toMatchObject({
    groups: null,
    correction: expect.stringContaining('wrong rows'),
  });
});
