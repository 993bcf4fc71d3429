import { allRows } from '../../platform/duckdb/session.ts';
import { sum } from '../../shared/sum.ts';
import type { Algorithm } from '../scorecard/algorithm.ts';
import { effectiveSize } from '../scorecard/counts.ts';
import { binSql } from '../scorecard/score-sql.ts';
import type { Scorecard } from '../scorecard/scorecard.ts';
import type { Population } from './artefact.ts';
import { maturedSql, type PeopleDeps, people, undatedMonth } from './people.ts';
import { dateSql } from './periods.ts';
import type { Scores } from './scores.ts';

/** The effective sample size of a relation with the sampling weight `_amostra`. */
export const effectiveSizeOf = async (
  { session }: Pick<PeopleDeps, 'session'>,
  relation: string,
): Promise<number> => {
  const [row] = await allRows(
    session.connection,
    `SELECT sum(_amostra)::DOUBLE AS pesos, sum(_amostra * _amostra)::DOUBLE AS quadrados FROM ${relation}`,
  );
  return effectiveSize(Number(row?.['pesos']), Number(row?.['quadrados']));
};

/**
 * Counts the applicants in each bin of each variable, in scorecard order. An extra last entry counts unseen
 * categories.
 */
export const countBins = async (
  { session }: Pick<PeopleDeps, 'session'>,
  { characteristics }: Scorecard,
  relation: string,
): Promise<Map<string, number[]>> => {
  const counts = new Map(
    characteristics.map(({ variable, bins }) => [variable, new Array<number>(bins.length + 1).fill(0)]),
  );
  const each = characteristics.map(
    (one, at) => `SELECT ${at} AS variavel, ${binSql(one)} AS faixa, sum(_amostra)::DOUBLE AS pessoas
       FROM ${relation} GROUP BY 2`,
  );
  for (const { variavel, faixa, pessoas } of await allRows(session.connection, each.join(' UNION ALL '))) {
    const bins = counts.get(characteristics[Number(variavel)]?.variable ?? '') ?? [];
    bins[faixa === -1 ? bins.length - 1 : Number(faixa)] = Number(pessoas);
  }
  return counts;
};

/** Groups integer scores into ten bands of roughly equal size. */
const tenBands = (scores: readonly { score: number; people: number }[]): Population['scores'] => {
  const total = sum(scores.map((each) => each.people));
  const bands: { upTo: number | null; people: number }[] = [];
  let [inBand, passed] = [0, 0];
  for (const { score, people: count } of scores) {
    inBand += count;
    passed += count;
    if (passed < ((bands.length + 1) * total) / 10 && score !== scores.at(-1)?.score) continue;
    bands.push({ upTo: score, people: inBand });
    inBand = 0;
  }
  return bands.map((band, at) => (at === bands.length - 1 ? { ...band, upTo: null } : band));
};

/** The baseline has at least this many months, and further ones until it has this many applications. */
const baseline = { months: 3, applications: 1_000 };

/** The period of the newest applications. Undefined if they have no dates. */
const newestPeriod = async ({ session }: Pick<PeopleDeps, 'session'>): Promise<Population['period']> => {
  const months = await allRows(
    session.connection,
    `SELECT _mes::VARCHAR AS mes, max(_dia)::VARCHAR AS dia, sum(count(*)) OVER (ORDER BY _mes DESC) AS acumuladas
     FROM ${people} WHERE _mes > ${undatedMonth} GROUP BY _mes ORDER BY _mes DESC`,
  );
  const first =
    months.slice(baseline.months - 1).find((row) => Number(row['acumuladas']) >= baseline.applications) ??
    months.at(-1);

  return first && { from: String(first['mes']), until: String(months[0]?.['dia']) };
};

/** A SQL condition for the applications of a baseline's period. */
export const inPeriodSql = ({ from, until }: NonNullable<Population['period']>): string =>
  `_dia BETWEEN ${dateSql(from)} AND ${dateSql(until)}`;

/**
 * Builds the drift baseline. It includes refused and immature applications, because later months are compared
 * with all applicants, not only those with a contract.
 */
export const describePopulation = async (
  deps: Pick<PeopleDeps, 'session'>,
  { score, card }: Scores,
  algorithm: Algorithm,
): Promise<Population> => {
  const period = algorithm > 7 ? await newestPeriod(deps) : undefined;
  const learnedFrom = period ? inPeriodSql(period) : `_mes <= (SELECT max(_mes) FROM ${maturedSql})`;
  const rows = await allRows(
    deps.session.connection,
    `SELECT ${score} AS score, sum(_amostra)::DOUBLE AS people FROM ${people} WHERE ${learnedFrom} GROUP BY 1 ORDER BY 1`,
  );
  const bins = [...(await countBins(deps, card, `(FROM ${people} WHERE ${learnedFrom})`))].map(
    ([variable, counts]) => [variable, algorithm > 7 ? counts : counts.slice(0, -1)],
  );
  const scores = tenBands(
    rows.map((row) => ({ score: Number(row['score']), people: Number(row['people']) })),
  );
  const size = await effectiveSizeOf(deps, `(FROM ${people} WHERE ${learnedFrom})`);
  const isWeighted = size !== sum(scores.map((band) => band.people));
  return { scores, bins: Object.fromEntries(bins), ...(isWeighted && { size }), ...(period && { period }) };
};
