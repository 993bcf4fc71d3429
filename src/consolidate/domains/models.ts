import { createHash } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import {
  commonHeaders,
  commonSettings,
  type Dialect,
  headerOf,
  type Line,
  type Readers,
  splitSqlFile,
} from '../../lake/lake.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { readTextFile } from '../../platform/io/text-file.ts';
import { messageOf } from '../../shared/errors.ts';

/** A test of a SQL model: a SELECT over the model's result that must return no rows. */
export type DomainTest = { readonly name: string; readonly sql: string };

/**
 * A SQL model over the events, defined by a file `<domain>.sql`:
 *
 * ```sql
 * -- key: pull_request_id, day
 * -- feedback: changes
 * SELECT day, … FROM events
 *
 * -- test: every pull request has an author
 * SELECT * FROM result WHERE author IS NULL
 * ```
 *
 * `events` has the columns of the events table, `day` (of ingestion, UTC) and `payload` (the document as JSON;
 * null if DuckDB cannot parse it, e.g. a lone surrogate).
 */
export type Domain = {
  /** Name of the file without `.sql`: lower-case letters, digits and `_`. */
  readonly name: string;
  readonly sql: string;
  /** Unique, non-null key columns. If they include `day`, the others need only be unique within a day. */
  readonly key: readonly string[];
  readonly tests: readonly DomainTest[];
  /** Whether to send each changed record of the model's table to Kafka. */
  readonly feedback: boolean;
  /** JSON Schema of a changed record, from `<domain>.schema.json`. */
  readonly schema: object | undefined;
  /** The SQL dialect, from the file's `-- dialect:` line. */
  readonly dialect?: Dialect | undefined;
  /**
   * Who may read the model's table, from the file's `-- readers:` line: `lake`, `admin` or a list of bank
   * departments (areas).
   */
  readonly readers?: Readers | undefined;
  /**
   * The reason given in the file's `-- declassify:` line. If set, the model's table does not inherit the
   * column masks and row filter of the events table.
   */
  readonly declassify?: string | undefined;
  /** Whether to recompute the changed days of ingestion, or everything. Default: see `isByIngestionDay`. */
  readonly refresh?: (typeof refreshModes)[number] | undefined;
  /** Whether `events` decodes documents that are JSON strings, and has a row for each element of an array. */
  readonly unwrap?: boolean;
  /** What the model's table holds, from the file's `-- about:` line. */
  readonly descriptions?: { readonly about: string };
  /** SHA-256 of the model's file. */
  readonly hash: string;
};

const fileParts = { headers: [...commonHeaders, 'feedback', 'refresh', 'unwrap'], sections: ['test'] };

const refreshModes = ['incremental', 'full'] as const;

const wrong = (file: string, message: string): ExpectedError => new ExpectedError(`${file}: ${message}`);

const sqlOf = (lines: readonly Line[]): string =>
  lines
    .map(({ text }) => text)
    .join('\n')
    .trim()
    .replace(/;+\s*$/, '');

/**
 * Parses one SQL model file.
 * @throws ExpectedError naming the file and the problem
 */
export const parseDomain = (file: string, text: string, schema?: object): Domain => {
  const name = basename(file, '.sql');
  if (!/^[a-z][a-z0-9_]*$/.test(name)) {
    throw wrong(file, 'expected a file name of lower-case letters, digits and _ (it becomes the table name)');
  }

  const parsed = splitSqlFile(text, fileParts);
  const settings = commonSettings(parsed, (message) => wrong(file, message));
  const sql = sqlOf(parsed.query);
  if (settings.key.length === 0)
    throw wrong(file, 'expected a line `-- key: column, …` with the columns that identify a row');
  const feedback = headerOf(parsed, 'feedback')?.value ?? 'none';
  if (!['none', 'changes'].includes(feedback)) {
    throw wrong(file, `expected \`-- feedback: changes\` or none, found ${JSON.stringify(feedback)}`);
  }
  if (sql === '') throw wrong(file, 'expected a SELECT before the first test');

  const unwrap = headerOf(parsed, 'unwrap')?.value === 'true';
  const { dialect } = settings;
  if (unwrap && dialect === 'trino')
    throw wrong(file, '`-- unwrap: true` runs only on DuckDB; remove `-- dialect:`');

  return {
    ...settings,
    name,
    sql,
    tests: parsed.sections.map(({ value, lines }) => ({ name: value, sql: sqlOf(lines) })),
    feedback: feedback === 'changes',
    schema,
    unwrap,
    // Any other value is an ordinary comment, such as `-- refresh: every night`.
    refresh: refreshModes.find((mode) => mode === headerOf(parsed, 'refresh')?.value),
    dialect: unwrap ? 'duckdb' : dialect,
    hash: createHash('sha256').update(text).digest('hex'),
  };
};

/**
 * Loads every SQL model in a folder, sorted by name.
 * @throws ExpectedError if the folder does not exist or a model is invalid
 */
export const loadDomains = async (folder: string): Promise<Domain[]> => {
  const names = await readdir(folder).catch(() => undefined);
  if (!names) throw new ExpectedError(`--domains: folder of SQL models not found: ${folder}`);
  const domains: Domain[] = [];
  for (const name of names.filter((each) => each.endsWith('.sql')).sort()) {
    const file = join(folder, name);
    const schemaFile = name.replace(/\.sql$/, '.schema.json');
    domains.push(parseDomain(file, await readTextFile(file), await readSchema(folder, names, schemaFile)));
  }
  return domains;
};

const readSchema = async (folder: string, names: string[], name: string): Promise<object | undefined> => {
  if (!names.includes(name)) return undefined;
  const file = join(folder, name);
  try {
    const parsed: unknown = JSON.parse(await readTextFile(file));
    if (typeof parsed === 'object' && parsed !== null) return parsed;
  } catch (error) {
    throw wrong(file, `expected a JSON Schema: ${messageOf(error)}`);
  }
  throw wrong(file, 'a JSON Schema must be an object');
};
