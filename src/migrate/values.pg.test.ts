import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { acceptCase, openMigrationFixture } from '../../test/services/builders/sqlserver.ts';
import { assess } from './assess/assess.ts';
import type { Finding } from './plan/finding.ts';
import type { Plan } from './plan/plan-file.ts';
import { readModel } from './sqlserver/catalogue.ts';
import { openSqlServer } from './sqlserver/connection.ts';
import type { Certificate } from './state/certificate.ts';

// Values that other tools were reported to corrupt when migrating from SQL Server, each with its expected
// result.

type Case = {
  readonly type: string;
  readonly values: readonly string[];
  readonly right: readonly (string | null)[];
};

const sizes = "repeat('ção ', 25000)";

/** Cases by column name. `values` are T-SQL, and `right` is the expected PostgreSQL text. */
const cases: Readonly<Record<string, Case>> = {
  Preco: { type: 'money', values: ['7082761.6900', '451237.8900'], right: ['7082761.6900', '451237.8900'] },
  Extremo: {
    type: 'money',
    values: ['922337203685477.5807', '-922337203685477.5808'],
    right: ['922337203685477.5807', '-922337203685477.5808'],
  },
  Milesimo: { type: 'money', values: ['12.345', 'NULL'], right: ['12.3450', null] },
  Indice: {
    type: 'decimal(28,13)',
    values: ['-67723280.0928298500000', '1.0000000007919'],
    right: ['-67723280.0928298500000', '1.0000000007919'],
  },
  Longo: {
    type: 'decimal(38,20)',
    values: ['1000', '-0.00000000000000000001'],
    right: ['1000.00000000000000000000', '-0.00000000000000000001'],
  },
  Real: { type: 'real', values: ['0.1', '-0'], right: ['0.1', '0'] },
  Flutuante: {
    type: 'float',
    values: ['1.7976931348623157e308', '5e-324'],
    right: ['1.7976931348623157e+308', '5e-324'],
  },
  Medio: { type: 'nvarchar(max)', values: ["repeat('x', 5000)", 'NULL'], right: ['x'.repeat(5_000), null] },
  Texto: {
    type: 'nvarchar(max) COLLATE Danish_Norwegian_CI_AS',
    values: [sizes, `N'Ærø, João, 😀'`],
    right: ['ção '.repeat(25_000), 'Ærø, João, 😀'],
  },
  Arquivo: {
    type: 'varbinary(max)',
    values: [`decode(repeat('00ff', 500000), 'hex')`, '0x00'],
    right: [`\\x${'00ff'.repeat(500_000)}`, '\\x00'],
  },
  Guid: {
    type: 'uniqueidentifier',
    values: ["'15FB045F-DB6A-269D-6473-0123456789AB'", 'NULL'],
    right: ['15fb045f-db6a-269d-6473-0123456789ab', null],
  },
  Vazio: { type: 'varchar(20) NOT NULL', values: ["''", "'NULL'"], right: ['', 'NULL'] },
  Dos: {
    type: 'varchar(20) COLLATE SQL_Latin1_General_CP850_CI_AI',
    values: [`'OPERAÇÃO'`, `'\\N'`],
    right: ['OPERAÇÃO', '\\N'],
  },
  Em7: {
    type: 'datetime2(7)',
    values: [`'2026-12-05 16:56:49.1812318'`, `'2026-12-31 23:59:59.9999999'`],
    right: ['2026-12-05 16:56:49.181231', '2026-12-31 23:59:59.999999'],
  },
  Em6: {
    type: 'datetime2(6)',
    values: [`'2026-01-02 03:04:42.929775'`, 'NULL'],
    right: ['2026-01-02 03:04:42.929775', null],
  },
  Instante: {
    type: 'datetimeoffset(3)',
    values: [`'0001-01-10 00:00:00 +01:00'`, `'2026-12-17 10:00:00.500 -03:00'`],
    right: ['0001-01-09 23:00:00+00', '2026-12-17 13:00:00.5+00'],
  },
  Minuto: {
    type: 'smalldatetime',
    values: [`'2026-06-26 12:00'`, 'NULL'],
    right: ['2026-06-26 12:00:00', null],
  },
  Relogio: {
    type: 'datetime',
    values: [`'2026-06-26 12:00:00.997'`, `'1753-01-01'`],
    right: ['2026-06-26 12:00:00.997', '1753-01-01 00:00:00'],
  },
  Versao: {
    type: 'rowversion',
    values: ['0x00000000000007D1', '0x00000000000007D2'],
    right: ['\\x00000000000007d1', '\\x00000000000007d2'],
  },
  Ativo: { type: 'bit', values: ['1', 'NULL'], right: ['true', null] },
  Cancelado: { type: 'bit NOT NULL', values: ['0', '1'], right: ['false', 'true'] },
  Byte: { type: 'tinyint', values: ['255', '0'], right: ['255', '0'] },
  Apelido: { type: 'Nome', values: [`N'Zoë'`, 'NULL'], right: ['Zoë', null] },
  // The trailing blanks are stored, but dropped when the value is cast to text.
  Fixo: { type: 'char(10)', values: [`'ab'`, `'a  b'`], right: ['ab', 'a  b'] },
  Documento: { type: 'xml', values: [`'<a b="1">ção</a>'`, 'NULL'], right: ['<a b="1">ção</a>', null] },
  Memo: {
    type: 'text',
    values: [`'linha' || chr(10) || chr(9) || '\\'`, 'NULL'],
    right: ['linha\n\t\\', null],
  },
};

/**
 * Placeholder for U+0000, which the simulated SQL Server cannot store because it keeps its rows in
 * PostgreSQL.
 */
const nul = '\ue000';

