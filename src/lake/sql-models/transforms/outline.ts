/** What the dependency graph needs to know of a query. A worker asks again and again, so each text is parsed once. */
import { hash } from 'node:crypto';
import type { DuckDBConnection } from '@duckdb/node-api';
import { parseStatement } from '../../query/duckdb-statement.ts';
import { parseAhead } from '../../query/parse-tree/parser.ts';
import { readsClock } from '../clock.ts';

/** `offset` counts bytes. */
export type Mention = { readonly namespace: string; readonly table: string; readonly offset: number };

export type Outline = { readonly tables: readonly Mention[]; readonly hasClock: boolean };

export type OutlinedQuery = { readonly sql: string; readonly localFiles?: boolean };

const outlines = new Map<string, Outline>();
const maxOutlines = 20_000;

const queriesAtOnce = 100;

const keyOf = ({ sql, localFiles = false }: OutlinedQuery): string => hash('sha256', `${localFiles} ${sql}`);

/** @throws QueryError as `parseStatement` */
export const outlineOf = async (connection: DuckDBConnection, query: OutlinedQuery): Promise<Outline> => {
  const key = keyOf(query);
  const known = outlines.get(key);
  if (known) {
    return known;
  }

  const { tree, tables } = await parseStatement(connection, query.sql, query);
  const outline = {
    tables: tables.map(({ namespace, table, node }) => ({
      namespace,
      table,
      offset: Number(node.query_location),
    })),
    hasClock: readsClock(tree),
  };

  if (outlines.size >= maxOutlines) {
    outlines.clear();
  }
  outlines.set(key, outline);
  return outline;
};

/** Outlines many queries with few statements. It leaves their errors to `outlineOf`. */
export const outlineAhead = async (
  connection: DuckDBConnection,
  queries: readonly OutlinedQuery[],
): Promise<void> => {
  const unknown = queries.filter((query) => !outlines.has(keyOf(query)));

  for (let at = 0; at < unknown.length; at += queriesAtOnce) {
    const batch = unknown.slice(at, at + queriesAtOnce);
    using _parsed = await parseAhead(
      connection,
      batch.map(({ sql }) => sql),
    );
    await Array.fromAsync(batch, (query) => outlineOf(connection, query).catch(() => {}));
  }
};
