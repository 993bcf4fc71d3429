import { constants, createHash, type KeyObject, verify } from 'node:crypto';
import { type AlgorithmIdentifier, RSASSAPSSParams } from 'pkijs';
import type { Doubt } from '../contract.ts';
import { Refusal } from '../refusal.ts';

const digests: Readonly<Record<string, string>> = {
  '1.2.840.113549.2.5': 'md5',
  '1.3.14.3.2.26': 'sha1',
  '2.16.840.1.101.3.4.2.1': 'sha256',
  '2.16.840.1.101.3.4.2.2': 'sha384',
  '2.16.840.1.101.3.4.2.3': 'sha512',
  '2.16.840.1.101.3.4.2.8': 'sha3-256',
  '2.16.840.1.101.3.4.2.9': 'sha3-384',
  '2.16.840.1.101.3.4.2.10': 'sha3-512',
  // SHAKE256 is used with Ed448, with an output of 512 bits (RFC 8419).
  '2.16.840.1.101.3.4.2.12': 'shake256',
  '2.16.840.1.101.3.4.2.18': 'shake256',
};

/**
 * The key type and digest of each signature algorithm. If no digest is listed, the CMS structure names it in
 * a separate field.
 */
const schemes: Readonly<Record<string, readonly [key: string, digest?: string]>> = {
  '1.2.840.113549.1.1.1': ['rsa'],
  '1.2.840.113549.1.1.4': ['rsa', 'md5'],
  '1.2.840.113549.1.1.5': ['rsa', 'sha1'],
  '1.2.840.113549.1.1.11': ['rsa', 'sha256'],
  '1.2.840.113549.1.1.12': ['rsa', 'sha384'],
  '1.2.840.113549.1.1.13': ['rsa', 'sha512'],
  '1.2.840.10045.2.1': ['ec'],
  '1.2.840.10045.4.1': ['ec', 'sha1'],
  '1.2.840.10045.4.3.2': ['ec', 'sha256'],
  '1.2.840.10045.4.3.3': ['ec', 'sha384'],
  '1.2.840.10045.4.3.4': ['ec', 'sha512'],
  '1.3.101.112': ['ed25519'],
  '1.3.101.113': ['ed448'],
};

const rsaPss = '1.2.840.113549.1.1.10';
const strongCurve = /^(prime256v1|secp384r1|secp521r1|brainpoolP(256|384|512)r1)$/;

const unsupported = ({ algorithmId }: AlgorithmIdentifier): Refusal =>
  new Refusal('unsupported', `The algorithm ${algorithmId.slice(0, 64)} is not supported.`);

/** Node's name of a digest algorithm. @throws Refusal */
export const digestName = (algorithm: AlgorithmIdentifier): string => {
  const name = digests[algorithm.algorithmId];
  if (!name) throw unsupported(algorithm);
  return name;
};

export const digestOf = (name: string, parts: readonly Uint8Array[]): Buffer => {
  const hash = createHash(name, name === 'shake256' ? { outputLength: 64 } : {});
  for (const part of parts) hash.update(part);
  return hash.digest();
};

export const weaknessOfDigest = (name: string | undefined): string | undefined =>
  name === 'sha1' || name === 'md5' ? name.toUpperCase().replace('SHA', 'SHA-') : undefined;

const weaknessOfKey = ({ asymmetricKeyDetails: details }: KeyObject): string | undefined => {
  if (details?.modulusLength !== undefined && details.modulusLength < 2_048)
    return `an RSA key of ${details.modulusLength} bits`;
  return details?.namedCurve && !strongCurve.test(details.namedCurve)
    ? `the curve ${details.namedCurve}`
    : undefined;
};

/** Returns the doubt that a weakness raises. @throws Refusal for any weakness other than SHA-1 */
export const doubtsOfWeakness = (subject: string, weakness: string | undefined): Doubt[] => {
  if (weakness === undefined) return [];

  const reason = `${subject} uses ${weakness}, which is no longer safe.`;
  if (weakness !== 'SHA-1') throw new Refusal('weak_algorithm', `${reason} Ask for a new signature.`);
  return [{ code: 'weak_algorithm', reason }];
};

export type Signed = {
  readonly data: Uint8Array;
  readonly algorithm: AlgorithmIdentifier;
  readonly signature: Uint8Array;
};

/**
 * Verifies a signature, and reports whether it uses a weak hash algorithm or key, and which.
 * @throws Refusal if the algorithm is not supported
 */
export const verifySigned = (
  { data, algorithm, signature }: Signed,
  key: KeyObject,
  cmsDigest?: string,
): { verified: boolean; weakness: string | undefined } => {
  const pss =
    algorithm.algorithmId === rsaPss ? new RSASSAPSSParams({ schema: algorithm.algorithmParams }) : undefined;
  const scheme = pss ? ['rsa', digestName(pss.hashAlgorithm)] : schemes[algorithm.algorithmId];
  if (!scheme) throw unsupported(algorithm);
  const [keyType, digest = cmsDigest] = scheme;
  const isEdwards = keyType?.startsWith('ed');
  if (!isEdwards && !digest) throw unsupported(algorithm);
  const padding = pss && { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: pss.saltLength };
  const fitsKey = key.asymmetricKeyType === keyType || (!!pss && key.asymmetricKeyType === 'rsa-pss');
  const weaknesses = [weaknessOfDigest(digest), weaknessOfDigest(cmsDigest), weaknessOfKey(key)].filter(
    Boolean,
  );

  return {
    verified: fitsKey && verify(isEdwards ? null : digest, data, { key, ...padding }, signature),
    // A reviewer can accept SHA-1, so it must not hide a worse weakness.
    weakness: weaknesses.find((one) => one !== 'SHA-1') ?? weaknesses[0],
  };
};
