import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { pipeline } from 'node:stream/promises';
import { createZstdDecompress } from 'node:zlib';
import { ExpectedError } from '../platform/errors.ts';
import { ObjectNotFoundError, type Store } from '../platform/store/store.ts';
import { codeOf, messageOf } from '../shared/errors.ts';
import { type BaseBackup, volumeKey } from './base-backup.ts';

/** A file (volume) of a base backup is missing or corrupt, as opposed to the store being unreachable. */
export class DamagedBackupError extends ExpectedError {}

const provesDamage = (cause: unknown): boolean =>
  cause instanceof ObjectNotFoundError || /^(ZSTD|Z)_/.test(codeOf(cause));

/**
 * Passes a base backup's tar archive to `take`, and checks its checksums and its size.
 * @throws DamagedBackupError if a volume is missing or damaged, and ExpectedError if the store fails
 */
export const readVolumes = async (
  store: Store,
  backup: BaseBackup,
  take: (chunk: Buffer) => Promise<void> | void = () => {},
): Promise<void> => {
  const damaged = (problem: string, cause?: unknown): ExpectedError => {
    const Failure = cause === undefined || provesDamage(cause) ? DamagedBackupError : ExpectedError;
    return new Failure(`base backup ${backup.id} cannot be read: ${problem}`, 1, { cause });
  };

  let bytes = 0;
  const consume = async (chunks: AsyncIterable<Buffer>): Promise<void> => {
    for await (const chunk of chunks) {
      bytes += chunk.length;
      await take(chunk);
    }
  };
  try {
    for (let volume = 0; volume < backup.volumes; volume++)
      await pipeline((await store.get(volumeKey(backup, volume))).stream(), createZstdDecompress(), consume);
  } catch (error) {
    throw error instanceof ExpectedError ? error : damaged(messageOf(error), error);
  }
  if (bytes !== backup.bytes) throw damaged(`it has ${bytes} bytes, expected ${backup.bytes}`);
};

/**
 * Extracts a base backup into a folder, with the system's `tar`.
 * @throws ExpectedError if the backup is damaged or the files cannot be written
 */
export const unpackBackup = async (store: Store, backup: BaseBackup, data: string): Promise<void> => {
  const tar = spawn('tar', ['-x', '-o', '-f', '-', '-C', data], { stdio: ['pipe', 'ignore', 'pipe'] });
  let output = '';
  tar.stderr.on('data', (chunk: Buffer) => {
    output = `${output}${chunk}`.slice(-2_000);
  });
  const failure = once(tar, 'close').then(
    ([code]) => (code === 0 ? undefined : output.trim() || `tar exited with ${code}`),
    messageOf,
  );

  // Ignore a closed pipe: tar exits at the archive's end marker, possibly before all input is written. If tar fails
  // instead, the rest of the backup is still read, so that its checksum shows whether the backup is damaged.
  tar.stdin.on('error', () => {});
  try {
    await readVolumes(store, backup, async (chunk) => {
      await new Promise((resolve) => tar.stdin.write(chunk, resolve));
    });
  } catch (error) {
    tar.kill();
    await failure;
    throw error;
  }
  tar.stdin.end();

  const reason = await failure;
  if (reason !== undefined)
    throw new ExpectedError(`the files of base backup ${backup.id} could not be written: ${reason}`, 1);
};
