// @module-tag slow
import { describe, expect, it } from 'vitest';
import { migrationProjects, targetVersions } from '../../../test/services/builders/migration-project.ts';
import type { Assessment } from '../assess/assess.ts';

const withViews = (tables: string, views: Record<string, string>): string =>
  [tables, ...Object.entries(views).map(([name, query]) => `CREATE VIEW dbo.${name} AS ${query}`)].join(
    '\nGO\n',
  );

const quotas = `CREATE TABLE dbo.Grupo (Codigo varchar(8) PRIMARY KEY, Prazo int NOT NULL, Nome varchar(9) NULL);
  CREATE TABLE dbo.Cota (Id int PRIMARY KEY, Grupo varchar(8) NOT NULL REFERENCES dbo.Grupo, Credito money NOT NULL, Peso float NULL);
  CREATE INDEX IX_Cota_Grupo ON dbo.Cota (Grupo);
  CREATE UNIQUE INDEX UX_Prazo ON dbo.Grupo (Prazo) INCLUDE (Nome);
  INSERT INTO dbo.Grupo VALUES ('G0', 0, 'a');
  INSERT INTO dbo.Cota VALUES (-2, 'g0', 30000, 0.1), (-1, 'G0', 45000, 0.2)`;

const totals = 'SELECT Grupo, SUM(Credito) AS Credito, SUM(Peso) AS Peso FROM dbo.Cota GROUP BY Grupo';

type Explained = [{ Plan: Record<'Shared Hit Blocks' | 'Shared Read Blocks', number> }];

