import type { DuckDBConnection } from '@duckdb/node-api';
import { allRows, type RowObject } from '../../platform/duckdb/session.ts';
import type { Band } from './counts.ts';

/**
 * A training sample: a SQL relation with the boolean column `_mau` (defaulted) and the row weight `_peso`.
 */
export type Sample = {
  readonly connection: DuckDBConnection;
  readonly relation: string;
  /** Whether the definition has a `weight`. The relation then has that weight alone as `_amostra`. */
  readonly isWeighted?: boolean;
};

/**
 * Returns the sample with one row for each applicant and SQL expression: `variavel` is the expression's index, and
 * `valor` its value. One statement then serves many variables; on a small sample, planning is most of its cost.
 */
export const stacked = (sample: Sample, values: readonly string[]): Sample => {
  const columns =
    values.length === 1
      ? `0 AS variavel, ${values[0]} AS valor`
      : `unnest([${[...values.keys()]}]) AS variavel, unnest([${values.join(', ')}]) AS valor`;
  const weights = sample.isWeighted ? '_peso, _amostra' : '_peso';

  return { ...sample, relation: `(SELECT ${columns}, _mau, ${weights} FROM ${sample.relation})` };
};

/** Runs a query on a stacked sample, and returns a function that gives the rows of one variable. */
export const rowsByVariable = async (
  { connection }: Sample,
  sql: string,
): Promise<(variable: number) => RowObject[]> => {
  const groups = Map.groupBy(await allRows(connection, sql), (row) => Number(row['variavel']));
  return (variable) => groups.get(variable) ?? [];
};

/** Weighted counts of good and bad applicants. `rows` is the unweighted count. */
type Counted = { good: number; bad: number; rows: number };

export type Counts = {
  readonly of: (key: string) => Readonly<Counted>;
  readonly keys: string[];
  readonly missing: Band;
};

type KeyOf = (key: unknown, at: number) => string;

const addHistograms = (rows: readonly RowObject[], keyOf: KeyOf): Counts => {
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
 * Counts the applicants of a stacked sample per variable and histogram bucket. DuckDB's histogram cannot weight its rows,
 * so one is computed per weight. They are added in a fixed order, so that fractional sums have the same bits in every run.
 */
export const countBy = async (
  sample: Sample,
  { histogram, keyOf }: { histogram: string; keyOf: KeyOf },
): Promise<(variable: number) => Counts> => {
  const rowsOf = await rowsByVariable(
    sample,
    `SELECT variavel, peso, mau, faltam, map_keys(contagem) AS chaves, map_values(contagem) AS pessoas
     FROM (SELECT variavel, _peso::DOUBLE AS peso, _mau AS mau, count(*) - count(valor) AS faltam,
             ${histogram} FILTER (valor IS NOT NULL) AS contagem
           FROM ${sample.relation} GROUP BY variavel, peso, mau)
     ORDER BY peso, mau`,
  );
  return (variable) => addHistograms(rowsOf(variable), keyOf);
};

/** Counts the applicants per value of one SQL expression. */
export const countValues = async (sample: Sample, value: string): Promise<Counts> => {
  const countsOf = await countBy(stacked(sample, [value]), { histogram: 'histogram(valor)', keyOf: String });
  return countsOf(0);
};
