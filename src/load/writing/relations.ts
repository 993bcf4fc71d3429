import { randomUUID } from 'node:crypto';
import { type Assumptions, type Column, type StageRowsOptions, stageRows } from '../../files/files.ts';
import type { PrimitiveType, ScanPlan } from '../../lake/lake.ts';
import { type DuckSession, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { type Conversion, convertedValue, losesValue, needsZone } from '../inputs/conversions.ts';
import type { Input } from '../inputs/input.ts';
import { matchColumns, type Schema } from '../inputs/schema.ts';
import type { LoadedFile } from '../journal.ts';
import { readableType } from '../recipe/follow.ts';
import type { Work } from '../work.ts';
import { respelled } from './documents.ts';
import { checkKeys } from './keys.ts';

/** A file's relation to the loaded file whose place it takes in the journal. */
type Version = {
  readonly earlier: LoadedFile;
  /** The names of the data files with the earlier rows that stay. Null if they are unknown. */
  readonly keptFiles: readonly string[] | null;
  /** For a correction: the earlier rows, which it removes. */
  readonly replaces?: { readonly files: ScanPlan['files']; readonly rows: number };
};

/** A file's rows as SQL relations. */
export type Part = {
  readonly input: Input;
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

/** A column of a relation, with its type in the relation and its type in the table. */
type Converted = Conversion & { readonly name: string; readonly isAdded: boolean };

/**
 * Splits a relation into the rows to load and the rejected rows: those with a value that does not fit its
 * column's type, or with an empty or repeated key.
 */
const splitRows = async (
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
    `'line ' || last_line || ' has the same key and was loaded instead'`,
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

/** A relation with the file's own columns, named `c0`, `c1`…, and their types in that relation. */
type Read = Pick<Part, 'assumptions' | 'rejects'> & {
  readonly relation: string;
  readonly types: readonly PrimitiveType[];
  readonly readings?: readonly Column[];
};

/** `afterLine` leaves out a text file's first lines. */
type PartOptions = StageRowsOptions & { readonly afterLine?: number | undefined };

const readColumns = async (
  input: Input,
  targets: readonly PrimitiveType[],
  zones: readonly (string | undefined)[],
  { afterLine, ...options }: PartOptions,
): Promise<Read> => {
  if ('typed' in input) {
    const { relation, columns, asText, rejects = [] } = input.typed;
    return { relation, types: columns.map(({ type }, at) => (asText[at] ? 'string' : type)), rejects };
  }
  const { file, text } = input;
  const columns = text.columns.map((column, at) => ({
    ...column,
    type: readableType(targets[at] ?? 'string'),
    timeZone: column.timeZone ?? zones[at],
  }));
  // Another file of the load may have given a column a type that only SQL can validate, which needs line
  // numbers.
  const needsLines = afterLine !== undefined || targets.some((type) => readableType(type) !== type);
  const lacksLines = needsLines && !options.stage.withLines;
  const { relation, rejects, assumptions } = await stageRows(
    file,
    columns,
    lacksLines
      ? { ...options, stage: { ...options.stage, withLines: true } }
      : { ...options, inspected: text },
  );
  const wanted = (rows: string): string => (afterLine ? `(FROM ${rows} WHERE line > ${afterLine})` : rows);
  return {
    relation: wanted(relation),
    types: columns.map(({ type }) => type),
    readings: columns,
    assumptions,
    rejects: rejects ? [wanted(rejects)] : [],
  };
};

/**
 * Converts a file to the table's columns. A file without declared types is staged in the session's folder.
 * `zoneOf` is called for each column whose local times become instants.
 * @throws FileError
 */
export const partOf = async (
  work: Work,
  input: Input,
  schema: Schema,
  { zoneOf, ...options }: PartOptions & { readonly zoneOf: (name: string) => string },
): Promise<Part> => {
  const targets = matchColumns(schema.columns, input).filter((column) => column !== undefined);
  const { origin } = input.file;
  const own = 'typed' in input ? input.typed.columns : input.text.columns;
  const zones = targets.map(({ name, type: to }, at) => {
    const from = (own[at] ?? origin[at - own.length])?.type ?? to;
    return needsZone({ from, to }) ? zoneOf(name) : undefined;
  });
  const read = await readColumns(
    input,
    targets.map(({ type }) => type),
    zones,
    options,
  );
  const types = [...read.types, ...origin.map(({ type }) => type)];
  const added = origin.map(({ sql }, at) => `${sql} AS c${own.length + at}`);
  let relation = added.length > 0 ? `(SELECT *, ${added.join(', ')} FROM ${read.relation})` : read.relation;
  const columns = targets.map(({ name, type: to }, at): Converted => {
    const from = types[at] ?? to;
    return { name, from, to, zone: from === to ? undefined : zones[at], isAdded: at >= own.length };
  });
  for (const [at, { name, from, to }] of columns.entries())
    if (schema.key.includes(name) && from === 'string' && to === 'string')
      relation = await respelled(work, relation, `c${at}`, name);
  const { rows, rejects, keys } = await splitRows(work.session, relation, columns, schema.key);

  const reading = read.readings?.at(-1);
  const last = targets[own.length - 1];
  const lastColumn = reading &&
    last && { reading, type: last.type, isKey: schema.key.includes(last.name), readerRejects: read.rejects };

  return {
    input,
    lastColumn,
    names: targets.map(({ name }) => name),
    assumptions: read.assumptions,
    rows,
    keys,
    rejects: [...read.rejects, ...rejects],
  };
};
