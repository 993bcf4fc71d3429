import type { DuckDBConnection } from '@duckdb/node-api';
import { icebergType } from '../../lake/lake.ts';
import { allRows } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { messageOf } from '../../shared/errors.ts';
import type { ResultColumn } from '../schema/silver-tables.ts';

/**
 * Returns a SELECT's columns with their Iceberg types.
 * @throws ExpectedError if the SQL is invalid or a type is unsupported
 */
export const resultColumns = async (
  connection: DuckDBConnection,
  select: string,
  whose: string,
): Promise<ResultColumn[]> => {
  let described: Awaited<ReturnType<typeof allRows>>;
  try {
    described = await allRows(connection, `DESCRIBE SELECT * FROM (${select})`);
  } catch (error) {
    throw new ExpectedError(`${whose}: invalid SQL: ${messageOf(error)}`, 1);
  }
  return described.map((row) => {
    const [name, type] = [String(row['column_name']), String(row['column_type'])];
    const known = icebergType(type);
    if (!known) {
      throw new ExpectedError(
        `${whose}: column ${name} is ${type}, which the lake does not support; cast it`,
        1,
      );
    }
    return { name, type: known };
  });
};
