/**
 * Matching plain lines is most of a large CSV file's scan, so other threads match the next chunks meanwhile. The reader
 * passes their runs on as bytes, and decodes and matches only the rest.
 */

import { availableParallelism } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import { chunkBytes } from '../../platform/io/source.ts';
import type { MatchedRun, Stripe } from './match-lines.ts';

type Reading = Pick<Stripe, 'encoding' | 'pattern'>;
type Results = MatchedRun[][];

export type MatchingAhead = AsyncDisposable & {
  /** Returns the runs of plain lines in the chunk that begins at `offset`. */
  readonly at: (offset: number, reading: Reading) => Promise<MatchedRun[] | undefined>;
};

const chunksPerStripe = 8;
const stripeBytes = chunksPerStripe * chunkBytes;
/** The reader keeps up with no more threads than this. */
const maxThreads = 3;
/** In these, a line feed is one byte that no other character contains. */
const divisibleEncodings = ['utf-8', 'windows-1252'];

export const openMatchingAhead = async (path: string, size: number): Promise<MatchingAhead> => {
  const { Piscina } = await import('piscina');
  const threads = Math.min(maxThreads, availableParallelism());
  const pool = new Piscina<Stripe, Results>({
    filename: new URL('./match-lines.ts', import.meta.url).href,
    minThreads: threads,
    maxThreads: threads,
    // Some flags of the parent process (an inspector, --input-type) make a thread exit.
    execArgv: [],
    // Each decoded piece is garbage at once, and would otherwise fill 200 MB in each thread.
    resourceLimits: { maxYoungGenerationSizeMb: 16 },
  });
  const stripes = new Map<number, Reading & { readonly results: Promise<Results> }>();

  const begin = (stripe: number, reading: Reading): void => {
    const offsets = Array.from(
      { length: chunksPerStripe },
      (_, at) => stripe * stripeBytes + at * chunkBytes,
    );
    const results = pool.run({ path, offsets, ...reading });
    // The pool ends with stripes unread. The error of any other is thrown when it is awaited.
    results.catch(() => {});
    stripes.set(stripe, { ...reading, results });
  };

  return {
    at: async (offset, reading) => {
      if (!divisibleEncodings.includes(reading.encoding)) return undefined;

      const current = Math.floor(offset / stripeBytes);
      const last = Math.min(current + 2 * threads, Math.floor(size / stripeBytes));
      stripes.delete(current - 1);
      for (let stripe = current; stripe <= last; stripe++) if (!stripes.has(stripe)) begin(stripe, reading);

      // The pattern changes with what the reader learns, such as a longer number.
      const found = stripes.get(current);
      const isUsable =
        found?.encoding === reading.encoding && isDeepStrictEqual(found.pattern, reading.pattern);
      return isUsable ? (await found.results)[(offset % stripeBytes) / chunkBytes] : undefined;
    },
    [Symbol.asyncDispose]: () => pool.destroy(),
  };
};
