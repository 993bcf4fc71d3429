import { hash } from 'node:crypto';
import type { PublicJwks } from '../../platform/security/signing-keys.ts';
import { certificateHash, checkIssuedPdf } from '../../signed-pdf/signed-pdf.ts';
import { parseInput } from '../input/parse.ts';
import { type Certificate, verifyCertificate } from './certificate.ts';
import { type Manifest, manifestFile, verifyManifest } from './manifest.ts';
import { attachmentOf } from './pdf-attachments.ts';
import { checkEngine, type Verification, verify } from './verify.ts';

export type Refusal = { status: 'not_authentic'; code: string; message: string };

/**
 * The result for a PDF without a manifest, as release 0.2 issued them. Its pages cannot be checked: anyone
 * could have attached the same quorum certificate to other pages.
 */
type PagesNotChecked = {
  status: 'pages_not_checked';
  code: 'no_manifest';
  message: string;
  attached: { status: 'authentic'; kid: string; certificate: Certificate };
};

/** The result of checking all certificates of an order. Only `verified` means success. */
export type OrderVerification =
  | Refusal
  | PagesNotChecked
  | {
      status: Verification['status'];
      orderKey: string;
      parties: Verification[];
      /**
       * Only for a PDF: what its manifest states, who signed the PDF, and how many reviews its quorum
       * certificates cite by hash.
       */
      document?: Pick<Manifest, 'issuedAt' | 'verdict' | 'signingState'> & {
        signedBy: string;
        reviews: number;
      };
    };

export const refusal = (code: string, message: string): Refusal => ({
  status: 'not_authentic',
  code,
  message,
});

type Proof = { certificate: string; input: unknown };

const verifyProof = async (
  jwks: PublicJwks,
  { certificate: jws, input }: Proof,
  index: number,
): Promise<Verification | Refusal> => {
  const newer = await checkEngine(jwks, jws);
  if (newer) return newer;

  const parsed = parseInput(input);
  if (!parsed.ok) return refusal('bad_input', `the input of party ${index} is not a valid quorum input`);
  return verify({ jwks }, { jws, input: parsed.input });
};

/** Checks each quorum certificate by repeating the decision on its input. Every act that one of them lists needs its own. */
export const verifyParties = async (
  jwks: PublicJwks,
  orderKey: string,
  proofs: readonly Proof[],
): Promise<OrderVerification> => {
  const parties: Exclude<Verification, Refusal>[] = [];
  for (const [index, proof] of proofs.entries()) {
    const result = await verifyProof(jwks, proof, index);
    if (result.status === 'not_authentic') return result;
    if (result.certificate.orderKey !== orderKey)
      return refusal('wrong_order', `the certificate of party ${index} belongs to another order`);
    parties.push(result);
  }

  const proven = new Set(parties.map(({ certificate }) => certificate.inputHash));
  const acts = parties.flatMap(({ certificate }) => certificate.acts ?? []);
  const missing = acts.find(({ inputHash }) => !proven.has(inputHash));
  if (missing)
    return refusal(
      'missing_act',
      `the order has the act ${missing.power} of ${missing.party}, whose certificate is missing`,
    );

  return {
    status: parties.find(({ status }) => status !== 'verified')?.status ?? 'verified',
    orderKey,
    parties,
  };
};

const verifyWithoutManifest = async (jwks: PublicJwks, pdf: Buffer): Promise<OrderVerification> => {
  const message =
    'the PDF has no manifest, so its pages cannot be checked. Releases up to 0.2 issued none: download it again';
  const jws = attachmentOf(pdf, 'comprovante.jws');
  if (jws === undefined) return refusal('no_manifest', message);
  const signed = await verifyCertificate({ jwks }, jws);
  if (!signed.valid) return refusal(signed.code, signed.message);
  const { kid, certificate } = signed;
  return {
    status: 'pages_not_checked',
    code: 'no_manifest',
    message,
    attached: { status: 'authentic', kid, certificate },
  };
};

/**
 * Checks an order's PDF offline: that no byte has changed since it was issued with one of the keys in `jwks`,
 * that each party's attached input gives the certified decision, and that the attached reviews match the
 * hashes in the certificates.
 */
export const verifyDocument = async (jwks: PublicJwks, file: Buffer): Promise<OrderVerification> => {
  const signature = await checkIssuedPdf(file);
  if ('problem' in signature) return refusal('bad_signature', signature.problem);
  const pdf = signature.signed;
  const jws = attachmentOf(pdf, manifestFile);
  if (jws === undefined) return verifyWithoutManifest(jwks, pdf);
  const manifest = await verifyManifest(jwks, jws);
  if ('code' in manifest) return refusal(manifest.code, manifest.message);
  if (manifest.signer !== certificateHash(signature.signer))
    return refusal('wrong_signer', "the PDF's signing certificate does not match the one in its manifest");
  const attached = (name: string): string => attachmentOf(pdf, name) ?? '';
  const proofs = manifest.parties.map(({ certificate, input }) => ({
    certificate: attached(certificate),
    input: attached(input),
  }));
  const result = await verifyParties(jwks, manifest.orderKey, proofs);
  if (!('parties' in result)) return result;
  const evidence = result.parties.flatMap((party) =>
    'certificate' in party ? party.certificate.evidence : [],
  );
  const bound = new Set(evidence.filter(({ source }) => source === 'review').map((entry) => entry.hash));
  const reviews = new Set(manifest.reviews.map((name) => `sha256:${hash('sha256', attached(name))}`));
  if ([...bound].some((review) => !reviews.has(review)))
    return refusal('wrong_review', 'a review that the certificate binds is not attached, or differs');
  const { issuedAt, verdict, signingState } = manifest;
  const signedBy = /^CN=(.*)$/m.exec(signature.signer.subject)?.[1] ?? signature.signer.subject;
  return { ...result, document: { issuedAt, verdict, signingState, signedBy, reviews: bound.size } };
};
