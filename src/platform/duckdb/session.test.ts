import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { allRows, openDuckDb, quoteText, withoutOptimizers } from './session.ts';

it('reads fresh Parquet metadata from a file overwritten with the same size within a second', async () => {
  const session = await openDuckDb();
  try {
    const file = quoteText(join(session.folder, 'again.parquet'));
    for (let value = 10; value < 30; value++) {
      await session.connection.run(`COPY (SELECT '${value}' AS a) TO ${file} (FORMAT parquet)`);
      const rows = await allRows(
        session.connection,
        `SELECT stats_min_value AS least FROM parquet_metadata(${file})`,
      );
      expect(rows).toEqual([{ least: String(value) }]);
    }
  } finally {
    await session.close();
  }
});

it('casts a CSV column from its declared type, also while and after other optimizers are off', async () => {
  await using session = await openDuckDb();
  const file = quoteText(join(session.folder, 'rates.csv'));
  await session.connection.run(`COPY (SELECT 12 AS rate) TO ${file}`);

  const sql = `SELECT rate::VARCHAR AS rate FROM read_csv(${file}, columns = { rate: 'DOUBLE' }, header = true)`;
  const read = () => allRows(session.connection, sql);

  expect(await read()).toEqual([{ rate: '12.0' }]);
  expect(await withoutOptimizers(session.connection, ['join_order'], read)).toEqual([{ rate: '12.0' }]);
  expect(await read()).toEqual([{ rate: '12.0' }]);
});

it("finds a NaN that a Parquet file's statistics omit", async () => {
  await using session = await openDuckDb();
  const file = fileURLToPath(
    new URL('../../../test/fixtures/parquet/nan-by-pyarrow.parquet', import.meta.url),
  );

  const sql = `SELECT i::INT AS i FROM read_parquet(${quoteText(file)}) WHERE x > 5`;
  expect(await allRows(await session.connect(), sql)).toEqual([{ i: 3 }]);
});

it('accepts arrow lambdas, divides by zero to null, matches whole texts with ~, and types NULL as INTEGER', async () => {
  await using session = await openDuckDb();
  const sql = `SELECT list_transform([1], x -> x + 1) AS arrow, 1 // 0 AS quotient, 'abc' ~ 'b' AS matches,
    (SELECT column_type FROM (DESCRIBE SELECT NULL)) AS type`;

  expect(await allRows(await session.connect(), sql)).toEqual([
    { arrow: [2], quotient: null, matches: false, type: 'INTEGER' },
  ]);
});
