/**
 * Which failed work Lastro repeats without being asked: only what a schedule or a worker started, and never
 * after a newer run on the same subject. Job retries and the `retry` and `redrive` actions share these rules.
 */
import type { Db } from '../postgres/pool.ts';
import { listRuns, type Run, type RunOrigin } from './runs.ts';

/** The `startedBy` of runs that no person asked for. */
export const automatic = 'lastro';

/**
 * SQL for the runs that have overtaken a job: those on the same subject after the job's own last run or, if it
 * has none, after the run with the id `after`. Both arguments are SQL expressions.
 */
const newerRuns = (jobId: string, after: string): string =>
  `SELECT newer.run_id FROM runs newer JOIN (
     SELECT kind, subject, seq FROM runs WHERE job_id = ${jobId} OR run_id = ${after}
     ORDER BY (job_id = ${jobId} AND state <> 'done') IS TRUE DESC, seq DESC LIMIT 1
   ) own USING (kind, subject)
   WHERE newer.seq > own.seq AND newer.job_id IS DISTINCT FROM ${jobId}`;

const newerThanDead = newerRuns('dead.source_id', "dead.data ->> 'after'");

/** SQL condition on the pg-boss row `dead`: a later run on its subject has succeeded. */
export const isObsoleteSql = `dead.data ? 'input' AND EXISTS (${newerThanDead} AND newer.state = 'done')`;

/** SQL condition on the pg-boss row `dead`: it may be redriven automatically. */
export const isRepeatableSql = `coalesce(dead.data ->> 'retriedBy', '${automatic}') = '${automatic}'
  AND NOT EXISTS (${newerThanDead})`;

/** Returns the id of a run that has overtaken a job, if there is one. */
export const supersedingRun = async (db: Db, jobId: string, after?: string): Promise<string | undefined> => {
  const { rows } = await db.query<{ run_id: string }>(`${newerRuns('$1', '$2')} LIMIT 1`, [jobId, after]);
  return rows[0]?.run_id;
};

/** Whether a job's failure is on record as a failed run. A command can also fail after its run is done. */
export const hasFailedRun = async (db: Db, jobId: string): Promise<boolean> =>
  (await db.query(`SELECT FROM runs WHERE job_id = $1 AND state = 'failed' LIMIT 1`, [jobId])).rowCount === 1;

/** Whether the latest work on a subject, apart from automatic retries, came from a user's command. */
export const isStartedByCommand = async (
  db: Db,
  { kind, subject }: Pick<Run, 'kind' | 'subject'>,
): Promise<boolean> => {
  const { rows } = await db.query<Pick<Run, 'trigger'>>(
    `SELECT trigger FROM runs WHERE kind = $1 AND subject = $2 AND NOT (trigger = 'retry' AND started_by = $3)
     ORDER BY seq DESC LIMIT 1`,
    [kind, subject, automatic],
  );
  return rows[0]?.trigger !== 'schedule' && rows[0]?.trigger !== 'api';
};

/** Whether a schedule or a worker started a run without being asked. */
export const isUnattended = ({ trigger, startedBy }: RunOrigin): boolean =>
  trigger === 'schedule' || (trigger === 'retry' && startedBy === automatic);

/** Returns a subject's latest run if a user asked for it and it failed. Workers do not repeat what it left due. */
export const failedCommand = async (
  db: Db,
  { kind, subject }: Pick<Run, 'kind' | 'subject'>,
): Promise<Run | undefined> => {
  const [latest] = await listRuns(db, { kinds: [kind], subject, limit: 1 });
  return latest?.state === 'failed' && !isUnattended(latest) ? latest : undefined;
};
