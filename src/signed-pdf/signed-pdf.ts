/**
 * Signing and verification of PDFs. Other modules import only this file. Most processes never open a PDF, so
 * the functions that need the PDF and PKI libraries load them on their first call.
 */

export { compareText, extractPdf, forRequests, openPdfChecker, type PdfChecker } from './check-pdf.ts';
export {
  type CheckCode,
  type CheckedSignature,
  doubtCodes,
  isRevocationUnknown,
  type PdfCheck,
  pdfLimits,
  revocationCaveat,
  statusOfCode,
} from './contract.ts';
export { isP7s } from './file-type.ts';
export { hierarchyOf } from './hierarchy.ts';
export { overall } from './overall.ts';
export { outcome } from './refusal.ts';
export { certificateHash } from './signing/certificate-hash.ts';
export type { DocumentSigner } from './signing/document-signing.ts';
export { openDocumentTimestamps } from './signing/document-timestamps.ts';
export { signaturePlaceholder } from './signing/placeholder.ts';
export type { Section, TableDocument } from './signing/table-pages.ts';

const lazy =
  <Args extends unknown[], Result>(load: () => Promise<(...args: Args) => Result>) =>
  async (...args: Args): Promise<Awaited<Result>> =>
    await (await load())(...args);

/** Opens the signer of the bank's PDFs. */
export const openDocumentSigning = lazy(
  async () => (await import('./signing/document-signing.ts')).openDocumentSigning,
);

/** Opens the signer for a command. */
export const openCommandSigner = lazy(
  async () => (await import('./signing/document-signer.ts')).openCommandSigner,
);

/** Lays out facts and tables as a PDF that is ready to be signed. The font shaping code is large. */
export const tablePages = lazy(async () => (await import('./signing/table-pages.ts')).tablePages);

/** Opens the signer for a server, with a metric for its certificate's expiry. */
export const watchDocumentSigner = lazy(
  async () => (await import('./signing/document-signer.ts')).watchDocumentSigner,
);

/** Reads a key and its certificates from a PKCS#12 file. */
export const readIdentity = lazy(async () => (await import('./signing/document-signing.ts')).readIdentity);

/** Checks that a PDF issued by Lastro is unchanged, and returns its signer's certificate. */
export const checkIssuedPdf = lazy(async () => (await import('./issued-pdf.ts')).checkIssuedPdf);

/** Reads the certificates and CRLs of a file or folder. */
export const readTrustStore = lazy(async () => (await import('./pki/trust-store.ts')).readTrustStore);

/** Counts a trust store's authorities, and those that lack a chain. */
export const trustSummaryOf = lazy(async () => (await import('./pki/trust-summary.ts')).summaryOf);
