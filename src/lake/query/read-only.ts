import { QueryError, type QueryOptions } from './engine.ts';

const readers = new Set(['SELECT', 'WITH', 'VALUES', 'TABLE', 'SHOW', 'DESCRIBE', 'DESC']);

/**
 * Rejects anything but a query before it goes to a remote engine. It checks the first keyword, which
 * determines the statement type in Trino's grammar (EXPLAIN is excluded because `EXPLAIN ANALYZE INSERT`
 * writes). Remote engines use their own access control, so a query with the `guard` option is rejected too.
 * @returns the trimmed statement without its final semicolon
 * @throws QueryError
 */
export const readOnly = (sql: string, { guard }: Pick<QueryOptions, 'guard'> = {}): string => {
  if (guard)
    throw new QueryError(
      "only DuckDB enforces the caller's access policies; this engine uses its own permissions",
      {
        fault: 'engine',
      },
    );
  const text = sql.trim().replace(/;\s*$/, '');
  let rest = text;
  for (;;) {
    const shorter = rest.replace(/^(\s+|\(|--[^\n]*(\n|$)|\/\*[\s\S]*?\*\/)/, '');
    if (shorter === rest) break;
    rest = shorter;
  }
  const word = /^[a-z]+/i.exec(rest)?.[0].toUpperCase() ?? '';
  if (readers.has(word)) return text;
  throw new QueryError({
    code: 'not_a_query',
    message: `expected a query (${[...readers].join(', ')}), found ${word === '' ? 'none' : word}; the lake is read-only here`,
  });
};
