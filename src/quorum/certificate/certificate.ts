import { hash } from 'node:crypto';
import {
  type PublicJwks,
  type SigningKeys,
  signJws,
  verifyJws,
} from '../../platform/security/signing-keys.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { isCnpj } from '../../shared/cpf-cnpj.ts';
import type { QuorumInput, QuorumOutput } from '../contract.ts';

/** The `typ` header of the JWS, which distinguishes a certificate from an audit seal. */
export const certificateType = 'vnd.lastro.quorum-certificate+jws';

/** The hash of a partner service's response, which was stored before the quorum decision used it. */
export type EvidenceHash = { source: string; hash: string };

/** One of the decisions that an order with further acts rests on. */
type CertifiedAct = { party: string; power: string } & Pick<QuorumOutput, 'verdict' | 'inputHash'>;

/** What a certificate states. `docs/reference/certificates.md` explains each member. */
export type Certificate = {
  /** 2 if it has `acts`, so that a verifier that would ignore them refuses it. */
  certificateVersion: 1 | 2;
  /** Only for an order with further acts: all of its decisions, including this one. */
  acts?: CertifiedAct[];
  orderKey: string;
  /** Opaque id of the party to the order on whose behalf the signers act. */
  party: string;
  /** The instant for which the decision was made: the input's `at`. */
  decidedAt: string;
  stableUntil: string | null;
  inputHash: string;
  engineVersion: string;
  rules: { id: string; version: number }[];
  evidence: EvidenceHash[];
  output: QuorumOutput;
};

export type CertificateFacts = {
  orderKey: string;
  party: string;
  /** The exact input of the quorum decision, as canonical JSON. `output` is the resulting decision. */
  input: string;
  output: QuorumOutput;
  evidence: readonly EvidenceHash[];
  acts?: CertifiedAct[] | undefined;
};

/** Thrown if a certificate would contain a CPF or CNPJ. Nothing was signed. */
export class PersonalDataError extends Error {
  constructor(pointer: string, kind: 'CPF' | 'CNPJ') {
    // The suspected CPF or CNPJ is left out, since this error message goes to logs.
    super(
      `expected opaque ids in a quorum certificate, found a value that looks like a ${kind} at ${pointer}; nothing was signed`,
    );
    this.name = 'PersonalDataError';
  }
}

/**
 * Builds the unsigned certificate of a decision. Fields that the input or output already contain are taken
 * from them, so that a caller cannot certify one decision with the facts of another.
 * @throws Error if the output is not a decision of this input.
 */
export const certificateOf = ({
  orderKey,
  party,
  input,
  output,
  evidence,
  acts,
}: CertificateFacts): Certificate => {
  const inputHash = `sha256:${hash('sha256', input)}`;
  if (inputHash !== output.inputHash)
    throw new Error(
      `expected the decision of the input ${inputHash}, found the decision of ${output.inputHash}`,
    );
  const wrongHash = evidence.find(({ hash }) => !/^sha256:[0-9a-f]{64}$/.test(hash));
  if (wrongHash)
    throw new Error(`expected "sha256:" and 64 hexadecimal digits as evidence hash of ${wrongHash.source}`);
  const { at, rules } = JSON.parse(input) as QuorumInput;
  return {
    certificateVersion: acts ? 2 : 1,
    ...(acts && { acts }),
    orderKey,
    party,
    decidedAt: at,
    stableUntil: output.stableUntil,
    inputHash,
    engineVersion: output.engineVersion,
    rules: rules.map(({ id, version }) => ({ id, version })),
    evidence: evidence.map(({ source, hash }) => ({ source, hash })),
    output,
  };
};

/**
 * Signs the certificate of a quorum decision (comprovante de quórum): a compact JWS over its canonical JSON
 * (RFC 8785). The same facts and keys give the same JWS, so a job that runs twice produces the same
 * certificate.
 * @throws PersonalDataError if an id is a CPF or a CNPJ; Error if the output is not a decision of the input.
 */
