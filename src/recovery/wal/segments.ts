import type { Pool } from 'pg';
import { parseLsn } from '../../platform/postgres/lsn.ts';

// PostgreSQL splits its write-ahead log (WAL) into segments of equal size, 16 MB by default. Segments and
// timeline history files keep PostgreSQL's own names here, since it reads them during recovery.

/** A segment: the timeline, and its number since the beginning of the log. */
export type Segment = { readonly timeline: number; readonly number: bigint };

const hex8 = (value: number | bigint): string => value.toString(16).toUpperCase().padStart(8, '0');

const perLogFile = (segmentBytes: number): bigint => 0x1_0000_0000n / BigInt(segmentBytes);

/**
 * Formats a segment's file name. `000000020000000100000003` is timeline 2, followed by the segment number in
 * two halves.
 */
export const segmentName = ({ timeline, number }: Segment, segmentBytes: number): string => {
  const halves = perLogFile(segmentBytes);
  return `${hex8(timeline)}${hex8(number / halves)}${hex8(number % halves)}`;
};

/** Parses a segment's file name. Returns undefined for any other name. */
export const parseSegmentName = (name: string, segmentBytes: number): Segment | undefined => {
  const [, timeline, high, low] = /^([0-9A-F]{8})([0-9A-F]{8})([0-9A-F]{8})$/.exec(name) ?? [];
  if (timeline === undefined) return undefined;
  const number = BigInt(`0x${high}`) * perLogFile(segmentBytes) + BigInt(`0x${low}`);
  return { timeline: Number.parseInt(timeline, 16), number };
};

/** Returns the server's WAL segment size in bytes. */
export const segmentSizeOf = async (db: Pick<Pool, 'query'>): Promise<number> => {
  const { rows } = await db.query<{ bytes: number }>(
    "SELECT setting::int AS bytes FROM pg_settings WHERE name = 'wal_segment_size'",
  );
  if (!rows[0]) throw new Error('the server did not report its WAL segment size');
  return rows[0].bytes;
};

export const segmentOf = (lsn: bigint, segmentBytes: number): bigint => lsn / BigInt(segmentBytes);

export const historyName = (timeline: number): string => `${hex8(timeline)}.history`;

/** The position at which a timeline branched from its parent. */
export type Branch = { readonly parent: number; readonly at: bigint };

/**
 * Parses a timeline history file into its branch points, oldest first. A line looks like
 * `1<TAB>0/5000148<TAB>no recovery target specified`.
 */
export const parseHistory = (text: string): Branch[] =>
  text.split('\n').flatMap((line) => {
    const [, parent, at] = /^\s*(\d+)\s+([0-9A-F]+\/[0-9A-F]+)/i.exec(line) ?? [];
    return parent === undefined || at === undefined ? [] : [{ parent: Number(parent), at: parseLsn(at) }];
  });

export type Replay = {
  /** The segments to replay, in order and without gaps. */
  readonly segments: readonly Segment[];
  /** The first segment that is missing though later ones are there. */
  readonly missing?: Segment | undefined;
};

/**
 * Plans the segments to replay from `from` to the end of a timeline: those of each ancestor timeline up to
 * its branch point, then the timeline's own. The segment that contains a branch point comes from the child
 * timeline, whose copy has the WAL before and after that point, or from the parent if no WAL of the child is
 * stored yet.
 */
export const planReplay = (
  stored: readonly Segment[],
  {
    from,
    timeline,
    history,
    segmentBytes,
  }: {
    readonly from: bigint;
    readonly timeline: number;
    readonly history: readonly Branch[];
    readonly segmentBytes: number;
  },
): Replay => {
  const ids = [...history.map(({ parent }) => parent), timeline];
  /** The first segment of each timeline; the original timeline starts at 0. */
  const begins = [0n, ...history.map(({ at }) => segmentOf(at, segmentBytes))];
  const there = new Set(stored.map(({ timeline: id, number }) => `${id}/${number}`));
  const known = new Set(stored.map(({ timeline: id }) => id));
  const timelineAt = (number: bigint): number | undefined => {
    for (let index = begins.findLastIndex((begin) => begin <= number); index >= 0; index--) {
      const id = ids[index] ?? timeline;
      if (there.has(`${id}/${number}`)) return id;
      if (begins[index] !== number || known.has(id)) return undefined;
    }
    return undefined;
  };
  const last = stored.reduce((max, { timeline: id, number }) => {
    const end = begins[ids.indexOf(id) + 1];
    const leadsOn = ids.includes(id) && (end === undefined || number <= end);
    return leadsOn && number > max ? number : max;
  }, -1n);
  const segments: Segment[] = [];
  for (let number = from; ; number++) {
    const id = timelineAt(number);
    if (id !== undefined) segments.push({ timeline: id, number });
    else return number <= last ? { segments, missing: { timeline, number } } : { segments };
  }
};
