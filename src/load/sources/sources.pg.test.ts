// @module-tag slow
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { type Loading, startLoading, typesOf } from '../../../test/files/loading.ts';
import { workbookOf, zipOf } from '../../../test/files/workbook.ts';
import { testData } from '../../../test/services/runner/test-data.ts';
import { type S3StandIn, startFauxqsS3 } from '../../../test/services/servers/s3.ts';
import { openDuckDb } from '../../platform/duckdb/session.ts';
import { openStore } from '../../platform/store/open-store.ts';

let t: Loading;
let s3: S3StandIn;
beforeAll(async () => {
  s3 = await startFauxqsS3(['inbox']);
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'test');
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'test');
  t = await startLoading({ AWS_ENDPOINT_URL: s3.endpoint });
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await t.close();
  await s3.close();
});

const latin1 = (lines: readonly string[]): Buffer => Buffer.from(`${lines.join('\n')}\n`, 'latin1');

describe('public registers (made-up rows)', () => {
  it("loads a zipped CSV in the format of Receita Federal's CNPJ files, with unescaped quotes and no header, and quarantines no row", async () => {
    const rows = latin1([
      '"00012345";"AÇOUGUE IRMÃOS LTDA";"2062";"49";"000000010000,00";"01";""',
      '"70000002";"BAR "O PONTO" LTDA";"2062";"49";"1250000,50";"05";""',
      '"70000003";"SILVA; SOUZA\0 E CIA";"2135";"50";"0,00";"01";"SÃO PAULO"',
    ]);
    const file = await t.file('Empresas0.zip', await zipOf({ 'K3241.K03200Y0.D60110.EMPRECSV': rows }));
    expect((await t.load(file, 'receita.empresas')).quarantined).toBe(0);
    expect(await t.rows('FROM receita.empresas ORDER BY 1')).toEqual([
      ['00012345', 'AÇOUGUE IRMÃOS LTDA', 2062, 49, '10000.00', '01', null],
      ['70000002', 'BAR "O PONTO" LTDA', 2062, 49, '1250000.50', '05', null],
      ['70000003', 'SILVA; SOUZA E CIA', 2135, 50, '0.00', '01', 'SÃO PAULO'],
    ]);
  });

  it("loads a CSV in the format of the securities regulator's (CVM) company register, with stray quotes, and quarantines no row", async () => {
    const rows = latin1([
      'CNPJ_CIA;DENOM_SOCIAL;DT_REG;SIT;COMPL;CEP',
      '70.000.002/0001-66;"ALFA" PARTICIPAÇÕES S.A.;1977-07-20;ATIVO;BLOCO "B";1310100',
      '70.000.003/0001-00;"BETA S.A. - EM LIQUIDAÇÃO;2001-01-05;CANCELADA;;20040002',
      '70.000.004/0001-55;GAMA S.A.;2010-03-09;ATIVO;SALA 5";70040010',
    ]);
    expect((await t.load(await t.file('cad_cia_aberta.csv', rows), 'cvm.companhias')).quarantined).toBe(0);
    expect(await t.rows('SELECT denom_social, dt_reg, compl FROM cvm.companhias ORDER BY cnpj_cia')).toEqual([
      ['"ALFA" PARTICIPAÇÕES S.A.', '1977-07-20', 'BLOCO "B"'],
      ['"BETA S.A. - EM LIQUIDAÇÃO', '2001-01-05', null],
      ['GAMA S.A.', '2010-03-09', 'SALA 5"'],
    ]);
  });

  it('loads the public credit data sets', async ({ skip }) => {
    const data = testData('credit');
    if (data.skip) skip(data.skip);
    const taiwan = await t.load(join(data.path, 'taiwan'), 'credit.taiwan');
    expect(taiwan).toMatchObject({ rows: 30_000, quarantined: 0 });
    expect(typesOf(taiwan)).toEqual(expect.arrayContaining(['age long', 'default_payment_next_month long']));
    for (const [name, width] of [
      ['german.data', 21],
      ['german.data-numeric', 25],
    ] as const) {
      const german = await t.load(join(data.path, 'german', name), `credit.german_${width}`);
      expect([german.rows, german.columns.length]).toEqual([1_000, width]);
    }
  });
});

