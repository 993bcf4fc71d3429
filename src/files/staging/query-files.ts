import { glob, mkdir, rename, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { titleKey } from '../../platform/columns/names.ts';
import { sqlType } from '../../platform/columns/sql.ts';
import { type DuckSession, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { FileError } from '../../platform/io/file-error.ts';
import { chunksOf } from '../../platform/io/source.ts';
import { asUtf8 } from '../../platform/io/text-file.ts';
import { prefixNotice } from '../../shared/notice.ts';
import { checkedTexts, conventionText, formatText, skippedTexts, worded } from '../assumptions-text.ts';
import { json } from '../formats/json.ts';
import { openTable } from '../reading/table.ts';
import type { Column, ColumnType } from '../tables/columns.ts';
import { type Inspected, type InspectOptions, inspect } from './inspect.ts';
import { type DataFile, type Scratch, spool, unpack } from './local-files.ts';
import { requireOneTable, splitMemberPath } from './members.ts';
import { fileReadAsNotice, sharedRowsRepeatedNotice } from './notices.ts';
import { partitionFolders } from './partitions.ts';
import { stageRows } from './staged-rows.ts';
import { commonType } from './unify.ts';

const inputsOf = async (scratch: Scratch, written: string): Promise<DataFile[]> => {
  await mkdir(scratch.folder, { recursive: true });
  const [pattern, choice] = await splitMemberPath(written.replace(/^~(?=\/)/, homedir()));
  const found = await stat(pattern).catch(() => undefined);
  const paths = found ? [pattern] : (await Array.fromAsync(glob(pattern))).sort();
  const inputs: DataFile[] = [];
  for (const path of paths) {
    // Copy a pipe to a temporary file, because a pipe can be read only once.
    const file =
      found && !found.isFile()
        ? await spool(scratch, path, chunksOf({ name: path, path }))
        : { name: path, path };
    inputs.push(...(await unpack({ ...scratch, ...choice }, file)));
  }
  if (inputs.length === 0) throw new FileError('unreadable', { name: written }, 'no such file');
  return inputs;
};

/**
 * Returns the path for a file's copy. It keeps the file name, which a query uses as the table name, and any
 * `column=value` folders.
 */
const copyPath = async (
  { folder }: Scratch,
  index: number,
  { name }: DataFile,
  extension: string,
): Promise<string> => {
  const path = join(
    folder,
    'copies',
    String(index).padStart(6, '0'),
    ...partitionFolders(name),
    `${basename(name).replace(/[*?[]/g, '_')}.${extension}`,
  );
  await mkdir(dirname(path), { recursive: true });
  return path;
};

const allCopies = ({ folder }: Scratch, paths: readonly string[]): string =>
  paths.length === 1
    ? (paths[0] ?? '')
    : join(folder, 'copies', '**', `*${/\.\w+$/.exec(paths[0] ?? '')?.[0]}`);

/** Gives untitled columns the names that DuckDB would give them, such as `column0`. */
const queryNames = (titles: readonly string[]): string[] =>
  titles.map((title, at) =>
    title === `column_${at + 1}`
      ? `column${String(at).padStart(String(titles.length - 1).length, '0')}`
      : title,
  );

type Named = { readonly name: string; readonly type: ColumnType; readonly empty?: boolean };

const nameOf = ({ alias, title }: Column): string => alias ?? title;

/**
 * Returns the keys by which columns are matched across files, ignoring case and accents. Columns of the same
 * file always get distinct keys.
 */
const keysOf = (columns: readonly Column[]): string[] => {
  const keys = columns.map((column) => titleKey(nameOf(column)));
  return columns.map((column, at) =>
    keys.indexOf(keys[at] ?? '') === at ? (keys[at] ?? '') : `=${nameOf(column)}`,
  );
};

const unionOf = (files: readonly Inspected[]): Map<string, Named> => {
  const union = new Map<string, Named>();
  for (const { columns } of files) {
    const keys = keysOf(columns);
    for (const [at, column] of columns.entries()) {
      const before = union.get(keys[at] ?? '');
      if (before && column.empty) continue;
      const type = before && !before.empty ? commonType(before.type, column.type) : column.type;
      union.set(keys[at] ?? '', { name: before?.name ?? nameOf(column), type, empty: column.empty });
    }
  }
  return union;
};

/** Names `--records` if a JSON file, which DuckDB reads, has its records inside a document. DuckDB reports any error. */
export const noteJsonRecords = async ({ notice }: Scratch, path: string): Promise<void> => {
  if (!/\.json$/i.test(path) || !(await stat(path).catch(() => undefined))?.isFile()) return;

  await using table = await openTable({ name: path, path, format: json }).catch(() => undefined);
  for (const note of table?.assumptions().notes ?? []) notice?.(prefixNotice(`${path}: `, note));
};

/**
 * Checks the files that a pattern matches, and returns the SQL that stands for them: a subquery over one file's
 * rows, or else the quoted path of Parquet copies that have the same columns. Assumptions go to `scratch.notice`.
 * @throws FileError for the first row that cannot be read
 */
export const stageForQuery = async (
  { connection }: DuckSession,
  scratch: Scratch,
  pattern: string,
  {
    withFilename,
    needsPath,
    ...given
  }: InspectOptions & { readonly withFilename?: boolean; readonly needsPath?: boolean },
): Promise<string> => {
  const options = {
    ...given,
    purpose: 'query',
    aliases: queryNames,
    signal: scratch.signal,
    strict: true,
    stage: { folder: scratch.folder },
  } as const;
  const inputs = await inputsOf({ ...scratch, member: given.member }, pattern);
  const files: Inspected[] = [];
  for (const input of inputs) files.push(await inspect(input, options));
  if (given.member !== '*')
    requireOneTable(
      inputs.map((file, at) => ({ file, columns: files[at]?.columns ?? [] })),
      "--member '*'",
    );

  await connection.run('SET preserve_insertion_order = true');

  if (inputs.filter(({ format }) => format.identity).length > 1)
    scratch.notice?.(sharedRowsRepeatedNotice({ pattern }));

  const union = unionOf(files);
  const select = async (input: DataFile, file: Inspected): Promise<string> => {
    const keys = keysOf(file.columns);
    if (file.columns.length === 0) throw new FileError('header', input, 'the file is empty');
    const columns = file.columns.map((column, at) => ({
      ...column,
      type: union.get(keys[at] ?? '')?.type ?? column.type,
    }));
    const { relation, assumptions } = await stageRows(input, columns, { ...options, inspected: file });
    const values = [...union].map(
      ([key, { name, type }]) =>
        `${keys.includes(key) ? `c${keys.indexOf(key)}` : `NULL::${sqlType(type)}`} AS ${quoteName(name)}`,
    );
    if (withFilename && !union.has('filename')) values.push(`${quoteText(input.name)} AS filename`);

    const notes = columns.flatMap((column) =>
      conventionText(column) ? [`${nameOf(column)}: ${conventionText(column)}`] : [],
    );
    if (union.size > keys.length) notes.push(`lacks ${union.size - keys.length} of the other files' columns`);
    const lines = [
      formatText(assumptions),
      ...skippedTexts(assumptions),
      ...checkedTexts(worded(assumptions)),
      ...notes,
    ];
    scratch.notice?.(fileReadAsNotice({ name: input.name, lines }));
    return `(SELECT ${values.join(', ')} FROM ${relation})`;
  };

  const paths: string[] = [];
  for (const [at, input] of inputs.entries()) {
    const rows = await select(input, files[at] as Inspected);
    if (inputs.length === 1 && !needsPath && !input.name.includes('=')) return rows;

    const path = await copyPath(scratch, at, input, 'parquet');
    const rowGroupSize = Math.max(2_048, Math.round(300_000 / union.size));
    await connection.run(
      `COPY ${rows} TO ${quoteText(path)} (FORMAT parquet, ROW_GROUP_SIZE ${rowGroupSize})`,
    );
    paths.push(path);
  }
  return quoteText(allCopies(scratch, paths));
};

/** Copies the files that a pattern matches to UTF-8, and returns the path or pattern of the copies. @throws FileError */
export const stageAsUtf8 = async (scratch: Scratch, pattern: string, encoding: string): Promise<string> => {
  const paths: string[] = [];
  for (const input of await inputsOf(scratch, pattern)) {
    const path = await copyPath(scratch, paths.length, input, 'csv');
    await rename(
      (
        await spool(
          scratch,
          input.name,
          asUtf8(chunksOf(input), input.name, { encoding, encodingOption: "read_csv's encoding" }),
        )
      ).path,
      path,
    );
    paths.push(path);
  }
  return allCopies(scratch, paths);
};
