import { promisify } from 'node:util';
import { constants, zstdCompress, zstdDecompress } from 'node:zlib';
import { mapSettled } from '../../platform/concurrency.ts';
import { ObjectNotFoundError, readText, type Store } from '../../platform/store/store.ts';
import { messageOf } from '../../shared/errors.ts';
import { DamagedWalError } from './records.ts';
import { historyName, parseSegmentName, type Segment, segmentName } from './segments.ts';

const compress = promisify(zstdCompress);
const decompress = promisify(zstdDecompress);

/**
 * zstd options with a content checksum. PostgreSQL would treat a damaged record as the end of the WAL, and
 * silently start without the rest.
 */
export const compression = {
  params: { [constants.ZSTD_c_compressionLevel]: 1, [constants.ZSTD_c_checksumFlag]: 1 },
};

/** The WAL of one database in the backup store. */
export type WalArchive = {
  readonly store: Store;
  /** PostgreSQL's system identifier, which restored copies share. */
  readonly system: string;
  readonly segmentBytes: number;
};

// `wal/SYSTEM/SEGMENT` is a whole segment. The segment that is still being written is stored as byte ranges
// (parts), `wal-parts/SYSTEM/SEGMENT/FROM-TO`.
const folderOf = ({ system }: Pick<WalArchive, 'system'>): string => `backup/wal/${system}/`;
const partsOf = ({ system }: Pick<WalArchive, 'system'>, name = ''): string =>
  `backup/wal-parts/${system}/${name === '' ? '' : `${name}/`}`;

/** The folders that hold all the WAL of a database. */
export const walFoldersOf = (system: string): string[] => [folderOf({ system }), partsOf({ system })];

const offset = (bytes: number): string => bytes.toString(16).padStart(8, '0');

/** Stores bytes `[from, to)` of a segment that is not whole yet. */
export const putPart = async (
  archive: WalArchive,
  segment: Segment,
  { from, to, bytes }: { readonly from: number; readonly to: number; readonly bytes: Buffer },
): Promise<void> => {
  const name = segmentName(segment, archive.segmentBytes);
  const key = `${partsOf(archive, name)}${offset(from)}-${offset(to)}`;
  await archive.store.put(key, await compress(bytes, compression));
};

/** Stores a complete segment, after which its partial uploads (parts) may be removed. */
export const putSegment = async (archive: WalArchive, segment: Segment, bytes: Buffer): Promise<void> => {
  const key = `${folderOf(archive)}${segmentName(segment, archive.segmentBytes)}`;
  await archive.store.put(key, await compress(bytes, compression));
};

/**
 * Removes a segment's partial uploads (parts): all of them, or only those within the merged byte range
 * `joined`.
 */
export const removeParts = async (
  archive: WalArchive,
  segment: Segment,
  joined?: { readonly from: number; readonly to: number },
): Promise<void> => {
  const parts = await listParts(archive, segmentName(segment, archive.segmentBytes));
  const old = parts.filter(
    ({ from, to }) =>
      !joined || (from >= joined.from && to <= joined.to && to - from < joined.to - joined.from),
  );
  await mapSettled(old, 8, ({ key }) => archive.store.remove(key));
};

/** Removes the segments that are numbered below `first` or are of an earlier timeline, and returns their count. */
export const removeSegmentsBefore = async (archive: WalArchive, first: Segment): Promise<number> => {
  const { segments } = await listWal(archive);
  const old = segments.filter(({ number, timeline }) => number < first.number || timeline < first.timeline);
  await mapSettled(old, 8, async (segment) => {
    await removeParts(archive, segment);
    await archive.store.remove(`${folderOf(archive)}${segmentName(segment, archive.segmentBytes)}`);
  });
  return old.length;
};

type Part = { readonly key: string; readonly from: number; readonly to: number };

const listParts = async (archive: WalArchive, name: string): Promise<Part[]> => {
  const parts: Part[] = [];
  for await (const { key } of archive.store.list(partsOf(archive, name))) {
    const [, from, to] = /([0-9a-f]{8})-([0-9a-f]{8})$/.exec(key) ?? [];
    if (from && to) parts.push({ key, from: Number.parseInt(from, 16), to: Number.parseInt(to, 16) });
  }
  return parts;
};

/** How far a timeline's WAL is stored, and when the store last received any of it. */
export type TimelineEnd = { readonly lsn: bigint; readonly writtenAt: Date };

export type StoredWal = {
  /** All stored segments, including partial ones. */
  readonly segments: readonly Segment[];
  /** The names of the segments of which only parts are stored. */
  readonly partial: ReadonlySet<string>;
  /** History files by timeline. */
  readonly histories: ReadonlyMap<number, StoredHistory>;
  readonly ends: ReadonlyMap<number, TimelineEnd>;
};

