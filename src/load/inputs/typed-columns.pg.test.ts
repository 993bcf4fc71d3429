// @module-tag slow
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Loading, startLoading } from '../../../test/files/loading.ts';
import { type DuckSession, openDuckDb } from '../../platform/duckdb/session.ts';

let t: Loading;
let session: DuckSession;
beforeAll(async () => {
  [t, session] = await Promise.all([startLoading(), openDuckDb({ threads: 1 })]);
});
afterAll(() => Promise.all([t.close(), session.close()]));

let count = 0;
const csv = async (table: string, text: string, ...args: string[]) =>
  t.load(await t.file(`${count++}.csv`, text), table, ...args);
const parquet = async (table: string, query: string, ...args: string[]) => {
  const path = join(t.folder, `${count++}.parquet`);
  await session.connection.run(`COPY (${query}) TO '${path}'`);
  return t.load(path, table, ...args);
};
const texts = (table: string) => t.rows(`SELECT COLUMNS(*)::VARCHAR FROM ${table} ORDER BY ALL`);

describe('Parquet in a daily feed', () => {
  it('parses text columns with the recipe, stops at an ambiguous value, and quarantines values that do not fit', async () => {
    await csv('p.text', 'id;valor;venc\n1;1.250,50;25/03/2026\n');
    const ambiguous = `SELECT 2 AS id, '1.260' AS valor, 20260403 AS venc`;
    await expect(parquet('p.text', ambiguous)).rejects.toThrow(/parquet: "1.260".*--decimal comma/);
    await parquet('p.text', ambiguous, '--decimal', 'comma');
    const rows = `FROM (VALUES (3, '2.000,10', '2026-04-04'), (4, '', NULL), (5, 'dez', NULL)) t(id, valor, venc)`;
    expect((await parquet('p.text', rows)).files[0]?.rejects).toMatchObject([{ line: 3 }]);
    expect(await texts('p.text')).toEqual([
      ['1', '1250.50', '2026-03-25'],
      ['2', '1260.00', '2026-04-03'],
      ['3', '2000.10', '2026-04-04'],
      ['4', null, null],
    ]);
  });

  it('requires --time-zone to load a time with a UTC offset into a column of local times', async () => {
    await csv('p.times', 'id;hora\n1;25/03/2026 10:00\n');
    await expect(parquet('p.times', `SELECT 2 AS id, '2026-03-01T10:00:00-03:00' AS hora`)).rejects.toThrow(
      '--time-zone',
    );
  });

  it('an all-null column takes its type from the first file that has values for it', async () => {
    await parquet('p.nulls', 'SELECT 1 AS id, NULL AS obs, NULL::DOUBLE AS dia');
    await csv('p.nulls', 'id;obs;dia\n2;pago;25/03/2026\n');
    expect(await texts('p.nulls')).toEqual([
      ['1', null, null],
      ['2', 'pago', '2026-03-25'],
    ]);
  });

  it("numeric keys in a Parquet file match the table's text keys", async () => {
    await csv('p.keys', 'contrato;cpf;n\nA1;012.345.678-90;1\n123;012.345.678-90;1\n');
    const row = 'SELECT 123::DOUBLE AS contrato, 1234567890 AS cpf, 2 AS n';
    expect((await parquet('p.keys', row, '--key', 'contrato,cpf')).updated).toBe(1);
  });

  it('restores the leading zeros of CPFs stored as numbers when their column becomes text', async () => {
    await parquet('p.people', 'SELECT 1234567890 AS cpf, 1 AS n');
    await csv('p.people', 'cpf;n\n01234567890;2\n', '--key', 'cpf');
    expect(await texts('p.people')).toEqual([['01234567890', '2']]);
  });

  it('widens a decimal column to fit a double, and a float column to fit a large amount', async () => {
    await parquet('p.wider', 'SELECT 1.50::DECIMAL(9, 2) AS a, 1.5::FLOAT AS b');
    await parquet('p.wider', 'SELECT 10.125::DOUBLE AS a, 2.5::FLOAT AS b');
    await csv('p.wider', 'a;b\n3;1234567,89\n');
    expect(await texts('p.wider')).toEqual([
      ['1.500', '1.5'],
      ['10.125', '2.5'],
      ['3.000', '1234567.89'],
    ]);
  });
});
