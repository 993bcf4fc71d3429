import { Problem } from '../platform/http/problem.ts';

/** The `reason` member of a 409 from an order's routes. Clients branch on it, never on the status or the text. */
export type ConflictReason =
  | 'already_decided'
  | 'not_decided'
  | 'no_quorum'
  | 'signed'
  | 'already_signed'
  | 'withdrawn'
  | 'expired'
  | 'needs_review'
  | 'on_hold'
  | 'nobody_to_notify'
  | 'notifications_disabled'
  | 'notified_recently'
  | 'other_contract'
  | 'contract_missing'
  | 'not_acceptable'
  | 'signing_started';

/** A `conflict` problem with its machine-readable reason. */
export const conflict = (reason: ConflictReason, detail: string): Problem =>
  new Problem('conflict', detail, { members: { reason } });
