import { createWriteStream } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { type DuckSession, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { duckType } from '../iceberg/schema/duckdb-types.ts';
import type { Schema } from '../iceberg/schema/schema.ts';

/** Returns a lake table's columns with their DuckDB types, for `stageJson`. */
export const stagedColumns = ({ fields }: Schema): Record<string, string> =>
  Object.fromEntries(fields.map(({ name, type }) => [name, duckType(type)]));

/**
 * Loads JSON lines into a DuckDB table, through a file because there may be many. `columns` maps column names
 * to DuckDB types.
 */
export const stageJson = async (
  { connection, folder }: DuckSession,
  {
    table,
    columns,
    lines,
  }: {
    table: string;
    columns: Readonly<Record<string, string>>;
    lines: Iterable<string> | AsyncIterable<string>;
  },
): Promise<void> => {
  const file = join(folder, `${table}.ndjson`);
  const ended = async function* (): AsyncGenerator<string> {
    for await (const line of lines) yield `${line}\n`;
  };
  await pipeline(Readable.from(ended()), createWriteStream(file));
  const types = Object.entries(columns).map(([name, type]) => `${quoteName(name)}: ${quoteText(type)}`);
  await connection.run(
    `CREATE OR REPLACE TABLE ${quoteName(table)} AS SELECT * FROM read_json(${quoteText(file)}, format = 'newline_delimited', columns = {${types.join(', ')}}, maximum_object_size = 33554432)`,
  );
  await rm(file);
};
