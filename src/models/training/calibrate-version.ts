import { allRows } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { sum } from '../../shared/sum.ts';
import type { Algorithm } from '../scorecard/algorithm.ts';
import { type Calibration, calibrate, probabilityOf } from '../scorecard/calibration.ts';
import { byScore, peopleOf, type ScoredBand } from '../scorecard/counts.ts';
import { maturedSql, type PeopleDeps } from './people.ts';
import { dateSql, type Periods } from './periods.ts';
import type { Scores } from './scores.ts';

/**
 * The applicants of one month who share a score. `rows` is their unweighted number, and `squares` the sum of
 * their squared sampling weights.
 */
type MonthBand = ScoredBand & { readonly month: string; readonly rows: number; readonly squares: number };

/**
 * Returns how far the observed log-odds of default in these bands exceed those that the calibration predicts,
 * with the standard error.
 */
const levelShift = (
  bands: readonly MonthBand[],
  calibration: Calibration,
): { shift: number; error: number } => {
  let [shift, error] = [0, 0];
  // Newton's method; a limited step keeps it from diverging on a month without defaults.
  for (let round = 0; round < 12; round++) {
    const shifted = { ...calibration, intercept: calibration.intercept + shift };
    const total = (of: (band: MonthBand, chance: number) => number): number =>
      sum(bands.map((band) => of(band, probabilityOf(shifted, band.score))));
    const curvature = total((band, chance) => peopleOf(band) * chance * (1 - chance));
    shift += Math.max(
      -1,
      Math.min(1, total((band, chance) => band.bad - peopleOf(band) * chance) / curvature),
    );
    error = Math.sqrt(total((band, chance) => band.squares * chance * (1 - chance))) / curvature;
  }
  return { shift, error };
};

/**
 * Refits the calibration's intercept to the newest months, going back until a month's level of defaults
 * differs by more than three standard errors. An average across a sudden change in defaults would fit neither
 * the months before it nor those after.
 */
const withCurrentLevel = (bands: readonly MonthBand[], calibration: Calibration): Calibration => {
  const [newest = [], ...earlier] = [...Map.groupBy(bands, ({ month }) => month).values()].reverse();
  let current = newest;
  for (const month of earlier) {
    const [now, then] = [levelShift(current, calibration), levelShift(month, calibration)];
    if (Math.abs(now.shift - then.shift) > 3 * Math.hypot(now.error, then.error)) {
      const people = sum(current.map(({ rows }) => rows));
      return { ...calibration, intercept: calibration.intercept + now.shift, people };
    }
    current = [...current, ...month];
  }
  return calibration;
};

/**
 * Fits the mapping from score to probability of default, on the newest six months of applicants who are
 * neither in the training data nor in the back-test.
 * @throws ExpectedError if the score does not separate good from bad applicants
 */
export const calibrateVersion = async (
  { session }: PeopleDeps,
  { score, isFresh }: Scores,
  { backtestFrom, algorithm }: Periods & { readonly algorithm: Algorithm },
): Promise<Calibration> => {
  const usable = backtestFrom === undefined ? isFresh : `${isFresh} AND _mes < ${dateSql(backtestFrom)}`;
  const rows = await allRows(
    session.connection,
    `SELECT _mes::VARCHAR AS month, ${score} AS score, coalesce(sum(_peso) FILTER (NOT _mau), 0)::DOUBLE AS good,
       coalesce(sum(_peso) FILTER (_mau), 0)::DOUBLE AS bad, count(*) AS people, sum(_peso * _peso)::DOUBLE AS squares
     FROM ${maturedSql} WHERE ${usable} AND _mes >= (SELECT max(_mes) - INTERVAL 5 MONTH FROM ${maturedSql} WHERE ${usable})
     GROUP BY 1, 2 ORDER BY 1, 2`,
  );
  const bands = rows.map((row) => ({
    month: String(row['month']),
    score: Number(row['score']),
    good: Number(row['good']),
    bad: Number(row['bad']),
    rows: Number(row['people']),
    squares: Number(row['squares']),
  }));
  const calibration = calibrate(byScore(bands), sum(bands.map((band) => band.rows)));
  if (calibration) return algorithm === 1 ? calibration : withCurrentLevel(bands, calibration);
  throw new ExpectedError(
    'The score does not separate good from bad applicants outside the training data. More matured outcomes may help.',
    1,
  );
};
