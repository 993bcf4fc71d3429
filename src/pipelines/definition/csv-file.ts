import { stat } from 'node:fs/promises';
import { basename } from 'node:path';
import type { TypedOptions } from '../../files/files.ts';
import { type RememberedOptions, rememberedKeys } from '../../files/reader-options.ts';
import { FileError } from '../../platform/io/file-error.ts';
import { unreadable } from '../../platform/io/source.ts';
import { type Effects, fieldsWith } from '../../shared/edit-effect.ts';
import { unknownOptions } from '../../shared/unknown-options.ts';
import { PaginationLostError } from '../errors.ts';
import { readColumns, recordsOf } from './csv-to-json.ts';
import type { CustomSource, Silver, SourcePage } from './declaration.ts';

export type CsvFileOptions = Pick<
  TypedOptions,
  | Exclude<keyof RememberedOptions, 'member' | 'records' | 'centuryStart'>
  | 'headerLine'
  | 'columns'
  | 'dateOrder'
  | 'decimal'
> & {
  /** Name of the environment variable that holds the file's path. */
  readonly pathFrom: string;
  /**
   * The field delimiter. It is detected automatically if unset, or if the file's header line does not contain
   * it.
   */
  readonly delimiter?: string;
  /**
   * If the `pathFrom` variable is not set, read no records instead of failing. If it is set, the file must
   * exist.
   */
  readonly optional?: boolean;
};

export const csvFileEffects = {
  pathFrom: 'reload',
  delimiter: 'reload',
  encoding: 'reload',
  quote: 'reload',
  sheet: 'reload',
  headerLine: 'reload',
  columns: 'reload',
  hiddenRows: 'reload',
  keepTotals: 'reload',
  skipTotals: 'reload',
  shortRows: 'reload',
  errorsAsNull: 'reload',
  scientific: 'reload',
  dateOrder: 'reload',
  decimal: 'reload',
  optional: 'later-runs',
} satisfies Effects<CsvFileOptions>;

/** The file reader also takes some options that the type lacks. */
const readerOptions = [
  ...rememberedKeys,
  'timeZone',
  'layout',
  'ignoreTotals',
  'repeatMerged',
  'maxWorkbookBytes',
];
const optionEffects = {
  ...Object.fromEntries(readerOptions.map((name) => [name, 'reload' as const])),
  ...csvFileEffects,
};

const synonyms = {
  separator: 'delimiter',
  sep: 'delimiter',
  skipRows: 'headerLine',
  skip: 'headerLine',
  header: 'headerLine',
  path: 'pathFrom',
  types: 'silver.columns',
};

/** Approximate page size, in characters of JSON. */
const pageLength = 2 * 1024 * 1024;

/** A file read in progress. It can be reopened at any page, at the cost of rereading the earlier rows. */
type Reading = { readonly next: string; readonly records: AsyncGenerator<string[]> };

const versionOf = async (path: string): Promise<string> => {
  const { size, mtimeMs } = await stat(path).catch((error: unknown) =>
    Promise.reject(unreadable(path, error)),
  );
  return `${size}-${mtimeMs}`;
};

/** Refuses each field that the user added to the `given` source, because the adapted one lacks it. */
const withLostFields = (adapted: CustomSource, given: object = {}): CustomSource => {
  const lost = Object.keys(given).filter((field) => !(field in adapted));
  const errors = lost.map((field) => `source.${field} has no effect on the ${adapted.name}; remove it`);

  return { ...adapted, definitionErrors: [...(adapted.definitionErrors ?? []), ...errors] };
};

const sourceOf = (options: CsvFileOptions, silver: Silver | undefined): CustomSource => {
  const { pathFrom, optional = false } = options;
  let open: Reading | undefined;

  const readPage = async (path: string, next: string | null, signal: AbortSignal): Promise<SourcePage> => {
    const version = await versionOf(path);
    const [begunWith = version, skip = '0'] = next?.split(' ') ?? [];
    const [previous, isContinued] = [open, open?.next === next && begunWith === version];
    open = undefined;
    if (!isContinued) await previous?.records.return(undefined);
    if (begunWith !== version)
      throw new PaginationLostError(`${path} (${pathFrom}) changed while it was read`);
    const file = { name: `${path} (${pathFrom})`, path };
    const start = async (): Promise<Reading> => {
      // The definition serves every file, so its encoding yields to valid UTF-8, as a recipe's does.
      const { encoding: storedEncoding, ...others } = options;
      const decoding = { storedEncoding, encodingOption: "csvFile's option encoding" };
      const { columns, reader } = await readColumns(file, { ...others, ...decoding, signal }, silver);
      return { next: '', records: recordsOf(file, reader, columns, Number(skip)) };
    };
    const reading = previous && isContinued ? previous : await start();
    const records: string[] = [];
    let [length, done] = [0, false];
    while (!done && length < pageLength) {
      const batch = await reading.records.next();
      done = batch.done === true;
      for (const record of batch.value ?? []) {
        records.push(record);
        length += record.length;
      }
    }
    if ((await versionOf(path)) !== version)
      throw new PaginationLostError(`${file.name} changed while it was read`);
    if (!done) open = { ...reading, next: `${version} ${Number(skip) + records.length}` };
    return {
      body: Buffer.from(`[${records.join(',')}]`),
      address: `file ${basename(path)}`,
      next: open?.next ?? null,
      watermark: version,
    };
  };

  return {
    kind: 'custom',
    name: `csv file of ${pathFrom}`,
    pathFrom,
    requestSettings: fieldsWith('reload', optionEffects, options),
    definitionErrors: unknownOptions('csvFile', options, Object.keys(optionEffects), synonyms),
    // Do not retry: a second attempt would read the same file and fail in the same way.
    retry: { tries: 1 },
    forSilver(declared) {
      return withLostFields(sourceOf(options, declared), this);
    },
    version: async (env) => (env[pathFrom] ? versionOf(env[pathFrom]).catch(() => null) : null),
    read: async ({ env, next, signal }) => {
      const path = env[pathFrom];
      if (path) return readPage(path, next, signal);
      if (!optional)
        throw new FileError('unreadable', { name: pathFrom }, 'expected the path of a CSV file, found none');
      return { body: Buffer.from('[]'), address: `no file in ${pathFrom}`, next: null };
    },
  };
};

/**
 * A source that reads a whole CSV or XLSX file, for `windows: { full: true }`. It parses like `lastro load`,
 * in pages, and rereads the file whenever it changes. Headers match silver columns regardless of case and
 * accents. Without `silver.rules`, values are text in the format that their column declares. An empty,
 * unquoted cell is null.
 * @throws FileError naming the variable, the file and the line
 */
export const csvFile = (options: CsvFileOptions): CustomSource => sourceOf(options, undefined);
