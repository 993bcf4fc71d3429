import { Readable } from 'node:stream';
import { type CliContext, writeOutput } from '../platform/cli/context.ts';
import { writeOut } from '../reports/reports.ts';
import {
  type DocumentSigner,
  openCommandSigner,
  type TableDocument,
  tablePages,
} from '../signed-pdf/signed-pdf.ts';

/** Lays out a document under the bank's name, without its empty tables, and signs it. */
export const signedPdf = async (
  { signer, bank, at }: { signer: DocumentSigner; bank: string; at: Date },
  document: TableDocument,
): Promise<Buffer> => {
  const sections = document.sections.filter(({ rows }) => rows.length > 0);
  return signer.sign(await tablePages({ ...document, sections }, { bank, at }), at);
};

export const isPdfPath = (path: string): boolean => /\.pdf$/i.test(path);

export type OutOptions = { out?: string; force?: boolean; json?: boolean };

/** Writes a command's `--out` file: the signed `document` if its name ends in `.pdf`, and otherwise `text`. */
export const writeDocument = async (
  context: CliContext,
  { out, force = false, json }: OutOptions & { out: string },
  { text, document }: { text: string; document: () => TableDocument },
): Promise<void> => {
  const config = context.config();
  const content = isPdfPath(out)
    ? await signedPdf(
        { signer: await openCommandSigner(config), bank: config.BANK_NAME, at: new Date() },
        document(),
      )
    : Buffer.from(text);

  const { bytes } = await writeOut(out, Readable.from([content]), { force });
  context.stderr.write(`${out}: ${bytes} bytes\n`);
  if (json) await writeOutput(context, json, { file: out, bytes }, '');
};
