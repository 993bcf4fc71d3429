import type { DuckDBConnection } from '@duckdb/node-api';
import { allRows } from '../../platform/duckdb/session.ts';
import { sum } from '../../shared/sum.ts';
import type { Algorithm } from './algorithm.ts';
import type { Trend } from './binning.ts';
import { type Band, peopleOf, totalOf } from './counts.ts';
import { doubleSql, isFillerSql, valueSql } from './score-sql.ts';
import type { BinRange, Characteristic, VariableKind } from './scorecard.ts';
import { fold } from './spelling.ts';

/**
 * A training sample: a SQL relation with the boolean column `_mau` (defaulted) and the row weight `_peso`.
 */
export type Sample = {
  readonly connection: DuckDBConnection;
  readonly relation: string;
  /** Whether the definition has a `weight`. The relation then has that weight alone as `_amostra`. */
  readonly isWeighted?: boolean;
};

/** A variable's finest bands, ordered so that adjacent ones can be merged into bins. */
export type FineBands = {
  readonly bands: readonly (Band & { readonly range: BinRange })[];
  /** The counts of each special code. These applicants are in no band. */
  readonly special: readonly (Band & { readonly special: number })[];
  readonly missing: Band;
  readonly reading?: Pick<Characteristic, 'rare' | 'range' | 'spellings'>;
};

/**
 * How a variable is to be binned: its default-rate trend, special codes and manual bins, as declared in the
 * model definition.
 */
export type BinnedVariable = {
  readonly name: string;
  readonly kind: VariableKind;
  readonly trend?: Trend | undefined;
  readonly special?: readonly number[] | undefined;
  readonly bins?: readonly number[] | readonly (readonly string[])[] | undefined;
};

const percentiles = Array.from({ length: 49 }, (_, at) => (at + 1) / 50);

/**
 * Percentiles with extra cuts in the tails, where a rare flag or a few extreme values can be the strongest
 * signal.
 */
const percentilesWithTails = [0, 0.005, 0.01, ...percentiles, 0.99, 0.995];

const bandOf = ({ good, bad }: Band, range: BinRange) => ({ good, bad, range });

/** Weighted counts of good and bad applicants. `rows` is the unweighted count. */
type Counted = { good: number; bad: number; rows: number };
type Counts = {
  readonly of: (key: string) => Readonly<Counted>;
  readonly keys: string[];
  readonly missing: Band;
};

type HistogramRow = { peso: unknown; mau: unknown; faltam: unknown; chaves: unknown; pessoas: unknown };

/**
 * Counts applicants per histogram bucket of a variable's value. DuckDB's histogram cannot weight its rows, so
 * one is computed per weight. They are added in a fixed order, so that fractional sums have the same bits in every run.
 */
const countBy = async (
  { connection, relation }: Sample,
  value: string,
  { histogram, keyOf }: { histogram: string; keyOf: (key: unknown, at: number) => string },
): Promise<Counts> => {
  const rows = (await allRows(
    connection,
    `SELECT peso, mau, faltam, map_keys(contagem) AS chaves, map_values(contagem) AS pessoas
     FROM (SELECT peso, mau, count(*) - count(valor) AS faltam, ${histogram} FILTER (valor IS NOT NULL) AS contagem
           FROM (SELECT _peso::DOUBLE AS peso, _mau AS mau, ${value} AS valor FROM ${relation}) GROUP BY peso, mau)
     ORDER BY peso, mau`,
  )) as HistogramRow[];
  const found = new Map<string, Counted>();
  const missing = { good: 0, bad: 0 };
  for (const { peso, mau, faltam, chaves, pessoas } of rows) {
    const side = mau === true ? 'bad' : 'good';
    missing[side] += Number(faltam) * Number(peso);
    const keys = (chaves ?? []) as unknown[];
    for (const [at, people] of ((pessoas ?? []) as unknown[]).map(Number).entries()) {
      const key = keyOf(keys[at], at);
      const band = found.get(key) ?? { good: 0, bad: 0, rows: 0 };
      band[side] += people * Number(peso);
      band.rows += people;
      found.set(key, band);
    }
  }
  const nobody = { good: 0, bad: 0, rows: 0 };
  return { of: (key) => found.get(key) ?? nobody, keys: [...found.keys()].sort(), missing };
};

/**
 * Detects undeclared special codes such as 9999 or -999: a minimum or maximum that many applicants share, and
 * whose distance from the next value exceeds the range of all other values.
 */
