import { hash } from 'node:crypto';
import { sortKeys } from '../../shared/canonical-json.ts';
import { isPlainText, memberOf, quoteText } from './quote.ts';

/**
 * A value in DynamoDB's wire format. Numbers are strings of up to 38 digits. The SDK's type is not used
 * because its member for unknown types would have to be handled everywhere.
 */
export type AttributeValue =
  | { readonly S: string }
  | { readonly N: string }
  | { readonly B: Uint8Array }
  | { readonly BOOL: boolean }
  | { readonly NULL: true }
  | { readonly L: readonly AttributeValue[] }
  | { readonly M: Attributes }
  | { readonly SS: readonly string[] }
  | { readonly NS: readonly string[] }
  | { readonly BS: readonly Uint8Array[] };

/**
 * The most common DynamoDB value types, as optional fields. Destructuring them all is faster than an `in`
 * test for each.
 */
export type Frequent = {
  readonly S?: string;
  readonly N?: string;
  readonly M?: Attributes;
  readonly L?: readonly AttributeValue[];
};

export type Attributes = { readonly [name: string]: AttributeValue };

/** An order as a DynamoDB item. */
export type Item = Attributes;

/**
 * Sets an attribute of any name, including `__proto__`, which plain assignment would lose. Prototype-less
 * objects would accept it too, but are five times slower to fill.
 */
export const setAttribute = (
  map: Record<string, AttributeValue>,
  name: string,
  value: AttributeValue,
): void => {
  if (name !== '__proto__') map[name] = value;
  else Object.defineProperty(map, name, { value, writable: true, enumerable: true, configurable: true });
};

/** Returns the text of a string, a number or a single-member set; undefined for other values. */
export const textOf = (value: AttributeValue | undefined): string | undefined => {
  if (value === undefined) return undefined;
  if ('S' in value) return value.S;
  if ('N' in value) return value.N;
  const members = 'SS' in value ? value.SS : 'NS' in value ? value.NS : [];
  return members.length === 1 ? members[0] : undefined;
};

/**
 * Serialises an item canonically: names sorted by UTF-16 code unit, sets sorted, each value tagged with its
 * type. DynamoDB does not order maps or sets. Apart from string quoting, this shares no code with
 * table/row-codec.ts, so that a bug there causes a hash mismatch.
 */
export const canonicalItem = (map: Attributes): string => {
  const names = sortKeys(Object.keys(map));
  let text = '{';
  for (let at = 0; at < names.length; at++) {
    const name = names[at] as string;
    const member = memberOf(name);
    text += (at > 0 ? member.next : member.first) + canonicalValue(map[name] as AttributeValue);
  }
  return `${text}}`;
};

/** Length of a SHA-256 hash. */
export const hashBytes = 32;

/** Returns the hex SHA-256 of the order as stored in DynamoDB. This is the value of `hash_versao`. */
export const itemHash = (item: Item): string => hash('sha256', canonicalItem(storedItem(item)), 'hex');

/** The attribute in which a mapped order records its renamed and added attributes; see `asOrder`. */
export const mark = '_original';

/** The member of that record which, for a partial write, has the names of the attributes that were written. */
export const writtenKey = 'escrito';

/** Lists the attributes of a joined order that hold related items. Reports omit names that start with `_original`. */
export const joinedMark = '_originalRelated';

/** Reverses the table mapping. A partial write keeps the attributes of the order that it was laid over. */
export const wholeItem = (item: Item): Item => (item[mark] === undefined ? item : storedMap(item));

/** Reverses the table mapping, and returns the item as stored in DynamoDB. An unmapped item is returned as is. */
export const storedItem = (item: Item): Item => {
  const record = item[mark];
  if (record === undefined) return item;

  const whole = storedMap(item);
  const shape = whole !== item && 'M' in record ? record.M[writtenKey] : undefined;
  return shape && 'M' in shape ? writtenPart(whole, shape.M) : whole;
};

const writtenPart = (whole: Attributes, shape: Attributes): Attributes => {
  const part: Record<string, AttributeValue> = {};

  for (const [name, value] of Object.entries(whole)) {
    const inner = Object.hasOwn(shape, name) ? shape[name] : undefined;
    if (inner === undefined) continue;

    if (name === joinedMark && 'L' in value) {
      part[name] = { L: value.L.filter((kind) => Object.hasOwn(shape, textOf(kind) ?? '')) };
    } else {
      setAttribute(part, name, 'M' in inner && 'M' in value ? { M: writtenPart(value.M, inner.M) } : value);
    }
  }
  return part;
};

const storedMap = (map: Attributes): Attributes => {
  const renames = map[mark];
  const { nomes, novos }: Attributes = renames !== undefined && 'M' in renames ? renames.M : {};
  if (!nomes || !('M' in nomes) || !novos || !('L' in novos)) return map;
  const added = new Set([mark, ...novos.L.map(textOf)]);
  const stored: Record<string, AttributeValue> = {};
  for (const name of Object.keys(map)) {
    if (added.has(name)) continue;
    const value = map[name] as AttributeValue;
    const former = Object.hasOwn(nomes.M, name) ? textOf(nomes.M[name]) : undefined;
    setAttribute(stored, former ?? name, name === 'participantes' ? storedEntries(value) : value);
  }
  return stored;
};

/** Reverses the mapping of an order's participants. */
export const storedEntries = (value: AttributeValue): AttributeValue => {
  if ('L' in value) return { L: value.L.map((each) => ('M' in each ? { M: storedMap(each.M) } : each)) };
  return 'M' in value ? { M: storedMap(value.M) } : value;
};

const base64 = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('base64');

const canonicalValue = (value: AttributeValue): string => {
  const { S, N, M, L } = value as Frequent;
  if (S !== undefined) return isPlainText(S) ? `{"S":"${S}"}` : `{"S":${quoteText(S)}}`;
  if (N !== undefined) return `{"N":"${N}"}`;
  if (M !== undefined) return `{"M":${canonicalItem(M)}}`;
  if (L !== undefined) {
    let text = '';
    for (const each of L) text += text === '' ? canonicalValue(each) : `,${canonicalValue(each)}`;
    return `{"L":[${text}]}`;
  }
  if ('BOOL' in value) return value.BOOL ? '{"BOOL":true}' : '{"BOOL":false}';
  if ('NULL' in value) return '{"NULL":true}';
  if ('B' in value) return `{"B":"${base64(value.B)}"}`;
  if ('SS' in value) return `{"SS":[${[...value.SS].sort().map(quoteText).join(',')}]}`;
  if ('NS' in value) return `{"NS":[${[...value.NS].sort().map(quoteText).join(',')}]}`;
  if ('BS' in value) return `{"BS":[${value.BS.map(base64).sort().map(quoteText).join(',')}]}`;
  throw new TypeError(`expected a DynamoDB attribute type, found ${Object.keys(value).join(', ')}`);
};
