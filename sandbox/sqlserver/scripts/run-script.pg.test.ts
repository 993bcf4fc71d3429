// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readModel } from '../../../src/migrate/sqlserver/catalogue.ts';
import { withSqlServer } from '../../../src/migrate/sqlserver/connection.ts';
import { openMigrationFixture, type StandInFixture } from '../../../test/services/builders/sqlserver.ts';
import { skippedText } from './skipped.ts';

let fixture: StandInFixture;
beforeAll(async () => {
  fixture = await openMigrationFixture('');
});
afterAll(() => fixture.close());

const model = () => withSqlServer(fixture.server.url, undefined, readModel);
const skippedBy = async (script: string) => (await fixture.server.load(script)).skipped;
const rowsOf = async (table: string) => (await fixture.server.pool.query(`TABLE ${table} ORDER BY 1`)).rows;

it.for([
  "NOT EXISTS (SELECT * FROM sys.tables WHERE name = 'CAIXA')",
  "NOT EXISTS (SELECT * FROM sys.objects WHERE object_id = OBJECT_ID(N'[dbo].[Caixa]') AND type in (N'U'))",
  "NOT EXISTS (SELECT * FROM dbo.sysobjects WHERE name = 'Caixa' AND xtype = 'U')",
  "NOT EXISTS (SELECT 1 FROM INFORMATION_SCHEMA.TABLES WHERE TABLE_NAME = 'Caixa')",
  "OBJECT_ID(N'[Caixa]', 'U') IS NULL",
  "COL_LENGTH('dbo.Caixa', 'Id') IS NULL",
])('creates a table once under IF %s', async (condition) => {
  const guarded = `IF ${condition} BEGIN CREATE TABLE dbo.Caixa (Id int) END ELSE INSERT Caixa VALUES (1)\n`;

  expect(await skippedBy(`DROP TABLE IF EXISTS Caixa\n${guarded}${guarded}`)).toEqual([]);
  expect(await rowsOf('caixa')).toEqual([{ id: 1 }]);
});

it('does not count the drop of a missing table as skipped, unless it drops others too', async () => {
  expect(await skippedBy('DROP TABLE Antiga\nCREATE TABLE Antiga (Id int)')).toEqual([]);
  expect(await skippedBy('DROP TABLE Ausente, Antiga')).toHaveLength(1);
});

it.for([
  `EXISTS (SELECT * FROM sysobjects WHERE id = OBJECT_ID('dbo.Item Antigo') AND sysstat & 0xf = 3)`,
  `EXISTS (SELECT * FROM dbo.sysobjects WHERE id = OBJECT_ID(N'[Item Antigo]') AND OBJECTPROPERTY(id, N'IsUserTable') = 1)`,
])('counts a drop under IF %s as skipped only if the object exists', async (condition) => {
  const drop = `IF ${condition} DROP TABLE "dbo"."Item Antigo"\n`;
  const others = `IF ${condition} BEGIN DROP VIEW [d'água] DROP PROC dbo.Ausente END\n`;

  expect(await skippedBy(`DROP TABLE IF EXISTS [Item Antigo]\n${drop}${others}`)).toEqual([]);
  expect(await skippedBy(`CREATE TABLE [Item Antigo] (Id int)\n${drop}`)).toHaveLength(1);
  expect(await skippedBy(`IF ${condition} DROP TABLE Ausente, [Item Antigo]`)).toHaveLength(1);
});

