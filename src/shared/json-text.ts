// Own code, because `lastro quorum decide --ndjson` takes 1.3 times the CPU time for each case with jsonc-parser.

import { formatPointer } from './json-pointer.ts';

/** A problem in JSON text: its JSON pointer, and what was expected and found. */
export type JsonViolation = { pointer: string; message: string };

export type ReadJson = {
  readonly value: unknown;
  readonly violations: JsonViolation[];
  readonly readable: boolean;
  /** For a syntax error, what was expected and at which character (from 1). It never quotes the input. */
  readonly fault?: { readonly expected: string; readonly character: number };
};

/**
 * Parses JSON (RFC 8259), and reports what `JSON.parse` silently accepts: duplicate keys, and numbers whose
 * fraction a double loses (1.00000000000000000001 becomes 1). Each is reported with its pointer. A syntax
 * error stops parsing and is reported alone.
 * @param refusedKey a key that no object may have; reported like a duplicate
 * @param exactNumbers also reports integers that a double would change (12345678901234567890, 1e400)
 * @param maxViolations the maximum number of violations to report
 */
export const readJsonText = (
  text: string,
  {
    maxDepth = MAX_DEPTH,
    maxViolations = Number.POSITIVE_INFINITY,
    refusedKey,
    exactNumbers = false,
  }: { maxDepth?: number; maxViolations?: number; refusedKey?: string; exactNumbers?: boolean } = {},
): ReadJson => {
  const limits = { maxDepth, maxViolations, refusedKey, exactNumbers };
  const reader: Reader = { text, at: 0, path: [], violations: [], strings: new Array(1024), ...limits };
  try {
    skipSpace(reader);
    const value = readValue(reader);
    skipSpace(reader);
    if (reader.at < text.length) fail(reader, 'the end of the text');
    return { value, violations: reader.violations, readable: true };
  } catch (error) {
    if (!(error instanceof NotJson)) throw error;
    const { message, expected, character } = error;
    const violations = [{ pointer: '', message }];
    return { value: undefined, violations, readable: false, fault: { expected, character } };
  }
};

class NotJson extends SyntaxError {
  readonly expected: string;
  readonly character: number;

  constructor(expected: string, found: string, character: number) {
    super(`expected ${expected} (JSON), found ${found} at character ${character}`);
    this.expected = expected;
    this.character = character;
  }
}

/** The nesting limit: above any real input, and below a stack overflow. */
export const MAX_DEPTH = 512;

type Reader = {
  readonly text: string;
  at: number;
  readonly path: (string | number)[];
  readonly violations: JsonViolation[];
  readonly maxDepth: number;
  readonly maxViolations: number;
  readonly refusedKey: string | undefined;
  readonly exactNumbers: boolean;
  /**
   * Cache of strings already read, indexed by a hash of their length and last characters; see `sameString`.
   */
  readonly strings: (string | undefined)[];
};

const report = ({ violations, maxViolations, path }: Reader, message: string): void => {
  if (violations.length < maxViolations) violations.push({ pointer: formatPointer(path), message });
};

const fail = (reader: Reader, expected: string): never => {
  const { text, at } = reader;
  const found = at >= text.length ? 'the end of the text' : JSON.stringify(text.slice(at, at + 12));
  throw new NotJson(expected, found, at + 1);
};

const skipSpace = (reader: Reader): void => {
  const { text } = reader;
  let at = reader.at;
  for (;;) {
    const code = text.charCodeAt(at);
    if (code !== 32 && code !== 10 && code !== 13 && code !== 9) break;
    at += 1;
  }
  reader.at = at;
};

const readValue = (reader: Reader): unknown => {
  switch (reader.text.charCodeAt(reader.at)) {
    case 123:
      return readObject(reader);
    case 91:
      return readArray(reader);
    case 34:
      return readString(reader);
    case 116:
      return readWord(reader, 'true', true);
    case 102:
      return readWord(reader, 'false', false);
    case 110:
      return readWord(reader, 'null', null);
    default:
      return readNumber(reader);
  }
};

const readWord = (reader: Reader, word: string, value: boolean | null): boolean | null => {
  if (!reader.text.startsWith(word, reader.at)) fail(reader, 'a value');
  reader.at += word.length;
  return value;
};

const checkDepth = (reader: Reader): void => {
  if (reader.path.length > reader.maxDepth) fail(reader, `at most ${reader.maxDepth} levels of nesting`);
};

const readObject = (reader: Reader): Record<string, unknown> => {
  const record: Record<string, unknown> = {};
  reader.at += 1;
  checkDepth(reader);
  skipSpace(reader);
  if (reader.text.charCodeAt(reader.at) === 125) {
    reader.at += 1;
    return record;
  }
  for (;;) {
    if (reader.text.charCodeAt(reader.at) !== 34) fail(reader, 'a key in double quotes');
    const key = readString(reader);
    skipSpace(reader);
    if (reader.text.charCodeAt(reader.at) !== 58) fail(reader, '":" after the key');
    reader.at += 1;
    skipSpace(reader);
    reader.path.push(key);
    const value = readValue(reader);
    if (Object.hasOwn(record, key)) report(reader, 'expected the key once, found it again');
    if (key === reader.refusedKey) report(reader, 'expected no key of this name');
    reader.path.pop();
    setMember(record, key, value);
    skipSpace(reader);
    const code = reader.text.charCodeAt(reader.at);
    if (code !== 44 && code !== 125) fail(reader, '"," or "}"');
    reader.at += 1;
    if (code === 125) return record;
    skipSpace(reader);
  }
};

