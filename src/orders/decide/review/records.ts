import { hash } from 'node:crypto';
import { canonicalJson } from '../../../shared/canonical-json.ts';

/** One answer of a reviewer, without the contact details of a relative whom it names. */
export type RecordedResolution = {
  kind: string;
  party: number;
  person?: string;
  outcome?: string;
  /**
   * The text of the signer restriction (reservation), rule or fact that was reviewed. Absent in reviews made
   * by releases up to 0.2.
   */
  text?: string;
};

/**
 * A review record. Quorum certificates contain the SHA-256 of its canonical JSON, and it is rebuilt from
 * `revisoes` on demand, so its fields must never change for a stored review.
 */
export type ReviewRecord = {
  id: string;
  orderKey: string;
  /** The reviewer's user id: the subject claim of their access token. */
  reviewer: string;
  reviewedAt: string;
  reason: string;
  evidence: string;
  document: { sha256: string; name: string | null } | null;
  settlements: RecordedResolution[];
};

/** Returns the reviews that answered at least one question about the given party of an order. */
export const reviewsOfParty = (reviews: readonly ReviewRecord[], party: number): ReviewRecord[] =>
  reviews.filter(({ settlements }) => settlements.some((settlement) => settlement.party === party));

export const reviewHash = (review: ReviewRecord): string => `sha256:${hash('sha256', canonicalJson(review))}`;

/** Returns the hashes of a party's reviews, as entries for the `evidence` list of its quorum certificate. */
export const reviewEvidence = (
  reviews: readonly ReviewRecord[],
  party: number,
): { source: string; hash: string }[] =>
  reviewsOfParty(reviews, party).map((review) => ({ source: 'review', hash: reviewHash(review) }));
