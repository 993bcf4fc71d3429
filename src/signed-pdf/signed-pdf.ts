/** The entry point for signing and verifying PDFs: Lastro's other modules import only this file. */

export { forRequests, openPdfChecker, type PdfChecker } from './check-pdf.ts';
export { type CheckCode, type CheckedSignature, type PdfCheck, pdfLimits, statusOfCode } from './contract.ts';
export { checkIssuedPdf } from './issued-pdf.ts';
export { overall } from './overall.ts';
export { outcome } from './refusal.ts';
export { watchDocumentSigner } from './signing/document-signer.ts';
export {
  type DocumentSigner,
  openDocumentSigning,
  signaturePlaceholder,
} from './signing/document-signing.ts';
export { certificateHash } from './signing/pades.ts';
