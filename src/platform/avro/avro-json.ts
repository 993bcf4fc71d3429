// Decodes Avro's binary encoding (Avro specification 1.12) straight to JSON text. avsc turns longs into doubles and trusts
// the counts in its input, so one damaged event could lose digits or exhaust the memory.

/** The bytes are not a value of the schema, or the schema is not valid. The message quotes no data. */
export class AvroError extends Error {}

/** A position in some bytes. `budget` is how many more characters of JSON may be produced. */
export type Cursor = { readonly bytes: Buffer; at: number; budget: number };

/** Reads one value as JSON text. @throws AvroError */
export type AvroReader = (cursor: Cursor, depth?: number) => string;

type Schema = string | Schema[] | ObjectSchema;
type ObjectSchema = {
  type: Schema;
  name?: string;
  namespace?: string;
  fields?: { name: string; type: Schema }[];
  symbols?: string[];
  items?: Schema;
  values?: Schema;
  size?: number;
  logicalType?: string;
  scale?: number;
};

const maxDepth = 100;
const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Reads the next `length` bytes and advances the cursor. */
export const readFixed = (cursor: Cursor, length: number): Buffer => {
  if (!(length >= 0) || cursor.at + length > cursor.bytes.length)
    throw new AvroError('unexpected end of data');
  cursor.at += length;
  return cursor.bytes.subarray(cursor.at - length, cursor.at);
};

/** A zigzag integer of variable length. */
export const readLong = (cursor: Cursor): bigint => {
  let value = 0n;
  for (let shift = 0n; shift < 70n; shift += 7n) {
    const byte = cursor.bytes[cursor.at++];
    if (byte === undefined) throw new AvroError('unexpected end of data');
    value |= BigInt(byte & 0x7f) << shift;
    if (byte < 0x80) return (value >> 1n) ^ -(value & 1n);
  }
  throw new AvroError('an integer is longer than 10 bytes');
};

/** Bytes that are preceded by their length. */
export const readBytes = (cursor: Cursor): Buffer => readFixed(cursor, Number(readLong(cursor)));

/** Calls `item` for each item of an array or map. */
export const forEachItem = (cursor: Cursor, item: () => void): void => {
  for (let count = Number(readLong(cursor)); count !== 0; count = Number(readLong(cursor))) {
    // In Avro, a negative item count is followed by the block's size in bytes, which is skipped here.
    if (count < 0) readLong(cursor);
    for (let left = Math.abs(count); left > 0; left--) item();
  }
};

/**
 * Subtracts `length` characters from the cursor's output budget.
 * @throws AvroError if the budget is exceeded
 */
export const spend = (cursor: Cursor, length: number): void => {
  cursor.budget -= length;
  if (cursor.budget < 0) throw new AvroError('the value exceeds the size limit when decoded to JSON');
};

const readString = (cursor: Cursor): string => {
  const bytes = readBytes(cursor);
  try {
    return JSON.stringify(utf8.decode(bytes));
  } catch {
    throw new AvroError('a string is not UTF-8');
  }
};

const floatText = (value: number): string => (Number.isFinite(value) ? String(value) : `"${value}"`);

