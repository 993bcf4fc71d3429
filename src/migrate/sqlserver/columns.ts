import { Collation } from 'tedious/lib/collation.js';
import { ExpectedError } from '../../platform/errors.ts';
import { codePage } from './code-pages.ts';
import { type CopyText, writeNull } from './copy-text.ts';
import {
  type CountLoss,
  datetime2Writer,
  datetimeOffsetWriter,
  datetimeWriter,
  decimalWriter,
  multiByteWriter,
  singleByteWriter,
  timeWriter,
  type Unstorable,
  utf16Writer,
  type WriteValue,
  writeBinary,
  writeBit,
  writeDate,
  writeFloating,
  writeGuid,
  writeInteger,
  writeMoney,
} from './values.ts';

/**
 * Thrown if a value continues in a packet that has not arrived yet. It is a shared instance because it is
 * thrown for every packet.
 */
export const incomplete = new Error('the value continues in the next packet');

/** Checks that the bytes up to `end` have arrived. @throws `incomplete` */
export const requireBytes = (from: Buffer, end: number): void => {
  if (end > from.length) throw incomplete;
};

/** Writes the value that starts at `at`, or `\N`, and returns its end offset. @throws `incomplete` */
export type ReadValue = (out: CopyText, from: Buffer, at: number) => number;

// Value readers, one for each way in which TDS encodes a value's length ([MS-TDS] 2.2.5.4).

const fixed =
  (size: number, write: WriteValue): ReadValue =>
  (out, from, at) => {
    requireBytes(from, at + size);
    write(out, from, at, size);
    return at + size;
  };

/** Reads a value with a one-byte length prefix; length 0 means NULL. */
const sized =
  (write: WriteValue): ReadValue =>
  (out, from, at) => {
    requireBytes(from, at + 1);
    const size = from[at] ?? 0;
    const end = at + 1 + size;
    requireBytes(from, end);
    if (size === 0) writeNull(out);
    else write(out, from, at + 1, size);
    return end;
  };

/** Reads a value with a two-byte length prefix; 0xffff means NULL. */
const counted =
  (write: WriteValue): ReadValue =>
  (out, from, at) => {
    requireBytes(from, at + 2);
    const size = (from[at] ?? 0) | ((from[at + 1] ?? 0) << 8);
    if (size === 0xffff) {
      writeNull(out);
      return at + 2;
    }
    requireBytes(from, at + 2 + size);
    write(out, from, at + 2, size);
    return at + 2 + size;
  };

/** Reads `text`, `ntext` and `image`: a text pointer, a timestamp, a four-byte length, then the data. */
const pointed =
  (write: WriteValue): ReadValue =>
  (out, from, at) => {
    requireBytes(from, at + 1);
    const pointer = from[at] ?? 0;
    if (pointer === 0) {
      writeNull(out);
      return at + 1;
    }
    const start = at + 1 + pointer + 8 + 4;
    requireBytes(from, start);
    const end = start + from.readUInt32LE(start - 4);
    requireBytes(from, end);
    write(out, from, start, end - start);
    return end;
  };

/**
 * Reads `(max)` types and `xml`: an eight-byte length (all bits set for NULL), then chunks until an empty
 * one.
 */
const parted =
  (write: WriteValue): ReadValue =>
  (out, from, at) => {
    requireBytes(from, at + 8);
    if (from.readBigUInt64LE(at) === 0xffffffffffffffffn) {
      writeNull(out);
      return at + 8;
    }
    const parts: Buffer[] = [];
    let place = at + 8;
    for (;;) {
      requireBytes(from, place + 4);
      const size = from.readUInt32LE(place);
      place += 4;
      if (size === 0) break;
      requireBytes(from, place + size);
      parts.push(from.subarray(place, place + size));
      place += size;
    }
    const [first = Buffer.alloc(0)] = parts;
    const whole = parts.length < 2 ? first : Buffer.concat(parts);
    write(out, whole, 0, whole.length);
    return place;
  };

/** A read cursor within a token. */
type Place = { readonly from: Buffer; at: number };

const readByte = (place: Place): number => {
  requireBytes(place.from, place.at + 1);
  return place.from.readUInt8(place.at++);
};

const readWord = (place: Place): number => {
  requireBytes(place.from, place.at + 2);
  place.at += 2;
  return place.from.readUInt16LE(place.at - 2);
};

const skip = (place: Place, size: number): void => {
  place.at += size;
  requireBytes(place.from, place.at);
};

/** Reads a string prefixed with its length in UTF-16 code units. */
const readName = (place: Place, units = readByte(place)): string => {
  skip(place, 2 * units);
  return place.from.toString('utf16le', place.at - 2 * units, place.at);
};

/** How a column handles and counts values that PostgreSQL cannot store. */
export type ColumnRules = { readonly note: CountLoss; readonly unstorable: Unstorable };

