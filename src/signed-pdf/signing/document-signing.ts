import { createPrivateKey, generateKeyPair, hkdfSync, randomBytes, X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Signer, SignPdf } from '@signpdf/signpdf';
import forge from 'node-forge';
import type { Config } from '../../platform/config.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { Problem } from '../../platform/http/problem.ts';
import { homeSecret } from '../../platform/security/home-secret.ts';
import { ObjectExistsError, ObjectNotFoundError, readText, type Store } from '../../platform/store/store.ts';
import { messageOf } from '../../shared/errors.ts';
import { certificateHash } from './certificate-hash.ts';
import { openDocumentTimestamps, type Stamp, type TimestampSettings } from './document-timestamps.ts';
import { cmsSignature, type SigningIdentity } from './pades.ts';

/**
 * Signs the bank's PDFs at PAdES level B-B, or B-LT if a timestamp authority is configured, so that any PDF
 * viewer shows who issued them.
 */
export type DocumentSigner = {
  /** Identifies the certificate: `sha256:` and the hash of its DER form. */
  readonly certificateHash: string;
  readonly expiresAt: Date;
  /**
   * Signs a PDF that has a `signaturePlaceholder`.
   * @throws Problem `unavailable` if the certificate is not valid at `at`, or the timestamp authority fails
   */
  readonly sign: (pdf: Buffer, at: Date) => Promise<Buffer>;
};

/**
 * Generates a self-signed RSA certificate. PDF readers all support RSA, but hardly any supports Ed25519,
 * which order certificates use.
 */
const makeIdentity = async (name: string): Promise<string> => {
  const { privateKey, publicKey } = await promisify(generateKeyPair)('rsa', {
    modulusLength: 2_048,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
  const certificate = forge.pki.createCertificate();
  certificate.publicKey = forge.pki.publicKeyFromPem(publicKey);
  certificate.serialNumber = `01${randomBytes(15).toString('hex')}`;
  certificate.validity.notAfter.setFullYear(certificate.validity.notBefore.getFullYear() + 10);
  // node-forge expects the ASN.1 string type (UTF8String) here, but its typings declare a tag class, hence
  // the cast.
  const valueTagClass = forge.asn1.Type.UTF8 as unknown as forge.asn1.Class;
  const subject = [{ name: 'commonName', value: name, valueTagClass }];
  certificate.setSubject(subject);
  certificate.setIssuer(subject);
  certificate.setExtensions([
    { name: 'keyUsage', critical: true, digitalSignature: true, nonRepudiation: true },
  ]);
  certificate.sign(forge.pki.privateKeyFromPem(privateKey), forge.md.sha256.create());
  return privateKey + forge.pki.certificateToPem(certificate);
};

const fromPem = (text: string, passphrase?: string): SigningIdentity => ({
  key: createPrivateKey({ key: text, passphrase }),
  certificate: new X509Certificate(text.slice(text.indexOf('-----BEGIN CERTIFICATE'))),
  issuers: [],
});

/**
 * The object store and secret shared by all processes of a multi-machine installation. `secret` must never
 * change.
 */
export type SharedPlace = { readonly store: Store; readonly secret: string };

/**
 * Loads or generates the installation's certificate in the object store. Its private key is encrypted,
 * because query engines also read the store. If several processes start at once, all use the certificate that
 * was written first.
 */
const sharedIdentity = async ({ store, secret }: SharedPlace, name: string): Promise<SigningIdentity> => {
  const derive = (use: string, bytes: number): string =>
    Buffer.from(hkdfSync('sha256', secret, '', `lastro document certificate ${use}`, bytes)).toString('hex');
  const [path, passphrase] = [
    `installation/document-certificate-${derive('name', 8)}.pem`,
    derive('key', 32),
  ];
  const found = await readText(store, path).catch((error: unknown) => {
    if (!(error instanceof ObjectNotFoundError)) throw error;
  });
  if (found) return fromPem(found, passphrase);
  const { key, certificate } = fromPem(await makeIdentity(name));
  const encrypted = key.export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase });
  await store.put(path, `${encrypted}${certificate}`, { ifNoneMatch: true }).catch((error: unknown) => {
    if (!(error instanceof ObjectExistsError)) throw error;
  });
  return fromPem(await readText(store, path), passphrase);
};

/**
 * Loads or generates the self-signed certificate for signing PDFs. One that is already in LASTRO_HOME is used
 * even if a shared object store is given.
 */
const generatedIdentity = async (
  home: string,
  name: string,
  shared?: SharedPlace,
): Promise<SigningIdentity> => {
  const path = join(home, 'document-certificate.pem');
  if (shared && !existsSync(path)) return sharedIdentity(shared, name);
  return fromPem(await homeSecret(path, () => makeIdentity(name)));
};

/**
 * Opens a PKCS#12 file. Its MAC takes the password as UTF-16, and PBES2 encryption (OpenSSL 3's default) as
 * UTF-8, but node-forge passes the same text to both. So if the MAC is right and decryption fails, this
 * retries with the password's UTF-8 bytes.
 */
