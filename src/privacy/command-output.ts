import { Readable } from 'node:stream';
import { type CliContext, writeOutput } from '../platform/cli/context.ts';
import { ExpectedError } from '../platform/errors.ts';
import { installationKeys } from '../platform/security/installation-secrets.ts';
import type { SigningKeys } from '../platform/security/signing-keys.ts';
import { writeOut } from '../reports/reports.ts';
import { defineNotice } from '../shared/notice.ts';
import { openCommandSigner } from '../signed-pdf/signed-pdf.ts';
import { type PrivacyDocument, signedPdf } from './documents.ts';

export type OutOptions = { out?: string; force?: boolean; json?: boolean };

/** The text of a report that is JSON with or without `--json`. */
export const jsonReport = (report: object): string => `${JSON.stringify(report, null, 2)}\n`;

const isPdfPath = (path: string): boolean => /\.pdf$/i.test(path);

const pdfUnverifiableNotice = defineNotice({
  code: 'privacy.pdf_unverifiable',
  harmlessBecause: "The document's content is the same, and a verification fails instead of passing wrongly.",
  message: ({ cause }: { cause: string }) => `\`lastro quorum verify\` will not verify this PDF: ${cause}`,
});

/**
 * Returns the keys that sign a PDF's manifest. If they are unavailable, warns, and the PDF is issued
 * without a manifest.
 */
const manifestKeys = async (context: CliContext): Promise<SigningKeys | undefined> => {
  try {
    return await installationKeys(context.config(), await context.postgres());
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;

    context.stderr.write(`warning: ${pdfUnverifiableNotice({ cause: error.message }).message}\n`);
    return undefined;
  }
};

/** Writes a command's `--out` file: the signed `document` if its name ends in `.pdf`, and otherwise `text`. */
export const writeDocument = async (
  context: CliContext,
  { out, force = false, json }: OutOptions & { out: string },
  { text, document }: { text: string; document: () => PrivacyDocument },
): Promise<void> => {
  const config = context.config();
  const content = isPdfPath(out)
    ? await signedPdf(
        {
          signer: await openCommandSigner(config),
          keys: await manifestKeys(context),
          bank: config.BANK_NAME,
          logo: config.BANK_LOGO,
          at: new Date(),
        },
        document(),
      )
    : Buffer.from(text);

  const { bytes } = await writeOut(out, Readable.from([content]), { force });
  context.stderr.write(`${out}: ${bytes} bytes\n`);
  if (json) await writeOutput(context, json, { file: out, bytes }, '');
};