export type StoredHistory = { readonly text: string; readonly writtenAt: Date };

/** Lists the stored WAL of a database. */
export const listWal = async (archive: WalArchive): Promise<StoredWal> => {
  const segments = new Map<string, Segment>();
  const histories = new Map<number, StoredHistory>();
  const partial = new Set<string>();
  const ends = new Map<number, TimelineEnd>();
  const add = (name: string, bytes: number, writtenAt: Date): void => {
    const segment = parseSegmentName(name, archive.segmentBytes);
    if (!segment) return;
    segments.set(name, segment);
    if (bytes < archive.segmentBytes) partial.add(name);
    else partial.delete(name);

    const lsn = segment.number * BigInt(archive.segmentBytes) + BigInt(bytes);
    if (lsn > (ends.get(segment.timeline)?.lsn ?? 0n)) ends.set(segment.timeline, { lsn, writtenAt });
  };
  // List the partial uploads first: they are removed only after the whole segment is stored, so one of the
  // two listings always shows the segment.
  for await (const { key, lastModified } of archive.store.list(partsOf(archive))) {
    const [, name = '', to = '0'] = /(\w+)\/[0-9a-f]{8}-([0-9a-f]{8})$/.exec(key) ?? [];
    add(name, Number.parseInt(to, 16), lastModified);
  }
  for await (const { key, lastModified: writtenAt } of archive.store.list(folderOf(archive))) {
    const name = key.slice(key.lastIndexOf('/') + 1);
    if (!name.endsWith('.history')) add(name, archive.segmentBytes, writtenAt);
    else histories.set(Number.parseInt(name, 16), { text: await readText(archive.store, key), writtenAt });
  }
  return { segments: [...segments.values()], partial, histories, ends };
};

/** The key of a timeline's history file. */
export const historyKey = (archive: WalArchive, timeline: number): string =>
  `${folderOf(archive)}${historyName(timeline)}`;

const haveNoHole = (parts: readonly Part[]): boolean => {
  let reached = 0;
  return parts
    .toSorted((one, next) => one.from - next.from)
    .every(({ from, to }) => {
      const leadsOn = from <= reached;
      reached = Math.max(reached, to);
      return leadsOn;
    });
};

/** Whether a segment is stored whole, or in parts without a gap. */
export const isSegmentStored = async (archive: WalArchive, segment: Segment): Promise<boolean> => {
  const name = segmentName(segment, archive.segmentBytes);
  // Retry, because a listing can miss partial uploads while the WAL receiver is merging them.
  for (let tries = 0; tries < 3; tries++) {
    const parts = await listParts(archive, name);
    if (parts.length > 0 && haveNoHole(parts)) return true;
    for await (const _ of archive.store.list(`${folderOf(archive)}${name}`)) return true;
  }
  return false;
};

/**
 * Reads a segment as PostgreSQL expects it. A partial one is padded with zeros, which mark the end of the WAL.
 * @throws DamagedWalError if it is damaged or, unless `incomplete`, has a gap between its parts
 */
export const readSegment = async (
  archive: WalArchive,
  segment: Segment,
  { incomplete = false }: { readonly incomplete?: boolean | undefined } = {},
): Promise<Buffer> => {
  const name = segmentName(segment, archive.segmentBytes);
  const whole = `${folderOf(archive)}${name}`;
  // Retry, because a receiver may complete the segment and remove its parts while they are being read.
  for (let tries = 1; ; tries++) {
    try {
      return await read(archive.store, whole);
    } catch (error) {
      if (!(error instanceof ObjectNotFoundError)) throw error;
    }
    try {
      const bytes = Buffer.alloc(archive.segmentBytes);
      const parts = await listParts(archive, name);
      // Parts may overlap with identical content, because a restarted receiver resends the segment from its
      // start.
      await mapSettled(parts, 16, async ({ key, from }) =>
        (await read(archive.store, key)).copy(bytes, from),
      );
      if (parts.length > 0 && (incomplete || haveNoHole(parts))) return bytes;
    } catch (error) {
      if (!(error instanceof ObjectNotFoundError)) throw error;
    }
    if (tries === 10)
      throw new DamagedWalError(`${whole} is missing from ${archive.store.url}, or a part of it`);
  }
};

const read = async (store: Store, key: string): Promise<Buffer> => {
  const stored = await (await store.get(key)).bytes();
  try {
    return await decompress(stored);
  } catch (error) {
    throw new DamagedWalError(`${key} in ${store.url} is damaged (${messageOf(error)})`, { cause: error });
  }
};
