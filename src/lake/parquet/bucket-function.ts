import {
  type DuckDBConnection,
  type DuckDBDataChunk,
  DuckDBScalarFunction,
  type DuckDBVector,
  INTEGER,
  VARCHAR,
} from '@duckdb/node-api';
import { murmur3 } from '../iceberg/partitions/murmur3.ts';
import { bucketFunction, hashInput } from '../iceberg/partitions/transforms.ts';
import type { Type } from '../iceberg/schema/schema.ts';
import { parseValue } from '../iceberg/values.ts';

/**
 * Registers `lastro_bucket(type, text, n)`, Iceberg's bucket transform, which DuckDB lacks. The value is
 * passed in DuckDB's text form, so that one function serves all types. For speed, prefer calling it on
 * distinct values.
 */
export const registerBucket = (connection: DuckDBConnection): void => {
  connection.registerScalarFunction(
    DuckDBScalarFunction.create({
      name: bucketFunction,
      parameterTypes: [VARCHAR, VARCHAR, INTEGER],
      returnType: INTEGER,
      mainFunction: (_info, input: DuckDBDataChunk, output: DuckDBVector) => {
        const [types, texts, counts] = [0, 1, 2].map((column) => input.getColumnValues(column));
        for (let row = 0; row < input.rowCount; row++) {
          if (texts?.[row] === null || texts?.[row] === undefined) {
            output.setItem(row, null);
            continue;
          }
          const [type, text, count] = [types?.[row] as Type, String(texts[row]), Number(counts?.[row])];
          const value = parseValue(type, text);
          if (value === null)
            throw new Error(`bucket: ${JSON.stringify(text)} is not a value of type ${String(type)}`);
          output.setItem(row, (murmur3(hashInput(type, value)) & 0x7fffffff) % count);
        }
        output.flush();
      },
    }),
  );
};
