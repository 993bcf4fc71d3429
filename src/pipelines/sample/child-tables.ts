/** Drafts a gold table for each list of objects in a sample's records, such as the items of an order. */

import { duckType } from '../../lake/lake.ts';
import { distinctNames } from '../../platform/columns/names.ts';
import { quoteText } from '../../platform/duckdb/session.ts';
import { isObject, type SampleColumn, sampleColumns } from './columns.ts';

export type ChildTable = {
  readonly name: string;
  /** The column of silver that has the lists. */
  readonly list: string;
  readonly sql: string;
  readonly key: readonly string[];
  /** Finds the numbers that their drafted type would round. */
  readonly roundingSql: string | undefined;
};

const maxNameLength = 61;

const textSql = ({ segments }: SampleColumn): string => {
  const pointer = segments.map((name) => `/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
  return `item.value ->> ${quoteText(pointer)}`;
};

const valueSql = (field: SampleColumn): string => {
  const { type, format } = field.column;
  if (type === 'string') {
    return textSql(field);
  }

  const text = `nullif(${textSql(field)}, '')`;
  if (format === 'epoch' || format === 'epoch_ms') {
    return `to_timestamp(CAST(${text} AS BIGINT)${format === 'epoch_ms' ? ' / 1000' : ''})`;
  }
  return `CAST(${format === undefined ? text : `strptime(${text}, '%d/%m/%Y')`} AS ${duckType(type)})`;
};

const draftChild = (pipeline: string, key: readonly SampleColumn[], list: SampleColumn): ChildTable[] => {
  const items = list.values.flatMap((value): unknown[] => (Array.isArray(value) ? value : []));
  const fields = items.every(isObject) ? sampleColumns(items) : [];
  if (fields.length === 0) {
    return [];
  }

  const own = [...key.map(({ name }) => `parent_${name}`), 'position'];
  const names = distinctNames([...own, ...fields.map(({ name }) => name)]);
  const values = [
    ...key.map(({ name }) => `parent.${name}`),
    'CAST(item.key AS INTEGER) + 1',
    ...fields.map(valueSql),
  ];
  const from = `FROM silver.${pipeline} parent, json_each(parent.${list.name}) item`;

  const rounded = fields
    .filter(({ column }) => /^(long|decimal\(18)/.test(column.type))
    .map((field) => `${valueSql(field)} <> TRY_CAST(${textSql(field)} AS DECIMAL(38, 18))`);
  const named = values.map((value, at) => `${value} AS ${names[at]}`);
  const identity = named.slice(0, own.length).join(', ');

  return [
    {
      name: `${pipeline}_${list.name}`.slice(0, maxNameLength),
      list: list.name,
      sql: `SELECT\n  ${named.join(',\n  ')}\n${from}`,
      key: own,
      roundingSql:
        rounded.length > 0 ? `SELECT ${identity} ${from}\nWHERE ${rounded.join('\n  OR ')}` : undefined,
    },
  ];
};

/** A child table reads the JSON that silver keeps, so it needs no request, and follows its parent's current version. */
export const childTables = (
  pipeline: string,
  { columns, key }: { columns: readonly SampleColumn[]; key: readonly SampleColumn[] | undefined },
): ChildTable[] => (key ? columns.flatMap((column) => draftChild(pipeline, key, column)) : []);