const detectCodes = async ({ connection, relation }: Sample, value: string): Promise<number[]> => {
  const [row] = await allRows(
    connection,
    `SELECT min(valor, 2) AS menores, max(valor, 2) AS maiores, arg_min(pessoas, valor) AS no_menor,
       arg_max(pessoas, valor) AS no_maior, count(*) AS valores
     FROM (SELECT ${value} AS valor, count(*) AS pessoas FROM ${relation} GROUP BY 1) WHERE valor IS NOT NULL`,
  );
  if (!row || Number(row['valores']) < 6) return [];
  const [min = 0, nextMin = 0] = row['menores'] as number[];
  const [max = 0, nextMax = 0] = row['maiores'] as number[];
  const spread = nextMax - nextMin;
  return [
    ...(Number(row['no_menor']) >= rarePeople && nextMin - min > spread ? [min] : []),
    ...(Number(row['no_maior']) >= rarePeople && max - nextMax > spread ? [max] : []),
  ];
};

/** Detects filler codes, however rare: runs of nines beyond twice the magnitude of every other value. */
const detectFillers = async ({ connection, relation }: Sample, value: string): Promise<number[]> => {
  const [row] = await allRows(
    connection,
    `SELECT list(DISTINCT valor) FILTER (noves) AS codigos, max(abs(valor)) FILTER (NOT noves) AS maior
     FROM (SELECT valor, ${isFillerSql('valor')} AS noves FROM (SELECT ${value} AS valor FROM ${relation}))`,
  );
  const largest = Number(row?.['maior'] ?? Infinity);
  return ((row?.['codigos'] ?? []) as number[]).filter((code) => Math.abs(code) > 2 * largest);
};

const specialCodes = async (
  sample: Sample,
  { name, special, bins }: BinnedVariable,
  algorithm: Algorithm,
): Promise<readonly number[]> => {
  if (special) return special;

  const value = valueSql(name, 'number');
  const frequent = algorithm > 1 && bins === undefined ? await detectCodes(sample, value) : [];
  const fillers = algorithm > 3 ? await detectFillers(sample, value) : [];
  return [...new Set([...frequent, ...fillers])].sort((one, next) => one - next);
};

/**
 * Returns the query for a value's `quantis` and its maximum, `maior`. The quantiles are exact, because approximate ones
 * differ between runs. Weighted ones are those that the rows would have if each were repeated by its weight.
 */
export const quantilesSql = (
  { relation, isWeighted }: Sample,
  value: string,
  steps: readonly number[],
): string => {
  const shares = steps.map((step) => step.toFixed(4));
  if (!isWeighted)
    return `SELECT quantile_disc(${value}, [${shares.join(', ')}]) AS quantis, max(${value}) AS maior FROM ${relation}`;

  const quantiles = shares.map((share) => `min(valor) FILTER (acumulado >= ${share} * total)`);
  return `SELECT CASE WHEN count(*) > 0 THEN [${quantiles.join(', ')}] END AS quantis, max(valor) AS maior
    FROM (SELECT valor, sum(sum(_amostra)) OVER (ORDER BY valor) AS acumulado, sum(sum(_amostra)) OVER () AS total
          FROM (SELECT ${value} AS valor, _amostra FROM ${relation}) WHERE valor IS NOT NULL GROUP BY valor)`;
};

/** Returns band edges at quantiles. A frequent value, such as zero, gets its own band. */
const quantileEdges = async (sample: Sample, value: string, steps: readonly number[]): Promise<number[]> => {
  const [row] = await allRows(sample.connection, quantilesSql(sample, value, steps));
  const quantiles = ((row?.['quantis'] ?? []) as unknown[]).map(Number);
  return [...new Set(quantiles)].filter((edge) => edge < Number(row?.['maior']));
};

const countCodes = async (
  sample: Sample,
  value: string,
  codes: readonly number[],
): Promise<FineBands['special']> => {
  if (codes.length === 0) return [];
  const position = `list_position([${codes.map(doubleSql).join(', ')}], ${value})`;
  const { of } = await countBy(sample, position, { histogram: 'histogram(valor)', keyOf: String });
  return codes.map((special, at) => ({
    special,
    good: of(String(at + 1)).good,
    bad: of(String(at + 1)).bad,
  }));
};

