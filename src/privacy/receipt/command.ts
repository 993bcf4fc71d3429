import { type CliContext, write } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { openJournal } from '../../platform/journal/journal.ts';
import { withReportDeps } from '../../reports/reports.ts';
import { isCpf } from '../../shared/wording/check-digits.ts';
import { plainDocument } from '../../shared/written/document.ts';
import { jsonReport, type OutOptions, writeDocument } from '../command-output.ts';
import { receiptDocument } from './document.ts';
import { findReceipt } from './receipts.ts';

/** Implements `lastro report erasure`. */
export const receiptCommand = async (
  context: CliContext,
  reference: string,
  { cpf: typed, out = '-', ...options }: OutOptions & { cpf?: string },
): Promise<void> => {
  const cpf = typed === undefined ? undefined : plainDocument(typed);
  if (cpf !== undefined && !isCpf(cpf))
    throw new ExpectedError('--cpf: expected eleven digits with valid check digits');

  await withReportDeps(context, { addsJobs: false }, async ({ config, db, store }) => {
    const receipt = await findReceipt(openJournal(config, db, store), reference, cpf);

    const text = jsonReport(receipt);
    if (out === '-') return write(context.stdout, text);
    await writeDocument(
      context,
      { ...options, out },
      { text, document: () => receiptDocument(receipt, cpf, config) },
    );
  });
};