/** Reads a five-byte collation and returns the text writer for its code page. */
const textWriter = (place: Place, { note, unstorable }: ColumnRules): WriteValue => {
  skip(place, 5);
  const { codepage = 'CP1252' } = Collation.fromBuffer(place.from.subarray(place.at - 5, place.at));
  const page = codePage(codepage);
  return typeof page === 'string'
    ? multiByteWriter(page, note, unstorable)
    : singleByteWriter(page, note, unstorable);
};

const unicodeWriter = (place: Place, { note, unstorable }: ColumnRules): WriteValue => {
  skip(place, 5);
  return utf16Writer(note, unstorable);
};

const longReader = (type: number, place: Place, rules: ColumnRules): ReadValue => {
  skip(place, 4);
  const write = type === 0x22 ? writeBinary : (type === 0x63 ? unicodeWriter : textWriter)(place, rules);
  for (let parts = readByte(place); parts > 0; parts--) readName(place, readWord(place));
  return pointed(write);
};

const xmlReader = (place: Place, rules: ColumnRules): ReadValue => {
  if (readByte(place) !== 0) {
    readName(place);
    readName(place);
    readName(place, readWord(place));
  }
  return parted(utf16Writer(rules.note, rules.unstorable));
};

/** Readers for the fixed-length types, which are used for NOT NULL columns. */
const fixedReaders = ({ note }: ColumnRules): Readonly<Record<number, ReadValue>> => ({
  48: fixed(1, writeInteger),
  50: fixed(1, writeBit),
  52: fixed(2, writeInteger),
  56: fixed(4, writeInteger),
  127: fixed(8, writeInteger),
  59: fixed(4, writeFloating),
  62: fixed(8, writeFloating),
  122: fixed(4, writeMoney),
  60: fixed(8, writeMoney),
  58: fixed(4, datetimeWriter(note)),
  61: fixed(8, datetimeWriter(note)),
});

/** Writers for the types whose metadata gives the maximum length in one byte. */
const sizedWriters = ({ note }: ColumnRules): Readonly<Record<number, WriteValue>> => ({
  36: writeGuid,
  38: writeInteger,
  104: writeBit,
  109: writeFloating,
  110: writeMoney,
  111: datetimeWriter(note),
});

const readerOf = (type: number, place: Place, rules: ColumnRules): ReadValue | undefined => {
  const known = fixedReaders(rules)[type];
  if (known) return known;
  const sizedWriter = sizedWriters(rules)[type];
  if (sizedWriter) {
    skip(place, 1);
    return sized(sizedWriter);
  }
  const { note } = rules;
  const variable = (writer: () => WriteValue): ReadValue => {
    const isLong = readWord(place) === 0xffff;
    return (isLong ? parted : counted)(writer());
  };
  switch (type) {
    case 0x28:
      return sized(writeDate);
    case 0x29:
      return sized(timeWriter(readByte(place), note));
    case 0x2a:
      return sized(datetime2Writer(readByte(place), note));
    case 0x2b:
      return sized(datetimeOffsetWriter(readByte(place), note));
    case 0x6a:
    case 0x6c:
      skip(place, 2);
      return sized(decimalWriter(readByte(place)));
    case 0xe7:
    case 0xef:
      return variable(() => unicodeWriter(place, rules));
    case 0xa7:
    case 0xaf:
      return variable(() => textWriter(place, rules));
    case 0xa5:
    case 0xad:
      return variable(() => writeBinary);
    case 0x22:
    case 0x23:
    case 0x63:
      return longReader(type, place, rules);
    case 0xf1:
      return xmlReader(place, rules);
    default:
      return undefined;
  }
};

/**
 * Parses a COLMETADATA token ([MS-TDS] 2.2.7.4), starting after its type byte. Returns a value reader per
 * column and the token's end offset. `rulesOf` gives, by column index, the handling of values that PostgreSQL
 * cannot store.
 * @throws `incomplete`
 * @throws ExpectedError for a type that must be converted in the query
 */
export const readColumns = (
  from: Buffer,
  start: number,
  rulesOf: (column: number) => ColumnRules,
): { columns: ReadValue[]; end: number } => {
  const place: Place = { from, at: start };
  const columns: ReadValue[] = [];
  const count = readWord(place);
  // A count of 0xffff means that the result has no columns.
  for (let index = 0; index < (count === 0xffff ? 0 : count); index++) {
    skip(place, 6);
    const type = readByte(place);
    const read = readerOf(type, place, rulesOf(index));
    // `sql_variant` and CLR types have no reader: only the server can interpret their bytes.
    if (!read)
      throw new ExpectedError(
        `column ${index + 1} has the type 0x${type.toString(16)} in TDS, which cannot be read directly. ` +
          'Convert it with `read` of the column in plan.json',
        1,
      );
    columns.push(read);
    readName(place);
  }
  return { columns, end: place.at };
};
