import { quoteName } from '../../platform/duckdb/session.ts';
import { currentSchema, defaultSpec } from '../iceberg/metadata.ts';
import { decimalOf, type PrimitiveType } from '../iceberg/schema/schema.ts';
import type { Table } from '../iceberg/table.ts';

const trinoTypes: Readonly<Record<string, string>> = {
  boolean: 'boolean',
  int: 'integer',
  long: 'bigint',
  float: 'real',
  double: 'double',
  date: 'date',
  time: 'time(6)',
  timestamp: 'timestamp(6)',
  timestamptz: 'timestamp(6) with time zone',
  string: 'varchar',
  uuid: 'uuid',
  binary: 'varbinary',
};

/** Converts an Iceberg type to its Trino and Athena name. */
export const trinoType = (type: PrimitiveType): string =>
  decimalOf(type) ? type : (trinoTypes[type] ?? 'varbinary');

/** The Iceberg type that holds every value of a Trino type; undefined if there is none. */
export const icebergTypeOfTrino = (type: string): PrimitiveType | undefined => {
  if (type.startsWith('decimal(')) return type.replaceAll(' ', '') as PrimitiveType;
  if (/^time(stamp)?\(([7-9]|\d\d)\)/.test(type)) return undefined;
  const bare = (text: string): string => text.replace(/\(\d+\)/, '');
  const name =
    { tinyint: 'integer', smallint: 'integer', char: 'varchar', float: 'real' }[bare(type)] ?? bare(type);
  return Object.keys(trinoTypes).find((ours) => bare(trinoTypes[ours] ?? '') === name) as
    | PrimitiveType
    | undefined;
};

/** Quotes a table name such as `silver.bcb_sgs` for SQL. */
export const quoteTable = (name: string): string => {
  const dot = name.lastIndexOf('.');
  return `${quoteName(name.slice(0, dot))}.${quoteName(name.slice(dot + 1))}`;
};

/**
 * Returns SQL expressions over the table alias `s` whose values together identify a partition. Dates are
 * taken in UTC, as in Iceberg's partition transforms, since sessions use UTC. The `bucket` and `truncate`
 * transforms are left out; see `hasPartitionKeys`.
 */
export const partitionKeysSql = ({ metadata }: Table): string[] =>
  defaultSpec(metadata).fields.flatMap(({ transform, 'source-id': id }) => {
    const source = currentSchema(metadata).fields.find((field) => field.id === id);
    if (!source) return [];
    const column = `s.${quoteName(source.name)}`;
    if (transform === 'identity') return [column];
    return ['year', 'month', 'day', 'hour'].includes(transform)
      ? [`date_trunc('${transform}', ${column})`]
      : [];
  });

/** Whether `partitionKeysSql` tells all of the table's partitions apart, so that an INSERT can be divided by them. */
export const hasPartitionKeys = ({ metadata }: Table): boolean =>
  !defaultSpec(metadata).fields.some(({ transform }) => /^(bucket|truncate)/.test(transform));
