import type { Verdict } from '../../quorum/contract.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import type { FailureReason, OrderTerms, WaitCause } from '../model.ts';
import { conflict } from '../problems.ts';
import type { AnnouncedRequest } from './messages.ts';
import type { OrderState } from './states.ts';

/** The signing states of an order with a quorum. */
export const signingStates = [
  'awaiting_signatures',
  'signed',
  'withdrawn',
  'expired',
  'not_tracked',
] as const;
export type SigningState = (typeof signingStates)[number];

export const isWithdrawable = (state: SigningState | null): boolean =>
  state === 'awaiting_signatures' || state === 'not_tracked';

/**
 * Why an order was withdrawn: a client requested it, a client reported the order as not signed, or a new
 * decision found no quorum.
 */
export const withdrawalCauses = ['requested', 'not_signed', 'quorum_lost'] as const;
export type WithdrawalCause = (typeof withdrawalCauses)[number];

/** Why an order that awaits signatures may not be signed now. */
export const holdReasons = ['changed', 'no_quorum', 'needs_review', 'source_unavailable'] as const;
export type HoldReason = (typeof holdReasons)[number];

/**
 * A question to a reviewer about a signature or an upgrade. Like a review question of kind `fact`, it is answered by
 * stating whether it holds.
 */
export type SignatureQuestion = { party: number; fact: string; text: string };

/** The people of a party who sign, or would sign together, only if a reviewer confirms a condition. */
export type ConditionalSigners = { party: number; people: string[] };

/** Starts the `fact` of the question whether a new release's reading is right. */
export const upgradeFactPrefix = 'upgrade:';

/** A new release, `heldBy`, took away the quorum, a signer or a signature, and no reviewer has confirmed that. */
export type UpgradeMark = { isFromUpgrade: true; heldBy?: string | undefined };

/**
 * A hold that suspends the signing of an order, as stored in `envelopes.suspensao`. `verdict` and
 * `failureReason` are those of the latest decision.
 */
export type StoredHold = Partial<UpgradeMark> & {
  reason: HoldReason;
  cause?: WaitCause;
  rejectedOperation?: string;
  since: string;
  verdict: Verdict;
  failureReason: FailureReason | null;
  questions: readonly SignatureQuestion[];
  conditionalSigners?: readonly ConditionalSigners[];
  /**
   * The ids of the people who are blocked by a period limit. The order is decided again when another order
   * releases limit usage of one of these people.
   */
  overLimit?: readonly string[];
};

/** The columns that decide whether somebody may be asked to sign now. */
export type SigningRow = {
  orderKey: string;
  areaId: string;
  request: AnnouncedRequest;
  isDecided: boolean;
  orderState: OrderState;
  lapsesAt: Date | null;
  state: SigningState | null;
  deadline: Date | null;
  endedAt: Date | null;
  notifies: boolean;
  createdAt: Date;
  /** The earliest time at which any party's decision can change through the passage of time alone. */
  stableUntil: Date | null;
  /** When the order's amount was last reserved against a signer's limit per period. */
  chargedAt: Date | null;
  hold: StoredHold | null;
  contradictedAt: Date | null;
  hasSignatures: boolean;
  /** The latest release that made the decision, or would have made the same one. Null: 0.4.0 or earlier. */
  release: string | null;
  /** Raised by every change that a recheck must not overwrite: the version for optimistic locking. */
  revision: number;
  /** Timestamp of the order's pending recheck in `reconferencias`, or null if there is none. */
  markedAt: string | null;
  /** True if a mandate or partner change affects the order and has not been processed yet. */
  isChanged: boolean;
  /** The order's evidence and decisions are in the archive. */
  isArchived: boolean;
};

/**
 * Whether the order must be decided again before anybody is asked to sign: a date that its decision depends
 * on has passed, or it counts against a signer's limit per period and a new period may have begun. Every
 * period starts at midnight in São Paulo.
 */
export const isOutdated = ({ stableUntil, chargedAt }: SigningRow, now: Date): boolean =>
  (stableUntil !== null && now >= stableUntil) ||
  (chargedAt !== null && dayInBrazil(chargedAt) < dayInBrazil(now));

/** Returns the deadline that an order gets with its first quorum. */
export const firstDeadline = (
  { signingDeadline, signingLimitSeconds }: OrderTerms,
  decidedAt: Date,
): Date | null => {
  if (signingDeadline) return new Date(signingDeadline);
  return signingLimitSeconds ? new Date(+decidedAt + signingLimitSeconds * 1_000) : null;
};

/** True from the deadline on, even before housekeeping has recorded the expiry. */
export const isOverdue = ({ deadline }: Pick<SigningRow, 'deadline'>, now: Date): boolean =>
  deadline !== null && now >= deadline;

/** @throws Problem `conflict`, with the reason, unless the order awaits signatures */
export function assertAwaiting(order: SigningRow | undefined): asserts order is SigningRow {
  if (!order?.isDecided) throw conflict('not_decided', 'The order has not been decided yet.');
  if (order.orderState === 'cancelled')
    throw conflict('no_quorum', 'The order was cancelled, so there is nothing to sign.');
  if (order.state === null)
    throw conflict('no_quorum', 'The order has no quorum, so there is nothing to sign.');
  if (order.state === 'not_tracked') {
    throw conflict(
      'not_tracked',
      'The order ended at its decision, because its area had tracksSignatures: false. It can only be withdrawn. For a current decision, place a new order.',
    );
  }
  if (order.state !== 'awaiting_signatures')
    throw conflict(order.state, `The order is ${order.state} and no longer awaits signatures.`);
}

/** @throws Problem `conflict` if the order is on hold */
export const assertNotHeld = ({ hold }: SigningRow): void => {
  if (hold?.reason === 'needs_review')
    throw conflict('needs_review', 'The order is on hold until a second person reviews it.');
  if (hold)
    throw conflict(
      'on_hold',
      `The order is on hold (${hold.reason}), so nobody is asked to sign. See signing.hold.`,
    );
};
