import {
  type CopyText,
  reserve,
  writeAscii,
  writeBigFixedPoint,
  writeByte,
  writeCodePoint,
  writeFixedPoint,
  writeHexByte,
  writePadded,
  writeUnsigned,
} from './copy-text.ts';
import { writeFloat } from './floats.ts';

// Converts SQL Server's binary values ([MS-TDS] 2.2.5.5) to PostgreSQL's COPY text. Values that PostgreSQL
// cannot store exactly are counted per column, so that every loss can be reviewed and accepted.

/** Converts the SQL Server value of `size` bytes at offset `at`, and writes it as COPY text. */
export type WriteValue = (out: CopyText, from: Buffer, at: number, size: number) => void;

/**
 * Counts of a column's values that PostgreSQL cannot store exactly. `cut`: times whose seventh fractional
 * digit was truncated. `unstorable`: strings with U+0000 or an unpaired surrogate.
 */
export type Losses = Record<'cut' | 'unstorable', number>;

/** Counts one value that PostgreSQL cannot store unchanged. */
export type CountLoss = (kind: keyof Losses) => void;

/**
 * How to handle characters that PostgreSQL cannot store: remove them, or write a six-character escape such as
 * `\u0000`.
 */
export type Unstorable = 'strip' | 'escape';

export const writeBit: WriteValue = (out, from, at) => writeByte(out, from[at] ? 116 : 102);

/** Writes an integer of 1 (unsigned), 2, 4 or 8 bytes. */
export const writeInteger: WriteValue = (out, from, at, size) => {
  if (size === 8) {
    const high = from.readInt32LE(at + 4);
    // A JavaScript number is exact only up to 2^53; larger and negative values use bigint.
    if (high < 0 || high >= 0x200000) return writeAscii(out, String(from.readBigInt64LE(at)));
    return writeUnsigned(out, high * 4294967296 + from.readUInt32LE(at));
  }
  const value = size === 4 ? from.readInt32LE(at) : size === 2 ? from.readInt16LE(at) : from.readUInt8(at);
  if (value < 0) writeByte(out, 45);
  writeUnsigned(out, Math.abs(value));
};

/** Writes a money value, encoded as ten-thousandths in 4 bytes, or in 8 with the high half first. */
export const writeMoney: WriteValue = (out, from, at, size) => {
  if (size === 4) {
    const units = from.readInt32LE(at);
    return writeFixedPoint(out, units < 0, Math.abs(units), 4);
  }
  const high = from.readInt32LE(at);
  const low = from.readUInt32LE(at + 4);
  if (high >= 0 && high < 0x200000) return writeFixedPoint(out, false, high * 4294967296 + low, 4);
  const units = (BigInt(high) << 32n) | BigInt(low);
  writeBigFixedPoint(out, units < 0n, units < 0n ? -units : units, 4);
};

/**
 * Returns a writer for decimals, encoded as a sign byte and up to four 32-bit words, least significant first.
 */
export const decimalWriter =
  (scale: number): WriteValue =>
  (out, from, at, size) => {
    const negative = from[at] === 0;
    const high = size > 5 ? from.readUInt32LE(at + 5) : 0;
    let isSmall = high < 0x200000;
    for (let word = 9; word < size; word += 4) isSmall &&= from.readUInt32LE(at + word) === 0;
    if (isSmall) return writeFixedPoint(out, negative, high * 4294967296 + from.readUInt32LE(at + 1), scale);
    let units = 0n;
    for (let word = size - 4; word > 0; word -= 4)
      units = (units << 32n) | BigInt(from.readUInt32LE(at + word));
    writeBigFixedPoint(out, negative, units, scale);
  };

export const writeFloating: WriteValue = (out, from, at, size) =>
  writeFloat(out, size === 8 ? from.readDoubleLE(at) : from.readFloatLE(at), size);

const unsigned = (from: Buffer, at: number, size: number): number => {
  let value = 0;
  for (let byte = size - 1; byte >= 0; byte--) value = value * 256 + (from[at + byte] ?? 0);
  return value;
};

