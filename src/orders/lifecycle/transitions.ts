import type { Verdict } from '../../quorum/contract.ts';
import type { OrderDecision, StoredParty } from '../model.ts';
import { decisionFields } from './messages.ts';
import type { StoredHold, WithdrawalCause } from './signing-state.ts';
import { type OrderState, openStates, undecidedStates } from './states.ts';

/** An order's state, with the details that transitions depend on. */
export type Lifecycle = {
  orderState: OrderState;
  hold: StoredHold | null;
  contradictedAt: Date | null;
  /** When to announce that the decision is outdated. */
  lapsesAt: Date | null;
};

export type CountedSignature = { person: string; document: string; signedAt: string };

type Certified = { decision: OrderDecision; certificates: readonly string[] };

type Events = {
  /** An attempt at the first decision was inconclusive. `isNew`: the order was not yet waiting for this reason. */
  waiting: { wait: NonNullable<OrderDecision['wait']>; isNew: boolean; decideBy: Date };
  decided: Certified & { tracksSignatures?: boolean | undefined };
  cancelled: object;
  abandoned: object;
  redecided: Certified & { asksSigners: boolean };
  /** A change of powers was processed, and made no difference to the order. */
  unaffected: object;
  outdated: object;
  held: { hold: Omit<StoredHold, 'since'>; parties?: Effects['heldParties'] };
  partially_signed: { signatures: CountedSignature[]; missing: { party: number; anyOf: string[][] }[] };
  /** `charged`: the people whose limits per period the order still counts against. */
  signed: { endedAt: Date; signatures: CountedSignature[]; charged: readonly string[] };
  withdrawn: { cause: WithdrawalCause; reason: string | null };
  expired: { endedAt: Date };
  extended: { previousDeadline: Date; deadline: Date; reason: string | null };
  /** A further signature counts for an order that is already signed. */
  signatures_changed: { signatures: CountedSignature[] };
  signatures_rechecked: { areSufficient: boolean; deceased: readonly string[] };
  /** The numbers of the parties who died before the order was complete. They replace those noted earlier. */
  deaths_noted: { parties: readonly number[] };
};

export type OrderEvent<Type extends keyof Events = keyof Events> = {
  [T in Type]: { type: T } & Events[T];
}[Type];

/** What is stored and sent together with the next state. */
export type Effects = {
  /** The entry in the order's timeline, and its action in the audit trail. */
  entry?: { type: string; action: string; detail?: Record<string, unknown>; audited?: object };
  message?: { type: `envelope.${string}`; fields: object };
  /** `pending` sends whatever the next state calls for: requests to sign, or notices of a hold. */
  notices?: 'pending' | 'order_withdrawn' | 'order_expired';
  /** The signing ends, and the order's limits are released except for the people in `charged`. */
  ending?: { at: Date; charged: readonly string[] };
  /** The new signing deadline. */
  deadline?: Date;
  /** The order ends before its first decision. */
  failure?: 'cancelada' | 'abandoned';
  /** The decision to show during a hold. Null shows the last one with a quorum; undefined changes nothing. */
  heldParties?: StoredParty[] | null | undefined;
};

export type Transition = Effects & { next: Lifecycle };

/** Returns a state without a hold, a contradiction or a pending announcement. */
export const inState = (orderState: OrderState): Lifecycle => ({
  orderState,
  hold: null,
  contradictedAt: null,
  lapsesAt: null,
});

/** The first instant at which the passage of time alone can change a decision. */
export const stableUntilOf = ({ parties }: OrderDecision): Date | null => {
  const ends = parties.flatMap(({ output }) => (output.stableUntil ? [Date.parse(output.stableUntil)] : []));
  return ends.length > 0 ? new Date(Math.min(...ends)) : null;
};

const stateOfVerdict: Record<Verdict, OrderState> = {
  quorum: 'awaiting_signatures',
  no_quorum: 'refused',
  undetermined: 'timed_out',
};

const afterDecision = (decision: OrderDecision): Lifecycle => ({
  ...inState(stateOfVerdict[decision.verdict]),
  lapsesAt: decision.verdict === 'quorum' ? stableUntilOf(decision) : null,
});

const signingState = 'awaiting_signatures';

type Rule<Event> = {
  from: readonly OrderState[];
  to: (order: Lifecycle, event: Event, at: Date) => Transition | null;
};

