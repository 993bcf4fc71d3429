import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { consorcioScript } from '../../sandbox/consorcio/script.ts';
import {
  acceptCase,
  type MigrationFixture,
  openMigrationFrom,
  standInZone,
} from '../../test/services/builders/sqlserver.ts';
import type { Finding } from './plan/finding.ts';
import type { Plan } from './plan/plan-file.ts';
import { openSqlServer } from './sqlserver/connection.ts';
import type { Certificate } from './state/certificate.ts';

// Tests against a real T-SQL server: SQL Server, or Babelfish for PostgreSQL. LASTRO_TEST_TDS holds its
// address, with a login that can create databases: sqlserver://sa:secret@127.0.0.1:1433/master?encrypt=false
const address = process.env.LASTRO_TEST_TDS;

/** Comma-separated paths of scripts that create sample databases, such as Chinook and Northwind. */
const scripts = process.env.LASTRO_TEST_TSQL?.split(',') ?? [];

const batches = [
  'CREATE TYPE dbo.Nome FROM nvarchar(50) NULL',
  `CREATE TABLE dbo.Grupo (
     Codigo char(6) NOT NULL PRIMARY KEY, Prazo smallint NOT NULL CHECK (Prazo BETWEEN 1 AND 240), Taxa decimal(7,4) NOT NULL,
     [Order] int NULL, [Percentual Mensal] AS CAST((100 + Taxa) / Prazo AS decimal(9,4)) PERSISTED)`,
  `CREATE TABLE dbo.Cota (
     Id uniqueidentifier NOT NULL PRIMARY KEY, Grupo char(6) NOT NULL REFERENCES dbo.Grupo, Credito money NOT NULL,
     Indice decimal(28,13) NOT NULL, Em datetime2(6) NULL, Relogio datetime NULL, Instante datetimeoffset(3) NULL, Ativa bit NULL,
     Texto nvarchar(max) NULL, Foto varbinary(max) NULL, Peso float NULL, Medida real NULL, Titular dbo.Nome)`,
  'CREATE TABLE dbo.Numero (N bigint IDENTITY(100,5) PRIMARY KEY, Canal varchar(20) NOT NULL)',
  "INSERT INTO dbo.Grupo (Codigo, Prazo, Taxa) VALUES ('G1', 60, 17), ('G2', 80, 15)",
  `INSERT INTO dbo.Cota VALUES
     ('15FB045F-DB6A-269D-6473-0123456789AB', 'G1', 922337203685477.5807, -67723280.09282985, '2026-12-05 16:56:49.181231',
      '2026-06-26 12:00:00.997', '2026-12-17 10:00:00.5 -03:00', 1, REPLICATE(CAST(N'ção ' AS nvarchar(max)), 25000), 0x00FF, 0.1, 0.1, N'Zoë'),
     ('05FB045F-DB6A-269D-6473-0123456789FF', 'G2', 12.345, 1, NULL, NULL, NULL, 0, N'😀', NULL, 1e300, -2.5, NULL)`,
  "INSERT INTO dbo.Numero (Canal) VALUES ('boleto'), ('débito'), ('pix')",
  'CREATE VIEW dbo.vCota AS SELECT g.Codigo AS Grupo, c.Credito, ISNULL(g.[Order], 0) AS Ordem FROM Cota c JOIN Grupo g ON g.Codigo = c.Grupo WHERE c.Ativa = 1',
];

/** Splits a script into batches, omitting those that create, alter, drop or select a database. */
const batchesOf = (script: string): string[] =>
  script
    .replace(/^\ufeff/, '')
    .split(/^\s*GO\s*;?\s*$/im)
    .filter((batch) => batch.trim() !== '' && !/\b(CREATE|ALTER|DROP) DATABASE\b|^\s*USE\b/im.test(batch));

async function* consorcio(): AsyncGenerator<string> {
  for await (const part of consorcioScript({ parcelas: 20_000, seed: 1 })) yield* batchesOf(part);
}

const base = `lastro_${process.pid}`;

