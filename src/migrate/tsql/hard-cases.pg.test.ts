import type pg from 'pg';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { planCollations } from './collations.ts';
import { queryOf } from './parse.ts';
import { translateQuery } from './query.ts';
import { UntranslatableError, unsupported } from './syntax.ts';
import type { Environment } from './typed.ts';
import { targetType } from './types.ts';

// PostgreSQL evaluates each translation. The expected values follow from the Transact-SQL reference and from published
// behaviour; no Microsoft server has confirmed them.

/**
 * A test case: a query or expression over table `t`; the columns `a` and `b`, written as `type
 * [collation]=value|value;…`; and the expected rows, sorted.
 */
type Case = readonly [sql: string, table: string, expected: string];

const spellings = 'varchar(5) Latin1_General_CI_AS=SP|sp;varchar(5) Latin1_General_CI_AS=SP';

const cases: readonly Case[] = [
  ['SELECT a FROM t UNION SELECT a COLLATE Latin1_General_CS_AS FROM t', spellings, 'SP,sp'],
  ['SELECT a FROM t WHERE a IN (SELECT b COLLATE Latin1_General_CS_AS FROM t)', spellings, 'SP'],
  ['SELECT a FROM t WHERE a = (SELECT MAX(b COLLATE Latin1_General_BIN2) FROM t)', spellings, 'SP'],
  ["IIF(a = LAG('SP' COLLATE Latin1_General_CS_AS, 0) OVER (ORDER BY a), 1, 0)", spellings, '0,1'],
  [
    "SELECT a FROM t WHERE a = (SELECT STRING_AGG(b COLLATE Latin1_General_CS_AS, '') FROM t)",
    spellings,
    'SP',
  ],
  [
    'SELECT a FROM t WHERE a IN (SELECT b FROM t UNION ALL SELECT b COLLATE Latin1_General_CS_AS FROM t)',
    spellings,
    'SP',
  ],
  ['TRY_CONVERT(datetime, a, 103)', 'varchar(30)=31/12/9999 23:59:59.999', 'NULL'],
  ['TRY_CAST(a AS decimal(2,2))', 'bit=0|1', '0.00,NULL'],
  [
    'SELECT (SELECT COUNT(*) FROM (SELECT a AS m FROM t) x WHERE m < n) FROM (SELECT a AS n FROM t) x',
    'int=1|2|3',
    '0,1,2',
  ],
  ['SELECT TOP 1 2 AS k, b, a FROM t ORDER BY k, a', 'int=1|2;int=9|8', '2 9 1'],
  ['CONVERT(date,a,103)', 'varchar(10)=04/03/2026', '2026-03-04'],
  ['CONVERT(date,a,112)', 'char(8)=20260304', '2026-03-04'],
  ["CONVERT(datetime,'31/12/2026',103)", 'int=1', '2026-12-31 00:00:00'],
  ['CONVERT(datetime,CONVERT(varchar(10),a,103),103)', 'datetime=2026-03-04 10:00', '2026-03-04 00:00:00'],
  ['CAST(CONVERT(varchar(8),a,112) AS datetime)', 'datetime=2026-03-04 23:59', '2026-03-04 00:00:00'],
  ['CAST(CONVERT(char(10),a,120) AS date)', 'datetime=2026-03-04 23:59', '2026-03-04'],
  ["ISNULL(a,'01/01/1900')", 'datetime=NULL', '1900-01-01 00:00:00'],
  ["ISNULL(a,'1/1/1900 12:00:00 AM')", 'datetime=NULL', '1900-01-01 00:00:00'],
  ["ISNULL(a,'12/31/2026 1:05 PM')", 'datetime=NULL', '2026-12-31 13:05:00'],
  ["FORMAT(a,'yyyy-MM')", 'date=2026-03-04', '2026-03'],
  ["FORMAT(a,'dd/MM/yy HH:mm:ss','pt-BR')", 'datetime=2026-03-04 13:05:09', '04/03/26 13:05:09'],
  ['POWER(1+a,b)', 'decimal(9,2)=0.1;int=2', '1.21'],
  ['SELECT LAG(a) OVER (ORDER BY a) FROM t', 'int=1|2', '1,NULL'],
  ["SELECT STRING_AGG(a,',') FROM t", 'varchar(5)=x', 'x'],
  ['SELECT SUM(a) OVER (ORDER BY a ROWS UNBOUNDED PRECEDING) FROM t', 'int=1|2', '1,3'],
  ["STUFF(a,4,0,'.')", 'varchar(9)=123456', '123.456'],
  ['TRY_CAST(a AS int)', 'varchar(9)=x', 'NULL'],
  ['CAST(a AS int)', 'varchar(9)=-', '0'],
  ["SELECT 'Valor' = a FROM t", 'int=7', '7'],
  ['SELECT (SELECT COUNT(*) FROM t y WHERE y.a=x.a) FROM t x GROUP BY x.a', 'varchar(5)=x', '1'],
  ["SELECT CASE WHEN a='x' THEN SUM(b) ELSE 0 END FROM t GROUP BY a", 'varchar(5)=x;int=3', '3'],
  ['SELECT DISTINCT TOP 1 a FROM t ORDER BY a', 'varchar(5)=x|y', 'x'],
  ['SELECT LEFT(a,1) FROM t GROUP BY a', 'varchar(5)=x', 'x'],
  ['SELECT ROW_NUMBER() OVER (ORDER BY a) FROM t GROUP BY a', 'varchar(5)=x', '1'],
  ['SELECT RTRIM(a) FROM t GROUP BY a', 'char(5)=x', 'x'],
  ['SELECT TOP 1 a FROM t GROUP BY a ORDER BY a', 'varchar(5)=x', 'x'],
  ['SELECT UPPER(a) FROM t GROUP BY a', 'varchar(5)=x', 'X'],
  ["SELECT a FROM t GROUP BY a HAVING a<>''", 'varchar(5)=x', 'x'],
  ["SELECT a FROM t GROUP BY a HAVING a='x'", 'varchar(5)=x', 'x'],
  ['SELECT a FROM t x GROUP BY a HAVING EXISTS (SELECT 1 FROM t y WHERE y.a=x.a)', 'varchar(5)=x', 'x'],
  ["SELECT a+' '+b FROM t GROUP BY a,b", 'nvarchar(5)=x;nvarchar(5)=y', 'x y'],
  ["SELECT a+'!' FROM t GROUP BY a", 'varchar(5)=x', 'x!'],
  ["CAST('2026-03-04 10:00:29.999' AS smalldatetime)", 'int=1', '2026-03-04 10:01:00'],
  ["CAST(a AS char(10))+'.'", 'money=12', '     12.00.'],
  ['CAST(a AS datetime2)', 'datetime=2026-03-04 10:00:00.003', '2026-03-04 10:00:00.003333'],
  ['CAST(a AS decimal(10,2))', 'float=1.005', '1.00'],
  ['CAST(a AS decimal(10,2))', 'float=2.675', '2.67'],
  ['CAST(a AS decimal(20,0))', 'float=1234567890123456', '1234567890123456'],
  ['CAST(a*b AS decimal(18,2))', 'float=1.15;float=0.5', '0.57'],
  ['DATALENGTH(a)', 'nvarchar(9)=ok😀', '8'],
  ['DATEADD(ms,-1,a)', 'datetime2(0)=2026-03-05', '2026-03-05 00:00:00'],
  ["DATEDIFF(day,'2026-03-04 23:59:59.999',a)", 'date=2026-03-05', '1'],
  ['DATEDIFF(ms,a,b)', 'datetime=2026-01-31 10:00:00.000;datetime=2026-01-31 10:00:00.007', '6'],
  ['IIF(a=b,1,0)', 'datetime=2026-03-04 10:00:00.003;datetime2(3)=2026-03-04 10:00:00.003', '0'],
  ['LEN(UPPER(a))', 'varchar(9)=1ªß', '3'],
  ['LEN(a)', 'nvarchar(9)=ok😀', '4'],
  ["SELECT 'Nome' = a + '.' FROM t", 'varchar(5)=PF', 'PF.'],
  ["SELECT 'Tipo' = a FROM t", 'varchar(5)=PF', 'PF'],
  ['SELECT CAST(a AS tinyint) FROM t', 'int=-1', 'ERROR'],
  ['SELECT COUNT(*) FROM (SELECT DISTINCT a FROM t) d', 'varchar(5)=SP|SP ', '1'],
  ['SELECT COUNT(*) FROM (SELECT a FROM t EXCEPT SELECT b FROM t) d', 'char(5)=SP;varchar(5)=SP', '0'],
  ["SELECT COUNT(*) FROM (SELECT a FROM t UNION SELECT 'SP') d", 'varchar(5)=SP ', '1'],
  ['SELECT COUNT(*) FROM (SELECT a FROM t UNION SELECT b FROM t) d', 'char(5)=SP;varchar(5)=SP', '1'],
  ["SELECT COUNT(*) FROM t GROUP BY ISNULL(a,'')", 'varchar(5)=NULL| ', '2'],
  ["SELECT COUNT(*) FROM t GROUP BY REPLACE(a,'-','')", 'varchar(9)=abc-1|ABC1', '2'],
  ['SELECT COUNT(*) FROM t GROUP BY a', 'varchar(5)=SP|SP ', '2'],
  ['SELECT a + b FROM t', 'tinyint=200;tinyint=100', 'ERROR'],
  ['UPPER(a)', 'nvarchar(6)=Straße', 'STRAßE'],
  ['SELECT a, COUNT(*) FROM t GROUP BY a', 'varchar(5) Latin1_General_CS_AS=SP|SP |sp', 'SP 2,sp 1'],
  [
    'SELECT COUNT(*) FROM (SELECT a FROM t INTERSECT SELECT b FROM t) d',
    'char(5)=SP|RJ;varchar(5)=sp|MG',
    '1',
  ],
  ['SELECT a FROM t EXCEPT SELECT b FROM t', 'varchar(5)=SP|RJ|NULL;varchar(5)=sp |NULL|MG', 'RJ'],
  [
    "SELECT ISNULL(a,'') + '!', SUM(b) FROM t GROUP BY ISNULL(a,'') HAVING ISNULL(a,'') <> 'y'",
    'varchar(5)=x|X |y;int=1|2|4',
    'X ! 3',
  ],
  ["SELECT LEN(a), COUNT(a), MAX(a + '.') FROM t GROUP BY a, LEN(a)", 'varchar(5)=x|x', '1 2 x.'],
  ['SELECT SUM(SUM(b)) OVER (ORDER BY a) FROM t GROUP BY a', 'varchar(5)=x|X|y;int=1|2|4', '3,7'],
  ["SELECT DISTINCT TOP 1 t.a + '.' FROM t ORDER BY t.a + '.' DESC", 'varchar(5)=x|Y', 'Y.'],
  ["SELECT N'It''s' = a FROM t", 'int=7', '7'],
  ['CAST(a AS money)', 'float=-0.00015', '-0.0001'],
  ['CAST(a AS decimal(10,2))', 'float=0.125|0|NULL', '0.00,0.13,NULL'],
  ['CAST(a AS decimal(38,0))', 'float=1e22', '10000000000000000000000'],
  ['CAST(a AS tinyint)', 'int=0|255', '0,255'],
  ['CAST(a AS tinyint)', 'int=256', 'ERROR'],
  ['DATEPART(ms, a)', 'datetime=2021-11-09 13:52:29.187', '186'],
  ['CAST(a AS datetime2(0))', 'datetime2(3)=1999-01-01 10:00:00.5', '1999-01-01 10:00:01'],
  ['LEN(a)', 'nvarchar(9) Latin1_General_100_CI_AS_SC=ok😀', '3'],
  ['POWER(a, b)', 'int=2|10;int=-100|2', '0,100'],
  ['POWER(a, 3)', 'float=2.5', '15.625'],
  ['POWER(2.0, 3)', 'int=1', '8.0'],
  ['POWER(a, 31)', 'int=2', 'ERROR'],
  ["STUFF('abcdef', 2, 3, 'ijklmn')", 'int=1', 'aijklmnef'],
  ["STUFF('abc', a, b, 'x')", 'int=0|4|1|3;int=1|1|-1|9', 'NULL,NULL,NULL,abx'],
  ['STUFF(a, 1, 1, NULL)', 'varchar(5)=abc', 'bc'],
  ['TRY_CAST(a AS int)', 'varchar(20)= 12 |1.5|2147483648|0x1F|', '0,12,NULL,NULL,NULL'],
  ["TRY_CAST('x' AS int)", 'int=1', 'NULL'],
  ['TRY_CAST(a AS decimal(4,2))', 'varchar(9)=1.005|99.995|1e1|', '1.01,NULL,NULL,NULL'],
  ['TRY_CAST(a AS tinyint)', 'decimal(5,1)=255.9|256', '255,NULL'],
  [
    'CONVERT(datetime, a, 103)',
    'varchar(30)=4/3/2026 9:05:03.12|20260305||NULL',
    '1900-01-01 00:00:00,2026-03-04 09:05:03.12,2026-03-05 00:00:00,NULL',
  ],
  ['CONVERT(date, a, 103)', 'varchar(10)=31/02/2026', 'ERROR'],
  ['CONVERT(datetime, a, 112)', 'varchar(10)=17521231', 'ERROR'],
  [
    'TRY_CONVERT(date, a, 103)',
    'varchar(10)=29/02/2024|29/02/2026|00/00/0000|n/a',
    '2024-02-29,NULL,NULL,NULL',
  ],
  ["SELECT STRING_AGG(a, ';') WITHIN GROUP (ORDER BY a DESC) FROM t", 'varchar(5)=a|NULL|B', 'B;a'],
  [
    "SELECT STRING_AGG(b, '-') WITHIN GROUP (ORDER BY b) FROM t GROUP BY a",
    'varchar(5)=x|X;int=10|9',
    '9-10',
  ],
  [
    'SELECT LAG(a, 2, 0.9) OVER (ORDER BY a), LEAD(a) OVER (ORDER BY a) FROM t',
    'int=1|2|3',
    '0 2,0 3,1 NULL',
  ],
  [
    'SELECT AVG(a) OVER (ORDER BY a ROWS BETWEEN 2 PRECEDING AND 1 PRECEDING) FROM t',
    'int=1|2|4',
    '1,1,NULL',
  ],
  [
    'SELECT SUM(a) OVER (ORDER BY a RANGE BETWEEN UNBOUNDED PRECEDING AND CURRENT ROW) FROM t',
    'int=1|1|2',
    '2,2,4',
  ],
  // "ROUND": a float is rounded by its binary value.
  ['ROUND(a,2)', 'float=2.346|165.755|0.125|-0.125|0|NULL', '-0.13,0,0.13,165.75,2.35,NULL'],
  ['ROUND(a,2)', 'real=165.755', '165.76'],
  ['ROUND(a,2,1)', 'float=2.4|2.9', '2.39,2.89'],
  ['ROUND(a,b)', 'float=748.58|748.58|748.58;int=-2|-4|1', '0,700,748.6'],
  ['ROUND(a,-1)', 'float=748.58|1e300', '1e+300,750'],
  // "CONCAT_WS" and "CHOOSE", with Babelfish's recorded results for a NULL separator and a decimal index.
  ["CONCAT_WS(',',a,NULL,'WA',b)", 'char(4)=Rio|NULL;int=98052|1', 'Rio ,WA,98052,WA,1'],
  ["CONCAT_WS(NULL,a,'123')", 'varchar(5)=scd', 'scd123'],
  ["LEN(CONCAT_WS('-',a,NULL))", 'varchar(5)=NULL', '0'],
  ["CHOOSE(a,'x','y')", 'int=0|2|3|NULL', 'NULL,NULL,NULL,y'],
  ['CHOOSE(a,1,2.5)', 'decimal(2,1)=2.6|1.3', '1.0,2.5'],
  // "CAST and CONVERT": the styles of money.
  ['CONVERT(varchar(20),a,1)', 'money=3510.92|-1234567.895|0.5', '-1,234,567.90,0.50,3,510.92'],
  ['CONVERT(char(9),a,1)', 'money=3510.92', ' 3,510.92'],
  ['CONVERT(varchar(20),a,2)', 'money=4235.9819', '4235.9819'],
  // "STR", as Babelfish's tests recorded it on SQL Server.
  ['STR(a,20)', 'float=123456789012345670|12345678901234567890', '  123456789012345660,12345678901234567000'],
  // "NTILE": the larger groups come first.
  ['SELECT a, NTILE(2) OVER (ORDER BY a) FROM t', 'int=1|2|NULL', '1 1,2 2,NULL 1'],
  // "GROUP BY" and "GROUPING".
  [
    "SELECT ISNULL(a,'all'), GROUPING(a), SUM(b) FROM t GROUP BY ROLLUP(a)",
    'varchar(5)=SP|sp |RJ;int=1|2|4',
    'RJ 0 4,SP 0 3,all 1 7',
  ],
  [
    'SELECT a, b, COUNT(*) FROM t GROUP BY a, b WITH ROLLUP',
    'int=1|1;int=2|3',
    '1 2 1,1 3 1,1 NULL 2,NULL NULL 2',
  ],
  ['SELECT COUNT(*) FROM t WHERE a = 0 GROUP BY ROLLUP(a)', 'int=1', ''],
  // "TOP" and "Table value constructor".
  ['SELECT TOP 1 WITH TIES a FROM t ORDER BY a', 'varchar(3)=a|A |b', 'A ,a'],
  ['SELECT v FROM t CROSS APPLY (VALUES (a), (NULL), (2.5)) x(v)', 'int=1', '1.0,2.5,NULL'],
];

