import { type DuckDBConnection, DuckDBScalarFunction, VARCHAR } from '@duckdb/node-api';

/** Registers a JavaScript function of one text as a SQL function of the connection. Null stays null. */
export const registerTextFunction = (
  connection: DuckDBConnection,
  name: string,
  convert: (text: string) => string,
): void => {
  connection.registerScalarFunction(
    DuckDBScalarFunction.create({
      name,
      parameterTypes: [VARCHAR],
      returnType: VARCHAR,
      mainFunction: (_info, input, output) => {
        for (const [row, text] of input.getColumnValues(0).entries()) {
          output.setItem(row, typeof text === 'string' ? convert(text) : null);
        }
        output.flush();
      },
    }),
  );
};
