import { z } from 'zod';
import { type Backlog, entriesOf } from '../../platform/journal/replay.ts';
import type { Undone } from '../../platform/journal/undone.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { newId } from '../../shared/ids.ts';
import { readSigning } from '../store/signing.ts';
import { applyEvent } from '../store/write-change.ts';
import type { ReplayDeps } from './endings.ts';

const extensionEntry = z.object({ order: z.string(), deadline: z.coerce.date() });

/** After a restore, extends open orders again, so that none expires before the day its signers were told. Idempotent. */
export const extendAgain = async (deps: ReplayDeps, backlog: Backlog): Promise<Undone[]> => {
  const latest = new Map(
    entriesOf(backlog, 'desk.extended', extensionEntry).map((entry) => [entry.order, entry]),
  );
  const undone: Undone[] = [];

  for (const [id, { deadline, at }] of latest)
    await transaction(deps.db, async (tx) => {
      const order = await readSigning(tx, id, { lock: true });
      if (!order) return;

      const previousDeadline = order.deadline;
      const reapplied = previousDeadline !== null && order.state !== 'expired';
      if (reapplied && previousDeadline < deadline) {
        const actor = { author: 'lastro', requestId: newId('req', deps.clock()) };
        await applyEvent(
          deps,
          tx,
          order,
          { type: 'extended', previousDeadline, deadline, reason: null },
          actor,
        );
      }

      const text = `deadline extended to ${deadline.toISOString()}`;
      undone.push({ area: order.areaId, kind: 'order', id, at, reapplied, text });
    });

  return undone;
};
