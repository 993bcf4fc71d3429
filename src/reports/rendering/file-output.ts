import { createHash } from 'node:crypto';
import { access, link, open, rename, rm } from 'node:fs/promises';
import type { Writable } from 'node:stream';
import { write } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { codeOf, messageOf } from '../../shared/errors.ts';

const taken = (path: string): ExpectedError =>
  new ExpectedError(`${path} already exists; use --force to replace it`);

/**
 * Checks the output path before any work, so that a file that cannot be saved is not fetched.
 * @throws ExpectedError if the path exists and `force` is not set
 */
export const checkOutputPath = async (path: string, force: boolean): Promise<void> => {
  const free = await access(path).then(
    () => false,
    () => true,
  );
  if (!free && !force) throw taken(path);
};

/**
 * Writes a file atomically: to a temporary sibling, which is synced, checked against the expected hash and
 * moved into place. An existing file is replaced only with `force`.
 * @throws ExpectedError if the file exists, cannot be written, or has the wrong hash
 */
export const writeOut = async (
  path: string,
  body: AsyncIterable<Uint8Array>,
  { force, sha256 }: { force: boolean; sha256?: string },
): Promise<{ bytes: number }> => {
  const beside = `${path}.${process.pid}.part`;
  const file = await open(beside, 'wx', 0o600).catch((error: unknown) => {
    throw new ExpectedError(`cannot write ${path}: ${messageOf(error)}`);
  });
  try {
    const hash = createHash('sha256');
    let bytes = 0;
    try {
      for await (const chunk of body) {
        hash.update(chunk);
        bytes += chunk.length;
        await file.writeFile(chunk);
      }
      await file.sync();
    } finally {
      await file.close();
    }
    const found = hash.digest('hex');
    if (sha256 !== undefined && found !== sha256)
      throw new ExpectedError(
        `the file was corrupted in transfer: expected SHA-256 ${sha256}, found ${found}`,
        1,
      );
    if (force) await rename(beside, path);
    // link() fails if the target exists, even if it was created after the earlier check.
    else await link(beside, path);
    return { bytes };
  } catch (error) {
    if (codeOf(error) === 'EEXIST') throw taken(path);
    throw error;
  } finally {
    await rm(beside, { force: true });
  }
};

/** Streams a file to standard output, without verifying its hash. */
export const pipeOut = async (stdout: Writable, body: AsyncIterable<Uint8Array>): Promise<void> => {
  for await (const chunk of body) await write(stdout, chunk);
};
