import type { Config } from '../../platform/config.ts';
import { connectionsOf } from '../../platform/connections/connections.ts';
import { messageOf } from '../../shared/errors.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import {
  openDocumentTimestamps,
  readIdentity,
  readTrustStore,
  trustSummaryOf,
} from '../../signed-pdf/signed-pdf.ts';
import { type Checks, type Finding, fail, ok, warn } from './finding.ts';

const docs = 'See docs/desk/signatures.md.';

/**
 * Returns the `signatures` section of the connections file, or an empty object if the file is invalid. A
 * separate check reports that error.
 */
const connectionsFor = (config: Config): Partial<ReturnType<typeof connectionsOf>['signatures']> => {
  try {
    return connectionsOf(config).signatures;
  } catch {
    return {};
  }
};

/** Reads SIGNATURE_TRUST, without opening a connection. @throws ExpectedError if it has no certificate */
export const checkTrustStore = async (path: string, now = new Date()): Promise<Finding> => {
  const store = await readTrustStore(path);
  const { roots, authorities, unchained } = await trustSummaryOf(store, now);
  if (roots === 0)
    return fail(
      'no current self-signed CA certificate, so no new signature is valid',
      `Add the roots to SIGNATURE_TRUST. ${docs}`,
    );
  const [skipped] = store.skipped;
  const problems = [
    ...(skipped ? [`${store.skipped.length} skipped, such as ${skipped.name} (${skipped.reason})`] : []),
    ...(unchained > 0 ? [`${unchained} without a chain to a root`] : []),
  ];
  const found = [
    `${plainCount(roots, 'root')}, ${plainCount(authorities, 'other CA')}, ${plainCount(store.crls.length, 'CRL')}`,
    ...problems,
  ].join('; ');
  return problems.length === 0
    ? ok(found)
    : warn(found, `Signatures under these entries are indeterminate. ${docs}`);
};

/**
 * Requests a timestamp in the same way as for a PDF. A commercial timestamp authority may charge for that
 * request.
 */
const checkTimestamps = async (config: Config): Promise<Finding> => {
  const { DOCUMENT_CERTIFICATE: given, DOCUMENT_CERTIFICATE_PASSWORD: password = '' } = config;
  // Without DOCUMENT_CERTIFICATE, Lastro generates a self-signed certificate, which needs no chain or
  // revocation data.
  const identity = given === undefined ? undefined : await readIdentity(given, password);
  const stamp = await openDocumentTimestamps(config, identity);
  if (!stamp) return ok('not configured');
  const found = `${connectionsFor(config).timestamps?.url} issues timestamps`;
  return stamp(Buffer.from('lastro doctor')).then(
    ({ missing }) =>
      missing.length === 0
        ? ok(found)
        : warn(`${found}, but PDFs lack ${missing.join(' and ')}`, `Add that to SIGNATURE_TRUST. ${docs}`),
    (error: unknown) => fail(messageOf(error), 'See docs/reference/certificates.md#timestamps.'),
  );
};

/** Checks of the trust store and the timestamp authority, if they are configured. */
export const signatureChecks = (config: Config, now = new Date()): Checks => {
  const { SIGNATURE_TRUST: path } = config;
  return {
    ...(path !== undefined && { 'signature trust': () => checkTrustStore(path, now) }),
    ...(connectionsFor(config).timestamps && { timestamps: () => checkTimestamps(config) }),
  };
};
