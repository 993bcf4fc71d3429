// @module-tag slow
import { expect, it } from 'vitest';
import { migrationProjects } from '../../../test/services/builders/migration-project.ts';
import { withMigration } from '../../../test/services/builders/sqlserver.ts';
import { messageOf } from '../../shared/errors.ts';

const withProject = migrationProjects(18);

const script = `CREATE TABLE dbo.Cota (Id int PRIMARY KEY, Numero int NOT NULL CONSTRAINT UQ UNIQUE, Nome varchar(9) NULL, Dia varchar(10) NULL,
    Criada datetime NOT NULL DEFAULT GETDATE());
  CREATE TABLE dbo.Log (Id int PRIMARY KEY);
  INSERT INTO dbo.Cota (Id, Numero, Nome) VALUES (1, 1, 'ana')
  GO
  CREATE VIEW dbo.vAgora AS SELECT Id, NEWID() AS Sorteio FROM dbo.Cota
  GO
  CREATE VIEW dbo.vOrdem AS SELECT Id, ROW_NUMBER() OVER (ORDER BY Nome) AS N FROM dbo.Cota`;

it('signs nothing, and freezes nothing, until someone has accepted each doubt about the plan', () =>
  withProject(script, async ({ draft, review, read, write, run, validate, cutover, lastro, plan }) => {
    await expect(lastro('plan', '--into', plan)).rejects.toThrow('such as --time-zone America/Sao_Paulo');
    await draft('--exclude', 'Log');
    const accept = (...findings: string[]) =>
      review((content) => {
        content.accepted = findings.map((finding) => ({ finding, by: 'Clara', reason: 'known' }));
      });
    await accept();
    await write('ddl/20-keys.sql', (await read('ddl/20-keys.sql')).replace(/.*"uq".*/, ''));
    await write(
      'transform/10-uf.sql',
      'CREATE TABLE uf (id serial); INSERT INTO uf VALUES (DEFAULT), (9999)',
    );
    await write('transform/20-uf-check.sql', 'SELECT id FROM uf');
    await run();

    await expect(validate()).rejects.toThrow(
      /differ, first in dbo.vAgora.*accept the finding view:dbo.vAgora/,
    );
    await accept('view:dbo.vAgora');
    const open = (await validate().then(String, messageOf)).match(/(?<=^ {2})\w+:[^:]+/gm) ?? [];
    expect(open).toEqual([
      'case:dbo.Cota',
      'key:dbo.Cota.UQ',
      'file:transform/20-uf-check.sql',
      'collision:p.uf.id',
    ]);

    await review(({ views }) => views.shift());
    await expect(cutover('--freeze', 'false')).rejects.toThrow('plan.json were edited');
    await lastro('plan', '--update', plan);
    await expect(cutover('--freeze', 'false')).rejects.toThrow('nobody has accepted');

    await accept('case:*', ...open.slice(1));
    const { stdout, stderr } = await lastro('validate', plan);
    expect(stderr).toBe('');
    expect(stdout).toContain('Accepted:\n  case:dbo.Cota, by Clara\n');
    expect(stdout).toContain('Excluded by the plan: dbo.Log, dbo.vAgora\n');
    expect(stdout).not.toMatch(/not frozen|was read in|application's queries/);
    expect((await validate()).notProven?.join()).toContain('The source was not frozen');
  }));

it('copies from another address only once that is confirmed, and never stores text as a date', () =>
  withProject(script, async ({ draft, review, update, run, validate, server, lastro, plan }) => {
    const other = ['--source', server.url.replace('127.0.0.1', 'localhost')];
    await draft('--exclude', 'vAgora');
    await run();

    for (const command of ['run', 'validate']) {
      await expect(lastro(command, plan, ...other)).rejects.toThrow('but the source is now localhost');
    }
    await validate();
    await run(...other, '--accept-source');
    await expect(validate()).rejects.toThrow('was copied from localhost');

    await review(({ tables: [table] }) => Object.assign(table?.columns[3] ?? {}, { targetType: 'date' }));
    await expect(update()).rejects.toThrow('dbo.Cota.Dia is text, and cannot be copied into a date');
    await expect(run(...other)).rejects.toThrow('dbo.Cota.Dia is text');
  }));

const views = [
  ['SELECT Id, ROW_NUMBER() OVER (ORDER BY Grupo) AS X FROM T', 'X'],
  ['SELECT Id, NTILE(2) OVER (PARTITION BY Grupo ORDER BY Taxa) AS X FROM T', 'X'],
  ['SELECT Id, SUM(Id) OVER (ORDER BY Grupo ROWS UNBOUNDED PRECEDING) AS X FROM T', 'X'],
  ['SELECT Grupo, ROUND(AVG(Taxa), 2) AS X FROM T GROUP BY Grupo', 'X'],
  ['SELECT Id, (SELECT TOP 1 b.Id FROM T b ORDER BY b.Grupo) AS X FROM T', 'X'],
  ['SELECT a.Id, ROW_NUMBER() OVER (ORDER BY a.Id) AS X FROM T a JOIN T b ON b.Grupo = a.Grupo', 'X'],
  ['SELECT TOP 1 Id FROM T ORDER BY Grupo', '*'],
  ['SELECT Id FROM (SELECT Id, ROW_NUMBER() OVER (ORDER BY Grupo) AS N FROM T) d WHERE N = 1', '*'],
  ['SELECT Id, ROW_NUMBER() OVER (PARTITION BY Grupo ORDER BY Taxa, Id) AS X FROM T', ''],
  ['SELECT Id, RANK() OVER (ORDER BY Grupo) AS X FROM T', ''],
  ['SELECT Grupo, ROW_NUMBER() OVER (ORDER BY COUNT(*), Grupo) AS X FROM T GROUP BY Grupo', ''],
  ['SELECT TOP 1 Id, Taxa FROM T ORDER BY Grupo, Id', ''],
  ['SELECT TOP 1 Grupo FROM T ORDER BY Grupo', ''],
] as const;

it('exempts only the columns and views that depend on the order of rows', () =>
  withMigration(
    `CREATE TABLE dbo.T (Id int PRIMARY KEY, Grupo int NOT NULL, Taxa float NOT NULL)
     ${views.map(([query], at) => `GO\nCREATE VIEW dbo.v${at} AS ${query}`).join('\n')}`,
    async ({ migrate, plan, review }) => {
      await migrate('plan', '--into', plan, '--name', 'p');

      await review(({ generated }) => {
        expect(
          views.map(([query], at) => [query, generated?.objects[`dbo.v${at}`]?.inexact?.join()]),
        ).toEqual(views);
      });
    },
  ));
