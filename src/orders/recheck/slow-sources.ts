import type { Pool } from 'pg';
import { transaction } from '../../platform/postgres/pool.ts';
import type { PendingOrder } from '../judge/report.ts';
import type { SigningRow } from '../lifecycle/signing-state.ts';
import { takeoverTime } from '../store/recheck-queue.ts';
import { readSigning } from '../store/signing.ts';
import { type WriteDeps, writeChange } from '../store/write-change.ts';

// A reported signature is normally written together with the result of its check. If a source of powers is slow, the
// signature is committed first, so that it is safe if the process dies or the caller stops waiting.

/** How long to wait for the sources of signing powers before storing a reported signature unchecked. */
const promptMs = 500;

/** Whether the sources answer within `promptMs`. A failure counts as no answer. */
export const answersPromptly = (answers: Promise<unknown>): Promise<boolean> => {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const timer = setTimeout(resolve, promptMs, false);

  answers.then(
    () => resolve(true),
    () => resolve(false),
  );
  return promise.finally(() => clearTimeout(timer));
};

/**
 * Commits reported signatures as `unconfirmed`, and queues a recheck that a worker runs if this process dies.
 * @returns the row with its new revision, or null if the order changed concurrently and nothing was written
 */
export const storeUnconfirmed = (
  deps: WriteDeps & { db: Pool },
  { snapshot: { signing }, change }: PendingOrder,
): Promise<SigningRow | null> =>
  transaction(deps.db, async (tx) => {
    const expected = {
      revision: signing.revision,
      hasEnded: signing.state === 'signed',
      mandateVersions: {},
    };
    const isWritten = await writeChange(deps, tx, { ...change, expected, recheckAt: takeoverTime() });
    const stored = isWritten && (await readSigning(tx, signing.orderKey));
    if (!stored) return null;

    // When this check finishes, it deletes the queued recheck whose timestamp is `markedAt`. If signing powers changed
    // meanwhile, that recheck is still needed, so return the old timestamp, which will not match.
    const { markedAt } = stored.isChanged ? signing : stored;
    return { ...signing, revision: stored.revision, markedAt };
  });
