import { Readable } from 'node:stream';
import { type CliContext, writeOutput } from '../platform/cli/context.ts';
import { writeOut } from '../reports/reports.ts';
import { openCommandSigner, type TableDocument } from '../signed-pdf/signed-pdf.ts';
import { signedPdf } from './documents.ts';

export type OutOptions = { out?: string; force?: boolean; json?: boolean };

/** The text of a report that is JSON with or without `--json`. */
export const jsonReport = (report: object): string => `${JSON.stringify(report, null, 2)}\n`;

const isPdfPath = (path: string): boolean => /\.pdf$/i.test(path);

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
