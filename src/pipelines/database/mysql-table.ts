import {
  type MysqlColumn,
  mysqlColumn,
  mysqlName,
  mysqlTable,
  zeroDate,
} from '../../platform/mysql/columns.ts';
import type { MysqlSession } from '../../platform/mysql/connection.ts';
import { describeMysqlTable, type MysqlTable } from '../../platform/mysql/describe.ts';
import { databaseAddress } from '../../shared/database-url.ts';
import { noPrimaryKey } from '../errors.ts';
import { isNumeric, type SourceColumn, type TableReader } from './table-reader.ts';

const textLiteral = (text: string): string => `'${text.replaceAll(/['\\]/g, '$&$&')}'`;

/** A number in quotes would be compared as a double, which cannot tell large keys apart. */
const numberLiteral = (text: string): string => {
  if (/^-?\d+(\.\d+)?(e[+-]?\d+)?$/.test(text)) return text;
  throw new Error(`expected a number, found ${JSON.stringify(text)}`);
};

/** Values are written as those of PostgreSQL are, so that a definition reads both alike. */
const recordValue = ({ type }: MysqlColumn): SourceColumn['recordValue'] => {
  if (type === 'binary') return (hex) => `\\x${hex}`;
  if (!/^(date|timestamp)/.test(type)) return (text) => text;
  const zone = type === 'timestamptz' ? 'Z' : '';
  return (text) => (zeroDate.test(text) ? null : `${text.replace(' ', 'T')}${zone}`);
};

const sourceColumn = (column: MysqlColumn & MysqlTable['columns'][number]): SourceColumn => {
  const { name, type, exactSql, sourceType, comment, isSetOnUpdate } = column;
  const asText = (sql: string): string => (type === 'binary' ? sql : `CAST(${sql} AS CHAR)`);
  // An ENUM or SET sorts by its number, but compares with text by its label.
  const isNumbered = /^(enum|set)\(/.test(sourceType);
  const orderSql = `t.${mysqlName(name)}`;

  let literal = textLiteral;
  if (type === 'binary') literal = (hex) => `UNHEX(${textLiteral(hex)})`;
  else if (isNumbered || !/^(string|date|timestamp)/.test(type)) literal = numberLiteral;

  return {
    name,
    sourceType,
    type,
    comment,
    isSetOnUpdate,
    orderSql,
    textSql: asText(exactSql),
    positionSql: asText(isNumbered ? `${orderSql} + 0` : exactSql),
    literal,
    recordValue: recordValue(column),
  };
};

/** MySQL uses no index for `(a, b) > (x, y)`, so the comparison is written out. */
const afterSql: TableReader['afterSql'] = (order, positions) =>
  order.reduceRight((rest, { orderSql, literal }, at) => {
    const value = literal(positions[at] ?? '');
    return rest === ''
      ? `${orderSql} > ${value}`
      : `(${orderSql} > ${value} OR (${orderSql} = ${value} AND ${rest}))`;
  }, '');

const minusSql: TableReader['minusSql'] = (column, position, amount) => {
  const value = column.literal(position);
  // The cast lets the difference from an unsigned value be negative.
  if (isNumeric(column) && /^\d+$/.test(amount))
    return `CAST(${value} - CAST(${amount} AS DECIMAL(30)) AS CHAR)`;

  const [, count, unit] = /^(\d+) *(second|minute|hour|day|week|month|year)s?$/.exec(amount) ?? [];
  if (unit && !isNumeric(column)) return `CAST(${value} - INTERVAL ${count} ${unit} AS CHAR)`;
  const expected = isNumeric(column) ? "a whole number such as '1000'" : "a time such as '10 minutes'";
  throw new Error(
    `overlap: expected ${expected} for the column ${column.name}, found ${JSON.stringify(amount)}`,
  );
};

/** @throws Error if the table does not exist or has no primary key */
export const openMysqlTable = async (
  session: MysqlSession,
  url: string,
  name: string,
): Promise<TableReader> => {
  const table = mysqlTable(name);
  // The server's own mode could reject a zero date as a position, or read backslashes differently.
  await session.query("SET sql_mode = 'ALLOW_INVALID_DATES'");

  const described = await describeMysqlTable(session, name);
  const columns: SourceColumn[] = [];
  const { fields } = await session.query(
    `SELECT ${described.columns.map((column) => mysqlName(column.name)).join(', ')} FROM ${table} LIMIT 0`,
  );
  for (const [at, field] of fields.entries()) {
    const declared = described.columns[at];
    if (declared) columns.push(sourceColumn({ ...declared, ...mysqlColumn(field) }));
  }

  const key = described.key.flatMap((part) => columns.filter((column) => column.name === part));
  if (key.length === 0 || key.length < described.key.length) throw new Error(noPrimaryKey(name));

  return {
    name,
    address: `${databaseAddress(url)} ${name}`,
    comment: described.comment,
    fromSql: `${table} AS t`,
    columns,
    key,
    query: async (sql) =>
      (await session.query(sql)).rows.map((row) =>
        row.map((value) => (Buffer.isBuffer(value) ? value.toString('hex') : value)),
      ),
    afterSql,
    minusSql,
  };
};