const refused: readonly (readonly [sql: string, table: string])[] = [
  ['CAST(FLOOR(CAST(a AS float)) AS datetime)', 'datetime=2026-03-04 10:00'],
  ['CAST(a AS varchar(20))', 'nvarchar(20)=Ana'],
  ['CONVERT(datetime,a,120)', 'varchar(19)=2026-03-04 10:00:00'],
  ['CONVERT(varchar,a,126)', 'datetime=2026-03-04 10:07'],
  ['DATENAME(month,a)', 'date=2026-03-08'],
  ['DATEPART(weekday,a)', 'date=2026-03-08'],
  ["FORMAT(a,'dd MMM')", 'date=2026-03-04'],
  ["FORMAT(a,'dd/MM/yyyy','de-DE')", 'date=2026-03-04'],
  ['CAST(CONVERT(varchar(6),a,112) AS datetime)', 'date=2026-03-04'],
  ["IIF(a LIKE b+'%',1,0)", 'varchar(5)=ABC;varchar(5)=a'],
  ['ISNULL(a,b)', 'varchar(5)=NULL;nvarchar(5)=x'],
  ['ISNUMERIC(a)', 'varchar(9)=12'],
  ['SELECT COUNT(*) FROM t GROUP BY CUBE(a)', 'int=1'],
  ['SELECT ROW_NUMBER() OVER (PARTITION BY a ORDER BY (SELECT NULL)) FROM t', 'varchar(5)=x|X'],
  ['SELECT a FROM t ORDER BY a OFFSET 1 ROWS FETCH NEXT 1 ROWS ONLY', 'int=1|2'],
  ['SELECT a FROM t WHERE a > ALL (SELECT 1)', 'int=7'],
  ['SELECT a FROM t WITH (NOLOCK, INDEX(1))', 'int=7'],
  ['SELECT a FROM t WITH CHECK OPTION', 'int=7'],
  ['STR(a,a,1)', 'float=123.45'],
  ['a+b', 'datetime=2026-03-04;datetime=1900-01-01 10:00'],
  ['TRY_CAST(a AS date)', 'varchar(9)=x'],
  ['LAG(a, a) OVER (ORDER BY a)', 'int=1'],
];