it('applies the migrations of an idempotent Entity Framework script once', async () => {
  const script = `IF OBJECT_ID(N'[History]') IS NULL BEGIN CREATE TABLE [History] ([Id] nvarchar(9) NOT NULL); END;
    GO
    BEGIN TRANSACTION;
    IF NOT EXISTS (SELECT * FROM [History] WHERE [Id] = N'1')
    BEGIN
      IF SCHEMA_ID(N'loja') IS NULL EXEC(N'CREATE SCHEMA [loja];');
      CREATE TABLE [loja].[Item] ([Id] int NOT NULL PRIMARY KEY, [Velho] int DEFAULT 3, [Nome] nvarchar(max), [Pai] int);
      EXEC(N'INSERT INTO [loja].[Item] ([Id], [Nome]) VALUES (1, N''d''''água'')');
      CREATE INDEX [IX_Velho] ON [loja].[Item] ([Velho]);
      CREATE INDEX [IX_A] ON [loja].[Item] ([Pai]);
      DROP INDEX [IX_Velho] ON [loja].[Item];
      DECLARE @var0 sysname;
      SELECT @var0 = [d].[name] FROM [sys].[default_constraints] [d]
      INNER JOIN [sys].[columns] [c] ON [d].[parent_column_id] = [c].[column_id] AND [d].[parent_object_id] = [c].[object_id]
      WHERE ([d].[parent_object_id] = OBJECT_ID(N'[loja].[Item]') AND [c].[name] = N'Velho');
      IF @var0 IS NOT NULL EXEC(N'ALTER TABLE [loja].[Item] DROP CONSTRAINT [' + @var0 + '];');
      ALTER TABLE [loja].[Item] DROP COLUMN [Velho];
      ALTER TABLE [loja].[Item] ADD [Ativo] bit NOT NULL DEFAULT CAST(1 AS bit);
      ALTER TABLE [loja].[Item] ALTER COLUMN [Nome] nvarchar(40) NOT NULL;
      ALTER TABLE [loja].[Item] ADD CONSTRAINT [FK] FOREIGN KEY ([Pai]) REFERENCES [loja].[Item] ON UPDATE SET NULL;
      EXEC sp_rename N'[loja].[Item].[Nome]', N'Titulo', N'COLUMN';
      EXEC sp_rename N'[loja].[Item].[IX_A]', N'IX_Pai', N'INDEX';
      EXEC sp_rename N'[loja].[Item]', N'Produto';
      INSERT INTO [History] ([Id]) VALUES (N'1');
    END;
    COMMIT;
    GO\n`;

  expect(await skippedBy(script + script)).toEqual([]);

  expect(await rowsOf('loja.produto')).toEqual([{ id: 1, titulo: "d'água", pai: null, ativo: 1 }]);
  expect((await model()).tables.find(({ name }) => name === 'Produto')).toMatchObject({
    columns: [
      { name: 'Id' },
      { name: 'Titulo', type: 'nvarchar(40)', nullable: false },
      { name: 'Pai' },
      { name: 'Ativo', type: 'bit' },
    ],
    indexes: [{ kind: 'primary key' }, { name: 'IX_Pai' }],
    foreignKeys: [{ name: 'FK', onUpdate: 'SET NULL' }],
  });
});

it('reads TRY blocks, dynamic definitions, and statements without semicolons', async () => {
  const skipped = await skippedBy(`BEGIN TRY
      CREATE TABLE Nota (Texto varchar(20)) INSERT Nota SELECT 'a' UNION ALL SELECT 'b' SELECT * FROM Nota
      UPDATE Nota SET Texto = CASE Texto WHEN 'a' THEN 'a\nGO\n' ELSE 'c' END SET NOCOUNT ON
    END TRY BEGIN CATCH DELETE Nota END CATCH
    CREATE STATISTICS s ON Nota (Texto)
    EXEC dbo.sp_executesql @statement = N'CREATE VIEW vNota AS SELECT 1 AS Um'
    GO -- views
    CREATE OR ALTER VIEW vNota AS SELECT Texto FROM Nota`);

  expect(skipped).toEqual([]);
  expect(await rowsOf('vnota')).toEqual([{ texto: 'a\nGO\n' }, { texto: 'c' }]);
});

