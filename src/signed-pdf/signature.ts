import type { CheckedSignature, Holder } from './contract.ts';
import { signedPartsOf } from './document/byte-range.ts';
import type { SignatureField } from './document/fields.ts';
import type { Update } from './document/history.ts';
import { digestOf } from './pki/algorithms.ts';
import { encodingOf } from './pki/asn1.ts';
import {
  allowsUsage,
  type Certificate,
  commonName,
  keyUsages,
  pathLengthOf,
  purposesOf,
} from './pki/certificate.ts';
import { Revoked, type Validation, validateCertificate } from './pki/chain.ts';
import { attributeValues, type Cms, claimedTimeOf, cmsIds, readCms, signerOf, verifyCms } from './pki/cms.ts';
import { clockSkewMs } from './pki/crl.ts';
import { holderOf } from './pki/holder.ts';
import { trustTimestamp, verifyTimestamp } from './pki/timestamp.ts';
import { attempt, outcome, Refusal } from './refusal.ts';

/**
 * A parsed signature or document timestamp: its byte range is well-formed and its CMS structure is readable.
 */
export type Opened = {
  readonly content: readonly Buffer[];
  readonly cms: Cms;
  readonly tokens: readonly Cms[];
};

const maxTokens = 8;
const detachedFormats = ['adbe.pkcs7.detached', 'ETSI.CAdES.detached', 'PBAD.PAdES'];

/**
 * The extended key usages that permit signing: any purpose, client authentication and e-mail (which
 * ICP-Brasil's certificates have), and document signing.
 */
const signingPurposes = [
  '2.5.29.37.0',
  '1.3.6.1.5.5.7.3.2',
  '1.3.6.1.5.5.7.3.4',
  '1.3.6.1.5.5.7.3.36',
  '1.3.6.1.4.1.311.10.3.12',
  '1.2.840.113583.1.1.5',
];

const validReasons: Readonly<Record<Holder['holder'], string>> = {
  person: 'The signature is intact, and its certificate is trusted.',
  company:
    "The signature is intact and trusted, but a company's certificate does not show who used it: it counts for no person.",
  seal: "The seal is intact and trusted, but it cannot express anyone's will: it counts for no person.",
  unknown:
    'The signature is intact and trusted, but its certificate has no single CPF: it counts for no person.',
};

/** @throws Refusal */
export const openSignature = (file: Buffer, field: SignatureField): Opened => {
  const { content, signature } = signedPartsOf(file, field.byteRange);
  if (!signature.equals(field.contents))
    throw new Refusal(
      'bad_byte_range',
      'The bytes that the signature leaves out are not the signature itself.',
    );
  const cms = readCms(signature);
  const tokens = attributeValues(cms.signer.unsignedAttrs, cmsIds.timestampToken);
  if (tokens.length > maxTokens)
    throw new Refusal('limit_exceeded', `The signature has more than ${maxTokens} timestamps.`);
  return { content, cms, tokens: tokens.map((token) => readCms(encodingOf(token))) };
};

const checkIntegrity = (
  { subFilter = '' }: SignatureField,
  { cms, content }: Opened,
  signer: Certificate,
): void => {
  const weak = (what: string) =>
    new Refusal(
      'weak_algorithm',
      `The signature uses ${what}, which can be forged. Ask for a new signature.`,
    );
  if (subFilter === 'adbe.pkcs7.sha1') throw weak('SHA-1');
  if (!detachedFormats.includes(subFilter) || cms.content || cms.contentType !== cmsIds.data)
    throw new Refusal(
      'unsupported',
      `The signature is not in one of the formats ${detachedFormats.join(', ')}.`,
    );
  const { weakness } = verifyCms(cms, signer, content);
  if (weakness) throw weak(weakness);
};

const checkUsage = (signer: Certificate): void => {
  // gov.br's certificates have digitalSignature without nonRepudiation, so either is enough.
  const maySign =
    allowsUsage(signer, keyUsages.signing) &&
    pathLengthOf(signer) === undefined &&
    (purposesOf(signer)?.some((purpose) => signingPurposes.includes(purpose)) ?? true);
  if (!maySign) throw new Refusal('wrong_key_usage', 'The certificate was not issued for signing documents.');
};

