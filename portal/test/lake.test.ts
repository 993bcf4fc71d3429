import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { openDuckDbEngine } from '../../src/lake/engines/duckdb.ts';
import type { QueryError } from '../../src/lake/query/engine.ts';
import { violation } from '../../src/shared/wording/violations/violations.ts';
import { cellText, readersWords } from '../src/pages/lake/cells.ts';
import { chartOf, guessChart, unitText, withEveryMonth, withUnit } from '../src/pages/lake/chart.ts';
import { exampleQuery } from '../src/pages/lake/example-query.ts';
import { errorRange, sqlErrorWords } from '../src/pages/lake/sql-errors.ts';
import { sqlHint } from '../src/pages/lake/sql-hints.ts';

const received = ({ message, mistake }: QueryError) => ({ message, ...mistake });

const failureOf = async (query: string) => {
  const sql = `WITH t AS (SELECT 1 AS a, 'x' AS b)\n${query}`;
  const engine = openDuckDbEngine({ open: () => Promise.reject(new Error('expected no table')) });
  return {
    sql,
    failure: await Array.fromAsync(engine.query(sql)).then(() => ({ message: '' }), received),
  };
};

const padding = `'${'ação '.repeat(40)}'`;

// DuckDB reports an incomplete query at its last word, and a comparison at its first operand.
it.each([
  ['SELECT a,\n  b c d FROM t', 'Erro de escrita perto de “d”', 'd'],
  [`SELECT ${padding}, FROM FROM t`, 'Erro de escrita', 'FROM'],
  ['SELECT a FROM t WHERE ', 'perto de “WHERE”', 'WHERE'],
  [`SELECT ${padding}, vlor, ${padding} FROM t`, 'A coluna “vlor” não existe', 'vlor'],
  ['SELECT t.c FROM t', 'A coluna “c” não existe', 't.c'],
  ['SELECT a FROM t, t u', 'Mais de uma tabela', 'a'],
  ['SELECT b, sum(a) FROM t', 'Falta agrupar por “b”', 'b'],
  ['SELECT soma(a) FROM t', 'A função “soma” não existe', 'soma'],
  ['SELECT sum(b) FROM t', '“sum” não aceita', 'sum'],
  ['FROM t WHERE b > 1', 'tipos diferentes', 'b'],
  ["SELECT CAST('31/01/2026' AS DATE)", 'não foi lido como data', 'CAST'],
])("translates DuckDB's error %#, and finds its place", async (query, title, word) => {
  const { sql, failure } = await failureOf(query);
  const range = errorRange(sql, failure);

  expect(sqlErrorWords(failure)?.title).toContain(title);
  expect(sql.slice(range?.from, range?.to)).toBe(word);
});

it.each([
  ['FROM t WHERE b="São Paulo"', "aspas simples: 'São Paulo'"],
  ['FROM t WHERE b IN ("SP", "RJ")', "aspas simples: 'SP'"],
  ['SELECT "bb" FROM t', 'mais parecido é “b”'],
  ['FROM t WHERE a>1000,50', 'ponto nos decimais'],
  ['FROM t WHERE a>1.000.000', 'ponto nos decimais'],
  ['select top 10 * from t', 'LIMIT 10'],
  ["SELECT TO_CHAR(a, 'YYYY') FROM t", 'strftime'],
  ['SELECT datediff(day, a, a) FROM t', "date_diff('day'"],
  ['SELECT dateadd(day, 1, a) FROM t', 'INTERVAL'],
  ['SELECT sysdate FROM t', 'current_date'],
])('says how to correct %s', async (query, hint) => {
  const { sql, failure } = await failureOf(query);

  expect(sqlHint(sql, failure)).toContain(hint);
});

it.each([
  ['PIVOT t ON b USING sum(a)', 'Liste os valores do PIVOT'],
  ['FROM t; SELECT 2', 'uma consulta de cada vez'],
  ['DELETE FROM t', 'só são lidos'],
  ["FROM read_csv('x.csv')", '“read_csv” não é permitida'],
])("translates Lastro's refusal of %s by its code", async (query, title) => {
  const { failure } = await failureOf(query);

  expect(sqlErrorWords({ ...failure, message: 'reworded' })?.title).toContain(title);
});

it("suggests one of the reader's tables", () => {
  const failure = violation('table_unknown', { name: 'an.contrato', similar: [] });

  expect(sqlHint('FROM an.contrato', failure, ['an.clientes', 'an.contratos'])).toContain('“an.contratos”');
  expect(sqlHint('FROM an.contrato', failure, ['gold.ordens'])).toBeUndefined();
});

it("tells an area's table from one whose rows are divided by area", () => {
  const table = { kind: 'table', readers: 'own_areas' } as const;

  expect(readersWords({ ...table, readerAreas: ['CRD01'] })).toBe('só CRD01, todas as linhas');
  expect(readersWords({ ...table, areaColumn: 'area_id' })).toBe('cada área, as suas linhas');
});

