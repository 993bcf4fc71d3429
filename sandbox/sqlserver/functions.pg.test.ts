// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import { openMigrationFixture, type StandInFixture } from '../../test/services/builders/sqlserver.ts';

let fixture: StandInFixture;
beforeAll(async () => {
  fixture = await openMigrationFixture(`CREATE TABLE Valor (Texto nvarchar(99))
    CREATE TABLE Data (Dia date, Hora datetime, Exata datetime2, A varchar(3), B char(2), Nota varchar(30), Longa varchar(max))
    INSERT Data VALUES ('20240131', '20240131 10:20:30', '2024-01-31 10:20:30.5', 'ab', 'cd', '2024-01-31 10:20:30', '2024-01-31 10:20:30 pago')`);
});
afterAll(() => fixture.close());

const skippedBy = async (script: string) => (await fixture.server.load(script)).skipped;
const firstValues = async (sql: string) =>
  (await fixture.server.pool.query({ text: sql, rowMode: 'array' })).rows.flat();

it.for([
  ["'a' + CHAR(13) + CHAR(10) + 'b'", 'a\r\nb'],
  ['CHAR(128) + NCHAR(231)', '€ç'],
  ['CHAR(256)', null],
  ['A + B', 'abcd'],
  ['CAST(0x4142E7 AS varchar(3))', 'ABç'],
  ['CONVERT(varchar(2), 0x414243)', 'AB'],
  ['CONVERT(varchar(9), 0x4a42, 1)', '0x4A42'],
  ['CONVERT(varchar(9), 0x4a42, 2)', '4A42'],
  ["REPLICATE('0', 2) + SPACE(1) + IIF(A = 'ab', 'sim', 'nao')", '00 sim'],
  ['DATEADD(month, 1, Dia)', '2024-02-29'],
  ["DATEADD(day, 2.9, '20190102')", '2019-01-04 00:00:00'],
  ['DATEADD(mi, -21, Hora)', '2024-01-31 09:59:30'],
  ['DATEADD(yy, 1, Exata)', '2025-01-31 10:20:30.5'],
  ['DATEFROMPARTS(YEAR(Dia), MONTH(Hora) + 2, DAY(Exata))', '2024-03-31'],
  ['CONVERT(varchar(10), Hora, 103)', '31/01/2024'],
  [
    "CONVERT(varchar(5), CAST('10:20:30' AS time(0)), 108) + CONVERT(varchar(8), 20240131, 112)",
    '10:2020240131',
  ],
  ['CONVERT(char(6), Dia, 112)', '202401'],
  ['CONVERT(varchar, Exata, 120)', '2024-01-31 10:20:30'],
  ['CONVERT(varchar, Nota, 103)', '2024-01-31 10:20:30'],
  ['CONVERT(varchar, Longa, 103)', '2024-01-31 10:20:30 pago'],
  ["CONVERT(varchar, '2024-01-31 10:20:30', 103)", '2024-01-31 10:20:30'],
  ['CONVERT(varchar, CAST(1.5 AS float), 103)', '1.5'],
] as const)('computes %s', async ([expression, value]) => {
  expect(await skippedBy(`DELETE Valor\nINSERT Valor SELECT ${expression} FROM Data`)).toEqual([]);
  expect(await firstValues('TABLE valor')).toEqual([value]);
});

it('refuses a computation that would lose an offset', async () => {
  const skipped = await skippedBy("INSERT Valor VALUES (DATEADD(day, 1, '2024-01-31 10:00:00 -03:00'))");

  expect(skipped).toHaveLength(1);
});

it('gives the last identity value to the next statements', async () => {
  const script = `CREATE TABLE Pai (Id int IDENTITY(7, 1), Nome varchar(9))
    CREATE TABLE Filho (Id int IDENTITY, Pai int)
    INSERT Pai (Nome) VALUES ('a'), ('b')
    DECLARE @pai int = SCOPE_IDENTITY()
    INSERT Filho (Pai) VALUES (SCOPE_IDENTITY())
    INSERT Filho (Pai) VALUES (@@IDENTITY), (@pai)`;

  expect(await skippedBy(script)).toEqual([]);
  expect(await firstValues('SELECT pai FROM filho ORDER BY id')).toEqual([8, 1, 8]);
});
