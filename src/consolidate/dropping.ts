// What `lastro table drop` must know about consolidated tables and their domains.

import { readdir } from 'node:fs/promises';
import type { Pool } from 'pg';
import type { Config } from '../platform/config.ts';
import type { Tx } from '../platform/postgres/pool.ts';
import { type Consolidation, scheduledConsolidations } from './declared.ts';
import { currentFolder } from './domains/stored-folder.ts';

/** Returns the scheduled consolidation that writes the table `events` or, if `domain` is given, that domain's table. */
export const scheduleWriting = async (
  { pool, config }: { pool: Pool; config: Config },
  events: string,
  domain?: string,
): Promise<Consolidation | undefined> => {
  const schedule = (await scheduledConsolidations(pool, config)).find(({ input }) => input.table === events);
  if (domain === undefined) return schedule;
  if (schedule?.input.domains === undefined) return undefined;

  // The folder may be readable only by the workers. If it cannot be listed, assume that it has the domain's file.
  const files = await readdir(currentFolder(schedule.input.domains)).catch(() => undefined);
  return !files || files.includes(`${domain}.sql`) ? schedule : undefined;
};

/** The tables of the database that say what a table has ingested. */
export const consolidationRecords = ['consolidate_objects', 'consolidate_offsets', 'consolidate_replays'];

/** Forgets what was ingested into a dropped table, so that a new table of this name reads every object again. */
export const forgetConsolidation = async (tx: Tx, table: string): Promise<void> => {
  for (const records of consolidationRecords)
    await tx.query(`DELETE FROM ${records} WHERE table_name = $1`, [table]);
};
