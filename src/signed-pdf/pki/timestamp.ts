import { TSTInfo } from 'pkijs';
import type { Doubt } from '../contract.ts';
import { Refusal } from '../refusal.ts';
import { digestName, digestOf, weaknessOfDigest } from './algorithms.ts';
import { parseAsn1 } from './asn1.ts';
import { allowsUsage, type Certificate, keyUsages, purposesOf } from './certificate.ts';
import { type Validation, validateCertificate } from './chain.ts';
import { type Cms, cmsIds, signerOf, verifyCms } from './cms.ts';
import { clockSkewMs } from './crl.ts';

const timeStamping = '1.3.6.1.5.5.7.3.8';

export type Timestamp = {
  readonly info: TSTInfo;
  readonly authority: Certificate;
  readonly weakness: string | undefined;
};

/** Verifies that an RFC 3161 token is intact and was issued for this content. @throws Refusal */
export const verifyTimestamp = (
  token: Cms,
  content: readonly Uint8Array[],
  certificates: readonly Certificate[] = [],
): Timestamp => {
  if (token.contentType !== cmsIds.timestampInfo || !token.content)
    throw new Refusal('bad_timestamp', 'It is not an RFC 3161 token.');
  const authority = signerOf(token, certificates);
  const { weakness } = verifyCms(token, authority, [token.content]);
  const info = new TSTInfo({ schema: parseAsn1(token.content) });
  const { hashAlgorithm, hashedMessage } = info.messageImprint;
  const digest = digestName(hashAlgorithm);
  if (!digestOf(digest, content).equals(hashedMessage.valueBlock.valueHexView))
    throw new Refusal('bad_timestamp', 'It was issued for other content.');
  return { info, authority, weakness: weakness ?? weaknessOfDigest(digest) };
};

/**
 * Checks the requirements of a timestamp that do not depend on the trust store: algorithm, key usage and
 * time.
 * @throws Refusal
 */
export const checkTimestamp = ({ info: { genTime }, authority, weakness }: Timestamp, now: Date): void => {
  if (weakness) throw new Refusal('weak_algorithm', `It uses ${weakness}.`);
  if (!purposesOf(authority)?.includes(timeStamping) || !allowsUsage(authority, keyUsages.signing))
    throw new Refusal('wrong_key_usage', 'Its certificate is not that of a timestamp authority.');
  if (!(genTime >= authority.notBefore && genTime <= authority.notAfter && +genTime <= +now + clockSkewMs))
    throw new Refusal(
      'bad_timestamp',
      'Its time is in the future, or outside the validity of its certificate.',
    );
};

/**
 * Validates the certificate of the authority that issued a timestamp. A timestamp cannot vouch for itself, so
 * that certificate must be valid now, or at the time that a later document timestamp proves (`proven`).
 * @returns the doubts about revocations that could not be checked, which a signature that relies on it inherits
 * @throws Refusal
 */
export const trustTimestamp = (
  timestamp: Timestamp,
  proven: Date | undefined,
  validation: Validation,
): Doubt[] => {
  checkTimestamp(timestamp, validation.now);

  const { doubts } = validateCertificate(timestamp.authority, { proven }, validation);
  const fault = doubts.find(({ code }) => code !== 'revocation_unknown');
  if (fault) throw new Refusal(fault.code, fault.reason);
  return doubts;
};
