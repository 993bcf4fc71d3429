import { type Attributes, type AttributeValue, setAttribute, textOf } from '../items/item.ts';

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

/** Whether a path's step selects an element of a list: `*`, its position, or `field=text`. */
const selects = (step: string, element: AttributeValue, position: number): boolean => {
  if (step === '*' || step === String(position)) return true;

  const [, field, text] = /^([^=]+)=(.*)$/s.exec(step) ?? [];
  if (field === undefined) return false;
  const entry = parsed(element);
  return 'M' in entry && Object.hasOwn(entry.M, field) && textOf(entry.M[field]) === text;
};

export const isBlank = (value: AttributeValue): boolean => 'NULL' in value || textOf(value) === '';

const valuesBelow = (
  stored: AttributeValue,
  steps: readonly string[],
  mapsOnly: boolean,
): AttributeValue[] => {
  const [step, ...deeper] = steps;
  if (step === undefined) return [stored];

  const value = mapsOnly ? stored : parsed(stored);
  if ('M' in value) return valuesAt(value.M, steps.join('.'), mapsOnly);
  if (mapsOnly || !('L' in value)) return [];
  return value.L.filter((element, position) => selects(step, element, position))
    .flatMap((element) => valuesBelow(element, deeper, mapsOnly))
    .filter((each) => !isBlank(each));
};

/** Reads a part of a composite key: `SK#3` is `123` if `SK` is `ORDER#2024-03-01#123`. */
const partAt = (map: Attributes, path: string): AttributeValue[] => {
  const [, name = '', separator = '', position] = /^(.+)([#|])([1-9])$/.exec(path) ?? [];
  const text = position && Object.hasOwn(map, name) ? textOf(map[name]) : undefined;
  const S = text?.split(separator)[Number(position) - 1];
  return S ? [{ S }] : [];
};

const valuesAt = (map: Attributes, path: string, mapsOnly: boolean): AttributeValue[] => {
  if (Object.hasOwn(map, path)) return [map[path] as AttributeValue];
  if (path.startsWith('=')) return [{ S: path.slice(1) }];

  const [first = '', ...deeper] = path.split('.');
  return Object.hasOwn(map, first)
    ? valuesBelow(map[first] as AttributeValue, deeper, mapsOnly)
    : partAt(map, path);
};

/**
 * Resolves a place: as a literal attribute name, else as a `=constant`, else as a dotted path into maps and, unless
 * `mapsOnly`, into JSON text and lists. Of the elements that a path selects, the first with a value counts.
 */
export const valueAt = (map: Attributes, path: string, mapsOnly = false): AttributeValue | undefined =>
  valuesAt(map, path, mapsOnly)[0];

/** Resolves the place of a list. If its path selects several elements, their values are joined into one list. */
export const listAt = (map: Attributes, path: string): AttributeValue | undefined => {
  const values = valuesAt(map, path, false);
  if (values.length <= 1) return values[0];
  return { L: values.map(native).flatMap((each) => ('L' in each ? each.L : [each])) };
};

const withoutValueBelow = (stored: AttributeValue, steps: readonly string[]): AttributeValue => {
  const [step, ...deeper] = steps;
  // A removed element leaves a null, so that removing it again does not remove its successor.
  if (step === undefined) return { NULL: true };

  const value = parsed(stored);
  if ('M' in value) return { M: withoutValueAt(value.M, steps.join('.')) };
  if (!('L' in value)) return stored;
  return { L: value.L.map((each, at) => (selects(step, each, at) ? withoutValueBelow(each, deeper) : each)) };
};

/** Returns a map without the values at a path. JSON text on the way becomes a map or a list. */
export const withoutValueAt = (map: Attributes, path: string): Attributes => {
  if (Object.hasOwn(map, path))
    return Object.fromEntries(Object.entries(map).filter(([name]) => name !== path));

  const [first = '', ...deeper] = path.split('.');
  const found = Object.hasOwn(map, first) ? map[first] : undefined;
  return found ? { ...map, [first]: withoutValueBelow(found, deeper) } : map;
};
