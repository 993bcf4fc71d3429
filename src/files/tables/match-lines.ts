/** Runs in a worker thread, ahead of the reader of a large CSV file; see `matching-ahead.ts`. */
import { closeSync, openSync, readSync } from 'node:fs';
import { openDecoder } from '../../platform/io/encoding.ts';
import { FileError } from '../../platform/io/file-error.ts';
import { chunkBytes } from '../../platform/io/source.ts';
import { type MatchedLines, plainRun } from './csv-records.ts';

export type Stripe = {
  readonly path: string;
  /** The positions in the file at which its chunks begin. */
  readonly offsets: readonly number[];
  readonly encoding: string;
  readonly pattern: string;
};

const lineFeed = 0x0a;
const buffer = Buffer.allocUnsafe(chunkBytes);

/** A run may lie inside a quoted value. The reader ignores it then, since it asks only at the start of a record. */
const runsIn = (text: string, pattern: RegExp): MatchedLines => {
  const runs = new Map<number, { count: number; length: number }>();

  for (let start = 1; start > 0 && start < text.length; ) {
    const run = plainRun(text, start, pattern);
    if (run) runs.set(start, { count: run.count, length: run.text.length });
    start = text.indexOf('\n', run?.end ?? start) + 1;
  }
  return runs;
};

const matchChunk = (chunk: Buffer, encoding: string, pattern: RegExp): MatchedLines | undefined => {
  const lines = chunk.subarray(chunk.indexOf(lineFeed), chunk.lastIndexOf(lineFeed) + 1);
  try {
    return runsIn(openDecoder('', { encoding }).write(lines), pattern);
  } catch (error) {
    // The reader decodes the chunk too, and knows its line numbers.
    if (error instanceof FileError) return undefined;
    throw error;
  }
};

export default ({ path, offsets, encoding, pattern }: Stripe): (MatchedLines | undefined)[] => {
  const line = new RegExp(pattern, 'y');
  const file = openSync(path, 'r');
  try {
    return offsets.map((offset) => {
      const length = readSync(file, buffer, 0, chunkBytes, offset);
      return matchChunk(buffer.subarray(0, length), encoding, line);
    });
  } finally {
    closeSync(file);
  }
};
