// @module-tag slow
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type TestLake, testLake } from '../../../test/services/builders/lake.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { openFileCache } from '../file-cache.ts';
import type { LakeEngine, QueryOptions } from '../query/engine.ts';
import type { NamedValue } from '../query/named-values.ts';
import type { SqlValue } from '../result-rows.ts';
import { openAthenaEngine } from './athena.ts';
import { openDuckDbEngine } from './duckdb.ts';

let database: TestDatabase;
let test: TestLake;
let engine: LakeEngine;
let filesRead = 0;

beforeAll(async () => {
  database = await testDatabase();
  test = await testLake(database.pool);
  const files = await openFileCache({ store: test.lake.store, folder: join(test.folder, 'cache') });
  const read: typeof files.read = (scanned, reader) => {
    filesRead = scanned.length;
    return files.read(scanned, reader);
  };
  engine = openDuckDbEngine({ open: async () => ({ lake: test.lake, cache: { ...files, read } }) });

  await test.create('loja.pagamentos', { columns: [{ name: 'em', type: 'timestamptz' }] });
  // The second file holds only the last three hours of 28 February in São Paulo, which are 1 March in UTC.
  for (const start of ['2026-02-28 12:00', '2026-03-01 00:00', '2026-03-01 12:00', '2018-02-18 01:00'])
    await test.add(
      'loja.pagamentos',
      `(SELECT TIMESTAMPTZ '${start}:00+00' + INTERVAL (i) HOUR AS em FROM range(3) t(i))`,
    );
});
afterAll(async () => {
  await engine.close();
  await test.close();
  await database.drop();
});

const timeZone = 'America/Sao_Paulo';

const rows = async (sql: string, options?: QueryOptions): Promise<SqlValue[][]> =>
  (await Array.fromAsync(engine.query(sql, options))).flatMap((batch) => [...batch.rows]);

it('cuts days in the named zone, and in UTC without one', async () => {
  const sql =
    'SELECT em::date AS dia, count(*) FROM loja.pagamentos WHERE year(em) = 2026 GROUP BY 1 ORDER BY 1';

  expect(await rows(sql, { timeZone })).toEqual([
    ['2026-02-28', 6],
    ['2026-03-01', 3],
  ]);
  expect(await rows(sql)).toEqual([
    ['2026-02-28', 3],
    ['2026-03-01', 6],
  ]);
});

it.each([
  "em >= DATE '2026-02-28' AND em < DATE '2026-03-01'",
  "em BETWEEN '2026-02-28' AND '2026-02-28 23:59:59.999999'",
  "em >= TIMESTAMP '2026-02-28 00:00:00' AND em < TIMESTAMPTZ '2026-03-01 00:00:00'",
  "em >= '2026-02-28 00:00:00-03' AND em < '2026-03-01T03:00:00Z'",
  'em >= $de AND ($ate IS NULL OR em < $ate)',
])("reads the file of a day's last three hours, and skips the other days', for %s", async (condition) => {
  const named: NamedValue[] = [
    { name: 'de', type: 'date', value: '2026-02-28' },
    { name: 'ate', type: 'date', value: '2026-03-01' },
  ];

  expect(await rows(`SELECT count(*) FROM loja.pagamentos WHERE ${condition}`, { timeZone, named })).toEqual([
    [6],
  ]);
  expect(filesRead).toBe(2);
});

it('skips no file by a local time that occurred twice', async () => {
  await rows("FROM loja.pagamentos WHERE em < '2018-02-17 23:30:00'", { timeZone });

  expect(filesRead).toBe(4);
});

it('binds named values with their types, as data', async () => {
  const named: NamedValue[] = [
    { name: 'texto', type: 'text', value: "'; DROP TABLE x; --" },
    { name: 'n', type: 'integer', value: '-7' },
    { name: 'valor', type: 'decimal', value: '-0.10' },
    { name: 'dia', type: 'date', value: '2026-01-31' },
    { name: 'sim', type: 'boolean', value: 'false' },
    { name: 'nada', type: 'integer', value: null },
    { name: 'sobra', type: 'text', value: 'unused' },
  ];

  expect(
    await rows('SELECT $Texto, $n + 1, $valor * 3, $dia + 1, NOT $sim, $nada IS NULL', { named }),
  ).toEqual([["'; DROP TABLE x; --", -6, '-0.30', '2026-02-01', true, true]]);
  await expect(rows('SELECT $outro', { named })).rejects.toThrow('$outro, which is not declared');
});

it('Athena refuses a zone before it sends the query', async () => {
  const athena = openAthenaEngine({
    client: { region: 'sa-east-1', endpoint: 'http://athena.invalid' },
    workGroup: 'primary',
  });

  await expect(Array.fromAsync(athena.query('SELECT 1', { timeZone }))).rejects.toThrow(
    'Athena cannot set a time zone',
  );
  await athena.close();
});