const transitions: { [Type in keyof Events]: Rule<OrderEvent<Type>> } = {
  waiting: {
    from: undecidedStates,
    to: (order, { wait, isNew, decideBy }) => {
      const state = wait.reason === 'needs_review' ? 'needs_review' : 'deciding';
      return {
        next: inState(state),
        ...(isNew && { entry: { type: 'waiting', action: 'order.wait', detail: wait } }),
        ...(state !== order.orderState && { message: { type: `envelope.${state}`, fields: { decideBy } } }),
      };
    },
  },

  decided: {
    from: undecidedStates,
    to: (_, { decision, certificates, tracksSignatures = true }, at) => {
      const { verdict } = decision;
      const failureReason = verdict === 'undetermined' ? verdict : decision.failureReason;
      const detail = { verdict, ...(failureReason && { failureReason }) };
      const endsAtQuorum = verdict === 'quorum' && !tracksSignatures;
      const next = endsAtQuorum ? inState('not_tracked') : afterDecision(decision);

      return {
        next,
        entry: { type: 'decided', action: 'order.decide', detail },
        message:
          verdict === 'undetermined'
            ? { type: 'envelope.failed', fields: { failureReason, endedAt: at } }
            : {
                type: 'envelope.quorum_decided',
                fields: decisionFields(decision, certificates, at, next.orderState),
              },
      };
    },
  },

  cancelled: {
    from: undecidedStates,
    to: (_order, _event, endedAt) => ({
      next: inState('cancelled'),
      failure: 'cancelada',
      entry: { type: 'cancelled', action: 'order.cancel' },
      message: { type: 'envelope.cancelled', fields: { failureReason: 'cancelada', endedAt } },
    }),
  },

  abandoned: {
    from: undecidedStates,
    to: (_order, _event, endedAt) => ({
      next: inState('timed_out'),
      failure: 'abandoned',
      entry: { type: 'abandoned', action: 'order.abandon' },
      message: { type: 'envelope.failed', fields: { failureReason: 'abandoned', endedAt } },
    }),
  },

  redecided: {
    from: openStates,
    to: (_, { decision, certificates, asksSigners }, at) => ({
      next: afterDecision(decision),
      heldParties: null,
      entry: { type: 'redecided', action: 'order.redecide' },
      message: {
        type: 'envelope.redecided',
        fields: decisionFields(decision, certificates, at, signingState),
      },
      ...(asksSigners && { notices: 'pending' }),
    }),
  },

  // Readers saw the order on hold while the change was unprocessed, so it counts as updated.
  unaffected: { from: openStates, to: (order) => ({ next: order }) },

  // The view `order_states` shows `outdated` as soon as the decision lapses, so the order may be in that state already.
  outdated: {
    from: ['awaiting_signatures', 'outdated'],
    to: ({ lapsesAt }) => ({
      next: inState('outdated'),
      entry: { type: 'outdated', action: 'order.outdate' },
      message: { type: 'envelope.outdated', fields: { signingState, outdatedAt: lapsesAt } },
    }),
  },

  held: {
    from: openStates,
    to: (order, { hold, parties: heldParties }, at) => {
      const { reason, failureReason, cause } = hold;
      const since = order.hold?.since ?? at.toISOString();
      const next = { ...inState('on_hold'), hold: { ...hold, since } };

      const isSameHold = order.hold?.reason === reason && order.hold.failureReason === failureReason;
      if (isSameHold) return { next, heldParties };

      return {
        next,
        heldParties,
        entry: {
          type: 'held',
          action: 'order.hold',
          detail: { reason, failureReason, ...(cause && { cause }) },
        },
        message: { type: 'envelope.held', fields: { signingState, reason, failureReason, heldAt: since } },
        ...(reason !== 'source_unavailable' && { notices: 'pending' }),
      };
    },
  },

  partially_signed: {
    from: openStates,
    to: (order, { signatures, missing }) => ({
      next: order,
      message: {
        type: 'envelope.partially_signed',
        fields: {
          signingState,
          signatures,
          missing: order.orderState === 'awaiting_signatures' ? missing : [],
        },
      },
    }),
  },

  signed: {
    from: openStates,
    to: (_, { endedAt, signatures, charged }) => ({
      next: inState('signed'),
      ending: { at: endedAt, charged },
      entry: { type: 'signed', action: 'order.signed' },
      message: { type: 'envelope.signed', fields: { signingState: 'signed', signatures, endedAt } },
    }),
  },

  withdrawn: {
    from: [...openStates, 'not_tracked'],
    to: (_, { cause, reason }, endedAt) => ({
      next: inState('withdrawn'),
      ending: { at: endedAt, charged: [] },
      entry:
        cause === 'not_signed'
          ? { type: 'not_signed', action: 'order.not_signed', ...(reason && { detail: { reason } }) }
          : { type: 'withdrawn', action: 'order.withdraw', detail: { cause, reason } },
      message: { type: 'envelope.withdrawn', fields: { signingState: 'withdrawn', cause, reason, endedAt } },
      notices: 'order_withdrawn',
    }),
  },

  expired: {
    from: openStates,
    to: (_, { endedAt }) => ({
      next: inState('expired'),
      ending: { at: endedAt, charged: [] },
      entry: { type: 'expired', action: 'order.expire' },
      message: { type: 'envelope.expired', fields: { signingState: 'expired', endedAt } },
      notices: 'order_expired',
    }),
  },

  extended: {
    from: openStates,
    to: (order, { previousDeadline, deadline, reason }) => {
      const dates = { previousDeadline, deadline };
      return {
        next: order,
        deadline,
        entry: { type: 'extended', action: 'order.extend', detail: { ...dates, reason }, audited: dates },
        message: { type: 'envelope.extended', fields: { signingState, ...dates } },
      };
    },
  },

  deaths_noted: {
    from: [...openStates, 'signed'],
    to: (order, { parties }) => ({
      next: order,
      entry: { type: 'deaths_noted', action: 'order.flag', detail: { parties } },
    }),
  },

  signatures_changed: {
    from: ['signed'],
    to: (order, { signatures }) => ({
      next: order,
      message: { type: 'envelope.signatures_changed', fields: { signingState: 'signed', signatures } },
    }),
  },

  signatures_rechecked: {
    from: ['signed'],
    to: (order, { areSufficient, deceased }, at) => {
      const wereSufficient = order.contradictedAt === null;
      if (areSufficient === wereSufficient) return null;

      const contradictedAt = areSufficient ? null : at;
      return {
        next: { ...inState('signed'), contradictedAt },
        entry: {
          type: areSufficient ? 'contradiction_lifted' : 'contradicted',
          action: 'order.flag',
          ...(deceased.length > 0 && { detail: { deceased } }),
        },
        message: { type: 'envelope.contradicted', fields: { signingState: 'signed', contradictedAt } },
      };
    },
  },
};

/** Returns an order's next state and its effects, or null if the event does nothing in the order's state. */
export const transition = <Type extends keyof Events>(
  order: Lifecycle,
  event: OrderEvent<Type>,
  at: Date,
): Transition | null => {
  const { from, to } = transitions[event.type];
  return from.includes(order.orderState) ? to(order, event, at) : null;
};
