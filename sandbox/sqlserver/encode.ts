import { partsOf } from '../../src/migrate/tsql/types.ts';
import { StandInError } from './errors.ts';

// Encodes PostgreSQL's text output in SQL Server's wire format ([MS-TDS] 2.2.5). It is written from the
// specification, independently of the product's decoder, so that each can reveal the other's bugs.

/** A column's COLMETADATA type info and the encoder for its values. A null value is SQL NULL. */
export type Encoding = { readonly info: Buffer; readonly encode: (value: string | null) => Buffer };

const little = (value: bigint | number, size: number): Buffer => {
  const bytes = Buffer.alloc(size);
  let rest = BigInt.asUintN(size * 8, BigInt(value));
  for (let at = 0; at < size; at++, rest >>= 8n) bytes[at] = Number(rest & 255n);
  return bytes;
};

const sized = (info: number[], encode: (value: string) => Buffer): Encoding => ({
  info: Buffer.from(info),
  encode: (value) => {
    if (value === null) return Buffer.of(0);
    const bytes = encode(value);
    return Buffer.concat([Buffer.of(bytes.length), bytes]);
  },
});

/** The wire bytes of the collation SQL_Latin1_General_CP1_CI_AS, and of its code page 850 variant. */
const latin1 = [0x09, 0x04, 0xd0, 0x00, 0x34];
const latin850 = [0x09, 0x04, 0xd0, 0x00, 0x31];

const nullParts = Buffer.alloc(8, 255);

/**
 * Returns the encoding of a variable-length type. Without a `length`, as for `max` types, values are sent in
 * chunks.
 */
const variable = (
  type: number,
  length: number | undefined,
  collation: readonly number[],
  encode: (value: string) => Buffer,
): Encoding => ({
  info: Buffer.concat([Buffer.of(type), little(length ?? 0xffff, 2), Buffer.from(collation)]),
  encode: (value) => {
    if (value === null) return length === undefined ? nullParts : little(0xffff, 2);
    const bytes = encode(value);
    if (length !== undefined) return Buffer.concat([little(bytes.length, 2), bytes]);
    const parts: Buffer[] = [little(bytes.length, 8)];
    // Split the value into chunks, as a real server does with values longer than a packet.
    for (let at = 0; at < bytes.length; at += 30_000) {
      const part = bytes.subarray(at, at + 30_000);
      parts.push(little(part.length, 4), part);
    }
    return Buffer.concat([...parts, little(0, 4)]);
  },
});

/** Private-use characters that represent what PostgreSQL cannot store: U+0000 and a lone surrogate. */
export const nulStandIn = '\ue000';
export const halfStandIn = '\ue001';

const utf16 = (text: string): Buffer =>
  Buffer.from(text.replaceAll(nulStandIn, '\0').replaceAll(halfStandIn, '\ud83d'), 'utf16le');

const cp850 =
  'ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑªº¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐└┴┬├─┼ãÃ╚╔╩╦╠═╬¤ðÐÊËÈıÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµþÞÚÛÙýÝ¯´\u00ad±‗¾¶§÷¸°¨·¹³²■\u00a0';
const windows1252 = new TextDecoder('windows-1252').decode(
  Uint8Array.from({ length: 128 }, (_, at) => at + 128),
);

const singleBytes =
  (upper: string) =>
  (text: string): Buffer =>
    Buffer.from(
      [...text].map((letter) => (letter < '\x80' ? letter.charCodeAt(0) : 128 + upper.indexOf(letter))),
    );

const units = (value: string, scale: number): bigint => {
  const [whole = '', fraction = ''] = value.replace('-', '').split('.');
  const amount = BigInt(whole + fraction.padEnd(scale, '0').slice(0, scale));
  return value.startsWith('-') ? -amount : amount;
};

const dayNumber = (iso: string): number => Date.parse(`${iso}T00:00:00Z`) / 86_400_000 + 719_162;

/** A time of day in steps of 10^-scale seconds. */
const clock = (time: string, scale: number): bigint => {
  const [hour = '0', minute = '0', seconds = '0'] = time.split(':');
  return BigInt((Number(hour) * 60 + Number(minute)) * 60) * 10n ** BigInt(scale) + units(seconds, scale);
};

const clockSize = (scale: number): number => (scale < 3 ? 3 : scale < 5 ? 4 : 5);

/** Splits a timestamp into day, time and offset. Some types are stored as text, in a script's own ISO 8601 form. */
const timestampParts = (value: string): string[] => value.replace(/Z$/, '').split(/[ T]|(?=[+-]\d\d:\d\d$)/);

const datetime2 = (scale: number) =>
  sized([0x2a, scale], (value) => {
    const [day = '', time = '0'] = timestampParts(value);
    return Buffer.concat([little(clock(time, scale), clockSize(scale)), little(dayNumber(day), 3)]);
  });

/** Encodes a value such as `2026-12-17 10:00:00.1234567 -03:00` as UTC plus the offset in minutes. */
const datetimeOffset = (scale: number) =>
  sized([0x2b, scale], (value) => {
    const [day = '', time = '0', zone = '+00:00'] = timestampParts(value);
    const [hours = 0, minutes = 0] = zone.slice(1).split(':').map(Number);
    const offset = (zone.startsWith('-') ? -1 : 1) * (hours * 60 + minutes);
    const second = 10n ** BigInt(scale);
    const ticks =
      BigInt(dayNumber(day)) * 86_400n * second + clock(time, scale) - BigInt(offset * 60) * second;
    const perDay = 86_400n * second;
    return Buffer.concat([
      little(ticks % perDay, clockSize(scale)),
      little(ticks / perDay, 3),
      little(offset, 2),
    ]);
  });

