import { type Run, runColumns } from '../platform/jobs/runs.ts';
import type { Db } from '../platform/postgres/pool.ts';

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
