/**
 * A growing buffer of PostgreSQL's COPY text (documentation of COPY, "Text Format"). Values are written byte by byte:
 * creating a string for each value would cost three times the CPU that reading the rows takes.
 */
export type CopyText = { bytes: Buffer; length: number };

const tab = 9;
const newline = 10;
const minus = 45;
const dot = 46;
const zero = 48;
const backslash = 92;

/**
 * Creates a small buffer that `reserve` grows on demand. Most responses are small, and a large buffer would
 * be garbage-collected after each.
 */
export const openCopyText = (): CopyText => ({ bytes: Buffer.allocUnsafe(1 << 17), length: 0 });

/** Returns a copy of what was written, and resets the buffer for reuse. */
export const drainText = (out: CopyText): Buffer => {
  const taken = Buffer.from(out.bytes.subarray(0, out.length));
  out.length = 0;
  return taken;
};

/**
 * Ensures room for `size` more bytes. Call it before writing more than a few dozen bytes; each row starts
 * with 64 KiB free.
 */
export const reserve = (out: CopyText, size: number): void => {
  if (out.bytes.length - out.length >= size) return;
  const larger = Buffer.allocUnsafe(Math.max(2 * out.bytes.length, out.length + size));
  out.bytes.copy(larger, 0, 0, out.length);
  out.bytes = larger;
};

export const writeByte = (out: CopyText, byte: number): void => {
  out.bytes[out.length++] = byte;
};

export const writeAscii = (out: CopyText, text: string): void => {
  for (let at = 0; at < text.length; at++) out.bytes[out.length++] = text.charCodeAt(at);
};

export const writeNull = (out: CopyText): void => {
  out.bytes[out.length++] = backslash;
  out.bytes[out.length++] = 78;
};

export const endField = (out: CopyText): void => writeByte(out, tab);
export const endRow = (out: CopyText): void => writeByte(out, newline);

/** Writes the last `width` digits of an integer below 2^53, with leading zeros. */
export const writePadded = (out: CopyText, value: number, width: number): void => {
  const { bytes, length: start } = out;
  out.length = start + width;
  let at = out.length;
  let rest = value;
  // Values below 2^31, which most are, use the 32-bit integer division of the second loop.
  for (; rest > 0x7fffffff && at > start; ) {
    const above = Math.floor(rest / 10);
    bytes[--at] = zero + rest - above * 10;
    rest = above;
  }
  for (; at > start; ) {
    const above = (rest / 10) | 0;
    bytes[--at] = zero + rest - above * 10;
    rest = above;
  }
};

/** Writes an integer from 0 to 2^53. */
export const writeUnsigned = (out: CopyText, value: number): void => {
  if (value >= 1e9) {
    const high = Math.floor(value / 1e8);
    writeUnsigned(out, high);
    writePadded(out, value - high * 1e8, 8);
    return;
  }
  let width = 1;
  for (let power = 10; power <= value; power *= 10) width++;
  writePadded(out, value, width);
};

const powers = Array.from({ length: 16 }, (_, exponent) => 10 ** exponent);

/**
 * Writes `units` / 10^scale with all its decimals. `units` must be below 2^53. Zero has no sign, as in
 * PostgreSQL.
 */
export const writeFixedPoint = (out: CopyText, negative: boolean, units: number, scale: number): void => {
  const power = powers[scale];
  if (power === undefined) {
    writeBigFixedPoint(out, negative, BigInt(units), scale);
    return;
  }
  if (negative && units > 0) writeByte(out, minus);
  // The division may round up to the next integer, which shows as a negative remainder.
  let whole = Math.floor(units / power);
  let rest = units - whole * power;
  if (rest < 0) {
    whole--;
    rest += power;
  }
  writeUnsigned(out, whole);
  if (scale === 0) return;
  writeByte(out, dot);
  writePadded(out, rest, scale);
};

/** Like `writeFixedPoint`, for a bigint of any size. */
export const writeBigFixedPoint = (out: CopyText, negative: boolean, units: bigint, scale: number): void => {
  const digits = String(units).padStart(scale + 1, '0');
  const whole = digits.slice(0, digits.length - scale);
  writeAscii(
    out,
    `${negative && units > 0n ? '-' : ''}${whole}${scale > 0 ? `.${digits.slice(-scale)}` : ''}`,
  );
};

/**
 * Writes one code point as UTF-8, with COPY escapes. The caller must handle U+0000, which PostgreSQL cannot
 * store.
 */
export const writeCodePoint = (out: CopyText, code: number): void => {
  const { bytes } = out;
  if (code < 0x80) {
    // COPY TO escapes six control characters as a backslash and a letter, and doubles a backslash.
    const letter = escapes[code];
    if (letter) bytes[out.length++] = backslash;
    bytes[out.length++] = letter || code;
  } else if (code < 0x800) {
    bytes[out.length++] = 0xc0 | (code >> 6);
    bytes[out.length++] = 0x80 | (code & 63);
  } else if (code < 0x10000) {
    bytes[out.length++] = 0xe0 | (code >> 12);
    bytes[out.length++] = 0x80 | ((code >> 6) & 63);
    bytes[out.length++] = 0x80 | (code & 63);
  } else {
    bytes[out.length++] = 0xf0 | (code >> 18);
    bytes[out.length++] = 0x80 | ((code >> 12) & 63);
    bytes[out.length++] = 0x80 | ((code >> 6) & 63);
    bytes[out.length++] = 0x80 | (code & 63);
  }
};

/** The escape letter for each ASCII code; 0 if the character needs no escape. */
const escapes = new Uint8Array(128);
for (const [code, letter] of [
  [8, 'b'],
  [9, 't'],
  [10, 'n'],
  [11, 'v'],
  [12, 'f'],
  [13, 'r'],
  [backslash, '\\'],
] as const)
  escapes[code] = letter.charCodeAt(0);

const hexDigits = Buffer.from('0123456789abcdef');

export const writeHexByte = (out: CopyText, byte: number): void => {
  out.bytes[out.length++] = hexDigits[byte >> 4] ?? 0;
  out.bytes[out.length++] = hexDigits[byte & 15] ?? 0;
};
