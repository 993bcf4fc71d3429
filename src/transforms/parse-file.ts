import { hash } from 'node:crypto';
import {
  commonHeaders,
  commonSettings,
  headerOf,
  type Line,
  type SqlFile,
  type SqlModel,
  splitSqlFile,
  transformOwner,
} from '../lake/lake.ts';
import { ExpectedError } from '../platform/errors.ts';
import { isTimeZone } from '../shared/zones.ts';

const severities = ['critical', 'warning', 'info'] as const;
export type Severity = (typeof severities)[number];

const periods = ['hour', 'day'] as const;
export type Period = (typeof periods)[number];

/** A query in a transform file. `sql` is padded with leading blank lines, so that its line numbers match the file's. */
export type Query = { readonly sql: string; readonly line: number };
export type NamedQuery = Query & { readonly name: string };
export type AlertQuery = NamedQuery & {
  readonly severity: Severity;
  /**
   * The columns listed in `-- label:`. Each combination of their values fires a separate alert. If
   * empty, the table's key is used.
   */
  readonly label: readonly string[];
  /** The columns listed in `-- show:`. Notifications omit text columns that are neither here nor in `label`. */
  readonly show: readonly string[];
};

/** A parsed transform file. `model.reads` is empty until `resolveReferences` fills it in. */
export type Transform = {
  readonly model: SqlModel;
  readonly query: Query;
  readonly tests: readonly NamedQuery[];
  readonly alerts: readonly AlertQuery[];
  readonly every: Period | undefined;
};

/** An error at a line of a SQL file. The caller adds the file's name to the message. */
export class LineError extends ExpectedError {
  readonly line: number;

  constructor(message: string, line: number) {
    super(message);
    this.name = 'LineError';
    this.line = line;
  }
}

const ownHeaders = [...commonHeaders, 'zone', 'partition', 'every'];
const sections = ['test', 'alert'];
const alertHeaders = ['label', 'show'];

/**
 * Headers that apply only to a consolidation's SQL models (domains). A transform accepts them only with these values.
 */
const domainHeaders: Readonly<Record<string, string>> = {
  feedback: 'none',
  unwrap: 'false',
  refresh: 'full',
};

const headers = [...ownHeaders, ...Object.keys(domainHeaders)];

/**
 * Rejects a comment that looks like an unknown or misplaced header. Otherwise a misspelt `-- zone:` would be ignored,
 * and dates would be computed in UTC.
 */
const checkComment = ({ number, text }: Line, section?: string): void => {
  const word = /^--\s*(\p{L}[\p{L}_-]*)\s*:(?!\/\/)/u.exec(text)?.[1];
  if (word === undefined) return;

  if (alertHeaders.includes(word)) {
    if (section === 'alert') return;
    throw new LineError(`move \`-- ${word}:\` below an \`-- alert:\` line`, number);
  }

  const name = word.toLowerCase();
  if (headers.includes(word)) throw new LineError(`move \`-- ${word}:\` to the top of the file`, number);
  if ([...headers, ...sections, ...alertHeaders].includes(name))
    throw new LineError(`write \`-- ${name}:\` in lower case`, number);
  if (/^\p{Lu}/u.test(word)) return;

  throw new LineError(
    `unknown header \`-- ${word}:\`; expected ${[...ownHeaders, ...sections, ...alertHeaders].join(', ')}. If it is a comment, start it with a capital letter`,
    number,
  );
};

const checkHeaders = (file: SqlFile): void => {
  for (const line of file.query) checkComment(line);
  for (const { name, lines } of file.sections) for (const line of lines) checkComment(line, name);

  for (const { name, value, line } of file.headers) {
    const last = headerOf(file, name)?.line ?? line;
    if (last !== line) throw new LineError(`\`-- ${name}:\` is already on line ${line}; remove one`, last);
    if (value === '') throw new LineError(`expected a value after \`-- ${name}:\``, line);
    if (value === (domainHeaders[name] ?? value)) continue;

    const remedy = name === 'refresh' ? 'use `-- partition: COLUMN` or `-- every: day`' : 'remove it';
    throw new LineError(
      `\`-- ${name}: ${value}\` applies only to a consolidation's domains; ${remedy}`,
      line,
    );
  }
};

