/** Runs in a worker thread, ahead of the reader of a large CSV file; see `matching-ahead.ts`. */

import { closeSync, openSync, readSync } from 'node:fs';
import { checkedText } from '../../platform/io/encoding.ts';
import { chunkBytes } from '../../platform/io/source.ts';
import { plainRun } from './csv-records.ts';
import { type LineMatcher, type LinePattern, openLineCompiler } from './line-pattern.ts';

export type Stripe = {
  readonly path: string;
  /** The positions in the file at which its chunks begin. */
  readonly offsets: readonly number[];
  readonly encoding: string;
  readonly pattern: LinePattern;
};

/** Consecutive plain lines, between two byte offsets of a chunk. */
export type MatchedRun = { readonly start: number; readonly end: number; readonly count: number };

const lineFeed = 0x0a;
/** The reader matches a shorter run faster than it stops for one. */
const minRunLength = 1_024;
/** V8 maps new memory for each string above 128 kB, which costs five times as much as decoding it. */
const pieceBytes = 56 * 1024;
const buffer = Buffer.allocUnsafe(chunkBytes);
const compile = openLineCompiler();

/**
 * Finds the runs between the line feeds at `first` and before `last`. A run may lie inside a quoted value. The reader
 * ignores it then, since it takes one only at the start of a record.
 */
const runsIn = (first: number, last: number, encoding: string, match: LineMatcher): MatchedRun[] => {
  // The reader decodes invalid bytes itself, since it knows their line numbers.
  const text = checkedText(buffer.subarray(first, last), encoding);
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
    const run = plainRun(text, start, match);
    if (run && run.end - start >= minRunLength) {
      runs.push({ start: offsetOf(start), end: offsetOf(run.end), count: run.count });
    }
    start = text.indexOf('\n', run?.end ?? start) + 1;
  }
  return runs;
};

/** Divides the whole lines of a chunk into pieces. Each begins with the line feed that ends the one before. */
function* piecesOf(chunk: Buffer): Generator<[first: number, last: number]> {
  const end = chunk.lastIndexOf(lineFeed);

  for (let first = chunk.indexOf(lineFeed); first < end; ) {
    const next = chunk.indexOf(lineFeed, Math.min(first + pieceBytes, end));
    yield [first, next + 1];
    first = next;
  }
}

export default ({ path, offsets, encoding, pattern }: Stripe): MatchedRun[][] => {
  const match = compile(pattern);
  const file = openSync(path, 'r');
  try {
    return offsets.map((offset) => {
      const length = readSync(file, buffer, 0, chunkBytes, offset);
      const pieces = [...piecesOf(buffer.subarray(0, length))];
      return pieces.flatMap(([first, last]) => runsIn(first, last, encoding, match));
    });
  } finally {
    closeSync(file);
  }
};
