import { realpath, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Config } from '../../platform/config.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { S3Options } from '../../platform/store/s3.ts';
import { s3Location } from '../../platform/store/s3-location.ts';

/** Location of the input files. It is plain data, so that each worker thread can open it itself. */
export type Source =
  | { readonly kind: 'directory'; readonly url: string; readonly root: string }
  | { readonly kind: 's3'; readonly url: string; readonly s3: Omit<S3Options, 'clock'> };

/** Returns the connection options for an S3 source. */
export const s3Options = (config: Config): Omit<S3Options, 'clock'> => ({
  region: config.AWS_REGION,
  endpoint: config.AWS_ENDPOINT_URL,
});

/**
 * Resolves a source argument: `s3://bucket/prefix`, or a directory, which is converted to its real path so
 * that each location has one URL.
 * @throws ExpectedError if the directory does not exist
 */
export const openSource = async (location: string, s3: Omit<S3Options, 'clock'>): Promise<Source> => {
  if (/^s3:\/\/[^/]+/.test(location)) {
    // An invalid bucket name must throw here, before the reader threads meet it.
    s3Location(location, s3);
    return { kind: 's3', url: location.replace(/\/+$/, ''), s3 };
  }

  const path = location.startsWith('file://')
    ? decodeURIComponent(new URL(location).pathname)
    : resolve(location);
  const root = await realpath(path).catch(() => undefined);
  if (root === undefined || !(await stat(root)).isDirectory()) {
    const found = /^(?!file:)[\w+.-]+:\/\//.test(location) ? location : `no directory at ${path}`;
    throw new ExpectedError(`expected a directory or s3://bucket/prefix to consolidate, found ${found}`);
  }
  return { kind: 'directory', url: pathToFileURL(root).href.replace(/\/$/, ''), root };
};

/** Builds the error for a source that cannot be listed, in which case nothing was ingested. */
export const listingError = (url: string, cause: unknown): ExpectedError => {
  const words = cause instanceof Error ? `${cause.name}: ${cause.message}` : String(cause);
  return new ExpectedError(`cannot list ${url}: ${words}`, 1, { cause });
};
