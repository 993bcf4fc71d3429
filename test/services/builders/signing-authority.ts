import { createHash, generateKeyPairSync, type KeyObject, sign } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

// A made-up PKI in the shape of ICP-Brasil's, written from RFC 5280, 5652 and 3161. It shares no code with the product.

export const der = (tag: number, ...parts: Uint8Array[]): Buffer => {
  const body = Buffer.concat(parts);
  const hex = body.length.toString(16);
  const digits = Buffer.from(hex.length % 2 ? `0${hex}` : hex, 'hex');
  return Buffer.concat([Buffer.of(tag, ...(body.length < 128 ? [] : [0x80 + digits.length])), digits, body]);
};
export const sequence = (...parts: Uint8Array[]): Buffer => der(0x30, ...parts);
export const octets = (bytes: Uint8Array): Buffer => der(4, bytes);
export const integer = (value: number): Buffer =>
  der(2, value < 128 ? Buffer.of(value) : Buffer.of(value >> 16, value >> 8, value));
export const oid = (id: string): Buffer => {
  const [first = 0, second = 0, ...rest] = id.split('.').map(Number);
  const base128 = (value: number, last = true): number[] => [
    ...(value > 127 ? base128(value >> 7, false) : []),
    (value & 127) | (last ? 0 : 128),
  ];
  return der(6, Buffer.from([first * 40 + second, ...rest].flatMap((arc) => base128(arc))));
};
const digitsOf = (date: Date): string => date.toISOString().replaceAll(/[-:T]|\.\d+/g, '');
export const generalizedTime = (date: Date): Buffer => der(0x18, Buffer.from(digitsOf(date)));
const time = (date: Date): Buffer => der(0x17, Buffer.from(digitsOf(date).slice(2)));
const yes = der(1, Buffer.of(255));
export const extension = (id: string, value: Buffer, critical = false): Buffer =>
  sequence(oid(id), ...(critical ? [yes] : []), octets(value));
export const distributionPoint = (url: string): Buffer =>
  sequence(der(0xa0, der(0xa0, der(0x86, Buffer.from(url)))));
export const otherName = (id: string, text: string, tag = 4): Buffer =>
  der(0xa0, oid(id), der(0xa0, der(tag, Buffer.from(text))));

/** Returns the time `days` days from now, rounded down to a whole second. */
export const inDays = (days: number): Date =>
  new Date(Math.floor(Date.now() / 1_000 + days * 86_400) * 1_000);

export const pem = (label: string, bytes: Buffer): string =>
  `-----BEGIN ${label}-----\n${bytes.toString('base64').replaceAll(/.{1,64}/g, '$&\n')}-----END ${label}-----\n`;

export type Digest = 'sha1' | 'sha256' | 'sha512';
const digestIds = {
  sha1: '1.3.14.3.2.26',
  sha256: '2.16.840.1.101.3.4.2.1',
  sha512: '2.16.840.1.101.3.4.2.3',
};
const signatureIds = {
  rsa: { sha1: '1.2.840.113549.1.1.5', sha256: '1.2.840.113549.1.1.11', sha512: '1.2.840.113549.1.1.13' },
  ec: { sha1: '1.2.840.10045.4.1', sha256: '1.2.840.10045.4.3.2', sha512: '1.2.840.10045.4.3.4' },
};
const algorithmOf = ({ asymmetricKeyType: type }: KeyObject, digest: Digest): Buffer => {
  if (type === 'rsa') return sequence(oid(signatureIds.rsa[digest]), der(5));
  return sequence(oid(type === 'ec' ? signatureIds.ec[digest] : '1.3.101.112'));
};
const signWith = (key: KeyObject, digest: Digest, data: Buffer): Buffer =>
  sign(key.asymmetricKeyType === 'ed25519' ? null : digest, data, key);
const signed = (data: Buffer, key: KeyObject, digest: Digest): Buffer =>
  sequence(data, algorithmOf(key, digest), der(3, Buffer.of(0), signWith(key, digest, data)));
const hashOf = (digest: Digest, data: Buffer): Buffer => createHash(digest).update(data).digest();

/** A certificate with its private key. */
export type Identity = {
  certificate: Buffer;
  key: KeyObject;
  subject: Buffer;
  issuer: Buffer;
  serial: Buffer;
};