it('writes reais, percentages and fractions', () => {
  expect([unitText(1250.5, 'reais'), unitText(12.5, 'percent'), unitText(0.125, 'fraction')]).toEqual([
    'R$\u00a01.250,50',
    '12,5%',
    '12,5%',
  ]);
});

describe('query result chart', () => {
  const answer = (types: Record<string, string>, ...rows: unknown[][]) => ({
    columns: Object.entries(types).map(([name, type]) => ({ name, type })),
    rows,
    truncated: false,
    timeZone: 'America/Sao_Paulo',
  });
  const guessed = (result: ReturnType<typeof answer>) => {
    const choice = guessChart(result);
    return choice && chartOf(result, choice);
  };

  it.each([
    [
      ['11/2025', '02/2026'],
      [1, null, null, 1],
    ],
    [
      ['2025-11', '2026-01'],
      [1, null, 1],
    ],
    [
      ['02/2026', '11/2025'],
      [1, 1],
    ],
    [
      ['Loja 2025', 'Loja 2027'],
      [1, 1],
    ],
  ])('leaves room for the empty months between %j', (labels, expected) => {
    const chart = guessed(answer({ mes: 'varchar', ordens: 'bigint' }, ...labels.map((label) => [label, 1])));

    expect(chart && withEveryMonth(chart).points.flatMap(({ values }) => values)).toEqual(expected);
  });

  it('draws one line per category over a date axis', () => {
    const types = { area: 'varchar', mes: 'date', ordens: 'bigint', parte: 'double' };
    const rows = [
      ['A', '2026-02-01', 5, 0.8],
      ['A', '2026-01-01', 4, null],
      ['B', '2026-02-01', 1, 0.5],
    ];

    expect(guessed(answer(types, ...rows))).toEqual({
      title: 'parte por mes e area',
      isTime: true,
      series: ['A', 'B'],
      measures: ['parte'],
      units: [undefined, undefined],
      points: [
        { label: 'jan/2026', values: [null, null] },
        { label: 'fev/2026', values: [0.8, 0.5] },
      ],
      times: [Date.UTC(2026, 0, 1), Date.UTC(2026, 1, 1)],
      notes: [],
    });
  });

  it.each([
    ['valor', 'valor', 'reais'],
    ['valor_centavos', 'ordens', undefined],
  ])('draws one measure of %s and a count: %s', (name, drawn, axisUnit) => {
    const types = { mes: 'date', [name]: 'decimal(38,2)', ordens: 'bigint' };

    expect(guessed(answer(types, ['2026-10-01', 9e6, 4], ['2026-11-01', 8e6, 5]))).toMatchObject({
      series: [drawn],
      axisUnit,
    });
  });

  it('gives a unit only to its column, and to the axis if all series share it', () => {
    const result = answer({ uf: 'varchar', clientes: 'bigint', total: 'double' }, ['SP', 2, 9.5]);
    const choice = withUnit({ axis: 'uf' }, 'total', 'reais');

    expect(chartOf(result, choice)).toMatchObject({ units: [undefined, 'reais'], axisUnit: undefined });
    expect(chartOf(result, { ...choice, value: 'total' })?.axisUnit).toBe('reais');
    expect(withUnit(choice, 'total', undefined).units).toEqual({});
  });

  it('orders the series by name, whatever the order of the rows', () => {
    const types = { uf: 'varchar', produto: 'varchar', n: 'bigint' };

    expect(guessed(answer(types, ['SP', 'Veículo', 2], ['SP', 'Cartão', 1]))?.series).toEqual([
      'Cartão',
      'Veículo',
    ]);
  });

  it('draws no chart of one row of totals, even with a saved choice', () => {
    const totals = answer({ saldo: 'double', parcelas: 'bigint' }, [30.5, 4]);

    expect(chartOf(totals, { axis: 'saldo', units: { saldo: 'reais' } })).toBeNull();
  });

  it('spaces dates evenly if one is null, so that its row is still drawn', () => {
    const chart = guessed(answer({ dia: 'date', ordens: 'bigint' }, ['2026-01-01', 5], [null, 4]));

    expect(chart).toMatchObject({ times: null, points: [{ values: [5] }, { values: [4] }] });
  });

  it('draws bars for labels, and no chart for a single row or a single column', () => {
    const types = { area: 'varchar', ordens: 'bigint' };

    expect(guessed(answer(types, ['A', 5], ['B', 4]))).toMatchObject({ isTime: false, series: ['ordens'] });
    expect(guessed(answer(types, ['A', 5]))).toBeNull();
    expect(guessed(answer({ ordens: 'bigint' }, [1], [2]))).toBeNull();
  });

  it('keeps the largest of eight states, and adds up the smallest as "outros"', () => {
    const rows = ['2026-01-01', '2026-02-01'].flatMap((month) =>
      ['AC', 'BA', 'CE', 'DF', 'MG', 'PR', 'RJ', 'SP'].map((uf) => [month, uf, uf === 'SP' ? 900 : 100]),
    );
    const chart = guessed(answer({ mes: 'date', uf: 'varchar', total: 'integer' }, ...rows));

    expect(chart?.series).toEqual(['AC', 'BA', 'CE', 'DF', 'SP', 'outros']);
    expect(chart?.points[0]?.values).toEqual([100, 100, 100, 100, 900, 300]);
    expect(chart?.notes).toEqual(['“outros” é a soma das 3 menores séries.']);
  });

  it('takes the year as the axis if whole amounts follow it', () => {
    const types = { ano: 'bigint', volume: 'bigint', perda: 'bigint' };

    expect(guessChart(answer(types, [2006, 900, 40], [2007, 700, 90]))).toEqual({
      axis: 'ano',
      value: 'perda',
    });
  });

  it('splits by a numeric code, and draws a result that has only numbers', () => {
    const branches = [
      ['2026-01-01', 1, 500],
      ['2026-01-01', 2, 20],
      ['2026-02-01', 1, 700],
      ['2026-02-01', 2, 10],
    ];
    const byBranch = guessed(answer({ mes: 'date', loja: 'integer', valor: 'integer' }, ...branches));
    const byMonth = guessed(
      answer({ ano: 'integer', mes: 'integer', total: 'integer' }, [2026, 1, 500], [2026, 2, 700]),
    );

    expect(byBranch).toMatchObject({
      series: ['1', '2'],
      points: [{ values: [500, 20] }, { values: [700, 10] }],
    });
    expect(byMonth).toMatchObject({
      series: ['2026'],
      points: [
        { label: '1', values: [500] },
        { label: '2', values: [700] },
      ],
    });
  });

  it('says that the result was cut, and that rows were added up', () => {
    const result = { ...answer({ uf: 'varchar', total: 'integer' }, ['SP', 1], ['SP', 2]), truncated: true };

    expect(guessed(result)?.notes).toEqual([
      expect.stringContaining('cortado'),
      'Linhas iguais em uf foram somadas.',
    ]);
  });

  it('draws the total of all rows, whatever the axis and the split', () => {
    const key = fc.constantFrom(null, 'null', 'outros', 'label', '__proto__', 'a', 'b', 'c', 'd');
    const rows = fc.array(fc.tuple(key, key, fc.integer()));
    fc.assert(
      fc.property(rows, fc.constantFrom(undefined, 'a', 'b'), (all, split) => {
        const chart = chartOf(answer({ a: 'varchar', b: 'varchar', n: 'integer' }, ...all), {
          axis: 'a',
          split,
        });
        const drawn = chart?.points
          .flatMap(({ values }) => values)
          .reduce<number>((sum, value) => sum + (value ?? 0), 0);

        expect(drawn).toBe(all.reduce((sum, [, , value]) => sum + value, 0));
        expect(chart?.series.length).toBeLessThanOrEqual(6);
      }),
    );
  });
});