const setMember = (record: Record<string, unknown>, key: string, value: unknown): void => {
  // Plain assignment to `__proto__` would set the prototype and lose the member.
  if (key === '__proto__') {
    Object.defineProperty(record, key, { value, enumerable: true, writable: true, configurable: true });
  } else {
    record[key] = value;
  }
};

const readArray = (reader: Reader): unknown[] => {
  reader.at += 1;
  checkDepth(reader);
  skipSpace(reader);
  if (reader.text.charCodeAt(reader.at) === 93) {
    reader.at += 1;
    return [];
  }
  // Build arrays of one or two items as literals. Most arrays in a large input are pairs, and an array that
  // grows by `push` reserves memory for 17 items.
  const first = readItem(reader, 0);
  if (endsArray(reader)) return [first];
  const second = readItem(reader, 1);
  const items = [first, second];
  while (!endsArray(reader)) items.push(readItem(reader, items.length));
  return items;
};

const readItem = (reader: Reader, index: number): unknown => {
  reader.path.push(index);
  const item = readValue(reader);
  reader.path.pop();
  return item;
};

const endsArray = (reader: Reader): boolean => {
  skipSpace(reader);
  const code = reader.text.charCodeAt(reader.at);
  if (code !== 44 && code !== 93) fail(reader, '"," or "]"');
  reader.at += 1;
  if (code === 44) skipSpace(reader);
  return code === 93;
};

const readString = (reader: Reader): string => {
  const { text } = reader;
  const start = reader.at + 1;
  let at = start;
  for (;;) {
    const code = text.charCodeAt(at);
    if (code === 34) {
      reader.at = at + 1;
      return sameString(reader, start, at);
    }
    if (code === 92) return readEscapedString(reader);
    if (!(code >= 32)) {
      reader.at = at;
      fail(reader, 'a character of a string or its closing quote');
    }
    at += 1;
  }
};

/**
 * Returns the text from `start` to `end`, reusing a cached string if possible. Keys and ids repeat so often
 * that copies would take most of a large input's memory.
 */
const sameString = ({ text, strings }: Reader, start: number, end: number): string => {
  const slot =
    ((end - start) * 31 + text.charCodeAt(end - 1) * 17 + text.charCodeAt(Math.max(start, end - 2))) & 1023;
  const known = strings[slot];
  if (known !== undefined && known.length === end - start && text.startsWith(known, start)) return known;
  const read = text.slice(start, end);
  strings[slot] = read;
  return read;
};

/**
 * Reads a JSON string that has escapes: finds the closing quote and leaves decoding to `JSON.parse`, which
 * rejects invalid escapes.
 */
const readEscapedString = (reader: Reader): string => {
  const { text } = reader;
  const start = reader.at;
  let at = start + 1;
  while (at < text.length && text.charCodeAt(at) !== 34) at += text.charCodeAt(at) === 92 ? 2 : 1;
  try {
    const parsed: unknown = JSON.parse(text.slice(start, at + 1));
    if (typeof parsed === 'string') {
      reader.at = at + 1;
      return parsed;
    }
  } catch {
    // Fall through to the common error for an invalid string.
  }
  return fail(reader, 'a string with valid escapes');
};

const NUMBER = /-?(?:0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?/y;

const readNumber = (reader: Reader): number => readShortInteger(reader) ?? readAnyNumber(reader);

/** Fast path for short unsigned integers, the most common numbers. */
const readShortInteger = (reader: Reader): number | undefined => {
  const { text, at: start } = reader;
  let at = start;
  let value = 0;
  let code = text.charCodeAt(at);
  // Numbers that start with zero take the general path, which rejects leading zeros and handles signs and
  // fractions.
  if (code === 48) return undefined;
  for (; code >= 48 && code <= 57; code = text.charCodeAt(at)) {
    value = value * 10 + code - 48;
    at += 1;
  }
  const isWhole = code !== POINT && code !== SMALL_E && code !== LARGE_E;
  if (at === start || at - start > 15 || !isWhole) return undefined;
  reader.at = at;
  return value;
};

const [POINT, SMALL_E, LARGE_E] = [46, 101, 69];

const readAnyNumber = (reader: Reader): number => {
  NUMBER.lastIndex = reader.at;
  const match = NUMBER.exec(reader.text);
  if (!match) return fail(reader, 'a value');
  reader.at += match[0].length;
  const value = Number(match[0]);
  const hasFraction = match[1] !== undefined || match[2] !== undefined;
  const isChanged = Number.isSafeInteger(value)
    ? hasFraction && !isIntegerLiteral(match[0])
    : reader.exactNumbers &&
      Math.abs(value) > Number.MAX_SAFE_INTEGER &&
      digitsOf(match[0]) !== digitsOf(String(value));
  if (isChanged) {
    report(
      reader,
      `expected a number that a double can hold, found ${match[0].slice(0, 60)}, which would be read as ${value}`,
    );
  }
  return value;
};

/** The digits that make a number's value, without sign, point, exponent and outer zeros. */
const digitsOf = (literal: string): string =>
  literal
    .replace(/[eE].*$/, '')
    .replace(/[-.]/g, '')
    .replace(/^0+/, '')
    .replace(/(?<!0)0+$/, '');

/** Whether the decimal digits of the literal spell an integer: 1.50e1 does, 1.0000000000000000001 does not. */
const isIntegerLiteral = (literal: string): boolean => {
  const [mantissa = '', exponent = '0'] = literal.toLowerCase().split('e');
  const [whole = '', fraction = ''] = mantissa.replace('-', '').split('.');
  const digits = whole + fraction;
  let end = digits.length;
  while (end > 0 && digits.charCodeAt(end - 1) === 48) end -= 1;
  return end === 0 || Number(exponent) - fraction.length + (digits.length - end) >= 0;
};
