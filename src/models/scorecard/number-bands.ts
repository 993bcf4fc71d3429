import { allRows, quoteText, type RowObject } from '../../platform/duckdb/session.ts';
import type { Algorithm } from './algorithm.ts';
import type { BinnedVariable, FineBands } from './binned-variable.ts';
import { type Band, rarePeople, totalOf } from './counts.ts';
import { countBy, countValues, rowsByVariable, type Sample, stacked } from './sample.ts';
import { doubleSql, isFillerSql, valueSql } from './score-sql.ts';

const percentiles = Array.from({ length: 49 }, (_, at) => (at + 1) / 50);

/**
 * Percentiles with extra cuts in the tails, where a rare flag or a few extreme values can be the strongest
 * signal.
 */
const percentilesWithTails = [0, 0.005, 0.01, ...percentiles, 0.99, 0.995];

/**
 * Detects undeclared special codes such as 9999 or -999: a minimum or maximum that many applicants share, and
 * whose distance from the next value exceeds the range of all other values.
 */
const frequentCodes = (row: RowObject): number[] => {
  if (Number(row['valores']) < 6) return [];

  const [min = 0, nextMin = 0] = row['menores'] as number[];
  const [max = 0, nextMax = 0] = row['maiores'] as number[];
  const spread = nextMax - nextMin;
  return [
    ...(Number(row['no_menor']) >= rarePeople && nextMin - min > spread ? [min] : []),
    ...(Number(row['no_maior']) >= rarePeople && max - nextMax > spread ? [max] : []),
  ];
};

/** Detects filler codes, however rare: runs of nines beyond twice the magnitude of every other value. */
const fillerCodes = (row: RowObject): number[] => {
  const largest = Number(row['maior'] ?? Infinity);
  return ((row['codigos'] ?? []) as number[]).filter((code) => Math.abs(code) > 2 * largest);
};

/** Returns each variable's declared or detected special codes. */
const specialCodes = async (
  values: Sample,
  variables: readonly BinnedVariable[],
  algorithm: Algorithm,
): Promise<(readonly number[])[]> => {
  const rowsOf = await rowsByVariable(
    values,
    `SELECT variavel, min(valor, 2) AS menores, max(valor, 2) AS maiores, arg_min(pessoas, valor) AS no_menor,
       arg_max(pessoas, valor) AS no_maior, count(*) AS valores,
       list(valor) FILTER (noves) AS codigos, max(abs(valor)) FILTER (NOT noves) AS maior
     FROM (SELECT variavel, valor, count(*) AS pessoas, ${isFillerSql('valor')} AS noves
           FROM ${values.relation} GROUP BY variavel, valor)
     WHERE valor IS NOT NULL GROUP BY variavel`,
  );

  return variables.map(({ special, bins }, at) => {
    const [row] = rowsOf(at);
    if (special || !row) return special ?? [];

    const frequent = algorithm > 1 && bins === undefined ? frequentCodes(row) : [];
    const fillers = algorithm > 3 ? fillerCodes(row) : [];
    return [...new Set([...frequent, ...fillers])].sort((one, next) => one - next);
  });
};

const withoutCodes = (values: Sample, codes: readonly (readonly number[])[]): Sample => {
  const conditions = codes.flatMap((own, at) =>
    own.length === 0 ? [] : `variavel = ${at} AND valor IN (${own.map(doubleSql).join(', ')})`,
  );
  if (conditions.length === 0) return values;

  return { ...values, relation: `(FROM ${values.relation} WHERE (${conditions.join(' OR ')}) IS NOT TRUE)` };
};

/**
 * Returns the query for the `quantis`, minimum and maximum of each variable of a stacked sample. The quantiles are exact,
 * because approximate ones differ between runs. Weighted ones are those that the rows would have if each were repeated by
 * its weight.
 */
export const quantilesSql = ({ relation, isWeighted }: Sample, steps: readonly number[]): string => {
  const shares = steps.map((step) => step.toFixed(4));
  const select = (quantiles: string, from: string): string =>
    `SELECT variavel, ${quantiles} AS quantis, min(valor) AS menor, max(valor) AS maior FROM ${from} GROUP BY variavel`;
  if (!isWeighted) return select(`quantile_disc(valor, [${shares.join(', ')}])`, relation);

  return select(
    `[${shares.map((share) => `min(valor) FILTER (acumulado >= ${share} * total)`).join(', ')}]`,
    `(SELECT variavel, valor, sum(sum(_amostra)) OVER (PARTITION BY variavel ORDER BY valor) AS acumulado,
        sum(sum(_amostra)) OVER (PARTITION BY variavel) AS total
      FROM ${relation} WHERE valor IS NOT NULL GROUP BY variavel, valor)`,
  );
};

