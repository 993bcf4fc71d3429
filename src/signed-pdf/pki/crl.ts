import { GeneralizedTime } from 'asn1js';
import * as pkijs from 'pkijs';
import type { Signed } from './algorithms.ts';
import { bufferOf, childrenOf, contentsOf, encodingOf, membersOf, parseAsn1, taggedChild } from './asn1.ts';
import {
  addressesOfPoint,
  allowsUsage,
  type Certificate,
  crlAddressesOf,
  extensionIds,
  extensionIn,
  keyUsages,
  pathLengthOf,
  signedBy,
} from './certificate.ts';

/** A certificate revocation list (RFC 5280, 5). Its entries stay encoded until one is looked up. */
export type Crl = {
  readonly der: Buffer;
  readonly issuer: pkijs.RelativeDistinguishedNames;
  readonly thisUpdate: Date;
  readonly nextUpdate: Date | undefined;
  readonly extensions: readonly pkijs.Extension[];
  readonly entries: Buffer | undefined;
  readonly signed: Signed;
};

/** The difference allowed between this machine's clock and an authority's. */
export const clockSkewMs = 5 * 60_000;

const ids = { reason: '2.5.29.21', invalidSince: '2.5.29.24', delta: '2.5.29.27', scope: '2.5.29.28' };
const understood = [ids.scope, extensionIds.authorityKey, '2.5.29.20'];
const removedFromCrl = 8;

const isTime = ([tag]: Buffer): boolean => tag === 0x17 || tag === 0x18;
const timeOf = (der: Buffer): Date => new pkijs.Time({ schema: parseAsn1(der) }).value;

/** @throws if the bytes are not a CRL in DER */
export const readCrl = (bytes: Uint8Array): Crl => {
  const der = bufferOf(bytes);
  const [data, , signature] = membersOf(der);
  const [algorithm, issuer, thisUpdate, ...rest] = data
    ? [...membersOf(data)].filter(([tag]) => tag !== 0x02)
    : [];
  if (!data || !signature || !algorithm || !issuer || !thisUpdate || !isTime(thisUpdate))
    throw new Error('expected a CRL');
  const nextUpdate = rest.find(isTime);
  const extensions = rest.find(([tag]) => tag === 0xa0);
  return {
    der,
    issuer: new pkijs.RelativeDistinguishedNames({ schema: parseAsn1(issuer) }),
    thisUpdate: timeOf(thisUpdate),
    nextUpdate: nextUpdate && timeOf(nextUpdate),
    extensions: extensions
      ? new pkijs.Extensions({ schema: childrenOf(parseAsn1(extensions))[0] }).extensions
      : [],
    entries: rest.find(([tag]) => tag === 0x30),
    signed: {
      data,
      algorithm: new pkijs.AlgorithmIdentifier({ schema: parseAsn1(algorithm) }),
      signature: contentsOf(parseAsn1(signature)).subarray(1),
    },
  };
};

/** The date of revocation, or the earlier date since which the key is known to be compromised. */
const revokedAt = ({ entries }: Crl, { fields }: Certificate): Date | undefined => {
  const serial = encodingOf(fields.serialNumber);
  if (!entries?.includes(serial)) return undefined;
  for (const member of membersOf(entries)) {
    const [listed] = membersOf(member);
    if (!listed?.equals(serial)) continue;
    const entry = new pkijs.RevokedCertificate({ schema: parseAsn1(member) });
    const [reason, since] = [ids.reason, ids.invalidSince].map((id) =>
      extensionIn(entry.crlEntryExtensions?.extensions, id),
    );
    if (reason && contentsOf(reason)[0] === removedFromCrl) continue;
    const date = entry.revocationDate.value;
    return since instanceof GeneralizedTime && since.toDate() < date ? since.toDate() : date;
  }
  return undefined;
};

/** Whether the list would name this certificate if it were revoked, for whatever reason. */
const isComplete = ({ extensions, thisUpdate }: Crl, certificate: Certificate): boolean => {
  // A CA may drop expired certificates from its CRLs.
  if (thisUpdate > certificate.notAfter) return false;
  if (
    extensions.some(
      ({ extnID, critical }) => extnID === ids.delta || (critical && !understood.includes(extnID)),
    )
  )
    return false;
  const scope = extensionIn(extensions, ids.scope);
  // Tags of the issuing distribution point extension that make a CRL incomplete for this certificate: it
  // covers only CAs or only end entities, covers only some revocation reasons, is indirect, or covers only
  // attribute certificates.
  const excluding = [pathLengthOf(certificate) === undefined ? 2 : 1, 3, 4, 5];
  if (excluding.some((tag) => taggedChild(scope, tag))) return false;
  const own = crlAddressesOf(certificate);
  return !taggedChild(scope, 0) || addressesOfPoint(scope).some((address) => own.includes(address));
};

export type Revocation = {
  readonly revokedAt: Date | undefined;
  /**
   * The newest complete CRL that was current at the time for which the certificate is checked, or was issued
   * since.
   */
  readonly evidence: Crl | undefined;
};

/**
 * Checks a certificate against its issuer's CRLs. An outdated or partial list can show that it is revoked,
 * but not that it is valid.
 */
export const revocationOf = (
  certificate: Certificate,
  issuer: Certificate,
  { crls, at, now }: { crls: readonly Crl[]; at: Date; now: Date },
): Revocation => {
  const authentic = crls.flatMap((crl) => {
    const signature = crl.issuer.isEqual(issuer.fields.subject) && signedBy(crl.signed, issuer);
    return signature ? [{ crl, isStrong: !signature.weakness }] : [];
  });
  const dates = authentic.flatMap(({ crl }) => revokedAt(crl, certificate) ?? []);
  const current = authentic
    .filter(
      ({ crl, isStrong }) => isStrong && allowsUsage(issuer, keyUsages.crls) && isComplete(crl, certificate),
    )
    .map(({ crl }) => crl)
    .filter(
      ({ thisUpdate, nextUpdate = thisUpdate }) => nextUpdate >= at && +thisUpdate <= +now + clockSkewMs,
    );
  return {
    revokedAt: dates.toSorted((one, other) => +one - +other)[0],
    evidence: current.toSorted((one, other) => +other.thisUpdate - +one.thisUpdate)[0],
  };
};
