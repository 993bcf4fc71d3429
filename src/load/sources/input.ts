import { type DataFile, type Inspected, type InspectOptions, inspect, optionFor } from '../../files/files.ts';
import { ExpectedError } from '../../platform/cli/errors.ts';
import { titleKey } from '../../platform/columns/names.ts';
import type { DuckSession } from '../../platform/duckdb/session.ts';
import type { OriginColumn } from '../recipe/origin.ts';
import type { DatabaseFile } from './database.ts';
import { type FileColumn, typedColumns } from './typed-columns.ts';
import { openDatabaseFile, openTypedFile, type TypedFile } from './typed-files.ts';

export type SourceFile = (DataFile | DatabaseFile) & {
  /** Identifies the content: files that produce the same rows have the same fingerprint. */
  readonly fingerprint: string;
  readonly origin: readonly OriginColumn[];
  /** The stated options, with those of the recipe that apply to this file. */
  readonly reader: InspectOptions;
};

export type InputColumn = FileColumn & {
  /** Set for a column that the load adds rather than reads from the file. Such columns come last. */
  readonly origin?: OriginColumn;
};

/** A file with its columns, under the names that they get in the table. */
export type Input = { readonly columns: readonly InputColumn[] } & (
  | { readonly file: SourceFile & DataFile; readonly text: Inspected }
  | { readonly file: SourceFile; readonly typed: TypedFile }
);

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
 * Detects a file's columns and their types. A column whose type the options give keeps that type, or gets a
 * wider one.
 * @throws FileError
 */
export const describeInput = async (
  session: DuckSession,
  file: SourceFile,
  options: InspectOptions,
): Promise<Input> => {
  const declared = async (opened: TypedFile): Promise<Input> => {
    const { typed, columns } = await typedColumns(session, file, opened, options);
    return { file, typed, columns: withOriginColumns(file, columns, options) };
  };
  if ('fields' in file) return declared(await openDatabaseFile(session, file));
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
