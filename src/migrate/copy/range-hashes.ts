import { createHash } from 'node:crypto';
import type { Pool } from 'pg';
import { mapSettled } from '../../platform/concurrency.ts';
import type { PlanTable } from '../plan/plan-file.ts';
import type { SqlServer } from '../sqlserver/connection.ts';
import { newReadProgress } from '../sqlserver/result-set.ts';
import type { StagedRange } from '../state/journal.ts';
import {
  type KeyPosition,
  keyPositionComparator,
  keyPositionReader,
  type Span,
} from '../state/key-position.ts';
import { cutAt } from '../text/blocks.ts';
import { lastLineOf } from '../text/fields.ts';
import { sourceText } from './source-text.ts';
import { targetText } from './target-text.ts';

/** Returns the key span covered by the ranges at indexes `first` to `last`. */
export const spanOf = (ranges: readonly StagedRange[], first: number, last = first): Span => ({
  after: ranges[first - 1]?.upTo ?? undefined,
  upTo: last === ranges.length - 1 ? undefined : (ranges[last]?.upTo ?? undefined),
});

/** Returns the upper key bound of each range except the last, which is unbounded. */
export const endsOf = (ranges: readonly StagedRange[]): KeyPosition[] =>
  ranges.slice(0, -1).map(({ upTo }) => upTo ?? []);

/**
 * Splits a table's COPY text into key ranges whose upper bounds are `ends`, and yields each chunk with the
 * index of its range.
 */
export async function* splitAt(
  table: PlanTable,
  ends: readonly KeyPosition[],
  blocks: AsyncIterable<Buffer>,
): AsyncGenerator<[part: number, piece: Buffer]> {
  const compare = keyPositionComparator(table);
  const keyPositionOf = keyPositionReader(table);
  let part = 0;
  for await (const block of blocks) {
    let rest = block;
    for (let end = ends[part]; end !== undefined; end = ends[++part]) {
      const place = end;
      const isBehind = (line: string): boolean => compare(keyPositionOf(line), place) > 0;
      if (!isBehind(lastLineOf(rest))) break;
      const cut = cutAt(rest, isBehind);
      if (cut > 0) yield [part, rest.subarray(0, cut)];
      rest = rest.subarray(cut);
    }
    yield [part, rest];
  }
}

/**
 * Hashes a table's COPY text, in key order, and returns the indexes of the ranges whose hash differs from the
 * staged one (index 0 if there are rows but no ranges). Uses one pass, because a query per range would sort a
 * table with a text key each time.
 */
const differingRanges = async (
  table: PlanTable,
  ranges: readonly StagedRange[],
  blocks: AsyncIterable<Buffer>,
): Promise<number[]> => {
  const ends = endsOf(ranges);
  const hashes = Array.from({ length: ends.length + 1 }, () => createHash('sha256'));
  for await (const [part, piece] of splitAt(table, ends, blocks)) hashes[part]?.update(piece);
  const emptyHash = createHash('sha256').digest('hex');
  return hashes.flatMap((each, at) => (each.digest('hex') === (ranges[at]?.sha256 ?? emptyHash) ? [] : [at]));
};

/**
 * Returns the indexes of the key ranges whose rows in the source differ from their copy in the object store.
 */
export const differingInSource = (
  server: SqlServer,
  table: PlanTable,
  ranges: readonly StagedRange[],
  reading = newReadProgress(),
): Promise<number[]> => differingRanges(table, ranges, sourceText(server, table, {}, { reading }));

/**
 * Returns the indexes of the ranges whose rows in the target differ from the staged copy. PostgreSQL outputs
 * rows more slowly than they are hashed here, so two connections read half of the table each.
 */
export const differingInTarget = async (
  target: Pool,
  table: PlanTable,
  ranges: readonly StagedRange[],
): Promise<number[]> => {
  const half = Math.ceil(ranges.length / 2);
  const found = await mapSettled(half < ranges.length ? [0, half] : [0], 2, async (first) => {
    const part = ranges.slice(first, first + half);
    const span = spanOf(ranges, first, first + part.length - 1);
    const differing = await differingRanges(table, part, targetText(target, table, span));
    return differing.map((at) => first + at);
  });
  return found.flat();
};
