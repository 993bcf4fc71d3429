// @module-tag slow
// @module-tag extended
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { openCrashFixture, runAndDie } from '../../../test/crash/migration.ts';
import { withCutover } from '../../../test/services/builders/cutover.ts';
import { type StandInFixture, withMigration } from '../../../test/services/builders/sqlserver.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { readPlanFiles } from '../plan/plan-folder.ts';
import { readMigration } from '../view.ts';
import { rollBack } from './rollback.ts';
import type { WriteBack } from './write-back.ts';

const source = `
CREATE SEQUENCE dbo.Numero START WITH 10;
CREATE TABLE dbo.Conta (Id int PRIMARY KEY, Nome varchar(9) NULL);
CREATE TABLE dbo.Vazia (Id int PRIMARY KEY, Conta int NULL REFERENCES dbo.Conta);
INSERT INTO dbo.Conta VALUES (1, 'Ana');
GO
CREATE VIEW dbo.vConta AS SELECT Id FROM dbo.Conta`;

const withPlan = (work: (fixture: StandInFixture) => Promise<void>): Promise<void> =>
  withMigration(source, async (fixture) => {
    await fixture.migrate('plan', '--into', fixture.plan, '--name', 'p');
    await work(fixture);
  });

/** Creates and fills the plan's tables as another tool would. */
const loadByHand = async (plan: string, { pool }: TestDatabase): Promise<void> => {
  for (const { sql } of (await readPlanFiles(plan)).before) await pool.query(sql);
  await pool.query("INSERT INTO p.conta VALUES (1, 'Ana')");
};

const exists = async ({ pool }: TestDatabase, relation: string): Promise<boolean> =>
  (await pool.query('SELECT WHERE to_regclass($1) IS NOT NULL', [relation])).rowCount === 1;

describe('tables that the migration did not create', () => {
  it('a rollback refuses to drop tables that another tool created, until `migrate adopt` makes them part of the migration', () =>
    withPlan(async ({ migrate, plan, target }) => {
      await loadByHand(plan, target);
      await expect(migrate('rollback', plan)).rejects.toThrow(/did not create or adopt p.conta, p.vazia/);
      expect(await readMigration(target.pool, 'p')).toBeUndefined();
      await expect(migrate('run', plan)).rejects.toThrow('already exists');
      await expect(migrate('rollback', plan)).rejects.toThrow('did not create or adopt');
      await migrate('adopt', plan);
      await migrate('rollback', plan);
      expect(await exists(target, 'p.conta')).toBe(false);
    }));

  it('copies into an existing table only if it is empty', () =>
    withPlan(async ({ migrate, plan, target }) => {
      await loadByHand(plan, target);
      await expect(migrate('run', plan)).rejects.toThrow('p.conta already exists, with rows');
      await target.pool.query('TRUNCATE p.conta');
      for (const command of ['run', 'run']) await migrate(command, plan);
    }));

  it('a rollback refuses to drop tables that another tool created, even if this migration had earlier created and removed the same tables', () =>
    withPlan(async ({ migrate, plan, target }) => {
      await expect(migrate('adopt', plan)).rejects.toThrow('The target has no table p.conta, p.vazia');
      await migrate('run', plan);
      await migrate('rollback', plan);
      await loadByHand(plan, target);
      await expect(migrate('rollback', plan)).rejects.toThrow('did not create or adopt');
    }));

  it('keeps a table that the migration did not create, even if it was added to the plan after the copy', () =>
    withPlan(async ({ migrate, plan, target, review }) => {
      await migrate('run', plan);
      await target.pool.query('CREATE TABLE p.outra (id int)');
      await review(({ tables }) =>
        tables.push(...tables.slice(0, 1).map((each) => ({ ...each, source: 'dbo.O', target: 'p.outra' }))),
      );
      await expect(migrate('rollback', plan)).rejects.toThrow('did not create or adopt p.outra.');
    }));

  it(
    "a rollback pointed at the wrong target database is refused, and leaves the migration's recorded state unchanged",
    { tags: ['long'] },
    () =>
      withCutover(source, async ({ migrate, plan, target, cutover }) => {
        const other = await testDatabase();
        try {
          const before = await readMigration(target.pool, 'p');
          const rollback = (): Promise<unknown> => migrate('rollback', plan, '--target', other.url);
          await expect(rollback()).rejects.toThrow("It was copied to Lastro's own database");
          await loadByHand(plan, other);
          await expect(rollback()).rejects.toThrow('has no record of the migration p');
          expect(await readMigration(target.pool, 'p')).toEqual(before);
          expect(await exists(other, 'lastro_migrate.migrations')).toBe(false);
          await cutover();
          await expect(migrate('run', plan, '--target', other.url)).rejects.toThrow('was switched over');
          await expect(rollback()).rejects.toThrow("It was copied to Lastro's own database");
        } finally {
          await other.drop();
        }
      }),
  );
});

