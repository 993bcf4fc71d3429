import { definePipeline } from '../../src/pipelines/define.ts';
import { jsonResponse, type TestApi } from '../services/builders/pipelines.ts';

/**
 * A pipeline with two records per page, one invalid row, and a lookback that refetches earlier days whose
 * values the API has revised.
 */
export const crashPipeline = definePipeline({
  name: 'crash',
  about: 'pages that a crash cuts off',
  source: {
    kind: 'http',
    base: { env: 'X', default: 'http://127.0.0.1:9' },
    path: '/rows?from={from:date}&to={last:date}&offset={offset}&limit={limit}',
    pagination: { kind: 'offset', size: 2 },
    records: 'items',
  },
  windows: [{ every: 'day', from: '2024-01-01', lookback: 2, catchUpSpan: 1, requestSpan: 1 }],
  silver: {
    columns: {
      id: { type: 'int' },
      data: { type: 'date' },
      valor: { type: 'decimal(10,2)', required: true },
    },
    key: ['id'],
    budget: { share: 1 },
  },
  gold: [
    {
      name: 'crash_total',
      sql: 'SELECT CAST(1 AS INTEGER) AS um, CAST(count(*) AS BIGINT) AS linhas, sum(valor) AS soma FROM silver.crash',
      key: ['um'],
    },
    {
      name: 'crash_por_dia',
      sql: 'SELECT data, sum(valor) AS soma FROM silver.crash GROUP BY data',
      key: ['data'],
      incremental: { column: 'data', of: 'data' },
    },
  ],
});

/** `crashPipeline` with a changed silver model: different values and an extra column. */
export const changedCrashPipeline = definePipeline({
  ...crashPipeline,
  silver: {
    ...crashPipeline.silver,
    sql: "SELECT _registro, id, data, CAST(valor + 1 AS DECIMAL(10,2)) AS valor, 'x' AS nota FROM registros",
  },
});

const rowsOf = (day: string, restated: boolean) =>
  [0, 1, 2].map((n) => {
    const id = Number(day.slice(8)) * 10 + n;
    const valor = n === 1 && day === '2024-01-02' ? 'not a number' : `${id}.${restated && n === 0 ? 50 : 10}`;
    return { id, data: day, valor };
  });

/**
 * The API for `crashPipeline`. From the second day on which the pipeline runs, it returns a revised first row
 * for each day.
 */
export const crashApi =
  (clock: () => Date): TestApi =>
  ({ url }) => {
    const { searchParams } = new URL(url);
    const day = searchParams.get('from') ?? '';
    const [offset, limit] = [Number(searchParams.get('offset')), Number(searchParams.get('limit'))];
    const restated = clock().toISOString() >= '2024-01-04';
    return jsonResponse({ items: rowsOf(day, restated).slice(offset, offset + limit) });
  };
