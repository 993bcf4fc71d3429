import { type AsnType, ObjectIdentifier, Sequence } from 'asn1js';
import * as pkijs from 'pkijs';
import { Refusal, readable } from '../refusal.ts';
import { digestName, digestOf, verifySigned } from './algorithms.ts';
import { bufferOf, childrenOf, contentsOf, encodingOf, parseAsn1, taggedChild } from './asn1.ts';
import { type Certificate, extensionIds, extensionOf, readCertificate } from './certificate.ts';

export const cmsIds = {
  data: '1.2.840.113549.1.7.1',
  signedData: '1.2.840.113549.1.7.2',
  contentType: '1.2.840.113549.1.9.3',
  messageDigest: '1.2.840.113549.1.9.4',
  signingTime: '1.2.840.113549.1.9.5',
  countersignature: '1.2.840.113549.1.9.6',
  timestampInfo: '1.2.840.113549.1.9.16.1.4',
  signingCertificate: '1.2.840.113549.1.9.16.2.12',
  timestampToken: '1.2.840.113549.1.9.16.2.14',
  signingCertificateV2: '1.2.840.113549.1.9.16.2.47',
  adobeRevocation: '1.2.840.113583.1.1.8',
} as const;

/** A CMS SignedData (RFC 5652) with one signer. */
export type Cms = {
  readonly signer: pkijs.SignerInfo;
  readonly signature: Buffer;
  readonly contentType: string;
  /** The signed content embedded in the CMS structure. Undefined if the signature is detached. */
  readonly content: Buffer | undefined;
  readonly certificates: readonly Certificate[];
  readonly crls: readonly Buffer[];
};

const idOf = (node: AsnType | undefined): string | undefined =>
  node instanceof ObjectIdentifier ? node.getValue() : undefined;

const signedDataOf = (bytes: Uint8Array): AsnType => {
  const [type, wrapper] = childrenOf(parseAsn1(bytes));
  const [signedData] = childrenOf(wrapper);
  if (idOf(type) !== cmsIds.signedData || !signedData) throw new Error('expected CMS SignedData');
  return signedData;
};

const encodedList = (signedData: AsnType, tag: number): Buffer[] =>
  childrenOf(taggedChild(signedData, tag)).map(encodingOf);

/** The certificates and CRLs of a PKCS#7 bundle (.p7b). */
export const bundleOf = (bytes: Uint8Array): Buffer[] => {
  const signedData = signedDataOf(bytes);
  return [0, 1].flatMap((tag) => encodedList(signedData, tag));
};

export const attributeValues = (attributes: pkijs.SignerInfo['signedAttrs'], id: string): AsnType[] =>
  attributes?.attributes.filter(({ type }) => type === id).flatMap(({ values }) => values as AsnType[]) ?? [];

const signedAttribute = (signer: pkijs.SignerInfo, id: string): AsnType | undefined => {
  const [value, second] = attributeValues(signer.signedAttrs, id);
  if (second) throw new Refusal('bad_signature', 'The signature repeats an attribute that must occur once.');
  return value;
};

/**
 * Parses a CMS structure into one value for each signer. It accepts BER as well as DER, since the
 * government's gov.br signing service writes BER.
 * @throws if the structure cannot be read
 */
export const readSigners = (bytes: Uint8Array): Cms[] => {
  const signedData = signedDataOf(bytes);
  const parts = childrenOf(signedData);
  const [type, content] = childrenOf(parts[2]);
  const shared = {
    contentType: idOf(type) ?? '',
    content: content && contentsOf(content),
    certificates: readable(encodedList(signedData, 0), readCertificate),
  };

  return childrenOf(parts.at(-1)).map((schema) => {
    const signer = new pkijs.SignerInfo({ schema });
    const archived = childrenOf(taggedChild(signedAttribute(signer, cmsIds.adobeRevocation), 0))[0];
    return {
      ...shared,
      signer,
      signature: bufferOf(signer.signature.valueBlock.valueHexView),
      crls: [...encodedList(signedData, 1), ...childrenOf(archived).map(encodingOf)],
    };
  });
};

