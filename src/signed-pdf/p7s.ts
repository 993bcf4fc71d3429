import { pdfLimits } from './contract.ts';
import { isP7s } from './file-type.ts';
import { bufferOf } from './pki/asn1.ts';
import { attributeValues, type Cms, claimedTimeOf, cmsIds, readSigners } from './pki/cms.ts';
import { derValuesOf } from './pki/trust-store.ts';
import { attempt, Refusal } from './refusal.ts';

/** Reads one envelope: its signers in signing order, and the content that they signed. @throws Refusal */
const openEnvelope = (file: Buffer): { content: Buffer; signers: Cms[] } => {
  const signers = attempt('The .p7s file', () => readSigners(derValuesOf(file)[0] ?? file));
  if (signers instanceof Refusal) throw signers;
  if (!signers[0]) throw new Refusal('unsigned', 'The file has certificates, but no signature.');

  const { content } = signers[0];
  if (!content)
    throw new Refusal(
      'detached',
      'The file is a detached .p7s: it has no document inside. Ask for a signed PDF, or a .p7s with the document attached.',
    );

  const signedAt = (cms: Cms): number => +(claimedTimeOf(cms) ?? 0);
  return { content, signers: signers.toSorted((left, right) => signedAt(left) - signedAt(right)) };
};

/**
 * Opens a `.p7s` file (CAdES) that has a PDF inside, or another such `.p7s` that was signed again. Its signers are in
 * signing order, each with the `content` that they signed.
 * @throws Refusal
 */
export const openP7s = (file: Buffer): { pdf: Buffer; signers: Cms[]; caveats: string[] } => {
  let signers: Cms[] = [];
  let pdf = file;
  do {
    const envelope = openEnvelope(pdf);
    signers = [...envelope.signers, ...signers];
    pdf = envelope.content;

    if (signers.length > pdfLimits.signatures)
      throw new Refusal('limit_exceeded', `The file has more than ${pdfLimits.signatures} signatures.`);
  } while (isP7s(pdf));

  if (pdf.toString('latin1', 0, 5) !== '%PDF-')
    throw new Refusal('not_pdf', 'The document inside the .p7s file is not a PDF.');

  const hasOthers =
    pdf.includes('/ByteRange') ||
    signers.some(({ signer }) => attributeValues(signer.unsignedAttrs, cmsIds.countersignature).length > 0);
  return {
    pdf,
    signers,
    caveats: hasOthers
      ? ['Countersignatures, and signatures in the PDF inside the .p7s, were not checked.']
      : [],
  };
};

/** Returns a PDF as it is, or the PDF inside a `.p7s`. @throws Refusal */
export const pdfOf = (bytes: Uint8Array): Buffer => {
  const file = bufferOf(bytes);
  return isP7s(file) ? openP7s(file).pdf : file;
};
