import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { acceptCase, openMigrationFixture } from '../../test/services/builders/sqlserver.ts';
import type { Certificate } from './state/certificate.ts';
import { readMigration } from './view.ts';

let fixture: Awaited<ReturnType<typeof openMigrationFixture>>;

type Validated = { certificate: Certificate };

beforeAll(async () => {
  fixture = await openMigrationFixture(`
CREATE TABLE dbo.Segmento (Nome varchar(40) COLLATE Latin1_General_CI_AI NOT NULL PRIMARY KEY);
CREATE TABLE dbo.Grupo (
  Codigo char(6) NOT NULL PRIMARY KEY,
  Prazo smallint NOT NULL CHECK (Prazo BETWEEN 1 AND 240),
  Taxa decimal(7,4) NOT NULL,
  [Order] int NULL,
  [Percentual Mensal] AS CAST((100 + Taxa) / Prazo AS decimal(9,4)) PERSISTED
);
CREATE TABLE dbo.Cota (
  Id int IDENTITY(10,5) PRIMARY KEY,
  Grupo char(6) NOT NULL REFERENCES dbo.Grupo,
  Credito money NOT NULL
);
GO
ALTER TABLE dbo.Cota ENABLE CHANGE_TRACKING
GO
CREATE VIEW dbo.vVenda AS SELECT g.Codigo AS Grupo, c.Credito, ISNULL(g.[Order], 0) AS Ordem FROM dbo.Grupo g JOIN dbo.Cota c ON c.Grupo = g.Codigo
GO
CREATE VIEW dbo.[Até mil reais] AS SELECT Grupo, Credito FROM dbo.vVenda WHERE Credito <= 1000
GO
CREATE TRIGGER dbo.tr_Cota ON dbo.Cota AFTER UPDATE AS PRINT 'x'
GO
INSERT INTO dbo.Segmento VALUES ('Imóvel');
INSERT INTO dbo.Grupo (Codigo, Prazo, Taxa) VALUES ('G1', 60, 17), ('G2', 80, 15);
INSERT INTO dbo.Cota (Grupo, Credito) VALUES ('G1', 30000), ('G2', 999.99), ('G1', 500);
`);
  await fixture.migrate('plan', '--into', fixture.plan, '--name', 'vendas');
  await fixture.review(acceptCase);
  await fixture.migrate('run', fixture.plan);
});

afterAll(() => fixture.close());

const credits = async (): Promise<unknown[]> => {
  const { rows } = await fixture.target.pool.query('SELECT id, credito FROM vendas.cota ORDER BY id');
  return rows.map(({ id, credito }) => [id, credito]);
};

describe('a migration', () => {
  it('validate issues a certificate that covers the tables, views, keys and identity columns', async () => {
    const { certificate } = await fixture.migrate<Validated>('validate', fixture.plan);
    expect(certificate.tables.map(({ source, rows }) => [source, rows])).toEqual([
      ['dbo.Cota', 3],
      ['dbo.Grupo', 2],
      ['dbo.Segmento', 1],
    ]);
    expect(certificate.computed.map(({ source, rows }) => [source, rows])).toEqual([
      ['dbo.Grupo', 2],
      ['dbo.Até mil reais', 2],
      ['dbo.vVenda', 3],
    ]);
    expect(certificate.constraints).toMatchObject({ keys: 3, foreignKeys: 1, notValidated: [] });
    expect(certificate.identities).toEqual([{ column: 'vendas.cota.id', next: '25' }]);
  });

  it('copies later changes, found by change tracking or by range hashes', async () => {
    await fixture.server.pool.query(`UPDATE dbo.cota SET credito = credito + 0.0001 WHERE id = 15`);
    await fixture.server.pool.query(`INSERT INTO dbo.cota (grupo, credito) VALUES ('G2', 7)`);
    await fixture.server.pool.query(`UPDATE dbo.grupo SET prazo = 61 WHERE codigo = 'G1'`);
    await fixture.migrate('run', fixture.plan);
    expect(await credits()).toEqual([
      [10, '30000.0000'],
      [15, '999.9901'],
      [20, '500.0000'],
      [25, '7.0000'],
    ]);
    const { rows } = await fixture.target.pool.query(
      `SELECT prazo, percentual_mensal FROM vendas.grupo WHERE codigo = 'g1'`,
    );
    expect(rows).toEqual([{ prazo: 61, percentual_mensal: '1.9180' }]);
  });

  it('reads a table again if its tracked changes have expired in the source', async () => {
    await fixture.server.pool.query('ALTER TABLE dbo.cota DISABLE TRIGGER track');
    await fixture.server.pool.query('UPDATE dbo.cota SET credito = 8 WHERE id = 25');
    await fixture.server.pool.query(
      'UPDATE sys.change_tracking_tables SET min_valid_version = sys.commit_version()',
    );
    await fixture.migrate('run', fixture.plan);
    expect((await credits()).at(-1)).toEqual([25, '8.0000']);
  });

  it('detects a single value that differs by 0.0001, and signs no certificate', async () => {
    await fixture.target.pool.query('UPDATE vendas.cota SET credito = credito + 0.0001 WHERE id = 20');
    await expect(fixture.migrate('validate', fixture.plan)).rejects.toMatchObject({
      found: {
        values: [
          {
            table: 'dbo.Cota',
            side: 'target',
            key: ['20'],
            column: 'credito',
            copied: '500.0000',
            found: '500.0001',
          },
        ],
        witnesses: [{ column: 'Credito' }],
      },
    });
    await fixture.target.pool.query('UPDATE vendas.cota SET credito = credito - 0.0001 WHERE id = 20');
  });

  it('rejects a source whose tables have changed since the plan was made', async () => {
    await fixture.server.pool.query(
      "UPDATE sys.columns SET declared = 'int', name = 'Meses' WHERE name = 'Prazo'",
    );
    await expect(fixture.migrate('run', fixture.plan)).rejects.toThrow('have changed since the plan');
    await fixture.server.pool.query(
      "UPDATE sys.columns SET declared = 'smallint', name = 'Prazo' WHERE name = 'Meses'",
    );
  });

  it("a migration's status has its certificate, and shows the copy, transform and proof stages as started but not the write freeze", async () => {
    const shown = await readMigration(fixture.target.pool, 'vendas');
    expect(shown).toMatchObject({
      id: 'vendas',
      columns: 8,
      identicalColumns: 8,
      certificate: { jws: expect.stringMatching(/^ey/) },
    });
    expect(shown?.stages.map(({ from }) => from !== null)).toEqual([true, true, true, false]);
  });
});