let database: TestDatabase;

const translated = (sql: string, table: string, settings: Partial<Environment> = {}) => {
  const columns = table.split(';').map((text, at) => {
    const [, type = '', collation, values = ''] = /^([^ =]+)(?: (\w+))?=(.*)$/.exec(text) ?? [];
    const literals = values
      .split('|')
      .map((value) => `${value === 'NULL' ? value : `$$${value}$$`}::${targetType(type)}`);
    return { name: at === 0 ? 'a' : 'b', type, collation, array: `unnest(ARRAY[${literals}])` };
  });
  const relation = () => ({
    sql: `(SELECT ${columns.map(({ array, name }) => `${array} AS ${name}`)})`,
    columns: (prefix: string) => columns.map((column) => ({ ...column, sql: `${prefix}${column.name}` })),
  });
  const environment = {
    schema: 'public',
    collation: 'SQL_Latin1_General_CP1_CI_AS',
    timeZone: "'UTC'",
    ...settings,
  };
  return translateQuery(
    { ...environment, relation, sequence: () => unsupported('a sequence') },
    queryOf(sql.startsWith('SELECT') ? sql : `SELECT ${sql} FROM t`),
  );
};

const asText = { getTypeParser: () => (value: string) => value } as unknown as pg.CustomTypesConfig;

