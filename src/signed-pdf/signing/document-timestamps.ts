import type { Config } from '../../platform/config.ts';
import { connectionsOf } from '../../platform/connections/connections.ts';
import { Problem } from '../../platform/http/problem.ts';
import { messageOf } from '../../shared/errors.ts';
import type { ValidationData } from '../long-term.ts';
import type { SigningIdentity } from './pades.ts';

export type TimestampSettings = Partial<
  Pick<Config, 'LASTRO_CONNECTIONS' | 'SIGNATURE_TRUST' | 'SIGNATURE_REVOCATION'>
>;

export type Stamp = {
  readonly token: Buffer;
  /**
   * The certificates and CRLs for long-term validation that could not be found. If any is missing, the PDF
   * reaches only PAdES level B-T (timestamped) instead of B-LT.
   */
  readonly missing: ValidationData['missing'];
  /** Appends the validation data to the signed PDF. */
  readonly embed: (signed: Buffer) => Promise<Buffer>;
};

const unavailable = (reason: string, detail: string): Problem =>
  new Problem('unavailable', `Cannot issue the PDF: ${detail}`, { members: { reason } });

/**
 * Returns a function that timestamps the bank's signatures through the connection `signatures.timestamps`, or
 * undefined if that is not configured. The function throws the Problem `unavailable` if the timestamp
 * authority fails, a certificate is revoked, or required validation data is missing. Without `identity` (the
 * bank's key and certificate), only the authority's chain is examined.
 */
export const openDocumentTimestamps = async (
  config: TimestampSettings,
  identity: SigningIdentity | undefined,
): Promise<((signature: Buffer) => Promise<Stamp>) | undefined> => {
  const connection = connectionsOf(config).signatures.timestamps;
  if (!connection) return undefined;
  const { openValidationData, requestTimestamp, withValidationData } = await import('../long-term.ts');
  const collect = openValidationData(config);
  const own = identity ? [identity.certificate, ...identity.issuers].map(({ raw }) => raw) : [];
  return async (signature) => {
    const token = await requestTimestamp(connection, signature).catch((error: unknown) => {
      throw unavailable(
        'timestamp_unavailable',
        `the timestamp authority failed (${messageOf(error)}). Try again later, or remove signatures.timestamps from LASTRO_CONNECTIONS to issue PDFs without timestamps.`,
      );
    });
    const data = await collect(own, token);
    if (data.revoked.length > 0)
      throw unavailable(
        'document_certificate_invalid',
        `the certificate of ${data.revoked.join(' and ')} is revoked. Replace it.`,
      );
    if (data.missing.length > 0 && config.SIGNATURE_REVOCATION === 'required')
      throw unavailable('revocation_unavailable', `add ${data.missing.join(' and ')} to SIGNATURE_TRUST.`);
    return { token, missing: data.missing, embed: (signed) => withValidationData(signed, data) };
  };
};