describe('rollback of the copy', () => {
  it.each(['this release', 'version 0.2'])(
    'a rollback drops the tables and views that %s of Lastro copied to the target, and a second rollback removes nothing',
    (release) =>
      withPlan(async ({ migrate, plan, target }) => {
        await mkdir(join(plan, 'transform'), { recursive: true });
        await writeFile(join(plan, 'transform/10-ids.sql'), 'CREATE OR REPLACE VIEW ids AS TABLE vconta');
        const ddl = join(plan, 'ddl/10-tables.sql');
        if (release === 'version 0.2')
          await writeFile(ddl, (await readFile(ddl, 'utf8')).replace('IF NOT EXISTS ', ''));
        await migrate('run', plan);
        if (release === 'version 0.2')
          await target.pool.query(
            'DROP TABLE lastro_migrate.records, lastro_migrate.objects; UPDATE lastro_migrate.migrations SET token = 1; UPDATE migrations SET phase = NULL, target_id = NULL, pairing = NULL',
          );
        expect(await migrate('rollback', plan)).toEqual({ removed: ['p.conta', 'p.vazia'] });
        expect(await migrate('rollback', plan)).toEqual({ removed: [] });
        expect((await target.pool.query("SELECT FROM pg_namespace WHERE nspname = 'p'")).rowCount).toBe(0);
      }),
  );

  it(
    "after a target table is dropped by hand, a rollback and a new run recreate it, even if the plan's DDL also creates helper objects",
    { tags: ['long'] },
    () =>
      withPlan(async ({ migrate, plan, target }) => {
        await writeFile(
          join(plan, 'ddl/15-helpers.sql'),
          'CREATE FUNCTION dobro(int) RETURNS int RETURN $1 * 2; CREATE TABLE apoio (n int DEFAULT dobro(1))',
        );
        await migrate('run', plan);
        await target.pool.query('DROP TABLE p.vazia');
        for (const command of ['run', 'validate'])
          await expect(migrate(command, plan)).rejects.toThrow('The target has no table p.vazia');
        for (const command of ['rollback', 'run']) await migrate(command, plan);
        expect(await exists(target, 'p.vazia')).toBe(true);
      }),
  );

  it('a rollback removes the copied tables after a migration run was killed', async () => {
    const fixture = await openCrashFixture({ rows: 30 });
    try {
      expect(await runAndDie(fixture, 1)).toBe(true);
      await rollBack(fixture.deps, fixture.request);
      expect(await exists(fixture.target, 'vendas.cota')).toBe(false);
    } finally {
      await fixture.close();
    }
  });

  it('a rollback keeps the copied tables if this installation has no record of the migration', () =>
    withPlan(async ({ migrate, plan, target }) => {
      await migrate('run', plan);
      await target.pool.query('TRUNCATE migrations CASCADE');
      await expect(migrate('rollback', plan)).rejects.toThrow('This installation has no migration p');
    }));

  it('a rollback keeps the copied tables while objects outside the migration plan depend on them', () =>
    withPlan(async ({ migrate, plan, target }) => {
      await migrate('run', plan);
      await target.pool.query(`
        CREATE VIEW public.relatorio AS TABLE p.vconta;
        CREATE TABLE public.nota (conta int CONSTRAINT fk REFERENCES p.conta, numero bigint DEFAULT nextval('p.numero'));
        CREATE FUNCTION public.contas() RETURNS SETOF p.conta LANGUAGE sql AS 'TABLE p.conta'`);
      await expect(migrate('rollback', plan)).rejects.toThrow(
        /constraint fk on table nota.*column numero of table nota.*function contas\(\).*view relatorio/s,
      );
      await target.pool.query(
        'DROP VIEW public.relatorio; DROP TABLE public.nota; DROP FUNCTION public.contas',
      );
      await migrate('rollback', plan);
    }));
});

