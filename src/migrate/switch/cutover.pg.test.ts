// @module-tag slow
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { StandInError } from '../../../sandbox/sqlserver/errors.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { withCutover } from '../../../test/services/builders/cutover.ts';
import { register } from '../cli.ts';
import { readMigration } from '../view.ts';

const tracked = `
CREATE TABLE dbo.Cobranca (Id int PRIMARY KEY, Situacao char(1) NOT NULL, Nome nvarchar(40) NOT NULL, Dobro AS Id * 2);
CREATE TABLE dbo.Antiga (Codigo varchar(9) PRIMARY KEY, Texto nvarchar(40) NOT NULL);
INSERT INTO dbo.Cobranca (Id, Situacao, Nome) VALUES (1, 'A', N'João'), (2, 'A', N'Inês');
INSERT INTO dbo.Antiga VALUES ('abc', N'nunca muda');
ALTER TABLE dbo.Cobranca ENABLE CHANGE_TRACKING;
ALTER TABLE dbo.Antiga ENABLE CHANGE_TRACKING;
GO
CREATE VIEW dbo.vAntiga AS SELECT Codigo, Texto FROM dbo.Antiga
`;

const snapshots = 'ALTER DATABASE CURRENT SET ALLOW_SNAPSHOT_ISOLATION ON';

describe('the equality proof', () => {
  it('tables imported from AWS DMS files count as unverified, and the next migration run corrects the rows that differ from the source', () =>
    withCutover(tracked, async ({ migrate, plan, env, target, cutover }) => {
      const folder = join(env.LASTRO_HOME ?? '', 'dms');
      await mkdir(join(folder, 'dbo/Cobranca'), { recursive: true });
      await writeFile(
        join(folder, 'dbo/Cobranca/LOAD00000001.csv'),
        'Id,Situacao,Nome\n1,A,Jo?o\n2,X,In?s\n',
      );
      const adopt = ['migrate', 'adopt', plan, '--dms', pathToFileURL(folder).href, '--dms-null', '\\N'];
      const { stdout } = await runCommand(register, adopt, { pool: target.pool, env });
      expect(stdout).toContain(`lastro migrate run ${plan} replaces them`);
      expect(await readMigration(target.pool, 'p')).toMatchObject({
        state: 'copying',
        tables: [{ proven: false }, { proven: false }],
      });
      await migrate('run', plan);
      const { rows } = await target.pool.query('SELECT situacao || nome AS row FROM p.cobranca ORDER BY id');
      expect(rows).toEqual([{ row: 'AJoão' }, { row: 'AInês' }]);
      await cutover();
    }));

  it('finds a text that --dms-null NULL read as a null, and the next run restores it', () =>
    withCutover(
      `CREATE TABLE dbo.Pessoa (Id int PRIMARY KEY, Nome varchar(9) NULL);
       INSERT INTO dbo.Pessoa VALUES (1, 'NULL'), (2, NULL);
       ALTER TABLE dbo.Pessoa ENABLE CHANGE_TRACKING`,
      async ({ migrate, plan, env, target }) => {
        const folder = join(env.LASTRO_HOME ?? '', 'dms');
        await mkdir(join(folder, 'dbo/Pessoa'), { recursive: true });
        await writeFile(join(folder, 'dbo/Pessoa/LOAD00000001.csv'), '1,NULL\n2,NULL\n');
        const adopt = () => migrate('adopt', plan, '--dms', pathToFileURL(folder).href, '--dms-null', 'NULL');

        await adopt();
        await expect(migrate('validate', plan)).rejects.toThrow('differ, first in dbo.Pessoa');

        await adopt();
        await migrate('run', plan);
        const { rows } = await target.pool.query('SELECT nome FROM p.pessoa ORDER BY id');
        expect(rows).toEqual([{ nome: 'NULL' }, { nome: null }]);
      },
    ));

  it('a cutover fails before the freeze if either database has untracked changes, and the next attempt repairs the differences', () =>
    withCutover(tracked, async ({ server, target, cutover, hooks }) => {
      await server.pool.query(
        "ALTER TABLE dbo.cobranca DISABLE TRIGGER track; UPDATE dbo.cobranca SET nome = 'Joao' WHERE id = 1",
      );
      await target.pool.query("UPDATE p.antiga SET texto = 'nunca MUDA'");
      await expect(cutover()).rejects.toMatchObject({
        found: { values: [{ side: 'target' }, { side: 'source' }] },
      });
      expect(await hooks()).toEqual([]);
      await cutover();
      expect(
        (await target.pool.query('SELECT nome, texto FROM p.cobranca, p.antiga WHERE id = 1')).rows,
      ).toEqual([{ nome: 'Joao', texto: 'nunca muda' }]);
    }));
});

