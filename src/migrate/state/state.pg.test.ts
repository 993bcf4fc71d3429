// @module-tag slow
// @module-tag extended
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { type CutoverFixture, withCutover } from '../../../test/services/builders/cutover.ts';
import { anotherDatabase, ids, source } from '../../../test/services/builders/cutover-accounts.ts';
import { register } from '../cli.ts';
import { readMigration } from '../view.ts';
import { withRecordLock } from './record.ts';

/** Returns a function that runs commands on the fixture's target from a second installation. */
const colleagueOf = async ({ env, plan, target }: CutoverFixture) => {
  const { pool } = await anotherDatabase();
  const own = { ...env, LASTRO_HOME: join(env.LASTRO_HOME ?? '', 'colleague'), MIGRATE_TARGET: target.url };
  return (command: string, ...options: string[]) =>
    runCommand(register, ['migrate', command, plan, ...options], { pool, env: own });
};

describe('a cutover', () => {
  it('a cutover to a second target is refused until the applications have moved from the first target back to the source', () =>
    withCutover(source, async ({ migrate, plan, cutover, hooks }) => {
      await cutover();
      const production = await anotherDatabase();
      await expect(cutover('--target', production.url)).rejects.toThrow(
        "switched over to Lastro's own database",
      );
      expect(await hooks()).toEqual([]);
      await expect(migrate('rollback', plan, '--returned', '--target', production.url)).rejects.toThrow(
        'no record',
      );
      await migrate('rollback', plan, '--returned');
      await cutover('--target', production.url);
      expect(await ids(production)).toEqual([1, 2]);
    }));

  it('a second Lastro installation can run a migration on the same target database before the cutover, but is refused after it', () =>
    withCutover(source, async (fixture) => {
      const { target, cutover } = fixture;
      const colleague = await colleagueOf(fixture);
      await withRecordLock(target.pool, 'p', () =>
        expect(colleague('run')).rejects.toThrow('Another command is working'),
      );
      await colleague('run');
      await cutover();
      await target.pool.query("INSERT INTO p.conta VALUES (3, 'Novo')");
      for (const command of ['run', 'run', 'run', 'adopt', 'validate', 'rollback'])
        await expect(colleague(command)).rejects.toThrow('was switched over');
      await expect(colleague('rollback', '--returned')).rejects.toThrow('Use the installation that ran');
      expect(await ids(target)).toEqual([1, 2, 3]);
    }));

  it('a cutover made by version 0.3 can be rolled back by the installation that ran it, and is refused to any other', () =>
    withCutover(source, async (fixture) => {
      const { target, migrate, plan, cutover } = fixture;
      await cutover();
      await target.pool.query(`
        DROP TABLE lastro_migrate.records, lastro_migrate.objects;
        CREATE TABLE lastro_migrate.owned AS SELECT 'p' AS migration, ARRAY['p.conta', 'p.outra'] AS relations;
        UPDATE lastro_migrate.migrations SET token = 3;
        UPDATE migrations SET phase = NULL, target_id = NULL, pairing = NULL;
        INSERT INTO p.conta VALUES (3, 'Novo')`);
      const colleague = await colleagueOf(fixture);
      for (const command of ['run', 'rollback'])
        await expect(colleague(command)).rejects.toThrow('An earlier release');
      await migrate('rollback', plan, '--out', join(plan, 'back.sql'));
      expect(await readFile(join(plan, 'back.sql'), 'utf8')).toContain("VALUES (3, N'Novo')");
      await expect(colleague('run')).rejects.toThrow('was switched over');
    }));
});

describe('a rollback', () => {
  it('a rollback keeps a schema that already existed or that contains other objects', () =>
    withCutover(source, async ({ migrate, plan, target }) => {
      const other = await anotherDatabase();
      await other.pool.query('DROP SCHEMA public CASCADE; CREATE SCHEMA public');
      await migrate('plan', '--into', `${plan}-public`, '--name', 'public', '--collation', 'all');
      for (const command of ['run', 'validate', 'rollback', 'run', 'rollback'])
        await migrate(command, `${plan}-public`, '--target', other.url);
      expect((await other.pool.query("SELECT 'public'::regnamespace, to_regclass('conta')")).rows).toEqual([
        { regnamespace: 'public', to_regclass: null },
      ]);
      await target.pool.query("CREATE TYPE p.cor AS ENUM ('azul')");
      expect(await migrate('rollback', plan)).toEqual({ removed: ['p.conta', 'p.outra'] });
      await target.pool.query("SELECT 'azul'::p.cor");
    }));

  it('a rollback identifies its tables by OID or by the marker in their comment, and drops nothing if one was replaced', () =>
    withCutover(source, async ({ migrate, plan, target }) => {
      await target.pool.query(
        'ALTER TABLE p.conta RENAME TO copia; CREATE TABLE p.conta (LIKE p.copia INCLUDING ALL)',
      );
      for (const command of ['rollback', 'run'])
        await expect(migrate(command, plan)).rejects.toThrow('p.conta was renamed to p.copia');
      await target.pool.query('DROP TABLE p.copia');
      await expect(migrate('rollback', plan)).rejects.toThrow('p.conta is not the table that it created');
      expect([await ids(target), await ids(target, 'p.outra')]).toEqual([[], []]);
      await migrate('adopt', plan);
      // One table loses the ownership marker in its comment, and the other objects lose their OIDs, as in a
      // restore.
      await target.pool.query(`COMMENT ON TABLE p.outra IS 'minha';
        UPDATE lastro_migrate.objects SET oid = 1 WHERE identity <> 'p.outra'`);
      expect(await migrate('rollback', plan)).toEqual({ removed: ['p.conta', 'p.outra'] });
    }));

  it("a rollback keeps a user's view that has the name of a view in the plan", () =>
    withCutover(source, async ({ migrate, plan, target }) => {
      await writeFile(join(plan, 'ddl/50-ids.sql'), 'CREATE VIEW ids AS SELECT id FROM conta');
      await migrate('run', plan);
      await target.pool.query('CREATE VIEW public.relatorio AS TABLE p.ids');
      await expect(migrate('rollback', plan)).rejects.toThrow('view relatorio');
      await target.pool.query('DROP VIEW p.ids CASCADE; CREATE VIEW p.ids AS TABLE p.conta');
      await expect(migrate('rollback', plan)).rejects.toThrow('p.ids is not the view that it created');
    }));

  it("a rollback is refused for the wrong target database or another plan of the same name, and the migration's recorded state is unchanged", () =>
    withCutover(source, async ({ migrate, plan, target }) => {
      const before = await readMigration(target.pool, 'p');
      const wrong = ['--target', (await anotherDatabase()).url];
      await expect(migrate('validate', plan, ...wrong)).rejects.toThrow('has no current copy');
      await expect(migrate('rollback', plan, ...wrong)).rejects.toThrow(
        "It was copied to Lastro's own database",
      );
      await migrate('plan', '--into', `${plan}-2`, '--name', 'p', '--include', 'dbo.Outra');
      for (const command of ['run', 'rollback'])
        await expect(migrate(command, `${plan}-2`)).rejects.toThrow(
          `another plan, ${plan}, with the tables dbo.Conta`,
        );
      expect(await readMigration(target.pool, 'p')).toEqual(before);
      await migrate('run', plan);
    }));
});
