/**
 * Finds erased people in DuckDB rows, and computes the fingerprints (`Identities`) that recognise a
 * row if it arrives again.
 */

import { quoteName, quoteText } from '../../../../platform/duckdb/session.ts';
import { codeSql, subjectValueSql } from '../matching.ts';
import { textSql } from '../mentions.ts';
import { stableContent } from '../parties.ts';
import { rawValuesSql } from '../raw-rows.ts';
import { isLink, type Subject } from '../subjects.ts';
import {
  type Holder,
  hasOneOwner,
  identitiesOf,
  othersColumns,
  type People,
  peopleAt,
  type RecordShape,
  recordKeyOf,
  type ShapeColumn,
} from './identity.ts';

/** A column that may hold a CPF or a code, with SQL for the text to search. */
export type Watched = {
  readonly name: string;
  readonly text: string;
  readonly subject: Subject | undefined;
  readonly isDocument?: true;
};

const isNumber = ({ type }: ShapeColumn): boolean => /^(long|double|float|decimal)/.test(String(type));

/** SQL for a value as a text that stays the same if the column's type is widened. */
const valueSql = (column: ShapeColumn): string => {
  const text = `${quoteName(column.name)}::VARCHAR`;
  if (column.type === 'binary') return `hex(${quoteName(column.name)})`;
  if (column.type === 'timestamp') return `replace(${text}, ' 00:00:00', '')`;

  const hasFraction = isNumber(column) && column.type !== 'long';
  return hasFraction ? `regexp_replace(${text}, '\\.0*$|(\\.\\d*[1-9])0+$', '\\1')` : text;
};

/**
 * Returns the cells that identify a person in a row that a load rejected. A rejected row can be dropped but not
 * anonymised, so every `erase` setting other than `delete` is treated as `keep`.
 */
const declaredCells = ({ original, content: [name = ''] }: RecordShape): Watched[] =>
  original?.subjects.flatMap((subject) =>
    rawValuesSql('loadQuarantine', original.columns, subject).map(
      (cell): Watched => ({
        name,
        text: codeSql(subject, cell),
        subject: { ...subject, column: name, erase: subject.erase === 'delete' ? 'delete' : 'keep' },
      }),
    ),
  ) ?? [];

/**
 * Returns the columns to search for erased people's CPFs and codes.
 * @param others columns that may hold CPFs although they are not declared as identifying
 */
export const watchedIn = (shape: RecordShape, others: readonly string[] = []): Watched[] => {
  const inColumns = shape.columns.flatMap((column): Watched[] => {
    const name = column.name.toLowerCase();
    const whole = isNumber(column) ? valueSql(column) : textSql(column);
    const subjects = shape.subjects.filter((each) => each.column === name);
    if (subjects.length > 0)
      return subjects.map((subject) => ({
        name,
        subject,
        text: subject.member || isLink(subject) ? subjectValueSql(subject, [column]) : whole,
      }));

    if (name === shape.document) return [{ name, subject: undefined, text: whole, isDocument: true }];
    const mayHaveCpfs = others.includes(name) && (column.type === 'string' || isNumber(column));
    return mayHaveCpfs ? [{ name, subject: undefined, text: whole }] : [];
  });
  return [...inColumns, ...declaredCells(shape)];
};

/** SQL for a row as the JSON that `peopleInRow` reads. */
export const rowSql = ({ columns }: RecordShape, watched: readonly Watched[]): string =>
  `to_json([[${columns.map(valueSql)}], [${watched.map(({ text }) => text)}]])::VARCHAR`;

/** SQL for a row's key as a text, whatever the order of its columns. */
export const keySql = ({ columns, key }: Pick<RecordShape, 'columns' | 'key'>): string => {
  const parts = key.toSorted().flatMap((name) => {
    const column = columns.find((each) => each.name.toLowerCase() === name);
    return [quoteText(name), column ? valueSql(column) : 'NULL'];
  });
  return `to_json([${parts}])::VARCHAR`;
};

/** Returns the values in the JSON of `rowSql`, by the columns' names in lower case. */
export const cellsOf = ({ columns }: RecordShape, json: string): Map<string, string | null> => {
  const [values = []]: (string | null)[][] = JSON.parse(json);
  return new Map(columns.map(({ name }, at) => [name.toLowerCase(), values[at] ?? null]));
};

/** A rejected row has no columns of its own, so it counts as its table's rows do. */
const isUnkeyedIn = (shape: RecordShape, subjects: readonly Subject[]): boolean => {
  const table = shape.original ?? shape;
  return hasOneOwner(table) && recordKeyOf(table, shape.original?.subjects ?? subjects).length === 0;
};

/** Returns the erased people whom a row identifies, each with the row's fingerprints. `json` comes from `rowSql`. */
export const peopleInRow = (
  people: People,
  shape: RecordShape,
  watched: readonly Watched[],
  json: string,
): Holder[] => {
  const [, texts = []]: (string | null)[][] = JSON.parse(json);
  const mentions = watched.flatMap((column, at) =>
    peopleAt(people, column.subject, texts[at]).map((person) => ({ ...column, person })),
  );
  if (mentions.length === 0) return [];

  const row = cellsOf(shape, json);
  const valuesOf = (names: readonly string[]) => names.map((name) => [name, row.get(name) ?? null] as const);

  return [...Map.groupBy(mentions, ({ person }) => person)].map(([person, own]) => {
    const subjects = own.flatMap(({ subject }) => subject ?? []);
    const roles = [
      ...new Set(subjects.length > 0 ? subjects.map(({ column }) => column) : own.map(({ name }) => name)),
    ];
    const isBareCpf = (name: string): boolean => /^[\d ./-]{8,18}$/.test(row.get(name) ?? '');
    const [bare, others] = [roles.filter(isBareCpf), othersColumns(shape, roles)];

    const whole = valuesOf(shape.content.filter((name) => !bare.includes(name)));
    const content = whole.filter(([name]) => !others.includes(name));
    // Leave CPF columns out of the key fingerprint: an erased customer who opens a new account has the same CPF, and
    // their new row must not be mistaken for the erased one. A customer number can stay, because they get a new one.
    const cpfRoles = subjects.some(isLink) ? [] : roles;
    const identities = [
      ...identitiesOf(cpfRoles, { content, key: valuesOf(shape.key) }),
      // `content` omits other people's `anonymise` columns, such as a guarantor's name. An erasure that ran before
      // those columns were declared included them in its fingerprint, so compute that variant too.
      ...(others.length > 0 ? identitiesOf(cpfRoles, { content: whole, key: [] }) : []),
    ];
    const isUnkeyed = isUnkeyedIn(shape, subjects);
    if (!subjects.some(({ parts }) => parts)) return { person, subjects, identities, isUnkeyed };

    const stable = content.map(([name, value]) => {
      const parties = shape.subjects.filter(({ column }) => column === name);
      return [
        name,
        value && parties.length > 0 ? stableContent(value, parties, people.isNameOf) : value,
      ] as const;
    });
    return {
      person,
      subjects,
      isUnkeyed,
      identities: [...identities, ...identitiesOf(roles, { content: stable, key: [] })],
    };
  });
};