it(
  "refuses a rollback while another table's default uses the sequence of an identity",
  { tags: ['long'] },
  () =>
    withCutover('CREATE TABLE dbo.Conta (Id int IDENTITY PRIMARY KEY)', async ({ migrate, plan, target }) => {
      await target.pool.query("CREATE TABLE public.nota (numero int DEFAULT nextval('p.conta_id_seq'))");
      await expect(migrate('rollback', plan)).rejects.toThrow('column numero of table nota');
      await target.pool.query('DROP TABLE public.nota');
      expect(await migrate('rollback', plan)).toEqual({ removed: ['p.conta'] });
    }),
);

it('a rollback with --out fails and removes nothing if no cutover has taken place', () =>
  withCutover(source, async ({ migrate, plan, target }) => {
    await expect(migrate('rollback', plan, '--out', join(plan, 'changes.sql'))).rejects.toMatchObject({
      exitCode: 1,
      message: expect.stringContaining('was not switched by `cutover`'),
    });
    expect((await target.pool.query('TABLE p.conta')).rowCount).toBe(1);
    expect(await readdir(plan)).not.toContain('changes.sql');
  }));

it(
  'rolling back an interrupted cutover rehearsal refuses to make the source writable again once another target database is in production',
  { tags: ['long'] },
  () =>
    withCutover(source, async ({ migrate, plan, target, cutover }) => {
      const production = await testDatabase();
      onTestFinished(production.drop);
      await target.pool.query("UPDATE lastro_migrate.records SET phase = 'frozen'");
      await cutover('--target', production.url, '--max-freeze', '9999999');
      await expect(migrate('rollback', plan, '--thaw', 'true')).rejects.toThrow('must stay frozen');
      expect(await migrate('rollback', plan)).toEqual({ removed: ['p.conta', 'p.vazia'] });
    }),
);

it(
  "confirming that SQL Server has the target's changes (`rollback --returned`) tolerates rounded times, but not a missing target table",
  { tags: ['long'] },
  () =>
    withCutover(
      `CREATE TABLE dbo.Lance (Em datetime PRIMARY KEY, Dia smalldatetime NULL, Fuso datetimeoffset(3) NULL);
    CREATE TABLE dbo.Log (Em datetime NULL, Versao rowversion)`,
      async ({ server, migrate, plan, target, cutover }) => {
        await cutover();
        await target.pool.query(`
        INSERT INTO p.lance VALUES ('2026-03-04 10:00:00.002', '2026-03-04 10:00:20', '2026-03-04 10:00Z');
        INSERT INTO p.log VALUES ('2026-03-04 10:00:00.005', '')`);
        const returned = (): Promise<unknown> => migrate('rollback', plan, '--returned');
        await expect(returned()).rejects.toThrow('lacks changes that were made to p.lance, p.log');
        await server.run((await migrate<WriteBack>('rollback', plan)).statements.join('\n'));
        await target.pool.query('ALTER TABLE p.log RENAME TO antigo');
        expect((await migrate<WriteBack>('rollback', plan)).omitted).toEqual([
          'dbo.Log: the target no longer has this table',
        ]);
        await expect(returned()).rejects.toThrow('lacks changes that were made to p.log since');
        await target.pool.query('ALTER TABLE p.antigo RENAME TO log');
        expect(await returned()).toEqual({ phase: 'returned' });
      },
    ),
);
