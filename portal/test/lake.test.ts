import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { chartOf } from '../src/pages/lake/chart.ts';
import { exampleQuery } from '../src/pages/lake/example-query.ts';
import { tokensOf } from '../src/pages/lake/sql-tokens.ts';

describe('SQL highlighting', () => {
  it("the SQL highlighter's tokens concatenate to the original query", () => {
    const piece = fc.constantFrom('SELECT', "'", '--', '/*', '*/', '\n', ' ', '12.5', 'à', 'ordem', '"');
    fc.assert(
      fc.property(fc.array(piece), (pieces) => {
        const sql = pieces.join('');
        expect(
          tokensOf(sql)
            .map(({ text }) => text)
            .join(''),
        ).toBe(sql);
      }),
    );
  });

  it('distinguishes SQL keywords from identifiers, strings and comments', () => {
    const kinds = tokensOf("SELECT selecao, 'de from' FROM x -- from").filter(({ kind }) => kind !== 'plain');
    expect(kinds.map(({ kind, text }) => [kind, text])).toEqual([
      ['word', 'SELECT'],
      ['text', "'de from'"],
      ['word', 'FROM'],
      ['comment', '-- from'],
    ]);
  });
});

describe('query result chart', () => {
  const answer = (types: Record<string, string>, ...rows: unknown[][]) => ({
    columns: Object.entries(types).map(([name, type]) => ({ name, type })),
    rows,
    truncated: false,
    elapsedMs: 1,
  });

  it('draws one line per category over a date axis', () => {
    const types = { area: 'VARCHAR', mes: 'DATE', ordens: 'BIGINT', parte: 'DOUBLE' };
    const found = chartOf(
      answer(types, ['A', '2026-02-01', 5, 0.8], ['A', '2026-01-01', 4, null], ['B', '2026-02-01', 1, 0.5]),
    );
    expect(found).toEqual({
      title: 'parte por mes',
      isTime: true,
      series: ['A', 'B'],
      points: [{ axis: '2026-01-01' }, { axis: '2026-02-01', A: 0.8, B: 0.5 }],
    });
  });

  it('charts a SQL result with labels and numbers as bars, and draws no chart for a single row or a result without a label column', () => {
    const types = { area: 'VARCHAR', ordens: 'BIGINT' };
    expect(chartOf(answer(types, ['A', 5], ['B', 4]))).toMatchObject({ isTime: false, series: ['ordens'] });
    expect(chartOf(answer(types, ['A', 5]))).toBeNull();
    expect(chartOf(answer({ ordens: 'BIGINT' }, [1], [2]))).toBeNull();
  });
});

it('the example query names only a table that its reader may read', () => {
  const [payments, orders] = [{ table: 'exemplo.pagamentos' }, { table: 'gold.envelopes' }];

  expect(exampleQuery([payments, orders])).toContain('FROM gold.envelopes');
  expect(exampleQuery([payments])).toBe('SELECT * FROM exemplo.pagamentos LIMIT 100');
  expect(exampleQuery([])).not.toContain('FROM');
});
