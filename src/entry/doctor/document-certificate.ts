import type { Config } from '../../platform/config.ts';
import { openDocumentSigning } from '../../signed-pdf/signed-pdf.ts';
import { type Finding, fail, ok, warn } from './finding.ts';

/** The same threshold as the alert `DocumentCertificateExpires`. */
const warnMs = 30 * 86_400_000;

/** Opens DOCUMENT_CERTIFICATE and checks when it expires. @throws ExpectedError if it does not open */
export const checkDocumentCertificate = async (config: Config, now = new Date()): Promise<Finding> => {
  const { expiresAt } = await openDocumentSigning(config);
  const day = expiresAt.toISOString().slice(0, 10);
  const advice = 'Replace DOCUMENT_CERTIFICATE and restart the API.';
  if (expiresAt <= now) return fail(`expired on ${day}: no PDF is issued`, advice);
  return expiresAt.getTime() - now.getTime() < warnMs
    ? warn(`expires on ${day}`, advice)
    : ok(`valid until ${day}`);
};
