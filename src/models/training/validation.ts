import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { sum } from '../../shared/sum.ts';
import { fairnessGroupsOf, type ModelDeclaration } from '../definition/declaration.ts';
import type { ScoredBand } from '../scorecard/counts.ts';
import { effectiveSize } from '../scorecard/counts.ts';
import { foldSql } from '../scorecard/spelling.ts';
import type { Artefact } from './artefact.ts';
import { type Distribution, readApprovable } from './distribution.ts';
import { type PeopleDeps, people, undatedMonth } from './people.ts';
import { type Scores, scoresOf } from './scores.ts';
import { countSwaps, type SwapCounts } from './swap-counts.ts';

/**
 * The counts of the applicants who share a score. `good` and `bad` count, with sampling weights, the matured
 * outcomes outside the training data; `squares` is the sum of their squared weights.
 */
export type ScoreCount = ScoredBand & {
  readonly applications: number;
  readonly squares: number;
  /** The sum of the applications' squared sampling weights. Absent before release 0.6, which had no such weights. */
  readonly applicationSquares?: number;
};

export type Segment = {
  readonly name: string | null;
  readonly scores: readonly ScoreCount[];
  /** Only in months, and absent before release 0.10. */
  readonly approvable?: Distribution['approvable'];
};

export type Grouping = { readonly group: string; readonly segments: readonly Segment[] };

/** The counts behind a version's validation report, stored so that the API can render it without the lake. */
export type Validation = {
  /** By application month, oldest first. A data set without dates has one segment, named null. */
  readonly months: readonly Segment[];
  readonly groups: readonly Grouping[];
  /** The definition's `segments`, which are not checked for fairness. Absent, like `swaps`, before release 0.12. */
  readonly segments?: readonly Grouping[];
  readonly swaps?: SwapCounts;
};

/** The maximum number of segments per group. Less frequent values are merged into one additional segment. */
const maxSegments = 30;

export const otherSegment = '(outros)';

const segmentsBy = async (
  { session }: PeopleDeps,
  key: string,
  { score, isFresh }: Scores,
  relation = people,
): Promise<Segment[]> => {
  const rows = await allRows(
    session.connection,
    `SELECT ${key} AS nome, ${score} AS score, sum(_amostra)::DOUBLE AS applications,
       sum(_amostra * _amostra)::DOUBLE AS application_squares,
       coalesce(sum(_peso) FILTER (${isFresh} AND _resultado = 'bom'), 0)::DOUBLE AS good,
       coalesce(sum(_peso) FILTER (${isFresh} AND _resultado = 'mau'), 0)::DOUBLE AS bad,
       coalesce(sum(_peso * _peso) FILTER (${isFresh} AND _resultado IN ('bom', 'mau')), 0)::DOUBLE AS squares
     FROM ${relation} GROUP BY 1, 2 ORDER BY 1, 2`,
  );
  return [...Map.groupBy(rows, (row) => row['nome'] as string | null)].map(([name, some]) => ({
    name,
    scores: some.map((row) => ({
      score: Number(row['score']),
      applications: Number(row['applications']),
      good: Number(row['good']),
      bad: Number(row['bad']),
      squares: Number(row['squares']),
      applicationSquares: Number(row['application_squares']),
    })),
  }));
};

/** Counts the applicants in the DuckDB session by month and by group. */
export const validate = async (
  deps: PeopleDeps,
  declaration: ModelDeclaration,
  artefact: Artefact,
): Promise<Validation> => {
  const scores = await scoresOf(deps, artefact);
  const countBy = async (group: string): Promise<Grouping> => {
    const column = quoteName(group);
    // Merge the spellings of a value into one segment. Separately, each could be too small for the fairness
    // check to flag.
    const merged = `(SELECT * REPLACE (min(${column}) OVER (PARTITION BY ${foldSql(column)}) AS ${column}) FROM ${people})`;
    const largest = `SELECT ${column} FROM ${merged} WHERE ${column} IS NOT NULL GROUP BY 1 ORDER BY count(*) DESC, 1 LIMIT ${maxSegments}`;
    const key = `CASE WHEN ${column} IS NULL OR ${column} IN (${largest}) THEN ${column} ELSE '${otherSegment}' END`;
    return { group, segments: await segmentsBy(deps, key, scores, merged) };
  };

  const months = await segmentsBy(deps, `nullif(_mes, ${undatedMonth})::VARCHAR`, scores);
  const approvable = await readApprovable(deps, artefact, scores);
  return {
    months: months.map((each) => ({ ...each, approvable: approvable.get(each.name) ?? [] })),
    groups: await Array.fromAsync(fairnessGroupsOf(declaration), countBy),
    segments: await Array.fromAsync(declaration.segments ?? [], countBy),
    swaps: await countSwaps(deps, { artefact, scores }),
  };
};

type VersionKey = { readonly model: string; readonly number: number };

export const storeValidation = async (
  db: Db,
  { model, number }: VersionKey,
  validation: Validation,
): Promise<void> => {
  await db.query(
    'INSERT INTO model_validations (model, number, counts) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING',
    [model, number, JSON.stringify(validation)],
  );
};

/**
 * Reads a version's validation counts. Returns undefined for a version trained by release 0.2, until `lastro
 * model report` has computed them.
 */
export const readValidation = async (
  db: Db,
  { model, number }: VersionKey,
): Promise<Validation | undefined> => {
  const { rows } = await db.query<{ counts: Validation }>(
    'SELECT counts FROM model_validations WHERE model = $1 AND number = $2',
    [model, number],
  );
  return rows[0]?.counts;
};

type Applications = Pick<ScoreCount, 'score' | 'applications'>;

export const applicationsOf = (scores: readonly Applications[]): number =>
  sum(scores.map(({ applications }) => applications));

/** The effective sample size of the applications, by which chance is judged. */
export const sampleSizeOf = (scores: readonly ScoreCount[]): number =>
  effectiveSize(
    applicationsOf(scores),
    sum(scores.map((each) => each.applicationSquares ?? each.applications)),
  );

export const approvalRate = (scores: readonly Applications[], cutOff: number): number =>
  applicationsOf(scores.filter(({ score }) => score >= cutOff)) / applicationsOf(scores);
