import { randomBytes } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import {
  chmod,
  link,
  lstat,
  mkdtempDisposable,
  open,
  realpath,
  rename,
  rm,
  stat,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { codeOf, messageOf } from '../../shared/errors.ts';
import { ExpectedError } from '../errors.ts';

export type OutputOptions = {
  /** `false`: fail with the code `EEXIST` if the file exists. Default: replace it. */
  readonly replace?: boolean;
};

/**
 * Writes a file atomically. `produce` writes to a temporary path in the same folder, which is flushed and then renamed.
 * If it throws or the process is killed, an existing file is untouched, so the file may also be the work's input.
 * A replaced file keeps its permissions, and a symbolic link keeps pointing to it.
 * @throws ExpectedError before `produce` is called, if the path cannot be written
 */
export const produceOutputFile = async <Result>(
  path: string,
  produce: (temporary: string) => Promise<Result>,
  { replace = true }: OutputOptions = {},
): Promise<Result> => {
  const existing = await stat(path).catch(() => undefined);
  if (existing?.isDirectory()) throw new ExpectedError(`cannot write ${path}: it is a folder`);
  if (existing && (!existing.isFile() || /^\/dev\/(std|fd\/)/.test(path)))
    return produceForDevice(path, produce);

  const target = existing ? await realpath(path) : resolve(path);
  const name = `.${basename(target).slice(0, 60)}.${randomBytes(6).toString('hex')}.part`;
  const temporary = join(dirname(target), name);
  await writeFile(temporary, '', { flag: 'wx', mode: existing ? 0o600 : 0o666 }).catch((error: unknown) => {
    const reason = folderErrors[codeOf(error)] ?? messageOf(error);
    throw new ExpectedError(`cannot write ${path}: ${reason}`, 2, { cause: error });
  });
  try {
    const result = await produce(temporary);
    await flush(temporary);
    if (existing) await chmod(temporary, existing.mode & 0o777);
    await (replace ? rename(temporary, target) : renameIfAbsent(temporary, target));
    return result;
  } finally {
    await rm(temporary, { force: true });
  }
};

/** `writeFile`, but atomic: see `produceOutputFile`. */
export const writeOutputFile = (
  path: string,
  content: string | Uint8Array,
  options?: OutputOptions,
): Promise<void> => produceOutputFile(path, (temporary) => writeFile(temporary, content), options);

const folderErrors: Readonly<Record<string, string>> = {
  ENOENT: 'its folder does not exist',
  EACCES: 'its folder is not writable',
  EROFS: 'its folder is read-only',
};

const flush = async (path: string): Promise<void> => {
  await using file = await open(path, 'r+');
  await file.sync();
};

/**
 * Gives a file a new name unless that name exists, which `link` enforces atomically. On file systems without
 * hard links (FAT, some network shares), it checks for the name and then renames.
 */
const renameIfAbsent = (from: string, to: string): Promise<void> =>
  link(from, to).catch(async (error: unknown) => {
    if (codeOf(error) === 'EEXIST' || (await lstat(to).catch(() => undefined))) throw error;
    await rename(from, to);
  });

/** A pipe or a device such as /dev/stdout cannot be replaced: it receives the content once that is complete. */
const produceForDevice = async <Result>(
  path: string,
  produce: (temporary: string) => Promise<Result>,
): Promise<Result> => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'lastro-output-'));
  const temporary = join(folder.path, 'output');
  const result = await produce(temporary);
  await pipeline(createReadStream(temporary), createWriteStream(path, { flags: 'a' }));
  return result;
};
