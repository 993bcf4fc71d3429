/** Lets DuckDB call `withoutParties`. */

import { type DuckDBConnection, DuckDBScalarFunction, VARCHAR } from '@duckdb/node-api';
import { quoteName, quoteText } from '../../../platform/duckdb/session.ts';
import type { NameTest } from '../../../platform/privacy/erased-names.ts';
import { anyOf } from './mentions.ts';
import { withoutParties } from './parties.ts';
import type { Subject } from './subjects.ts';

const functionName = 'lastro_without_parties';

/** Registers `withoutParties` as a DuckDB function. The SQL from `withoutPartiesSql` needs this function. */
export const registerWithoutParties = (connection: DuckDBConnection, isNameOf: NameTest): void => {
  connection.registerScalarFunction(
    DuckDBScalarFunction.create({
      name: functionName,
      parameterTypes: [VARCHAR, VARCHAR],
      returnType: VARCHAR,
      mainFunction: (_info, input, output) => {
        const parties = input.getColumnValues(1);
        for (const [row, document] of input.getColumnValues(0).entries()) {
          const removed: Subject[] = JSON.parse(`[${parties[row]}]`);
          output.setItem(
            row,
            typeof document === 'string' ? withoutParties(document, removed, isNameOf) : null,
          );
        }
        output.flush();
      },
    }),
  );
};

/** Returns SQL that reads a JSON column and removes each party (such as the payer) whose `condition` is true. */
export const withoutPartiesSql = (
  column: string,
  parties: readonly (Subject & { readonly condition: string })[],
): string => {
  const name = quoteName(column);
  const removed = parties.map(
    ({ condition, member, parts, target, allParties }) =>
      `CASE WHEN ${condition} THEN ${quoteText(JSON.stringify({ member, parts, target, allParties }))} END`,
  );
  const isChanged = anyOf(parties.map(({ condition }) => condition));
  return `CASE WHEN ${isChanged} THEN ${functionName}(${name}, concat_ws(',', ${removed})) ELSE ${name} END`;
};
