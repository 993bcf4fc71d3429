import type { ApprovalUse } from '../decide/approval-ceilings.ts';
import type { EvidenceItem } from '../decide/facts.ts';
import type { Charge } from '../decide/limit-charges.ts';
import { messageOf, type OrderMessage } from '../lifecycle/messages.ts';
import type { SigningRow } from '../lifecycle/signing-state.ts';
import { type Effects, type Lifecycle, type OrderEvent, transition } from '../lifecycle/transitions.ts';
import type { Actor, PartyDecision, StoredParty } from '../model.ts';
import type { NotificationJob } from '../queues.ts';
import type { Contact, StoredSignature } from './snapshot.ts';

/** What an event needs to know of its order. */
export type OrderHead = Lifecycle & Pick<SigningRow, 'orderKey' | 'areaId' | 'request' | 'notifies'>;

type TimedActor = Actor & { at: Date };

/** An entry in the order's timeline, and its row in the audit trail, which has `audited` as its detail. */
export type Entry = NonNullable<Effects['entry']> & TimedActor;

/** What to write about one order, all or nothing. `store/write-change.ts` writes it. */
export type OrderChange = {
  /** The order after the change. */
  order: OrderHead;
  /** What the change was judged from. It is written only if that still holds. Absent if the order is locked. */
  expected?: { revision: number; hasEnded: boolean; mandateVersions: Record<string, number> };
  updated?: TimedActor;
  /** Set once an event has been applied. */
  effects?: Pick<Effects, 'ending' | 'deadline' | 'failure' | 'heldParties'>;
  entries: readonly Entry[];
  messages: readonly OrderMessage[];
  notifications: readonly NotificationJob[];
  /** The signatures to add or update. */
  signatures: readonly StoredSignature[];
  /** Each party's result of the signature check. */
  checks?: StoredParty['checked'][];
  /** A decision with a quorum, which moves the current one to the history. */
  decision?: { parties: readonly PartyDecision[]; certificates: readonly string[] };
  /** A decision without a quorum. It goes to the history, and the current one stays. */
  refusal?: StoredParty[];
  /** Corrected names and contact details. */
  contacts?: readonly Contact[];
  /** The limits per period that a new decision reserves. They replace the same people's earlier charges. */
  reservations?: readonly Charge[];
  /** The limits per period that the signatures use, unless they are reserved already. */
  charges?: readonly Charge[];
  /** The people whose reservations are released, because their limits no longer cover the order. */
  released?: readonly string[];
  /** All that the order takes from approvals' ceilings from now on. */
  approvalUses?: readonly ApprovalUse[] | undefined;
  /** Other orders that use the same limits must be rechecked. */
  displacesOthers?: boolean;
  evidence?: readonly EvidenceItem[];
  /** What becomes of the queued recheck that was loaded with the order. */
  queued?: { markedAt: string | null; outcome: 'finished' | 'retry' };
  recheckAt?: Date;
};

export const noChange = (order: OrderHead): OrderChange => ({
  order,
  entries: [],
  messages: [],
  notifications: [],
  signatures: [],
});

/** Any event but those of the first decision, which `store/outcome.ts` writes. */
export type LaterEvent = Exclude<OrderEvent, { type: 'waiting' | 'decided' }>;

/** Adds an event: the next state, with its timeline entry, message and notices. Some events do nothing in some states. */
export const withEvent = (
  change: OrderChange,
  event: LaterEvent,
  { author, requestId, at: now }: TimedActor,
): OrderChange => {
  const { order, entries, messages, notifications } = change;
  // Each message gets its own `updatedAt`, by which a receiver can tell the later state.
  const previous = messages.at(-1);
  const at = previous ? new Date(previous.at.getTime() + 1) : now;

  const result = transition(order, event, at);
  if (!result) return change;

  const {
    next,
    entry,
    message: content,
    notices,
    heldParties = change.effects?.heldParties,
    ...effects
  } = result;
  const updated = { author, requestId, at };
  const message = messageOf(order, next.orderState, content, at);
  const job = notices && {
    orderKey: order.orderKey,
    requestId,
    ...(notices !== 'pending' && { ended: notices }),
  };

  return {
    ...change,
    order: { ...order, ...next },
    updated,
    effects: { ...change.effects, ...effects, heldParties },
    entries: entry ? [...entries, { ...entry, ...updated }] : entries,
    messages: message ? [...messages, message] : messages,
    notifications: job && order.notifies ? [...notifications, job] : notifications,
  };
};
