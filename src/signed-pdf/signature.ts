import type { CheckCode, CheckedSignature, Doubt, Holder, Outcome } from './contract.ts';
import { signedPartsOf } from './document/byte-range.ts';
import type { SignatureField } from './document/fields.ts';
import { storable } from './later-changes.ts';
import { digestOf, doubtsOfWeakness } from './pki/algorithms.ts';
import { encodingOf } from './pki/asn1.ts';
import {
  allowsUsage,
  type Certificate,
  commonName,
  keyUsages,
  pathLengthOf,
  purposesOf,
} from './pki/certificate.ts';
import { type Findings, Revoked, type Validation, validateCertificate } from './pki/chain.ts';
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
  /** The PDF's `SubFilter`, or `p7s`. */
  readonly format: string | typeof p7s;
  readonly cms: Cms;
  readonly tokens: readonly Cms[];
};

/** The format of a signature in a `.p7s` file. No PDF can name it. */
export const p7s = Symbol('p7s');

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
  return openCms(readCms(signature), content, field.subFilter ?? '');
};

/** @throws Refusal */
export const openCms = (cms: Cms, content: Opened['content'], format: Opened['format']): Opened => {
  const tokens = attributeValues(cms.signer.unsignedAttrs, cmsIds.timestampToken);
  if (tokens.length > maxTokens)
    throw new Refusal('limit_exceeded', `The signature has more than ${maxTokens} timestamps.`);
  return { content, format, cms, tokens: tokens.map((token) => readCms(encodingOf(token))) };
};

const checkIntegrity = ({ cms, content, format }: Opened, signer: Certificate): Doubt[] => {
  // In this older format, the CMS structure holds and signs the SHA-1 of the bytes (ISO 32000-1, 12.8.3.3).
  const sha1 = format === 'adbe.pkcs7.sha1' ? cms.content : undefined;
  const isKnown = format === p7s || sha1 || (detachedFormats.includes(format) && !cms.content);
  if (!isKnown || cms.contentType !== cmsIds.data)
    throw new Refusal(
      'unsupported',
      `The signature is not in one of the formats ${detachedFormats.join(', ')}.`,
    );

  if (sha1 && !digestOf('sha1', content).equals(sha1))
    throw new Refusal('altered', 'The signed bytes were changed after signing.');
  const { weakness } = verifyCms(cms, signer, sha1 ? [sha1] : content);
  return doubtsOfWeakness('The signature', weakness ?? (sha1 && 'SHA-1'));
};

/** Identifies a signature. In a `.p7s`, the signing time is in the signed attributes, not in the content. */
const signedDigestOf = ({ content, format, cms: { signer } }: Opened): string => {
  const attributes =
    format === p7s && signer.signedAttrs ? [new Uint8Array(signer.signedAttrs.encodedValue)] : [];
  return digestOf('sha256', [...content, ...attributes]).toString('hex');
};

const checkUsage = (signer: Certificate): void => {
  // gov.br's certificates have digitalSignature without nonRepudiation, so either is enough.
  const maySign =
    allowsUsage(signer, keyUsages.signing) &&
    pathLengthOf(signer) === undefined &&
    (purposesOf(signer)?.some((purpose) => signingPurposes.includes(purpose)) ?? true);
  if (!maySign) throw new Refusal('wrong_key_usage', 'The certificate was not issued for signing documents.');
};

/**
 * The time by which a signature is proven to have existed, according to a timestamp, with any doubts from
 * validating that timestamp.
 */
export type Proof = { readonly at: Date; readonly doubts: readonly Doubt[] };

export const earliest = (proofs: readonly (Proof | undefined)[]): Proof | undefined =>
  proofs.filter((proof) => proof !== undefined).sort((one, other) => +one.at - +other.at)[0];

/** An intact timestamp with one of these results proves nothing, but is no sign of tampering either. */
const ignorable: readonly CheckCode[] = ['untrusted', 'expired', 'weak_algorithm', 'unsupported'];

