// @module-tag slow
import { describe, expect, it } from 'vitest';
import { migrationProjects } from '../../../test/services/builders/migration-project.ts';

describe('what a run says', () => {
  const withProject = migrationProjects(15);
  const schema = `CREATE TABLE dbo.Grupo (Id int PRIMARY KEY, Nome varchar(9) NOT NULL, Prazo int NOT NULL DEFAULT 60, Nota int DEFAULT NULL);
    CREATE TABLE dbo.Cota (Id int IDENTITY PRIMARY KEY, Grupo int NOT NULL CONSTRAINT FK REFERENCES dbo.Grupo);
    CREATE TABLE dbo.Bem (Id int PRIMARY KEY);
    INSERT INTO dbo.Grupo (Id, Nome) VALUES (1, 'a')
    GO
    CREATE VIEW dbo.vCota AS SELECT c.Id FROM dbo.Cota c JOIN dbo.Grupo g ON g.Id = c.Grupo
    GO
    CREATE VIEW dbo.vBem AS SELECT Id FROM dbo.vCota WHERE Id IN (SELECT Id FROM dbo.Bem)`;

  it('restores what was dropped by hand, which is not certified until then', () =>
    withProject(schema, async ({ draft, write, run, sql, validate }) => {
      await draft();
      await write(
        'ddl/50-livre.sql',
        'ALTER TABLE cota ALTER grupo DROP NOT NULL; ALTER TABLE p.grupo ADD UNIQUE (nome)',
      );
      expect((await run()).stderr).not.toContain('Warning');
      await sql(`ALTER TABLE p.cota DROP CONSTRAINT fk;
        ALTER TABLE p.grupo DROP CONSTRAINT grupo_nome_key, ALTER prazo DROP NOT NULL, ALTER prazo DROP DEFAULT`);

      await expect(validate()).rejects.toThrow(
        'The target lacks ALTER TABLE "p"."grupo" ALTER "prazo" SET NOT NULL',
      );
      expect((await run()).stderr).not.toContain('Warning');
      expect((await validate()).leftBehind).toEqual([]);
      await expect(sql("INSERT INTO p.grupo VALUES (2, 'a')")).rejects.toThrow('grupo_nome_key');
    }));

  it('spells values for the types that the target has if only plan.json was edited, and signs only after an update', () =>
    withProject(schema, async ({ draft, review, run, validate }) => {
      await draft();
      await review(({ tables }) =>
        Object.assign(tables[2]?.columns[2] ?? {}, { targetType: 'numeric(9,2)' }),
      );

      expect((await run()).stderr).toContain(
        'p.grupo.prazo is integer in the target, but numeric(9,2) in plan.json',
      );
      await expect(validate()).rejects.toThrow('Run `lastro migrate plan --update`');
    }));

  it('applies an edited view with the grants that were given by hand, and not with those of its earlier file', () =>
    withProject(schema, async ({ draft, write, run, sql, validate }) => {
      const view = 'CREATE VIEW painel AS SELECT id FROM bem';
      await draft();
      await write('views/900-painel.sql', `${view}; GRANT SELECT ON painel TO PUBLIC`);
      await run();
      await sql('GRANT UPDATE ON p.painel TO PUBLIC');

      await write('views/900-painel.sql', `${view} WHERE id > 0`);
      await expect(validate()).rejects.toThrow('views/900-painel.sql was edited');
      await run();
      expect(
        await sql("SELECT has_table_privilege('public', 'p.painel', unnest(ARRAY['SELECT', 'UPDATE']))"),
      ).toEqual([false, true]);
    }));

  it('names the tables that differed from the source', () =>
    withProject(schema, async ({ draft, run, server }) => {
      await draft();
      expect((await run()).stdout).not.toContain('Differed');
      expect((await run()).stdout).not.toContain('Differed');

      await server.run('UPDATE dbo.Grupo SET Prazo = 61; INSERT INTO dbo.Cota VALUES (1)');
      expect((await run()).stdout).toContain('updated: dbo.Cota (0 → 1 row), dbo.Grupo (1 → 1 row).');
    }));

  it('names all the tables that an included view lacks', () =>
    withProject(schema, async ({ draft, read }) => {
      await expect(draft('--include', 'vBem')).rejects.toThrow(
        /dbo.vBem is a view, and reads dbo.Bem, dbo.Cota, dbo.Grupo.*--views-as-tables/,
      );

      const missing = 'Not created: dbo.Cota, dbo.Grupo are not moved';
      expect((await draft('--include', 'vBem', '--include', 'Bem')).stderr).toContain(`dbo.vBem: ${missing}`);
      expect(await read('model.md')).toContain(`dbo.vCota (left-behind): ${missing}`);
    }));

  it('asks for no grant that a recreated view has again', () =>
    withProject(schema, async ({ draft, write, update, run, sql, server }) => {
      await draft();
      await write(
        'views/900-painel.sql',
        'CREATE VIEW painel AS SELECT id FROM bem; GRANT SELECT ON painel TO PUBLIC',
      );
      await run();

      await server.run('ALTER TABLE dbo.Bem ADD Nome varchar(9) NULL');
      await update();
      expect((await run()).stderr).not.toContain('Warning');
      expect(await sql("SELECT has_table_privilege('public', 'p.painel', 'SELECT')")).toEqual([true]);
    }));
});