describe('file formats and locations', () => {
  it('loads a folder of every format into one table', async () => {
    await t.file('mixed/a.csv.gz', gzipSync('id;valor\n1;1,50\n'));
    await t.file(
      'mixed/b.xlsx',
      await workbookOf([
        ['ID', 'Valor'],
        [2, 2.25],
      ]),
    );
    await t.file(
      'mixed/c.ndjson',
      '{"id":9007199254740993,"valor":3.10,"tags":{"a":[1.0]}}\n{"id":\n{"id":4}\n',
    );
    await t.file('mixed/notes.md', 'not data');
    await t.lastro([
      'sql',
      '--output',
      join(t.folder, 'mixed/d.parquet'),
      'SELECT 5 AS Id, 5.5 AS valor, [1] AS tags',
    ]);
    const summary = await t.load(join(t.folder, 'mixed'), 'f.mixed');
    expect(summary).toMatchObject({
      rows: 5,
      quarantined: 1,
      notices: expect.arrayContaining([expect.stringContaining('notes.md')]),
    });
    expect(await t.rows('FROM f.mixed ORDER BY id')).toEqual([
      [1, '1.50', null],
      [2, '2.25', null],
      [4, null, null],
      [5, '5.50', '[1]'],
      ['9007199254740993', '3.10', '{"a":[1.0]}'],
    ]);
  });

  it('quarantines a Parquet value with more decimal places than the column type that --type set', async () => {
    await t.lastro(['load', '-', '--table', 'f.exact', '--type', 'valor=decimal(18,2)'], {
      stdin: 'valor\n1.50\n',
    });
    const file = join(t.folder, 'exact.parquet');
    await t.lastro(['sql', '--output', file, 'SELECT unnest([2.25, 2.255]::DOUBLE[]) AS valor']);
    expect(await t.load(file, 'f.exact')).toMatchObject({ rows: 1, files: [{ rejects: [{ line: 2 }] }] });
  });

  it('loads a Parquet file with Brotli, also from an archive', async () => {
    const file = join(t.folder, 'brotli.parquet');
    await using session = await openDuckDb();
    await session.connection.run(`COPY (SELECT 1 AS id) TO '${file}' (COMPRESSION brotli)`);
    const packed = await t.file('brotli.parquet.gz', gzipSync(await readFile(file)));

    expect(await t.load(packed, 'f.brotli_packed')).toMatchObject({ rows: 1 });
    expect(await t.load(file, 'f.brotli')).toMatchObject({ rows: 1 });
  });

  it('each sheet of a workbook can be loaded separately, and a sheet that is already loaded is skipped', async () => {
    const file = await t.file(
      'abas.xlsx',
      await readFile(new URL('../../../test/fixtures/files/planilha/segunda-aba.xlsx', import.meta.url)),
    );
    const loads = [
      ['--sheet', 'Dezembro'],
      ['--sheet', 'Novembro'],
      ['--sheet', '2'],
    ];
    const counts = [];
    for (const args of loads) counts.push((await t.load(file, 'f.sheets', ...args)).rows);
    expect(counts).toEqual([1, 2, 0]);
  });

  it('rejects a damaged archive and a missing file', async () => {
    const cut = await t.file('cut.csv.gz', gzipSync('id\n1\n2\n').subarray(0, -6));
    await expect(t.load(cut, 'f.none')).rejects.toThrow(/gzip file is damaged or incomplete/);
    await expect(t.load(join(t.folder, 'no.csv'), 'f.none')).rejects.toThrow(/no such file/);
    await expect(t.load(join(t.folder, 'no/*.csv'), 'f.none')).rejects.toThrow(/no data file found/);
  });

  it('skips the hidden folders below an S3 prefix, unless the prefix names them', async () => {
    const { store, close } = await openStore('s3://inbox', {
      s3: { region: 'us-east-1', endpoint: s3.endpoint },
    });
    const folders = ['dt=1', 'old/dt=2', 'dt=1/.hive-staging_hive_1/-ext-10000', '_backup/dt=3'];
    for (const [at, folder] of folders.entries()) await store.put(`_raw/${folder}/part-0.csv`, `id\n${at}\n`);
    await store.put('only/_2026/a.csv', 'id\n1\n');
    await close();

    const { notices } = await t.load('s3://inbox/_raw/', 'f.visible');

    expect(await t.rows('SELECT id FROM f.visible ORDER BY id')).toEqual([[0], [1]]);
    expect(notices.join()).toContain('and 1 more: skipped, in a hidden folder');

    expect((await t.load('s3://inbox/_raw/**/*.csv', 'f.visible', '--replace')).rows).toBe(3);

    expect((await t.load('s3://inbox/_raw/_backup', 'f.backup')).rows).toBe(1);
    await expect(t.load('s3://inbox/only/', 'f.none')).rejects.toThrow(/no data file found\n.*hidden folder/);
  });

  it.each(['_delta_log/0.json', '.hoodie/hoodie.properties'])(
    'refuses an S3 prefix with %s, whose files may include deleted rows',
    async (log) => {
      const { store, close } = await openStore('s3://inbox', {
        s3: { region: 'us-east-1', endpoint: s3.endpoint },
      });
      const prefix = `table-${log.length}`;
      await store.put(`${prefix}/${log}`, '{}');
      await store.put(`${prefix}/dt=1/part-0.parquet`, 'PAR1');
      await close();

      for (const source of ['', 'dt=1/', '**/*.parquet']) {
        await expect(t.load(`s3://inbox/${prefix}/${source}`, 'f.delta')).rejects.toThrow(
          /a (Delta|Hudi) table/,
        );
      }
    },
  );

  it('names --type for a column of doubles only if its sum may lose cents', async () => {
    const file = await t.file(
      'giro.csv',
      `Financeiro (R$);Indice\n${'703394267825,6;0,1\n1250,75;1250,75\n'.repeat(50)}`,
    );

    const { stdout } = await t.lastro(['load', file, '--table', 'f.giro']);
    const advised = [...stdout.matchAll(/may lose cents.*--type '(.+)'/g)].map(([, option = '']) => option);
    expect(advised).toHaveLength(1);

    await t.load(file, 'f.giro_exato', '--type', ...advised);
    expect(await t.rows('SELECT sum(#1)::VARCHAR FROM f.giro_exato')).toEqual([['35169713453817.50']]);
  });

  it('a load of an S3 wildcard path reads only the matching objects that are not loaded yet', async () => {
    const { store, close } = await openStore('s3://inbox', {
      s3: { region: 'us-east-1', endpoint: s3.endpoint },
    });
    await store.put('day/1.csv', 'id\n1\n');
    await store.put('day/1.txt', 'id\n9\n');
    await t.load('s3://inbox/day/*.csv', 'f.s3');
    await store.put('day/2.csv', 'id\n2\n');
    await close();
    expect(await t.load('s3://inbox/day/*.csv', 'f.s3')).toMatchObject({
      rows: 1,
      alreadyLoaded: [{ name: 's3://inbox/day/1.csv' }],
    });
    expect(await t.rows('FROM f.s3 ORDER BY id')).toEqual([[1], [2]]);
  });
});

