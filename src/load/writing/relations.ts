import { randomUUID } from 'node:crypto';
import {
  type Assumptions,
  type Column,
  linesPerFile,
  type StageRowsOptions,
  stageRows,
} from '../../files/files.ts';
import type { PrimitiveType } from '../../lake/lake.ts';
import { type DuckSession, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { type Conversion, convertedValue, losesValue, needsZone } from '../inputs/conversions.ts';
import type { Input } from '../inputs/input.ts';
import { matchColumns, type Schema } from '../inputs/schema.ts';
import type { LoadedFile, WrittenRows } from '../journal.ts';
import { readableType } from '../recipe/follow.ts';
import type { Work } from '../work.ts';
import { respelled } from './documents.ts';
import { checkKeys } from './keys.ts';
import type { StoredRows } from './stored-rows.ts';

/** A file's relation to the loaded file whose place it takes in the journal. */
type Version = {
  readonly earlier: LoadedFile;
  /** The data files with the earlier rows that stay. Null if they are unknown. */
  readonly keptFiles: readonly WrittenRows[] | null;
  /** For a correction: the earlier rows, which it removes. */
  readonly replaces?: { readonly stored: readonly StoredRows[]; readonly rows: number };
};

/** A file's rows as SQL relations. */
export type Part = {
  readonly input: Input;
  /** The file's position among the load's inputs. */
  readonly fileNumber: number;
  /** Set if the file was read together with others. Its own relations then scan them all. */
  readonly batch?: Batch;
  readonly assumptions?: Assumptions;
  /** The table's columns that the file has. */
  readonly names: readonly string[];
  /** Relation with the valid rows, with the columns in `names`. */
  readonly rows: string;
  /** Relations with the rejected rows, with the columns `line`, `reason`, `message` and `cells`. */
  readonly rejects: readonly string[];
  /**
   * Set in a load with a key: a relation with only the key columns of `rows`, which is cheap to read again.
   * Its keys are distinct.
   */
  readonly keys?: string;
  /** The number of valid rows that `rows` lacks because they were erased before. */
  readonly leftOut?: number;
  /** Set for a loaded file that has grown or was corrected. */
  readonly version?: Version;
  /** For a file without declared types: how its last column is read, and its type in the table. */
  readonly lastColumn?: {
    readonly reading: Column;
    readonly type: PrimitiveType;
    readonly isKey: boolean;
    /** Those of `rejects` whose cells are still as the file has them. */
    readonly readerRejects: readonly string[];
  };
};

/** The valid rows of one or more files with the same columns. `rows` and `keys` have the column `__file`, with their `fileNumber`. */
export type Numbered = Pick<Part, 'names' | 'rows' | 'keys'>;

/** Small files that were read together; see `batches.ts`. */
export type Batch = Numbered & {
  /** The number of valid rows of each file, by its number, in order. */
  readonly counts: ReadonlyMap<number, number>;
  /** SQL that sorts `rows` by file and line. */
  readonly order: string;
};

/** A column of a relation, with its type in the relation and its type in the table. */
export type Converted = Conversion & { readonly name: string; readonly isAdded: boolean };

/**
 * Splits a relation into the rows to load and the rejected rows: those with a value that does not fit its
 * column's type, or with an empty or repeated key.
 */
export const splitRows = async (
  session: DuckSession,
  relation: string,
  columns: readonly Converted[],
  key: readonly string[],
): Promise<Pick<Part, 'rows' | 'rejects' | 'keys'>> => {
  const values = columns.map((column, at) => convertedValue(`c${at}`, column));
  const selected = columns.map(({ name }, at) => `${values[at]} AS ${quoteName(name)}`).join(', ');
  const problem = (reason: string, message: string): string => `{reason: '${reason}', message: ${message}}`;
  const cases = columns.flatMap((column, at) => {
    const { name, from, to } = column;
    const found = `${quoteText(`column "${name}": expected ${to}, found "`)} || left(c${at}::VARCHAR, 40) || '"'`;
    const remedy = quoteText(
      `; the lake has no infinite dates, but --type ${name}=string keeps them as text`,
    );
    const message = /^(date|timestamp)/.test(to)
      ? `${found} || if(c${at}::VARCHAR IN ('infinity', '-infinity'), ${remedy}, '')`
      : found;
    const misfit = `WHEN ${losesValue(`c${at}`, column)} THEN ${problem('value', message)}`;
    const empty = `WHEN c${at} IS NULL THEN ${problem('missing-key', quoteText(`the key column "${name}" is empty`))}`;
    return [...(from === to || to === 'string' ? [] : [misfit]), ...(key.includes(name) ? [empty] : [])];
  });
  const all = `(SELECT ${selected} FROM ${relation})`;
  if (cases.length === 0) return { rows: all, rejects: [] };

  const checked = `(SELECT *, CASE ${cases.join(' ')} END AS problem FROM ${relation})`;
  const cells = `to_json([${columns.flatMap(({ isAdded }, at) => (isAdded ? [] : [`c${at}::VARCHAR`])).join(', ')}])::VARCHAR`;
  const rejectsIn = (judged: string): string =>
    `(SELECT line, problem.reason AS reason, problem.message AS message, ${cells} AS cells FROM ${judged} WHERE problem IS NOT NULL)`;
  if (key.length === 0)
    return {
      rows: `(SELECT ${selected} FROM ${checked} WHERE problem IS NULL)`,
      rejects: [rejectsIn(checked)],
    };

  const keyColumns = key.map((name) => ({
    name,
    value: values[columns.findIndex((column) => column.name === name)] ?? 'NULL',
  }));
  const { keys, setAside } = await checkKeys(session, checked, keyColumns);
  if (!setAside) return { rows: all, rejects: [], keys };
  const repeated = problem(
    'duplicate-key',
    `'line ' || last_line % ${linesPerFile} || ' has the same key and was loaded instead'`,
  );
  const judged = `(SELECT r.* REPLACE (coalesce(problem, ${repeated}) AS problem) FROM ${checked} r JOIN ${setAside} USING (line))`;
  const rejects = quoteName(`rejects_${randomUUID()}`);
  await session.connection.run(`CREATE TABLE ${rejects} AS FROM ${rejectsIn(judged)}`);
  return {
    rows: `(SELECT ${selected} FROM ${relation} r ANTI JOIN ${setAside} USING (line))`,
    rejects: [rejects],
    keys,
  };
};

/** How a file's columns become the table's. */
export type Mapping = {
  /** The file's own columns, and then those that the load adds. */
  readonly columns: readonly Converted[];
  /** For a file without declared types: how its own columns are read. */
  readonly readings: readonly Column[];
};

/** `zoneOf` is called for each column whose local times become instants. */
export const mappingOf = (input: Input, schema: Schema, zoneOf: (name: string) => string): Mapping => {
  const targets = matchColumns(schema.columns, input).filter((column) => column !== undefined);
  const { origin } = input.file;
  const own = 'typed' in input ? input.typed.columns : input.text.columns;
  const zones = targets.map(({ name, type: to }, at) => {
    const from = (own[at] ?? origin[at - own.length])?.type ?? to;
    return needsZone({ from, to }) ? zoneOf(name) : undefined;
  });

  const readings = ('text' in input ? input.text.columns : []).map((column, at) => ({
    ...column,
    type: readableType(targets[at]?.type ?? 'string'),
    timeZone: column.timeZone ?? zones[at],
  }));
  const ownTypes =
    'typed' in input
      ? input.typed.columns.map(({ type }, at) => (input.typed.asText[at] ? 'string' : type))
      : readings.map(({ type }) => type);
  const types = [...ownTypes, ...origin.map(({ type }) => type)];

  const columns = targets.map(({ name, type: to }, at): Converted => {
    const from = types[at] ?? to;
    return { name, from, to, zone: from === to ? undefined : zones[at], isAdded: at >= own.length };
  });
  return { columns, readings };
};

/**
 * Completes a relation of a file's own columns, `c0`, `c1`…, with the `added` values, and gives its keys the table's spelling.
 * @param isLeading SQL for the rows whose spelling a table without keys takes
 */
export const completed = async (
  work: Work,
  { key }: Schema,
  { columns }: Mapping,
  { relation, added, isLeading = 'true' }: { relation: string; added: readonly string[]; isLeading?: string },
): Promise<string> => {
  const values = added.map((sql, at) => `${sql} AS c${columns.length - added.length + at}`);
  let result = values.length > 0 ? `(SELECT *, ${values.join(', ')} FROM ${relation})` : relation;

  for (const [at, { name, from, to }] of columns.entries())
    if (key.includes(name) && from === 'string' && to === 'string')
      result = await respelled(work, result, { column: `c${at}`, name, isLeading });
  return result;
};

export const lastColumnOf = (
  { key }: Schema,
  { columns, readings }: Mapping,
  readerRejects: readonly string[],
): Part['lastColumn'] => {
  const [reading, last] = [readings.at(-1), columns[readings.length - 1]];
  return reading && last && { reading, type: last.to, isKey: key.includes(last.name), readerRejects };
};

/** A relation with the file's own columns, named `c0`, `c1`… */
type Read = Pick<Part, 'assumptions' | 'rejects'> & { readonly relation: string };

/** `afterLine` leaves out a text file's first lines. */
type PartOptions = StageRowsOptions & { readonly afterLine?: number | undefined };

const readColumns = async (
  input: Input,
  { columns, readings }: Mapping,
  { afterLine, ...options }: PartOptions,
): Promise<Read> => {
  if ('typed' in input) {
    const { relation, rejects = [] } = input.typed;
    return { relation, rejects };
  }
  const { file, text } = input;
  // Another file of the load may have given a column a type that only SQL can validate, which needs line
  // numbers.
  const needsLines = afterLine !== undefined || columns.some(({ to }) => readableType(to) !== to);
  const lacksLines = needsLines && !options.stage.withLines;
  const { relation, rejects, assumptions } = await stageRows(
    file,
    readings,
    lacksLines
      ? { ...options, stage: { ...options.stage, withLines: true } }
      : { ...options, inspected: text },
  );
  const wanted = (rows: string): string => (afterLine ? `(FROM ${rows} WHERE line > ${afterLine})` : rows);
  return { relation: wanted(relation), assumptions, rejects: rejects ? [wanted(rejects)] : [] };
};

/** An input file, with its position among the load's inputs. */
export type MappedInput = Pick<Part, 'input' | 'fileNumber'> & { readonly mapping: Mapping };

/**
 * Converts a file to the table's columns. A file without declared types is staged in the session's folder.
 * @throws FileError
 */
export const partOf = async (
  work: Work,
  schema: Schema,
  { input, fileNumber, mapping }: MappedInput,
  options: PartOptions,
): Promise<Part> => {
  const read = await readColumns(input, mapping, options);
  const added = input.file.origin.map(({ sql }) => sql);
  const relation = await completed(work, schema, mapping, { relation: read.relation, added });
  const { rows, rejects, keys } = await splitRows(work.session, relation, mapping.columns, schema.key);

  return {
    input,
    fileNumber,
    lastColumn: lastColumnOf(schema, mapping, read.rejects),
    names: mapping.columns.map(({ name }) => name),
    assumptions: read.assumptions,
    rows,
    keys,
    rejects: [...read.rejects, ...rejects],
  };
};
