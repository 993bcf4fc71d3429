import { z } from 'zod';
import { type Backlog, entriesOf } from '../../platform/journal/replay.ts';
import type { Db } from '../../platform/postgres/pool.ts';

const endedEntry = z.object({ id: z.string(), endsAt: z.string() });

/**
 * Ends again the silences that a database restore reactivated, because they would suppress on-call
 * notifications. Idempotent.
 */
export const replayEndedSilences = async (db: Db, backlog: Backlog): Promise<void> => {
  await db.query(
    `UPDATE alert_silences SET ends_at = "endsAt" FROM json_to_recordset($1) AS ended (id text, "endsAt" timestamptz)
     WHERE silence_id = id AND ends_at > "endsAt"`,
    [JSON.stringify(entriesOf(backlog, 'desk.silence-ended', endedEntry))],
  );
};