describe('PostgreSQL sources', () => {
  it("loads a table with its column types, and upserts a query's result by key", async () => {
    const { pool, url } = t.database;
    await pool.query(`CREATE TABLE "Contratos" (id int, "Razão" text, valor numeric(12,2), taxa numeric, dia date, em timestamptz, ok bool, doc jsonb, bin bytea);
      INSERT INTO "Contratos" VALUES (1, E'a,"b"\\n', 10.5, 0.123456789012, '2026-03-05', '2026-03-05 10:00-03', true, '{"a":1}', '\\x00ff'),
        (2, '', NULL, NULL, NULL, NULL, NULL, NULL, NULL), (3, 'x', 'NaN', 1, 'infinity', NULL, false, NULL, NULL)`);
    expect(await t.load(url, 'pg.contratos', '--source-table', '"Contratos"')).toMatchObject({
      rows: 2,
      quarantined: 1,
    });
    await t.load(url, 'pg.contratos', '--query', 'SELECT 2 AS id, 7.25 AS valor; ', '--key', 'id');
    expect(await t.rows('FROM pg.contratos ORDER BY id')).toEqual([
      [
        1,
        'a,"b"\n',
        '10.50',
        '0.123456789012',
        '2026-03-05',
        '2026-03-05T13:00:00Z',
        true,
        '{"a": 1}',
        'AP8=',
      ],
      [2, '', '7.25', null, null, null, null, null, null],
    ]);
  });

  it('finds a mixed-case name unless SQL finds another, and says how to keep an infinite date', async () => {
    const { pool, url } = t.database;
    const preview = (...args: string[]) => t.load(url, 'pg.contas', '--source-table', ...args, '--dry-run');
    await pool.query(`CREATE TABLE "Contas" AS SELECT unnest('{2026-01-01,infinity}'::date[]) AS fim`);

    expect((await preview('Contas')).files[0]?.rejects[0]?.message).toContain('--type fim=string');
    expect((await preview('public.Contas', '--type', 'fim=string')).rows).toBe(2);

    await pool.query('CREATE TABLE contas AS SELECT generate_series(1, 3) AS n');
    expect((await preview('Contas')).rows).toBe(3);
  });

  it("keeps the comments of a table and its columns, under the columns' new names", async () => {
    const { pool, url } = t.database;
    await pool.query(`CREATE TABLE taxas (id int, "TaxaMensal" float8); INSERT INTO taxas VALUES (1, 0.02);
      COMMENT ON TABLE taxas IS 'Taxas do ERP'; COMMENT ON COLUMN taxas."TaxaMensal" IS 'Juros ao mês'`);

    await t.load(url, 'pg.taxas', '--source-table', 'taxas');
    await t.load(url, 'pg.taxas', '--query', 'SELECT 2 AS id, 0.5::float8 AS "TaxaMensal"');

    expect(JSON.parse((await t.lastro(['table', 'pg.taxas', '--json'])).stdout)).toMatchObject({
      rows: 2,
      properties: { comment: 'Taxas do ERP' },
      schema: [
        { name: 'id', about: '' },
        { name: 'taxa_mensal', about: 'Juros ao mês' },
      ],
    });
  });

  it('uses a read-only transaction, and keeps the password out of messages and run records', async () => {
    const { pool, url } = t.database;
    await pool.query('CREATE SEQUENCE counter');
    await expect(t.load(url, 'pg.none', '--query', "SELECT nextval('counter')")).rejects.toThrow(/read-only/);
    const wrong = Object.assign(new URL(url), { password: 'hunter2' }).href;
    const message = await t.load(wrong, 'pg.none', '--source-table', 'missing').catch(String);
    expect(message).toMatch(/cannot read postgres:/);
    expect(JSON.stringify([message, (await pool.query('TABLE runs')).rows])).not.toContain('hunter2');
  });
});
