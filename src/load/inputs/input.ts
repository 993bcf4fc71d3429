import { type DataFile, type Inspected, type InspectOptions, inspect, optionFor } from '../../files/files.ts';
import { titleKey } from '../../platform/columns/names.ts';
import type { DuckSession } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { FileError } from '../../platform/io/file-error.ts';
import type { OriginColumn } from '../recipe/origin.ts';
import type { DatabaseFile } from '../sources/database.ts';
import { openDatabaseFile, openTypedFile, type TypedFile } from '../sources/typed-files.ts';
import { type FileColumn, typedColumns } from './typed-columns.ts';

export type SourceFile = (DataFile | DatabaseFile) & {
  /** Identifies the content: files that produce the same rows have the same fingerprint. */
  readonly fingerprint: string;
  readonly origin: readonly OriginColumn[];
  /** Why the file cannot be read, if that is known before its rows are. */
  readonly damage?: FileError | undefined;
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

/** Whether a file is text whose rows end with their lines. */
export const hasLines = (input: Input): boolean =>
  'text' in input && (input.file.format.takesLayout === true || input.text.assumptions.format === 'ndjson');

const addedColumn = (origin: OriginColumn, { types, known }: InspectOptions): InputColumn => {
  const { name, partition } = origin;
  const stated = optionFor(types, name);
  const column = { name, title: name, origin };

  if (partition && !stated && !known?.keepsTypes)
    return { ...column, type: partition.type, empty: partition.value === null };
  return { ...column, type: stated ?? known?.column(name).type ?? partition?.type ?? origin.type };
};

/** Appends the columns that the load adds. A file's own column takes the place of a folder's. */
const withOriginColumns = <File extends SourceFile>(
  file: File,
  columns: readonly InputColumn[],
  options: InspectOptions,
): { file: File; columns: InputColumn[] } => {
  const isOwn = ({ name }: OriginColumn): boolean =>
    columns.some((column) => titleKey(column.name) === titleKey(name));
  const origin = file.origin.filter((each) => !each.partition || !isOwn(each));

  const clash = origin.find(isOwn);
  if (clash)
    throw new ExpectedError(
      `${file.name} has a column ${clash.name} of its own; give the added column another name, or rename the file's with --columns`,
    );
  return {
    file: { ...file, origin },
    columns: [...columns, ...origin.map((each) => addedColumn(each, options))],
  };
};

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
    return { typed, ...withOriginColumns(file, columns, options) };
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
  return { text, ...withOriginColumns(file, columns, options) };
};