export type Profile = {
  from?: Date;
  until?: Date;
  /**
   * The key type. The default is an elliptic curve, which is fast to generate; a number is the size of an RSA
   * key.
   */
  key?: number | 'ed25519';
  digest?: Digest;
  /** The first byte of the certificate's keyUsage bit string. */
  usage?: number;
  ca?: boolean;
  pathLength?: number;
  purposes?: string[];
  serialNumber?: string;
  otherNames?: Buffer[];
  crlUrl?: string;
  extensions?: Buffer[];
};

let serials = 0x10_00_00;

const keysOf = (kind: Profile['key']) => {
  if (kind === 'ed25519') return generateKeyPairSync('ed25519');
  return kind
    ? generateKeyPairSync('rsa', { modulusLength: kind })
    : generateKeyPairSync('ec', { namedCurve: 'P-256' });
};

/** Issues a certificate, which is self-signed if there is no issuer. */
export const issue = (name: string, issuer: Identity | undefined, profile: Profile = {}): Identity => {
  const { from = inDays(-400), until = inDays(400), digest = 'sha256', ca, pathLength, purposes } = profile;
  const { usage = ca ? 0x06 : 0xc0, serialNumber, otherNames, crlUrl } = profile;
  const { publicKey, privateKey: key } = keysOf(profile.key);
  const part = (id: string, tag: number, text: string) =>
    der(0x31, sequence(oid(id), der(tag, Buffer.from(text))));
  const subject = sequence(
    part('2.5.4.3', 0x0c, name),
    ...(serialNumber ? [part('2.5.4.5', 0x13, serialNumber)] : []),
  );
  const constraints = ca ? [yes, ...(pathLength === undefined ? [] : [integer(pathLength)])] : [];
  const extensions = [
    extension('2.5.29.19', sequence(...constraints), true),
    extension('2.5.29.15', der(3, Buffer.of(Math.log2(usage & -usage), usage)), true),
    ...(purposes ? [extension('2.5.29.37', sequence(...purposes.map(oid)), true)] : []),
    ...(otherNames ? [extension('2.5.29.17', sequence(...otherNames))] : []),
    ...(crlUrl ? [extension('2.5.29.31', sequence(distributionPoint(crlUrl)))] : []),
    ...(profile.extensions ?? []),
  ];
  const by = issuer ?? { key, subject };
  const serial = integer(++serials);
  const data = sequence(
    der(0xa0, integer(2)),
    serial,
    algorithmOf(by.key, digest),
    by.subject,
    sequence(time(from), time(until)),
    subject,
    publicKey.export({ type: 'spki', format: 'der' }),
    der(0xa3, sequence(...extensions)),
  );
  return { certificate: signed(data, by.key, digest), key, subject, issuer: by.subject, serial };
};

export type CrlOptions = {
  revoked?: { identity: Pick<Identity, 'serial'>; at: Date; extensions?: Buffer[] }[];
  from?: Date;
  until?: Date;
  extensions?: Buffer[];
};

export const crlOf = (issuer: Identity, options: CrlOptions = {}): Buffer => {
  const { revoked = [], from = inDays(-1), until = inDays(30), extensions = [] } = options;
  const entries = revoked.map(({ identity, at, extensions: more }) =>
    sequence(identity.serial, time(at), ...(more ? [sequence(...more)] : [])),
  );
  const data = sequence(
    integer(1),
    algorithmOf(issuer.key, 'sha256'),
    issuer.subject,
    time(from),
    time(until),
    ...(entries.length > 0 ? [sequence(Buffer.concat(entries))] : []),
    der(0xa0, sequence(extension('2.5.29.20', integer(1)), ...extensions)),
  );
  return signed(data, issuer.key, 'sha256');
};

export type CmsOptions = {
  digest?: Digest;
  /** Certificates to embed alongside the signer's. */
  chain?: Identity[];
  timestamp?: { by: Identity; at: Date; over?: Buffer };
  /** Whether to use BER indefinite lengths, as gov.br does. */
  ber?: boolean;
  /** Puts the content inside, as in a `.p7s` with its document. */
  attached?: boolean;
  signingTime?: Date;
};

const dataType = '1.2.840.113549.1.7.1';

