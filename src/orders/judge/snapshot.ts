import type { OrderFacts } from '../decide/facts.ts';
import type { RejectionReason, Sources } from '../decide/sufficiency.ts';

export type Moment = { at: Date; facts: Sources<OrderFacts> };

/**
 * A stored signature, with the instant at which it is evaluated and the parties' signing powers and other
 * data (`facts`) at that instant.
 */
export type ReportedSignature = {
  person: string;
  document: string;
  name: string | null;
  signedAt: Date;
  rejection: RejectionReason | null;
  /** The numbers of the parties that it is for, or null for all. */
  parties: number[] | null;
  at: Date;
  facts: Sources<OrderFacts>;
  /**
   * Set if no timestamp proves `signedAt`, so that it is only the signer's claim. Holds the time at which the
   * signature was received or timestamped, and the parties' signing powers and other data at that time.
   */
  receipt?: { at: Date; facts: OrderFacts };
  /** Set for a signature on paper of which only the day is known. */
  moments?: Moment[];
};