const epoch1900 = 693_595;

const datetime = (size: 4 | 8) =>
  sized([0x6f, size], (value) => {
    const [day = '', time = '0'] = value.split(' ');
    const days = dayNumber(day) - epoch1900;
    if (size === 4) return Buffer.concat([little(days, 2), little(clock(time, 0) / 60n, 2)]);
    const threeHundredths = Math.round((Number(clock(time, 3)) * 3) / 10);
    return Buffer.concat([little(days, 4), little(threeHundredths, 4)]);
  });

/**
 * Checks for overflow, because PostgreSQL stores some types in wider ones. Only the one-byte `tinyint` is
 * unsigned.
 */
const inRange = (value: bigint, size: number): bigint => {
  if (value === (size === 1 ? BigInt.asUintN : BigInt.asIntN)(size * 8, value)) return value;
  throw new StandInError(8115, 'Arithmetic overflow error.');
};

const money = (size: 4 | 8) =>
  sized([0x6e, size], (value) => {
    const amount = inRange(units(value, 4), size);
    return size === 4 ? little(amount, 4) : Buffer.concat([little(amount >> 32n, 4), little(amount, 4)]);
  });

const decimal = (precision: number, scale: number) =>
  sized([0x6c, 17, precision, scale], (value) => {
    const amount = units(value, scale);
    return Buffer.concat([Buffer.of(amount < 0n ? 0 : 1), little(amount < 0n ? -amount : amount, 16)]);
  });

const float = (size: 4 | 8) =>
  sized([0x6d, size], (value) => {
    const bytes = Buffer.alloc(size);
    if (size === 8) bytes.writeDoubleLE(Number(value));
    else bytes.writeFloatLE(Number(value));
    return bytes;
  });

const integer = (size: number) => sized([0x26, size], (value) => little(inRange(BigInt(value), size), size));

const guid = sized([0x24, 16], (value) => {
  const bytes = Buffer.from(value.replaceAll('-', ''), 'hex');
  return Buffer.concat([
    bytes.subarray(0, 4).reverse(),
    bytes.subarray(4, 6).reverse(),
    bytes.subarray(6, 8).reverse(),
    bytes.subarray(8),
  ]);
});

const bytea = (value: string): Buffer => Buffer.from(value.replace(/^\\x/, ''), 'hex');

/**
 * Encodes `text`, `ntext` and `image`: the metadata includes a table name, and each value follows a pointer
 * and a timestamp.
 */
const long = (type: number, collation: readonly number[], encode: (value: string) => Buffer): Encoding => ({
  info: Buffer.concat([
    Buffer.of(type),
    little(0x7fffffff, 4),
    Buffer.from(collation),
    Buffer.of(1, 1, 0),
    utf16('t'),
  ]),
  encode: (value) => {
    if (value === null) return Buffer.of(0);
    const bytes = encode(value);
    return Buffer.concat([Buffer.of(16), Buffer.alloc(24), little(bytes.length, 4), bytes]);
  },
});

const xml: Encoding = { info: Buffer.of(0xf1, 0), encode: variable(0, undefined, [], utf16).encode };

/**
 * Returns the wire encoding of a T-SQL type.
 * @throws Error if the stand-in does not support the type
 */
export const encodingOf = (type: string, collation?: string | null): Encoding => {
  const { name, args } = partsOf(type);
  const [first = '', second = '0'] = args;
  const length = first === 'max' ? undefined : Number(first || 1);
  const is850 = /CP850/i.test(collation ?? '');
  const narrow = singleBytes(is850 ? cp850 : windows1252);
  const narrowCollation = is850 ? latin850 : latin1;
  const scale = Number(first || 7);
  const encodings: Readonly<Record<string, () => Encoding>> = {
    bit: () => sized([0x68, 1], (value) => Buffer.of(/^[t1]/.test(value) ? 1 : 0)),
    tinyint: () => integer(1),
    smallint: () => integer(2),
    int: () => integer(4),
    bigint: () => integer(8),
    decimal: () => decimal(Number(first || 18), Number(second)),
    numeric: () => decimal(Number(first || 18), Number(second)),
    money: () => money(8),
    smallmoney: () => money(4),
    float: () => float(8),
    real: () => float(4),
    date: () => sized([0x28], (value) => little(dayNumber(value), 3)),
    time: () => sized([0x29, scale], (value) => little(clock(value, scale), clockSize(scale))),
    datetime: () => datetime(8),
    smalldatetime: () => datetime(4),
    datetime2: () => datetime2(scale),
    datetimeoffset: () => datetimeOffset(scale),
    char: () => variable(0xaf, length, narrowCollation, (value) => narrow(value.padEnd(length ?? 0))),
    varchar: () => variable(0xa7, length, narrowCollation, narrow),
    nchar: () => variable(0xef, 2 * (length ?? 1), latin1, (value) => utf16(value.padEnd(length ?? 0))),
    nvarchar: () => variable(0xe7, length && 2 * length, latin1, utf16),
    sysname: () => variable(0xe7, 256, latin1, utf16),
    binary: () => variable(0xad, length, [], bytea),
    varbinary: () => variable(0xa5, length, [], bytea),
    rowversion: () => variable(0xad, 8, [], bytea),
    timestamp: () => variable(0xad, 8, [], bytea),
    uniqueidentifier: () => guid,
    text: () => long(0x23, narrowCollation, narrow),
    ntext: () => long(0x63, latin1, utf16),
    image: () => long(0x22, [], bytea),
    xml: () => xml,
  };
  const encoding = encodings[name]?.();
  if (!encoding) throw new Error(`the SQL Server stand-in does not support the type ${type}`);
  return encoding;
};
