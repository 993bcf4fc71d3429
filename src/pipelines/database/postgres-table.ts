import pg from 'pg';
import { postgresType } from '../../platform/postgres/column-types.ts';
import { pgName, pgTable, type SourceTable, sourceAddress } from '../cdc/pg-table.ts';
import { recordValue } from '../cdc/pg-value.ts';
import { isNumeric, type SourceColumn, type TableReader } from './table-reader.ts';

export const postgresTable = async (db: pg.Client, url: string, table: SourceTable): Promise<TableReader> => {
  const fromSql = `${pgTable(table)} AS t`;
  const names = table.columns.map(({ name }) => `t.${pgName(name)}`);
  // A result describes a domain by its base type.
  const { fields } = await db.query(`SELECT ${names.join(', ')} FROM ${fromSql} LIMIT 0`);

  const columns = table.columns.map(({ name, type, typeOid, comment }, at): SourceColumn => {
    const [field, column] = [fields[at], `t.${pgName(name)}`];
    return {
      name,
      sourceType: type,
      // Money is read as its text, which has the server's currency symbol.
      type: field && field.dataTypeID !== pg.types.builtins.MONEY ? postgresType(field) : 'string',
      comment,
      isSetOnUpdate: false,
      orderSql: column,
      textSql: `${column}::text`,
      positionSql: `${column}::text`,
      literal: (position) => `${pg.escapeLiteral(position)}::${type}`,
      recordValue: (text) => recordValue(typeOid, text),
    };
  });

  return {
    name: `${table.schema}.${table.table}`,
    address: sourceAddress(url, table),
    comment: table.comment,
    fromSql,
    columns,
    key: columns.filter((_, at) => table.columns[at]?.isKey),
    query: async (text) => (await db.query<(string | null)[]>({ text, rowMode: 'array' })).rows,
    afterSql: (order, positions) => {
      const values = order.map(({ literal }, at) => literal(positions[at] ?? ''));
      return `(${order.map(({ orderSql }) => orderSql).join(', ')}) > (${values.join(', ')})`;
    },
    minusSql: (column, position, amount) =>
      `(${column.literal(position)} - ${pg.escapeLiteral(amount)}::${isNumeric(column) ? 'numeric' : 'interval'})::text`,
  };
};
