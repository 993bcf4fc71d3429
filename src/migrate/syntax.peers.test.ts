import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { consorcioScript } from '../../sandbox/consorcio/script.ts';
import { withCutover } from '../../test/services/builders/cutover.ts';
import { tsqlParserMissing, tsqlSyntaxErrors } from '../../test/services/servers/tsql-parser.ts';

// The stand-in accepts more than SQL Server does, so Microsoft's parser checks the syntax of all that it receives.

const missing = tsqlParserMissing();
beforeEach(({ skip }) => skip(missing !== undefined, missing));

const valuesByTypes = {
  'bit tinyint smallint bigint decimal(28,13) money smallmoney real float': '1',
  'char(9) nchar(9) varchar(max) nvarchar(max) text ntext sql_variant': "N'd''água'",
  'binary(2) varbinary(max) image': '0x00ff',
  'date smalldatetime datetime': "'20260331'",
  'datetime2(7)': "'2026-03-31 10:00:00.1234567'",
  'datetimeoffset(3)': "'2026-03-31 10:00:00.123 -03:00'",
  'time(3)': "'10:00:00.123'",
  xml: "'<a/>'",
  'hierarchyid geography geometry': 'NULL',
};
const columns = Object.entries(valuesByTypes)
  .flatMap(([types, value]) => types.split(' ').map((type) => ({ type, value })))
  .map((column, at) => ({ ...column, name: `c${at}` }));

const tracked = `
  ALTER DATABASE CURRENT SET ALLOW_SNAPSHOT_ISOLATION ON;
  CREATE SEQUENCE dbo.Numero START WITH 10;
  CREATE TABLE dbo.Conta (Id int IDENTITY PRIMARY KEY, [Nome do titular] nvarchar(20) NULL);
  CREATE TABLE dbo.Valor (Conta int NOT NULL REFERENCES dbo.Conta, Chave uniqueidentifier NOT NULL, Sigla varchar(5) NOT NULL,
    ${columns.map(({ name, type }) => `${name} ${type} NULL`)}, PRIMARY KEY (Conta, Chave, Sigla));
  CREATE TABLE dbo.Log (Texto varchar(9) NULL);
  INSERT INTO dbo.Conta VALUES ('Ana'), ('Rui'), ('Eva');
  INSERT INTO dbo.Valor VALUES (1, 'AB9D25E0-64E6-469F-9873-8621910ED300', 'a', ${columns.map(({ value }) => value)});
  ALTER TABLE dbo.Conta ENABLE CHANGE_TRACKING;
  ALTER TABLE dbo.Valor ENABLE CHANGE_TRACKING
  GO
  CREATE TRIGGER dbo.Auditoria ON dbo.Conta AFTER INSERT AS SELECT 1`;

it("the parser refuses PostgreSQL's syntax", async () => {
  expect(await tsqlSyntaxErrors(['SELECT 1', 'SELECT a FROM t LIMIT 1'])).toHaveLength(2);
});

it("the sample's script and migration are valid T-SQL", async () => {
  const script = (await Array.fromAsync(consorcioScript({ parcelas: 200, seed: 1 }))).join('');
  await withCutover(script, async ({ assess, cutover, queries }) => {
    const advised = (await assess()).findings.flatMap(({ sql }) => sql ?? []);
    await cutover();

    expect(queries.length).toBeGreaterThan(100);
    expect(await tsqlSyntaxErrors([script, ...queries, ...advised])).toEqual([]);
  });
});

it('a migration with change tracking, and its rollback script, are valid T-SQL', () =>
  withCutover(tracked, async ({ server, target, plan, migrate, cutover, when, queries }) => {
    await server.run("UPDATE dbo.Valor SET c1 = 2; INSERT INTO dbo.Conta VALUES ('Ivo')");
    await migrate('run', plan);
    when('freeze', /./, () => server.run('UPDATE dbo.Valor SET c1 = 3; DELETE FROM dbo.Conta WHERE Id = 3'));
    await cutover();

    await target.pool.query(`UPDATE p.valor SET sigla = 'b'; UPDATE p.conta SET nome_do_titular = E'a\\nGO\\n$(b)' WHERE id = 1;
      INSERT INTO p.conta (nome_do_titular) SELECT 'n' FROM generate_series(1, 520); INSERT INTO p.log VALUES (nextval('p.numero'))`);
    const file = join(plan, 'changes.sql');
    await migrate('rollback', plan, '--out', file);
    const script = (await readFile(file, 'utf8')).slice(1);
    await server.run(script);
    await migrate('rollback', plan, '--returned');

    expect(queries.join()).toContain('CHANGETABLE');
    expect(script.match(/^GO$/gm)).toHaveLength(1);
    expect(await tsqlSyntaxErrors([...queries, script])).toEqual([]);
  }));