let fixture: Awaited<ReturnType<typeof openMigrationFixture>>;
let findings: readonly Finding[];
let certificate: Certificate;
let rows: Record<string, string | null>[];

const accept = async (...ids: string[]): Promise<void> => {
  const path = join(fixture.plan, 'plan.json');
  const plan = JSON.parse(await readFile(path, 'utf8')) as Plan;
  for (const finding of ids) plan.accepted.push({ finding, by: 'Clara Nogueira', reason: 'nobody reads it' });
  for (const column of plan.tables.flatMap(({ columns }) => columns))
    if (column.source === 'Nulo') column.unstorable = 'escape';
  await writeFile(path, JSON.stringify(plan));
};

beforeAll(async () => {
  const names = Object.keys(cases);
  const columns = names.map((name) => `${name} ${cases[name]?.type}`);
  const row = (at: number): string => names.map((name) => cases[name]?.values[at]).join(', ');
  fixture = await openMigrationFixture(`
CREATE TYPE dbo.Nome FROM nvarchar(50) NULL;
CREATE TABLE dbo.Caso (Id bigint IDENTITY(1,1) PRIMARY KEY, Nulo nvarchar(20), ${columns.join(', ')});
GO
INSERT INTO dbo.Caso (Nulo, ${names.join(', ')}) VALUES (N'a${nul}b', ${row(0)}), (N'', ${row(1)});
GO
INSERT INTO dbo.Caso (Nulo, Vazio, Cancelado) SELECT NULL, 'x', 0 FROM generate_series(1, 39);
GO
DELETE FROM dbo.Caso WHERE Id = 41;
GO
CREATE TABLE dbo.Email (Endereco varchar(80) COLLATE Latin1_General_CI_AS NOT NULL UNIQUE);
INSERT INTO dbo.Email VALUES ('Ana@x');
CREATE UNIQUE INDEX ix_unico ON dbo.Email (Endereco)
CREATE TABLE dbo.Numerada (Id numeric(19,0) IDENTITY(0,2) PRIMARY KEY, Codigo int NOT NULL);
CREATE UNIQUE INDEX ix_unico ON dbo.Numerada (Codigo)
INSERT INTO dbo.Numerada (Codigo) VALUES (7), (8);
`);
  const source = await openSqlServer(fixture.server.url);
  const sides = { server: source, target: fixture.target.pool, progress: () => {} };
  ({ findings } = await assess(sides, await readModel(source), { name: 'casos' }));
  source.close();
  await fixture.migrate('plan', '--into', fixture.plan, '--name', 'casos');
  await fixture.review(acceptCase);
  await accept('cut:dbo.Caso.Em7', 'unstorable:dbo.Caso.Nulo');
  await fixture.migrate('run', fixture.plan);
  certificate = (await fixture.migrate<{ certificate: Certificate }>('validate', fixture.plan)).certificate;
  const found = await fixture.target.pool.query<Record<string, string | null>>({
    text: `SELECT ${names.map((name) => `${name.toLowerCase()}::text COLLATE "C" AS "${name}"`).join(', ')}, nulo FROM casos.caso ORDER BY id LIMIT 2`,
  });
  rows = found.rows;
});

afterAll(() => fixture.close());

describe('migrated values', () => {
  it.each(Object.keys(cases))(
    'SQL Server values that migrations often corrupt arrive in PostgreSQL with the expected text (column %s)',
    (name) => {
      expect(rows.map((row) => row[name])).toEqual(cases[name]?.right);
    },
  );
});

describe('the migration certificate', () => {
  it('counts the values that lost data in the migration, and names who accepted each loss', () => {
    expect(certificate.losses).toEqual([
      {
        finding: 'unstorable:dbo.Caso.Nulo',
        values: 1,
        acceptedBy: 'Clara Nogueira',
        reason: 'nobody reads it',
      },
      { finding: 'cut:dbo.Caso.Em7', values: 2, acceptedBy: 'Clara Nogueira', reason: 'nobody reads it' },
    ]);
  });

  it("the migration certificate records each identity column's next value, without reusing the values of deleted rows", () => {
    expect(certificate.identities).toEqual([
      { column: 'casos.caso.id', next: '42' },
      { column: 'casos.numerada.id', next: '4' },
    ]);
  });
});

describe('the assessment of the source database', () => {
  it('finds values that PostgreSQL cannot store', () => {
    expect(findings.map(({ id, values }) => [id, values])).toEqual(
      expect.arrayContaining([
        ['unstorable:dbo.Caso.Nulo', 1],
        ['cut:dbo.Caso.Em7', 2],
      ]),
    );
  });
});

describe('the target PostgreSQL database', () => {
  it('escapes U+0000 as the migration plan specifies', async () => {
    const { rows: found } = await fixture.target.pool.query(
      'SELECT nulo FROM casos.caso ORDER BY id LIMIT 2',
    );
    expect(found).toEqual([{ nulo: 'a\\u0000b' }, { nulo: '' }]);
  });

  it('stores the offset of a datetimeoffset in a separate column', async () => {
    const { rows: found } = await fixture.target.pool.query(
      'SELECT instante_offset FROM casos.caso ORDER BY id LIMIT 2',
    );
    expect(found).toEqual([{ instante_offset: 60 }, { instante_offset: -180 }]);
  });

  it('keeps the identity values of the source rows', async () => {
    const { rows: found } = await fixture.target.pool.query(
      'SELECT id, codigo FROM casos.numerada ORDER BY id',
    );
    expect(found).toEqual([
      { id: '0', codigo: 7 },
      { id: '2', codigo: 8 },
    ]);
  });

  it('the migrated table rejects key values that differ only in letter case, as the source table does', async () => {
    await expect(fixture.target.pool.query("INSERT INTO casos.email VALUES ('ana@x')")).rejects.toThrow(
      'duplicate key',
    );
  });
});
