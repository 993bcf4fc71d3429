import { isLosslessNumber, LosslessNumber, parse } from 'lossless-json';
import { parseNatively } from './native-json.ts';

/** The values of a member that occurs more than once in its object, if they differ. */
class RepeatedMember {
  readonly values: readonly unknown[];
  constructor(values: readonly unknown[]) {
    this.values = values;
  }
}

/**
 * The deepest JSON nesting that is kept. Parsing and serialising recurse for each level, so deeper values
 * could overflow the stack.
 */
const deepest = 1_000;
const tooDeep = `(nested deeper than ${deepest} levels)`;

/** Replaces the values that are nested too deeply in a JSON text with a placeholder string. */
const cutDeep = (text: string): string => {
  const parts: string[] = [];
  let depth = 0;
  let from = 0;
  for (const { 0: token, index } of text.matchAll(/"(?:[^"\\]+|\\.)*"|[[\]{}]/gs)) {
    if (token === '[' || token === '{') {
      if (depth++ === deepest) parts.push(text.slice(from, index), JSON.stringify(tooDeep));
    } else if (token === ']' || token === '}') {
      if (--depth === deepest) from = index + 1;
    }
  }
  return [...parts, text.slice(from)].join('');
};

/** The result of `work`, or of `other` if the stack overflows. */
const unlessTooDeep = <T>(work: () => T, other: () => T): T => {
  try {
    return work();
  } catch (error) {
    if (error instanceof RangeError) return other();
    throw error;
  }
};

/**
 * Parses JSON without loss: numbers keep their digits, and a repeated member keeps all its values. Values
 * that are nested too deeply are replaced with a placeholder. `valueText` reports repeated members and
 * placeholders.
 * @throws SyntaxError if the text is not JSON
 */
export const parseExact = (text: string): unknown => (parseNatively(text) ?? [parseLosslessly(text)])[0];

/** The general case of `parseExact`. It builds each string character by character, which is several times slower. */
export const parseLosslessly = (text: string): unknown =>
  unlessTooDeep(
    () => parseWhole(text),
    () => parseWhole(cutDeep(text)),
  );

const parseWhole = (text: string): unknown =>
  parse(text, undefined, {
    parseNumber: (number) => new LosslessNumber(number),
    onDuplicateKey: ({ oldValue, newValue }) =>
      new RepeatedMember([...(oldValue instanceof RepeatedMember ? oldValue.values : [oldValue]), newValue]),
  });

/** Whether a value from `parseExact` has members: an object or a list. */
export const isRecord = (value: unknown): value is object =>
  typeof value === 'object' &&
  value !== null &&
  !isLosslessNumber(value) &&
  !(value instanceof RepeatedMember);

/**
 * A value's JSON type. `twice` is a duplicate member with different values, and `deep` is a value nested too
 * deeply.
 */
export type JsonKind = 'string' | 'number' | 'boolean' | 'object' | 'null' | 'absent' | 'twice' | 'deep';

/** A value as text, with its JSON type. Numbers are as written, and objects and lists are JSON. */
export const valueText = (value: unknown): { text: string | null; kind: JsonKind } => {
  if (value === undefined) return { text: null, kind: 'absent' };
  if (value === null) return { text: null, kind: 'null' };
  if (typeof value === 'string') return { text: value, kind: 'string' };
  if (isLosslessNumber(value)) return { text: value.value, kind: 'number' };
  if (typeof value === 'boolean') return { text: String(value), kind: 'boolean' };
  if (value instanceof RepeatedMember) return { text: value.values.map(jsonText).join(', '), kind: 'twice' };
  const text = jsonText(value);
  return { text, kind: text.includes(tooDeep) ? 'deep' : 'object' };
};

/** Expands scientific notation: `1.5E3` becomes 1500, and `-2e-3` becomes -0.002. Other text is unchanged. */
export const plainNumber = (text: string): string => {
  if (!text.includes('e') && !text.includes('E')) return text;
  const parts = /^(-?)(\d+)(?:\.(\d+))?[eE]([+-]?\d+)$/.exec(text);
  if (!parts) return text;
  const [, sign = '', whole = '', fraction = '', power = '0'] = parts;
  const exponent = Number(power);
  // No 38-digit column can hold this number. Leave it unchanged, so that the type check rejects it.
  if (Math.abs(exponent) > 80) return text;
  const digits = whole + fraction;
  const point = whole.length + exponent;
  const padded = point <= 0 ? '0'.repeat(1 - point) + digits : digits.padEnd(point, '0');
  const cut = point <= 0 ? 1 : point;
  const before = padded.slice(0, cut).replace(/^0+(?=\d)/, '');
  const after = padded.slice(cut);
  return `${sign}${before}${after === '' ? '' : `.${after}`}`;
};

/** Serialises a value to JSON, keeping the original digits of its numbers. */
export const jsonText = (value: unknown): string =>
  unlessTooDeep(
    () => writeJson(value),
    () => JSON.stringify(tooDeep),
  );

const writeJson = (value: unknown): string => {
  if (isLosslessNumber(value)) return value.value;
  if (Array.isArray(value)) return `[${value.map(writeJson).join(',')}]`;
  if (typeof value === 'object' && value !== null) {
    const members = Object.entries(value).flatMap(([key, member]) =>
      (member instanceof RepeatedMember ? member.values : [member]).map(
        (each) => `${JSON.stringify(key)}:${writeJson(each)}`,
      ),
    );
    return `{${members.join(',')}}`;
  }
  return JSON.stringify(value) ?? 'null';
};
