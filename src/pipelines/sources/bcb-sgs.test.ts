import { expect, it } from 'vitest';
import { allRows, openDuckDb } from '../../platform/duckdb/session.ts';
import bcbSgs from './bcb-sgs.ts';

it('accumulates inflation over twelve months only if none of them is missing', async () => {
  await using session = await openDuckDb();
  await session.connection.run(`CREATE SCHEMA silver; CREATE TABLE silver.bcb_sgs AS
    SELECT 433 AS serie, (DATE '2020-01-01' + to_months(i::INT))::DATE AS data, 1 AS valor FROM range(15) AS r (i) WHERE i <> 12`);
  const { sql } = bcbSgs.gold.find(({ name }) => name === 'ipca_acumulado');

  expect(
    await allRows(
      session.connection,
      `SELECT mes::VARCHAR AS mes FROM (${sql}) WHERE acumulado_12_meses IS NOT NULL`,
    ),
  ).toEqual([{ mes: '2020-12-01' }]);
});