const writeTwo = (out: CopyText, value: number): void => writePadded(out, value, 2);

/**
 * Writes a Gregorian date from days since 0001-01-01. Years are counted from March, so that the leap day is
 * the last day of a year.
 */
const writeDays = (out: CopyText, days: number): void => {
  const fromMarch = days + 306;
  const era = (fromMarch / 146097) | 0;
  const day = fromMarch - era * 146097;
  const year = ((day - ((day / 1460) | 0) + ((day / 36524) | 0) - ((day / 146096) | 0)) / 365) | 0;
  const dayOfYear = day - (365 * year + (year >> 2) - ((year / 100) | 0));
  const month = ((5 * dayOfYear + 2) / 153) | 0;
  writePadded(out, year + era * 400 + (month > 9 ? 1 : 0), 4);
  writeByte(out, 45);
  writeTwo(out, month < 10 ? month + 3 : month - 9);
  writeByte(out, 45);
  writeTwo(out, dayOfYear - (((153 * month + 2) / 5) | 0) + 1);
};

const ticksPerSecond = 1e7;
const ticksPerDay = 864e9;

/**
 * Writes a time of day from 100 ns ticks. PostgreSQL has 1 µs precision and would round up, possibly into the
 * next year, so the seventh digit is truncated and counted as a loss.
 */
const writeClock = (out: CopyText, ticks: number, countLoss: CountLoss): void => {
  const seconds = Math.floor(ticks / ticksPerSecond);
  writeTwo(out, (seconds / 3600) | 0);
  writeByte(out, 58);
  writeTwo(out, ((seconds / 60) | 0) % 60);
  writeByte(out, 58);
  writeTwo(out, seconds % 60);
  const fraction = ticks - seconds * ticksPerSecond;
  if (fraction === 0) return;
  let micros = (fraction / 10) | 0;
  if (micros * 10 !== fraction) countLoss('cut');
  if (micros === 0) return;
  let width = 6;
  for (; micros % 10 === 0; micros /= 10) width--;
  writeByte(out, 46);
  writePadded(out, micros, width);
};

/** Number of 100 ns ticks per unit, indexed by scale (0 to 7). */
const ticksOf = [1e7, 1e6, 1e5, 1e4, 1e3, 100, 10, 1];

const ticksFrom = (from: Buffer, at: number, size: number, scale: number): number =>
  unsigned(from, at, size) * (ticksOf[scale] ?? 1);

/** The epoch of `datetime` and `smalldatetime`, 1900-01-01, in days since 0001-01-01. */
const epoch1900 = 693_595;

/** `smalldatetime` in 4 bytes: days and minutes; `datetime` in 8: days and 300ths of a second, shown as milliseconds. */
export const datetimeWriter =
  (countLoss: CountLoss): WriteValue =>
  (out, from, at, size) => {
    const small = size === 4;
    writeDays(out, epoch1900 + (small ? from.readUInt16LE(at) : from.readInt32LE(at)));
    writeByte(out, 32);
    const ticks = small
      ? from.readUInt16LE(at + 2) * 60 * ticksPerSecond
      : Math.round((from.readUInt32LE(at + 4) * 10) / 3) * 1e4;
    writeClock(out, ticks, countLoss);
  };

export const writeDate: WriteValue = (out, from, at) => writeDays(out, unsigned(from, at, 3));

export const timeWriter =
  (scale: number, countLoss: CountLoss): WriteValue =>
  (out, from, at, size) =>
    writeClock(out, ticksFrom(from, at, size, scale), countLoss);

export const datetime2Writer =
  (scale: number, countLoss: CountLoss): WriteValue =>
  (out, from, at, size) => {
    writeDays(out, unsigned(from, at + size - 3, 3));
    writeByte(out, 32);
    writeClock(out, ticksFrom(from, at, size - 3, scale), countLoss);
  };

/**
 * Returns a writer for `datetimeoffset`, which is transmitted and written in UTC. The offset is read as a
 * separate column.
 */
