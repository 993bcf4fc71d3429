// @module-tag slow
import { expect, it } from 'vitest';
import { withMigration } from '../../../test/services/builders/sqlserver.ts';

const table = 'CREATE TABLE dbo.P (Id int PRIMARY KEY, N int); INSERT INTO dbo.P VALUES (1, 7)';

it("serves the rows of a view that names the script's or the stand-in's database", () =>
  withMigration(
    `USE [Vendas]\nGO\n${table}\nGO
     CREATE VIEW dbo.v AS SELECT a.N FROM Vendas.dbo.P a JOIN served.dbo.P b ON a.Id = b.Id WHERE a.Id IN (SELECT Id FROM [Vendas]..P)`,
    async ({ move }) => {
      expect((await move()).computed).toMatchObject([{ source: 'dbo.v', rows: 1 }]);
    },
    { database: 'served' },
  ));

it('keeps DESC in an index', () =>
  withMigration(`${table}; CREATE INDEX IX ON dbo.P ([N] DESC, Id ASC)`, async ({ move, target }) => {
    await move();

    const { rows } = await target.pool.query("SELECT pg_get_indexdef('p.ix'::regclass) AS sql");
    expect(rows[0].sql).toContain('(n DESC, id)');
  }));

it('reports a function that no GO ends, but not a procedure that creates a table', () =>
  withMigration('', async ({ server }) => {
    const { skipped } = await server.load(
      `CREATE PROCEDURE q AS CREATE TABLE #t (n int)\nGO\nCREATE FUNCTION dbo.f() RETURNS int AS BEGIN RETURN 1 END;\n${table}`,
    );

    expect(skipped).toEqual([
      { line: 3, statement: 'CREATE FUNCTION dbo.f', reason: expect.stringContaining('needs a GO') },
    ]);
  }));

it('does not take a permission for the start of another definition', () =>
  withMigration('', async ({ server }) => {
    const body = 'GRANT CREATE TABLE, CREATE VIEW TO ana; REVOKE CREATE PROCEDURE FROM ana;';

    expect((await server.load(`CREATE PROCEDURE p AS BEGIN ${body} END`)).skipped).toEqual([]);
  }));
