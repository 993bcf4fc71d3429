import { copyInto } from '../../src/platform/postgres/copy.ts';
import { type SqlServerStandIn, startSqlServer } from '../sqlserver/database.ts';
import { type DatabaseSize, generateDatabase, type Row, tableNames } from './rows.ts';
import { consorcioScript } from './script.ts';

const escapes: Readonly<Record<string, string>> = { '\\': '\\\\', '\n': '\\n', '\t': '\\t', '\r': '\\r' };

/** Yields rows in COPY text format, in chunks of about 1 MiB. */
function* copyText(rows: Iterable<Row>): Generator<Buffer> {
  let text = '';
  for (const row of rows) {
    const values = row.map(
      (value) => value?.replace(/[\\\n\t\r]/g, (found) => escapes[found] ?? found) ?? '\\N',
    );
    text += `${values.join('\t')}\n`;
    if (text.length < 1 << 20) continue;
    yield Buffer.from(text);
    text = '';
  }
  yield Buffer.from(text);
}

/** Starts a SQL Server stand-in with the synthetic database. `url` must name an empty PostgreSQL database. */
export const startConsorcioSource = async ({
  url,
  port,
  database,
  ...size
}: DatabaseSize & { url: string; port?: number; database?: string }): Promise<SqlServerStandIn> => {
  const server = await startSqlServer({ url, port, database });
  try {
    // Nearly all rows are instalments, so they are loaded with COPY instead of T-SQL.
    const others = tableNames.filter((table) => table !== 'Parcela');
    for await (const part of consorcioScript(size, others)) await server.run(part);
    const client = await server.pool.connect();
    try {
      await copyInto(client, 'COPY dbo.parcela FROM STDIN', copyText(generateDatabase(size)('Parcela')));
    } finally {
      client.release();
    }
    // Run ANALYZE, because the stand-in reports table sizes from PostgreSQL's statistics.
    await server.pool.query('ANALYZE');
    return server;
  } catch (error) {
    await server.close();
    throw error;
  }
};
