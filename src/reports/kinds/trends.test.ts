import { describe, expect, it } from 'vitest';
import { allRows, openDuckDb } from '../../platform/duckdb/session.ts';
import { orderTrends } from './trends.ts';

// In São Paulo, the third order is still of December.
const orders = `(SELECT 'A' AS area_id, 'c' AS cliente_requisitante_id, status_comum, created::TIMESTAMPTZ AS data_criacao FROM (VALUES
  ('pending', '2025-12-05T12:00:00Z'), ('pending', '2025-12-06T12:00:00Z'), ('pending', '2026-01-01T01:00:00Z'),
  ('pending', '2026-02-10T12:00:00Z'), ('pending', '2026-03-10T12:00:00Z'), ('signed', '2026-01-10T12:00:00Z')
) AS t (status_comum, created))`;

const changes = async (from) => {
  await using session = await openDuckDb();
  const columns = orderTrends
    .columnsFor({ parameters: {}, from })
    .map(({ name, sql }) => `${sql} AS ${name}`);
  const rows = await allRows(
    session.connection,
    `SELECT ${columns} FROM ${orders} o GROUP BY 1, 2, 3 ORDER BY 1`,
  );
  return rows.map((row) => `${row.mes} ${row.status_ordem} ${row.variacao}`);
};

describe('the change in order-trends', () => {
  it('compares with the calendar month before, which counts as zero if it is empty', async () => {
    expect(await changes(undefined)).toEqual([
      '2025-12 pending null',
      '2026-01 signed 1',
      '2026-02 pending 1',
      '2026-03 pending 0',
    ]);
  });

  it('is blank only if the month before lies outside the period', async () => {
    expect((await changes('2025-12-01T03:00:00.000Z'))[0]).toBe('2025-12 pending null');
    expect((await changes('2025-11-01T03:00:00.000Z'))[0]).toBe('2025-12 pending 3');
  });
});