it.each([
  [2935056.6666666665, 'media', 'double', '2.935.056,6667'],
  [0.000012345, 'taxa', 'double', '0,00001235'],
  ['8805170.00', 'valor', 'decimal(18, 2)', '8.805.170,00'],
  ['-123456789012345678.10', 'valor', 'decimal(38, 2)', '-123.456.789.012.345.678,10'],
  [11880, 'contratos', 'bigint', '11.880'],
  [100001, 'contrato', 'bigint', '100001'],
  [100001, 'valor_contrato', 'bigint', '100.001'],
  [2026, 'ano', 'integer', '2026'],
  ['2026-01-31', 'dia', 'date', '31/01/2026'],
  ['2026-03-01T01:30:00.836239Z', 'em', 'timestamp(6) with time zone', '28/02/2026 22:30:00'],
  ['2026-03-01T01:30:00', 'em', 'timestamp(6)', '01/03/2026 01:30:00'],
  ['3 days', 'prazo', 'interval', '3 days'],
  ['1.50', 'texto', 'varchar', '1.50'],
  [true, 'ativo', 'boolean', 'sim'],
  [null, 'valor', 'double', 'sem valor'],
])('the grid shows %s in the column %s of type %s as %s', (value, name, type, text) => {
  expect(cellText(value, { name, type }, 'America/Sao_Paulo')).toBe(text);
});

it('the example query names only a table that its reader may read', () => {
  const [payments, orders] = ['exemplo.pagamentos', 'gold.envelopes'];

  expect(exampleQuery([payments, orders])).toContain('FROM gold.envelopes');
  expect(exampleQuery([payments])).toBe('SELECT * FROM exemplo.pagamentos LIMIT 100');
  expect(exampleQuery([])).not.toContain('FROM');
});
