import { parseStatement } from '../../lake/lake.ts';
import type { DuckSession } from '../../platform/duckdb/session.ts';
import type { Input } from '../knock-outs/rules.ts';
import type { QueryResult } from '../queries.ts';

type Omission = {
  readonly mayOmit: (column: string) => boolean;
  readonly withoutOmitted: (result: QueryResult) => QueryResult;
};

/** The constructs that use a column without naming it, apart from selecting it with `*`. */
const unnamedUse = /\b(natural|columns|rename|(un)?pivot)\b|#\d/i;

/** Lets a batch's `SELECT *` leave out the personal columns that scoring does not need, instead of being refused. */
export const unneededColumns = async (
  { connection }: DuckSession,
  sql: string,
  inputs: readonly Input[],
  key: string,
): Promise<Omission> => {
  const { tables } = await parseStatement(connection, sql, { localFiles: true });
  const hasColumnAliases = tables.some(({ node }) => [node.column_name_alias ?? []].flat().length > 0);
  const isPlain = !hasColumnAliases && !unnamedUse.test(sql);

  const needed = [key, ...inputs.map(({ variable }) => variable)];
  const omitted = new Set<string>();
  return {
    mayOmit: (column) => {
      if (isPlain && !needed.includes(column)) omitted.add(column);
      return omitted.has(column);
    },
    withoutOmitted: ({ relation, columns }) => ({
      relation,
      columns: new Map([...columns].filter(([name]) => !omitted.has(name))),
    }),
  };
};
