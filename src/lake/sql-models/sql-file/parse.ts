/** The one parser of the `.sql` files that declare transforms and domains. */
import type { Readers } from '../../iceberg/governance.ts';
import { type Dialect, dialects } from '../../model-registry/model.ts';
import { checkComment } from './comments.ts';
import { readDeclassifiedColumns } from './declassified-columns.ts';
import { LineError } from './errors.ts';
import {
  type HeaderName,
  headerNames,
  headerRules,
  parseReaders,
  periods,
  refreshModes,
  type SqlFileKind,
} from './headers.ts';
import {
  type AlertQuery,
  type NamedQuery,
  type Query,
  readAlerts,
  readQuery,
  readSection,
} from './sections.ts';
import { type Header, linesOf, type Parts, splitLines } from './split.ts';
import { sqlTokens } from './tokens.ts';

export type Period = (typeof periods)[number];

export type SqlFile = {
  /** The headers that are fields of `SqlModel`. */
  readonly settings: {
    /** Empty if the file has no `-- key:` line. */
    readonly key: readonly string[];
    readonly dialect: Dialect | undefined;
    readonly readers: Readers | undefined;
    readonly declassify: string | undefined;
    readonly declassifiedColumns: Readonly<Record<string, string>>;
    readonly zone: string | undefined;
    readonly descriptions: { readonly about: string | undefined };
  };
  readonly partition: string | undefined;
  readonly every: Period | undefined;
  /** Whether to send each changed record of the table to Kafka. */
  readonly feedback: boolean;
  /** Whether `events` decodes documents that are JSON strings, and has a row for each element of an array. */
  readonly unwrap: boolean;
  readonly refresh: (typeof refreshModes)[number] | undefined;
  readonly query: Query;
  readonly tests: readonly NamedQuery[];
  readonly alerts: readonly AlertQuery[];
  /** The line of each header that is in force. */
  readonly lines: Readonly<Partial<Record<HeaderName, number>>>;
};

/** Planning a query takes far more than linear time. A list of 200,000 values takes minutes. */
const maxTokens = 100_000;

const otherKindText = (name: HeaderName, value: string): string => {
  const remedy = name === 'refresh' ? 'use `-- partition: COLUMN` or `-- every: day`' : 'remove it';
  return `\`-- ${name}: ${value}\` applies only to a consolidation's domains; ${remedy}`;
};

/** @throws LineError unless the header is valid in this kind of file */
const checkHeader = (name: HeaderName, { value, line }: Header, kind: SqlFileKind): void => {
  const { accepts, expected, only = kind, neutral } = headerRules[name];
  if (value === '') {
    throw new LineError(`expected a value after \`-- ${name}:\``, line);
  }
  if (only !== kind && value !== neutral) {
    throw new LineError(otherKindText(name, value), line);
  }
  if (accepts && !accepts(value)) {
    throw new LineError(`expected \`-- ${name}:\` ${expected}, found ${JSON.stringify(value)}`, line);
  }
};

const readHeaders = ({ headers }: Parts, kind: SqlFileKind): Map<HeaderName, Header> => {
  const inForce = new Map<HeaderName, Header>();

  for (const name of headerNames) {
    const [header, repeated] = headers.filter((each) => each.name === name);
    if (header && repeated) {
      throw new LineError(`\`-- ${name}:\` is already on line ${header.line}; remove one`, repeated.line);
    }
    if (header) {
      checkHeader(name, header, kind);
      inForce.set(name, header);
    }
  }
  return inForce;
};

/** @throws LineError */
export const parseSqlFile = (text: string, kind: SqlFileKind): SqlFile => {
  if (text.length > maxTokens && sqlTokens(text).length > maxTokens) {
    throw new LineError(
      `it has more than ${maxTokens.toLocaleString('en-US')} words and symbols; load a long list of values as a table, and join it`,
      1,
    );
  }

  const parts = splitLines(linesOf(text));
  for (const { name, lines } of [{ name: undefined, lines: parts.query }, ...parts.sections]) {
    for (const line of lines) {
      checkComment(line, name, kind);
    }
  }

  const headers = readHeaders(parts, kind);
  const value = (name: HeaderName): string | undefined => headers.get(name)?.value;
  const sections = (name: string): Parts['sections'] => parts.sections.filter((each) => each.name === name);
  const key = value('key')?.split(',') ?? [];
  const readers = value('readers');

  return {
    settings: {
      key: key.map((column) => column.trim()).filter((column) => column !== ''),
      dialect: dialects.find((each) => each === value('dialect')?.toLowerCase()),
      readers: readers === undefined ? undefined : parseReaders(readers),
      declassify: value('declassify'),
      declassifiedColumns: readDeclassifiedColumns(parts),
      zone: value('zone'),
      descriptions: { about: value('about') },
    },
    partition: value('partition'),
    every: periods.find((each) => each === value('every')),
    feedback: value('feedback') === 'changes',
    unwrap: value('unwrap') === 'true',
    refresh: refreshModes.find((each) => each === value('refresh')),
    query: readQuery(parts.query, 1),
    tests: sections('test').map(readSection),
    alerts: readAlerts(sections('alert')),
    lines: Object.fromEntries([...headers].map(([name, { line }]) => [name, line])),
  };
};
