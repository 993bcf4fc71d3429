import { type CliContext, withOpened, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/cli/errors.ts';
import { localUser } from '../../platform/cli/local-user.ts';
import type { Config } from '../../platform/config.ts';
import { Problem } from '../../platform/http/problem.ts';
import { writeOutputFile } from '../../platform/io/output-file.ts';
import { requireReconciled } from '../../platform/journal/command-check.ts';
import { loadSigningKeys, signingKeysFile } from '../../platform/security/signing-keys.ts';
import { openConfiguredStore } from '../../platform/store/configured-store.ts';
import { type DocumentSigner, openDocumentSigning } from '../../signed-pdf/signed-pdf.ts';
import { formatOf, parseOption } from '../commands/options.ts';
import { cnpj, day } from '../model/fields.ts';
import type { Reading } from '../view/schema.ts';
import { issueStatement } from './statement.ts';

/**
 * Opens the same signing certificate that the API uses. Hosts without a shared home directory get it from the
 * object store.
 */
const openSigner = (config: Config): Promise<DocumentSigner> => {
  const secret = config.PERSON_ID_KEY;
  return secret
    ? withOpened(openConfiguredStore(config), ({ store }) => openDocumentSigning(config, { store, secret }))
    : openDocumentSigning(config);
};

/** Runs `lastro mandates statement`. */
export const statementCommand = async (
  context: CliContext,
  given: string,
  { at, reading, out, json }: { at?: string; reading: Reading; out: string; json?: boolean },
): Promise<void> => {
  const asked = {
    cnpj: parseOption('<cnpj>', cnpj, given),
    day: at === undefined ? undefined : parseOption('--at', day, at),
    reading,
    format: formatOf(out, ['pdf', 'xlsx']),
  };
  await requireReconciled(context);
  const config = context.config();
  const deps = {
    db: await context.postgres(),
    clock: () => new Date(),
    bank: config.BANK_NAME,
    keys: await loadSigningKeys({ ...signingKeysFile(config), createIfAbsent: false }),
    documentSigner: () => openSigner(config),
  };
  const { file } = await issueStatement(deps, asked, { by: `local:${localUser()}`, isClient: false }).catch(
    (error: unknown) => {
      throw error instanceof Problem ? new ExpectedError(error.message, 1) : error;
    },
  );
  await writeOutputFile(out, file);
  await writeOutput(context, json, { file: out, bytes: file.length }, `Wrote ${out}`);
};
