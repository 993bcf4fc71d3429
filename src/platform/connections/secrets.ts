import { readFileSync } from 'node:fs';
import { createSecureContext, getCACertificates, type SecureContext } from 'node:tls';
import { codeOf, messageOf } from '../../shared/errors.ts';
import type { Secret, TlsSettings } from './definition.ts';
import { ConnectionError } from './errors.ts';

const readBytes = (path: string): Buffer => {
  try {
    return readFileSync(path);
  } catch (error) {
    throw new ConnectionError('credentials', `the file ${path} cannot be read (${codeOf(error)})`);
  }
};

/** A secret's current value. @throws ConnectionError if its variable or file is missing or empty */
export const secretValue = (secret: Secret): string => {
  if (typeof secret === 'string') return secret;
  const value = 'env' in secret ? process.env[secret.env] : readBytes(secret.file).toString().trim();
  if (value) return value;
  const source = 'env' in secret ? `environment variable ${secret.env}` : `file ${secret.file}`;
  throw new ConnectionError('credentials', `the ${source} is empty or not set`);
};

/** The text of a certificate or key, from its file or variable. */
export const pemOf = (source: TlsSettings['ca']): string | undefined =>
  source === undefined ? undefined : secretValue(typeof source === 'string' ? { file: source } : source);

/**
 * Loads a connection's certificates. `tls.ca` replaces the public authorities, unless `publicToo` is set.
 * @throws ConnectionError if a file is missing, or the key cannot be decrypted or does not match
 */
export const tlsOptionsOf = (
  { ca, cert, key, pfx, passphrase, serverName }: TlsSettings,
  { publicToo = false } = {},
): { secureContext: SecureContext; servername?: string } => {
  const authorities = pemOf(ca);
  // OpenSSL silently ignores text that is not a certificate, and would then trust no server.
  if (authorities !== undefined && !authorities.includes('-----BEGIN CERTIFICATE-----'))
    throw new ConnectionError('credentials', 'tls.ca: expected certificates in PEM format');
  const material = {
    ca: authorities && [authorities, ...(publicToo ? getCACertificates('default') : [])],
    cert: pemOf(cert),
    key: pemOf(key),
    pfx: pfx && readBytes(pfx),
    passphrase: passphrase && secretValue(passphrase),
  };
  try {
    return {
      secureContext: createSecureContext(material),
      ...(serverName ? { servername: serverName } : {}),
    };
  } catch (error) {
    throw new ConnectionError('credentials', `the client certificate cannot be loaded: ${messageOf(error)}`);
  }
};
