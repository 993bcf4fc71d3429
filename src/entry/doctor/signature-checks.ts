import type { Config } from '../../platform/config.ts';
import { connectionsOf } from '../../platform/connections/connections.ts';
import { messageOf } from '../../shared/errors.ts';
import { type Checks, type Finding, fail, ok, warn } from './finding.ts';

const docs = 'See docs/signature-check.md.';

const checkTrustStore = async (config: Config, path: string, now: Date): Promise<Finding> => {
  const [{ readTrustStore }, { summaryOf }] = await Promise.all([
    import('../../platform/signed-pdf/pki/trust-store.ts'),
    import('../../platform/signed-pdf/pki/trust-summary.ts'),
  ]);
  const store = await readTrustStore(path);
  const { roots, authorities, unchained, withoutCrl } = summaryOf(store, now);
  if (roots === 0)
    return fail(
      'no current self-signed certificate, so no new signature is valid',
      `Add the roots to SIGNATURE_TRUST. ${docs}`,
    );
  const fetches = connectionsOf(config).signatures.revocation !== undefined;
  const lacksCrls = withoutCrl > 0 && !fetches;
  const [skipped] = store.skipped;
  const problems = [
    ...(skipped ? [`${store.skipped.length} skipped, such as ${skipped.name} (${skipped.reason})`] : []),
    ...(unchained > 0 ? [`${unchained} without a chain to a root`] : []),
    ...(lacksCrls ? [`${withoutCrl} without a current CRL`] : []),
  ];
  const found = [
    `${roots} root(s), ${authorities} other CA(s), ${store.crls.length} CRL(s)`,
    ...problems,
  ].join('; ');
  if (problems.length === 0) return ok(found);
  const nothingPasses =
    lacksCrls && withoutCrl >= roots + authorities && config.SIGNATURE_REVOCATION === 'required';
  return (nothingPasses ? fail : warn)(
    found,
    `${lacksCrls ? 'Add current CRLs to SIGNATURE_TRUST, or let Lastro fetch them.' : 'Signatures under these entries are indeterminate.'} ${docs}`,
  );
};

/** Asks for one timestamp, which a commercial authority may charge for. */
const checkTimestamps = async (config: Config): Promise<Finding> => {
  const connection = connectionsOf(config).signatures.timestamps;
  if (!connection) return ok('not configured');
  const { requestTimestamp } = await import('../../platform/signed-pdf/long-term.ts');
  return requestTimestamp(connection, Buffer.from('lastro doctor')).then(
    () => ok(`${connection.url} issues timestamps`),
    (error: unknown) => fail(messageOf(error), `No PDF is issued until the authority works. ${docs}`),
  );
};

const hasTimestamps = (config: Config): boolean => {
  try {
    return connectionsOf(config).signatures.timestamps !== undefined;
  } catch {
    // The check of the connections reports an invalid file.
    return false;
  }
};

/** Checks of the trust store and the timestamp authority, if they are configured. */
export const signatureChecks = (config: Config, now = new Date()): Checks => {
  const { SIGNATURE_TRUST: path } = config;
  return {
    ...(path !== undefined && { 'signature trust': () => checkTrustStore(config, path, now) }),
    ...(hasTimestamps(config) && { timestamps: () => checkTimestamps(config) }),
  };
};
