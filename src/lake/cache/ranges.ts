import { readFile, writeFile } from 'node:fs/promises';
import { type Store, StoreAccessError } from '../../platform/store/store.ts';
import { readLocation } from '../iceberg/io.ts';
import type { DiskSpace, Slot } from './disk-space.ts';

/** Bytes `[start, end)` of a file. */
export type Range = { readonly start: number; readonly end: number };

export type RangeCache = {
  /** Yields exactly the range's bytes, and downloads only those that are not cached. @throws the store's error */
  readonly read: (location: string, range: Range) => AsyncGenerator<Buffer>;
  /** Starts to download a range. A failure is ignored, because `read` tries again. */
  readonly prefetch: (location: string, range: Range) => void;
};

/** One downloaded range. Its bytes are in `pending` until they are on the disk. */
type Segment = Range & { readonly slot: Slot; pending: Promise<Buffer> | undefined };

/** The S3 client repeats a request of up to this size if its connection breaks. */
const maxSegmentBytes = 4 * 1024 ** 2;

/** How much of one long range is downloaded at a time. */
const windowBytes = 4 * maxSegmentBytes;

/** Caches byte ranges of the lake's files. The segments of a file are sorted, and never overlap. */
export const openRangeCache = (store: Store, space: DiskSpace): RangeCache => {
  const files = new Map<string, Segment[]>();

  const download = async (location: string, { start, end }: Range): Promise<Buffer> => {
    const bytes = await readLocation(store, location, { range: { start, end } });
    if (bytes.length === end - start) return bytes;

    throw new StoreAccessError(
      `expected ${end - start} bytes at offset ${start} of ${location}, found ${bytes.length}`,
    );
  };

  const save = async (segment: Segment, pending: Promise<Buffer>): Promise<void> => {
    const { slot } = segment;
    slot.holders++;
    try {
      const bytes = await pending;
      space.resize(slot, bytes.length);
      if (!(await space.makeRoom())) return await space.remove(slot);

      await writeFile(slot.path, bytes);
      segment.pending = undefined;
      slot.holders--;
    } catch {
      // Readers get a failed download's error from `pending`. A failed write only leaves the range uncached.
      await space.remove(slot);
    }
  };

  const addSegment = (location: string, segments: Segment[], at: number, range: Range): Segment => {
    const slot = space.add(() => {
      segments.splice(segments.indexOf(segment), 1);
      if (segments.length === 0) files.delete(location);
    });
    const pending = download(location, range);
    const segment: Segment = { ...range, slot, pending };

    segments.splice(at, 0, segment);
    files.set(location, segments);
    void save(segment, pending);
    return segment;
  };

  /** Returns the segments that cover a range, and starts a download for each gap. */
  const cover = (location: string, range: Range): Segment[] => {
    const segments = files.get(location) ?? [];
    const covering: Segment[] = [];
    let start = range.start;

    for (let at = segments.findLastIndex(({ end }) => end <= range.start) + 1; start < range.end; at++) {
      let segment = segments[at];
      if (!segment || segment.start > start) {
        const end = Math.min(range.end, start + maxSegmentBytes, segment?.start ?? Infinity);
        segment = addSegment(location, segments, at, { start, end });
      }
      space.touch(segment.slot);
      covering.push(segment);
      start = segment.end;
    }
    return covering;
  };

  const contentOf = async (location: string, segment: Segment): Promise<Buffer> => {
    if (segment.pending) return segment.pending;

    // Readers do not pin a segment, so it may have been evicted.
    const bytes = await readFile(segment.slot.path).catch(() => undefined);
    return bytes?.length === segment.end - segment.start ? bytes : download(location, segment);
  };

  return {
    prefetch: (location, range) => void cover(location, range),
    async *read(location, range) {
      for (let start = range.start; start < range.end; start += windowBytes) {
        const end = Math.min(range.end, start + windowBytes);
        for (const segment of cover(location, { start, end })) {
          const bytes = await contentOf(location, segment);
          yield bytes.subarray(Math.max(0, start - segment.start), end - segment.start);
        }
      }
    },
  };
};
