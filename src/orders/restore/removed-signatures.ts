import type { Pool } from 'pg';
import { z } from 'zod';
import { type Backlog, entriesOf } from '../../platform/journal/replay.ts';
import type { Undone } from '../../platform/journal/undone.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { deleteSignatures, recheckAfterRemoval } from '../store/signatures.ts';
import { readSigning } from '../store/signing.ts';

/** `reportedAt` tells the removed signature from the same one if it is reported again after the restore. */
const removalEntry = z.object({
  order: z.string(),
  person: z.string(),
  signedAt: z.string(),
  reportedAt: z.string(),
});

const text = 'dropped a signature whose day was corrected or whose certificate was revoked';

/** After a restore, takes from open orders the signatures that were removed after the restored time. Idempotent. */
export const removeSignaturesAgain = async (db: Pool, backlog: Backlog): Promise<Undone[]> => {
  const removals = entriesOf(backlog, 'desk.signature-removed', removalEntry);
  const undone: Undone[] = [];

  for (const [id, entries] of Map.groupBy(removals, ({ order }) => order))
    await transaction(db, async (tx) => {
      const order = await readSigning(tx, id, { lock: true });
      if (order?.state !== 'awaiting_signatures') return;

      if (await deleteSignatures(tx, id, entries)) await recheckAfterRemoval(tx, id);
      undone.push({ area: order.areaId, kind: 'order', id, at: entries[0]?.at ?? '', reapplied: true, text });
    });

  return undone;
};