it('serves timestamps as SSMS and Entity Framework write them', async () => {
  await fixture.server.run(`CREATE TABLE Evento (A datetime2(7), B datetime2, C datetimeoffset)
    INSERT Evento VALUES (CAST(N'2026-03-04T10:30:00.5000000' AS DateTime2), '2026-03-04T10:30:00.5000000Z', '2026-03-04T07:30:00.5000000-03:00')`);

  const [row] = await withSqlServer(fixture.server.url, undefined, (server) =>
    server.query('SELECT * FROM Evento'),
  );
  expect(row).toEqual(['2026-03-04 10:30:00.5', '2026-03-04 10:30:00.5', '2026-03-04 10:30:00.5+00']);
});

it('lists what it skips by line, without passwords, and goes on', async () => {
  const skipped = await skippedBy(`CREATE LOGIN ana WITH PASSWORD = 'segredo'
    GO
    IF HOST_NAME() = 'x'
      CREATE TABLE Talvez (Id int)
    INSERT Talvez VALUES (1)
    INSERT Talvez VALUES (2)
    CREATE TABLE Fim (Id int)
    WHILE 1 = 1 INSERT Fim VALUES (1)
    SELECT * INTO Copia FROM Fim`);

  expect(
    skippedText('a.sql', skipped),
  ).toBe(`Skipped 6 statements of a.sql. A certificate covers only what is served.
  line 1: CREATE LOGIN ana WITH PASSWORD: logins, users and roles are not emulated
  line 4: CREATE TABLE Talvez: the condition of its IF cannot be evaluated
  line 5, 6: INSERT Talvez VALUES: relation "dbo.talvez" does not exist
  line 8: INSERT Fim VALUES: loops are not run
  line 9: SELECT * INTO Copia FROM Fim: the statement is not emulated
`);
  expect(await rowsOf('fim')).toEqual([]);
});

it('puts a constraint on the columns that it lists, also without a comma before it', async () => {
  const skipped = await skippedBy(`CREATE TABLE Agencia (Numero int, Regiao int NULL
      CONSTRAINT PK_Agencia PRIMARY KEY CLUSTERED (numero) WITH (FILLFACTOR = 90))
    CREATE TABLE Conta (Id int PRIMARY KEY WITH (FILLFACTOR = 90), Agencia int, Matriz int FOREIGN KEY REFERENCES Agencia, Abertura date
      CONSTRAINT FK_Conta FOREIGN KEY (Agencia) REFERENCES Agencia (Numero),
      UNIQUE (Agencia, Abertura) CONSTRAINT FK_Id FOREIGN KEY (Id) REFERENCES Agencia ON DELETE CASCADE)`);
  const { tables } = await model();

  expect(skipped).toEqual([]);
  expect(tables.find(({ name }) => name === 'Agencia')).toMatchObject({
    columns: [{ nullable: false }, { nullable: true }],
    indexes: [{ name: 'PK_Agencia', columns: [{ name: 'Numero' }] }],
  });
  const conta = tables.find(({ name }) => name === 'Conta');
  expect(conta.indexes.map(({ columns }) => columns.map(({ name }) => name))).toEqual([
    ['Id'],
    ['Agencia', 'Abertura'],
  ]);
  expect(
    conta.foreignKeys.map(({ name, columns, onDelete }) => `${name} ${columns} ${onDelete}`).sort(),
  ).toEqual(['FK_Conta Agencia NO ACTION', 'FK_Id Id CASCADE', 'foreign_key_Conta_Matriz Matriz NO ACTION']);
});

