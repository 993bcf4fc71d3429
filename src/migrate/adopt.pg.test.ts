// @module-tag slow
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { acceptCase, openMigrationFixture } from '../../test/services/builders/sqlserver.ts';
import { openDuckDb } from '../platform/duckdb/session.ts';
import { register } from './cli.ts';

let fixture: Awaited<ReturnType<typeof openMigrationFixture>>;
let folder: string;
let dms: string;

const writeCsv = (path: string, ...lines: string[]): Promise<void> => {
  const text = Buffer.from(`${lines.join('\r\n')}\r\n`);
  return writeFile(join(folder, path), path.endsWith('.gz') ? gzipSync(text) : text);
};

const writeParquet = async (path: string, columns: string, ...rows: string[]): Promise<void> => {
  const { connection, close } = await openDuckDb();
  await connection.run(
    `COPY (SELECT * FROM (VALUES ${rows.join(', ')}) AS rows (${columns})) TO '${join(folder, path)}'`,
  );
  await close();
};

beforeAll(async () => {
  fixture = await openMigrationFixture(`
CREATE TABLE dbo.Pessoa (Id int PRIMARY KEY, Sobrenome nvarchar(40) NULL, Desde datetime2(7) NOT NULL, Foto varbinary(8) NULL);
INSERT INTO dbo.Pessoa VALUES (1, N'NULL', '2026-12-31 23:59:59.9999990', 0x00ff), (2, NULL, '2026-01-01', NULL), (3, N'a, "b"', '2026-01-02', NULL);
CREATE TABLE dbo.Conta (Id int PRIMARY KEY, Saldo money NOT NULL, Em datetimeoffset(3) NOT NULL, Nota varbinary(max) NULL);
INSERT INTO dbo.Conta VALUES (1, 922337203685477.5807, '2026-12-17 10:00:00.500 -03:00', 0x00ff), (2, 0.0001, '2026-12-18 10:00:00.000 +05:30', NULL);
`);
  await fixture.migrate('plan', '--into', fixture.plan, '--name', 'pessoas');
  await fixture.review(acceptCase);
  folder = join(fixture.env.LASTRO_HOME ?? '', 'dms');
  for (const table of ['Pessoa', 'Conta']) await mkdir(join(folder, 'dbo', table), { recursive: true });
  const names = 'Id,Sobrenome,Desde,Foto';
  await writeCsv(
    'dbo/Pessoa/LOAD00000001.csv',
    names,
    '1,NULL,2026-12-31 23:59:59.9999990,00ff',
    '2,Silva,2026-01-01 00:00:00.0000000,\\N',
    '5,Gone,2026-01-01 00:00:00.0000000,\\N',
  );
  await writeCsv(
    'dbo/Pessoa/20261224-1134010000.csv.gz',
    `Op,${names}`,
    'I,3,first,2026-01-02 00:00:00.0000000,\\N',
    'U,2,\\N,2026-01-01 00:00:00.0000000,\\N',
    'D,5,Gone,2026-01-01 00:00:00.0000000,\\N',
  );
  // A value that DMS truncated because of its LOB size limit.
  await writeCsv(
    'dbo/Pessoa/20261224-1135010000.csv',
    `Op,${names}`,
    'U,3,"a, ""b",2026-01-02 00:00:00.0000000,\\N',
  );
  await writeParquet(
    'dbo/Conta/LOAD00000001.parquet',
    'Id, Saldo, Em, Nota',
    String.raw`(1, 1.5::DECIMAL(19,4), '2026-12-17 10:00:00.500 -03:00', '\x00\xFF'::BLOB)`,
  );
  await writeParquet(
    'dbo/Conta/20261224-1134010000.parquet',
    'Op, Id, Saldo, Em, Nota',
    String.raw`('U', 1, 922337203685477.5807::DECIMAL(19,4), '2026-12-17 10:00:00.500 -03:00', '\x00\xFF'::BLOB)`,
    `('I', 2, 0.0001, '2026-12-18 10:00:00.000 +05:30', NULL)`,
  );
  dms = pathToFileURL(folder).href;
});

afterAll(() => fixture.close());

it('loads the full-load and change files of DMS, and the next run repairs truncated values', async () => {
  expect(await fixture.migrate('adopt', fixture.plan, '--dms', dms, '--dms-null', '\\N')).toEqual({
    tables: 2,
    rows: 5,
  });
  const names = async (): Promise<unknown[]> =>
    (await fixture.target.pool.query('SELECT sobrenome FROM pessoas.pessoa ORDER BY id')).rows.map(
      (row) => row.sobrenome,
    );
  expect(await names()).toEqual(['NULL', null, 'a, "b']);
  const { rows: accounts } = await fixture.target.pool.query(
    'SELECT saldo, em_offset, nota FROM pessoas.conta ORDER BY id',
  );
  expect(accounts).toEqual([
    { saldo: '922337203685477.5807', em_offset: -180, nota: Buffer.of(0, 255) },
    { saldo: '0.0001', em_offset: 330, nota: null },
  ]);
  await fixture.migrate('run', fixture.plan);
  expect(await names()).toEqual(['NULL', null, 'a, "b"']);
  await fixture.migrate('validate', fixture.plan);
});

const accountCount = async (): Promise<number | null> =>
  (await fixture.target.pool.query('TABLE pessoas.conta')).rowCount;

it('`migrate adopt` refuses an AWS DMS folder that has no files for any table of the migration, and changes nothing', async () => {
  await expect(fixture.migrate('adopt', fixture.plan, '--dms', `${dms}/dbo`)).rejects.toThrow(
    /has no files of any table.*dbo\/Conta\/LOAD00000001.csv/,
  );
  expect(await accountCount()).toBe(2);
  expect(await fixture.migrate('status', 'pessoas')).toMatchObject({ state: 'proven' });
});

it('importing AWS DMS files keeps the rows of a table that has no full-load file, and names the table in a warning', async () => {
  const args = ['migrate', 'adopt', fixture.plan, '--dms', dms, '--dms-null', '\\N', '--json'];
  await fixture.migrate('run', fixture.plan);
  for (const file of ['LOAD00000001.parquet', '20261224-1134010000.parquet']) {
    await rm(join(folder, 'dbo/Conta', file));
    const { stdout, stderr } = await runCommand(register, args, {
      pool: fixture.target.pool,
      env: fixture.env,
    });
    expect(await accountCount()).toBe(2);
    expect(stderr).toContain('No full load was found for dbo.Conta.');
    expect(JSON.parse(stdout)).toEqual({ tables: 2, rows: 5 });
  }
  await fixture.migrate('run', fixture.plan);
  await fixture.migrate('validate', fixture.plan);
});
