/**
 * Hides the store's latency. Each DuckDB thread waits for one range at a time, and more threads would need more memory.
 * So if DuckDB reads the same columns of successive row groups, those of the next groups are downloaded in advance.
 * A wrong guess only wastes bytes: DuckDB always gets the ranges that it asks for.
 */
import { arrayBuffer, buffer } from 'node:stream/consumers';
import { parquetMetadata } from 'hyparquet';
import type { Range, RangeCache } from './ranges.ts';
import type { SizedFile } from './whole-files.ts';

/** The parts of a row group: its column chunks, and then their Bloom filters. An absent part is empty. */
type RowGroup = readonly Range[];

export type Footers = {
  /** Downloads a file's footer, and returns its range. */
  readonly fetch: (file: SizedFile) => Promise<Range>;
  readonly rowGroups: (file: SizedFile) => Promise<RowGroup[]>;
};

const maxParsedFooters = 64;

/** The most row groups, or footers, that are read in advance. */
const maxDepth = 16;

const rangeAt = (offset: bigint | undefined, length: bigint | number | undefined): Range => {
  const start = Number(offset ?? 0);
  return { start, end: start + Number(length ?? 0) };
};

const parseRowGroups = (footer: ArrayBuffer): RowGroup[] =>
  parquetMetadata(footer).row_groups.map(({ columns }) => {
    const chunks = columns.flatMap((column) => column.meta_data ?? []);
    return [
      ...chunks.map((each) =>
        rangeAt(each.dictionary_page_offset || each.data_page_offset, each.total_compressed_size),
      ),
      ...chunks.map((each) => rangeAt(each.bloom_filter_offset, each.bloom_filter_length)),
    ];
  });

export const openFooters = (ranges: RangeCache): Footers => {
  const parsed = new Map<string, Promise<RowGroup[]>>();

  const fetch: Footers['fetch'] = async ({ path, bytes }) => {
    // This covers DuckDB's own guess of the footer's size.
    const guess = Math.min(bytes, 256 * 1024, Math.max(16 * 1024, Math.ceil(bytes / 500)));
    ranges.prefetch(path, { start: bytes - guess, end: bytes });

    const trailer = await buffer(ranges.read(path, { start: bytes - 8, end: bytes }));
    const footer = { start: bytes - 8 - trailer.readUInt32LE(), end: bytes };
    if (trailer.toString('latin1', 4) !== 'PAR1' || footer.start < 0)
      throw new Error(`${path} is not Parquet`);

    ranges.prefetch(path, footer);
    return footer;
  };

  const parse = async (file: SizedFile): Promise<RowGroup[]> =>
    parseRowGroups(await arrayBuffer(ranges.read(file.path, await fetch(file))));

  const rowGroups: Footers['rowGroups'] = (file) => {
    const groups = parsed.get(file.path) ?? parse(file).catch(() => []);
    parsed.delete(file.path);
    parsed.set(file.path, groups);

    const [oldest] = parsed.keys();
    if (parsed.size > maxParsedFooters && oldest !== undefined) parsed.delete(oldest);
    return groups;
  };

  return { fetch, rowGroups };
};

type ReadAheadDeps = {
  readonly ranges: RangeCache;
  readonly footers: Footers;
  /** The most bytes to read in advance for one run of adjacent columns. */
  readonly maxBytes: number;
  readonly signal: AbortSignal;
};

/** Reads of the same columns. `depth` grows while they hit the `expected` row groups, and shrinks when they miss. */
type Streak = { depth: number; readonly expected: WeakSet<RowGroup> };

const partAt = (group: RowGroup, offset: number): number =>
  group.findIndex(({ start, end }) => start <= offset && offset < end);

/** Returns the function to call with each read of one statement. `files` are in the order in which DuckDB scans them. */
export const openReadAhead = (
  { ranges, footers, maxBytes, signal }: ReadAheadDeps,
  files: readonly SizedFile[],
): ((file: SizedFile, range: Range) => Promise<void>) => {
  const positions = new Map(files.map((file, at) => [file, at]));
  const opened = new Set<SizedFile>();
  const fetched = new Set<SizedFile>();
  const streaks = new Map<string, Streak>();

  const filesAfter = (file: SizedFile, count: number): SizedFile[] => {
    const next = (positions.get(file) ?? files.length) + 1;
    return files.slice(next, next + Math.min(count, maxDepth));
  };

  async function* groupsAfter(file: SizedFile, rest: RowGroup[]): AsyncGenerator<[SizedFile, RowGroup]> {
    for (const group of rest) yield [file, group];
    for (const next of filesAfter(file, maxDepth)) {
      for (const group of await footers.rowGroups(next)) yield [next, group];
    }
  }

  const fetchNextFooters = (file: SizedFile): void => {
    opened.add(file);
    for (const next of filesAfter(file, opened.size - 1)) {
      if (!fetched.has(next)) footers.fetch(next).catch(() => {});
      fetched.add(next);
    }
  };

  const fetchNextGroups = async (file: SizedFile, range: Range): Promise<void> => {
    const groups = await footers.rowGroups(file);
    const current = groups.find((group) => partAt(group, range.start) >= 0);
    if (!current) return;

    const first = partAt(current, range.start);
    const last = partAt(current, range.end - 1);
    const streak = streaks.get(`${first}-${last}`) ?? { depth: 0, expected: new WeakSet() };
    streaks.set(`${first}-${last}`, streak);
    streak.depth = streak.expected.has(current)
      ? Math.min(maxDepth, streak.depth + 1)
      : Math.floor(streak.depth / 2);

    let groupsLeft = streak.depth;
    let bytesLeft = maxBytes;
    for await (const [{ path }, group] of groupsAfter(file, groups.slice(groups.indexOf(current) + 1))) {
      streak.expected.add(group);
      const start = group[first]?.start ?? Infinity;
      const end = group[last]?.end ?? 0;
      if (groupsLeft === 0 || end <= start || end - start > bytesLeft || signal.aborted) return;

      ranges.prefetch(path, { start, end });
      groupsLeft--;
      bytesLeft -= end - start;
    }
  };

  return async (file, range) => {
    const isFooter = range.end >= file.bytes - 8;
    if (isFooter) fetchNextFooters(file);
    else await fetchNextGroups(file, range);
  };
};
