// @module-tag slow
import { appendFile, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { encodingOf } from '../../../sandbox/sqlserver/encode.ts';
import {
  openMigrationFixture,
  type StandInFixture,
  withMigration,
} from '../../../test/services/builders/sqlserver.ts';
import { withSqlServer } from '../sqlserver/connection.ts';
import type { Certificate } from '../state/certificate.ts';
import type { Assessment } from './assess.ts';

const idsOf = ({ findings }: Assessment, kind?: string): string[] =>
  findings.filter((finding) => kind === undefined || finding.kind === kind).map(({ id }) => id);

const ordinary = `
CREATE TABLE dbo.Boleto (Id int PRIMARY KEY, Valor money NOT NULL, Multa money NULL DEFAULT 2,
  Total AS CAST(Valor + Multa AS decimal(19,4)) PERSISTED, Idade AS DATEDIFF(day, 0, getdate()), Digito AS dbo.Digito(Id));
INSERT INTO dbo.Boleto (Id, Valor) VALUES (1, 100);
CREATE TABLE dbo.Ata (Id int PRIMARY KEY, Texto ntext NULL, Nota text NULL, Imagem image NULL, Autor sysname NULL DEFAULT suser_sname());
INSERT INTO dbo.Ata VALUES (1, N'Assembleia aberta', 'ok', 0x01ff, NULL), (2, NULL, NULL, NULL, NULL);
CREATE TABLE dbo.Taxa (Id int PRIMARY KEY, Valor decimal(7,4) NOT NULL, Grande decimal(38,0) NULL);
INSERT INTO dbo.Taxa VALUES (1, -1, ${'9'.repeat(38)}), (2, 15, ${'9'.repeat(38)});
ALTER TABLE dbo.Taxa WITH NOCHECK ADD CONSTRAINT CK_Taxa CHECK (Valor >= 0);
CREATE TABLE dbo.Login (Id int PRIMARY KEY, Email varchar(80) NULL, Apagado bit NOT NULL, Bio nvarchar(max) NULL);
CREATE UNIQUE INDEX UX_Login ON dbo.Login (Email) WHERE Apagado = 0;
CREATE INDEX IX_Login ON dbo.Login (Apagado) INCLUDE (Bio);
INSERT INTO dbo.Login VALUES (1, 'a@example.com', 0, NULL), (2, NULL, 0, NULL);
CREATE COLUMNSTORE INDEX NCCI_Taxa ON dbo.Taxa (Id, Valor);
CREATE SEQUENCE dbo.SeqProposta START WITH 5001;
CREATE TABLE dbo.Proposta (Numero bigint NOT NULL DEFAULT NEXT VALUE FOR dbo.SeqProposta PRIMARY KEY, Nome nvarchar(40) NULL);
INSERT INTO dbo.Proposta (Nome) VALUES (N'Ana');
CREATE TABLE dbo.Contrato (Id numeric(18,0) IDENTITY(1,1) PRIMARY KEY, Nome varchar(20) NULL);
CREATE TABLE dbo.Aditivo (Id int PRIMARY KEY, Contrato numeric(18,0) NOT NULL REFERENCES dbo.Contrato (Id));
INSERT INTO dbo.Contrato (Nome) VALUES ('um');
INSERT INTO dbo.Aditivo VALUES (1, 1);
CREATE TABLE dbo.Lance (Id int PRIMARY KEY, Em datetimeoffset(3) NOT NULL DEFAULT sysdatetimeoffset());
INSERT INTO dbo.Lance VALUES (1, '2026-03-02 10:00:00.000 -03:00');
SET ANSI_PADDING OFF;
CREATE TABLE dbo.Agencia (Id int PRIMARY KEY, Digito char(4) NULL);
SET ANSI_PADDING ON;
INSERT INTO dbo.Agencia VALUES (1, '7'), (2, '1234');
CREATE TABLE dbo.Cliente (Id int PRIMARY KEY, Cpf char(11) NOT NULL);
CREATE UNIQUE INDEX UX_Cliente ON dbo.Cliente (Cpf);
ALTER INDEX UX_Cliente ON dbo.Cliente DISABLE;
INSERT INTO dbo.Cliente VALUES (1, '00000000191'), (2, '00000000191');
CREATE TABLE dbo.Ficha (Id int PRIMARY KEY,
  Cep varchar(8) NOT NULL CONSTRAINT CK_Ficha_Cep CHECK (Cep NOT LIKE '%[^0-9]%'),
  Uf char(2) NOT NULL CONSTRAINT CK_Ficha_Uf CHECK (Uf IN ('SP', 'RJ')),
  Nome varchar(40) NOT NULL CONSTRAINT CK_Ficha_Nome CHECK (ISNUMERIC(Nome) = 0),
  CriadaEm datetime NOT NULL DEFAULT getdate(), Dia varchar(8) NOT NULL DEFAULT CONVERT(varchar(8), getdate(), 112),
  Lote varchar(30) NOT NULL DEFAULT CAST(2026 AS varchar), Ano smallint NOT NULL DEFAULT YEAR(getdate()));
INSERT INTO dbo.Ficha (Id, Cep, Uf, Nome) VALUES (1, '01310100', 'SP', 'MARIA');
CREATE TABLE dbo.Larga (Id int PRIMARY KEY, ${Array.from({ length: 560 }, (_, at) => `C${at} int NULL`)});
INSERT INTO dbo.Larga (Id, C559) VALUES (1, 7);
CREATE TABLE dbo.Saldo (Id int PRIMARY KEY, De datetime2(3) GENERATED ALWAYS AS ROW START NOT NULL,
  Ate datetime2(3) GENERATED ALWAYS AS ROW END NOT NULL, PERIOD FOR SYSTEM_TIME (De, Ate))
  WITH (SYSTEM_VERSIONING = ON (HISTORY_TABLE = dbo.SaldoAntigo));
CREATE TABLE dbo.tmp_carga (Id int NULL);
CREATE SYNONYM dbo.Clientes FOR dbo.Cliente;
GO
CREATE VIEW dbo.vLance AS SELECT Id, Em FROM dbo.Lance
GO
CREATE VIEW dbo.vCarga AS SELECT Id FROM dbo.tmp_carga
GO
CREATE VIEW dbo.vHoje AS SELECT getdate() AS Agora
GO
CREATE VIEW dbo.vMaior AS SELECT GREATEST(Id, 2) AS Id FROM dbo.Cliente
GO
CREATE PROCEDURE dbo.Fechar AS RETURN
GO
CREATE TRIGGER dbo.tr_Ata ON dbo.Ata AFTER INSERT AS RETURN
`;

describe('a database with ordinary features', () => {
  let fixture: StandInFixture;
  let assessment: Assessment;
  let certificate: Certificate;
  const rows = async (sql: string): Promise<unknown[]> => (await fixture.target.pool.query(sql)).rows;

  beforeAll(async () => {
    fixture = await openMigrationFixture(ordinary);
    assessment = await fixture.migrate('assess', '--exclude', 'tmp_*');
    expect(await rows("SELECT FROM pg_class WHERE relname = 'boleto'")).toEqual([]);
    certificate = await fixture.move('--exclude', 'tmp_*');
  });

  afterAll(() => fixture.close());

  it("the simulated SQL Server stores expressions as the real server's catalog spells them", async () => {
    const definitions = await fixture.server.pool.query(
      'SELECT definition FROM sys.check_constraints UNION ALL SELECT definition FROM sys.default_constraints UNION ALL SELECT filter_definition FROM sys.indexes',
    );
    expect(definitions.rows.map(({ definition }) => definition)).toEqual(
      expect.arrayContaining([
        ...[
          '((2))',
          '([Valor]>=(0))',
          '([Apagado]=(0))',
          '(NEXT VALUE FOR [dbo].[SeqProposta])',
          '(datepart(year,getdate()))',
        ],
        ...[
          "(NOT [Cep] like '%[^0-9]%')",
          "([Uf]='RJ' OR [Uf]='SP')",
          '(CONVERT([varchar](8),getdate(),(112)))',
        ],
      ]),
    );
  });

  it('lists the objects that are not migrated in the inventory', () => {
    const unmoved = assessment.inventory.filter(({ status }) => status !== 'moved');
    expect(unmoved.map(({ kind, name, status }) => `${status} ${kind} ${name}`).sort()).toEqual([
      'left-behind index dbo.Taxa.NCCI_Taxa',
      'left-behind key dbo.Cliente.UX_Cliente',
      'left-behind synonym dbo.Clientes',
      'left-behind table dbo.tmp_carga',
      'left-behind view dbo.vCarga',
      'manual check dbo.Ficha.CK_Ficha_Nome',
      'manual column dbo.Boleto.Idade',
      'manual computed dbo.Boleto.Digito',
      'manual default dbo.Ata.Autor',
      'manual procedure dbo.Fechar',
      'manual trigger dbo.Ata.tr_Ata',
      'manual view dbo.vMaior',
    ]);
    expect(idsOf(assessment)).toEqual(
      expect.arrayContaining([
        'untrusted:dbo.Taxa.CK_Taxa',
        'case:dbo.Ficha',
        'temporal:dbo.Saldo',
        'index:dbo.Login.IX_Login',
        `time-zone:${assessment.database}`,
      ]),
    );
    expect(assessment).toMatchObject({ rehearsal: { expressions: 11 }, maxLobKb: 1 });
  });

  it('the certificate lists the objects that were not migrated and what the comparison did not prove', () => {
    const unmoved = assessment.inventory
      .filter(({ status }) => status !== 'moved')
      .map(({ kind, name }) => `${kind} ${name}`);
    expect(certificate.leftBehind?.map(({ kind, name }) => `${kind} ${name}`).sort()).toEqual(
      [...unmoved, 'system-versioning dbo.Saldo'].sort(),
    );
    expect(certificate.notProven).toEqual([
      expect.stringContaining('not frozen'),
      expect.stringContaining('future rows'),
    ]);
    expect(certificate.accepted).toContainEqual(
      expect.objectContaining({ finding: 'view:dbo.vHoje', words: 'Its rows were not compared.' }),
    );
  });

  it('a migration keeps column defaults and computed columns', async () => {
    expect(await rows('INSERT INTO p.boleto (id, valor) VALUES (3, 10) RETURNING multa, total')).toEqual([
      { multa: '2.0000', total: '12.0000' },
    ]);
    const local = "now() AT TIME ZONE 'UTC' - interval '3 hours'";
    expect(
      await rows(`INSERT INTO p.ficha (id, cep, uf, nome) VALUES (2, '1', 'sp', 'x') RETURNING lote, abs(extract(epoch FROM criadaem - (${local}))) < 600 AS local,
        dia = to_char(criadaem, 'YYYYMMDD') AS dia, ano = extract(year FROM criadaem) AS ano`),
    ).toEqual([{ lote: '2026', local: true, dia: true, ano: true }]);
    expect(await rows('INSERT INTO p.lance (id) VALUES (2) RETURNING em_offset')).toEqual([
      { em_offset: -180 },
    ]);
    await rows(
      'DELETE FROM p.boleto WHERE id = 3; DELETE FROM p.ficha WHERE id = 2; DELETE FROM p.lance WHERE id = 2',
    );
  });

  it('a migration keeps check constraints and filtered indexes', async () => {
    await expect(
      rows("INSERT INTO p.ficha (id, cep, uf, nome) VALUES (3, 'ABC', 'SP', 'x')"),
    ).rejects.toThrow('ck_ficha_cep');
    await expect(rows('INSERT INTO p.taxa VALUES (3, -2)')).rejects.toThrow('ck_taxa');
    await expect(rows('INSERT INTO p.login VALUES (3, NULL, false)')).rejects.toThrow('duplicate key');
    expect(await rows("SELECT FROM pg_indexes WHERE indexdef LIKE '%WHERE (apagado = false)'")).toHaveLength(
      1,
    );
    expect(certificate.constraints.notValidated).toEqual(['p.taxa.ck_taxa']);
  });

  it('preserves sequences, time zone offsets in views, unpadded strings and tables with hundreds of columns', async () => {
    expect(certificate.sequences).toEqual([
      { source: 'dbo.SeqProposta', target: 'p.seqproposta', next: '5002' },
    ]);
    expect(await rows('INSERT INTO p.proposta DEFAULT VALUES RETURNING numero')).toEqual([
      { numero: '5002' },
    ]);
    await rows('DELETE FROM p.proposta WHERE numero = 5002');
    expect(await rows('SELECT em_offset FROM p.vlance')).toEqual([{ em_offset: -180 }]);
    expect(await rows('SELECT digito FROM p.agencia WHERE id = 1')).toEqual([{ digito: '7' }]);
    expect(certificate.tables.find(({ source }) => source === 'dbo.Larga')?.witnesses.at(-1)).toEqual({
      column: 'C559',
      values: '1',
      sum: '7',
    });
  });

  it('a migration can be run again despite old rows that violate a check constraint, a new source table and a manually written view', async () => {
    await fixture.server.run(
      'UPDATE dbo.Taxa SET Valor = 16 WHERE Id = 2; CREATE TABLE dbo.tmp_x (Id int NULL)',
    );
    const file = (await readdir(join(fixture.plan, 'views'))).find((name) => name.includes('vmaior')) ?? '';
    await appendFile(
      join(fixture.plan, 'views', file),
      'CREATE VIEW p.vmaior AS SELECT greatest(id, 2) AS id FROM p.cliente;',
    );
    await fixture.review(
      (plan) =>
        void plan.tables.splice(
          plan.tables.findIndex(({ source }) => source === 'dbo.Agencia'),
          1,
        ),
    );
    await fixture.migrate('plan', '--update', fixture.plan);
    await fixture.migrate('run', fixture.plan);
    const { certificate: again } = await fixture.migrate<{ certificate: Certificate }>(
      'validate',
      fixture.plan,
    );
    expect(again.computed.map(({ source }) => source)).toContain('dbo.vMaior');
    expect(
      again.leftBehind
        ?.filter(({ kind }) => kind === 'table')
        .map(({ name }) => name)
        .sort(),
    ).toEqual(['dbo.Agencia', 'dbo.tmp_carga', 'dbo.tmp_x']);
  });

  it('the simulated SQL Server rejects COUNT_BIG on an ntext column, as the real server does', async () => {
    const count = withSqlServer(fixture.server.url, undefined, (server) =>
      server.query('SELECT COUNT_BIG([Texto]) FROM [dbo].[Ata]'),
    );
    await expect(count).rejects.toMatchObject({ number: 8117 });
  });

  it('leaves nothing in the target after a rollback', async () => {
    await fixture.migrate('rollback', fixture.plan);
    expect(await rows("SELECT FROM pg_namespace WHERE nspname = 'p'")).toEqual([]);
  });
});

it('every migration command refuses a SQL Server login that cannot see everything in the source database', () =>
  withMigration(
    `CREATE TABLE dbo.Conta (Id int PRIMARY KEY, Nome varchar(9) NULL DEFAULT 'x', Cpf char(11) MASKED WITH (FUNCTION = 'default()') NULL);
     CREATE TABLE dbo.Cartao (Id int PRIMARY KEY, Numero char(16) ENCRYPTED WITH (ENCRYPTION_TYPE = RANDOMIZED) NULL);
     INSERT INTO dbo.Conta VALUES (1, 'MARIA', NULL)`,
    async ({ server, migrate, assess, move, plan, review, target }) => {
      expect(idsOf(await assess(), 'refused')).toEqual(['encrypted:dbo.Cartao.Numero']);
      await move('--include', 'dbo.conta', '--collation', 'all', '--time-zone', 'America/Sao_Paulo');
      expect((await target.pool.query("SELECT FROM p.conta WHERE nome = 'maria'")).rowCount).toBe(1);
      await expect(migrate('assess', '--include', 'Contas')).rejects.toThrow('matches "Contas"');
      await expect(migrate('assess', '--time-zone', 'Asia/Tokyo')).rejects.toThrow(
        'the source is at UTC-03:00',
      );
      for (const [permission, finding] of [
        ['VIEW DEFINITION', 'lacks VIEW DEFINITION'],
        ['VIEW DEFINITION ON dbo.Cartao', 'lacks VIEW DEFINITION'],
        ['UNMASK', 'masked:dbo.Conta.Cpf'],
        ['SELECT ON dbo.Conta', 'permission:dbo.Conta'],
      ]) {
        await server.run(`DENY ${permission} TO reader`);
        await expect(migrate('validate', plan)).rejects.toThrow(finding);
        await server.run(`GRANT ${permission} TO reader`);
      }
      await server.run(
        'CREATE SECURITY POLICY dbo.PorAgencia ADD FILTER PREDICATE dbo.Propria(Id) ON dbo.Conta',
      );
      await expect(migrate('run', plan)).rejects.toThrow('row-security:dbo.Conta');
      await review(({ accepted }) =>
        accepted.push({ finding: 'row-security:dbo.Conta', by: 'the test', reason: 'sees all' }),
      );
      const { certificate } = await migrate<{ certificate: Certificate }>('validate', plan);
      expect(certificate.notProven?.at(-1)).toContain('security policy');
      await server.pool.query('UPDATE sys.default_constraints SET definition = NULL');
      await expect(migrate('assess', '--include', 'Conta')).rejects.toMatchObject({ exitCode: 1 });
      await expect(migrate('plan', '--into', `${plan}2`)).rejects.toThrow('lacks VIEW DEFINITION');
    },
  ));

it("a foreign key value that differs from its parent's only by trailing spaces is counted by `migrate assess`, and named by `migrate run`", () =>
  withMigration(
    `CREATE TABLE dbo.Filial (Sigla varchar(6) PRIMARY KEY);
     CREATE TABLE dbo.Venda (Id int PRIMARY KEY, Filial varchar(6) NOT NULL CONSTRAINT FK_Venda REFERENCES dbo.Filial (Sigla));
     INSERT INTO dbo.Filial VALUES ('SP'), ('R' + chr(9))`,
    async ({ migrate, assess, plan, server }) => {
      // SQL Server takes 'SP ' for 'SP'. The stand-in does not, so the key is dropped from its storage.
      await server.pool.query('ALTER TABLE dbo.venda DROP CONSTRAINT fk_venda');
      await server.run("INSERT INTO dbo.Venda VALUES (1, 'SP'), (2, 'SP ')");

      expect((await assess()).findings).toEqual(
        expect.arrayContaining([
          expect.objectContaining({ id: 'blanks:dbo.Venda.FK_Venda', kind: 'refused', values: 1 }),
          expect.objectContaining({ id: 'key-text:dbo.Filial.Sigla', values: 1 }),
        ]),
      );
      await migrate('plan', '--into', plan, '--name', 'p');
      const conflict = {
        message: expect.stringContaining('fk_venda'),
        detail: expect.stringContaining('(filial)=(SP )'),
      };
      expect(await migrate('run', plan)).toMatchObject({ conflict });
      await expect(migrate('run', plan)).rejects.toMatchObject({ exitCode: 1, conflict });
    },
  ));

it('reports DDL that PostgreSQL rejects and expressions that the two databases evaluate differently', () => {
  const columns = Array.from({ length: 2 }, (_, at) => `[Valor${' '.repeat(at)}] int NULL`);
  return withMigration(
    `CREATE TABLE dbo.Dupla (Id int PRIMARY KEY, ${columns});
     CREATE TABLE dbo.Conta (Id int PRIMARY KEY, Lote varchar(9) NULL DEFAULT 'a', Vezes smallmoney NULL, Dobro AS Vezes + Vezes)`,
    async ({ assess }) => {
      const assessment = await assess();
      expect(idsOf(assessment, 'refused')).toEqual(expect.arrayContaining(['rejected:dbo.Dupla']));
      expect(
        assessment.findings
          .filter(({ id }) => /^(evaluation|overflow):/.test(id))
          .map(({ id, words }) => [id, words.replace(/.*\. /, '')]),
      ).toEqual([
        ['evaluation:dbo.Conta.Lote', 'SQL Server gives "b" and PostgreSQL "a"'],
        [
          'overflow:dbo.Conta.Dobro',
          'With Vezes = "-214748.3648", SQL Server gives an error and PostgreSQL "-429496.7296"',
        ],
      ]);
    },
    {
      recorded: async (sql) => {
        if (!sql.includes("CAST(( 'a' )")) return undefined;
        const rows = async function* () {
          yield [['0', 'b']];
        };
        return {
          columns: ['int', 'varchar(9)'].map((type) => ({ name: '', encoding: encodingOf(type) })),
          rows: rows(),
        };
      },
    },
  );
});
