import { z } from 'zod';
import { allRows } from '../../platform/duckdb/session.ts';
import { sum } from '../../shared/sum.ts';
import { lacksKey } from '../features/add-features.ts';
import { monthNumber } from '../months.ts';
import type { Band } from '../scorecard/counts.ts';
import type { Artefact } from './artefact.ts';
import { type PeopleDeps, people, undatedMonth } from './people.ts';
import { approvedUpToSql } from './referral.ts';
import type { Scores } from './scores.ts';

export const distributionSchema = z.object({
  from: z.string().nullable().describe('The first month; null if the applications have no dates.'),
  to: z.string().nullable().describe('The last month.'),
  scores: z.array(z.object({ score: z.int(), applications: z.number() })),
  approvable: z
    .array(z.object({ score: z.int(), upTo: z.int(), applications: z.number() }))
    .optional()
    .describe('The applications that a cut-off of at most `upTo` approves without a referral.'),
});

/** All applications of some months by their score, whether they were approved or not. */
export type Distribution = z.output<typeof distributionSchema>;

type Approvable = NonNullable<Distribution['approvable']>;

type Month = {
  readonly name: string | null;
  readonly scores: Readonly<Distribution['scores']>;
  readonly approvable?: Distribution['approvable'];
};

/** Applications are recent in the newest calendar month that has any, and in the two before it. */
const recentMonths = 3;

const distributionOf = (months: readonly Month[]): Distribution => {
  const byScore = Map.groupBy(
    months.flatMap(({ scores }) => scores),
    ({ score }) => score,
  );
  const scores = [...byScore]
    .map(([score, counts]) => ({ score, applications: sum(counts.map((each) => each.applications)) }))
    .sort((one, next) => one.score - next.score);

  return { from: months[0]?.name ?? null, to: months.at(-1)?.name ?? null, scores };
};

export const isRecentSql = `_mes > (SELECT max(_mes) FROM ${people}) - INTERVAL ${recentMonths} MONTH`;

/** SQL for the highest cut-off at which a version approves an application of `pessoas`; null if there is none. */
export const highestCutOffSql = (artefact: Artefact, scores: Scores): string => {
  const hasKey = artefact.customer === undefined ? 'true' : `${lacksKey} IS NOT TRUE`;
  return `if(${hasKey}, ${approvedUpToSql(artefact, scores)}, NULL)::INTEGER`;
};

/** Counts each month's applications that meet a SQL condition by the highest cut-off that approves them. */
export const readApprovable = async (
  { session }: Pick<PeopleDeps, 'session'>,
  artefact: Artefact,
  scores: Scores,
  where = 'true',
): Promise<Map<Month['name'], Approvable>> => {
  const upTo = highestCutOffSql(artefact, { ...scores, score: '_pontos' });
  const rows = await allRows(
    session.connection,
    `WITH pontuadas AS (SELECT *, (${scores.score})::INTEGER AS _pontos FROM ${people} WHERE ${where}),
       contadas AS (SELECT _mes, _pontos, ${upTo} AS _ate, sum(_amostra)::DOUBLE AS pessoas FROM pontuadas GROUP BY 1, 2, 3)
     SELECT nullif(_mes, ${undatedMonth})::VARCHAR AS name,
       list({ score: _pontos, "upTo": _ate, applications: pessoas } ORDER BY _pontos, _ate) AS counts
     FROM contadas WHERE _ate IS NOT NULL GROUP BY _mes ORDER BY _mes`,
  );
  return new Map(rows.map((row) => [row['name'] as Month['name'], row['counts'] as Approvable]));
};

/** Counts the applications in the DuckDB session that meet a SQL condition. */
export const readDistribution = async (
  { session }: Pick<PeopleDeps, 'session'>,
  { score }: Scores,
  where: string,
): Promise<Distribution> => {
  const rows = await allRows(
    session.connection,
    `SELECT nullif(_mes, ${undatedMonth})::VARCHAR AS name, list({ score: pontos, applications: pessoas }) AS scores
     FROM (SELECT _mes, (${score})::INTEGER AS pontos, sum(_amostra)::DOUBLE AS pessoas FROM ${people} WHERE ${where} GROUP BY 1, 2)
     GROUP BY _mes ORDER BY _mes`,
  );
  return distributionOf(
    rows.map((row) => ({
      name: row['name'] as Month['name'],
      scores: row['scores'] as Distribution['scores'],
    })),
  );
};

/** Counts the recent applications in the DuckDB session, as a version scores and decides them. */
export const readRecentDistribution = async (
  deps: Pick<PeopleDeps, 'session'>,
  artefact: Artefact,
  scores: Scores,
): Promise<Distribution> => {
  const approvable = await readApprovable(deps, artefact, scores, isRecentSql);
  return {
    ...(await readDistribution(deps, scores, isRecentSql)),
    approvable: [...approvable.values()].flat(),
  };
};

/** The recent ones of the months that were counted when a version was trained. */
export const recentDistribution = (months: readonly Month[]): Distribution => {
  const numberOf = (month: Month | undefined): number => (month?.name ? monthNumber(month.name) : 0);
  const recent = months.filter((each) => numberOf(months.at(-1)) - numberOf(each) < recentMonths);
  const hasApprovable = recent.every(({ approvable }) => approvable !== undefined);

  return {
    ...distributionOf(recent),
    ...(hasApprovable && { approvable: recent.flatMap(({ approvable = [] }) => approvable) }),
  };
};

type MonthWithOutcomes = Pick<Month, 'name'> & {
  readonly scores: readonly (Month['scores'][number] & Band)[];
};

/** The applications that are a version's baseline of drift. Without a period, those of the months that had outcomes. */
export const baselineDistribution = (
  months: readonly MonthWithOutcomes[],
  { period }: Artefact['population'],
): Distribution => {
  if (period) {
    return distributionOf(months.filter(({ name }) => name !== null && name >= period.from));
  }

  const last = months.findLastIndex(({ scores }) => scores.some(({ good, bad }) => good + bad > 0));
  return distributionOf(months.slice(0, last + 1));
};
