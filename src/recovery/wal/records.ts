import { ExpectedError } from '../../platform/errors.ts';
import { formatLsn } from '../../platform/postgres/lsn.ts';
import { type Segment, segmentName } from './segments.ts';

// The layout of WAL pages and records, as PostgreSQL defines it in access/xlog_internal.h and access/xlogrecord.h, for
// little-endian 64-bit servers. PostgreSQL takes any invalid record for the end of the WAL and starts without an error,
// so the expected end has to be found independently.

const pageHeaderBytes = { short: 24, long: 40 };
const recordHeaderBytes = 24;
const crcOffset = 20;
/** `XLP_FIRST_IS_CONTRECORD`: the page starts with the rest of a record. */
const continuesRecord = 0x0001;

/** A stored WAL segment is missing, damaged or stored under the wrong name. */
export class DamagedWalError extends ExpectedError {
  /** The message without the advice for a restore. */
  readonly problem: string;

  constructor(problem: string, options?: ErrorOptions) {
    super(
      `${problem}. Recover it from a version or replica of the backup store, or pass --incomplete to restore only ` +
        'what precedes it',
      1,
      options,
    );
    this.name = 'DamagedWalError';
    this.problem = problem;
  }
}

type Cluster = { readonly system: string; readonly segmentBytes: number };

/** Checks that a segment belongs to this database and this position. @throws DamagedWalError */
export const checkSegmentHeader = (
  { system, segmentBytes }: Cluster,
  segment: Segment,
  bytes: Buffer,
): void => {
  const damaged = (problem: string): DamagedWalError =>
    new DamagedWalError(`WAL segment ${segmentName(segment, segmentBytes)} ${problem}`);
  if (bytes.length !== segmentBytes) throw damaged(`has ${bytes.length} bytes, expected ${segmentBytes}`);
  const [expected, found] = [segment.number * BigInt(segmentBytes), bytes.readBigUInt64LE(8)];
  if (found !== expected)
    throw damaged(`holds the WAL at ${formatLsn(found)}, expected ${formatLsn(expected)}`);
  if (String(bytes.readBigUInt64LE(24)) !== system) throw damaged('belongs to another database');
};

/** The end of the WAL that has been read so far. */
export type WalEnd = {
  /** Start of the last complete record. */
  lastRecord?: bigint;
  lastCommit?: Date;
};

type OpenRecord = { readonly lsn: bigint; readonly parts: Buffer[]; missing: number };

/**
 * Reads consecutive segments record by record, and checks page addresses, checksums and the links between records.
 * The first segment may start in the middle of a record. Records from `stopAt` on are ignored.
 */
export const openWalReader = (cluster: Cluster, stopAt?: bigint) => {
  const end: WalEnd = {};
  let open: OpenRecord | undefined;
  let endedIn: string | undefined;

  /** Reads the records of one page. Returns false if the rest of the segment is unused. */
  const readPage = (page: Buffer, lsn: bigint, headerBytes: number, name: string): boolean => {
    const isContinued = (page.readUInt16LE(2) & continuesRecord) !== 0;
    // After a crash the server abandons a half-written record and starts the next page with a new one.
    if (!isContinued) open = undefined;
    let at = headerBytes + (isContinued && !open ? aligned(page.readUInt32LE(16)) : 0);
    while (at < page.length) {
      const length = open?.missing ?? page.readUInt32LE(at);
      if (length === 0 || (!open && stopAt !== undefined && lsn + BigInt(at) >= stopAt)) {
        endedIn = name;
        return false;
      }
      open ??= { lsn: lsn + BigInt(at), parts: [], missing: length };
      const part = page.subarray(at, at + length);
      open.parts.push(part);
      open.missing -= part.length;
      at += aligned(part.length);
      if (open.missing > 0) continue;
      const record = open.parts.length === 1 ? part : Buffer.concat(open.parts);
      if (!isValid(record, end.lastRecord))
        throw new DamagedWalError(`WAL segment ${name} has an invalid record at ${formatLsn(open.lsn)}`);
      end.lastRecord = open.lsn;
      end.lastCommit = commitTimeOf(record) ?? end.lastCommit;
      open = undefined;
      if (isSegmentSwitch(record)) return false;
    }
    return true;
  };

  /** Reads and validates one segment. @throws DamagedWalError */
  const read = (segment: Segment, bytes: Buffer): void => {
    const name = segmentName(segment, cluster.segmentBytes);
    if (endedIn !== undefined)
      throw new DamagedWalError(`WAL segment ${endedIn} ends early, although later segments are stored`);
    checkSegmentHeader(cluster, segment, bytes);
    const pageBytes = bytes.readUInt32LE(36);
    for (let at = 0; at < bytes.length; at += pageBytes) {
      const page = bytes.subarray(at, at + pageBytes);
      const lsn = segment.number * BigInt(bytes.length) + BigInt(at);
      if (page.readUInt16LE(0) === 0) {
        endedIn = name;
        return;
      }
      if (page.readBigUInt64LE(8) !== lsn)
        throw new DamagedWalError(`WAL segment ${name} has a misplaced page at ${formatLsn(lsn)}`);
      if (!readPage(page, lsn, pageHeaderBytes[at === 0 ? 'long' : 'short'], name)) return;
    }
  };
  return { read, end: (): Readonly<WalEnd> => end };
};

const aligned = (bytes: number): number => Math.ceil(bytes / 8) * 8;

const isValid = (record: Buffer, previous: bigint | undefined): boolean => {
  if (record.length < recordHeaderBytes) return false;
  if (previous !== undefined && record.readBigUInt64LE(8) !== previous) return false;
  const crc = crc32c(crc32c(-1, record.subarray(recordHeaderBytes)), record.subarray(0, crcOffset));
  return ~crc === record.readInt32LE(crcOffset);
};

/**
 * Whether a WAL record is a segment switch (`XLOG_SWITCH`), after which the rest of the segment is unused.
 */
const isSegmentSwitch = (record: Buffer): boolean => record[17] === 0 && ((record[16] ?? 0) & 0xf0) === 0x40;

/** Sizes of the optional headers that precede a commit record's data, by their id. */
const commitHeaderBytes: Readonly<Record<number, number>> = { 252: 5, 253: 3, 254: 5, 255: 2 };
const postgresEpochMs = Date.UTC(2000, 0, 1);

/**
 * Returns the commit time of a transaction commit record (`XLOG_XACT_COMMIT`); undefined for other WAL
 * records.
 */
const commitTimeOf = (record: Buffer): Date | undefined => {
  if (record[17] !== 1 || ((record[16] ?? 0) & 0x70) !== 0) return undefined;
  for (let at = recordHeaderBytes; ; ) {
    const id = record[at] ?? 0;
    const bytes = commitHeaderBytes[id];
    if (bytes === undefined) return undefined;
    at += bytes;
    if (id >= 254) return new Date(postgresEpochMs + Number(record.readBigInt64LE(at) / 1_000n));
  }
};

const crcTable = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0x82f63b78 : crc >>> 1;
  return crc;
});

/** Continues a CRC-32C (Castagnoli), which `node:zlib` does not offer. */
const crc32c = (start: number, bytes: Buffer): number => {
  let crc = start;
  for (let at = 0; at < bytes.length; at++)
    crc = (crcTable[(crc ^ (bytes[at] as number)) & 0xff] as number) ^ (crc >>> 8);
  return crc;
};
