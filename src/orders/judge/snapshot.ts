import type { PendingChange } from '../../mandates/mandates.ts';
import type { ApprovalUse } from '../decide/approval-ceilings.ts';
import type { EvidenceItem, OrderFacts } from '../decide/facts.ts';
import type { LimitUse } from '../decide/period-limits.ts';
import type { ReviewRecord } from '../decide/review/records.ts';
import type { BoundResolution } from '../decide/review/resolution.ts';
import type { RejectionReason, Sources } from '../decide/sufficiency.ts';
import type { SigningRow } from '../lifecycle/signing-state.ts';
import type { OpenOrder, Participant } from '../model.ts';

export type StoredSignature = {
  person: string;
  document: string;
  name: string | null;
  signedAt: Date;
  /** Set for a signature on paper of which only the day is known. */
  signedOn: string | null;
  reportedAt: Date;
  /** Set if `signedAt` is only the signer's claim: when the signature was received or timestamped. */
  receivedAt: Date | null;
  /** Who vouches for `signedOn`. */
  recorder: string | null;
  reference: string | null;
  /** The SHA-256 of the file that shows it. */
  paper: string | null;
  /** The numbers of the parties that it is for, or null for all. */
  parties: number[] | null;
  rejection: RejectionReason | null;
  /** It was just reported, and the database does not have it yet. */
  isNew?: boolean | undefined;
};

/** Whom one decision of a party listed (`documents`) and asked to sign (`signers`). */
export type PastDecision = {
  party: number;
  signers: string[];
  documents: string[];
  decidedAt: Date;
  stableUntil: Date | null;
};

export type Contact = Pick<Participant, 'id' | 'name' | 'email' | 'phone'> & { party: number };

/** Everything stored about an order that a recheck needs, as of one instant. */
export type OrderSnapshot = {
  signing: SigningRow;
  order: OpenOrder;
  /** The time of the first decision, or of the creation while there is none. */
  decidedAt: Date;
  settlements: BoundResolution[];
  reviews: ReviewRecord[];
  /** The engine's inputs of the last decision, party by party, as JSON. */
  inputs: string[];
  participants: (Contact & { signer: boolean })[];
  /** The reason of the latest decline, if it gave one. */
  declineReason: string | null;
  /** The numbers of the parties whose death the order has noted. */
  deceasedParties: number[];
  /** A revoked certificate has cost the order a signature, and no check has announced that yet. */
  hasLostSignature: boolean;
  /** Oldest first. */
  signatures: StoredSignature[];
  /** Oldest first. Like `evidence`, it is loaded only if there are signatures to judge. */
  decisions: PastDecision[];
  evidence: EvidenceItem[];
  /** The mandate records that have a pending change. Loaded only if there are signatures. */
  pendingRecords: string[];
};

export type Moment = { at: Date; facts: Sources<OrderFacts> };

/** A signature, with the instant at which it is evaluated and the parties' powers and other data at that instant. */
export type ReportedSignature = StoredSignature &
  Moment & {
    /** The same for `receivedAt`. */
    receipt?: { at: Date; facts: OrderFacts };
    /** The same for several moments of `signedOn`. */
    moments?: Moment[];
  };

/** A pending change, with what the sources of powers would say now if it were approved. */
export type Proposal = PendingChange & {
  facts: OrderFacts;
  /** The same at the latest instant at which each of the order's signatures may have been made. */
  atSignatures: OrderFacts[];
};

/** A snapshot, with what the sources of powers say now (`facts`) and said at each signature. */
export type GatheredOrder = Omit<OrderSnapshot, 'signatures'> & {
  facts: OrderFacts;
  signatures: readonly ReportedSignature[];
  /** The pending changes that a signature may have to await. */
  proposals?: readonly Proposal[];
};

/** The usage of limits per period at the time of a signature, for one version of the powers. */
export type PastUses = { person: string; at: Date; facts: OrderFacts; uses: readonly LimitUse[] };

/** All that judging depends on. `at` is the present. */
export type OrderToJudge = GatheredOrder & {
  at: Date;
  uses: readonly LimitUse[];
  pastUses: readonly PastUses[];
  /** The usage that comes before an open order's reservation. Absent if it has reserved nothing. */
  priorUses?: readonly LimitUse[] | undefined;
  /** The usage in the period of the latest decision. Present if limits apply, and somebody whom it does not ask has signed. */
  decisionUses?: readonly LimitUse[] | undefined;
  /** What orders have taken from approvals' ceilings. Present if the order is open, and may rest on such an approval. */
  approvalUses?: readonly ApprovalUse[] | undefined;
};
