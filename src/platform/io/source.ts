import { createReadStream, readFileSync, type Stats, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { codeOf, messageOf } from '../../shared/errors.ts';
import { yieldAtTimes } from '../concurrency.ts';
import { FileError } from './file-error.ts';

/** A file on disk, or bytes that were uploaded or pasted. `name` appears in messages. It can be read many times. */
export type Source = { readonly name: string } & ({ readonly path: string } | { readonly bytes: Uint8Array });

export const chunkBytes = 256 * 1024;

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'no such file',
  EISDIR: 'this is a folder, not a file',
  EACCES: 'permission denied',
};

/** Converts a file system error to a FileError. */
export const unreadable = (name: string, error: unknown): FileError =>
  new FileError('unreadable', { name }, reasons[codeOf(error)] ?? messageOf(error));

/**
 * Describes a path, or returns undefined if it cannot be reached. The call is synchronous, because the thread pool would
 * cost ten times as much for each of a folder's files.
 */
export const statOf = async (path: string): Promise<Stats | undefined> => {
  await yieldAtTimes();
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
};

/** A file's size, or 0 if it cannot be reached, which reading it then explains. */
export const sizeOf = async (path: string): Promise<number> => (await statOf(path))?.size ?? 0;

/** The content of a source that is in memory, or that is a file of one chunk. @throws FileError */
const contentOf = async (source: Source): Promise<Uint8Array | undefined> => {
  if ('bytes' in source) return source.bytes;

  const found = await statOf(source.path);
  try {
    return found?.isFile() && found.size <= chunkBytes ? readFileSync(source.path) : undefined;
  } catch (error) {
    throw unreadable(source.name, error);
  }
};

function* piecesOf({ buffer, byteOffset, length }: Uint8Array): Generator<Buffer> {
  for (let at = 0; at < length; at += chunkBytes)
    yield Buffer.from(buffer, byteOffset + at, Math.min(chunkBytes, length - at));
}

/** The bytes of a source, in chunks. @throws FileError */
export async function* chunksOf(source: Source): AsyncGenerator<Buffer> {
  const content = await contentOf(source);
  if (content) return yield* piecesOf(content);

  try {
    if ('path' in source) yield* createReadStream(source.path, { highWaterMark: chunkBytes });
  } catch (error) {
    throw unreadable(source.name, error);
  }
}

/** The first chunk of a source; empty if the source is. */
export const headOf = async (source: Source): Promise<Buffer> => {
  for await (const chunk of chunksOf(source)) return chunk;
  return Buffer.alloc(0);
};

/** Each read is a round trip to the thread pool, which costs more than copying a chunk. */
const chunksPerRead = 4;

/**
 * The chunks of `chunksOf` in one shared buffer, for a reader that keeps none of them. A new buffer for each chunk
 * makes the garbage collector cost more than the reading.
 * @throws FileError
 */
export async function* blocksOf(source: Source, signal?: AbortSignal): AsyncGenerator<Buffer> {
  signal?.throwIfAborted();
  const content = await contentOf(source);
  if (content || !('path' in source)) return yield* piecesOf(content ?? new Uint8Array());

  const fail = (error: unknown): never => {
    throw unreadable(source.name, error);
  };
  await using file = await open(source.path).catch(fail);
  const buffer = Buffer.allocUnsafe(chunksPerRead * chunkBytes);
  for (;;) {
    signal?.throwIfAborted();
    const { bytesRead } = await file.read(buffer).catch(fail);
    if (bytesRead === 0) return;
    yield* piecesOf(buffer.subarray(0, bytesRead));
  }
}

/** Returns the last `length` bytes of a source, or all of a shorter one. @throws FileError */
export const tailOf = async (source: Source, length: number): Promise<Buffer> => {
  if ('bytes' in source) return Buffer.from(source.bytes.subarray(-length));
  try {
    await using file = await open(source.path);
    const position = Math.max(0, (await file.stat()).size - length);
    const { buffer, bytesRead } = await file.read({ buffer: Buffer.alloc(length), position });
    return buffer.subarray(0, bytesRead);
  } catch (error) {
    throw unreadable(source.name, error);
  }
};
