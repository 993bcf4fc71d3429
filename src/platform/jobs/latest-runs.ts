/** The state of each subject, as its latest runs tell it. Alerts and status lists read it here. */

import type { Db } from '../postgres/pool.ts';
import { automatic } from './retry-policy.ts';
import { type Run, runColumns } from './runs.ts';

/** Returns the latest run on each subject of a kind, and when its last successful run ended. */
export const latestRuns = async (db: Db, kind: string): Promise<(Run & { succeededAt: Date | null })[]> => {
  // The recursion steps through the index from one subject to the next, instead of reading every run.
  const { rows } = await db.query<Run & { succeededAt: Date | null }>(
    `WITH RECURSIVE subjects (name) AS (
       SELECT min(subject) FROM runs WHERE kind = $1
       UNION ALL
       SELECT (SELECT min(subject) FROM runs WHERE kind = $1 AND subject > name) FROM subjects WHERE name IS NOT NULL
     )
     SELECT latest.*, (SELECT finished_at FROM runs WHERE kind = $1 AND subject = name AND state = 'done'
                       ORDER BY seq DESC LIMIT 1) AS "succeededAt"
     FROM subjects, LATERAL (SELECT ${runColumns} FROM runs WHERE kind = $1 AND subject = name ORDER BY seq DESC LIMIT 1) latest`,
    [kind],
  );
  return rows;
};

/**
 * SQL for each subject's latest failure, if no complete run has followed it. A failure at a terminal does not count.
 * Its details may have these marks:
 *
 *   isRetired          its subject was removed
 *   isDropped          its pipeline was dropped; successful runs have this mark too
 *   isRequesterError   only its requester can correct it
 *   isDeclared         a worker has seen its subject's definition
 *   hasLapsed          its alert ended under an earlier release
 */
export const openFailuresSql = `SELECT failed.* FROM runs failed
  WHERE seq IN (SELECT max(seq) FROM runs WHERE state = 'failed' AND NOT interactive GROUP BY kind, subject)
    AND NOT details ?| ARRAY['isRetired', 'isRequesterError']
    AND NOT EXISTS (SELECT FROM runs later WHERE (later.kind, later.subject) = (failed.kind, failed.subject)
      AND later.seq > failed.seq AND later.state = 'done' AND NOT later.details ? 'incomplete')`;

/** SQL for the kind of a report, which is the first word of its run's source. */
export const reportKindSql = `split_part(source, ' ', 1)`;

/** SQL for the open failures that raise `RunFailed`: a report's does so only until a report of its kind succeeds. */
export const alertingFailuresSql = `SELECT * FROM (${openFailuresSql}) failure
  WHERE kind <> 'report' OR NOT EXISTS (
    SELECT FROM runs later WHERE later.kind = 'report' AND later.state = 'done' AND later.seq > failure.seq
      AND split_part(later.source, ' ', 1) = split_part(failure.source, ' ', 1))`;

type RunSubject = Pick<Run, 'kind' | 'subject'>;

/**
 * The subjects whose failures raised `RunFailed` with these labels, the latest first. Only reports have several: those of
 * one kind share an alert, whose subject is the earliest request.
 */
export const failedSubjects = async (db: Db, labels: RunSubject): Promise<[RunSubject, ...RunSubject[]]> => {
  const { rows } = await db.query<RunSubject>(
    `SELECT kind, subject FROM (
       SELECT *, CASE kind WHEN 'report' THEN min(subject) OVER (PARTITION BY ${reportKindSql}) ELSE subject END AS label
       FROM (${alertingFailuresSql}) f WHERE kind = $1
     ) labelled WHERE label = $2 ORDER BY seq DESC`,
    [labels.kind, labels.subject],
  );

  const [latest = labels, ...earlier] = rows;
  return [latest, ...earlier];
};

/** The subjects of a kind that have not recovered from a failure. */
export const failingSubjects = async (db: Db, kind: string): Promise<string[]> => {
  const { rows } = await db.query<{ subject: string }>(
    `SELECT subject FROM (${openFailuresSql}) f WHERE kind = $1`,
    [kind],
  );
  return rows.map(({ subject }) => subject);
};

/** Ends the alerts of a subject that was removed, since no later run would. */
export const retireFailures = async (db: Db, kind: string, subject: string): Promise<void> => {
  await db.query(
    `UPDATE runs SET details = details || '{"isRetired": true}'
     WHERE kind = $1 AND subject = $2 AND state = 'failed' AND NOT details ? 'isRetired'`,
    [kind, subject],
  );
};

/** Ends the alerts of a table that was dropped. */
export const retireTableFailures = async (db: Db, table: string): Promise<void> => {
  const { rows } = await db.query<Pick<Run, 'kind' | 'subject'>>(
    `SELECT kind, subject FROM (${openFailuresSql}) f WHERE subject = $1`,
    [table],
  );
  for (const { kind, subject } of rows) await retireFailures(db, kind, subject);
};

/** Makes the failures of these declared subjects last at any age. */
export const keepFailures = async (db: Db, kind: string, declared: readonly string[]): Promise<void> => {
  await db.query(
    `UPDATE runs SET details = details || '{"isDeclared": true}'
     WHERE kind = $1 AND subject = ANY ($2) AND state = 'failed' AND NOT interactive AND NOT details ? 'isDeclared'`,
    [kind, declared],
  );
};

/** Given all declared subjects of a kind, keeps their failures, and ends those of the subjects that were removed. */
export const reviewFailures = async (db: Db, kind: string, declared: readonly string[]): Promise<void> => {
  await keepFailures(db, kind, declared);

  const { rows } = await db.query<{ subject: string }>(
    `SELECT subject FROM (${openFailuresSql}) f
     WHERE kind = $1 AND subject <> ALL ($2) AND (details ? 'isDeclared' OR job_id IS NOT NULL AND started_by = $3)`,
    [kind, declared, automatic],
  );
  for (const { subject } of rows) await retireFailures(db, kind, subject);
};