const runOn = async (database: string, sql: AsyncIterable<string> | Iterable<string>): Promise<string> => {
  const url = new URL(address ?? '');
  url.pathname = `/${database}`;
  const server = await openSqlServer(url.href);
  for await (const batch of sql) await server.query(batch);
  server.close();
  return url.href;
};

/** Edits the generated plan.json, as a reviewer would. */
const review = async (fixture: MigrationFixture, change: (plan: Plan) => void): Promise<void> => {
  const path = join(fixture.plan, 'plan.json');
  const plan = JSON.parse(await readFile(path, 'utf8')) as Plan;
  change(plan);
  await writeFile(path, JSON.stringify(plan));
};

describe.skipIf(!address)(
  `migrating databases from a real T-SQL server to PostgreSQL${address ? '' : ' (skipped: LASTRO_TEST_TDS is not set)'}`,
  () => {
    let fixture: MigrationFixture | undefined;

    const openBase = async (batches: AsyncIterable<string> | Iterable<string>): Promise<MigrationFixture> => {
      await runOn('master', [`CREATE DATABASE ${base}`]);
      fixture = await openMigrationFrom(await runOn(base, batches));
      return fixture;
    };

    /** Migrates and validates the whole database, accepting all losses. */
    const move = async (
      opened: MigrationFixture,
      change: (plan: Plan) => void = () => {},
    ): Promise<Certificate> => {
      const { findings } = await opened.migrate<{ findings: Finding[] }>('assess');
      await opened.migrate('plan', '--into', opened.plan, '--name', 'base', ...standInZone);
      let hasViews = true;
      await review(opened, (plan) => {
        for (const { id, kind } of findings)
          if (kind === 'loses') plan.accepted.push({ finding: id, by: 'the test', reason: 'it is known' });
        acceptCase(plan);
        plan.accepted.push({ finding: 'view:*', by: 'the test', reason: 'it is known' });
        change(plan);
        hasViews = plan.views.length > 0;
      });
      if (!hasViews) await rm(join(opened.plan, 'views'), { recursive: true, force: true });
      await opened.migrate('plan', '--update', opened.plan);
      await opened.migrate('run', opened.plan);
      return (await opened.migrate<{ certificate: Certificate }>('validate', opened.plan)).certificate;
    };

    afterEach(async () => {
      await fixture?.close();
      fixture = undefined;
      await runOn('master', [`DROP DATABASE IF EXISTS ${base}`]);
    });

    it('migrates and certifies a database with every value intact', async () => {
      const opened = await openBase(batches);
      const certificate = await move(opened);
      expect(certificate.tables.map(({ rows }) => rows)).toEqual([2, 2, 3]);
      expect(certificate.computed.map(({ rows }) => rows)).toEqual([2, 1]);
      expect(certificate.identities).toEqual([{ column: 'base.numero.n', next: '115' }]);
      const { rows } = await opened.target.pool.query(
        `SELECT credito, indice, em::text, instante_offset, ativa, length(texto), foto, peso, medida, titular
         FROM base.cota ORDER BY id DESC LIMIT 1`,
      );
      expect(rows).toEqual([
        {
          credito: '922337203685477.5807',
          indice: '-67723280.0928298500000',
          em: '2026-12-05 16:56:49.181231',
          instante_offset: -180,
          ativa: true,
          length: 100_000,
          foto: Buffer.of(0, 255),
          peso: 0.1,
          medida: 0.1,
          titular: 'Zoë',
        },
      ]);
    });

    it('migrates the consórcio sample database, including its views', async () => {
      const { tables, computed } = await move(await openBase(consorcio()));
      expect(tables.find(({ target }) => target === 'base.parcela')?.rows).toBe(20_000);
      expect(tables).toHaveLength(11);
      expect(computed).toHaveLength(4);
    });

    it.each(scripts)(
      'migrates and certifies the tables of the sample database that the T-SQL script %s creates',
      async (path) => {
        const opened = await openBase(batchesOf(await readFile(path, 'utf8')));
        // Views are skipped, since their generated PostgreSQL translations may need manual work.
        const { tables } = await move(opened, (plan) => {
          plan.views = [];
        });
        expect(tables.reduce((sum, { rows }) => sum + rows, 0)).toBeGreaterThan(0);
      },
    );
  },
);