describe.each(targetVersions)('translated views on PostgreSQL %i', (version) => {
  const withProject = migrationProjects(version);

  it('read at most three times the pages of plain SQL to look up a key among 100,000 rows', () => {
    const views = {
      vCota: 'SELECT c.Id, g.Prazo FROM dbo.Cota c JOIN dbo.Grupo g ON g.Codigo = c.Grupo',
      vGrupo: totals,
      vResumo:
        'SELECT g.Codigo, g.Nome, COUNT(c.Id) AS n FROM dbo.Grupo g LEFT JOIN dbo.Cota c ON c.Grupo = g.Codigo GROUP BY g.Codigo, g.Nome',
      vSobre: 'SELECT g.Codigo, t.Credito FROM dbo.Grupo g, dbo.vGrupo t WHERE t.Grupo = g.Codigo',
    };
    const joined = 'p.grupo g JOIN p.cota c ON c.grupo = g.codigo';
    const lookups = {
      'vcota WHERE id = 7': `SELECT prazo FROM ${joined} WHERE id = 7`,
      "vgrupo WHERE grupo = 'G7'": "SELECT sum(credito) FROM p.cota WHERE grupo = 'G7'",
      "vresumo WHERE codigo = 'G7'": `SELECT min(nome), count(id) FROM ${joined} WHERE codigo = 'G7'`,
      "vsobre WHERE codigo = 'G7'": `SELECT sum(credito) FROM ${joined} WHERE codigo = 'G7'`,
    };

    return withProject(withViews(quotas, views), async ({ draft, run, sql, server }) => {
      await server.pool.query(`SET LOCAL session_replication_role = replica;
        INSERT INTO dbo.grupo SELECT 'G' || n, n FROM generate_series(1, 20000) n;
        INSERT INTO dbo.cota SELECT n, 'G' || 1 + n / 5, n FROM generate_series(0, 99999) n`);
      await draft();
      await run();
      const pages = async (query: string): Promise<number> => {
        const [, explained] = await sql(`EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ${query};`.repeat(2));
        const [{ Plan: plan }] = explained as Explained;
        return plan['Shared Hit Blocks'] + plan['Shared Read Blocks'];
      };

      for (const [view, plain] of Object.entries(lookups)) {
        expect(await pages(`SELECT * FROM p.${view}`), view).toBeLessThanOrEqual(3 * (await pages(plain)));
      }
    });
  });

  it('still ignore trailing blanks where no whole, validated key rules them out, and assess names those joins', () => {
    const tables = `CREATE TABLE dbo.Pai (Uf varchar(4), N int, Sigla varchar(4) UNIQUE, PRIMARY KEY (Uf, N));
      CREATE TABLE dbo.Filho (Id int PRIMARY KEY, Uf varchar(4), N int, Sigla varchar(4), FOREIGN KEY (Uf, N) REFERENCES dbo.Pai);
      INSERT INTO dbo.Pai VALUES ('SP', 1, 'a'), ('SP ', 2, 'b');
      INSERT INTO dbo.Filho VALUES (1, 'SP', 1, 'a '), (2, 'RJ', NULL, NULL), (3, 'RJ ', NULL, NULL);
      ALTER TABLE dbo.Filho WITH NOCHECK ADD FOREIGN KEY (Sigla) REFERENCES dbo.Pai (Sigla)`;
    const join = 'SELECT f.Id FROM dbo.Filho f JOIN dbo.Pai p ON';
    const views = {
      whole: `${join} p.Uf = f.Uf AND f.N = p.N`,
      part: `${join} p.Uf = f.Uf`,
      untrusted: `${join} p.Sigla = f.Sigla`,
      bypart: 'SELECT Uf FROM dbo.Pai GROUP BY Uf',
      bynullable: 'SELECT Uf, N FROM dbo.Filho GROUP BY Uf, N',
    };

    return withProject(withViews(tables, views), async ({ lastro, draft, run, sql }) => {
      const { findings }: Assessment = JSON.parse(
        (await lastro('assess', '--json', '--no-rehearsal')).stdout,
      );
      await draft();
      await run();

      const counts = Object.keys(views).map((view) => `SELECT count(*)::int FROM p.${view}`);
      expect(await sql(counts.join(';'))).toEqual([1, 2, 1, 1, 2]);
      expect(findings.map(({ id }) => id).filter((id) => id.startsWith('text-join'))).toEqual([
        'text-join:dbo.part',
        'text-join:dbo.untrusted',
      ]);
    });
  });

  it("give a grouped or united column the collation of its table's column", () => {
    const tables = `CREATE TABLE dbo.Fisica (Id int PRIMARY KEY, Nome varchar(40)); CREATE TABLE dbo.Juridica (Id int PRIMARY KEY, Nome varchar(40));
      INSERT INTO dbo.Fisica VALUES (1, 'Ana Prado')`;
    const views = {
      united: 'SELECT Id, Nome FROM dbo.Fisica UNION SELECT Id, Nome FROM dbo.Juridica',
      grouped: 'SELECT Nome FROM dbo.Fisica GROUP BY Nome',
      greatest: 'SELECT MAX(Nome) AS Nome FROM dbo.Fisica',
      mixed:
        'SELECT COALESCE(v.Nome, f.Nome) AS Nome FROM dbo.Fisica f LEFT JOIN dbo.united v ON v.Id = f.Id',
    };

    return withProject(withViews(tables, views), async ({ draft, run, sql }) => {
      await draft();
      await run();

      for (const view of Object.keys(views)) {
        expect(
          await sql(`SELECT f.id FROM p.${view} v JOIN p.fisica f USING (nome) WHERE v.nome ILIKE 'ana%'`),
        ).toEqual([1]);
      }
    });
  });

  it('are compared without their sums of floats, unless such a sum selects the rows', () => {
    const views = {
      vGrupo: totals,
      vDobro: 'SELECT Peso * 2 AS Dobro FROM dbo.vGrupo',
      vPesado: 'SELECT Credito FROM dbo.vGrupo WHERE Peso > 0.3',
    };

    return withProject(withViews(quotas, views), async ({ draft, review, run, validate, sql, read }) => {
      await draft();
      await review(({ accepted }) => accepted.push({ finding: 'view:*', by: 'Clara', reason: 'floats' }));
      await run();

      const { accepted = [], notProven } = await validate();
      expect(
        accepted
          .filter(({ finding }) => finding.startsWith('view:'))
          .map(({ finding, words }) => `${finding} ${words}`)
          .sort(),
      ).toEqual([
        'view:dbo.vDobro These columns were not compared: Dobro.',
        'view:dbo.vGrupo These columns were not compared: Peso.',
        'view:dbo.vPesado Its rows were not compared.',
      ]);
      expect(notProven?.at(-1)).toMatch(/equal except for case .*: dbo.vGrupo\.$/);

      await sql(
        (await read('views/010-vgrupo.sql')).replace('CREATE', 'CREATE OR REPLACE').replace('sum(', 'max('),
      );
      await expect(validate()).rejects.toThrow('differ, first in dbo.vGrupo');
    });
  });

  it('read tables that are analysed, and whose unique indexes keep their included columns', () =>
    withProject(quotas, async ({ draft, run, sql }) => {
      await draft();
      await run();

      expect(await sql("SELECT pg_get_indexdef('p.ux_prazo'::regclass)")).toEqual([
        expect.stringContaining('INCLUDE (nome)'),
      ]);
      expect(await sql("SELECT DISTINCT tablename FROM pg_stats WHERE schemaname = 'p' ORDER BY 1")).toEqual([
        'cota',
        'grupo',
      ]);
    }));

  it('get advice on collations that holds for this version', () =>
    withProject(quotas, async ({ lastro, draft, run, sql }) => {
      const { stdout } = await lastro('assess');
      await draft();
      await run();
      const canSearch = await sql("SELECT FROM p.grupo WHERE codigo LIKE 'G%'").then(
        () => true,
        () => false,
      );

      expect(stdout.includes('--collation all')).toBe(canSearch);
      expect(stdout.includes('search (2): dbo.Cota, dbo.Grupo')).toBe(!canSearch);
    }));

  it('compute EXP, LOG, SQRT and STR', () => {
    // The first five values of STR are examples in Microsoft's reference.
    const expected = {
      'STR(123.45, 6, 1)': ' 123.5',
      'STR(123.45, 2, 2)': '**',
      'STR(FLOOR(123.45), 8, 3)': ' 123.000',
      'STR(1234567.89, 7, 2)': '1234568',
      'STR(12)': '        12',
      'STR(-1.26, 4, 3)': '-1.3',
      'STR(CAST(NULL AS float), 5, 1)': null,
      'CAST(EXP(LOG(20)) AS decimal(9,4))': '20.0000',
      'CAST(LOG(8, 2) AS decimal(9,4))': '3.0000',
      'SQRT(2.25)': 1.5,
    };
    const list = Object.keys(expected).map((expression, at) => `${expression} AS c${at}`);

    return withProject(withViews(quotas, { v: `SELECT ${list.join(', ')}` }), async ({ draft, run, sql }) => {
      await draft();
      await run();

      expect(await sql('TABLE p.v')).toEqual(Object.values(expected));
    });
  });
});
