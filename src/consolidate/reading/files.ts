import { closeSync, createReadStream, readSync } from 'node:fs';
import type { RootedFiles } from '../../platform/store/rooted-files.ts';
import { type Content, deferFile, keyAt, type ReadFiles, type ReadWork } from './stage-contents.ts';

/**
 * Creates a file reader with one reusable buffer, which grows as needed. The document splitter may overwrite
 * the byte after the content.
 */
const createReader = () => {
  let buffer = Buffer.allocUnsafeSlow(1 << 20);
  return (file: number, size: number, maxBytes: number): Content => {
    // Request one byte more than the listed size, to detect a file that has grown without an extra read.
    let wanted = Math.min(size, maxBytes) + 1;
    let length = 0;
    for (;;) {
      if (wanted + 1 > buffer.length) {
        const larger = Buffer.allocUnsafeSlow(wanted * 2);
        buffer.copy(larger, 0, 0, length);
        buffer = larger;
      }
      const read = readSync(file, buffer, length, wanted - length, null);
      length += read;
      if (read === 0 || length === size || length > maxBytes) return { bytes: buffer, length };
      if (length === wanted) wanted = Math.min(maxBytes + 1, wanted * 2);
    }
  };
};

/**
 * Reads files from a directory. Three synchronous calls (9 µs per file) are eight times faster than
 * `fs.promises`.
 */
export const directoryFiles = (work: ReadWork, files: RootedFiles): ReadFiles => {
  const read = createReader();
  const contentOf = (folder: string, name: string, size: number): Content => {
    const file = files.openFile(folder, name);
    try {
      return read(file, size, work.limits.maxFileBytes);
    } finally {
      closeSync(file);
    }
  };
  return (chunk, result) => {
    for (let index = 0; index < chunk.names.length; index++) {
      const folder = chunk.folders[chunk.folder[index] as number] as string;
      let content: Content;
      try {
        content = contentOf(folder, chunk.names[index] as string, chunk.sizes[index] as number);
      } catch (error) {
        deferFile(result, index, error);
        continue;
      }
      work.take(result, index, keyAt(chunk, index), content, chunk.known.get(index) ?? []);
    }
    return work.takeLarge(chunk, result, async function* (index) {
      const folder = chunk.folders[chunk.folder[index] as number] as string;
      yield* createReadStream('', { fd: files.openFile(folder, chunk.names[index] as string) });
    });
  };
};
