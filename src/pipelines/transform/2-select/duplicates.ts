import { type DuckSession, quoteName } from '../../../platform/duckdb/session.ts';
import type { Pipeline } from '../../definition/declaration.ts';
import { count, dropLines, fill, list, quarantineLines, type Relation, type Tables } from '../workspace.ts';
import { newestOf } from './order/rules.ts';

/**
 * Keeps one line per key and instant, and per value of `newest` if that orders all versions. Returns the
 * number of duplicate or superseded lines, and the keys that had several lines at any instants.
 */
export const removeDuplicates = async (
  session: DuckSession,
  pipeline: Pipeline,
  tables: Tables<'lines' | 'dropped' | 'faults'>,
): Promise<{ duplicates: number; repeatedKeys: Relation<'repeated_keys'> }> => {
  const { silver, source } = pipeline;
  // In a stream's commit, `posicao` is the order in which its events were read.
  const { key, newest = source.kind === 'stream' ? ['posicao'] : [] } = silver;
  const { lines } = tables;
  const repeatedKeys = await fill(
    session,
    'repeated_keys',
    `SELECT ${list(key)} FROM ${lines} GROUP BY ALL HAVING count(*) > 1`,
  );
  const repeats = `(SELECT * FROM ${lines} SEMI JOIN ${repeatedKeys} USING (${list(key)}))`;
  const hasDuplicates =
    (await count(session, repeatedKeys)) > 0 &&
    (await count(
      session,
      `(SELECT 1 FROM ${repeats} GROUP BY ${list(key)}, _seen_at HAVING count(*) > 1 LIMIT 1)`,
    )) > 0;
  if (!hasDuplicates) return { duplicates: 0, repeatedKeys };
  // If two differing rows cannot be ordered, neither is taken, and silver keeps its row of that key.
  const expected = `expected one row for each ${key.join(', ')} in a response, found conflicting rows`;
  await quarantineLines(session, tables, conflictsSql(repeats, key, newest), 'chave_repetida', expected);
  return {
    duplicates: await dropLines(
      session,
      tables,
      outrankedSql(repeats, [...new Set([...key, ...newestOf(pipeline)])], newest),
    ),
    repeatedKeys,
  };
};

/**
 * Returns SQL for the `_line` of each line superseded by another with the same key and instant. The line with
 * the greatest `newest` wins.
 */
const outrankedSql = (lines: string, key: readonly string[], newest: readonly string[]): string => {
  const order = [
    ...newest.map((column) => `${quoteName(column)} DESC NULLS LAST`),
    'hash_linha DESC',
    'captura_id DESC',
    'posicao DESC',
  ];
  return `SELECT _line FROM ${lines} QUALIFY row_number() OVER (PARTITION BY ${list(key)}, _seen_at ORDER BY ${order.join(', ')}) > 1`;
};

/**
 * Returns SQL for the `_registro` of conflicting rows: those with the same key, instant and `newest` values,
 * but different contents.
 */
export const conflictsSql = (lines: string, key: readonly string[], newest: readonly string[]): string => {
  const rank = [...new Set([...key, ...newest])];
  const same = rank.map((name) => `l.${quoteName(name)} IS NOT DISTINCT FROM r.${quoteName(name)}`);
  return `SELECT l._registro FROM ${lines} l JOIN (
      SELECT ${list(rank)}, _seen_at FROM ${lines} GROUP BY ALL
      HAVING min(hash_linha) <> max(hash_linha) OR bool_or(_deletes) <> bool_and(_deletes)) r
    ON l._seen_at = r._seen_at AND ${same.join(' AND ')}`;
};
