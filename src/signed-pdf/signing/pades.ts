import { hash, type KeyObject, sign, type X509Certificate } from 'node:crypto';
import forge from 'node-forge';

// PAdES baseline signatures (ETSI EN 319 142-1, 6.3). node-forge's own PKCS#7 signer cannot add the
// signing-certificate attribute that the profile requires, so the CMS structure (RFC 5652) is assembled here.

const { asn1 } = forge;
type Node = forge.asn1.Asn1;

const oids = {
  data: '1.2.840.113549.1.7.1',
  signedData: '1.2.840.113549.1.7.2',
  contentType: '1.2.840.113549.1.9.3',
  messageDigest: '1.2.840.113549.1.9.4',
  signingCertificateV2: '1.2.840.113549.1.9.16.2.47',
  timestampToken: '1.2.840.113549.1.9.16.2.14',
  sha256: '2.16.840.1.101.3.4.2.1',
  sha256WithRsa: '1.2.840.113549.1.1.11',
};

const primitive = (type: forge.asn1.Type, bytes: string): Node =>
  asn1.create(asn1.Class.UNIVERSAL, type, false, bytes);
const sequence = (...items: Node[]): Node =>
  asn1.create(asn1.Class.UNIVERSAL, asn1.Type.SEQUENCE, true, items);
const set = (...items: Node[]): Node => asn1.create(asn1.Class.UNIVERSAL, asn1.Type.SET, true, items);
const tagged = (tag: number, ...items: Node[]): Node =>
  asn1.create(asn1.Class.CONTEXT_SPECIFIC, tag, true, items);
const oid = (id: string): Node => primitive(asn1.Type.OID, asn1.oidToDer(id).getBytes());
const octets = (bytes: Buffer): Node => primitive(asn1.Type.OCTETSTRING, bytes.toString('binary'));
const version1 = primitive(asn1.Type.INTEGER, '\x01');

const toDer = (node: Node): Buffer => Buffer.from(asn1.toDer(node).getBytes(), 'binary');

/**
 * Parses DER without decoding the contents of bit strings, so that a certificate re-encodes to exactly the
 * same bytes. node-forge's typings lack these options.
 */
const fromDer = (der: Buffer): Node =>
  asn1.fromDer(der.toString('binary'), {
    parseAllBytes: false,
    decodeBitStrings: false,
  } as unknown as boolean);

const childrenOf = (node: Node | undefined): Node[] => (Array.isArray(node?.value) ? node.value : []);
const isTagged = ({ tagClass }: Node): boolean => tagClass === asn1.Class.CONTEXT_SPECIFIC;
const sha256 = (bytes: Buffer): Buffer => hash('sha256', bytes, 'buffer');

/** An RSA key with its certificate, and the certificates of its issuers. */
export type SigningIdentity = {
  key: KeyObject;
  certificate: X509Certificate;
  issuers: readonly X509Certificate[];
};

const attribute = (type: string, value: Node): Node => sequence(oid(type), set(value));

/**
 * The detached CMS signature of a PDF's byte ranges. PAdES puts the signing time in the PDF, not in here. `timestamp`
 * gives an RFC 3161 token for the signature's value.
 */
export const cmsSignature = async (
  { key, certificate, issuers }: SigningIdentity,
  content: Buffer,
  timestamp?: (signature: Buffer) => Promise<Buffer | undefined>,
): Promise<Buffer> => {
  const [serial, , issuer] = childrenOf(childrenOf(fromDer(certificate.raw))[0]).filter(
    (field) => !isTagged(field),
  );
  if (!serial || !issuer) throw new Error('expected a certificate with a serial number and an issuer');
  const certificateId = sequence(
    octets(sha256(certificate.raw)),
    sequence(sequence(tagged(4, issuer)), serial),
  );
  // DER sorts a set by the encodings of its members.
  const attributes = [
    attribute(oids.contentType, oid(oids.data)),
    attribute(oids.messageDigest, octets(sha256(content))),
    attribute(oids.signingCertificateV2, sequence(sequence(certificateId))),
  ].sort((one, other) => Buffer.compare(toDer(one), toDer(other)));
  const digestAlgorithm = sequence(oid(oids.sha256));
  const signature = sign('sha256', toDer(set(...attributes)), key);
  const token = await timestamp?.(signature);
  const signer = sequence(
    version1,
    sequence(issuer, serial),
    digestAlgorithm,
    tagged(0, ...attributes),
    sequence(oid(oids.sha256WithRsa), primitive(asn1.Type.NULL, '')),
    octets(signature),
    ...(token ? [tagged(1, attribute(oids.timestampToken, fromDer(token)))] : []),
  );
  const certificates = [certificate, ...issuers]
    .map(({ raw }) => raw)
    .sort(Buffer.compare)
    .map(fromDer);
  const signedData = sequence(
    version1,
    set(digestAlgorithm),
    sequence(oid(oids.data)),
    tagged(0, ...certificates),
    set(signer),
  );
  return toDer(sequence(oid(oids.signedData), tagged(0, signedData)));
};
