// @module-tag slow
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { inspect } from 'node:util';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { openMigrationFixture, type StandInFixture } from '../../../test/services/builders/sqlserver.ts';
import { openDuckDb } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';

let fixture: StandInFixture;
let count = 0;

const header = 'Id,Nome,Uf,Classe,Renda\n';
const load = 'LOAD00000001.csv';
const marker = ['--dms-null', '\\N'];

/** Runs `migrate adopt` on these DMS files for dbo.Cliente, and returns the target table's rows. */
const adopt = async (
  files: Readonly<Record<string, string | Buffer>>,
  ...options: string[]
): Promise<string[]> => {
  const folder = join(fixture.plan, `../dms-${count++}`);
  for (const [name, content] of Object.entries(files)) {
    const path = join(folder, 'dbo/Cliente', name);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, content);
  }
  await fixture.migrate('adopt', fixture.plan, '--dms', pathToFileURL(folder).href, ...options);
  return (await fixture.target.pool.query('SELECT c::text FROM p.cliente c ORDER BY id')).rows.map(
    ({ c }) => c,
  );
};

beforeAll(async () => {
  fixture = await openMigrationFixture(
    'CREATE TABLE dbo.Cliente (Id int PRIMARY KEY, Nome nvarchar(40) NULL, Uf char(2) NULL, Classe varchar(9) NOT NULL, Renda money NULL)',
  );
  await fixture.migrate('plan', '--into', fixture.plan, '--name', 'p');
});

afterAll(() => fixture.close());

it("adopt reads DMS's default CSV, and treats the text NULL as a string only in a NOT NULL text column", async () => {
  const files = {
    [load]: '1,Ana,NULL,NULL,NULL\n2,Rui,SP,a,1\n',
    '20261130-101500123.csv': 'I,3,Bia,RJ,b,2\nD,2,NULL,NULL,NULL,NULL\n',
  };
  expect(await adopt(files)).toEqual(['(1,Ana,,NULL,)', '(3,Bia,RJ,b,2.0000)']);
  expect(await adopt({ [load]: 'I,2026-12-24 10:00:00.000000,1,NULL,\\N,a,\\N\n' }, ...marker)).toEqual([
    '(1,NULL,,a,)',
  ]);
});

it('adopt applies DMS change files in name order, regardless of their folders', async () => {
  const files = {
    [load]: `${header}1,Ana,SP,a,1\n`,
    '30/11/2026/20261130-101500123.csv': `Op,${header}U,1,Ana,SP,a,3\n`,
    '01/12/2026/20261201-101500123.csv': `Op,${header}U,1,Ana,SP,a,5\n`,
  };
  expect(await adopt(files, ...marker)).toEqual(['(1,Ana,SP,a,5.0000)']);
});

const row = '1,Segredo,SP,a,1\n';

it.each([
  [
    'an empty number',
    load,
    `${header}2,"a\nb",SP,a,1\n1,Segredo,SP,a,\n`,
    /line 4: Renda is not a valid money.*--dms-null/,
  ],
  ['a string for a number', load, `${row}Segredo,b,SP,a,1\n`, /line 2: Id is not a valid int/],
  ['U+0000', load, `${header}1,Segredo\0,SP,a,1\n`, /line 2: Nome has U\+0000.*unstorable/],
  ['a cut inside quotes', load, `${header}${row}2,"Segredo`, /line 3: a quote .* file is complete/],
  ['a cut between fields', load, `${header}${row}2,Segredo`, /line 3: expected 5 fields, found 2/],
  ['another delimiter', load, `${header}${row}`.replaceAll(',', '|'), /line 1: .*CsvDelimiter/],
  ['a field too many', load, `7,${row}`, /line 1: .* found 6 fields. Set AddColumnName/],
  ['a missing column', load, 'Id,Nome,Uf,Classe\n1,Segredo,SP,a\n', /line 1: the header has no column Renda/],
  ['an unknown operation', '20261201-1.csv', `Op,${header}X,${row}`, /line 2: expected I, U or D/],
  ['Latin-1', load, Buffer.from(`${row}2,Segredo João,SP,a,1\n`, 'latin1'), /line 2: the text is not UTF-8/],
  ['a change without a key', '20261201-1.csv', `I,${row}U,NULL,Segredo,SP,a,1\n`, /line 2: Id is NULL/],
  ['cut gzip data', `${load}.gz`, gzipSync(row).subarray(0, 20), /line 1: the gzip data is cut/],
  ['no Parquet', 'LOAD00000001.parquet', row, /parquet: it is not a readable Parquet file/],
])(
  'the error for a DMS file with %s gives the file, line and remedy, but no data',
  async (_, name, content, words) => {
    const error = await adopt({ [name]: content }).catch((found: unknown) => found);
    expect(error).toBeInstanceOf(ExpectedError);
    expect(String(error)).toContain(`dbo/Cliente/${name}`);
    expect(String(error)).toMatch(words);
    expect(String(error)).not.toContain('Segredo');
  },
);

it('a Parquet file with Brotli is read', async () => {
  await using session = await openDuckDb();
  const file = `${session.folder}/brotli.parquet`;
  const rows = "SELECT 1 AS Id, 'Ana' AS Nome, 'SP' AS Uf, 'a' AS Classe, 2.5 AS Renda";
  await session.connection.run(`COPY (${rows}) TO '${file}' (COMPRESSION brotli)`);

  expect(await adopt({ 'LOAD00000001.parquet': await readFile(file) })).toEqual(['(1,Ana,SP,a,2.5000)']);
});

it('importing AWS DMS files applies a delete row that has only its key, and decodes multi-byte characters split between read blocks', async () => {
  const rows = Array.from({ length: 2_000 }, (_, at) => `${at},${'€'.repeat(40)},SP,a,1`);
  const found = await adopt({ [load]: rows.join('\n'), '20261201-1.csv': 'D,0,,,,\n' });
  expect(found).toEqual(rows.slice(1).map((each) => `(${each}.0000)`));
});

it('the error for DMS changes that violate a constraint names the constraint, but no data', async () => {
  await fixture.target.pool.query('ALTER TABLE p.cliente ADD CONSTRAINT positiva CHECK (renda > 0)');
  const error = await adopt({ '20261201-1.csv': 'I,1,Segredo,SP,a,-1\n' }).catch((found: unknown) => found);
  expect(String(error)).toMatch(/20261201-1.csv: the changed rows violate positiva/);
  expect(inspect(error)).not.toContain('Segredo');
});

it('importing AWS DMS files escapes the character U+0000 in a column for which the migration plan says so', async () => {
  await fixture.review(({ tables }) => Object.assign(tables[0]?.columns[1] ?? {}, { unstorable: 'escape' }));
  expect(await adopt({ [load]: '1,a\0b,SP,a,1\n' })).toEqual(['(1,"a\\\\u0000b",SP,a,1.0000)']);
});
