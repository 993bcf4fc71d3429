import type { PublicJwks } from '../../platform/security/signing-keys.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import type { QuorumInput } from '../contract.ts';
import { decide } from '../engine/engine.ts';
import { type Difference, differencesOf } from '../replay/difference.ts';
import {
  type Certificate,
  certificateOf,
  type VerifiedCertificate,
  verifyCertificate,
} from './certificate.ts';

/** The result of verifying a certificate. Only `verified` means success. */
export type Verification =
  | { status: 'verified'; kid: string; certificate: Certificate }
  | { status: 'different'; kid: string; certificate: Certificate; differences: Difference[] }
  | { status: 'unknown_engine'; kid: string; certificate: Certificate; message: string }
  | {
      status: 'not_authentic';
      code: Extract<VerifiedCertificate, { valid: false }>['code'];
      message: string;
    };

/**
 * Every engine that has signed a certificate, keyed by the version that it writes into its decisions. If the
 * engine's results ever change, the old code must be kept under another name and stay in this list, because a
 * certificate is always verified by the engine that issued it.
 */
const engines = new Map([
  ['1', decide],
  ['2', decide],
  ['3', decide],
]);

const unknownEngine = (kid: string, certificate: Certificate): Verification => {
  const supported = [...engines.keys()].map((version) => `"${version}"`).join(', ');
  const message = `the signature is valid, but the decision was made by engine version "${certificate.engineVersion}" and this release supports ${supported}; verify it with a newer release`;
  return { status: 'unknown_engine', kid, certificate, message };
};

/**
 * Returns `unknown_engine` for an authentic certificate of a newer engine, and undefined for any other. Call it before
 * parsing the input, which only that engine can read.
 */
export const checkEngine = async (jwks: PublicJwks, jws: string): Promise<Verification | undefined> => {
  const verified = await verifyCertificate({ jwks }, jws);
  const isNewer = verified.valid && !engines.has(verified.certificate.engineVersion);
  return isNewer ? unknownEngine(verified.kid, verified.certificate) : undefined;
};

/**
 * Verifies a certificate against its input: checks the signature, then repeats the decision with the engine
 * that the certificate names. Works offline, and is pure apart from the cryptography.
 *
 * The order key, the party and the evidence hashes are not in the input, so only the signature protects them.
 */
export const verify = async (
  { jwks }: { jwks: PublicJwks },
  { jws, input }: { jws: string; input: QuorumInput },
): Promise<Verification> => {
  const verified = await verifyCertificate({ jwks }, jws);
  if (!verified.valid) return { status: 'not_authentic', code: verified.code, message: verified.message };
  const { kid, certificate } = verified;
  const decideAgain = engines.get(certificate.engineVersion);
  if (!decideAgain) return unknownEngine(kid, certificate);

  const { orderKey, party, evidence, acts } = certificate;
  const output = decideAgain(input);
  const decided = certificateOf({ orderKey, party, evidence, acts, input: canonicalJson(input), output });
  const differences = differencesOf(certificate, decided);
  return differences.length === 0
    ? { status: 'verified', kid, certificate }
    : { status: 'different', kid, certificate, differences };
};
