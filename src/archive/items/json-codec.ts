import { type Attributes, type AttributeValue, type Frequent, setAttribute } from './item.ts';
import { memberOf, quoteText } from './quote.ts';

/**
 * Encodes a DynamoDB value losslessly as JSON that SQL can query. Numbers keep all their digits, and types
 * that JSON lacks are wrapped in an object with a single `$` key. A real map whose only key starts with `$`
 * is wrapped as `{"$map": …}`.
 */
export const encodeValue = (value: AttributeValue): string => {
  const { S, N, M, L } = value as Frequent;
  if (S !== undefined) return quoteText(S);
  if (N !== undefined) return encodeNumber(N);
  if (M !== undefined) return encodeMap(M);
  if (L !== undefined) return encodeList(L);
  if ('BOOL' in value) return value.BOOL ? 'true' : 'false';
  if ('NULL' in value) return 'null';
  if ('B' in value) return `{"$binary":"${base64(value.B)}"}`;
  if ('SS' in value) return `{"$stringSet":[${value.SS.map(quoteText).join(',')}]}`;
  if ('NS' in value) return `{"$numberSet":[${value.NS.map(encodeNumber).join(',')}]}`;
  if ('BS' in value) return `{"$binarySet":[${value.BS.map((bytes) => `"${base64(bytes)}"`).join(',')}]}`;
  throw new TypeError(`expected a DynamoDB attribute type, found ${Object.keys(value).join(', ')}`);
};

const jsonNumber = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?$/;

const encodeNumber = (text: string): string =>
  jsonNumber.test(text) ? text : `{"$number":${JSON.stringify(text)}}`;

/**
 * Encodes bytes as base64. Deliberately separate from the encoder used for order hashes, so that a bug in
 * either causes a hash mismatch.
 */
const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');

const encodeList = (list: readonly AttributeValue[]): string => {
  let text = '[';
  for (let at = 0; at < list.length; at++)
    text += (at > 0 ? ',' : '') + encodeValue(list[at] as AttributeValue);
  return `${text}]`;
};

const encodeMap = (map: Attributes): string => {
  const names = Object.keys(map);
  const text = `{${encodeMembers(map, names)}}`;
  return names.length === 1 && names[0]?.startsWith('$') ? `{"$map":${text}}` : text;
};

/** Encodes a map's members without the braces: `"a":1,"b":2`. */
export const encodeMembers = (map: Attributes, names: readonly string[] = Object.keys(map)): string => {
  let text = '';
  for (const name of names) {
    const member = memberOf(name);
    text += (text === '' ? member.first : member.next) + encodeValue(map[name] as AttributeValue);
  }
  return text;
};

/**
 * Matches JSON numbers that may not round-trip through a double: many digits, a trailing zero, an exponent,
 * or below one millionth.
 */
const inexact =
  /(?:^|[:,[])-?(?:\d[\d.]{15}|\d+\.\d*0(?=[,\]}]|$)|\d[\d.]*[eE]|0\.000000|(?<=-)0(?=[,\]}]|$))/;

/** The source text of a JSON number. */
class Digits {
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }
}

const keepDigits = (_: string, value: unknown, { source = '' }: { source?: string }): unknown =>
  typeof value === 'number' ? new Digits(source) : value;

/**
 * Running count of the JSON numbers that `fromJson` has decoded. `decodeValue` uses it to tell whether a text
 * contained any.
 */
let numbers = 0;

/**
 * Decodes the output of `encodeValue`. Parsing numbers from their source text is four times slower, so it is
 * done only if a double would change one. Text without numbers skips that check.
 * @throws Error for corrupt text. The message does not quote it, since it may be personal data.
 */
export const decodeValue = (text: string): AttributeValue => {
  const before = numbers;
  try {
    const value = fromJson(JSON.parse(text));
    return numbers > before && inexact.test(text) ? fromJson(JSON.parse(text, keepDigits as never)) : value;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw new Error(`a JSON column is corrupt: its ${text.length} characters are not valid JSON`);
  }
};

const fromJson = (value: unknown): AttributeValue => {
  if (typeof value === 'string') return { S: value };
  if (typeof value === 'number') {
    numbers++;
    return { N: String(value) };
  }
  if (typeof value === 'boolean') return { BOOL: value };
  if (value === null) return { NULL: true };
  if (Array.isArray(value)) return { L: value.map(fromJson) };
  if (value instanceof Digits) return { N: value.text };
  const members = value as Record<string, unknown>;
  let only: string | undefined;
  for (const name in members) {
    if (only !== undefined) return { M: fromMembers(members) };
    only = name;
  }
  return only?.startsWith('$') ? fromMarked(only, members[only]) : { M: fromMembers(members) };
};

const fromMembers = (members: Record<string, unknown>): Attributes => {
  const map: Record<string, AttributeValue> = {};
  for (const name in members) setAttribute(map, name, fromJson(members[name]));
  return map;
};

const fromMarked = (mark: string, value: unknown): AttributeValue => {
  const texts = (): string[] => {
    const list = fromJson(value);
    if (!('L' in list)) throw damaged(mark);
    return list.L.map((each) => {
      if ('S' in each) return each.S;
      if ('N' in each) return each.N;
      throw damaged(mark);
    });
  };
  const binary = (text: string): Uint8Array => Buffer.from(text, 'base64');
  if (mark === '$map' && typeof value === 'object' && value !== null)
    return { M: fromMembers(value as Record<string, unknown>) };
  if (mark === '$stringSet') return { SS: texts() };
  if (mark === '$numberSet') return { NS: texts() };
  if (mark === '$binarySet') return { BS: texts().map(binary) };
  if (mark === '$binary' && typeof value === 'string') return { B: binary(value) };
  if (mark === '$number' && typeof value === 'string') return { N: value };
  throw damaged(mark);
};

const damaged = (mark: string): Error => new Error(`a JSON column is corrupt: invalid value under ${mark}`);
