// What `lastro table drop` must know about consolidated tables and their domains.

import { readdir } from 'node:fs/promises';
import type { Pool } from 'pg';
import { withOpened } from '../platform/cli/context.ts';
import { openCommandJobs } from '../platform/jobs/command-jobs.ts';
import { scheduledRuns } from '../platform/jobs/run-kinds.ts';
import type { Tx } from '../platform/postgres/pool.ts';
import { currentFolder } from './domains/stored-folder.ts';
import { consolidateQueues, consolidateRun } from './jobs.ts';

/** Whether a scheduled consolidation writes the table `events` or, if `domain` is given, that domain's table. */
export const isScheduled = async (pool: Pool, events: string, domain?: string): Promise<boolean> => {
  const schedules = await withOpened(
    openCommandJobs({ postgres: async () => pool }, consolidateQueues),
    (jobs) => scheduledRuns(jobs, consolidateRun),
  );
  const input = schedules.find((each) => each.input.table === events)?.input;
  if (domain === undefined) return input !== undefined;
  if (input?.domains === undefined) return false;

  // The folder may be readable only by the workers. If it cannot be listed, assume that it has the domain's file.
  const files = await readdir(currentFolder(input.domains)).catch(() => undefined);
  return files?.includes(`${domain}.sql`) ?? true;
};

/** Forgets what was ingested into a dropped table, so that a new table of this name reads every object again. */
export const forgetConsolidation = async (tx: Tx, table: string): Promise<void> => {
  for (const records of ['consolidate_objects', 'consolidate_offsets', 'consolidate_replays'])
    await tx.query(`DELETE FROM ${records} WHERE table_name = $1`, [table]);
};
