import { z } from 'zod';
import { type Backlog, entriesOf } from '../platform/journal/replay.ts';
import type { Db } from '../platform/postgres/pool.ts';

const entrySchema = z.object({ kind: z.string(), id: z.string(), sharedWith: z.string() });

/**
 * Unshares the queries and dashboards that were unshared or deleted after the restore point. A deleted one is
 * not deleted again, but only its owner can open it. Idempotent.
 */
export const replayUnshared = async (db: Db, backlog: Backlog): Promise<void> => {
  for (const { kind, id, sharedWith } of entriesOf(backlog, 'desk.analysis-unshared', entrySchema)) {
    await db.query(
      'UPDATE saved_analyses SET shared_with = NULL WHERE kind = $1 AND id = $2 AND shared_with = $3',
      [kind, id, sharedWith],
    );
  }
};
