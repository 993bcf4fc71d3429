import { z } from 'zod';
import { type Backlog, entriesOf } from '../../platform/journal/replay.ts';
import type { Db } from '../../platform/postgres/pool.ts';

/**
 * Deletes again the report schedules whose deletion a database restore undid; they would otherwise keep
 * sending reports. Idempotent.
 */
export const replayDeletedSchedules = async (db: Db, backlog: Backlog): Promise<void> => {
  const ids = entriesOf(backlog, 'desk.schedule-deleted', z.object({ id: z.string() })).map(({ id }) => id);
  await db.query('DELETE FROM relatorios_programados WHERE programa_id = ANY ($1)', [ids]);
};
