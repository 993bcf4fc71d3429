import { hash, type KeyObject, X509Certificate } from 'node:crypto';
import type { AsnType } from 'asn1js';
import * as pkijs from 'pkijs';
import { attempt, Refusal } from '../refusal.ts';
import { type Signed, verifySigned } from './algorithms.ts';
import { bufferOf, childrenOf, contentsOf, parseAsn1, taggedChild } from './asn1.ts';

export const extensionIds = {
  keyIdentifier: '2.5.29.14',
  keyUsage: '2.5.29.15',
  alternativeNames: '2.5.29.17',
  basicConstraints: '2.5.29.19',
  nameConstraints: '2.5.29.30',
  distributionPoints: '2.5.29.31',
  policies: '2.5.29.32',
  authorityKey: '2.5.29.35',
  policyConstraints: '2.5.29.36',
  extendedKeyUsage: '2.5.29.37',
} as const;

/** Bits of the first byte of the key usage extension. */
export const keyUsages = { signing: 0x80 | 0x40, certificates: 0x04, crls: 0x02 } as const;

export type Certificate = {
  readonly der: Buffer;
  readonly sha256: string;
  readonly fields: pkijs.Certificate;
  readonly key: KeyObject;
  readonly signed: Signed;
  readonly notBefore: Date;
  readonly notAfter: Date;
};

/** @throws if the certificate or its key cannot be read */
export const readCertificate = (der: Uint8Array): Certificate => {
  const fields = new pkijs.Certificate({ schema: parseAsn1(der) });
  const ids = fields.extensions?.map(({ extnID }) => extnID) ?? [];
  if (new Set(ids).size < ids.length) throw new Error('expected each extension once');
  return {
    der: bufferOf(der),
    sha256: hash('sha256', der),
    fields,
    key: new X509Certificate(der).publicKey,
    signed: {
      data: fields.tbsView,
      algorithm: fields.signature,
      signature: fields.signatureValue.valueBlock.valueHexView,
    },
    notBefore: fields.notBefore.value,
    notAfter: fields.notAfter.value,
  };
};

/** Finds the X.509 extension with this object identifier in a list, and returns its parsed value. */
export const extensionIn = (
  extensions: readonly pkijs.Extension[] | undefined,
  id: string,
): AsnType | undefined => {
  const found = extensions?.find(({ extnID }) => extnID === id);
  return found && parseAsn1(found.extnValue.valueBlock.valueHexView);
};

export const extensionOf = ({ fields }: Certificate, id: string): AsnType | undefined =>
  extensionIn(fields.extensions, id);

export const subjectAttribute = (name: pkijs.RelativeDistinguishedNames, type: string): string[] =>
  name.typesAndValues.filter((one) => one.type === type).map(({ value }) => String(value.valueBlock.value));

export const commonName = (name: pkijs.RelativeDistinguishedNames): string | null =>
  subjectAttribute(name, '2.5.4.3')
    .at(-1)
    ?.replaceAll(/[\p{Cc}\p{Cf}\p{Cs}]/gu, ' ') ?? null;

/** A certificate without the key usage extension may be used for anything (RFC 5280, 4.2.1.3). */
export const allowsUsage = (certificate: Certificate, bits: number): boolean => {
  const usage = extensionOf(certificate, extensionIds.keyUsage);
  return !usage || ((contentsOf(usage)[1] ?? 0) & bits) !== 0;
};

export const purposesOf = (certificate: Certificate): string[] | undefined => {
  const schema = extensionOf(certificate, extensionIds.extendedKeyUsage);
  return schema && new pkijs.ExtKeyUsage({ schema }).keyPurposes;
};

/** How many CAs may follow this one in a chain; undefined if it is not a CA. */
export const pathLengthOf = (certificate: Certificate): number | undefined => {
  const schema = extensionOf(certificate, extensionIds.basicConstraints);
  const constraints = schema && new pkijs.BasicConstraints({ schema });
  if (!constraints?.cA) return undefined;
  const { pathLenConstraint: limit } = constraints;
  return typeof limit === 'number' ? limit : Number.POSITIVE_INFINITY;
};

/** The URIs of a distribution point, in a certificate or in a CRL. */
export const addressesOfPoint = (point: AsnType | undefined): string[] =>
  childrenOf(taggedChild(taggedChild(point, 0), 0))
    .filter(({ idBlock }) => idBlock.tagNumber === 6)
    .map((uri) => contentsOf(uri).toString('latin1'));

export const crlAddressesOf = (certificate: Certificate): string[] =>
  childrenOf(extensionOf(certificate, extensionIds.distributionPoints)).flatMap(addressesOfPoint);

/**
 * Verifies a signature with the issuer's key. Returns undefined if it does not match, or the algorithm is not
 * supported.
 */
export const signedBy = (
  signed: Signed,
  issuer: Certificate,
): { weakness: string | undefined } | undefined => {
  const result = attempt('The signature', () => verifySigned(signed, issuer.key));
  return result instanceof Refusal || !result.verified ? undefined : result;
};

export const isSelfSigned = (certificate: Certificate): boolean =>
  certificate.fields.subject.isEqual(certificate.fields.issuer) &&
  signedBy(certificate.signed, certificate) !== undefined;