/** Returns the time that a signature's timestamps prove, if any. @throws Refusal for a broken one */
const checkTimestamps = (
  { cms, tokens }: Opened,
  { archived, validation }: Surroundings,
): Findings & { at: Date | undefined } => {
  const broken = ({ message }: Refusal) =>
    new Refusal('bad_timestamp', `The signature's timestamp cannot be relied on. ${message}`);
  const proofs = [archived];
  const ignored: string[] = [];

  for (const token of tokens) {
    const timestamp = attempt('It', () => verifyTimestamp(token, [cms.signature], validation.certificates));
    if (timestamp instanceof Refusal) throw broken(timestamp);

    const trusted = attempt('It', () => trustTimestamp(timestamp, archived?.at, validation));
    if (!(trusted instanceof Refusal)) proofs.push({ at: timestamp.info.genTime, doubts: trusted });
    else if (ignorable.includes(trusted.code))
      ignored.push(`A signature's timestamp was ignored. ${trusted.message}`);
    else throw broken(trusted);
  }

  const proof = earliest(proofs);
  return { at: proof?.at, caveats: ignored, doubts: [...(proof?.doubts ?? [])] };
};

const instant = (date: Date): string => date.toISOString().replace('.000Z', 'Z');

export type Surroundings = {
  readonly validation: Validation;
  /** Checks what was added to the file after the signature. */
  readonly laterChanges?: () => Findings;
  /** The earliest trusted document timestamp that covers the signature. */
  readonly archived?: Proof | undefined;
};

const outcomeOf = ({ doubts = [], holder }: Pick<CheckedSignature, 'doubts' | 'holder'>): Outcome =>
  doubts[0]
    ? outcome(doubts[0].code, ['The signature is intact.', ...doubts.map(({ reason }) => reason)].join(' '))
    : outcome('valid', validReasons[holder]);

/**
 * Checks one signature. What was learned before a step fails, such as the holder, stays in the result. A doubt
 * does not end the check, so that it cannot hide a fault that nobody may accept.
 */
export const checkSignature = (
  field: Pick<SignatureField, 'name' | 'claimedAt'>,
  opened: Opened | Refusal,
  surroundings: Surroundings,
): CheckedSignature => {
  const { validation, laterChanges } = surroundings;
  const facts: Omit<CheckedSignature, 'status' | 'code' | 'reason'> = {
    holder: 'unknown',
    cpf: null,
    cnpj: null,
    name: null,
    signedAt: null,
    timeSource: 'claimed',
    field: storable(field.name),
    certificate: null,
    caveats: [],
  };

  const refusal = attempt('The signature', () => {
    if (opened instanceof Refusal) throw opened;
    const claimed = claimedTimeOf(opened.cms) ?? field.claimedAt;
    facts.signedAt = claimed ? instant(claimed) : null;
    if (!claimed) facts.undated = true;
    facts.digest = signedDigestOf(opened);

    const signer = signerOf(opened.cms, validation.certificates);
    const { sha256, fields, notAfter } = signer;
    facts.certificate = { sha256, issuer: commonName(fields.issuer), expiresAt: instant(notAfter) };
    Object.assign(facts, holderOf(signer));
    const weaknesses = checkIntegrity(opened, signer);

    const time = attempt('The timestamp', () => checkTimestamps(opened, surroundings));
    const proven = time instanceof Refusal ? undefined : time.at;
    if (proven) Object.assign(facts, { signedAt: instant(proven), timeSource: 'timestamp' });
    if (proven && claimed && +claimed < +proven - clockSkewMs) facts.claimedAt = instant(claimed);

    const chain = validateCertificate(signer, { proven, claimed }, validation);
    const root = chain.anchor && commonName(chain.anchor.fields.subject);
    if (root) facts.certificate.root = root;
    if (time instanceof Refusal) throw time;
    checkUsage(signer);
    const later = laterChanges?.() ?? { caveats: [], doubts: [] };

    facts.caveats = [...new Set([...chain.caveats, ...time.caveats, ...later.caveats])];
    const doubts = new Map(
      [...weaknesses, ...chain.doubts, ...time.doubts, ...later.doubts].map((one) => [one.reason, one]),
    );
    if (doubts.size > 0) facts.doubts = [...doubts.values()];
  });

  if (refusal instanceof Revoked) facts.revokedAt = instant(refusal.at);
  return {
    ...(refusal instanceof Refusal ? outcome(refusal.code, refusal.message) : outcomeOf(facts)),
    ...facts,
  };
};
