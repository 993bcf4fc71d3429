// Fits the columns of a file that declares its types to those of the table.

import {
  type ColumnType,
  commonType,
  documentOfTitle,
  type InspectOptions,
  optionFor,
  typeForScale,
} from '../../files/files.ts';
import type { PrimitiveType } from '../../lake/lake.ts';
import { decimalDigits } from '../../platform/columns/rule.ts';
import { allRows, type DuckSession, quoteText } from '../../platform/duckdb/session.ts';
import { FileError } from '../../platform/io/file-error.ts';
import type { NamedColumn } from '../recipe/recipe.ts';
import type { TypedFile } from '../sources/typed-files.ts';
import { writtenValues } from '../sources/written-values.ts';
import { losesValue } from './conversions.ts';

/** A file's column with the type that the table needs for it. */
export type FileColumn = NamedColumn & {
  readonly title: string;
  readonly empty?: boolean;
  /**
   * The wider type that some of the file's values need. Set only if the table's column is not allowed to
   * widen.
   */
  readonly needs?: PrimitiveType;
};

const hasAny = async (
  { connection }: DuckSession,
  { relation }: TypedFile,
  where: string,
): Promise<boolean> =>
  (await allRows(connection, `SELECT 1 FROM ${relation} WHERE ${where} LIMIT 1`)).length > 0;

/** The type that a table column needs for a file's values: its current type, or a wider one if a value would change. */
const widerFor = async (
  session: DuckSession,
  typed: TypedFile,
  at: number,
  held: ColumnType,
): Promise<PrimitiveType> => {
  const own = typed.columns[at]?.type ?? held;
  const wider = commonType<PrimitiveType>(held, own);
  if (wider === held || wider === 'string') return held;
  const loses = losesValue(`c${at}`, { from: typed.asText[at] ? 'string' : own, to: held });
  if (wider !== 'timestamptz' && !(await hasAny(session, typed, loses))) return held;
  const exact = decimalDigits(held);
  if (wider !== 'double' || !exact) return wider;
  const fraction = String.raw`regexp_extract(c${at}::VARCHAR, '^-?\d+\.(\d+)$', 1)`;
  const [found] = await allRows(
    session.connection,
    `SELECT max(strlen(${fraction}))::INTEGER AS scale FROM ${typed.relation} WHERE ${loses}`,
  );
  return typeForScale(typed.columns[at]?.title ?? '', Math.max(exact.scale, Number(found?.['scale'])));
};

/**
 * Returns the positions of all-null columns whose declared type may only be the default of the program that
 * wrote the file.
 */
const untypedColumns = async (session: DuckSession, typed: TypedFile): Promise<Set<number>> => {
  const candidates = typed.columns.flatMap(({ type }, at) =>
    !typed.asText[at] && ['string', 'int', 'double'].includes(type) ? [at] : [],
  );
  const empty = new Set<number>();
  if (candidates.length === 0) return empty;
  const counts = candidates.map((at) => `count(c${at}) AS c${at}`).join(', ');
  const [first] = await allRows(
    session.connection,
    `SELECT ${counts} FROM (FROM ${typed.relation} LIMIT 1000)`,
  );
  for (const at of candidates)
    if (Number(first?.[`c${at}`]) === 0 && !(await hasAny(session, typed, `c${at} IS NOT NULL`)))
      empty.add(at);
  return empty;
};

/**
 * Whether a column must be parsed like CSV cells, because a SQL cast would misread values such as the text
 * `1.250`, the date 20260305 or the code 123.0.
 */
const isWritten = (name: string, own: PrimitiveType, to: ColumnType): boolean => {
  if (own === 'string') return to !== 'string';
  if (!['int', 'long', 'double'].includes(own)) return false;
  return to === 'date' || (to === 'string' && (own === 'double' || documentOfTitle(name) !== undefined));
};

/**
 * Returns the file with one column parsed like CSV cells. Rows whose value does not fit move to `rejects`.
 */
const withWritten = async (
  session: DuckSession,
  file: { readonly name: string },
  typed: TypedFile,
  { at, title, name, type }: { at: number; title: string; name: string; type: ColumnType | undefined },
  options: InspectOptions,
): Promise<TypedFile> => {
  const text =
    typed.columns[at]?.type === 'string' ? `c${at}` : String.raw`regexp_replace(c${at}::VARCHAR, '\.0$', '')`;
  const { column: read, values } = await writtenValues(
    session,
    typed.relation,
    { title, name, text, type },
    options,
    { separator: ',' },
  ).catch((error: unknown) => {
    throw error instanceof FileError ? new FileError(error.code, file, error.problem) : error;
  });
  const joined = `${typed.relation} t LEFT JOIN ${values} v ON ${text} = v.text`;
  const misfits = `c${at} IS NOT NULL AND v.text IS NULL`;
  const message = `${quoteText(`column "${name}": expected ${read.type}, found "`)} || left(${text}, 40) || '"'`;
  const cells = `to_json([${typed.columns.map((_, one) => `c${one}::VARCHAR`).join(', ')}])::VARCHAR`;
  return {
    columns: typed.columns.with(at, { title, type: read.type, notes: read.notes, read }),
    relation: `(SELECT t.* REPLACE (v.value AS c${at}) FROM ${joined} WHERE NOT (${misfits}))`,
    asText: typed.asText.map((isText, one) => isText && one !== at),
    rejects: [
      ...(typed.rejects ?? []),
      `(SELECT line, 'value' AS reason, ${message} AS message, ${cells} AS cells FROM ${joined} WHERE ${misfits})`,
    ],
  };
};

/**
 * Returns the column types that the table needs for a file that declares its own types, and the file with its
 * text values converted to those types.
 * @throws FileError
 */
export const typedColumns = async (
  session: DuckSession,
  file: { readonly name: string },
  declared: TypedFile,
  options: InspectOptions,
): Promise<{ typed: TypedFile; columns: FileColumn[] }> => {
  const names = options.aliases?.(declared.columns.map(({ title }) => title)) ?? [];
  const keepsTypes = options.known?.keepsTypes;
  const untyped = keepsTypes ? undefined : await untypedColumns(session, declared);
  const columns: FileColumn[] = [];
  let typed = declared;
  for (const [at, { title, type: own }] of declared.columns.entries()) {
    const name = names[at] ?? title;
    const { type: held, widens } = options.known?.column(name) ?? {};
    const stated = optionFor(options.types, name);
    const given = stated ?? held;
    if (untyped?.has(at)) columns.push({ name, title, type: given ?? own, empty: !given });
    else if (given && isWritten(name, own, given)) {
      typed = await withWritten(session, file, typed, { at, title, name, type: stated }, options);
      const { type = given, needs } = typed.columns[at]?.read ?? {};
      columns.push({ name, title, type, needs });
    } else {
      const type = stated ?? (held && widens ? await widerFor(session, declared, at, held) : (held ?? own));
      const isKept = held && !stated && type !== held && keepsTypes;
      columns.push(isKept ? { name, title, type: held, needs: type } : { name, title, type });
    }
  }
  return { typed, columns };
};
