import { expect, it } from 'vitest';
import { openDuckDb } from '../../platform/duckdb/session.ts';
import { parseStatement } from '../query/duckdb-statement.ts';
import { engineSpecific } from './portability.ts';

it('finds the constructs that may give different values on Trino, anywhere in a query', async () => {
  await using session = await openDuckDb();
  const found = async (sql: string) => engineSpecific((await parseStatement(session.connection, sql)).tree);
  expect(
    await found(`SELECT a.uf, sum(a.valor - b.saldo) AS pago, CAST(count(*) AS INTEGER) AS n, row_number() OVER (ORDER BY a.uf) AS posicao
      FROM silver.a a LEFT JOIN silver.b b ON a.id = b.id WHERE a.dia >= DATE '2024-01-01' AND a.uf IN ('SP', 'RJ') GROUP BY a.uf`),
  ).toEqual([]);
  expect(
    await found('SELECT sum(n) / count(*), avg(valor), concat(uf, 1), greatest(a, b) FROM silver.a'),
  ).toEqual(['/', 'avg', 'concat', 'greatest']);
  expect(
    await found(
      'WITH c AS (SELECT CAST(x AS INTEGER) AS x FROM silver.a) SELECT x FROM c WHERE x > (SELECT round(y) FROM silver.b)',
    ),
  ).toEqual(['CAST', 'round']);
});
