import { createKeyTable } from './duplicate-keys.ts';

/**
 * Why a piece of input is not a valid JSON document. These reason codes are stored in the quarantine and in
 * messages: never change them.
 */
export type JsonFailureReason = 'malformed' | 'truncated' | 'duplicate_key' | 'too_deep';

export type JsonFailure = {
  readonly reason: JsonFailureReason;
  /** Byte offset of the error in the input. */
  readonly position: number;
};

/**
 * Validates JSON text (RFC 8259) byte by byte without building values. Valid text is stored verbatim, so long
 * numbers, `-0`, `1e400` and escaped lone surrogates are preserved.
 *
 * `scan` reads one value at or after `start` and returns the offset after it, or -1. The caller must have
 * validated UTF-8 and put a zero byte at `bytes[end]`, as the sentinel that ends every loop. `fault` then
 * returns the error: always after -1, and after a complete value only for a duplicate key (the value's end is
 * known, so the rest of the file can still be read).
 */
export type JsonScanner = {
  readonly scan: (bytes: Uint8Array, start: number, end: number) => number;
  readonly fault: () => JsonFailure | undefined;
};

const tab = 0x09;
const newline = 0x0a;
const carriageReturn = 0x0d;
const space = 0x20;
const quote = 0x22;
const comma = 0x2c;
const minus = 0x2d;
const dot = 0x2e;
const zero = 0x30;
const nine = 0x39;
const colon = 0x3a;
const openArray = 0x5b;
const backslash = 0x5c;
const closeArray = 0x5d;
const openObject = 0x7b;
const closeObject = 0x7d;

/**
 * Lookup table with 1 for each byte that a JSON string may contain unescaped: any but a quote, a backslash or
 * a control character.
 */
const plain = new Uint8Array(256).map((_, byte) =>
  byte >= space && byte !== quote && byte !== backslash ? 1 : 0,
);

/**
 * Classifies the byte after a backslash in a JSON string: 1 for a one-character escape (`" \ / b f n r t`), 2
 * for `u`, and 0 if it is invalid.
 */
const escapes = new Uint8Array(256);
for (const letter of '"\\/bfnrt') escapes[letter.charCodeAt(0)] = 1;
escapes['u'.charCodeAt(0)] = 2;

const hexDigit = new Uint8Array(256);
for (const digit of '0123456789abcdefABCDEF') hexDigit[digit.charCodeAt(0)] = 1;

const literals = ['true', 'false', 'null'].map((word) => Buffer.from(word));

/** Returns the offset of the first non-whitespace byte at or after `from`. */
const skipSpace = (bytes: Uint8Array, from: number): number => {
  let at = from;
  for (;;) {
    const byte = bytes[at] as number;
    if (byte !== space && byte !== newline && byte !== carriageReturn && byte !== tab) return at;
    at++;
  }
};

/**
 * Returns the offset after the closing quote of a string whose content starts at `from`. On an error, returns
 * the bitwise complement of its offset (a negative number).
 */
const skipString = (bytes: Uint8Array, from: number): number => {
  let at = from;
  for (;;) {
    while (plain[bytes[at] as number] === 1) at++;
    const byte = bytes[at] as number;
    if (byte === quote) return at + 1;
    if (byte !== backslash) return ~at;
    const kind = escapes[bytes[at + 1] as number];
    if (kind === 0) return ~(at + 1);
    at += 2;
    if (kind === 2) {
      for (const last = at + 4; at < last; at++) if (hexDigit[bytes[at] as number] === 0) return ~at;
    }
  }
};

const skipDigits = (bytes: Uint8Array, from: number): number => {
  let at = from;
  while ((bytes[at] as number) >= zero && (bytes[at] as number) <= nine) at++;
  return at === from ? ~at : at;
};

/**
 * Returns the offset after the JSON number that begins at `from`. On an error, returns the bitwise complement
 * of the error's offset (a negative number).
 */
const skipNumber = (bytes: Uint8Array, from: number): number => {
  let at = bytes[from] === minus ? from + 1 : from;
  if (bytes[at] === zero) at++;
  else at = skipDigits(bytes, at);
  if (at >= 0 && bytes[at] === dot) at = skipDigits(bytes, at + 1);
  if (at >= 0 && ((bytes[at] as number) | 0x20) === 0x65) {
    const sign = bytes[at + 1];
    at = skipDigits(bytes, sign === minus || sign === 0x2b ? at + 2 : at + 1);
  }
  return at;
};

const skipLiteral = (bytes: Uint8Array, from: number): number => {
  const literal = literals.find((word) => word[0] === bytes[from]);
  if (!literal) return ~from;
  for (let index = 1; index < literal.length; index++) {
    if (bytes[from + index] !== literal[index]) return ~(from + index);
  }
  return from + literal.length;
};

/** Creates a scanner. It reuses its tables across documents, so each thread needs its own. */
export const createJsonScanner = ({ maxDepth }: { maxDepth: number }): JsonScanner => {
  /**
   * For each open container: 0 for an array, or for an object a number that identifies it within the
   * document.
   */
  const open = new Uint32Array(maxDepth + 1);
  const keys = createKeyTable();
  let fault: JsonFailure | undefined;

  const fail = (reason: JsonFailureReason, position: number): -1 => {
    fault = { reason, position };
    return -1;
  };
  /** Reports an error as `truncated` at the end of the input, and as `malformed` before it. */
  const failAt = (position: number, end: number): -1 =>
    fail(position >= end ? 'truncated' : 'malformed', position);

  /**
   * Reads `"key" :` and returns the offset after the colon, or the bitwise complement of the error's offset.
   */
  const readKey = (bytes: Uint8Array, from: number, object: number): number => {
    const start = skipSpace(bytes, from);
    if (bytes[start] !== quote) return ~start;
    const after = skipString(bytes, start + 1);
    if (after < 0) return after;
    if (!keys.add(bytes, start + 1, after - 1, object))
      fault ??= { reason: 'duplicate_key', position: start };
    const at = skipSpace(bytes, after);
    return bytes[at] === colon ? at + 1 : ~at;
  };

  const scan = (bytes: Uint8Array, start: number, end: number): number => {
    let at = start;
    let depth = 0;
    let objects = 0;
    fault = undefined;
    keys.clear();
    for (;;) {
      at = skipSpace(bytes, at);
      const first = bytes[at] as number;
      if (first === quote) at = skipString(bytes, at + 1);
      else if (first === openObject || first === openArray) {
        if (++depth > maxDepth) return fail('too_deep', at);
        const object = first === openObject ? ++objects : 0;
        open[depth] = object;
        at = skipSpace(bytes, at + 1);
        if (bytes[at] !== first + 2) {
          if (object === 0) continue;
          at = readKey(bytes, at, object);
          if (at < 0) return failAt(~at, end);
          continue;
        }
        at++;
        depth--;
      } else if (first === minus || (first >= zero && first <= nine)) at = skipNumber(bytes, at);
      else at = skipLiteral(bytes, at);
      if (at < 0) return failAt(~at, end);

      // After a value, close the containers that end here, until a comma starts the next value.
      for (; depth > 0; depth--) {
        at = skipSpace(bytes, at);
        const object = open[depth] as number;
        const byte = bytes[at++] as number;
        if (byte === comma) {
          if (object > 0) at = readKey(bytes, at, object);
          if (at < 0) return failAt(~at, end);
          break;
        }
        if (byte !== (object > 0 ? closeObject : closeArray)) return failAt(at - 1, end);
      }
      if (depth === 0) return at;
    }
  };

  return { scan, fault: () => fault };
};
