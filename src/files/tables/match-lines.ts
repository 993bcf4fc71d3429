/** Runs in a worker thread, ahead of the reader of a large CSV file; see `matching-ahead.ts`. */
import { closeSync, openSync, readSync } from 'node:fs';
import { openDecoder } from '../../platform/io/encoding.ts';
import { FileError } from '../../platform/io/file-error.ts';
import { chunkBytes } from '../../platform/io/source.ts';
import { plainRun } from './csv-records.ts';

export type Stripe = {
  readonly path: string;
  /** The positions in the file at which its chunks begin. */
  readonly offsets: readonly number[];
  readonly encoding: string;
  readonly pattern: string;
};

/** Consecutive plain lines, between two byte offsets of a chunk. */
export type MatchedRun = { readonly start: number; readonly end: number; readonly count: number };

const lineFeed = 0x0a;
/** The reader matches a shorter run faster than it stops for one. */
const minRunLength = 1_024;
const buffer = Buffer.allocUnsafe(chunkBytes);

/** Returns undefined if the bytes are not valid. The reader then decodes them, and knows their line numbers. */
const textOf = (bytes: Buffer, encoding: string): string | undefined => {
  try {
    return openDecoder('', { encoding }).write(bytes);
  } catch (error) {
    if (error instanceof FileError) return undefined;
    throw error;
  }
};

/** A run may lie inside a quoted value. The reader ignores it then, since it takes one only at the start of a record. */
const runsIn = (chunk: Buffer, encoding: string, pattern: RegExp): MatchedRun[] => {
  const [first, last] = [chunk.indexOf(lineFeed), chunk.lastIndexOf(lineFeed) + 1];
  const text = first < 0 ? undefined : textOf(chunk.subarray(first, last), encoding);
  if (!text) return [];

  let known = { index: 0, offset: first };
  const offsetOf = (index: number): number => {
    if (index === text.length) return last;

    const length =
      encoding === 'utf-8' ? Buffer.byteLength(text.slice(known.index, index)) : index - known.index;
    known = { index, offset: known.offset + length };
    return known.offset;
  };

  const runs: MatchedRun[] = [];
  for (let start = 1; start > 0 && start < text.length; ) {
    const run = plainRun(text, start, pattern);
    if (run && run.end - start >= minRunLength) {
      runs.push({ start: offsetOf(start), end: offsetOf(run.end), count: run.count });
    }
    start = text.indexOf('\n', run?.end ?? start) + 1;
  }
  return runs;
};

export default ({ path, offsets, encoding, pattern }: Stripe): MatchedRun[][] => {
  const line = new RegExp(pattern, 'y');
  const file = openSync(path, 'r');
  try {
    return offsets.map((offset) => {
      const length = readSync(file, buffer, 0, chunkBytes, offset);
      return runsIn(buffer.subarray(0, length), encoding, line);
    });
  } finally {
    closeSync(file);
  }
};