export const cmsOf = (
  content: Buffer,
  signer: Identity,
  options: CmsOptions = {},
  type = dataType,
): Buffer => {
  const { digest = 'sha256', chain = [], timestamp, ber, attached, signingTime } = options;
  const attribute = (id: string, value: Buffer) =>
    sequence(oid(`1.2.840.113549.1.9.${id}`), der(0x31, value));
  const attributes = [
    attribute('3', oid(type)),
    attribute('4', octets(hashOf(digest, content))),
    ...(signingTime ? [attribute('5', generalizedTime(signingTime))] : []),
    attribute('16.2.47', sequence(sequence(sequence(octets(hashOf('sha256', signer.certificate)))))),
  ].sort(Buffer.compare);
  const signature = signWith(signer.key, digest, der(0x31, ...attributes));
  const token =
    timestamp && timestampOf(hashOf('sha256', timestamp.over ?? signature), timestamp.by, timestamp.at);
  const info = sequence(
    integer(1),
    sequence(signer.issuer, signer.serial),
    sequence(oid(digestIds[digest])),
    der(0xa0, ...attributes),
    algorithmOf(signer.key, digest),
    octets(signature),
    ...(token ? [der(0xa1, attribute('16.2.14', token))] : []),
  );
  const wrap = (tag: number, ...parts: Buffer[]) =>
    ber ? Buffer.concat([Buffer.of(tag, 0x80), ...parts, Buffer.of(0, 0)]) : der(tag, ...parts);
  const body = wrap(
    0x30,
    integer(type === dataType ? 1 : 3),
    der(0x31, sequence(oid(digestIds[digest]))),
    sequence(oid(type), ...(type === dataType && !attached ? [] : [der(0xa0, octets(content))])),
    der(0xa0, ...[signer, ...chain].map(({ certificate }) => certificate)),
    der(0x31, info),
  );
  return wrap(0x30, oid('1.2.840.113549.1.7.2'), wrap(0xa0, body));
};

/** A timestamp token for a SHA-256 digest. `nonce` is an encoded integer. */
export const timestampOf = (digest: Buffer, by: Identity, at: Date, nonce?: Buffer): Buffer => {
  const imprint = sequence(sequence(oid(digestIds.sha256)), octets(digest));
  const info = sequence(
    integer(1),
    oid('2.999.1'),
    imprint,
    integer(++serials),
    generalizedTime(at),
    ...(nonce ? [nonce] : []),
  );
  return cmsOf(info, by, {}, '1.2.840.113549.1.9.16.1.4');
};

export const timeStamping = '1.3.6.1.5.5.7.3.8';

/** A root, a CA below it with current CRLs, a timestamp authority, and certificates of each of ICP-Brasil's kinds. */
export const testAuthority = () => {
  const lasting = { from: inDays(-2_000), until: inDays(4_000) };
  const root = issue('Raiz de Teste', undefined, { ca: true, ...lasting });
  const ca = issue('AC de Teste', root, { ca: true, ...lasting });
  const tsa = issue('Carimbo de Teste', ca, { purposes: [timeStamping], ...lasting });
  const [certificates, crls] = [
    [root.certificate, ca.certificate],
    [crlOf(root), crlOf(ca)],
  ];
  const trustPem = [
    ...certificates.map((one) => pem('CERTIFICATE', one)),
    ...crls.map((one) => pem('X509 CRL', one)),
  ].join('');
  const personData = (cpf: string): string => `01011980${cpf}${'0'.repeat(26)}`;
  return {
    root,
    ca,
    tsa,
    trust: { certificates, crls, skipped: [] },
    trustPem,
    /** Writes the trust store into a folder, and returns the value for SIGNATURE_TRUST. */
    writeTrust: async (folder: string): Promise<string> => {
      await mkdir(folder, { recursive: true });
      await writeFile(join(folder, 'trust.pem'), trustPem);
      return join(folder, 'trust.pem');
    },
    person: (name: string, cpf: string, profile: Profile = {}, by = ca): Identity =>
      issue(`${name}:${cpf}`, by, { otherNames: [otherName('2.16.76.1.3.1', personData(cpf))], ...profile }),
    company: (name: string, cnpj: string, responsibleCpf: string): Identity =>
      issue(`${name}:${cnpj}`, ca, {
        otherNames: [
          otherName('2.16.76.1.3.4', personData(responsibleCpf)),
          otherName('2.16.76.1.3.3', cnpj),
        ],
      }),
    seal: (name: string, cnpj: string): Identity =>
      issue(name, ca, {
        serialNumber: cnpj,
        extensions: [extension('2.5.29.32', sequence(sequence(oid('2.16.76.1.2.201.1'))))],
      }),
  };
};

export type TestAuthority = ReturnType<typeof testAuthority>;