export const datetimeOffsetWriter =
  (scale: number, countLoss: CountLoss): WriteValue =>
  (out, from, at, size) => {
    writeDays(out, unsigned(from, at + size - 5, 3));
    writeByte(out, 32);
    writeClock(out, ticksFrom(from, at, size - 5, scale) % ticksPerDay, countLoss);
    writeAscii(out, '+00');
  };

/**
 * Byte order of a GUID's text form (-1 is a hyphen). The first three groups are transmitted little-endian.
 */
const guidOrder = [3, 2, 1, 0, -1, 5, 4, -1, 7, 6, -1, 8, 9, -1, 10, 11, 12, 13, 14, 15];

export const writeGuid: WriteValue = (out, from, at) => {
  for (const place of guidOrder)
    if (place < 0) writeByte(out, 45);
    else writeHexByte(out, from[at + place] ?? 0);
};

export const writeBinary: WriteValue = (out, from, at, size) => {
  reserve(out, 2 * size + 65_536);
  writeAscii(out, '\\\\x');
  if (size > 64) out.length += out.bytes.write(from.toString('hex', at, at + size), out.length, 'latin1');
  else for (let byte = at; byte < at + size; byte++) writeHexByte(out, from[byte] ?? 0);
};

const isPlain = (code: number): boolean => code > 31 && code < 127 && code !== 92;

const writeUnstorable = (out: CopyText, code: number, rule: Unstorable): void => {
  if (rule === 'escape') writeAscii(out, `\\\\u${code.toString(16).padStart(4, '0')}`);
};

/**
 * Returns a writer for UTF-16 text. U+0000 and unpaired surrogates are handled by `rule`, and count as one
 * loss per value.
 */
export const utf16Writer =
  (countLoss: CountLoss, rule: Unstorable): WriteValue =>
  (out, from, at, size) => {
    // A two-byte code unit needs at most three bytes of UTF-8, or seven if it is escaped.
    reserve(out, 3.5 * size + 65_536);
    const end = at + size;
    let isWhole = true;
    for (let place = at; place < end; place += 2) {
      const unit = (from[place] ?? 0) | ((from[place + 1] ?? 0) << 8);
      if (isPlain(unit)) out.bytes[out.length++] = unit;
      else if (unit === 0 || (unit >= 0xd800 && unit < 0xe000)) {
        const next = place + 3 < end ? from.readUInt16LE(place + 2) : 0;
        if (unit >= 0xd800 && unit < 0xdc00 && next >= 0xdc00 && next < 0xe000) {
          writeCodePoint(out, 0x10000 + ((unit - 0xd800) << 10) + next - 0xdc00);
          place += 2;
        } else {
          isWhole = false;
          writeUnstorable(out, unit, rule);
        }
      } else writeCodePoint(out, unit);
    }
    if (!isWhole) countLoss('unstorable');
  };

/** Returns a writer for text in a single-byte code page. `points` maps each byte to its code point. */
export const singleByteWriter =
  (points: Uint16Array, countLoss: CountLoss, rule: Unstorable): WriteValue =>
  (out, from, at, size) => {
    reserve(out, 7 * size + 65_536);
    let isWhole = true;
    for (let place = at; place < at + size; place++) {
      const byte = from[place] ?? 0;
      if (isPlain(byte)) out.bytes[out.length++] = byte;
      else if (byte === 0) {
        isWhole = false;
        writeUnstorable(out, 0, rule);
      } else writeCodePoint(out, points[byte] ?? 0xfffd);
    }
    if (!isWhole) countLoss('unstorable');
  };

/** Returns a writer for text in a multi-byte code page or UTF-8. */
export const multiByteWriter = (encoding: string, countLoss: CountLoss, rule: Unstorable): WriteValue => {
  const decoder = new TextDecoder(encoding);
  const write = utf16Writer(countLoss, rule);
  return (out, from, at, size) => {
    const text = Buffer.from(decoder.decode(from.subarray(at, at + size)), 'utf16le');
    write(out, text, 0, text.length);
  };
};
