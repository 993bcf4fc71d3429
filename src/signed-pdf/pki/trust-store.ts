import { readdir, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { ExpectedError } from '../../platform/errors.ts';
import { chunksOf, type Source } from '../../platform/io/source.ts';
import { decodeText } from '../../platform/io/text-file.ts';
import { isZip, openZip } from '../../platform/io/zip.ts';
import { messageOf } from '../../shared/errors.ts';
import type { TrustStore } from '../contract.ts';
import { readable } from '../refusal.ts';
import { bufferOf } from './asn1.ts';
import { readCertificate } from './certificate.ts';
import { bundleOf } from './cms.ts';
import { readCrl } from './crl.ts';

const limits = { files: 5_000, bytes: 256 * 1_048_576 };

type Found = {
  readonly certificates: Map<string, Uint8Array>;
  readonly crls: Uint8Array[];
  readonly skipped: { name: string; reason: string }[];
  files: number;
  bytes: number;
};

const refused = (problem: string): ExpectedError => new ExpectedError(`SIGNATURE_TRUST: ${problem}`);

/** A file that is not text has no PEM or base64 in it. */
const textOf = (bytes: Buffer): string => {
  try {
    return decodeText(bytes, 'the file');
  } catch {
    return '';
  }
};

/** The DER values of a file that is DER, PEM or bare base64. A PEM block that is cut off gives an unreadable value. */
export const derValuesOf = (file: Uint8Array): Buffer[] => {
  const bytes = bufferOf(file);
  if (bytes[0] === 0x30 && (bytes[1] ?? 0) >= 0x80) return [bytes];
  const text = textOf(bytes);
  const blocks = [...text.matchAll(/-----BEGIN [A-Z\d ]+-----([^-]*)/g)].map(([, body = '']) => body);
  return (blocks.length > 0 ? blocks : [text]).map((body) => Buffer.from(body, 'base64'));
};

const addValue = (found: Found, name: string, der: Buffer): void => {
  // The DER bytes are copied, so that a worker thread receives only them and not the whole underlying buffer.
  const [certificate] = readable([der], readCertificate);
  if (certificate) found.certificates.set(certificate.sha256, new Uint8Array(der));
  else if (readable([der], readCrl).length > 0) found.crls.push(new Uint8Array(der));
  else found.skipped.push({ name, reason: 'not a certificate or CRL, or its type of key is not supported' });
};

const collect = async (found: Found, chunks: AsyncIterable<Buffer>): Promise<Buffer> => {
  if (++found.files > limits.files) throw refused(`expected at most ${limits.files} files`);
  const parts: Buffer[] = [];
  for await (const chunk of chunks) {
    found.bytes += chunk.length;
    if (found.bytes > limits.bytes) throw refused(`expected at most ${limits.bytes / 1_048_576} MiB`);
    parts.push(chunk);
  }
  return Buffer.concat(parts);
};

/**
 * Runs `step` to read one trust store entry. If it fails, the entry is recorded as skipped. Only exceeding
 * the file count or size limit stops the remaining entries from being read.
 */
const orSkip = (found: Found, name: string, step: () => Promise<void>): Promise<void> =>
  step().catch((error: unknown) => {
    if (found.files > limits.files || found.bytes > limits.bytes) throw error;
    found.skipped.push({ name, reason: messageOf(error) });
  });

const addFile = (found: Found, name: string, bytes: Buffer): void => {
  const values = derValuesOf(bytes).flatMap((der) => readable([der], bundleOf)[0] ?? [der]);
  for (const [index, der] of values.entries())
    addValue(found, values.length > 1 ? `${name}, entry ${index + 1}` : name, der);
};

/** Kubernetes keeps second copies of mounted files in `..data`, and macOS adds `._NAME` to archives. */
const isHidden = (path: string): boolean => basename(path).startsWith('.');

const addArchive = async (found: Found, source: Source): Promise<void> => {
  using zip = await openZip(source);
  for (const entry of zip.entries.filter(({ name }) => !isHidden(name))) {
    const name = `${source.name}/${entry.name}`;
    await orSkip(found, name, async () => addFile(found, name, await collect(found, entry.chunks())));
  }
};

const addPath = async (found: Found, path: string, name: string, depth: number): Promise<void> => {
  const kind = await stat(path);
  if (kind.isFile()) {
    const bytes = await collect(found, chunksOf({ name, path }));
    return isZip(bytes) ? addArchive(found, { name, bytes }) : addFile(found, name, bytes);
  }
  if (!kind.isDirectory() || depth > 3) throw new Error('not a file, or more than three folders deep');
  for (const entry of (await readdir(path)).filter((one) => !isHidden(one)).sort()) {
    const inner = `${name}/${entry}`;
    await orSkip(found, inner, () => addPath(found, join(path, entry), inner, depth + 1));
  }
};

/**
 * Reads certificates and CRLs from a file (PEM, DER, PKCS#7 or zip) or a folder of such files. Entries that cannot be
 * read are listed in `skipped`.
 * @throws ExpectedError if the path cannot be read, has no certificate, or exceeds a limit
 */
export const readTrustStore = async (path: string): Promise<TrustStore> => {
  const found: Found = { certificates: new Map(), crls: [], skipped: [], files: 0, bytes: 0 };
  await orSkip(found, basename(path), () => addPath(found, path, basename(path), 0));
  const { certificates, crls, skipped } = found;
  if (certificates.size === 0)
    throw refused(
      `expected certificates in PEM, DER or PKCS#7, or a folder or zip of them, found none in ${path}${skipped[0] ? ` (${skipped[0].reason})` : ''}`,
    );
  return { certificates: [...certificates.values()], crls, skipped };
};
