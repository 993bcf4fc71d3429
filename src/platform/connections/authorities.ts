import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { messageOf } from '../../shared/errors.ts';
import { ExpectedError } from '../errors.ts';

/** Reads a PEM file of certificate authorities. @throws ExpectedError if it has none, or one is damaged */
export const readAuthorities = (file: string): X509Certificate[] => {
  try {
    const blocks = readFileSync(file, 'utf8')
      .split(/(?=-----BEGIN CERTIFICATE-----)/)
      .filter((block) => block.startsWith('-----BEGIN CERTIFICATE-----'));
    if (blocks.length === 0) throw new Error('found none');
    return blocks.map((block) => new X509Certificate(block));
  } catch (error) {
    throw new ExpectedError(`${file}: expected certificates in PEM format: ${messageOf(error)}`);
  }
};

/**
 * Makes this thread trust the authorities of the configuration folder. Node reads NODE_EXTRA_CA_CERTS only when a
 * process starts, and keeps the list per thread, so every thread that opens connections must call this.
 */
export const trustConfiguredAuthorities = (env: NodeJS.ProcessEnv = process.env): void => {
  const { NODE_EXTRA_CA_CERTS: file, LASTRO_CONFIG_ROOT: root } = env;
  if (!root || !file?.startsWith(root)) return;
  setDefaultCACertificates([...getCACertificates('default'), ...readAuthorities(file).map(String)]);
};
