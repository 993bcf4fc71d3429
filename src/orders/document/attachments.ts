import type { Pool } from 'pg';
import type { SigningKeys } from '../../platform/security/signing-keys.ts';
import { type Manifest, manifestFile, signManifest } from '../../quorum/quorum.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import type { ReviewRecord } from '../decide/review/records.ts';
import { reviewRecordsSql } from '../store/reviews.ts';
import { type ActView, actViews } from '../view/acts.ts';
import type { OrderView } from '../view/view.ts';

export type Attachment = { name: string; type: string; description: string; text: string };

const jws = (name: string, description: string, text: string): Attachment => ({
  name,
  type: 'application/jose',
  description,
  text,
});

const json = (name: string, description: string, value: unknown): Attachment => ({
  name,
  type: 'application/json',
  description,
  text: canonicalJson(value),
});

/** A party's number in the PDF, with the act's name if the party has several. */
export const partyLabel = ({ parties }: OrderView, { document, powerName }: ActView): string => {
  const number = parties.findIndex((party) => party.document === document) + 1;
  return powerName ? `${number} (${powerName})` : String(number);
};

/**
 * Builds the attachments that a third party needs to verify the order: certificates, inputs, reviews, and a
 * manifest that lists them.
 */
export const attachmentsOf = async (
  { db, keys }: { db: Pool; keys: SigningKeys },
  order: OrderView,
  { at, signer }: { at: Date; signer: string },
): Promise<Attachment[]> => {
  const { orderKey, verdict, signingState, certificate } = order;
  const { rows } = await db.query<{ reviews: ReviewRecord[] }>(
    `SELECT ${reviewRecordsSql} AS reviews FROM envelopes e WHERE envelope_id = $1`,
    [orderKey],
  );
  const reviews = (rows[0]?.reviews ?? []).map((review, index) =>
    json(`revisao-${index + 1}.json`, `Revisão ${index + 1}`, review),
  );
  const proofs = actViews(order).map((party, index) => {
    const label = partyLabel(order, party);
    // The file name of the order's main certificate has no numeric suffix.
    const suffix = party.certificate === certificate ? '' : `-${index + 1}`;
    return {
      certificate: jws(
        `comprovante${suffix}.jws`,
        `Comprovante de quórum da parte ${label}`,
        party.certificate ?? '',
      ),
      input: json(`entrada${suffix}.json`, `Dados decididos da parte ${label}`, party.input),
    };
  });
  const manifest: Manifest = {
    manifestVersion: 1,
    orderKey,
    issuedAt: at.toISOString(),
    verdict,
    signingState,
    signer,
    parties: proofs.map((proof) => ({ certificate: proof.certificate.name, input: proof.input.name })),
    reviews: reviews.map(({ name }) => name),
  };
  return [
    ...proofs.flatMap((proof) => [proof.certificate, proof.input]),
    ...reviews,
    jws(manifestFile, 'Vínculo entre este PDF e as chaves públicas', await signManifest(keys, manifest)),
  ];
};
