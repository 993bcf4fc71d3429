import { type DocumentSigner, type TableDocument, tablePages } from '../signed-pdf/signed-pdf.ts';

/** Lays out a document under the bank's name, without its empty tables, and signs it. */
export const signedPdf = async (
  { signer, bank, at }: { signer: DocumentSigner; bank: string; at: Date },
  document: TableDocument,
): Promise<Buffer> => {
  const sections = document.sections.filter(({ rows }) => rows.length > 0);
  return signer.sign(await tablePages({ ...document, sections }, { bank, at }), at);
};
