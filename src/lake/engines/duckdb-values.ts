import {
  DuckDBArrayType,
  DuckDBArrayValue,
  DuckDBBlobValue,
  type DuckDBDataChunk,
  DuckDBDateValue,
  DuckDBDecimalType,
  DuckDBListType,
  DuckDBListValue,
  DuckDBMapType,
  DuckDBMapValue,
  DuckDBStructType,
  DuckDBStructValue,
  DuckDBTimestampMillisecondsValue,
  DuckDBTimestampNanosecondsValue,
  DuckDBTimestampSecondsValue,
  DuckDBTimestampTZValue,
  DuckDBTimestampValue,
  type DuckDBType,
  DuckDBTypeId,
  DuckDBUnionValue,
  type DuckDBValue,
} from '@duckdb/node-api';
import { exactDouble, exactInteger, isoTimestamp } from '../query/values.ts';
import type { SqlValue } from '../result-rows.ts';

const names: Partial<Record<DuckDBTypeId, string>> = {
  [DuckDBTypeId.BOOLEAN]: 'boolean',
  [DuckDBTypeId.TINYINT]: 'tinyint',
  [DuckDBTypeId.SMALLINT]: 'smallint',
  [DuckDBTypeId.INTEGER]: 'integer',
  [DuckDBTypeId.BIGINT]: 'bigint',
  [DuckDBTypeId.FLOAT]: 'real',
  [DuckDBTypeId.DOUBLE]: 'double',
  [DuckDBTypeId.VARCHAR]: 'varchar',
  [DuckDBTypeId.ENUM]: 'varchar',
  [DuckDBTypeId.BLOB]: 'varbinary',
  [DuckDBTypeId.DATE]: 'date',
  [DuckDBTypeId.TIME]: 'time(6)',
  [DuckDBTypeId.TIMESTAMP]: 'timestamp(6)',
  [DuckDBTypeId.TIMESTAMP_S]: 'timestamp(0)',
  [DuckDBTypeId.TIMESTAMP_MS]: 'timestamp(3)',
  [DuckDBTypeId.TIMESTAMP_NS]: 'timestamp(9)',
  [DuckDBTypeId.TIMESTAMP_TZ]: 'timestamp(6) with time zone',
  [DuckDBTypeId.UUID]: 'uuid',
  [DuckDBTypeId.SQLNULL]: 'unknown',
};

/**
 * Returns the type's name in Trino's spelling, or DuckDB's own in lower case (`hugeint`, `ubigint`) if Trino
 * has no equivalent.
 */
export const typeName = (type: DuckDBType): string => {
  if (type.alias === 'JSON') return 'json';
  if (type instanceof DuckDBDecimalType) return `decimal(${type.width}, ${type.scale})`;
  if (type instanceof DuckDBListType || type instanceof DuckDBArrayType)
    return `array(${typeName(type.valueType)})`;
  if (type instanceof DuckDBMapType) return `map(${typeName(type.keyType)}, ${typeName(type.valueType)})`;
  if (type instanceof DuckDBStructType) {
    return `row(${type.entryNames.map((name, n) => `${name} ${nameAt(type.entryTypes, n)}`.trimStart()).join(', ')})`;
  }
  return names[type.typeId] ?? type.toString().toLowerCase();
};

const nameAt = (types: readonly DuckDBType[], n: number): string => {
  const type = types[n];
  return type === undefined ? 'unknown' : typeName(type);
};

/** The rows of a chunk, converted a column at a time (rows of objects are six times slower). */
export const rowsOf = (chunk: DuckDBDataChunk, width: number): SqlValue[][] => {
  const rows: SqlValue[][] = Array.from({ length: chunk.rowCount }, () => new Array<SqlValue>(width));
  for (let column = 0; column < width; column += 1) {
    const vector = chunk.getColumnVector(column);
    nameMembers(vector.type);
    for (let n = 0; n < rows.length; n += 1) {
      const row = rows[n];
      if (row) row[column] = toSqlValue(vector.getItem(n));
    }
  }
  return rows;
};

/**
 * Returns the name of a struct member. Unnamed members, as in `row(1, 2)`, become `field0`, `field1`, as for
 * Trino.
 */
export const memberName = (name: string, position: number): string => name || `field${position}`;

/**
 * Names the unnamed members of struct types in place. The driver builds objects from these names, so empty
 * ones would collide.
 */
const nameMembers = (type: DuckDBType): void => {
  if (type instanceof DuckDBStructType) {
    Object.assign(type, { entryNames: type.entryNames.map(memberName) });
    type.entryTypes.forEach(nameMembers);
  } else if (type instanceof DuckDBMapType) [type.keyType, type.valueType].forEach(nameMembers);
  else if (type instanceof DuckDBListType || type instanceof DuckDBArrayType) nameMembers(type.valueType);
};

const toSqlValue = (value: DuckDBValue): SqlValue => {
  switch (typeof value) {
    case 'string':
    case 'boolean':
      return value;
    case 'number':
      return exactDouble(value);
    case 'bigint':
      return exactInteger(value);
    default:
      return value === null ? null : fromObject(value);
  }
};

const fromObject = (value: Exclude<DuckDBValue, null | string | boolean | number | bigint>): SqlValue => {
  if (value instanceof DuckDBTimestampValue) return timestamp(value, '');
  if (value instanceof DuckDBTimestampTZValue) return timestamp(value, 'Z');
  if (value instanceof DuckDBDateValue) return value.toString();
  if (value instanceof DuckDBListValue || value instanceof DuckDBArrayValue)
    return value.items.map(toSqlValue);
  if (value instanceof DuckDBStructValue) {
    return Object.fromEntries(Object.entries(value.entries).map(([name, item]) => [name, toSqlValue(item)]));
  }
  if (value instanceof DuckDBMapValue) {
    return Object.fromEntries(
      value.entries.map(({ key, value: item }) => [mapKey(toSqlValue(key)), toSqlValue(item)]),
    );
  }
  if (value instanceof DuckDBBlobValue) return Buffer.from(value.bytes).toString('base64');
  if (value instanceof DuckDBUnionValue) return toSqlValue(value.value);
  if (
    value instanceof DuckDBTimestampSecondsValue ||
    value instanceof DuckDBTimestampMillisecondsValue ||
    value instanceof DuckDBTimestampNanosecondsValue
  ) {
    return value.toString().replace(' ', 'T');
  }
  return fromOther(value);
};

/** DuckDB's driver gives a struct without names as a tuple, which is the only other value with `items`. */
const fromOther = (value: { toString(): string; items?: readonly DuckDBValue[] }): SqlValue => {
  if (value.items) {
    return Object.fromEntries(
      value.items.map((item, position) => [memberName('', position), toSqlValue(item)]),
    );
  }
  return value.toString();
};

const mapKey = (key: SqlValue): string => (typeof key === 'string' ? key : JSON.stringify(key));

// JavaScript's dates end in the year 275760, DuckDB's some years later.
const lastMicros = 8_640_000_000_000_000_000n;

const timestamp = (value: DuckDBTimestampValue | DuckDBTimestampTZValue, zone: string): string =>
  value.isFinite && value.micros <= lastMicros && value.micros >= -lastMicros
    ? isoTimestamp(value.micros, zone)
    : value.toString();
