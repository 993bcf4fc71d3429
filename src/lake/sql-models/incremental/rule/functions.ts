/** Tells from DuckDB's catalog which functions give the same value in every build. */
import type { DuckDBConnection } from '@duckdb/node-api';
import { allRows } from '../../../../platform/duckdb/session.ts';

/** `scalar`: a value from one row. `other`: an aggregate or a table. `unstable`: another value in another build. */
export type FunctionKind = 'scalar' | 'other' | 'unstable';

export type FunctionKinds = (name: string) => FunctionKind | undefined;

type Overload = { name: string; type: string; isStable: boolean; body: string | null };

type Catalog = ReadonlyMap<string, readonly Overload[]>;

/**
 * DuckDB calls a function of a zoned time consistent only within a query, because it depends on the session's time
 * zone. That is the same in every build of a model. The functions that read the clock take no arguments.
 */
const isStableSql = `stability = 'CONSISTENT' OR (stability = 'CONSISTENT_WITHIN_QUERY' AND len(parameter_types) > 0
  AND regexp_matches(concat(parameter_types::VARCHAR, return_type), 'WITH TIME ZONE|TIMESTAMPTZ'))`;

const readCatalog = async (connection: DuckDBConnection, where: string): Promise<Catalog> => {
  const rows = await allRows(
    connection,
    `SELECT DISTINCT lower(function_name) AS name, function_type AS type, (${isStableSql}) IS TRUE AS isStable,
       macro_definition AS body
     FROM duckdb_functions() WHERE ${where}`,
  );
  return Map.groupBy(rows as Overload[], ({ name }) => name);
};

const kindIn = (
  catalog: Catalog,
  name: string,
  callers: readonly string[] = [],
): FunctionKind | undefined => {
  // DuckDB calls `error` volatile only so that it is not evaluated early.
  if (name === 'error' || callers.includes(name)) return 'other';

  const kinds = catalog.get(name)?.map(({ type, isStable, body }): FunctionKind | undefined => {
    if (type === 'scalar') return isStable ? 'scalar' : 'unstable';
    if (type !== 'macro' || body === null) return 'other';
    if (/\bSELECT\b|\bcurrent_/i.test(body)) return 'unstable';

    const called = [...body.matchAll(/(\w+)"?\(/g)].map(([, callee = '']) => callee.toLowerCase());
    const inner = called.map((callee) => kindIn(catalog, callee, [...callers, name]));
    return (['unstable', 'other'] as const).find((kind) => inner.includes(kind)) ?? 'scalar';
  });
  return (['unstable', 'other', 'scalar'] as const).find((kind) => kinds?.includes(kind));
};

/** Listing the catalog takes 25 ms, and its built-in part is the same in every session. */
let builtIn: Catalog | undefined;

/** Returns the kinds of the functions with these lower-case names, including the session's own macros. */
export const functionKinds = async (
  connection: DuckDBConnection,
  names: readonly string[],
): Promise<FunctionKinds> => {
  builtIn ??= await readCatalog(connection, 'internal');
  const known = builtIn;

  const isComplete = names.every((name) => known.has(name));
  const catalog = isComplete
    ? known
    : new Map([...known, ...(await readCatalog(connection, 'NOT internal'))]);
  return (name) => kindIn(catalog, name);
};
