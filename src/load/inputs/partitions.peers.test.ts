import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Loading, startLoading } from '../../../test/files/loading.ts';
import { pythonPrograms } from '../../../test/services/runner/python.ts';
import { openSpark, type Spark } from '../../../test/services/servers/spark.ts';

let t: Loading;
beforeAll(async () => {
  t = await startLoading();
});
afterAll(() => t.close());

const places = [
  null,
  '',
  'São Paulo',
  'a/b=c',
  '100%',
  '%41',
  "d'água + sal",
  '10:30 #1?',
  '[x]*{y}',
  'a\\b"c',
  'NULL',
];
// Every file has the same content, so only its folders tell it from the others.
const rows = places.map((praca, at) => ({
  conta: 'A',
  n: 10,
  dt: [null, '2026-12-04', '2026-12-05'][at % 3],
  lote: [7, -1, 2026, null][at % 4],
  praca,
}));
const columns = Object.keys(rows[0] ?? {});

const expectToLoad = async (name: string, readBack: Record<string, unknown>[]): Promise<void> => {
  const sorted = (all: unknown[][]): string[] => all.map((row) => JSON.stringify(row)).sort();
  const load = () => t.load(join(t.folder, name), `p.${name}`);

  expect([(await load()).rows, (await load()).rows]).toEqual([rows.length, 0]);
  expect(sorted(await t.rows(`SELECT ${columns} FROM p.${name}`))).toEqual(
    sorted(readBack.map((row) => columns.map((column) => row[column] ?? null))),
  );
};

it.each(['parquet', 'csv'])(
  "PyArrow's %s folders load with the rows that it reads back",
  async (format) => {
    const python = join(await pythonPrograms('pyarrow', '21.0.0'), 'python');
    const script = join(import.meta.dirname, '../../../test/peers/pyarrow_partitions.py');
    const name = `arrow_${format}`;

    const output = execFileSync(python, [script, join(t.folder, name), format, JSON.stringify(rows)]);

    await expectToLoad(name, JSON.parse(output.toString()));
  },
  300_000,
);

describe('Spark', () => {
  let spark: Spark;
  beforeAll(async () => {
    spark = await openSpark(t.database.url, join(t.folder, 'warehouse'));
  }, 300_000);
  afterAll(() => spark.close());

  it.each(['parquet', 'csv', 'json'])(
    'its %s folders load with the rows that it reads back',
    async (format) => {
      const name = `spark_${format}`;
      const json = `string(unhex('${Buffer.from(JSON.stringify(rows)).toString('hex')}'))`;
      const source = `USING ${format} OPTIONS (header true, inferSchema true, path '${join(t.folder, name)}')`;

      await spark.sql(`CREATE TABLE spark_catalog.default.${name} ${source} PARTITIONED BY (dt, lote, praca) AS
      SELECT inline(from_json(${json}, 'array<struct<conta string, n int, dt date, lote int, praca string>>'))`);
      await spark.sql(`CREATE OR REPLACE TEMPORARY VIEW written ${source}`);

      await expectToLoad(name, await spark.sql('SELECT * FROM written'));
    },
    300_000,
  );
});