/** Parses the CMS structure of a PDF signature or a timestamp. @throws unless it has exactly one signer */
export const readCms = (bytes: Uint8Array): Cms => {
  const [cms, second] = readSigners(bytes);
  if (!cms || second) throw new Refusal('unsupported', 'A PDF signature must have exactly one signer.');
  return cms;
};

export const claimedTimeOf = ({ signer }: Cms): Date | undefined => {
  const schema = signedAttribute(signer, cmsIds.signingTime);
  return schema && new pkijs.Time({ schema }).value;
};

/**
 * Whether the signature's signing-certificate attribute (RFC 5035) has this certificate's hash. True if there
 * is no such attribute.
 */
const isBound = ({ signer }: Cms, { der }: Certificate): boolean =>
  [cmsIds.signingCertificate, cmsIds.signingCertificateV2].every((id) => {
    const value = signedAttribute(signer, id);
    if (!value) return true;
    const [first, second] = childrenOf(childrenOf(childrenOf(value)[0])[0]);
    if (first instanceof Sequence)
      return digestOf(digestName(new pkijs.AlgorithmIdentifier({ schema: first })), [der]).equals(
        contentsOf(second),
      );
    return digestOf(id === cmsIds.signingCertificate ? 'sha1' : 'sha256', [der]).equals(contentsOf(first));
  });

/** Finds the signer's certificate among those embedded in the signature and `others`. @throws Refusal */
export const signerOf = (cms: Cms, others: readonly Certificate[] = []): Certificate => {
  const { sid } = cms.signer;
  const named = [...cms.certificates, ...others].filter((certificate) => {
    const { issuer, serialNumber } = certificate.fields;
    if (sid instanceof pkijs.IssuerAndSerialNumber)
      return serialNumber.isEqual(sid.serialNumber) && issuer.isEqual(sid.issuer);
    const identifier = extensionOf(certificate, extensionIds.keyIdentifier);
    return identifier && contentsOf(identifier).equals(contentsOf(sid as AsnType));
  });
  if (named.length === 0)
    throw new Refusal('unreadable', "The signer's certificate is missing from the file, or cannot be read.");
  const bound = named.find((certificate) => isBound(cms, certificate));
  if (!bound) throw new Refusal('bad_signature', 'The signature was made for another certificate.');
  return bound;
};

/**
 * Verifies that the certificate's key signed the content. The caller must check whether the certificate is
 * trusted.
 * @returns the weak digest or key that the signature relies on, if any
 * @throws Refusal
 */
export const verifyCms = (
  cms: Cms,
  certificate: Certificate,
  content: readonly Uint8Array[],
): { weakness: string | undefined } => {
  const { signer, signature, contentType } = cms;
  const digest = digestName(signer.digestAlgorithm);
  if (signer.signedAttrs || contentType !== cmsIds.data) {
    if (idOf(signedAttribute(signer, cmsIds.contentType)) !== contentType)
      throw new Refusal('bad_signature', 'The signature was made for another type of content.');
    if (!digestOf(digest, content).equals(contentsOf(signedAttribute(signer, cmsIds.messageDigest))))
      throw new Refusal('altered', 'The signed bytes were changed after signing.');
  }
  // The attributes are signed as a SET, not with the tag that they have in the file.
  const data = signer.signedAttrs
    ? Buffer.concat([Buffer.of(0x31), new Uint8Array(signer.signedAttrs.encodedValue).subarray(1)])
    : Buffer.concat(content);
  const result = verifySigned(
    { data, algorithm: signer.signatureAlgorithm, signature },
    certificate.key,
    digest,
  );
  if (!result.verified)
    throw new Refusal('bad_signature', "The signature does not match its certificate's key.");
  return result;
};
