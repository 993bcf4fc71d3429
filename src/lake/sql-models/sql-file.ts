/** Reads the `.sql` files that declare domains and transforms: header lines, a query, and named queries after it. */
import { type Readers, readersSchema } from '../iceberg/governance.ts';
import { type Dialect, dialects } from '../model-registry/model.ts';

/** A line of a file. The first has the number 1. */
export type Line = { readonly number: number; readonly text: string };

/** A comment such as `-- key: dia`. */
export type Header = { readonly name: string; readonly value: string; readonly line: number };

export type SqlFile = {
  readonly headers: readonly Header[];
  readonly query: readonly Line[];
  /** The queries that follow, each after a header such as `-- test: no negative totals`. */
  readonly sections: readonly (Header & { readonly lines: readonly Line[] })[];
};

const headerPattern = /^\s*--\s*(\w+)\s*:\s*(.*?)\s*$/;

/** The headers that `commonSettings` reads. */
export const commonHeaders = ['key', 'about', 'dialect', 'readers', 'declassify'];

/**
 * Splits a file into headers (`-- key: dia`), the main query, and sections (`-- test: ...` followed by a query). A
 * comment whose name is not in `names` stays part of the SQL.
 */
export const splitSqlFile = (
  content: string,
  names: { readonly headers: readonly string[]; readonly sections: readonly string[] },
): SqlFile => {
  const headers: Header[] = [];
  const query: Line[] = [];
  const sections: (Header & { lines: Line[] })[] = [];

  for (const [index, text] of content.split('\n').entries()) {
    const [, name = '', value = ''] = headerPattern.exec(text) ?? [];
    const line = index + 1;
    const section = sections.at(-1);

    if (names.sections.includes(name)) sections.push({ name, value, line, lines: [] });
    else if (!section && names.headers.includes(name)) headers.push({ name, value, line });
    else (section?.lines ?? query).push({ number: line, text });
  }
  return { headers, query, sections };
};

export const headerOf = ({ headers }: SqlFile, name: string): Header | undefined =>
  headers.findLast((header) => header.name === name);

export type CommonSettings = {
  /** Empty if the file has no `-- key:` line. */
  readonly key: readonly string[];
  readonly dialect: Dialect | undefined;
  readonly readers: Readers | undefined;
  readonly declassify: string | undefined;
  readonly descriptions?: { readonly about: string };
};

type Invalid = (message: string, line: number) => Error;

const dialectOf = ({ value, line }: Header, invalid: Invalid): Dialect => {
  const dialect = dialects.find((each) => each === value.toLowerCase());
  if (dialect) return dialect;
  throw invalid(`expected \`-- dialect:\` ${dialects.join(', ')}, found ${JSON.stringify(value)}`, line);
};

const readersOf = ({ value, line }: Header, invalid: Invalid): Readers => {
  const isKeyword = value === 'lake' || value === 'admin';
  const { data } = readersSchema.safeParse(isKeyword ? value : { areas: value.split(/\s*,\s*/) });
  if (data) return data;
  throw invalid(
    `expected \`-- readers:\` lake, admin or areas such as CRD01, CRD02, found ${JSON.stringify(value)}`,
    line,
  );
};

/** Reads the headers that mean the same in every kind of file. `invalid` makes the error for a wrong value. */
export const commonSettings = (file: SqlFile, invalid: Invalid): CommonSettings => {
  const dialect = headerOf(file, 'dialect');
  const readers = headerOf(file, 'readers');
  const about = headerOf(file, 'about');
  const key = headerOf(file, 'key')?.value.split(',') ?? [];

  return {
    key: key.map((column) => column.trim()).filter((column) => column !== ''),
    dialect: dialect && dialectOf(dialect, invalid),
    readers: readers && readersOf(readers, invalid),
    declassify: headerOf(file, 'declassify')?.value || undefined,
    ...(about && { descriptions: { about: about.value } }),
  };
};
