import { hash, randomBytes } from 'node:crypto';
import { PDF, PdfArray, PdfDict, PdfStream } from '@libpdf/core';
import { Integer, OctetString } from 'asn1js';
import * as pkijs from 'pkijs';
import type { Config } from '../platform/config.ts';
import { connectionsOf } from '../platform/connections/connections.ts';
import type { HttpConnection } from '../platform/connections/definition.ts';
import { openHttpClient } from '../platform/connections/http-client.ts';
import { watchTrustStore } from './check-pdf.ts';
import { openCrlFetcher } from './crl-fetcher.ts';
import { childrenOf, contentsOf, encodingOf, parseAsn1 } from './pki/asn1.ts';
import {
  type Certificate,
  commonName,
  crlAddressesOf,
  isSelfSigned,
  readCertificate,
  signedBy,
} from './pki/certificate.ts';
import { readCms, signerOf } from './pki/cms.ts';
import { clockSkewMs, readCrl, revocationOf } from './pki/crl.ts';
import { checkTimestamp, verifyTimestamp } from './pki/timestamp.ts';
import { attempt, Refusal, readable } from './refusal.ts';

// Upgrades a PAdES signature from level B-B to B-LT (ETSI EN 319 142-1, 6.3) by adding a timestamp and
// validation data.

const sha256Id = '2.16.840.1.101.3.4.2.1';

const tokenIn = (response: Uint8Array): Buffer => {
  const [status, token] = childrenOf(parseAsn1(response));
  const code = contentsOf(childrenOf(status)[0]).readUInt8();
  if (code > 1 || !token) throw new Refusal('bad_timestamp', `It refused the request with status ${code}.`);
  return encodingOf(token);
};

/**
 * Asks an RFC 3161 timestamp authority for a token over some bytes. Only their SHA-256 is sent.
 * @throws if the authority does not respond in time, refuses, or sends a token that is not for this request
 */
export const requestTimestamp = async (connection: HttpConnection, content: Buffer): Promise<Buffer> => {
  const nonce = new Integer({ valueHex: Uint8Array.of(1, ...randomBytes(15)) });
  const messageImprint = new pkijs.MessageImprint({
    hashAlgorithm: new pkijs.AlgorithmIdentifier({ algorithmId: sha256Id }),
    hashedMessage: new OctetString({ valueHex: new Uint8Array(hash('sha256', content, 'buffer')) }),
  });
  const request = new pkijs.TimeStampReq({ version: 1, messageImprint, nonce, certReq: true });
  const client = openHttpClient(connection);
  const { status, body } = await client
    .send({
      method: 'POST',
      url: connection.url,
      headers: { 'content-type': 'application/timestamp-query' },
      body: new Uint8Array(request.toSchema().toBER()),
      timeoutMs: 10_000,
    })
    .finally(client.close);
  if (status !== 200) throw new Error(`It responded with status ${status}.`);
  const token = attempt('Its response', () => {
    const bytes = tokenIn(body);
    const timestamp = verifyTimestamp(readCms(bytes), [content]);
    if (!timestamp.info.nonce?.isEqual(nonce))
      throw new Refusal('bad_timestamp', 'Its token answers another request.');
    checkTimestamp(timestamp, new Date());
    if (+timestamp.info.genTime < Date.now() - clockSkewMs)
      throw new Refusal('bad_timestamp', "Its clock is more than five minutes behind this machine's.");
    return bytes;
  });
  if (token instanceof Refusal) throw token;
  return token;
};

export type ValidationData = {
  readonly certificates: readonly Buffer[];
  readonly crls: readonly Buffer[];
  /** The validation data that could not be found, such as `a current CRL of "AC X"`. */
  readonly missing: readonly string[];
  /** The names of revoked certificates. */
  readonly revoked: readonly string[];
};

/**
 * Returns a certificate's chain: the certificate, then its issuers, up to the root or the last issuer found
 * in `pool`.
 */
