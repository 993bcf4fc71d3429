// @module-tag slow
// @module-tag extended
import { cp, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import {
  type MigrationProject,
  migrationProjects,
  targetVersions,
} from '../../../test/services/builders/migration-project.ts';
import type { Plan, PlanColumn } from '../plan/plan-file.ts';

const script = `CREATE TABLE dbo.Grupo (Codigo varchar(8) PRIMARY KEY, Taxa smallmoney NOT NULL, Ativo bit NOT NULL DEFAULT 1, Nota varchar(9) NULL);
  CREATE TABLE dbo.Cota (Id int PRIMARY KEY, Grupo varchar(8) NULL REFERENCES dbo.Grupo);
  INSERT INTO dbo.Grupo VALUES ('G1', 15, 1, 'a'), ('G2', 0.5, 0, NULL);
  INSERT INTO dbo.Cota VALUES (1, 'G1'), (2, 'G2');
  ALTER TABLE dbo.Grupo ENABLE CHANGE_TRACKING
  GO
  CREATE VIEW dbo.vAtiva AS SELECT c.Id, g.Taxa FROM dbo.Cota c JOIN dbo.Grupo g ON g.Codigo = c.Grupo WHERE g.Ativo = 1`;

const newColumn = 'ALTER TABLE dbo.Grupo ADD Prazo int NOT NULL DEFAULT 60';
const newTable = 'CREATE TABLE dbo.Lance (Id int PRIMARY KEY); INSERT INTO dbo.Lance VALUES (7)';

const users =
  'CREATE TABLE dbo.Bem (Id int); CREATE TABLE dbo.Usuario (Id int PRIMARY KEY, Senha varchar(9))';
const renameUsers = "EXEC sp_rename 'dbo.Usuario', 'Login'";
const omitPassword = ({ tables }: Plan) => tables[1].columns.pop();

/** Changes if the table is created or loaded again. */
const quotaVersions = 'SELECT tableoid, xmin::text FROM p.cota';

const editColumns = (changes: Record<string, Partial<PlanColumn>>) => (plan: Plan) => {
  for (const column of plan.tables.flatMap(({ columns }) => columns))
    Object.assign(column, changes[column.source]);
};

describe.each(targetVersions)('a plan on PostgreSQL %i', (version) => {
  const withProject = migrationProjects(version);
  const withCopy = (work: (project: MigrationProject) => Promise<void>) =>
    withProject(script, async (project) => {
      await project.draft();
      await project.run();
      await work(project);
    });

  it('follows a release of the source from any checkout, and reloads only the changed table', () =>
    withCopy(async ({ server, update, run, validate, sql, lastro, plan }) => {
      const before = await sql(quotaVersions);
      await server.run(`${newColumn}; ${newTable}`);
      await expect(run()).rejects.toThrow('plan --update');

      expect((await update()).stdout).toContain('added column dbo.Grupo.Prazo\n  added table dbo.Lance');
      await cp(plan, `${plan}-checkout`, { recursive: true });
      await expect(lastro('validate', `${plan}-checkout`)).rejects.toThrow(
        'ddl/10-tables.sql was edited or removed after the last run',
      );
      await run();

      expect(await validate()).toMatchObject({ leftBehind: [], constraints: { foreignKeys: 1 } });
      expect(await sql('SELECT prazo FROM p.grupo; TABLE p.lance; SELECT id FROM p.vativa')).toEqual([
        60, 60, 7, 1,
      ]);
      expect(await sql(quotaVersions)).toEqual(before);
    }));

  it('runs on after a new index, which an update adds without reloading', () =>
    withCopy(async ({ server, update, run, sql }) => {
      const before = await sql(quotaVersions);
      await server.run('CREATE INDEX IX ON dbo.Cota (Grupo)');

      expect((await run()).stderr).toMatch(/dbo.Cota.IX.*--update/);
      await update();
      await run();
      expect(await sql(`SELECT to_regclass('p.ix')::text; ${quotaVersions}`)).toEqual(['p.ix', ...before]);
    }));

  it('names a new table, which a cutover leaves behind only once it is excluded', () =>
    withCopy(async ({ server, update, run, cutover, lastro, plan }) => {
      await server.run(newTable);

      expect((await run()).stderr).toContain('lacks dbo.Lance');
      expect((await lastro('validate', plan)).stderr).toContain('lacks dbo.Lance');
      await expect(cutover()).rejects.toThrow('lacks dbo.Lance');

      await update('--exclude', 'Lance');
      expect((await cutover()).stdout).toContain('Excluded by the plan: dbo.Lance');
      await expect(update()).rejects.toThrow('was switched over');
    }));

  it('takes renames and removals from plan.json alone, and keeps them in later updates', () =>
    withCopy(async ({ review, server, update, run, validate, sql }) => {
      await review(editColumns({ Codigo: { target: 'sigla' } }));
      await review(({ tables: [, grupo] }) => {
        grupo.target = 'p.turma';
        grupo.columns.pop();
      });
      await update();
      await server.run(newColumn);
      await update();
      await run();

      expect((await validate()).leftBehind).toEqual([{ kind: 'column', name: 'dbo.Grupo.Nota' }]);
      expect(await sql("SELECT to_regclass('p.grupo'), * FROM p.turma WHERE sigla = 'G1'")).toEqual([
        null,
        'G1',
        '15.0000',
        true,
        60,
      ]);
    }));

  it('says how to leave out a column, and lists it as not moved', () =>
    withProject(script, async ({ draft, review, update, read }) => {
      await expect(draft('--exclude', 'dbo.Grupo.Nota')).rejects.toThrow(
        'delete it from its table in plan.json',
      );

      await draft();
      await review(({ tables: [, grupo] }) => grupo.columns.pop());
      await update();
      expect(await read('model.md')).toContain('## Not moved\n\n- column dbo.Grupo.Nota (left-behind)');
    }));

  it('withholds new columns when one that was left out vanishes, until each is asked for', () =>
    withProject(script, async ({ draft, review, server, update, run, validate }) => {
      await draft();
      await review(({ tables: [, grupo] }) => grupo.columns.pop());
      await server.run(`EXEC sp_rename 'dbo.Grupo.Nota', 'Senha', 'COLUMN'; ${newColumn}`);

      expect((await update()).stderr).toContain(
        'stay out: Senha, Prazo. To copy one, delete its name from generated.objects["dbo.Grupo"].columns',
      );
      await review(({ generated }) => generated?.objects['dbo.Grupo'].columns?.pop());
      await update();
      await run();
      expect((await validate()).leftBehind).toEqual([{ kind: 'column', name: 'dbo.Grupo.Senha' }]);
    }));

  it('keeps a left-out column out of its renamed table, which waits until it is named', () =>
    withProject(users, async ({ draft, review, server, update, run, validate }) => {
      await draft();
      await review(omitPassword);
      await server.run(renameUsers);

      expect((await update()).stderr).toContain(
        'dbo.Login is new, and may have the data of dbo.Usuario.Senha',
      );
      expect((await update()).stderr).toContain('lacks dbo.Login');
      expect((await update('--include', 'Login')).stderr).toContain('stay out: Senha.');
      await update();
      await run();
      expect((await validate()).leftBehind).toEqual([{ kind: 'column', name: 'dbo.Login.Senha' }]);
    }));

  it('refuses a source that has none of its tables, unless the new ones are named', () =>
    withProject('CREATE TABLE dbo.T (A int)', async ({ draft, server, update }) => {
      await draft();
      await server.run('DROP TABLE dbo.T; CREATE TABLE dbo.U (B int)');

      await expect(update()).rejects.toThrow("The source has none of the plan's tables");
      expect((await update('--include', 'U')).stdout).toContain('added table dbo.U');
    }));

  it('refuses an update that withholds every column of a table', () =>
    withProject('CREATE TABLE dbo.T (A int, B int)', async ({ draft, review, server, update }) => {
      await draft();
      await review(({ tables: [table] }) => table.columns.pop());
      await server.run('DROP TABLE dbo.T; CREATE TABLE dbo.T (C int, D int)');

      await expect(update()).rejects.toThrow('all its columns are new. Delete B from');
    }));

  it('gives numbers and bits other exact types, with the same hashes and a way back', () =>
    withCopy(async ({ review, update, run, validate, cutover, sql, server, lastro, plan }) => {
      const roots = async () => (await validate()).tables.map(({ root }) => root);
      const before = await roots();
      await review(
        editColumns({
          Taxa: { targetType: 'numeric(12,2)' },
          Ativo: { targetType: 'smallint' },
          Id: { targetType: 'numeric(9,1)' },
        }),
      );
      await update();
      await run();
      expect(await roots()).toEqual(before);
      expect(await sql('SELECT taxa, ativo FROM p.grupo ORDER BY codigo')).toEqual(['15.00', 1, '0.50', 0]);

      await server.run("UPDATE dbo.Grupo SET Taxa = 0.505 WHERE Codigo = 'G2'");
      await expect(run()).rejects.toThrow('column taxa, codigo = G2: numeric(12,2) would round');

      await server.run("UPDATE dbo.Grupo SET Taxa = 0.51 WHERE Codigo = 'G2'");
      await cutover();
      await sql("INSERT INTO p.grupo VALUES ('G3', 1.25)");
      expect((await lastro('rollback', plan)).stdout).toContain("VALUES (N'G3', 1.2500, 1, NULL)");
    }));

  it("keeps an edited file, and repeats the user's own statements for a table that it recreates", () =>
    withCopy(async ({ read, write, server, update, run, sql, plan }) => {
      const edited = `${await read('ddl/10-tables.sql')}-- reviewed\n`;
      await write(
        'ddl/50-own.sql',
        `CREATE TYPE cor AS ENUM ('azul'); CREATE INDEX minha ON grupo (taxa);
         CREATE FUNCTION grupos() RETURNS int BEGIN ATOMIC SELECT count(*)::int FROM grupo; END`,
      );
      await run();
      await write('ddl/10-tables.sql', edited);
      await server.run(newColumn);
      await sql('GRANT SELECT, UPDATE ON p.grupo, p.cota TO PUBLIC');

      expect((await update()).stdout).toContain('merge ddl/10-tables.sql.new');
      expect(await read('ddl/10-tables.sql')).toBe(edited);

      await rename(join(plan, 'ddl/10-tables.sql.new'), join(plan, 'ddl/10-tables.sql'));
      expect((await run()).stderr).toBe('');
      expect(await sql("SELECT has_table_privilege('public', 'p.grupo', 'UPDATE')")).toEqual([true]);
      expect(await sql("SELECT p.grupos(), to_regclass('p.minha')::text")).toEqual([2, 'p.minha']);
    }));

  it('drops nothing that Lastro did not create', () =>
    withCopy(async ({ server, update, run, sql, lastro, plan }) => {
      await sql('CREATE VIEW public.painel AS TABLE p.vativa');
      await server.run(newColumn);
      await update();
      await expect(run()).rejects.toThrow('Drop them first:\n  view painel');

      await sql(
        'DROP TABLE p.grupo CASCADE; CREATE TABLE p.grupo (codigo text, taxa numeric, ativo bool, nota text, prazo int)',
      );
      await lastro('adopt', plan);
      await expect(run()).rejects.toThrow('p.grupo, which Lastro did not create');
    }));

  it("leaves someone else's table and index alone when a statement about them is removed", () =>
    withCopy(async ({ write, update, run, sql }) => {
      await sql('CREATE TABLE public.log (n int); CREATE INDEX theirs ON public.log (n)');
      await write(
        'ddl/50-own.sql',
        'INSERT INTO log VALUES (1); CREATE INDEX IF NOT EXISTS theirs ON log (n); CREATE INDEX ours ON log (n)',
      );
      await run();
      await write('ddl/50-own.sql', '');
      await update();
      await run();

      expect(await sql("TABLE public.log; SELECT indexname FROM pg_indexes WHERE tablename = 'log'")).toEqual(
        [1, 'theirs'],
      );
    }));

  it('of an earlier release needs its options once, adds only named tables, and takes differing files as edited', () =>
    withCopy(async ({ review, server, update, run, validate, sql, plan }) => {
      await review((content) => Object.assign(content, { options: undefined, generated: undefined }));
      await sql('DROP TABLE lastro_migrate.texts, lastro_migrate.kept, lastro_migrate.transformations');
      const before = await sql(quotaVersions);
      await server.run(`${newColumn}; ${newTable}; CREATE TABLE dbo.Rascunho (Id int)`);

      await expect(update()).rejects.toThrow('give them once');
      await update('--collation', 'keys', '--include', 'Lance');
      for (const path of ['ddl/10-tables.sql', 'ddl/20-keys.sql'])
        await rename(join(plan, `${path}.new`), join(plan, path));
      expect((await update()).stderr).toContain('lacks dbo.Rascunho');
      await run();

      expect((await validate()).leftBehind).toEqual([{ kind: 'table', name: 'dbo.Rascunho' }]);
      expect(await sql(quotaVersions)).toEqual(before);
    }));

  it('copies and proves a view as a table, which has no way back', () =>
    withCopy(async ({ update, cutover, sql, lastro, plan }) => {
      await update('--views-as-tables', 'v*');
      const { certificate } = JSON.parse((await cutover('--json')).stdout);
      expect(certificate).toMatchObject({
        tables: [{}, {}, { source: 'dbo.vAtiva', rows: 1 }],
        leftBehind: [],
      });

      await sql('INSERT INTO p.vativa VALUES (9, 9)');
      expect((await lastro('rollback', plan)).stdout).toContain('has no way back');
      await expect(lastro('rollback', plan, '--returned')).rejects.toThrow('p.vativa');
    }));

  it('accepts a kind of loss at once, and still counts each column', () =>
    withProject(
      "CREATE TABLE dbo.T (A datetime2, B datetime2); INSERT INTO dbo.T VALUES ('2026-01-01T00:00:00.0000001', '2026-01-01T00:00:00.0000002')",
      async ({ draft, review, update, run, validate }) => {
        await draft();
        await review(({ accepted }) => accepted.push({ finding: 'cut:*', by: 'Clara', reason: 'unused' }));
        await update();
        await run();

        expect((await validate()).losses).toMatchObject([
          { finding: 'cut:dbo.T.A', values: 1, acceptedBy: 'Clara' },
          { finding: 'cut:dbo.T.B', values: 1, acceptedBy: 'Clara' },
        ]);
      },
    ));

  it("is documented from the target's catalog, with transformed tables and optional foreign keys", () =>
    withCopy(async ({ write, read, run, lastro, plan }) => {
      await write(
        'transform/10-venda.sql',
        'CREATE TABLE venda (cota int PRIMARY KEY REFERENCES cota, centavos bigint); INSERT INTO venda VALUES (1)',
      );
      await run();
      await lastro('model', plan);

      const model = await read('target-model.md');
      expect(model).toContain('"p.grupo" |o--o{ "p.cota" : "grupo"\n  "p.cota" ||--o{ "p.venda" : "cota"');
      expect(model.split('## Logical')[0]).toMatch(
        /## New model\n\n```mermaid\nerDiagram\n.*"p.venda" : "cota"\n {2}"p.venda" {[^{]*$/,
      );
      expect(model).toContain('| taxa | numeric(10,4) | not null |');
      expect(model).toContain('### `p.venda`\n\nA new table, filled by `transform/10-venda.sql`.\n\n|');
    }));
});

describe('a new table waits for a decision', () => {
  const withProject = migrationProjects(18);

  it.each<[string, (plan: Plan) => unknown, string]>([
    [
      'a left-out column was renamed with it',
      omitPassword,
      "EXEC sp_rename 'dbo.Login.Senha', 'Pin', 'COLUMN'",
    ],
    ['another table took its former name', omitPassword, 'CREATE TABLE dbo.Usuario (Id int)'],
    ['it may be a removed table', ({ tables }) => tables.pop(), newTable],
    ['it may be an excluded table', ({ options }) => options?.exclude.push('usuario'), newTable],
  ])('if %s', (_, edit, release) =>
    withProject(users, async ({ draft, review, server, update }) => {
      await draft();
      await review(edit);
      await update();
      await server.run(`${renameUsers}; ${release}`);

      expect((await update()).stderr).toMatch(/The plan lacks .*dbo.Login/);
    }),
  );
});
