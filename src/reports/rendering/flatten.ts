import type { DuckDBConnection } from '@duckdb/node-api';
import { allRows, quoteText } from '../../platform/duckdb/session.ts';
import { ReportTooLargeError } from '../../platform/io/writers/too-large.ts';
import { jsonPointer } from '../../shared/json-pointer.ts';
import { plainCount } from '../../shared/wording/counted.ts';

/** A flattened JSON member: its column name, its PDF heading and its JSON pointer. */
export type FlatColumn = { readonly name: string; readonly title: string; readonly pointer: string };

const maxColumns = 200;

/**
 * Returns the columns for flattening a JSON column: one per member found in the report's documents, at any
 * depth. Arrays stay JSON, and non-object documents get a single column.
 * @throws ReportTooLargeError if there are more than `maxColumns` members
 */
export const flatColumns = async (
  connection: DuckDBConnection,
  { relation, column, sql }: { relation: string; column: string; sql: string },
): Promise<FlatColumn[]> => {
  const [row] = await allRows(
    connection,
    `SELECT json_group_structure(CAST(${sql} AS JSON)) AS structure FROM ${relation}`,
  );
  const text = row?.structure;
  const structure: unknown = typeof text === 'string' ? JSON.parse(text) : null;
  const paths = leaves(structure, []);
  if (paths.length > maxColumns) {
    throw new ReportTooLargeError(
      `the JSON in ${column} has ${plainCount(paths.length, 'distinct field')}, but a flattened report allows at most ${maxColumns}; set options.json = "kept", or request fewer orders`,
    );
  }
  const taken = new Set<string>();
  return paths.map((path) => {
    const name = freeName([column, ...path].join('.'), taken);
    return { name, title: path.length === 0 ? column : path.join(' · '), pointer: jsonPointer(path) };
  });
};

const leaves = (structure: unknown, path: readonly string[]): (readonly string[])[] => {
  if (typeof structure !== 'object' || structure === null || Array.isArray(structure)) return [path];
  const members = Object.entries(structure);
  return members.length === 0 ? [path] : members.flatMap(([name, inner]) => leaves(inner, [...path, name]));
};

/**
 * Makes a column name unique, ignoring case as SQL does. `{"a.b":1}` and `{"a":{"b":1}}` would otherwise
 * collide.
 */
const freeName = (wanted: string, taken: Set<string>): string => {
  let name = wanted;
  for (let n = 2; taken.has(name.toLowerCase()); n++) name = `${wanted} (${n})`;
  taken.add(name.toLowerCase());
  return name;
};

/** Returns SQL that extracts a flattened column's JSON member as text; null if the JSON document lacks it. */
export const flatSql = (sql: string, { pointer }: FlatColumn): string =>
  `json_extract_string(${sql}, ${quoteText(pointer === '' ? '$' : pointer)})`;
