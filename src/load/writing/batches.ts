/**
 * A statement costs more than the rows of a small file, so small files of one shape share one staging file, one check of
 * their keys, one screening and one data file. Each file still has its own `Part`, with its counts and rejected rows.
 */
import { randomUUID } from 'node:crypto';
import { type DataFile, type InspectOptions, linesPerFile, stageTogether } from '../../files/files.ts';
import { allRows, type DuckSession, quoteName } from '../../platform/duckdb/session.ts';
import type { Schema } from '../inputs/schema.ts';
import type { Work } from '../work.ts';
import { withoutErased } from './erased-rows.ts';
import {
  type Batch,
  type Converted,
  completed,
  lastColumnOf,
  type MappedInput,
  type Numbered,
  type Part,
  splitRows,
} from './relations.ts';

/** Fewer files keep a data file each, which makes their correction cheaper. Maintenance would merge more than these. */
export const minBatchFiles = 8;

/** The column that has a row's `fileNumber`. */
export const fileNumberColumn = '"__file"';

export type SmallInput = MappedInput & { readonly options: () => InspectOptions };

/** Files with equal shapes can be read together. Their separators, decimal marks and date orders may differ. */
export const shapeOf = ({ mapping: { columns, readings } }: MappedInput): string =>
  JSON.stringify([columns, readings.map(({ timeZone }) => timeZone)]);

/** The columns by which a batch's rows name their file and line. */
const position: readonly Converted[] = [
  { name: '__file', from: 'long', to: 'long', zone: undefined, isAdded: true },
  { name: '__line', from: 'long', to: 'long', zone: undefined, isAdded: true },
];

const fileOfLine = `line // ${linesPerFile}`;
const ownLine = `line % ${linesPerFile}`;

/** SQL for the values that the load adds to each file's rows, such as a date from its name. */
const addedValues = (files: readonly SmallInput[]): string[] => {
  const numbers = files.map(({ fileNumber }) => fileNumber);

  return (files[0]?.input.file.origin ?? []).map(({ sql }, at) => {
    if (sql === 'line') return ownLine;

    const values = files.map(({ input }) => input.file.origin[at]?.sql);
    return values.every((value) => value === sql) ? sql : `(map([${numbers}], [${values}]))[${fileOfLine}]`;
  });
};

const countByFile = async ({ connection }: DuckSession, relation: string): Promise<Map<number, number>> => {
  // Counting every column evaluates each value, so that a dry run fails where the real load would.
  const found = await allRows(
    connection,
    `SELECT ${fileNumberColumn} AS "__number", count(*) AS "__rows", count(COLUMNS(*)) FROM ${relation} GROUP BY 1`,
  );
  return new Map(found.map((row) => [Number(row['__number']), Number(row['__rows'])]));
};

/** Stores a batch's rejected rows, and returns a lookup of a file's relations among them. */
const divideRejects = async (
  session: DuckSession,
  relations: readonly string[],
): Promise<(fileNumber: number) => string[]> => {
  if (relations.length === 0) return () => [];

  const table = quoteName(`rejects_${randomUUID()}`);
  await session.connection.run(
    `CREATE TABLE ${table} AS SELECT ${fileOfLine} AS ${fileNumberColumn}, ${ownLine} AS line, reason, message, cells
     FROM (${relations.map((relation) => `FROM ${relation}`).join(' UNION ALL ')})`,
  );

  const counts = await countByFile(session, table);
  return (fileNumber) =>
    counts.has(fileNumber)
      ? [`(SELECT line, reason, message, cells FROM ${table} WHERE ${fileNumberColumn} = ${fileNumber})`]
      : [];
};

/**
 * Reads, converts and screens text files of one shape.
 * @param earlier the files before them in an upsert
 * @throws FileError
 */
export const readTogether = async (
  work: Work,
  schema: Schema,
  files: readonly [SmallInput, ...SmallInput[]],
  earlier: readonly Numbered[],
): Promise<Part[]> => {
  const { session } = work;
  const [{ mapping, fileNumber: firstNumber }] = files;
  const names = mapping.columns.map(({ name }) => name);

  const staged = await stageTogether(
    files.map(({ input, fileNumber, mapping: { readings }, options }) => ({
      input: input.file as DataFile,
      fileNumber,
      columns: readings,
      rows: 'text' in input ? input.text.rows : undefined,
      options,
    })),
    session.folder,
  );

  const columns = [...mapping.columns, ...position];
  const added = [...addedValues(files), fileOfLine, 'line'];
  const read = { relation: staged.relation, added, isLeading: `${fileOfLine} = ${firstNumber}` };
  const relation = await completed(work, schema, { ...mapping, columns }, read);

  // A key may be repeated in another file, which then wins or loses as a whole.
  const identity = schema.key.length > 0 ? [...schema.key, '__file'] : [];
  const { rejects, ...valid } = await splitRows(session, relation, columns, identity);
  const screened = await withoutErased(work, schema, { ...valid, names }, { earlier, identity });

  const before = await countByFile(session, valid.keys ?? valid.rows);
  const after =
    screened.rows === valid.rows ? before : await countByFile(session, screened.keys ?? screened.rows);
  const counts = new Map(files.map(({ fileNumber }) => [fileNumber, after.get(fileNumber) ?? 0]));
  const { rows, keys } = screened;
  const batch: Batch = { names, rows, keys, counts, order: '"__line"' };

  const readerRejectsOf = await divideRejects(session, staged.rejects ? [staged.rejects] : []);
  const otherRejectsOf = await divideRejects(session, rejects);

  return files.map(({ input, fileNumber, mapping: own }) => {
    const ofFile = (all: string, selected: readonly string[]): string =>
      `(SELECT ${selected.map(quoteName)} FROM ${all} WHERE ${fileNumberColumn} = ${fileNumber})`;
    const readerRejects = readerRejectsOf(fileNumber);

    return {
      input,
      fileNumber,
      batch,
      names,
      assumptions: 'text' in input ? input.text.assumptions : undefined,
      lastColumn: lastColumnOf(schema, own, readerRejects),
      rows: ofFile(rows, names),
      keys: keys && ofFile(keys, schema.key),
      rejects: [...readerRejects, ...otherRejectsOf(fileNumber)],
      leftOut: (before.get(fileNumber) ?? 0) - (after.get(fileNumber) ?? 0),
    };
  });
};

/** Returns the rows of these files in as few relations as their batches allow. */
export const numbered = (parts: readonly Part[]): (Numbered & { readonly parts: readonly Part[] })[] =>
  [...Map.groupBy(parts, (part) => part.batch ?? part)].map(([source, own]) => {
    const numbers = own.map(({ fileNumber }) => fileNumber);
    const chosen = (relation: string, selected: string): string => {
      if (!('counts' in source)) return `(SELECT *, ${numbers[0]} AS ${fileNumberColumn} FROM ${relation})`;

      const condition = own.length === source.counts.size ? 'true' : `${fileNumberColumn} IN (${numbers})`;
      return `(SELECT ${selected} FROM ${relation} WHERE ${condition})`;
    };

    const { names, rows, keys } = source;
    return { parts: own, names, rows: chosen(rows, '* EXCLUDE ("__line")'), keys: keys && chosen(keys, '*') };
  });
