import type { PartnerName } from '../../partners/partners.ts';
import type { SigningKeys } from '../../platform/security/signing-keys.ts';
import { signCertificate } from '../../quorum/quorum.ts';
import type { OpenOrder, OrderDecision } from '../model.ts';
import type { OrderFacts } from './facts.ts';
import { partyPower } from './party-act.ts';
import { partyName } from './quorum-input.ts';
import { type ReviewRecord, reviewEvidence } from './review/records.ts';

/**
 * Signs one certificate per party and act. Each certificate lists as evidence the partner responses and that party's
 * reviews.
 */
export const certify = (
  { keys }: { keys: SigningKeys },
  { order, reviews }: { order: OpenOrder; reviews: readonly ReviewRecord[] },
  decision: OrderDecision,
  facts: OrderFacts,
): Promise<string[]> => {
  const responses = facts.evidence.map(({ partner, sha256 }) => ({
    source: partner satisfies PartnerName,
    hash: `sha256:${sha256}`,
  }));
  const { orderKey, terms } = order;
  const acts =
    terms.furtherActs &&
    decision.parties.map(({ party, output: { verdict, inputHash } }) => ({
      party: partyName(party),
      power: partyPower(order, party),
      verdict,
      inputHash,
    }));

  return Promise.all(
    decision.parties.map(({ party, input, output }) => {
      const evidence = [...responses, ...reviewEvidence(reviews, party.index)];
      return signCertificate({ keys }, { orderKey, party: partyName(party), input, output, evidence, acts });
    }),
  );
};
