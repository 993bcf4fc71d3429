/** The latest outcome of each check, for alerts and `pipeline status`. The history is in the lake. */
import type { Db } from '../../platform/postgres/pool.ts';
import { checkName } from '../definition/check-name.ts';
import type { Check, Pipeline } from '../definition/declaration.ts';
import { checkHash } from '../definition/fingerprints.ts';
import type { CheckResult, QualityReport } from './run-checks.ts';

const warns = ({ onFail = 'warn' }: Check): boolean => onFail === 'warn';

const stops = ({ onFail }: Check): boolean => onFail === 'stop';

/** A new `stop` check first runs on the rows that are already stored. It has nothing to stop there, so it only warns. */
const trialOf = (check: Check): Check => ({ ...check, onFail: 'warn', severity: undefined });

/** The declared checks, and the trials of those that stop a run. */
const withTrials = (checks: readonly Check[]): Check[] => {
  const declared = new Set(checks.map(checkHash));
  const trials = checks.filter(stops).map(trialOf);
  return [...checks, ...trials.filter((trial) => !declared.has(checkHash(trial)))];
};

/** The pipeline's own gold tables that a warning check reads. Such a check runs after they are refreshed. */
export const goldInputs = ({ gold = [] }: Pipeline, check: Check): string[] =>
  check.kind === 'sql' && warns(check)
    ? gold
        .filter(({ name }) => new RegExp(`\\bgold"?\\."?${name}\\b`, 'i').test(check.sql))
        .map(({ name }) => `gold.${name}`)
    : [];

/** Stores the outcomes of these reports, and forgets those of checks that were changed or removed. */
export const recordOutcomes = async (
  db: Db,
  { name, checks = [] }: Pipeline,
  reports: readonly QualityReport[],
): Promise<void> => {
  await db.query('DELETE FROM pipeline_checks WHERE pipeline = $1 AND check_hash <> ALL ($2)', [
    name,
    withTrials(checks).map(checkHash),
  ]);

  const results = reports.flatMap((report) => report.results);
  for (const check of withTrials(checks)) {
    const result = results.find(
      (each) => each.name === checkName(check) && each.onFail === (check.onFail ?? 'warn'),
    );
    if (!result) continue;
    await db.query(
      `INSERT INTO pipeline_checks (pipeline, check_hash, outcome, check_name, failing_rows, shown, checked_at)
       VALUES ($1, $2, $3, $4, $5, $6, clock_timestamp())
       ON CONFLICT (pipeline, check_hash) DO UPDATE
       SET outcome = $3, check_name = $4, failing_rows = $5, shown = $6, checked_at = excluded.checked_at`,
      [name, checkHash(check), result.outcome, result.name, result.failingRows, result.shown ?? null],
    );

    if (stops(check) && result.outcome === 'pass') {
      await db.query(
        `UPDATE pipeline_checks SET outcome = 'pass', failing_rows = 0, shown = NULL WHERE pipeline = $1 AND check_hash = $2`,
        [name, checkHash(trialOf(check))],
      );
    }
  }
};

/** Forgets the failures that stopped earlier merges. Checks do not run if the source returns to its previous rows. */
export const clearBlockingOutcomes = async (db: Db, { name, checks = [] }: Pipeline): Promise<void> => {
  const hashes = checks.filter(stops).map(checkHash);
  if (hashes.length === 0) return;
  await db.query(
    "DELETE FROM pipeline_checks WHERE pipeline = $1 AND check_hash = ANY ($2) AND outcome <> 'pass'",
    [name, hashes],
  );
};

/** Makes the comparisons with the source due, after a backfill that may have removed the differences. */
export const forgetSourceChecks = async (db: Db, { name, checks = [] }: Pipeline): Promise<void> => {
  const hashes = checks.filter(({ kind }) => kind === 'source').map(checkHash);
  await db.query('DELETE FROM pipeline_checks WHERE pipeline = $1 AND check_hash = ANY ($2)', [name, hashes]);
};

/** Ends the alerts of the comparisons with the source, after one by hand has passed. */
export const passSourceChecks = async (db: Db, { name, checks = [] }: Pipeline): Promise<void> => {
  const hashes = checks.filter(({ kind }) => kind === 'source').map(checkHash);
  await db.query(
    `UPDATE pipeline_checks SET outcome = 'pass', failing_rows = 0, shown = NULL WHERE pipeline = $1 AND check_hash = ANY ($2)`,
    [name, hashes],
  );
};

