import type { AvroRecord, AvroSchema } from './avro.ts';

/**
 * Codecs for Avro records whose fields have ids, as in the Iceberg spec. One description of a field serves
 * the schema, the writer and the reader. Fields are matched by id, because other writers may use other names.
 */

/** The field names in an Avro file's own schema, by field id. */
export type Names = ReadonlyMap<number, string>;

/**
 * An Avro codec: the schema of a value, and its conversions to and from avsc's form, in which longs are
 * bigint.
 */
export type Kind<Value> = {
  readonly type: AvroSchema;
  readonly write: (value: Value) => unknown;
  readonly read: (raw: unknown, names: Names) => Value;
};

type SpecField<Value> = Kind<Value> & { readonly id: number; readonly name: string };

export const field = <Value>(id: number, name: string, kind: Kind<Value>): SpecField<Value> => ({
  ...kind,
  id,
  name,
});

/** An optional field. A missing value is null in the file and undefined in memory. */
export const optional = <Value>(
  id: number,
  name: string,
  { type, write, read }: Kind<Value>,
): SpecField<Value | undefined> & { write: (value: Value | null | undefined) => unknown } => ({
  id,
  name,
  type: ['null', type],
  write: (value) => (value === null || value === undefined ? null : write(value)),
  read: (raw, names) => (raw === null || raw === undefined ? undefined : read(raw, names)),
});

export const recordOf = <Value extends object>(
  name: string,
  fields: { readonly [Key in keyof Value]-?: SpecField<Value[Key]> },
): Kind<Value> => {
  const entries = Object.entries(fields) as [keyof Value, SpecField<Value[keyof Value]>][];
  return {
    type: {
      type: 'record',
      name,
      fields: entries.map(([, { id, name: of, type }]) => ({
        name: of,
        type,
        ...(Array.isArray(type) ? { default: null } : {}),
        'field-id': id,
      })),
    },
    write: (value) =>
      Object.fromEntries(entries.map(([key, { name: of, write }]) => [of, write(value[key])])),
    read: (raw, names) => {
      const record = raw as AvroRecord;
      const value = {} as Value;
      for (const [key, { id, name: of, read }] of entries)
        value[key] = read(record[names.get(id) ?? of], names);
      return value;
    },
  };
};

const same = (value: unknown): unknown => value;

/** An integer codec. A missing value, as in files older than format version 2, reads as zero. */
const number = (type: 'int' | 'long'): Kind<number> => ({
  type,
  write: same,
  read: (raw) => Number(raw ?? 0),
});
export const int = number('int');
export const long = number('long');
export const text: Kind<string> = { type: 'string', write: same, read: String };
export const boolean: Kind<boolean> = { type: 'boolean', write: same, read: (raw) => raw === true };
export const bytes: Kind<Uint8Array> = {
  type: 'bytes',
  write: (value) => Buffer.from(value),
  read: (raw) => raw as Uint8Array,
};
/** A long id represented as a string, because other engines use all 63 bits. */
export const longId: Kind<string> = { type: 'long', write: BigInt, read: String };

/** An enum stored as its index in `words`. */
export const oneOf = <Word extends string>(words: readonly Word[]): Kind<Word> => ({
  type: 'int',
  write: (word) => words.indexOf(word),
  read: (raw) => {
    const word = words[Number(raw ?? 0)];
    if (word === undefined)
      throw new Error(`expected the numeric code of one of ${words.join(', ')}, found ${String(raw)}`);
    return word;
  },
});

export const listOf = <Item>(elementId: number, item: Kind<Item>): Kind<readonly Item[]> => ({
  type: { type: 'array', items: item.type, 'element-id': elementId },
  write: (items) => items.map(item.write),
  read: (raw, names) => (raw as unknown[]).map((each) => item.read(each, names)),
});

/** A map keyed by field id. Avro stores maps with non-string keys as arrays of key-value records. */
export const mapOf = <Item>(
  keyId: number,
  valueId: number,
  item: Kind<Item>,
): Kind<ReadonlyMap<number, Item>> => ({
  type: {
    type: 'array',
    logicalType: 'map',
    items: {
      type: 'record',
      name: `k${keyId}_v${valueId}`,
      fields: [
        { name: 'key', type: 'int', 'field-id': keyId },
        { name: 'value', type: item.type, 'field-id': valueId },
      ],
    },
  },
  write: (map) =>
    [...map].sort(([a], [b]) => a - b).map(([key, value]) => ({ key, value: item.write(value) })),
  read: (raw, names) => {
    const map = new Map<number, Item>();
    for (const { key, value } of raw as AvroRecord[]) map.set(Number(key), item.read(value, names));
    return map;
  },
});
