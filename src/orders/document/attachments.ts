import type { Pool } from 'pg';
import type { SigningKeys } from '../../platform/security/signing-keys.ts';
import { type Manifest, manifestFile, signManifest } from '../../quorum/quorum.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import type { ReviewRecord } from '../decide/review/records.ts';
import { reviewRecordsSql } from '../store/reviews.ts';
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

/**
 * Builds the attachments that a third party needs to verify the order: certificates, inputs, reviews, and a
 * manifest that lists them.
 */
export const attachmentsOf = async (
  { db, keys }: { db: Pool; keys: SigningKeys },
  { orderKey, verdict, signingState, certificate, parties }: OrderView,
  { at, signer }: { at: Date; signer: string },
): Promise<Attachment[]> => {
  const { rows } = await db.query<{ reviews: ReviewRecord[] }>(
    `SELECT ${reviewRecordsSql} AS reviews FROM envelopes e WHERE envelope_id = $1`,
    [orderKey],
  );
  const reviews = (rows[0]?.reviews ?? []).map((review, index) =>
    json(`revisao-${index + 1}.json`, `Revisão ${index + 1}`, review),
  );
  const proofs = parties.map((party, index) => {
    // The file name of the order's main certificate has no numeric suffix, for compatibility with earlier
    // PDFs.
    const suffix = party.certificate === certificate ? '' : `-${index + 1}`;
    return {
      certificate: jws(
        `comprovante${suffix}.jws`,
        `Comprovante de quórum da parte ${index + 1}`,
        party.certificate ?? '',
      ),
      input: json(`entrada${suffix}.json`, `Dados decididos da parte ${index + 1}`, party.input),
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
