import type { Tx } from '../postgres/pool.ts';
import type { Queue } from './jobs.ts';

/**
 * Ends the back-off of a queue's jobs that have one of these payloads. Returns all unfinished jobs with such a
 * payload, and whether each has had an attempt.
 */
export const retryNow = async <Data extends object>(
  tx: Tx,
  queue: Queue<Data>,
  payloads: readonly Data[],
): Promise<{ data: Data; hasStarted: boolean }[]> => {
  const isChosen = 'name = $1 AND data IN (SELECT jsonb_array_elements($2))';
  const { rows } = await tx.query<{ data: Data; hasStarted: boolean }>(
    `WITH due AS (UPDATE pgboss.job SET start_after = now() WHERE ${isChosen} AND state = 'retry')
     SELECT data, state > 'created' AS "hasStarted" FROM pgboss.job WHERE ${isChosen} AND state <= 'active'`,
    [queue.name, JSON.stringify(payloads)],
  );
  return rows;
};
