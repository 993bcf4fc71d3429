import pg from 'pg';
import type { Jobs } from '../../platform/jobs/jobs.ts';
import type { Subscribers } from '../../platform/messaging/outbox.ts';
import { batched } from '../../platform/postgres/coalesce.ts';
import { preparing, type Tx, transaction } from '../../platform/postgres/pool.ts';
import type { Charge } from '../decide/limit-charges.ts';
import { type LaterEvent, noChange, type OrderChange, type OrderHead, withEvent } from '../judge/change.ts';
import type { Actor } from '../model.ts';
import { notificationQueue } from '../queues.ts';
import { setApprovalUses } from './approval-uses.ts';
import { runChangeStatement } from './change-statement.ts';
import { insertRefusal, updateContacts } from './decisions.ts';
import { insertCharges, recheckDisplaced, releaseReservations } from './limits.ts';
import { retryRecheck, scheduleRecheck } from './recheck-queue.ts';
import { rememberSubjects } from './review-subjects.ts';

export type WriteDeps = Subscribers & { jobs: Pick<Jobs, 'enqueue' | 'enqueueAll'> };
export type LifecycleDeps = WriteDeps & { clock: () => Date };

type Step = (tx: Tx) => Promise<void>;

/** Returns the writes that few changes need. They follow the main statement. */
const planFurtherSteps = (change: OrderChange): Step[] => {
  const {
    order,
    effects,
    refusal,
    contacts = [],
    reservations = [],
    charges = [],
    released = [],
    approvalUses,
    displacesOthers,
    queued,
    recheckAt,
  } = change;
  const { orderKey } = order;
  const steps: Step[] = [];

  if (refusal) steps.push((tx) => insertRefusal(tx, orderKey, refusal));
  if (contacts.length > 0) steps.push((tx) => updateContacts(tx, orderKey, contacts));

  const isCharged = ({ person }: Charge): boolean => effects?.ending?.charged.includes(person) ?? true;
  if (released.length > 0) steps.push((tx) => releaseReservations(tx, orderKey, released));
  if (reservations.length > 0) {
    steps.push((tx) => insertCharges(tx, orderKey, reservations.filter(isCharged), 'replace'));
  }
  if (charges.length > 0) steps.push((tx) => insertCharges(tx, orderKey, charges.filter(isCharged), 'keep'));
  if (approvalUses) steps.push((tx) => setApprovalUses(tx, orderKey, approvalUses));
  if (displacesOthers) steps.push((tx) => recheckDisplaced(tx, orderKey));
  if (effects && order.hold?.reason === 'needs_review') steps.push((tx) => rememberSubjects(tx, orderKey));

  if (queued?.outcome === 'retry') steps.push((tx) => retryRecheck(tx, { orderKey, ...queued }));
  if (recheckAt) steps.push((tx) => scheduleRecheck(tx, orderKey, recheckAt));

  return steps;
};

const writeAll = async (
  deps: WriteDeps,
  tx: Tx,
  changes: readonly OrderChange[],
  lockTimeout: string | null,
): Promise<boolean[]> => {
  const results = await runChangeStatement(deps, tx, changes, lockTimeout);
  const written = changes.filter((_, index) => results[index]);

  for (const step of written.flatMap(planFurtherSteps)) await step(preparing(tx));

  const jobs = written.flatMap(({ notifications }) => notifications);
  if (jobs.length > 0) await deps.jobs.enqueueAll(tx, notificationQueue, jobs);
  return results;
};

/**
 * Writes a change in the caller's transaction, and raises the order's revision.
 * @returns false, with nothing written, if the order or one of its mandates is no longer as the change expects
 */
export const writeChange = async (deps: WriteDeps, tx: Tx, change: OrderChange): Promise<boolean> => {
  const [isWritten = false] = await writeAll(deps, tx, [change], null);
  return isWritten;
};

/** A batch gives up long before PostgreSQL looks for a deadlock, which might abort the other transaction instead. */
const sharedLockTimeout = '250ms';
const lockNotAvailable = '55P03';

const commitInBatch = batched((deps: WriteDeps & { db: pg.Pool }, changes: readonly OrderChange[]) => {
  const isOneStatement = changes.every(
    (change) => change.notifications.length === 0 && planFurtherSteps(change).length === 0,
  );

  return isOneStatement
    ? runChangeStatement(deps, deps.db, changes, sharedLockTimeout)
    : transaction(deps.db, (tx) => writeAll(deps, tx, changes, sharedLockTimeout));
});

/** Like `writeChange`, in one durable commit that concurrent changes share. A locked order waits alone. */
export const commitChange = async (
  deps: WriteDeps & { db: pg.Pool },
  change: OrderChange,
): Promise<boolean> => {
  try {
    return await commitInBatch(deps, change);
  } catch (error) {
    const isLocked = error instanceof pg.DatabaseError && error.code === lockNotAvailable;
    if (!isLocked) throw error;

    return transaction(deps.db, (tx) => writeChange(deps, tx, change));
  }
};

/** Applies an event to an order that `tx` has locked, unless the event does nothing in the order's state. */
export const applyEvent = async (
  deps: LifecycleDeps,
  tx: Tx,
  order: OrderHead,
  event: LaterEvent,
  actor: Actor,
): Promise<void> => {
  const change = withEvent(noChange(order), event, { ...actor, at: deps.clock() });
  if (change.effects) await writeChange(deps, tx, change);
};
