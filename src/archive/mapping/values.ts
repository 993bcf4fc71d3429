import { type Attributes, type AttributeValue, setAttribute } from '../dynamodb/item.ts';

/** A JSON number as it was written. */
class Digits {
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }
}

const keepDigits = (_: string, value: unknown, { source = '' }: { source?: string } = {}): unknown =>
  typeof value === 'number' ? new Digits(source) : value;

const wellFormed = (text: string): string => text.toWellFormed();

const fromJson = (value: unknown): AttributeValue => {
  if (typeof value === 'string') return { S: wellFormed(value) };
  if (typeof value === 'boolean') return { BOOL: value };
  if (value instanceof Digits) return { N: value.text };
  if (Array.isArray(value)) return { L: value.map(fromJson) };
  if (typeof value !== 'object' || value === null) return { NULL: true };

  const members: Record<string, AttributeValue> = {};
  for (const [name, member] of Object.entries(value))
    setAttribute(members, wellFormed(name), fromJson(member));
  return { M: members };
};

/** Returns the list or map that JSON text stands for. Any other value is returned itself. */
export const parsed = (value: AttributeValue): AttributeValue => {
  if (!('S' in value) || !/^\s*[[{]/.test(value.S)) return value;
  try {
    return fromJson(JSON.parse(value.S, keepDigits));
  } catch {
    return value;
  }
};

/**
 * Reads a list or map in any of its usual forms: native, a set, JSON text, or a list of JSON texts. A native one is
 * returned itself.
 */
export const native = (value: AttributeValue): AttributeValue => {
  if ('SS' in value) return { L: value.SS.map((S) => parsed({ S })) };
  if ('NS' in value) return { L: value.NS.map((N) => ({ N })) };

  const whole = parsed(value);
  if (!('L' in whole) || whole.L.every((each) => parsed(each) === each)) return whole;
  return { L: whole.L.map(parsed) };
};

/**
 * Resolves a place: as a literal attribute name, else as a `=constant`, else as a dotted path into maps and, unless
 * `intoText` is false, into JSON text.
 */
export const valueAt = (map: Attributes, path: string, intoText = true): AttributeValue | undefined => {
  if (Object.hasOwn(map, path)) return map[path];
  if (path.startsWith('=')) return { S: path.slice(1) };

  const [first = '', ...deeper] = path.split('.');
  const found = Object.hasOwn(map, first) && deeper.length > 0 ? map[first] : undefined;
  const value = found && intoText ? parsed(found) : found;
  return value && 'M' in value ? valueAt(value.M, deeper.join('.'), intoText) : undefined;
};

/** Returns a map without the value at a path. JSON text on the way becomes a map. */
export const withoutValueAt = (map: Attributes, path: string): Attributes => {
  if (Object.hasOwn(map, path))
    return Object.fromEntries(Object.entries(map).filter(([name]) => name !== path));

  const [first = '', ...deeper] = path.split('.');
  const found = Object.hasOwn(map, first) ? map[first] : undefined;
  const value = found && parsed(found);
  return value && 'M' in value ? { ...map, [first]: { M: withoutValueAt(value.M, deeper.join('.')) } } : map;
};