const resultOf = ({ sql }: { sql: string }): Promise<string> =>
  database.pool.query<(string | null)[]>({ text: sql, rowMode: 'array', types: asText }).then(
    ({ rows }) =>
      rows
        .map((row) => row.map((value) => value ?? 'NULL').join(' '))
        .sort()
        .join(),
    // SQLSTATE class 22 means a data exception.
    (error: pg.DatabaseError) => (error.code?.startsWith('22') ? 'ERROR' : error.message),
  );

beforeAll(async () => {
  database = await testDatabase();
  for (const [name, locale] of Object.entries(planCollations))
    await database.pool.query(
      `CREATE COLLATION ${name} (provider = icu, locale = '${locale}', deterministic = false)`,
    );
});

afterAll(() => database.drop());

it.each(cases)(
  'the T-SQL %s, translated to PostgreSQL and run on a table with the columns and values %s, returns %s',
  async (sql, table, expected) => {
    expect(await resultOf(translated(sql, table))).toBe(expected);
  },
);

it.each(refused)('translating the T-SQL edge case %s to PostgreSQL fails as untranslatable', (sql, table) => {
  expect(() => translated(sql, table)).toThrow(UntranslatableError);
});

it('a translated TRY_CONVERT raises an error for a date format that SQL Server may parse differently', async () => {
  expect(await resultOf(translated('TRY_CONVERT(date, a, 103)', 'varchar(20)=4 Mar 2026'))).toBe('ERROR');
});

it('a translated comparison rounds a datetime to milliseconds below compatibility level 130', async () => {
  const table = 'datetime=2026-03-04 10:00:00.003;datetime2(3)=2026-03-04 10:00:00.003';
  expect(await resultOf(translated('IIF(a = b, 1, 0)', table, { roundsDatetime: true }))).toBe('1');
});

it('STRING_AGG without WITHIN GROUP is marked as having no defined order', () => {
  expect(translated("STRING_AGG(a, ',')", 'varchar(5)=x').columns[0]?.inexact).toEqual(['order']);
});
