import type { SqlServer } from './connection.ts';

/**
 * A row of a catalog view, keyed by expression name. NULL becomes the empty string, which is never a valid
 * name or type.
 */
export type Row<Name extends string> = Readonly<Record<Name, string>>;

/**
 * Selects the named `expressions`, with `rest` as the remaining clauses (FROM, WHERE, …), and returns rows
 * keyed by those names.
 */
export const select = async <Name extends string>(
  server: SqlServer,
  expressions: Readonly<Record<Name, string>>,
  rest = '',
): Promise<Row<Name>[]> => {
  const names = Object.keys(expressions) as Name[];
  const rows = await server.query(`SELECT ${names.map((name) => expressions[name]).join(', ')} ${rest}`);
  return rows.map(
    (values) => Object.fromEntries(names.map((name, at) => [name, values[at] ?? ''])) as Row<Name>,
  );
};

/**
 * Runs `select` and returns a function that looks up the catalog rows of one database object by their
 * `object` column.
 */
export const selectByObject = async <Name extends string>(
  server: SqlServer,
  expressions: Readonly<Record<Name | 'object', string>>,
  rest: string,
): Promise<(object: string) => Row<Name | 'object'>[]> => {
  const groups = Map.groupBy(await select(server, expressions, rest), ({ object }) => object);
  return (object) => groups.get(object) ?? [];
};

/** Parses a catalog flag, which most servers return as `bit` and some as a number. */
export const isTrue = (value: string | undefined): boolean => value === 't' || value === '1';
