import { X509Certificate } from 'node:crypto';
import { signedPartsOf } from './document/byte-range.ts';
import { encodingOf } from './pki/asn1.ts';
import { attributeValues, cmsIds, readCms, signerOf, verifyCms } from './pki/cms.ts';
import { verifyTimestamp } from './pki/timestamp.ts';
import { attempt, Refusal } from './refusal.ts';

const changed = { problem: 'the PDF was changed after it was signed' };

const hasOnlyValidationData = (pdf: Buffer, length: number): Promise<boolean> =>
  import('./document/history.ts').then(({ addsOnlyValidationData }) =>
    addsOnlyValidationData(pdf, length).catch(() => false),
  );

/**
 * Checks that one signature covers the whole of a PDF issued by Lastro, apart from the validation data that
 * follows a timestamped signature. The caller must check whether the certificate is trusted.
 * @returns the signer's certificate, and the signed part of the file
 */
export const checkIssuedPdf = async (
  pdf: Buffer,
): Promise<{ signer: X509Certificate; signed: Buffer } | { problem: string }> => {
  const at = pdf.indexOf('/ByteRange [0 ');
  const range = /^\/ByteRange \[(0) (\d+) (\d+) (\d+)\]/.exec(
    at < 0 ? '' : pdf.toString('latin1', at, at + 64),
  );
  if (!range) return { problem: 'the PDF has no signature' };
  const byteRange = range.slice(1).map(Number);
  const result = attempt('The signature', () => {
    const { content, signature } = signedPartsOf(pdf, byteRange);
    const cms = readCms(signature);
    const signer = signerOf(cms);
    verifyCms(cms, signer, content);
    const tokens = attributeValues(cms.signer.unsignedAttrs, cmsIds.timestampToken);
    for (const token of tokens) verifyTimestamp(readCms(encodingOf(token)), [cms.signature]);
    return { signer: new X509Certificate(signer.der), isTimestamped: tokens.length > 0 };
  });
  if (result instanceof Refusal)
    return result.code === 'unreadable' ? { problem: 'the signature of the PDF cannot be read' } : changed;
  const signed = pdf.subarray(0, (byteRange[2] ?? 0) + (byteRange[3] ?? 0));
  const isWhole =
    signed.length === pdf.length ||
    (result.isTimestamped && (await hasOnlyValidationData(pdf, signed.length)));
  return isWhole ? { signer: result.signer, signed } : changed;
};
