import type { Pool } from 'pg';
import { z } from 'zod';
import { type Tx, transaction } from '../../platform/postgres/pool.ts';
import type { PersonIds } from '../../platform/privacy/person-ids.ts';
import type { Store } from '../../platform/store/store.ts';
import { newId } from '../../shared/ids.ts';
import { actingIn } from '../decide/limit-charges.ts';
import { isWithdrawable, withdrawalCauses } from '../lifecycle/signing-state.ts';
import type { OrderEvent } from '../lifecycle/transitions.ts';
import { recallOrder } from '../store/archived.ts';
import { loadOfferedInputs } from '../store/decisions.ts';
import { reinsertSignatures } from '../store/signatures.ts';
import { readSigning } from '../store/signing.ts';
import { applyEvent, type LifecycleDeps } from '../store/write-change.ts';

/** The recovery journal entry that records how an order ended. People are identified by their opaque ids. */
export const endedEntry = z.object({
  order: z.string(),
  area: z.string(),
  event: z.enum(['signed', 'withdrawn', 'not_signed', 'expired', 'cancelled']),
  cause: z.enum(withdrawalCauses).nullable().catch(null),
  endedAt: z.coerce.date(),
  signatures: z.array(
    z.object({ person: z.string(), signedAt: z.coerce.date(), signedOn: z.string().optional() }),
  ),
});
export type Ended = z.output<typeof endedEntry>;

/** Returns the API signing state for a journal entry. */
export const stateOf = ({ event }: Ended): string => (event === 'not_signed' ? 'withdrawn' : event);

export type ReplayDeps = LifecycleDeps & {
  readonly db: Pool;
  readonly store: Store;
  readonly idOf: PersonIds;
};

type Ending = OrderEvent<'signed' | 'withdrawn' | 'expired'>;

/**
 * Translates the signers' ids in a journal entry to those in the restored database, which may have been
 * derived with another PERSON_ID_KEY.
 */
const withRestoredIds = async (tx: Tx, idOf: PersonIds, ended: Ended): Promise<Ended> => {
  if (ended.signatures.length === 0) return ended;
  const { rows } = await tx.query<{ id: string; document: string }>(
    'SELECT pessoa_id AS id, documento AS document FROM participantes WHERE envelope_id = $1',
    [ended.order],
  );
  const restoredIds = new Map<string, string>();
  for (const { id, document } of rows) {
    const ids = [idOf(document), ...(idOf.others?.(document) ?? [])];
    if (ids.includes(id)) for (const other of ids) restoredIds.set(other, id);
  }
  const signatures = ended.signatures.map((one) => ({
    ...one,
    person: restoredIds.get(one.person) ?? one.person,
  }));
  return { ...ended, signatures };
};

/**
 * Reinserts the signatures in a journal entry, for the signers who are participants of the order in the
 * restored database.
 */
const restoreSignatures = async (tx: Tx, { order, signatures, endedAt }: Ended): Promise<Ending> => {
  const stored = await reinsertSignatures(tx, order, signatures, endedAt);

  const signers = stored.map(({ person }) => person);
  const charged = (await loadOfferedInputs(tx, order)).flatMap((input) => actingIn(input, signers));
  return { type: 'signed', endedAt, signatures: stored, charged };
};

const endingOf = async (tx: Tx, ended: Ended): Promise<Ending> => {
  if (ended.event === 'signed') return restoreSignatures(tx, ended);
  if (ended.event === 'expired') return { type: 'expired', endedAt: ended.endedAt };
  const cause = ended.event === 'not_signed' ? 'not_signed' : (ended.cause ?? 'requested');
  return { type: 'withdrawn', cause, reason: null };
};

/**
 * After a database restore, reapplies an order's ending (signed, withdrawn or expired) from the recovery
 * journal, and sends its message. An order that is undecided in the restored database is cancelled, so that
 * it is not offered for signing again. Returns the order's resulting state, or undefined if it does not
 * exist.
 */
export const endAgain = async (deps: ReplayDeps, ended: Ended): Promise<string | undefined> => {
  // Signatures are charged against limits according to the order's decision.
  if (ended.event === 'signed' && (await readSigning(deps.db, ended.order))?.state === 'awaiting_signatures')
    await recallOrder(deps, ended.order);

  return transaction(deps.db, async (tx) => {
    const order = await readSigning(tx, ended.order, { lock: true });
    if (!order) return undefined;
    const actor = { author: 'lastro', requestId: newId('req', deps.clock()) };
    if (!order.isDecided) await applyEvent(deps, tx, order, { type: 'cancelled' }, actor);
    if (!isWithdrawable(order.state)) return order.state ?? 'cancelled';
    const ending = await endingOf(tx, await withRestoredIds(tx, deps.idOf, ended));
    await applyEvent(deps, tx, order, ending, actor);
    return ending.type;
  });
};
