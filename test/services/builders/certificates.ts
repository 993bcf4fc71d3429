import { spawnSync } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import forge from 'node-forge';

/** Why tests that run the `openssl` program are skipped; undefined if it is installed. */
export const opensslMissing =
  spawnSync('openssl', ['version']).error && 'the openssl program is not installed';

type Issued = { certificate: forge.pki.Certificate; key: forge.pki.rsa.PrivateKey };

/** Writes NAME.pem and NAME.key. Without an issuer, it creates a self-signed CA certificate. */
const issue = (folder: string, name: string, issuer?: Issued): Issued => {
  const pem = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({
    type: 'pkcs8',
    format: 'pem',
  });
  const key = forge.pki.privateKeyFromPem(String(pem));
  const certificate = forge.pki.createCertificate();
  certificate.publicKey = forge.pki.setRsaPublicKey(key.n, key.e);
  certificate.serialNumber = `01${Buffer.from(name).toString('hex')}`;
  certificate.validity.notBefore = new Date(Date.now() - 86_400_000);
  certificate.validity.notAfter = new Date(Date.now() + 90 * 86_400_000);
  certificate.setSubject([{ name: 'commonName', value: issuer ? name : `Test CA ${folder.slice(-6)}` }]);
  certificate.setIssuer((issuer?.certificate ?? certificate).subject.attributes);
  const altNames = [
    { type: 2, value: 'localhost' },
    { type: 7, ip: '127.0.0.1' },
  ];
  certificate.setExtensions([
    { name: 'basicConstraints', cA: !issuer },
    { name: 'subjectAltName', altNames },
  ]);
  certificate.sign(issuer?.key ?? key, forge.md.sha256.create());
  writeFileSync(join(folder, `${name}.key`), pem);
  writeFileSync(join(folder, `${name}.pem`), forge.pki.certificateToPem(certificate).replaceAll('\r', ''));
  return { certificate, key };
};

/** A new certificate authority with a server certificate for this machine and a client certificate. */
export const makeCertificates = async () => {
  const folder = await mkdtemp(join(tmpdir(), 'lastro-certs-'));
  const authority = issue(folder, 'ca');
  for (const name of ['server', 'client']) issue(folder, name, authority);
  const text = (name: string): string => readFileSync(join(folder, name), 'utf8');
  return {
    folder,
    /** File paths, for a connection's `tls` option. */
    client: { ca: join(folder, 'ca.pem'), cert: join(folder, 'client.pem'), key: join(folder, 'client.key') },
    /** PEM contents, for a Node TLS server. */
    server: { ca: text('ca.pem'), cert: text('server.pem'), key: text('server.key') },
    remove: () => rm(folder, { recursive: true, force: true }),
  };
};

export type Certificates = Awaited<ReturnType<typeof makeCertificates>>;