const rangeOf = async (
  { connection, relation }: Sample,
  value: string,
): Promise<Pick<Characteristic, 'range'>> => {
  const [row] = await allRows(
    connection,
    `SELECT min(${value}) AS menor, max(${value}) AS maior FROM ${relation}`,
  );
  return typeof row?.['menor'] === 'number' ? { range: [row['menor'], Number(row['maior'])] } : {};
};

const bandsOfNumbers = async (
  sample: Sample,
  variable: BinnedVariable,
  algorithm: Algorithm,
): Promise<FineBands> => {
  const value = valueSql(variable.name, 'number');
  const codes = await specialCodes(sample, variable, algorithm);
  const isCode = `coalesce(${value} IN (${codes.map(doubleSql).join(', ')}), false)`;
  const ordinary =
    codes.length === 0 ? sample : { ...sample, relation: `(FROM ${sample.relation} WHERE NOT ${isCode})` };
  const edges =
    variable.bins?.map(Number) ??
    (await quantileEdges(ordinary, value, algorithm > 1 ? percentilesWithTails : percentiles));
  const bounds = edges.length === 0 ? [doubleSql(0)] : edges.map(doubleSql);
  // The histogram lists its bands in edge order, so they are keyed by position rather than by a formatted
  // number.
  const histogram = `histogram(valor, [${bounds.join(', ')}])`;
  const { of, keys, missing } = await countBy(ordinary, value, { histogram, keyOf: (_, at) => String(at) });
  const counted = (at: number): Band =>
    edges.length === 0 && algorithm > 1 ? totalOf(keys.map(of)) : of(String(at));
  return {
    bands: [...edges, null].map((upTo, at) => bandOf(counted(at), { upTo })),
    special: await countCodes(sample, value, codes),
    missing,
    ...(algorithm > 2 && { reading: await rangeOf(ordinary, value) }),
  };
};

/**
 * Categories with fewer applicants than this are pooled into one band, because their own default rates are
 * mostly noise.
 */
const rarePeople = 50;

/** A version lists at most this many rare categories, the most frequent ones. The others count as unknown. */
const maxRare = 10_000;

/**
 * Extends each manual group with the variant spellings of its categories, unless another group already lists
 * them.
 */
const withVariants = (groups: string[][], variants: ReadonlyMap<string, string[]>): string[][] => {
  const taken = new Set(groups.flat());
  return groups.map((values) => {
    const more = [...new Set(values.flatMap((value) => variants.get(fold(value)) ?? []))].filter(
      (text) => !taken.has(text),
    );
    for (const text of more) taken.add(text);
    return [...values, ...more];
  });
};

const bandsOfCategories = async (
  sample: Sample,
  { name, bins }: BinnedVariable,
  algorithm: Algorithm,
): Promise<FineBands> => {
  const { of, keys, missing } = await countBy(sample, valueSql(name, 'category'), {
    histogram: 'histogram(valor)',
    keyOf: String,
  });
  const folds = algorithm > 2;
  const variants = Map.groupBy(keys, (key) => (folds ? fold(key) : key));
  const manual = bins?.map((group) => [group].flat().map(String));
  const blank = folds ? (variants.get('') ?? []).filter((text) => !manual?.flat().includes(text)) : [];
  if (folds) variants.delete('');
  const groups =
    (manual && folds ? withVariants(manual, variants) : manual) ??
    [...variants.values()].filter((texts) => sum(texts.map((text) => of(text).rows)) >= rarePeople);
  const bands = groups.map((values) => bandOf(totalOf(values.map(of)), { values }));
  const placed = new Set([...groups.flat(), ...blank]);
  const rare = keys.filter((key) => !placed.has(key));
  const others = totalOf(rare.map(of));
  if (peopleOf(others) > 0) bands.push(bandOf(others, { values: [null] }));
  const rate = (band: Band): number => band.bad / peopleOf(band);
  const reading = {
    rare: rare.sort((one, next) => of(next).rows - of(one).rows).slice(0, maxRare),
    spellings: blank.map((text) => [text, null] as const),
  };
  return {
    // Sort riskiest first. Ties stay in name order, so that the result does not depend on the row order.
    bands: bins ? bands : bands.sort((one, next) => rate(next) - rate(one)),
    special: [],
    missing: totalOf([missing, ...blank.map(of)]),
    ...(folds && { reading }),
  };
};

export const fineBands = (
  sample: Sample,
  variable: BinnedVariable,
  algorithm: Algorithm,
): Promise<FineBands> =>
  variable.kind === 'number'
    ? bandsOfNumbers(sample, variable, algorithm)
    : bandsOfCategories(sample, variable, algorithm);
