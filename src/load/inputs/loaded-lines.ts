import { createHash } from 'node:crypto';
import { chunksOf } from '../../platform/io/source.ts';
import type { LoadedFile } from '../journal.ts';
import type { Work } from '../work.ts';
import type { SourceFile } from './input.ts';

const [lineFeed, carriageReturn] = [0x0a, 0x0d];

/** If a text file begins with the whole lines of its earlier version, returns their number. */
export const countLoadedLines = async (
  { signal }: Work,
  file: SourceFile,
  { fingerprint, bytes }: LoadedFile,
): Promise<number | undefined> => {
  const hash = createHash('sha256');
  let [length, lines] = [0, 0];

  // Without the earlier size, each end of a line is tried.
  const endsAfter = (piece: Buffer): boolean => {
    hash.update(piece);
    length += piece.length;
    return (bytes ?? length) === length && fingerprint.startsWith(hash.copy().digest('hex'));
  };

  for await (const chunk of chunksOf(file)) {
    signal.throwIfAborted();

    let from = 0;
    for (let at = chunk.indexOf(lineFeed); at >= 0; at = chunk.indexOf(lineFeed, from)) {
      lines++;
      const textEnd = chunk[at - 1] === carriageReturn ? at - 1 : at;
      if (endsAfter(chunk.subarray(from, textEnd)) || endsAfter(chunk.subarray(textEnd, at + 1)))
        return lines;
      from = at + 1;
    }

    hash.update(chunk.subarray(from));
    length += chunk.length - from;
    if (length > (bytes ?? length)) return undefined;
  }
  return undefined;
};