const openPkcs12 = (file: forge.asn1.Asn1, password: string): forge.pkcs12.Pkcs12Pfx => {
  try {
    return forge.pkcs12.pkcs12FromAsn1(file, password);
  } catch (error) {
    const bytes = forge.util.encodeUtf8(password);
    if (bytes === password || /MAC/.test(messageOf(error))) throw error;
    return forge.pkcs12.pkcs12FromAsn1({ ...file, value: file.value.slice(0, 2) }, bytes);
  }
};

const fromPkcs12 = (file: Buffer, password: string): SigningIdentity => {
  const store = openPkcs12(forge.asn1.fromDer(file.toString('binary')), password);
  const bags = (type: string) => store.getBags({ bagType: type })[type] ?? [];
  const { pkcs8ShroudedKeyBag, keyBag, certBag } = forge.pki.oids;
  const [found] = [...bags(pkcs8ShroudedKeyBag ?? ''), ...bags(keyBag ?? '')];
  if (!found?.key || !('n' in found.key)) throw new Error('it has no private RSA key');
  const key = createPrivateKey(forge.pki.privateKeyToPem(found.key));
  // forge leaves a certificate that it cannot interpret, such as an issuer's with an EC key, as plain ASN.1.
  const chain = bags(certBag ?? '').map(({ cert, asn1 }) => {
    const der = forge.asn1.toDer(cert ? forge.pki.certificateToAsn1(cert) : asn1).getBytes();
    return new X509Certificate(Buffer.from(der, 'binary'));
  });
  const certificate = chain.find((one) => one.checkPrivateKey(key));
  if (!certificate) throw new Error('it has no certificate for its private key');
  return { key, certificate, issuers: chain.filter((one) => one !== certificate) };
};

/** Clock skew tolerance: a newly generated certificate's start time may be ahead of the database's clock. */
const clockSkewMs = 5 * 60_000;

/**
 * Reads a PKCS#12 file by path, or as base64 if no such file exists. The value may be the key itself, so
 * errors do not quote it.
 */
export const readIdentity = async (given: string, password: string): Promise<SigningIdentity> => {
  const isFile = existsSync(given);
  try {
    return fromPkcs12(isFile ? await readFile(given) : Buffer.from(given, 'base64'), password);
  } catch (error) {
    throw new ExpectedError(
      `DOCUMENT_CERTIFICATE: expected a PKCS#12 file (.pfx, .p12) that DOCUMENT_CERTIFICATE_PASSWORD opens, found ${isFile ? given : 'inline text, or the path of a file that does not exist'}: ${messageOf(error)}`,
    );
  }
};

/**
 * Opens the PDF signer, with the certificate in `DOCUMENT_CERTIFICATE` or else a self-signed one, which PDF
 * readers show as unknown. The self-signed certificate is generated once, in the object store of `shared` if
 * given, otherwise in LASTRO_HOME.
 * @throws ExpectedError if the file cannot be read or decrypted
 * @param onIncomplete is told what validation data a timestamped PDF lacks
 */
export const openDocumentSigning = async (
  config: Pick<
    Config,
    'DOCUMENT_CERTIFICATE' | 'DOCUMENT_CERTIFICATE_PASSWORD' | 'BANK_NAME' | 'LASTRO_HOME'
  > &
    TimestampSettings,
  shared?: SharedPlace,
  onIncomplete?: (missing: Stamp['missing']) => void,
): Promise<DocumentSigner> => {
  const {
    DOCUMENT_CERTIFICATE: given,
    DOCUMENT_CERTIFICATE_PASSWORD: password = '',
    BANK_NAME,
    LASTRO_HOME,
  } = config;
  const identity =
    given === undefined
      ? await generatedIdentity(LASTRO_HOME, BANK_NAME, shared)
      : await readIdentity(given, password);
  const timestamps = await openDocumentTimestamps(config, identity);
  const sign = async (pdf: Buffer, at: Date): Promise<Buffer> => {
    let stamp: Stamp | undefined;
    const timestamp = async (signature: Buffer): Promise<Buffer | undefined> => {
      stamp = await timestamps?.(signature);
      return stamp?.token;
    };
    const signer = Object.assign(new Signer(), {
      sign: (content: Buffer) => cmsSignature(identity, content, timestamp),
    });
    const signed = await new SignPdf().sign(pdf, signer, at);
    if (stamp?.missing.length) onIncomplete?.(stamp.missing);
    return stamp ? stamp.embed(signed) : signed;
  };
  const { validFromDate, validToDate } = identity.certificate;
  const remedy =
    given === undefined
      ? 'Set DOCUMENT_CERTIFICATE, or delete the generated certificate (document-certificate.pem in LASTRO_HOME, or under installation/ in the object store), and restart the API.'
      : 'Replace DOCUMENT_CERTIFICATE and restart the API.';
  return {
    certificateHash: certificateHash(identity.certificate),
    expiresAt: validToDate,
    sign: async (pdf, at) => {
      if (at <= validToDate && at.getTime() >= validFromDate.getTime() - clockSkewMs) return sign(pdf, at);
      const state =
        at > validToDate
          ? `expired on ${validToDate.toISOString()}`
          : `is not valid before ${validFromDate.toISOString()}`;
      throw new Problem(
        'unavailable',
        `Cannot issue the PDF: the document signing certificate ${state}. ${remedy}`,
        {
          members: { reason: 'document_certificate_invalid' },
        },
      );
    },
  };
};