const pathOf = (certificate: Certificate, pool: readonly Certificate[]): Certificate[] => {
  const others = pool.filter(({ sha256 }) => sha256 !== certificate.sha256);
  const issuer = others
    .filter(
      (one) => one.fields.subject.isEqual(certificate.fields.issuer) && signedBy(certificate.signed, one),
    )
    .sort((one, other) => +other.notAfter - +one.notAfter)[0];
  return issuer && !isSelfSigned(certificate) ? [certificate, ...pathOf(issuer, others)] : [certificate];
};

const nameOf = (name: pkijs.RelativeDistinguishedNames): string => `"${commonName(name) ?? 'unnamed'}"`;

/**
 * Collects the certificate chains and current CRLs of a signer (the first certificate in `own`, if any) and
 * of the authority that issued a timestamp token. They are taken from `own`, the token, SIGNATURE_TRUST and
 * the connection `signatures.revocation`.
 */
export const openValidationData = (
  config: Partial<Pick<Config, 'SIGNATURE_TRUST' | 'LASTRO_CONNECTIONS'>>,
): ((own: readonly Buffer[], token: Buffer) => Promise<ValidationData>) => {
  const trustStore = watchTrustStore(config.SIGNATURE_TRUST);
  // These certificates need not chain to the trust store, so their addresses are called only if the operator says so.
  const fetchCrls = openCrlFetcher(() => connectionsOf(config).signatures.revocation);
  const parsed = new WeakMap<object, Certificate[]>();
  return async (own, token) => {
    const [trust, cms, now] = [await trustStore(), readCms(token), new Date()];
    if (trust && !parsed.has(trust)) parsed.set(trust, readable(trust.certificates, readCertificate));
    const signers = readable(own, readCertificate);
    const pool = [...signers, ...cms.certificates, ...((trust && parsed.get(trust)) ?? [])];
    const stored = readable([...(trust?.crls ?? []), ...cms.crls], readCrl);
    const [certificates, crls] = [new Map<string, Buffer>(), new Map<string, Buffer>()];
    const [missing, revoked] = [new Set<string>(), new Set<string>()];
    for (const path of [...signers.slice(0, 1), signerOf(cms)].map((leaf) => pathOf(leaf, pool)))
      for (const [index, certificate] of path.entries()) {
        certificates.set(certificate.sha256, certificate.der);
        const [issuer, issuerName] = [path[index + 1], nameOf(certificate.fields.issuer)];
        if (!issuer) {
          if (!isSelfSigned(certificate)) missing.add(`the certificate of ${issuerName}`);
          continue;
        }
        const fetched = readable(await fetchCrls(crlAddressesOf(certificate)), readCrl);
        const lists = { crls: [...stored, ...fetched], at: now, now };
        const { revokedAt, evidence } = revocationOf(certificate, issuer, lists);
        if (revokedAt) revoked.add(nameOf(certificate.fields.subject));
        if (evidence) crls.set(hash('sha256', evidence.der), evidence.der);
        else missing.add(`a current CRL of ${issuerName}`);
      }
    return {
      certificates: [...certificates.values()],
      crls: [...crls.values()],
      missing: [...missing],
      revoked: [...revoked],
    };
  };
};

/** Appends a document security store (ETSI EN 319 142-1, 5.4) to a signed PDF. */
export const withValidationData = async (
  signed: Buffer,
  { certificates, crls }: ValidationData,
): Promise<Buffer> => {
  const pdf = await PDF.load(new Uint8Array(signed), { lenient: false });
  const streams = (values: readonly Buffer[]): PdfArray =>
    new PdfArray(values.map((der) => pdf.register(PdfStream.fromDict({}, new Uint8Array(der)))));
  const store = PdfDict.of({ Certs: streams(certificates), ...(crls.length > 0 && { CRLs: streams(crls) }) });
  pdf.getCatalog().set('DSS', pdf.register(store));
  const saved = Buffer.from(await pdf.save({ incremental: true }));
  // If the PDF library cannot append an incremental update, it rewrites the whole file, which would break the
  // signature.
  if (!saved.subarray(0, signed.length).equals(signed)) throw new Error('expected an incremental update');
  return saved;
};
