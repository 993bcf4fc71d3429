import { isUtf8 } from 'node:buffer';
import { codeOf } from '../../../shared/errors.ts';
import {
  type CsvCopy,
  isNumeric,
  listSql,
  type Relation,
  type RelationRequest,
  type SourceColumn,
} from '../relation.ts';
import { isUtc } from '../zone.ts';
import { mysqlName, textLiteral, textSql } from './columns.ts';
import type { MysqlSession } from './connection.ts';
import { describeMysql } from './describe.ts';
import { hasOddDate } from './odd-dates.ts';

/** MySQL uses no index for `(a, b) > (x, y)`, so the comparison is written out. */
const compareSql = (
  key: readonly SourceColumn[],
  operator: '>' | '<=',
  positions: readonly string[],
): string =>
  key.reduceRight((rest, { orderSql, literal }, at) => {
    const value = literal(positions[at] ?? '');
    return rest === ''
      ? `${orderSql} ${operator} ${value}`
      : `(${orderSql} ${operator[0]} ${value} OR (${orderSql} = ${value} AND ${rest}))`;
  }, '');

const minusSql: Relation['minusSql'] = (column, position, amount) => {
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

const cellSql = ({ name, type, valueSql }: SourceColumn): string => {
  const quoted = (text: string): string => `CONCAT('"', ${text}, '"')`;
  let cell = valueSql;
  if (type === 'binary') cell = quoted(`HEX(${valueSql})`);
  if (type === 'string') cell = quoted(`REPLACE(CONVERT(${valueSql} USING utf8mb4), '"', '""')`);

  // IFNULL would also hide the null that stands for a value above max_allowed_packet.
  return `IF(${mysqlName(name)} IS NULL, '', ${cell})`;
};

/** The server formats each row as CSV, because decoding every value in the driver takes several times as long. */
const copyRows = (session: MysqlSession, fromSql: string, columns: readonly SourceColumn[]): CsvCopy => {
  const cells = columns.map((column) => `',', ${cellSql(column)}`);
  let hasOddDates = false;

  async function* chunks(): AsyncGenerator<Uint8Array> {
    for await (const chunk of session.lines(`SELECT CONCAT(${cells.join(', ')}) FROM ${fromSql}`)) {
      hasOddDates ||= hasOddDate(chunk);
      // MySQL stores lone surrogates, which DuckDB refuses. Decoding replaces them.
      yield isUtf8(chunk) ? chunk : Buffer.from(chunk.toString());
    }
  }

  return {
    chunks: chunks(),
    fits: (type) =>
      /^(int|long|float|double|decimal)/.test(type) || (/^(date|timestamp)/.test(type) && !hasOddDates),
    mayHaveZeroDates: () => hasOddDates,
  };
};

const setZone = async (session: MysqlSession, zone: string): Promise<void> => {
  try {
    await session.query(`SET time_zone = ${textLiteral(isUtc(zone) ? '+00:00' : zone)}`);
  } catch (cause) {
    if (codeOf(cause) !== 'ER_UNKNOWN_TIME_ZONE') throw cause;
    throw new Error(`the server's time zone tables lack ${zone}; name an offset such as -03:00`, {
      cause,
    });
  }
};

export const mysqlRelation = async (session: MysqlSession, request: RelationRequest): Promise<Relation> => {
  const { zone = 'server' } = request;
  const zones = await session.query("SELECT IF(@@time_zone = 'SYSTEM', @@system_time_zone, @@time_zone)");
  const serverZone = String(zones.rows[0]?.[0]);
  // The system's zone is an abbreviation, and GMT may be one with summer time.
  const isUtcZone = zone === 'server' ? ['UTC', '+00:00'].includes(serverZone) : isUtc(zone);

  const described = await describeMysql(session, request, isUtcZone);
  const { fromSql, isComputed } = described;
  if (!isComputed) await setZone(session, 'UTC');
  else if (zone !== 'server') await setZone(session, zone);

  let modeSet: Promise<unknown> | undefined;
  const query: Relation['query'] = async (sql) => {
    // The server's own mode could reject a zero date as a position, or read backslashes differently.
    modeSet ??= session.query("SET sql_mode = 'ALLOW_INVALID_DATES'");
    await modeSet;

    const { rows } = await session.query(sql);
    return rows.map((row) => row.map((value) => (Buffer.isBuffer(value) ? value.toString('hex') : value)));
  };

  // Only the keys are sorted, to find the page's last one: MySQL 8 cannot sort a row larger than its sort buffer.
  const page: Relation['page'] = async ({ columns, key, after, limit, where }) => {
    const remaining = `FROM ${fromSql} WHERE ${where} ${after ? `AND ${compareSql(key, '>', after)}` : ''}`;
    const [last] = await query(
      `SELECT ${listSql(key, 'positionSql')} ${remaining} ORDER BY ${listSql(key, 'orderSql')} LIMIT 1 OFFSET ${limit - 1}`,
    );
    const next = last?.map(String) ?? null;

    const values = columns.map(({ type, valueSql }) => textSql(type, valueSql)).join(', ');
    const records = await session.json(
      `SELECT ${values} ${remaining} ${next ? `AND ${compareSql(key, '<=', next)}` : ''}`,
      columns,
    );
    return { ...records.finish(), next };
  };

  return {
    ...described,
    serverZone,
    query,
    page,
    greatestSql: ({ positionSql, orderSql }, where) =>
      `SELECT ${positionSql} FROM ${fromSql} WHERE ${where} ORDER BY ${orderSql} DESC LIMIT 1`,
    minusSql,
    copy: (columns) => copyRows(session, fromSql, columns),
  };
};
