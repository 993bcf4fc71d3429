// @module-tag slow
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type PipelineFixture, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { times } from '../../../test/services/runner/times.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { loadTable, planFiles } from '../../lake/lake.ts';
import { load } from '../../load/load.ts';
import { definePipeline } from '../define.ts';
import { csvFile } from '../definition/csv-file.ts';
import type { PipelineDeclaration, Silver } from '../definition/declaration.ts';

let database: TestDatabase;
let fixture: PipelineFixture;
beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool);
});
afterAll(async () => {
  await fixture.close();
  await database.drop();
});

const serving = (records: readonly string[]): PipelineDeclaration['source'] => ({
  kind: 'custom',
  name: 'records',
  read: async () => ({ body: Buffer.from(`[${records.join()}]`), address: 'test', next: null }),
});

const run = async (
  name: string,
  silver: Silver,
  source: PipelineDeclaration['source'],
  more: Partial<PipelineDeclaration> = {},
) => {
  const declared = { name, about: 'test', source, windows: { full: true, every: 'day' }, ...more } as const;
  const pipeline = definePipeline({ ...declared, silver: { ...silver, budget: { share: 1 } } });
  const { windows } = await fixture.run(pipeline, {}, { env: { FILE: join(fixture.folder, 'records.csv') } });
  expect(windows.map(({ error }) => error)).toEqual([undefined]);
  return windows[0]?.report;
};

const types = {
  id: 'long',
  nome: 'string',
  n: 'int',
  valor: 'decimal(9,2)',
  taxa: 'double',
  dia: 'date',
  em: 'timestamptz',
  ok: 'boolean',
} as const;

/**
 * Generates cell texts for each column, in standard and non-standard notations (such as `R$ 3,00`), a quarter
 * of them with one character mistyped.
 */
const cellsOf = (mark: '.' | ','): fc.Arbitrary<string>[] =>
  [
    ['Ana', 'a\u0303o', 'NULL', '007', 'x y'],
    ['12', '-7', '+3', '2147483647', '1e3', '5~00', 'N/A'],
    ['10~50', '-0~5', '1_234~56', 'R$ 3~00', '(2~00)', '9999999~99', '12~5%'],
    ['0~125', '-3', '1e-3', 'NaN', '-Inf', '9007199254740993'],
    ['2024-02-29', '05/03/2026', '5/3/26', '20260305', '2026-03-05T00:00:00', '0000-00-00'],
    ['2026-03-05T10:00:00Z', '2026-03-05 10:00:00.1234567-03:00', '05/03/2026 10:00', '2026-03-05'],
    ['true', 'FALSE', '1', 'sim', 'não'],
  ].map((spellings) =>
    fc
      .tuple(fc.constantFrom(...spellings, ''), fc.nat(3), fc.nat(40), fc.constantFrom('', ...'0139.,-/:x'))
      .map(([spelling, chance, place, put]) => {
        const text = spelling.replace('_', mark === ',' ? '.' : ',').replace('~', mark);
        const at = place % (text.length + 1);
        return (chance > 0 ? text : text.slice(0, at) + put + text.slice(at + 1)).trim();
      }),
  );

const conventionPairs = [
  [',', 'dmy'],
  ['.', 'mdy'],
] as const;

it.each(conventionPairs.slice(0, times(1, conventionPairs.length)))(
  'lastro load, an API pipeline and a CSV pipeline accept and reject the same records (decimal mark %s, date order %s)',
  async (decimal, dateOrder) => {
    const records = fc
      .sample(fc.tuple(...cellsOf(decimal)), { seed: 47, numRuns: 600 })
      .map((cells, id) => [String(id), ...cells, 'x']);
    const titles = [...Object.keys(types), 'Nº Contrato'];
    const json = records.map((cells) =>
      JSON.stringify(Object.fromEntries(titles.map((title, at) => [title, cells[at]]))),
    );
    await writeFile(
      join(fixture.folder, 'records.csv'),
      `${[titles, ...records].map((cells) => cells.join(';')).join('\n')}\n`,
    );
    await writeFile(join(fixture.folder, 'records.ndjson'), json.join('\n'));
    const selected = `${Object.keys(types).join()}, no_contrato`;

    const loaded = async (name: string, file: string, bulkBytes: number) => {
      const table = `same.${name}_${dateOrder}`;
      const deps = { ...fixture.deps, workFolder: join(fixture.folder, 'load') };
      const reader = { types, decimal, dateOrder, bulkBytes };
      const { quarantined } = await load(deps, {
        from: [join(fixture.folder, file)],
        table,
        reader,
        maxQuarantined: records.length,
      });
      return { quarantined, rows: await fixture.rows(table, selected) };
    };
    const piped = async (name: string, source: PipelineDeclaration['source']) => {
      const conventions = (type: string) =>
        /^(date|time)/.test(type) ? { dateOrder } : /^(string|boolean)/.test(type) ? {} : { decimal };
      const columns = Object.fromEntries(
        Object.entries(types).map(([column, type]) => [column, { type, ...conventions(type) }]),
      );
      const report = await run(`${name}_${dateOrder}`, { rules: 'common', columns, key: ['id'] }, source);
      return {
        quarantined: report?.quarantined,
        rows: await fixture.rows(`silver.${name}_${dateOrder}`, selected),
      };
    };

    const expected = await loaded('careful', 'records.csv', Infinity);
    expect(Math.min(expected.quarantined, expected.rows.length)).toBeGreaterThan(100);
    expect(await loaded('fast', 'records.csv', 0)).toEqual(expected);
    expect(await loaded('json', 'records.ndjson', 0)).toEqual(expected);
    expect(await piped('fast', serving(json))).toEqual(expected);
    // An escape in a member name makes the record take the full JSON parser instead of the fast scanner.
    expect(
      await piped('careful', serving(json.map((record) => record.replace('"id"', '"\\u0069d"')))),
    ).toEqual(expected);
    expect(await piped('file', csvFile({ pathFrom: 'FILE' }))).toEqual(expected);
  },
);