/**
 * Hours after which a comparison with the source is repeated. It is a little less than the declared period, so that
 * a daily run which ends earlier than the day before does not skip it.
 */
const repeatHours = (check: Check): number | null =>
  check.kind === 'source' ? 0.95 * (check.hours ?? 24) : null;

/**
 * The warning checks that are new or changed, that read gold and are older than the latest build, or that compare with
 * the source and are older than their period or could not run. Also the trials of new `stop` checks.
 */
export const dueChecks = async (db: Db, pipeline: Pipeline): Promise<Check[]> => {
  const due = await dueTrials(db, pipeline);
  for (const check of (pipeline.checks ?? []).filter(warns)) {
    const current = await db.query(
      `SELECT FROM pipeline_checks WHERE pipeline = $1 AND check_hash = $2 AND NOT EXISTS (
         SELECT FROM sql_models m, pipeline_silver s
         WHERE m.table_name = ANY ($3) AND s.pipeline = $1 AND greatest(m.built_at, s.built_at) > checked_at)
         AND ($4::float8 IS NULL OR (outcome <> 'error' AND checked_at > clock_timestamp() - $4 * interval '1 hour'))`,
      [pipeline.name, checkHash(check), goldInputs(pipeline, check), repeatHours(check)],
    );
    if (current.rowCount === 0) due.push(check);
  }
  return due;
};

/** The checks without a recorded outcome, such as new or edited ones. */
export const untriedChecks = async (db: Db, { name, checks = [] }: Pipeline): Promise<Check[]> => {
  const { rows } = await db.query<{ hash: string }>(
    'SELECT check_hash AS hash FROM pipeline_checks WHERE pipeline = $1',
    [name],
  );
  return checks.filter((check) => !rows.some(({ hash }) => hash === checkHash(check)));
};

const dueTrials = async (db: Db, pipeline: Pipeline): Promise<Check[]> => {
  const { checks = [] } = pipeline;
  const stopping = checks.filter(stops);
  if (stopping.length === 0) {
    return [];
  }

  const untried = await untriedChecks(db, { ...pipeline, checks: stopping });
  const trials = withTrials(checks).slice(checks.length);
  const wanted = trials.filter((trial) =>
    untried.some((check) => checkHash(trialOf(check)) === checkHash(trial)),
  );
  return untriedChecks(db, { ...pipeline, checks: wanted });
};

/** Whether a check that is new or edited has yet to run on the stored rows. */
export const hasNewChecks = async (db: Db, pipeline: Pipeline): Promise<boolean> => {
  const { checks = [] } = pipeline;
  if (checks.length === 0) {
    return false;
  }

  const warning = await untriedChecks(db, { ...pipeline, checks: checks.filter(warns) });
  return warning.length > 0 || (await dueTrials(db, pipeline)).length > 0;
};

export type FailingCheck = Pick<CheckResult, 'name' | 'outcome' | 'failingRows'> & {
  /** What a `row_count` or `freshness` check found. */
  readonly figure: string | null;
  readonly severity: NonNullable<Check['severity']>;
  /** Whether it fails `pipeline status --check`: only if it declares a severity above `info`. */
  readonly failsStatus: boolean;
};

/** The checks that have a severity, and that failed or could not run the last time. */
export const failingChecks = async (db: Db, { name, checks = [] }: Pipeline): Promise<FailingCheck[]> => {
  if (checks.length === 0) return [];
  const { rows } = await db.query<
    Pick<FailingCheck, 'outcome' | 'failingRows'> & { hash: string; shown: string | null }
  >(
    `SELECT check_hash AS hash, outcome, failing_rows::float8 AS "failingRows", shown
     FROM pipeline_checks WHERE pipeline = $1 AND outcome <> 'pass'`,
    [name],
  );

  return withTrials(checks).flatMap((check) => {
    const found = rows.find(({ hash }) => hash === checkHash(check));
    const severity = check.severity ?? (warns(check) ? 'warning' : undefined);
    if (!found || !severity) return [];

    const { outcome, failingRows, shown } = found;
    const failsStatus = (check.severity ?? 'info') !== 'info';
    // Other checks record values of rows, which not everybody who sees a pipeline may read.
    const figure = check.kind === 'row_count' || check.kind === 'freshness' ? shown : null;
    return [{ name: checkName(check), outcome, severity, failsStatus, failingRows, figure }];
  });
};
