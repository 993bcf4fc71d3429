import { type Doubt, pdfLimits, revocationCaveat } from '../contract.ts';
import { attempt, Refusal } from '../refusal.ts';
import { doubtsOfWeakness } from './algorithms.ts';
import {
  allowsUsage,
  type Certificate,
  commonName,
  crlAddressesOf,
  extensionIds,
  keyUsages,
  pathLengthOf,
  signedBy,
} from './certificate.ts';
import { type Crl, revocationOf } from './crl.ts';

/** The trust anchors, certificates, CRLs and settings for validating certificates. */
export type Validation = {
  /** The SHA-256 of each trust anchor. */
  readonly anchors: ReadonlySet<string>;
  /** The trust store's certificates. */
  readonly stored: readonly Certificate[];
  /** The trust store's certificates, followed by those embedded in the PDF. */
  readonly certificates: readonly Certificate[];
  readonly crls: readonly Crl[];
  /** The subset of `crls` that is embedded in the PDF. */
  readonly embeddedCrls: ReadonlySet<Crl>;
  readonly now: Date;
  /** Collects the URLs of missing CRLs. Only certificates that chain to an anchor contribute. */
  readonly wantedCrls: Set<string>;
};

/** Thrown if a certificate, or a CA certificate in its chain, was revoked. */
export class Revoked extends Refusal {
  readonly at: Date;

  constructor(code: 'revoked' | 'revoked_since', reason: string, at: Date) {
    super(code, reason);
    this.at = at;
  }
}

/**
 * Bounds the chain search, because crafted certificates that issue each other can form a huge number of
 * chains.
 */
const maxIssuersTried = 200;

/** Returns every certificate chain from `leaf` to a trust anchor, with the anchor last. */
export const chainsOf = (
  leaf: Certificate,
  { anchors, certificates }: Pick<Validation, 'anchors' | 'certificates'>,
): Certificate[][] => {
  let tried = 0;
  const extend = (chain: Certificate[], last: Certificate): Certificate[][] => {
    if (anchors.has(last.sha256)) return [chain];
    if (chain.length >= pdfLimits.chainLength) return [];
    return certificates
      .filter(({ fields }) => fields.subject.isEqual(last.fields.issuer))
      .filter(({ sha256 }) => !chain.some((one) => one.sha256 === sha256))
      .flatMap((issuer) =>
        ++tried <= maxIssuersTried && signedBy(last.signed, issuer) ? extend([...chain, issuer], issuer) : [],
      );
  };
  return extend([leaf], leaf);
};

const { nameConstraints, policyConstraints, ...understood } = extensionIds;
const day = (date: Date): string => date.toISOString().slice(0, 10);

const checkConstraints = (chain: readonly Certificate[]): Doubt[] => {
  const doubts: Doubt[] = [];
  for (const [index, certificate] of chain.entries()) {
    const unknown = certificate.fields.extensions?.find(
      ({ extnID, critical }) =>
        extnID === nameConstraints ||
        extnID === policyConstraints ||
        (critical && !Object.values<string>(understood).includes(extnID)),
    );
    if (unknown)
      throw new Refusal(
        'unsupported',
        `A certificate of the chain has a restriction that is not evaluated (extension ${unknown.extnID}).`,
      );
    const mayIssue =
      (pathLengthOf(certificate) ?? -1) >= index - 1 && allowsUsage(certificate, keyUsages.certificates);
    if (index > 0 && !mayIssue)
      throw new Refusal('untrusted', 'A certificate of the chain was issued by one that may not issue it.');
    const issuer = chain[index + 1];
    const weakness = issuer && signedBy(certificate.signed, issuer)?.weakness;
    doubts.push(...doubtsOfWeakness('A certificate of the chain', weakness));
  }
  return doubts;
};

/**
 * The time of a signature. `proven` comes from a trusted timestamp. `claimed` comes from the signer, and is
 * never enough to make a signature valid.
 */
export type SigningTime = { readonly proven: Date | undefined; readonly claimed?: Date | undefined };

/** What was found about a signature that is not refused. It is valid if there are no doubts. */
export type Findings = {
  readonly caveats: string[];
  readonly doubts: Doubt[];
  /** The trust anchor, if a chain to one was validated. */
  readonly anchor?: Certificate | undefined;
};

const unproven = 'and no trusted timestamp shows that the signature came first';

/** @throws Refusal unless the certificate was current at the claimed time */
const doubtOfExpiry = (which: string, { notBefore, notAfter }: Certificate, claimed?: Date): Doubt => {
  const reason = `${which} expired on ${day(notAfter)}, ${unproven}.`;
  if (!(claimed && claimed >= notBefore && claimed <= notAfter)) throw new Refusal('expired', reason);
  return { code: 'expired', reason: `${reason} It was current at the claimed time.` };
};