export const signCertificate = async (
  { keys }: { keys: SigningKeys },
  facts: CertificateFacts,
): Promise<string> => {
  const certificate = certificateOf(facts);
  refusePersonalData(certificate);
  return signJws({ keys, type: certificateType }, canonicalJson(certificate));
};

export type VerifiedCertificate =
  | { valid: true; kid: string; certificate: Certificate }
  | {
      valid: false;
      code: 'malformed' | 'wrong_type' | 'unknown_key' | 'bad_signature' | 'unknown_format';
      message: string;
    };

/**
 * Checks who signed a certificate and that it is unaltered. Unlike `verify`, it does not repeat the decision.
 * An invalid certificate is returned as a result, not thrown.
 */
export const verifyCertificate = async (
  { jwks }: { jwks: PublicJwks },
  jws: string,
): Promise<VerifiedCertificate> => {
  const verified = await verifyJws({ jwks, type: certificateType }, jws.trim());
  if (!verified.valid) return verified;
  // The signature is valid, so an unreadable payload can only come from another version of this program.
  const certificate = readCertificate(verified.payload);
  return certificate === undefined
    ? {
        valid: false,
        code: 'unknown_format',
        message:
          'the signature is valid, but the content is not a version 1 or 2 certificate in canonical JSON; verify it with a newer release',
      }
    : { valid: true, kid: verified.kid, certificate };
};

const readCertificate = (payload: string): Certificate | undefined => {
  try {
    const value: unknown = JSON.parse(payload);
    if (typeof value !== 'object' || value === null) return undefined;
    const version = 'acts' in value ? 2 : 1;
    if (!('certificateVersion' in value) || value.certificateVersion !== version) return undefined;
    // Lastro signs only canonical JSON, so duplicate keys or any other encoding of the same content are
    // rejected.
    return canonicalJson(value) === payload ? (value as Certificate) : undefined;
  } catch {
    return undefined;
  }
};

// These patterns match a CPF or CNPJ as a whole word, with or without punctuation. Plain digits are rejected
// by length alone, regardless of check digits: no opaque id consists of exactly 11 or 14 digits. For the
// alphanumeric CNPJ (since 2026), the format alone would reject some legitimate ids, so the check digits must
// be valid too.
const bare = /(?<![0-9A-Za-z])(?:\d{11}|[0-9A-Za-z]{12}\d{2})(?![0-9A-Za-z])/g;
const cpfForms = /(?<![0-9A-Za-z])(?:\d{3}\.\d{3}\.\d{3}-?\d{2}|\d{9}-\d{2})(?![0-9A-Za-z])/;
const cnpjForms =
  /(?<![0-9A-Za-z])[0-9A-Za-z]{2}\.[0-9A-Za-z]{3}\.[0-9A-Za-z]{3}\/?[0-9A-Za-z]{4}-?\d{2}(?![0-9A-Za-z])/;

const documentIn = (text: string): 'CPF' | 'CNPJ' | undefined => {
  // Most strings are shorter than any CPF or CNPJ.
  if (text.length < 11) return undefined;
  if (cpfForms.test(text)) return 'CPF';
  if (cnpjForms.test(text)) return 'CNPJ';
  for (const [word] of text.matchAll(bare)) {
    if (word.length === 11) return 'CPF';
    if (/^\d+$/.test(word) || isCnpj(word.toUpperCase())) return 'CNPJ';
  }
  return undefined;
};

/**
 * Timestamp fields, which are not searched for a CPF or CNPJ because a long fraction of a second looks like
 * one.
 */
const notIds = new Set(['/decidedAt', '/stableUntil', '/output/stableUntil']);

const refusePersonalData = (value: unknown, pointer = ''): void => {
  if (typeof value === 'string') {
    const found = notIds.has(pointer) ? undefined : documentIn(value);
    if (found) throw new PersonalDataError(pointer, found);
  } else if (Array.isArray(value)) {
    value.forEach((item: unknown, index) => {
      refusePersonalData(item, `${pointer}/${index}`);
    });
  } else if (typeof value === 'object' && value !== null) {
    for (const [key, member] of Object.entries(value)) refusePersonalData(member, `${pointer}/${key}`);
  }
};