it('csvFile reads amounts and dates with the decimal comma and day-first order that it detects', async () => {
  await writeFile(
    join(fixture.folder, 'records.csv'),
    'id;valor;dia\n1;1.234,50;25/03/2026\n2;1.000;05/03/2026\n',
  );
  const columns = { id: { type: 'int' }, valor: { type: 'decimal(9,2)' }, dia: { type: 'date' } } as const;
  await run('detected', { rules: 'common', columns, key: ['id'] }, csvFile({ pathFrom: 'FILE' }));
  expect(await fixture.rows('silver.detected', 'valor, dia')).toEqual([
    { valor: '1000.00', dia: '2026-03-05' },
    { valor: '1234.50', dia: '2026-03-25' },
  ]);
});

it('a pipeline with the default strict parsing rules gives the same column names, row hashes and rejections as release 0.3.0', async () => {
  const columns = {
    id: { type: 'int' },
    em: { type: 'timestamptz' },
    ok: { type: 'boolean' },
    texto: { type: 'string' },
  } as const;
  const records = [
    '{"id":1,"em":"2026-03-05T07:00:00-03:00","ok":true,"texto":"","Nº Contrato":1.05e1}',
    '{"id":2,"texto":"a\\n\\u0000\\u001b\\u001f\\"ç"}',
    '{"id":3,"ok":1}',
    '{"id":4,"em":"2026-03-05T10:00:00.1234567Z"}',
  ];
  expect(await run('strict', { columns, key: ['id'] }, serving(records))).toMatchObject({
    added: 2,
    quarantined: 2,
  });
  // The expected rows are those that release 0.3.0 wrote.
  expect(await fixture.rows('silver.strict', 'id, texto, n__contrato, hash_linha')).toEqual([
    { id: 1, texto: '', n__contrato: '10.5', hash_linha: '5a971455ce2654e402dd8761ea8c7a83' },
    { id: 2, texto: 'a\n\0\x1b\x1f"ç', n__contrato: null, hash_linha: '7b7b54f498f734407cea7a731b9047bb' },
  ]);
});

it('silver gets one Parquet file for a batch of records, without the rows that the batch itself superseded, deleted or quarantined', async () => {
  const silver = {
    columns: { id: { type: 'int' }, v: { type: 'int' } },
    key: ['id'],
    newest: ['v'],
    deletes: { field: 'op', value: 'd' },
  } as const;
  const records = [9, 8, 7, 6, 5, 4, 3, 2].map((id) => `{"id":${id},"v":1}`);
  records.push('{"id":2,"v":2}', '{"id":3,"v":2,"op":"d"}', '{"id":1,"v":-1}');
  const checks = [{ kind: 'range', column: 'v', min: 0, onFail: 'quarantine' }] as const;
  // The row with id 3 counts as both added and removed, as it would if its insert and its deletion were on
  // different pages.
  expect(await run('adopted', silver, serving(records), { checks })).toMatchObject({
    added: 8,
    removed: 1,
    duplicates: 1,
    quarantined: 1,
  });
  expect(await fixture.rows('silver.adopted_historico', 'id, v, motivo')).toEqual([
    { id: 2, v: 1, motivo: 'atualizada' },
    { id: 3, v: 1, motivo: 'removida' },
  ]);
  expect(await fixture.rows('silver.adopted', "string_agg(id || ':' || v, ' ') AS rows")).toEqual([
    { rows: '2:2 4:1 5:1 6:1 7:1 8:1 9:1' },
  ]);
  const { files } = await planFiles(fixture.lake, await loadTable(fixture.lake, 'silver.adopted'));
  expect(files).toMatchObject([{ file: { records: 7 }, deletes: [] }]);
});

it("a pipeline stores a text that is longer than the staging file's buffers", async () => {
  const records = ['ç'.repeat(1_500_000), `${'x'.repeat(1_200_000)}\n`].map((text, id) =>
    JSON.stringify({ id, text }),
  );
  await run('long_text', { columns: { id: { type: 'int' } }, key: ['id'] }, serving(records));
  expect(await fixture.rows('silver.long_text', 'length(text)::INT AS n, right(text, 1) AS last')).toEqual([
    { n: 1_200_001, last: '\n' },
    { n: 1_500_000, last: 'ç' },
  ]);
});