const checkChain = (chain: readonly Certificate[], time: SigningTime, validation: Validation): Findings => {
  const doubts = checkConstraints(chain);
  const { crls, now } = validation;
  const at = time.proven ?? now;
  const caveats: string[] = [];
  for (const [index, certificate] of chain.entries()) {
    const which = index === 0 ? 'The certificate' : 'A certificate of the chain';
    const issuer = chain[index + 1];
    const { revokedAt, evidence } = issuer ? revocationOf(certificate, issuer, { crls, at, now }) : {};
    if (revokedAt && revokedAt <= (time.proven ?? time.claimed ?? 0) && revokedAt <= at)
      throw new Revoked(
        'revoked',
        `${which} was revoked on ${day(revokedAt)}, before the time of the signature.`,
        revokedAt,
      );
    if (revokedAt && (revokedAt <= at || !time.proven))
      throw new Revoked(
        'revoked_since',
        `${which} was revoked on ${day(revokedAt)}, ${unproven}.`,
        revokedAt,
      );
    if (!(at <= certificate.notAfter)) doubts.push(doubtOfExpiry(which, certificate, time.claimed));
    if (!(at >= certificate.notBefore))
      throw new Refusal('not_yet_valid', `${which} is not valid before ${day(certificate.notBefore)}.`);
    if (!issuer) continue;
    // The signer chooses which CRLs to embed in the PDF, and may have kept a CRL from before a revocation, so
    // ask for a newer CRL.
    if (!evidence || (validation.embeddedCrls.has(evidence) && evidence.thisUpdate < at))
      for (const address of crlAddressesOf(certificate)) validation.wantedCrls.add(address);
    if (evidence) continue;

    const reason = `${revocationCaveat}: there is no current CRL of "${commonName(issuer.fields.subject) ?? 'the issuer'}".`;
    // A CRL need not list an expired certificate, so waiting for one would settle nothing. Its expiry is a doubt already.
    if (at <= certificate.notAfter) doubts.push({ code: 'revocation_unknown', reason });
    else caveats.push(reason);
  }
  return { caveats, doubts };
};

/** Follows a certificate's issuers as far as they are available. */
const partialChainOf = (leaf: Certificate, { certificates }: Validation): Certificate[] => {
  const chain = [leaf];
  for (const { fields, signed } of chain) {
    const issuer = certificates.find(
      (one) =>
        one.fields.subject.isEqual(fields.issuer) &&
        chain.every(({ sha256 }) => sha256 !== one.sha256) &&
        signedBy(signed, one),
    );
    if (issuer && chain.length < pdfLimits.chainLength) chain.push(issuer);
  }
  return chain;
};

const issuerOf = ({ fields }: Certificate): string => commonName(fields.issuer) ?? 'an unnamed authority';

const lettersOf = (name: string | null): string | undefined =>
  name
    ?.normalize('NFKD')
    .replaceAll(/[^\p{L}\p{N}]/gu, '')
    .toLowerCase();

/** Whether a certificate names an authority of the trust store as its issuer, but was not issued by it. */
const isImitation = (certificate: Certificate, { stored }: Validation): boolean => {
  const name = lettersOf(issuerOf(certificate));
  const namesakes = stored.filter(
    ({ fields: { subject } }) =>
      lettersOf(commonName(subject)) === name || subject.isEqual(certificate.fields.issuer),
  );
  return namesakes.length > 0 && !namesakes.some((one) => signedBy(certificate.signed, one));
};

/** Checks a certificate that has no chain to a trust anchor. @throws Refusal if nobody may accept it */
const checkUnchained = (leaf: Certificate, time: SigningTime, validation: Validation): Findings => {
  if (signedBy(leaf.signed, leaf))
    throw new Refusal('untrusted', 'The certificate is self-signed: no authority vouches for its holder.');

  const chain = partialChainOf(leaf, validation);
  const imitation = chain.find((one) => isImitation(one, validation));
  if (imitation)
    throw new Refusal(
      'untrusted',
      `The chain names "${issuerOf(imitation)}", but does not come from the authority of that name in SIGNATURE_TRUST.`,
    );

  // Anyone can write a CRL address into such a certificate, so none is collected.
  const findings = checkChain(chain, time, { ...validation, wantedCrls: new Set() });
  const doubts = findings.doubts.filter(({ code }) => code !== 'revocation_unknown');
  const issuers = [...new Set([leaf, ...chain.slice(-1)].map(issuerOf))].join('", under "');
  const reason = `The certificate's issuer, "${issuers}", does not chain to a root in SIGNATURE_TRUST, so the holder's identity was not verified.`;
  return { caveats: [], doubts: [{ code: 'untrusted', reason }, ...doubts] };
};

/**
 * Validates a certificate as of the signing time that a trusted timestamp proves, or else as of now (ETSI EN
 * 319 102-1, 5.3 and 5.5).
 * @returns the doubts and caveats of the chain that has the fewest
 * @throws Refusal
 */
export const validateCertificate = (
  leaf: Certificate,
  time: SigningTime,
  validation: Validation,
): Findings => {
  if (validation.anchors.size === 0)
    throw new Refusal(
      'no_trust_store',
      'No authority is trusted. Set SIGNATURE_TRUST to the certificate chains to accept, with their roots.',
    );
  const results = chainsOf(leaf, validation).map((chain) =>
    attempt(
      'A certificate of the chain',
      (): Findings => ({ ...checkChain(chain, time, validation), anchor: chain.at(-1) }),
    ),
  );
  if (results.length === 0) return checkUnchained(leaf, time, validation);

  const [best] = results
    .filter((result): result is Findings => !(result instanceof Refusal))
    .sort(
      (one, other) => one.doubts.length - other.doubts.length || one.caveats.length - other.caveats.length,
    );
  const revoked = results.find((result) => result instanceof Revoked);
  // If one certificate chain shows a revocation, another chain that lacks revocation data must not override
  // it.
  if (best && !(revoked && best.caveats.length + best.doubts.length > 0)) return best;
  throw revoked ?? results[0];
};