const checkUpdates = (field: SignatureField, updates: readonly Update[]): string[] => {
  const later = updates.filter(({ end }) => end > field.end);
  const refusal = later.find((update) => update.refusal)?.refusal;
  if (refusal) throw refusal;
  const fields = later.flatMap((update) => update.fields);
  if (fields.some(({ name, isTimestamp }) => !isTimestamp && field.forbids(name)))
    throw new Refusal(
      'change_forbidden',
      'The signer locked the document or a field, and a later signature breaks the lock.',
    );
  return fields.some(({ isVisible }) => isVisible)
    ? ['A later signature is visible. It lies in free space, but what it shows was not examined.']
    : [];
};

/**
 * The time by which a signature is proven to have existed, according to a timestamp, with any warnings from
 * validating that timestamp.
 */
export type Proof = { readonly at: Date; readonly caveats: readonly string[] };

export const earliest = (proofs: readonly (Proof | undefined)[]): Proof | undefined =>
  proofs.filter((proof) => proof !== undefined).sort((one, other) => +one.at - +other.at)[0];

const proofOf = (
  { cms, tokens }: Opened,
  archived: Proof | undefined,
  validation: Validation,
): Proof | undefined => {
  const proofs = tokens.map((token) => {
    const proof = attempt('It', () => {
      const timestamp = verifyTimestamp(token, [cms.signature], validation.certificates);
      return { at: timestamp.info.genTime, caveats: trustTimestamp(timestamp, archived?.at, validation) };
    });
    if (proof instanceof Refusal)
      throw new Refusal('bad_timestamp', `The signature's timestamp cannot be relied on. ${proof.message}`);
    return proof;
  });
  return earliest([...proofs, archived]);
};

const instant = (date: Date): string => date.toISOString().replace('.000Z', 'Z');

export type Surroundings = {
  readonly validation: Validation;
  readonly updates: readonly Update[];
  /** The earliest trusted document timestamp that covers the signature. */
  readonly archived: Proof | undefined;
};

/** Checks one signature. What was learned before a step fails, such as the holder, stays in the result. */
export const checkSignature = (
  field: SignatureField,
  opened: Opened | Refusal,
  { validation, updates, archived }: Surroundings,
): CheckedSignature => {
  const facts: Omit<CheckedSignature, 'status' | 'code' | 'reason'> = {
    holder: 'unknown',
    cpf: null,
    cnpj: null,
    name: null,
    signedAt: null,
    timeSource: 'claimed',
    // PostgreSQL cannot store NUL or half of a surrogate pair.
    field: field.name.replaceAll(/[\p{Cc}\p{Cs}]/gu, ' '),
    certificate: null,
    caveats: [],
  };
  const refusal = attempt('The signature', () => {
    if (opened instanceof Refusal) throw opened;
    const claimed = claimedTimeOf(opened.cms) ?? field.claimedAt;
    facts.signedAt = claimed ? instant(claimed) : null;
    if (!claimed) facts.undated = true;
    facts.digest = digestOf('sha256', opened.content).toString('hex');
    const signer = signerOf(opened.cms, validation.certificates);
    const { sha256, fields, notAfter } = signer;
    facts.certificate = { sha256, issuer: commonName(fields.issuer), expiresAt: instant(notAfter) };
    Object.assign(facts, holderOf(signer));
    checkIntegrity(field, opened, signer);
    const proof = attempt('The timestamp', () => proofOf(opened, archived, validation));
    const proven = proof instanceof Refusal ? undefined : proof;
    if (proven) Object.assign(facts, { signedAt: instant(proven.at), timeSource: 'timestamp' });
    if (proven && claimed && +claimed < +proven.at - clockSkewMs) facts.claimedAt = instant(claimed);
    const caveats = validateCertificate(signer, { proven: proven?.at, claimed }, validation);
    if (proof instanceof Refusal) throw proof;
    checkUsage(signer);
    facts.caveats = [...new Set([...caveats, ...(proven?.caveats ?? []), ...checkUpdates(field, updates)])];
  });
  if (refusal instanceof Revoked) facts.revokedAt = instant(refusal.at);
  const result =
    refusal instanceof Refusal
      ? outcome(refusal.code, refusal.message)
      : outcome('valid', validReasons[facts.holder]);
  return { ...result, ...facts };
};