type Spread = { readonly edges: readonly number[]; readonly reading: NonNullable<FineBands['reading']> };

/** Returns a variable's range, and its band edges at quantiles. A frequent value, such as zero, gets its own band. */
const spreadOf = ({ bins }: BinnedVariable, { quantis, menor, maior }: RowObject = {}): Spread => {
  const quantiles = new Set(((quantis ?? []) as unknown[]).map(Number));
  return {
    edges: bins?.map(Number) ?? [...quantiles].filter((edge) => edge < Number(maior)),
    reading: typeof menor === 'number' ? { range: [menor, Number(maior)] } : {},
  };
};

const histogramSql = (spreads: readonly Spread[]): string => {
  // One literal for all edges, which DuckDB binds much faster than a list of casts.
  const lists = spreads.map(({ edges }) => `[${edges.length === 0 ? 0 : edges.join(', ')}]`);
  const index = lists.length === 1 ? '1' : 'variavel + 1';
  return `histogram(valor, (${quoteText(`[${lists.join(', ')}]`)}::DOUBLE[][])[${index}])`;
};

const countCodes = async (
  sample: Sample,
  { name }: BinnedVariable,
  codes: readonly number[],
): Promise<FineBands['special']> => {
  if (codes.length === 0) return [];

  const position = `list_position([${codes.map(doubleSql).join(', ')}], ${valueSql(name, 'number')})`;
  const { of } = await countValues(sample, position);
  return codes.map((special, at) => ({
    special,
    good: of(String(at + 1)).good,
    bad: of(String(at + 1)).bad,
  }));
};

const bandsOfGroup = async (
  sample: Sample,
  variables: readonly BinnedVariable[],
  algorithm: Algorithm,
): Promise<FineBands[]> => {
  const values = stacked(
    sample,
    variables.map(({ name }) => valueSql(name, 'number')),
  );
  const codes = await specialCodes(values, variables, algorithm);
  const ordinary = withoutCodes(values, codes);

  const steps = algorithm > 1 ? percentilesWithTails : percentiles;
  const quantilesOf = await rowsByVariable(ordinary, quantilesSql(ordinary, steps));
  const spreads = variables.map((variable, at) => spreadOf(variable, quantilesOf(at)[0]));

  // The histogram lists its bands in edge order, so they are keyed by position rather than by a formatted number.
  const countsOf = await countBy(ordinary, {
    histogram: histogramSql(spreads),
    keyOf: (_, at) => String(at),
  });

  return Array.fromAsync(variables, async (variable, at) => {
    const { edges, reading } = spreads[at] as Spread;
    const { of, keys, missing } = countsOf(at);
    const counted = (band: number): Band =>
      totalOf(edges.length === 0 && algorithm > 1 ? keys.map(of) : [of(String(band))]);

    return {
      bands: [...edges, null].map((upTo, band) => ({ ...counted(band), range: { upTo } })),
      special: await countCodes(sample, variable, codes[at] ?? []),
      missing,
      ...(algorithm > 2 && { reading }),
    };
  });
};

/** The most values and histogram buckets that one statement holds, unless a single variable has more. */
const maxValuesAtOnce = 500_000;

/** Returns the fine bands of numeric variables, in their order. */
export const bandsOfNumbers = async (
  sample: Sample,
  variables: readonly BinnedVariable[],
  algorithm: Algorithm,
): Promise<FineBands[]> => {
  const [size] = await allRows(
    sample.connection,
    `SELECT count(*) + ${percentilesWithTails.length} * count(DISTINCT (_peso, _mau)) AS valores FROM ${sample.relation}`,
  );
  const atOnce = Math.max(1, Math.floor(maxValuesAtOnce / Number(size?.['valores'])));

  const bands: FineBands[] = [];
  for (let from = 0; from < variables.length; from += atOnce) {
    bands.push(...(await bandsOfGroup(sample, variables.slice(from, from + atOnce), algorithm)));
  }
  return bands;
};