const decimalText = (bytes: Buffer, scale: number): string => {
  if (bytes.length > 1_000 || !Number.isInteger(scale) || scale < 0 || scale > 1_000)
    throw new AvroError('a decimal has more than 1,000 bytes, or a scale outside 0 to 1,000');
  const value =
    bytes.length === 0 ? 0n : BigInt.asIntN(bytes.length * 8, BigInt(`0x${bytes.toString('hex')}`));
  const digits = String(value < 0n ? -value : value).padStart(scale + 1, '0');
  return `${value < 0n ? '-' : ''}${scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`}`;
};

const fractionDigits: Readonly<Record<string, number>> = { millis: 3, micros: 6, nanos: 9 };

/** Dates and timestamps become ISO 8601 text; one outside JavaScript's range stays a number. */
const integerText = (value: bigint, logicalType = ''): string => {
  const iso = (seconds: bigint): string | null => new Date(Number(seconds) * 1_000).toJSON();
  if (logicalType === 'date') return JSON.stringify(iso(value * 86_400n)?.split('T')[0]) ?? String(value);
  const [, local, unit = ''] = /^(local-)?timestamp-(millis|micros|nanos)$/.exec(logicalType) ?? [];
  const digits = fractionDigits[unit];
  if (digits === undefined) return String(value);
  const perSecond = 10n ** BigInt(digits);
  const fraction = ((value % perSecond) + perSecond) % perSecond;
  const whole = iso((value - fraction) / perSecond);
  return whole
    ? `"${whole.slice(0, -4)}${String(fraction).padStart(digits, '0')}${local ? '' : 'Z'}"`
    : String(value);
};

const leafOf = ({
  type,
  logicalType,
  scale = 0,
  size = -1,
  symbols = [],
}: ObjectSchema): AvroReader | undefined => {
  const binary = (bytes: Buffer): string =>
    logicalType === 'decimal' ? decimalText(bytes, scale) : `"${bytes.toString('base64')}"`;
  switch (type) {
    case 'null':
      return () => 'null';
    case 'boolean':
      return (cursor) => String(readFixed(cursor, 1)[0] !== 0);
    case 'int':
    case 'long':
      return (cursor) => integerText(readLong(cursor), logicalType);
    case 'float':
      return (cursor) => floatText(readFixed(cursor, 4).readFloatLE());
    case 'double':
      return (cursor) => floatText(readFixed(cursor, 8).readDoubleLE());
    case 'string':
      return readString;
    case 'bytes':
      return (cursor) => binary(readBytes(cursor));
    case 'fixed':
      return (cursor) => binary(readFixed(cursor, size));
    case 'enum':
      return (cursor) => JSON.stringify(chosen(symbols, cursor));
    default:
      return undefined;
  }
};

const chosen = <Choice>(choices: readonly Choice[], cursor: Cursor): Choice => {
  const choice = choices[Number(readLong(cursor))];
  if (choice === undefined) throw new AvroError('a union or enum has no such branch');
  return choice;
};

const recordOf =
  (fields: readonly { label: string; read: AvroReader }[]): AvroReader =>
  (cursor, depth = 0) => {
    if (depth > maxDepth) throw new AvroError('the value is nested too deeply');
    spend(cursor, 2);
    const members = fields.map(({ label, read }) => {
      spend(cursor, label.length);
      return label + read(cursor, depth + 1);
    });
    return `{${members.join(',')}}`;
  };

const collectionOf =
  (read: AvroReader, isMap: boolean): AvroReader =>
  (cursor, depth) => {
    const items: string[] = [];
    forEachItem(cursor, () => {
      const label = isMap ? `${readString(cursor)}:` : '';
      spend(cursor, label.length + 1);
      items.push(label + read(cursor, depth));
    });
    return isMap ? `{${items.join(',')}}` : `[${items.join(',')}]`;
  };

const compile = (schema: Schema | undefined, outer: string, named: Map<string, AvroReader>): AvroReader => {
  if (Array.isArray(schema)) {
    const branches = schema.map((branch) => compile(branch, outer, named));
    return (cursor, depth) => chosen(branches, cursor)(cursor, depth);
  }
  const given = typeof schema === 'string' ? { type: schema } : schema;
  if (given?.type === undefined) throw new AvroError('the schema is not valid');
  const { type, name = '', namespace = outer } = given;
  if (typeof type !== 'string') return compile(type, outer, named);
  const fullName = name.includes('.') || !namespace ? name : `${namespace}.${name}`;
  const leaf = leafOf(given);
  if (leaf) {
    const read: AvroReader = (cursor) => {
      const text = leaf(cursor);
      spend(cursor, text.length);
      return text;
    };
    if (type === 'enum' || type === 'fixed') named.set(fullName, read);
    return read;
  }
  if (type === 'array' || type === 'map')
    return collectionOf(compile(type === 'map' ? given.values : given.items, outer, named), type === 'map');
  if (type === 'record' || type === 'error') {
    // Register the record type before compiling its fields, which may refer to it recursively.
    const fields: { label: string; read: AvroReader }[] = [];
    const read = recordOf(fields);
    named.set(fullName, read);
    const inner = fullName.slice(0, Math.max(0, fullName.lastIndexOf('.')));
    for (const field of given.fields ?? [])
      fields.push({ label: `${JSON.stringify(field.name)}:`, read: compile(field.type, inner, named) });
    return read;
  }
  const known = named.get(`${outer}.${type}`) ?? named.get(type);
  if (!known) throw new AvroError(`the schema uses the unknown type ${type}`);
  return known;
};

/**
 * A reader for a schema, given as JSON text. `references` are schemas that it may name, each after those it needs.
 * Unions lose their wrapper, longs and decimals keep every digit, and bytes become base64.
 * @throws AvroError
 */
export const avroReader = (schema: string, references: readonly string[] = []): AvroReader => {
  const named = new Map<string, AvroReader>();
  try {
    for (const reference of references) compile(JSON.parse(reference), '', named);
    return compile(JSON.parse(schema), '', named);
  } catch (error) {
    throw error instanceof AvroError ? error : new AvroError('the schema is not valid', { cause: error });
  }
};

/**
 * Decodes bytes that hold exactly one value to JSON text of at most `maxLength` characters.
 * @throws AvroError
 */
export const avroToJson = (read: AvroReader, bytes: Buffer, maxLength: number): string => {
  const cursor = { bytes, at: 0, budget: maxLength };
  const text = read(cursor);
  if (cursor.at !== bytes.length) throw new AvroError('unexpected bytes after the value');
  return text;
};