describe('cutover', () => {
  const marks = (): Promise<string> => readFile(join(fixture.env.LASTRO_HOME ?? '', 'marks'), 'utf8');
  const cutover = (freeze: string, ...more: string[]): Promise<Validated> => {
    const mark = (word: string): string => `echo ${word} >> ${join(fixture.env.LASTRO_HOME ?? '', 'marks')}`;
    const hooks = [
      '--freeze',
      `${mark('freeze')}; ${freeze}`,
      '--thaw',
      mark('thaw'),
      '--switch',
      mark('switch'),
    ];
    return fixture.migrate('cutover', fixture.plan, ...hooks, ...more);
  };

  it('a cutover makes the source database writable again if the command that stops writes fails or the write freeze lasts too long', async () => {
    await expect(cutover('exit 3')).rejects.toThrow('failed with 3');
    await expect(cutover('true', '--max-freeze', '0.001')).rejects.toThrow('longer than 0.001 s');
    expect(await marks()).toBe('freeze\nthaw\nfreeze\nthaw\n');
    expect((await readMigration(fixture.target.pool, 'vendas'))?.state).toBe('copied');
  });

  it('a cutover stops writes to the source database, issues a certificate and switches to the target, after which copying is refused', async () => {
    await writeFile(join(fixture.env.LASTRO_HOME ?? '', 'marks'), '');
    const { certificate } = await cutover('true');
    expect(certificate.freeze).not.toBeNull();
    expect(await marks()).toBe('freeze\nswitch\n');
    await expect(fixture.migrate('run', fixture.plan)).rejects.toThrow('was switched over');
  });

  it("scripts the target's changes since the switch as T-SQL on rollback", async () => {
    await fixture.target.pool.query("INSERT INTO vendas.cota (grupo, credito) VALUES ('G1', 12.5)");
    await fixture.target.pool.query('DELETE FROM vendas.cota WHERE id = 10');
    await fixture.target.pool.query('UPDATE vendas.cota SET credito = 1 WHERE id = 15');
    const { statements } = await fixture.migrate<{ statements: string[] }>('rollback', fixture.plan);
    expect(statements.filter((line) => /^(SET ID|INSERT|UPDATE|DELETE)/.test(line))).toEqual([
      'SET IDENTITY_INSERT [dbo].[Cota] ON;',
      'DELETE FROM [dbo].[Cota] WHERE [Id] = 10;',
      'UPDATE [dbo].[Cota] SET [Credito] = 1.0000 WHERE [Id] = 15;',
      "INSERT INTO [dbo].[Cota] ([Id], [Grupo], [Credito]) VALUES (30, N'G1', 12.5000);",
      'SET IDENTITY_INSERT [dbo].[Cota] OFF;',
    ]);
  });
});