it('gives text columns the length and the collation that the catalog reports', async () => {
  const skipped =
    await skippedBy(`CREATE TABLE Plano (Codigo varchar(4) PRIMARY KEY, Nome varchar(8), Sigla char(2) COLLATE Latin1_General_CS_AS)
    CREATE TABLE Adesao (Id int PRIMARY KEY, Plano varchar(4) REFERENCES Plano (Codigo))
    INSERT Plano VALUES ('AUTO', 'Carros', 'CA'), ('TMP', 'Teste', NULL), ('OLD', 'Antigo', NULL)
    INSERT Adesao VALUES (1, 'auto')
    DELETE Plano WHERE Nome = 'teste' OR Nome LIKE 'ant%' OR Sigla = 'ca'
    INSERT Plano VALUES ('CASA', 'Casas e apartamentos', NULL)
    INSERT Plano VALUES ('Auto', 'Repetido', NULL)
    ALTER TABLE Plano ALTER COLUMN Nome varchar(3)`);

  expect(skipped).toMatchObject([
    { line: 6, reason: expect.stringContaining('too long') },
    { line: 7, reason: expect.stringContaining('duplicate key') },
    { line: 8, reason: expect.stringContaining('too long') },
  ]);
  expect(await rowsOf('plano')).toEqual([{ codigo: 'AUTO', nome: 'Carros', sigla: 'CA' }]);
  expect(await rowsOf('adesao')).toEqual([{ id: 1, plano: 'auto' }]);
});

it('converts strings to bits and integers to binary values, as SQL Server does', async () => {
  const script = `CREATE TABLE Flags (Ativo bit, Curto binary, Longo binary(2), Nota varchar(5))
    INSERT Flags VALUES ('True', 1, 258, 'true'), (N'false', 0, 1, NULL)`;

  expect(await skippedBy(script)).toEqual([]);
  expect(await rowsOf('flags')).toEqual([
    { ativo: 0, curto: Buffer.of(0), longo: Buffer.of(0, 1), nota: null },
    { ativo: 1, curto: Buffer.of(1), longo: Buffer.of(1, 2), nota: 'true' },
  ]);
});

it('stores any number but 0 in a bit column as 1, however it gets there', async () => {
  const script = `CREATE TABLE Autor (Id int, Contrato bit, Velho bit, Nivel int)
    INSERT Autor VALUES (1, 3, NULL, 7), (2, 0, '2', 0)
    INSERT Autor VALUES (3, 0.4, -1, CAST(5 AS bit))
    INSERT Autor SELECT 4, Nivel, 0, NULL FROM Autor WHERE Id = 1
    ALTER TABLE Autor ALTER COLUMN Nivel bit
    ALTER TABLE Autor ALTER COLUMN Velho int
    ALTER TABLE Autor ADD Novo bit, Extra bit
    ALTER TABLE Autor DROP COLUMN Extra
    EXEC sp_rename 'Autor.Novo', 'Ativo', 'COLUMN'
    UPDATE Autor SET Ativo = Id + 1, Velho = 9 WHERE Id = 1`;

  expect(await skippedBy(script)).toEqual([]);
  expect(await rowsOf('autor')).toEqual([
    { id: 1, contrato: 1, velho: 9, nivel: 1, ativo: 1 },
    { id: 2, contrato: 0, velho: 1, nivel: 0, ativo: null },
    { id: 3, contrato: 1, velho: 1, nivel: 1, ativo: null },
    { id: 4, contrato: 1, velho: 0, nivel: null, ativo: null },
  ]);
});

it('runs sp_addtype, and reads money literals', async () => {
  const script = `execute sp_addtype tid     ,'varchar(6)'  ,'NOT NULL'
    EXEC dbo.sp_addtype N'preco', money
    CREATE TABLE Titulos (Id tid, Preco preco, Nota varchar(9))
    INSERT Titulos VALUES ('a', $19.99, '$1.00'), ('b', -$5, NULL)
    UPDATE Titulos SET Preco = Preco + $1 WHERE Id = 'b'`;

  expect(await skippedBy(script)).toEqual([]);
  expect(await rowsOf('titulos')).toEqual([
    { id: 'a', preco: '19.9900', nota: '$1.00' },
    { id: 'b', preco: '-4.0000', nota: null },
  ]);
});
