import type { PrimitiveType } from '../../lake/lake.ts';
import { ExpectedError } from '../../platform/cli/errors.ts';
import { titleKey } from '../../platform/columns/names.ts';
import { allRows, type DuckSession } from '../../platform/duckdb/session.ts';
import { type Inspected, type InspectOptions, inspect } from '../../platform/files/staging/inspect.ts';
import type { DataFile } from '../../platform/files/staging/local-files.ts';
import { commonType } from '../../platform/files/staging/unify.ts';
import { optionFor } from '../../platform/files/tables/columns.ts';
import type { OriginColumn } from '../recipe/origin.ts';
import type { NamedColumn } from '../recipe/recipe.ts';
import { losesValue } from '../writing/conversions.ts';
import type { PostgresFile } from './postgres.ts';
import { openPostgresFile, openTypedFile, type TypedFile } from './typed-files.ts';

export type SourceFile = (DataFile | PostgresFile) & {
  /** Identifies the content: files that produce the same rows have the same fingerprint. */
  readonly fingerprint: string;
  readonly origin: readonly OriginColumn[];
};

/** A column with the type that the table needs for it. */
export type InputColumn = NamedColumn & {
  readonly title: string;
  readonly empty?: boolean;
  /** The wider type that some values need, if the table's column may not change. */
  readonly needs?: PrimitiveType;
  /** Set for a column that the load adds rather than reads from the file. Such columns come last. */
  readonly origin?: OriginColumn;
};

/** A file with its columns, under the names that they get in the table. */
export type Input = { readonly columns: readonly InputColumn[] } & (
  | { readonly file: SourceFile & DataFile; readonly text: Inspected }
  | { readonly file: SourceFile; readonly typed: TypedFile }
);

/**
 * Returns the type that a table column needs for a typed file's values: its current type, or a wider one if a
 * value would be altered.
 */
const widerFor = async (
  { connection }: DuckSession,
  typed: TypedFile,
  at: number,
  held: PrimitiveType,
): Promise<PrimitiveType> => {
  const own = typed.columns[at]?.type ?? held;
  const hasAny = async (condition: string): Promise<boolean> =>
    (await allRows(connection, `SELECT 1 FROM ${typed.relation} WHERE ${condition} LIMIT 1`)).length > 0;
  if (own === 'string')
    return (held === 'int' || held === 'long') && (await hasAny(`regexp_full_match(c${at}, '0\\d+')`))
      ? own
      : held;
  const wider = commonType(held, own);
  if (wider === held || wider === 'string' || (wider === 'double' && held.startsWith('decimal'))) return held;
  const conversion = { from: typed.asText[at] ? 'string' : own, to: held } as const;
  return wider === 'timestamptz' || (await hasAny(losesValue(`c${at}`, conversion))) ? wider : held;
};

const typedColumns = async (
  session: DuckSession,
  typed: TypedFile,
  options: InspectOptions,
): Promise<InputColumn[]> => {
  const names = options.aliases?.(typed.columns.map(({ title }) => title)) ?? [];
  const columns: InputColumn[] = [];
  for (const [at, { title, type: own }] of typed.columns.entries()) {
    const name = names[at] ?? title;
    const { type: held, widens } = options.known?.column(name) ?? {};
    const stated = optionFor(options.types, name);
    const type = stated ?? (held && widens ? await widerFor(session, typed, at, held) : (held ?? own));
    const isKept = held && !stated && type !== held && options.known?.keepsTypes;
    columns.push(isKept ? { name, title, type: held, needs: type } : { name, title, type });
  }
  return columns;
};

const withOriginColumns = (
  file: SourceFile,
  columns: readonly InputColumn[],
  options: InspectOptions,
): InputColumn[] => [
  ...columns,
  ...file.origin.map((origin): InputColumn => {
    const { name } = origin;
    if (columns.some((column) => titleKey(column.name) === titleKey(name)))
      throw new ExpectedError(
        `${file.name} has a column ${name} of its own; give the added column another name, or rename the file's with --columns`,
      );
    const type = optionFor(options.types, name) ?? options.known?.column(name).type ?? origin.type;
    return { name, title: name, type, origin };
  }),
];

/**
 * Finds a file's columns. A column known from the options is read as its known type, or a wider one.
 * @throws FileError
 */
export const describeInput = async (
  session: DuckSession,
  file: SourceFile,
  options: InspectOptions,
): Promise<Input> => {
  const declared = async (typed: TypedFile): Promise<Input> => ({
    file,
    typed,
    columns: withOriginColumns(file, await typedColumns(session, typed, options), options),
  });
  if ('fields' in file) return declared(await openPostgresFile(session, file));
  if (file.format.relation)
    return declared(await openTypedFile(session, file, file.format.relation(file.path)));
  const text = await inspect(file, options);
  const columns = text.columns.map(({ title, alias, type, empty, needs }) => ({
    name: alias ?? title,
    title,
    type,
    empty,
    needs,
  }));
  return { file, text, columns: withOriginColumns(file, columns, options) };
};
