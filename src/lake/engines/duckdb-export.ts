import {
  DuckDBArrayType,
  type DuckDBConnection,
  DuckDBDecimalType,
  DuckDBListType,
  DuckDBMapType,
  DuckDBStructType,
  type DuckDBType,
  DuckDBTypeId,
} from '@duckdb/node-api';
import { quoteName, quoteText } from '../../platform/duckdb/session.ts';
import type { CopyTarget } from '../query/engine.ts';
import { memberName } from './duckdb-values.ts';

/**
 * Returns a SELECT that formats a relation's columns as `SqlValue` specifies, for CSV and NDJSON exports.
 * DuckDB formats a million rows in seconds, whereas JavaScript takes half a minute. Parquet keeps the native
 * types.
 */
export const exportProjection = async (
  connection: DuckDBConnection,
  relation: string,
  format: CopyTarget['format'],
  hasExactSums = false,
): Promise<string> => {
  const all = `SELECT * FROM ${quoteName(relation)}`;
  if (format === 'parquet' && !hasExactSums) return all;
  const empty = await connection.run(`${all} LIMIT 0`);
  const columns = empty.columnNames().map((name, n) => {
    const type = empty.columnType(n);
    if (format === 'parquet')
      return `${quoteName(name)}${type.typeId === DuckDBTypeId.HUGEINT ? '::BIGINT' : ''} AS ${quoteName(name)}`;

    const nested = isNested(type);
    const converted = convert(quoteName(name), type, format === 'ndjson' || nested);
    return `${nested && format === 'csv' ? `to_json(${converted})::VARCHAR` : converted} AS ${quoteName(name)}`;
  });
  return `SELECT ${columns.join(', ')} FROM ${quoteName(relation)}`;
};

const isNested = (type: DuckDBType): boolean =>
  type instanceof DuckDBListType ||
  type instanceof DuckDBArrayType ||
  type instanceof DuckDBStructType ||
  type instanceof DuckDBMapType;

/**
 * Returns SQL that converts `value` to the JSON or CSV form of `SqlValue`. `depth` keeps nested lambda
 * variables distinct.
 */
const convert = (value: string, type: DuckDBType, json: boolean, depth = 0): string => {
  if (type instanceof DuckDBDecimalType || type.alias === 'JSON') return `CAST(${value} AS VARCHAR)`;
  switch (type.typeId) {
    case DuckDBTypeId.TIMESTAMP:
      return timestamp(value, '');
    case DuckDBTypeId.TIMESTAMP_TZ:
      return timestamp(`timezone('UTC', ${value})`, 'Z');
    case DuckDBTypeId.BLOB:
      return `to_base64(${value})`;
    case DuckDBTypeId.FLOAT:
    case DuckDBTypeId.DOUBLE:
      return double(value, json);
    case DuckDBTypeId.BIGINT:
    case DuckDBTypeId.UBIGINT:
    case DuckDBTypeId.HUGEINT:
    case DuckDBTypeId.UHUGEINT:
      return json ? safeInteger(value) : value;
    default:
      return isNested(type) ? convertNested(value, type, depth) : value;
  }
};

const convertNested = (value: string, type: DuckDBType, depth: number): string => {
  const item = `x${depth}`;
  if (type instanceof DuckDBListType || type instanceof DuckDBArrayType) {
    return `list_transform(${value}, lambda ${item}: ${convert(item, type.valueType, true, depth + 1)})`;
  }
  if (type instanceof DuckDBMapType) {
    const converted = convert(`${item}.value`, type.valueType, true, depth + 1);
    return `map_from_entries(list_transform(map_entries(${value}), lambda ${item}: {'key': ${item}.key, 'value': ${converted}}))`;
  }
  if (!(type instanceof DuckDBStructType)) return value;
  const entries = type.entryNames.map((name, n) => {
    const entry = type.entryTypes[n];
    const field = `struct_extract(${value}, ${name === '' ? n + 1 : quoteText(name)})`;
    return `${quoteName(memberName(name, n))} := ${entry ? convert(field, entry, true, depth) : field}`;
  });
  return `CASE WHEN ${value} IS NULL THEN NULL ELSE struct_pack(${entries.join(', ')}) END`;
};

const timestamp = (value: string, zone: string): string =>
  `CASE WHEN isfinite(${value}) THEN regexp_replace(strftime(${value}, '%Y-%m-%dT%H:%M:%S.%f'), '(\\.000000|000)$', '') || '${zone}' ELSE CAST(${value} AS VARCHAR) END`;

const safeInteger = (value: string): string =>
  `CASE WHEN ${value} BETWEEN -9007199254740991 AND 9007199254740991 THEN to_json(CAST(${value} AS BIGINT)) ELSE to_json(CAST(${value} AS VARCHAR)) END`;

const double = (value: string, json: boolean): string => {
  const odd = `CASE WHEN isnan(${value}) THEN 'NaN' WHEN ${value} > 0 THEN 'Infinity' ELSE '-Infinity' END`;
  return json
    ? `CASE WHEN isfinite(${value}) THEN to_json(${value}) WHEN ${value} IS NOT NULL THEN to_json(${odd}) END`
    : `CASE WHEN isfinite(${value}) THEN CAST(${value} AS VARCHAR) WHEN ${value} IS NOT NULL THEN ${odd} END`;
};
