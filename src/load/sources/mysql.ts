import { isUtf8 } from 'node:buffer';
import { type Scratch, spool } from '../../files/files.ts';
import { type MysqlColumn, mysqlColumn, mysqlName, mysqlTable } from '../../platform/mysql/columns.ts';
import { connectMysql } from '../../platform/mysql/connection.ts';
import { describeMysqlTable } from '../../platform/mysql/describe.ts';
import { hasOddDate } from '../../platform/mysql/odd-dates.ts';
import { type DatabaseFile, type DatabaseSource, databaseName } from './database.ts';

const cellSql = ({ name, type, exactSql }: MysqlColumn): string => {
  const quoted = (text: string): string => `CONCAT('"', ${text}, '"')`;
  let cell = exactSql;
  if (type === 'binary') cell = quoted(`HEX(${exactSql})`);
  if (type === 'string') cell = quoted(`REPLACE(CONVERT(${exactSql} USING utf8mb4), '"', '""')`);

  // IFNULL would also hide the null that stands for a value above max_allowed_packet.
  return `IF(${mysqlName(name)} IS NULL, '', ${cell})`;
};

/**
 * Copies a table or a query's result with one statement, so from one snapshot. The server formats each row as a line
 * of CSV, because decoding every value in the driver takes several times as long.
 */
export const copyFromMysql = async (scratch: Scratch, source: DatabaseSource): Promise<DatabaseFile> => {
  using session = await connectMysql(source.url, { env: process.env, signal: scratch.signal });
  const rows = 'table' in source ? mysqlTable(source.table) : `(${source.query.replace(/[;\s]+$/, '')}\n) q`;
  const columns = (await session.query(`SELECT * FROM ${rows} LIMIT 0`)).fields.map(mysqlColumn);
  const lines = `SELECT CONCAT(${columns.map((column) => `',', ${cellSql(column)}`).join(', ')}) FROM ${rows}`;

  let hasOddDates = false;
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for await (const chunk of session.lines(lines)) {
      hasOddDates ||= hasOddDate(chunk);
      // MySQL stores lone surrogates, which DuckDB refuses. Decoding replaces them.
      yield isUtf8(chunk) ? chunk : Buffer.from(chunk.toString());
    }
  }

  const file = await spool(scratch, databaseName(source), chunks());
  const described = 'table' in source ? await describeMysqlTable(session, source.table) : undefined;
  const comments = {
    table: described?.comment ?? null,
    fields: columns.map(
      ({ name }) => described?.columns.find((column) => column.name === name)?.comment ?? null,
    ),
  };
  const fields = columns.map(({ name, type }) => {
    const fits =
      /^(int|long|float|double|decimal)/.test(type) || (/^(date|timestamp)/.test(type) && !hasOddDates);
    return { title: name, type, fits };
  });
  return { ...file, fields, comments, mayHaveZeroDates: hasOddDates };
};
