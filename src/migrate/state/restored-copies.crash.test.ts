import pg from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { type CutoverFixture, withCutover } from '../../../test/services/builders/cutover.ts';
import { withMigration } from '../../../test/services/builders/sqlserver.ts';
import { readMigration } from '../view.ts';

const source = 'CREATE TABLE dbo.Conta (Id int PRIMARY KEY); INSERT INTO dbo.Conta VALUES (1)';

/** The address of a new database, which is empty or a copy of `original`. */
const database = async ({ target }: CutoverFixture, suffix: string, original?: string): Promise<string> => {
  const url = `${target.url}_${suffix}`;
  const nameOf = (address: string): string => new URL(address).pathname.slice(1);
  await target.pool.query(
    `CREATE DATABASE ${nameOf(url)} TEMPLATE ${original ? nameOf(original) : 'template0'}`,
  );
  onTestFinished(() => execute(new URL('/postgres', url).href, `DROP DATABASE ${nameOf(url)} WITH (FORCE)`));
  return url;
};

const execute = async (connectionString: string, sql: string): Promise<void> => {
  const client = new pg.Client({ connectionString });
  await client.connect();
  await client.query(sql).finally(() => client.end());
};

it('cutover and rollback do not mistake a copy of the live target or of the source for the original', () =>
  withCutover(source, async (fixture) => {
    const { target, migrate, plan, cutover, hooks } = fixture;
    const rollback = (url: string, ...options: string[]) =>
      migrate('rollback', plan, '--target', url, ...options);
    const live = await database(fixture, 'live');
    await cutover('--target', live);
    await rollback(live, '--returned');
    const earlier = await database(fixture, 'earlier', live);
    await cutover('--target', live);
    const later = await database(fixture, 'later', live);
    await execute(live, 'INSERT INTO p.conta VALUES (2)');

    for (const copy of [earlier, later]) {
      await expect(cutover('--target', copy)).rejects.toThrow(/switched over to \S+_live/);
      expect(await hooks()).toEqual([]);
      await expect(rollback(copy, '--returned')).rejects.toThrow(/switched over to \S+_live/);
      expect(await rollback(copy)).toEqual({ removed: ['p.conta'] });
    }
    await withMigration(`${source}, (2)`, ({ server }) =>
      expect(rollback(live, '--returned', '--source', server.url)).rejects.toThrow('Pass that source'),
    );
    expect(await readMigration(target.pool, 'p')).toMatchObject({ phase: 'switched' });
    expect(JSON.stringify(await rollback(live))).toContain('INSERT INTO [dbo].[Conta]');

    // Simulates abandoning a production target that was lost: the rollback, which records that the
    // applications use the source again, runs against a copy of that target.
    await rollback(later, '--returned', '--discard-changes');
    expect(await readMigration(target.pool, 'p')).toMatchObject({ phase: 'returned' });
  }));