const queryOf = (lines: readonly Line[], headerLine: number): Query => {
  const first = lines.find(({ text }) => !/^\s*(--|$)/.test(text));
  if (!first) throw new LineError('expected a SELECT', headerLine);

  const texts = Array.from({ length: lines.at(-1)?.number ?? 0 }, () => '');
  for (const { number, text } of lines) texts[number - 1] = text;
  return { sql: texts.join('\n'), line: first.number };
};

const namedQueries = (file: SqlFile, kind: string): NamedQuery[] =>
  file.sections
    .filter(({ name }) => name === kind)
    .map(({ value, line, lines }) => {
      if (value === '') throw new LineError(`expected a name after \`-- ${kind}:\``, line);
      return { name: value, line, sql: queryOf(lines, line).sql };
    });

/** Returns the columns that a line such as `-- label: uf, produto` lists in a query. */
const listedColumns = ({ sql }: Query, header: string): string[] =>
  splitSqlFile(sql, { headers: [header], sections: [] }).headers.flatMap(({ value, line }) => {
    const columns = value.split(/\s*,\s*/);
    if (columns.includes('')) throw new LineError(`expected column names after \`-- ${header}:\``, line);
    return columns;
  });

/** Reads the severity from a title such as `aprovação abaixo de 40% (critical)`. */
const alertOf = (query: NamedQuery): AlertQuery => {
  const [, name = query.name, word = 'warning'] = /^(.+?)\s*\((\p{L}+)\)$/u.exec(query.name) ?? [];
  const severity = severities.find((each) => each === word.toLowerCase());
  if (severity)
    return {
      ...query,
      name,
      severity,
      label: listedColumns(query, 'label'),
      show: listedColumns(query, 'show'),
    };

  throw new LineError(
    `unknown severity (${word}); end the line with (critical), (warning) or (info)`,
    query.line,
  );
};

const alertsOf = (file: SqlFile): AlertQuery[] => {
  const alerts = namedQueries(file, 'alert').map(alertOf);
  const repeated = alerts.find((alert) => alerts.find(({ name }) => name === alert.name) !== alert);
  if (repeated)
    throw new LineError('another alert of this file has the same name; rename one', repeated.line);
  return alerts;
};

const valueOfHeader = (
  file: SqlFile,
  name: string,
  expected: string,
  isValid: (value: string) => boolean,
): string | undefined => {
  const header = headerOf(file, name);
  if (!header || isValid(header.value)) return header?.value;
  throw new LineError(
    `expected \`-- ${name}:\` ${expected}, found ${JSON.stringify(header.value)}`,
    header.line,
  );
};

/**
 * Parses the text of the file that declares `table`. `path` names the file in messages.
 * @throws LineError
 */
export const parseTransform = (
  { table, path }: { table: string; path: string },
  content: string,
): Transform => {
  // Normalise line endings, so that a Windows checkout gives the same hash and does not trigger rebuilds.
  const text = content.replace(/\r\n?/g, '\n');
  const file = splitSqlFile(text, { headers, sections });
  checkHeaders(file);

  const query = queryOf(file.query, 1);
  const zone = valueOfHeader(file, 'zone', 'a time zone such as America/Sao_Paulo', isTimeZone);
  const column = valueOfHeader(file, 'partition', 'one column of the result', (value) => !/[,(]/.test(value));
  const every = valueOfHeader(file, 'every', 'hour or day', (value) =>
    periods.some((each) => each === value),
  );

  return {
    model: {
      ...commonSettings(file, (message, line) => new LineError(message, line)),
      table,
      label: path,
      owner: transformOwner,
      sql: query.sql,
      zone,
      hash: hash('sha256', text),
      reads: [],
      allowNullKey: true,
      incremental: column === undefined ? undefined : { column, grouping: table },
    },
    query,
    tests: namedQueries(file, 'test'),
    alerts: alertsOf(file),
    every: periods.find((each) => each === every),
  };
};