describe('the freeze', () => {
  it('aborts the cutover and thaws the source if anything is written during the freeze', () =>
    withCutover(
      `${tracked}\nGO\nCREATE TABLE dbo.Aviso (Id int IDENTITY PRIMARY KEY, Texto varchar(9) NULL); INSERT INTO dbo.Aviso (Texto) VALUES ('a')`,
      async (fixture) => {
        const { server, target, cutover, hooks, when } = fixture;
        // The query for identity values runs after the last rows are copied, so a write triggered by it comes
        // after the copy.
        const afterTheCopy = (write: () => Promise<unknown>): void =>
          when('freeze', /FROM sys.identity_columns/, write, 2);
        for (const [write, error] of [
          ["UPDATE dbo.Cobranca SET Situacao = 'P' WHERE Id = 1", 'The freeze did not hold: dbo.Cobranca'],
          ['TRUNCATE TABLE dbo.Antiga', 'The freeze did not hold: dbo.Antiga'],
          ["UPDATE dbo.Aviso SET Texto = 'b'", 'differ, first in dbo.Aviso'],
        ] as const) {
          afterTheCopy(() => server.run(write));
          await expect(cutover()).rejects.toMatchObject({
            exitCode: 1,
            message: expect.stringContaining(error),
          });
          expect(await hooks()).toEqual(['freeze', 'thaw']);
        }
        afterTheCopy(() => target.pool.query("UPDATE p.cobranca SET nome = 'outro' WHERE id = 2"));
        await expect(cutover()).rejects.toMatchObject({
          found: { values: [{ side: 'target', key: ['2'] }] },
        });
        expect(await hooks()).toEqual(['freeze', 'thaw']);
        when('freeze', /./, () => server.run('ALTER DATABASE CURRENT SET READ_ONLY'));
        expect((await cutover()).freeze).toMatchObject({ readOnly: true });
        expect(await hooks()).toEqual(['freeze', 'switch']);
      },
    ));

  it('a cutover reports a write to the source that happens after source and target were proven equal', () =>
    withCutover(tracked, async ({ server, cutover, when }) => {
      when('switch', /./, () => server.run('DELETE FROM dbo.Cobranca WHERE Id = 1'));
      await expect(cutover()).rejects.toThrow(/dbo.Cobranca changed .* THE TARGET LACKS THOSE WRITES/);
    }));

  it(
    'scans no tables or views during the freeze, even if the source changed during the comparison',
    { tags: ['long'] },
    () =>
      withCutover(
        `${snapshots}\nGO\n${tracked}`,
        async ({ server, target, cutover, when, frozenQueries }) => {
          when(undefined, /COUNT_BIG\(\[/, () =>
            server.run(
              "UPDATE dbo.Cobranca SET Nome = N'Ana' WHERE Id = 1; INSERT INTO dbo.Antiga VALUES ('d', N'nova')",
            ),
          );
          const certificate = await cutover();
          expect(frozenQueries.filter((sql) => /FROM \[dbo\]/.test(sql))).toEqual([]);
          expect(certificate.tables.map(({ rows }) => rows)).toEqual([2, 2]);
          expect(certificate.notProven).toContain(
            'These views were compared before the last changes to the tables: dbo.vAntiga.',
          );
          expect((await target.pool.query('SELECT nome FROM p.cobranca WHERE id = 1')).rows).toEqual([
            { nome: 'Ana' },
          ]);
        },
      ),
  );

  it("refuses a cutover from a replica, but copies the replica's data without change tracking", () =>
    withCutover(tracked, async ({ server, migrate, plan, cutover }) => {
      await server.run("UPDATE dbo.Cobranca SET Situacao = 'P'");
      await server.pool.query('UPDATE sys.state SET is_replica = true');
      await migrate('run', plan);
      await migrate('validate', plan);
      await expect(cutover()).rejects.toThrow('against the primary');
    }));
});

it(
  'retries queries after a deadlock, and copies a row whose primary key changed only in letter case',
  { tags: ['long'] },
  () =>
    withCutover(tracked, async ({ server, migrate, plan, when, target }) => {
      await server.run("UPDATE dbo.Antiga SET Codigo = 'ABC'; UPDATE dbo.Cobranca SET Situacao = 'P'");
      // SQL Server's change tracking records a single key for `abc` and `ABC`, so the simulated server's extra
      // entry is deleted.
      await server.pool.query(
        `DO $$ BEGIN EXECUTE format('DELETE FROM sys.changes_%s WHERE codigo COLLATE "C" = ''abc''', 'dbo.antiga'::regclass::oid); END $$`,
      );
      for (const query of [
        /LEFT JOIN \[dbo\]\.\[Cobranca/,
        /COUNT_BIG\(\[/,
        /FROM \[dbo\]\.\[vAntiga/,
        /\[Cobranca\] ORDER BY/,
      ])
        when(undefined, query, () => Promise.reject(new StandInError(1205, 'Transaction was deadlocked')));
      await migrate('run', plan);
      await migrate('validate', plan);
      expect((await target.pool.query('SELECT codigo FROM p.antiga')).rows).toEqual([{ codigo: 'ABC' }]);
    }),
);

it("the T-SQL rollback script writes the target's changes back exactly, and disables then restores triggers and foreign keys", () =>
  withCutover(
    `CREATE SEQUENCE dbo.Numero START WITH 10;
     CREATE TABLE dbo.Grupo (Id int PRIMARY KEY);
     CREATE TABLE dbo.Cobranca (Id int PRIMARY KEY, Nome nvarchar(40) NULL, Em datetimeoffset(1) NULL, Versao rowversion,
       A int NULL CONSTRAINT FK_Confiavel REFERENCES dbo.Grupo, B int NULL, C int NULL);
     ALTER TABLE dbo.Cobranca WITH NOCHECK ADD CONSTRAINT FK_Duvidosa FOREIGN KEY (B) REFERENCES dbo.Grupo, CONSTRAINT FK_Desligada FOREIGN KEY (C) REFERENCES dbo.Grupo;
     ALTER TABLE dbo.Cobranca NOCHECK CONSTRAINT FK_Desligada;
     CREATE TABLE dbo.Lugar (Id int PRIMARY KEY, Valor sql_variant NULL, No hierarchyid NULL, Ponto geography NULL);
     CREATE TABLE dbo.Registro (Texto varchar(9) NULL);
     CREATE TABLE dbo.Rascunho (Texto varchar(9) NULL);
     INSERT INTO dbo.Rascunho VALUES ('a');
     INSERT INTO dbo.Cobranca (Id, Em) VALUES (1, '2026-03-02 13:00:00 +00:00');
GO
CREATE TRIGGER dbo.tr_Cobranca ON dbo.Cobranca AFTER INSERT AS RETURN`,
    async ({ server, target, migrate, plan, cutover }) => {
      await cutover();
      const text = 'a\\\nGO\n$(b)';
      await target.pool.query(
        "INSERT INTO p.cobranca (id, nome, em, em_offset) VALUES (nextval('p.numero'), $1, '2026-03-02 10:00:00.5 -03:00', -180)",
        [text],
      );
      await target.pool.query(`UPDATE p.cobranca SET em_offset = 330 WHERE id = 1; INSERT INTO p.registro VALUES ('novo'); DELETE FROM p.rascunho;
        INSERT INTO p.lugar VALUES (1, '42', 'int', '/1/2/', 'POINT (-46.6 -23.5)', 4674), (2, 'ab', 'varbinary', NULL, NULL, NULL)`);
      const out = join(plan, 'back.sql');
      const { omitted } = await migrate<{ omitted: string[] }>('rollback', plan, '--out', out);
      expect(omitted).toEqual([
        expect.stringMatching(/^dbo.Lugar.Valor: /),
        expect.stringMatching(/^dbo.Rascunho: /),
      ]);
      const script = await readFile(out, 'utf8');
      expect(script).toMatch(/^\ufeffPRINT N'Not restored: dbo.Lugar.Valor/);
      const lines = script.trimEnd().split('\n');
      expect(lines.slice(lines.indexOf('BEGIN TRANSACTION;') + 1)).toEqual([
        'ALTER TABLE [dbo].[Cobranca] DISABLE TRIGGER [tr_Cobranca];',
        'ALTER TABLE [dbo].[Cobranca] NOCHECK CONSTRAINT [FK_Confiavel];',
        'ALTER TABLE [dbo].[Cobranca] NOCHECK CONSTRAINT [FK_Duvidosa];',
        "UPDATE [dbo].[Cobranca] SET [Em] = CAST('2026-03-02T18:30:00+05:30' AS datetimeoffset(1)) WHERE [Id] = 1;",
        "INSERT INTO [dbo].[Cobranca] ([Id], [Nome], [Em], [A], [B], [C]) VALUES (10, CONVERT(nvarchar(max), 0x61005c000a0047004f000a002400280062002900), CAST('2026-03-02T10:00:00.5-03:00' AS datetimeoffset(1)), NULL, NULL, NULL);",
        "INSERT INTO [dbo].[Lugar] ([Id], [Valor], [No], [Ponto]) VALUES (1, CAST(CAST(N'42' AS int) AS sql_variant), hierarchyid::Parse(N'/1/2/'), geography::STGeomFromText(N'POINT (-46.6 -23.5)', 4674));",
        'INSERT INTO [dbo].[Lugar] ([Id], [No], [Ponto]) VALUES (2, NULL, NULL);',
        "INSERT INTO [dbo].[Registro] ([Texto]) VALUES (N'novo');",
        'ALTER TABLE [dbo].[Cobranca] ENABLE TRIGGER [tr_Cobranca];',
        'ALTER TABLE [dbo].[Cobranca] WITH CHECK CHECK CONSTRAINT [FK_Confiavel];',
        'ALTER TABLE [dbo].[Cobranca] WITH NOCHECK CHECK CONSTRAINT [FK_Duvidosa];',
        'ALTER SEQUENCE [dbo].[Numero] RESTART WITH 11;',
        'COMMIT;',
      ]);
      await server.run(lines.filter((line) => !line.includes('[Lugar]')).join('\n'));
      expect((await server.pool.query('SELECT nome, em FROM dbo.cobranca WHERE id = 10')).rows).toEqual([
        { nome: text, em: '2026-03-02 10:00:00.5 -03:00' },
      ]);
    },
  ));
