import { hash } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { faultAt, LineError, parseSqlFile, type SqlFile } from '../../lake/lake.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { readTextFile } from '../../platform/io/text-file.ts';
import { nearest } from '../../shared/edit-distance.ts';
import { messageOf } from '../../shared/errors.ts';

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
  readonly file: string;
  /** Name of the file without `.sql`: lower-case letters, digits and `_`. */
  readonly name: string;
  /** Absent if the file is invalid. */
  readonly parsed?: SqlFile & { readonly hash: string };
  readonly fault?: string;
  /** JSON Schema of a changed record, from `<domain>.schema.json`. */
  readonly schema: object | undefined;
};

const nameOf = (file: string): string => basename(file).replace(/\.sql$/i, '');

const parse = (file: string, text: string): NonNullable<Domain['parsed']> => {
  if (!/^[a-z][a-z0-9_]*\.sql$/.test(basename(file))) {
    throw new LineError(
      'expected a file name of lower-case letters, digits and _ (it becomes the table name)',
      1,
    );
  }

  const parsed = parseSqlFile(text, 'domain');
  const { key, dialect, zone = 'UTC' } = parsed.settings;
  if (key.length === 0) {
    throw new LineError('expected a line `-- key: column, …` with the columns that identify a row', 1);
  }
  if (parsed.unwrap && dialect === 'trino') {
    throw new LineError(
      '`-- unwrap: true` runs only on DuckDB; remove `-- dialect:`',
      parsed.lines.dialect ?? 1,
    );
  }

  // Releases up to 0.10.0 ignored `-- zone:` in a domain, so what they built from the same file has another hash.
  return { ...parsed, hash: hash('sha256', text) + (zone === 'UTC' ? '' : '-zoned') };
};

/** An invalid file gives a domain with a `fault`. */
export const parseDomain = (file: string, text: string, schema?: object): Domain => {
  const named = { file, name: nameOf(file), schema };
  try {
    return { ...named, parsed: parse(file, text) };
  } catch (error) {
    if (!(error instanceof LineError)) throw error;
    return { ...named, fault: faultAt(file, error) };
  }
};

/** @throws ExpectedError */
const readSchema = async (file: string): Promise<object> => {
  try {
    const parsed: unknown = JSON.parse(await readTextFile(file));
    if (typeof parsed === 'object' && parsed !== null) return parsed;
  } catch (error) {
    throw new ExpectedError(`${file}: expected a JSON Schema: ${messageOf(error)}`);
  }
  throw new ExpectedError(`${file}: a JSON Schema must be an object`);
};

const loadDomain = async (folder: string, names: readonly string[], name: string): Promise<Domain> => {
  const file = join(folder, name);
  const schemaName = `${nameOf(name)}.schema.json`;
  const unmatched = names.filter(
    (each) => each.endsWith('.schema.json') && !names.includes(each.replace(/\.schema\.json$/, '.sql')),
  );

  try {
    const schema = names.includes(schemaName) ? await readSchema(join(folder, schemaName)) : undefined;
    const domain = parseDomain(file, await readTextFile(file), schema);
    const misnamed = domain.parsed?.feedback && !schema ? nearest(schemaName, unmatched) : undefined;
    if (misnamed)
      throw new ExpectedError(`${join(folder, misnamed)} matches no domain; did you mean ${schemaName}?`);
    return domain;
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;
    return { file, name: nameOf(name), schema: undefined, fault: error.message };
  }
};

/**
 * Loads every SQL file in a folder, sorted by name.
 * @throws ExpectedError if the folder does not exist
 */
export const loadDomains = async (folder: string): Promise<Domain[]> => {
  const names = await readdir(folder).catch(() => undefined);
  if (!names) throw new ExpectedError(`--domains: folder of SQL models not found: ${folder}`);

  return Array.fromAsync(names.filter((each) => /^[^.].*\.sql$/i.test(each)).sort(), (name) =>
    loadDomain(folder, names, name),
  );
};
