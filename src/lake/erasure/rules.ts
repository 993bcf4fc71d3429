import { quoteName, quoteText } from '../../platform/duckdb/session.ts';
import type { PersonalColumn } from '../iceberg/governance.ts';
import type { Field, Schema } from '../iceberg/schema/schema.ts';
import { type Lineage, originOf } from '../lineage/lineage.ts';
import type { TablePolicy } from '../policies/table-policy.ts';
import { anyOf, holderSql } from './mentions.ts';

/** The table in which the quality checks of all pipelines keep the rows that they rejected. */
export const failingRows = 'qualidade.linhas_reprovadas';

/** The placeholder for an anonymised value in a non-nullable column. */
export const anonymised = 'anonimizado';

/**
 * A column that identifies the person whom a row is about, and how to erase that person. Names are in lower
 * case.
 */
export type Subject = Pick<PersonalColumn, 'retain'> & {
  readonly column: string;
  readonly erase: 'delete' | 'anonymise';
  /** The columns with data of the person whom this column identifies. */
  readonly own: readonly string[];
  /** The column's path in the source API's responses. */
  readonly field: string;
  /** For a column of JSON documents, the path of the CPF that identifies each document's owner. */
  readonly member?: readonly string[] | undefined;
};

/**
 * Returns the columns that identify the person whom a row is about: those that the table declares with an
 * `erase` setting. A mask alone does not count.
 */
export const declaredSubjects = ({ personal }: TablePolicy, { fields }: Schema): Subject[] => {
  const present = fields.flatMap(({ name }) => {
    const declared = personal.get(name.toLowerCase());
    return declared ? [{ ...declared, name }] : [];
  });
  const count = present.filter(({ erase }) => erase).length;
  return present.flatMap(({ name, erase, retain, field, with: along }) => {
    // If several columns identify people, as in a row about two people, the other personal columns belong to
    // none of them unless the declaration lists them in `with`.
    const others = along ?? (count === 1 ? present.map((each) => each.name) : []);
    const own = [name, ...others].map((each) => each.toLowerCase());
    const path = field?.split('.');
    const member = path?.[0] === name && path.length > 1 ? path.slice(1) : path;
    return erase ? [{ column: name.toLowerCase(), erase, retain, field: field ?? name, member, own }] : [];
  });
};

/**
 * Returns the columns of a SQL model that are copied or computed from the given columns of a source table.
 */
export const derivedColumns = ({ columns }: Lineage, table: string, sources: readonly string[]): string[] => {
  const origins = sources.map((column) => originOf(table, column));
  return columns.flatMap(({ name, copies, uses }) =>
    [...copies, ...uses].some((origin) => origins.includes(origin)) ? [name.toLowerCase()] : [],
  );
};

/**
 * Returns the columns of a SQL model that derive from a source table's CPF columns, with those columns'
 * erasure settings. Erasing a person from the model then gives the same result as its next build.
 */
export const inheritedSubjects = (lineage: Lineage, table: string, subjects: readonly Subject[]): Subject[] =>
  subjects.flatMap(({ column, erase, own, member }) =>
    derivedColumns(lineage, table, [column]).map((name) => ({
      column: name,
      erase,
      field: name,
      member,
      own: derivedColumns(lineage, table, own),
    })),
  );

export type ErasureRequest = {
  readonly cpf: string;
  readonly at: Date;
  /** The bank departments (areas) under a legal hold. */
  readonly heldAreas: readonly string[];
};

/**
 * Whether a legal hold can apply to a table's rows. A table that belongs to no bank department (area) is
 * covered by a hold on any department.
 */
export const isHeld = ({ readers, area }: TablePolicy, { heldAreas }: ErasureRequest): boolean =>
  heldAreas.some((held) => area !== undefined || typeof readers === 'string' || readers.areas.includes(held));

/**
 * The SQL conditions and expressions that erase a person from one table. No condition ever evaluates to null.
 */
export type RowRule = {
  /** The SQL condition for the rows that the erasure deletes or anonymises. */
  readonly erasable: string;
  readonly deleted: string;
  /** The anonymising expressions, as items of `SELECT * REPLACE`. */
  readonly replacements: readonly string[];
  /**
   * SQL conditions for the person's rows that are kept under a legal hold (`held`) or a retention period
   * (`retained`).
   */
  readonly held: string;
  readonly retained: string;
  /** When a row's retention ends, as a date. */
  readonly until: string;
};

export const deleteRule = (condition: string): RowRule => ({
  erasable: condition,
  deleted: condition,
  replacements: [],
  held: 'false',
  retained: 'false',
  until: 'NULL',
});

/**
 * Returns the erasure rule for a table with columns that identify a person (`subjects`). A row is kept if a
 * legal hold or a retention period may apply, but its department (area) or date cannot be read.
 * @param subjects the identifying columns. Each may have `matches`, a SQL condition for the person's rows; by
 * default, the column must hold their CPF.
 * @param isReleased a SQL condition for rows whose retention is known to have ended
 */
export const subjectRule = (
  subjects: readonly (Subject & { readonly matches?: string })[],
  policy: TablePolicy,
  { fields }: Schema,
  request: ErasureRequest,
  isReleased = 'false',
): RowRule => {
  const find = (name: string | undefined): Field | undefined =>
    fields.find((field) => field.name.toLowerCase() === name?.toLowerCase());
  const area = find(policy.area);
  const hold =
    area && request.heldAreas.length > 0
      ? `coalesce(${quoteName(area.name)}::VARCHAR IN (${request.heldAreas.map(quoteText)}), true)`
      : String(isHeld(policy, request));
  const parts = subjects.map((subject) => {
    const [field, from] = [find(subject.column), find(subject.retain?.from)];
    const until = from
      ? `(TRY_CAST(${quoteName(from.name)} AS DATE) + ${subject.retain?.days})`
      : 'NULL::DATE';
    const today = `DATE ${quoteText(request.at.toISOString().slice(0, 10))}`;
    const keeps = subject.retain ? `coalesce(${until} >= ${today}, NOT ${isReleased})` : 'false';
    const matches = subject.matches ?? (field ? holderSql(field, subject.member, request.cpf) : 'false');
    return { ...subject, until, matches, retained: `(${matches} AND ${keeps})` };
  });
  const retained = anyOf(parts.map((part) => part.retained));
  const erasable = (chosen: typeof parts): string =>
    `(${anyOf(chosen.map(({ matches }) => matches))} AND NOT ${hold} AND NOT ${retained})`;
  return {
    erasable: erasable(parts),
    deleted: erasable(parts.filter(({ erase }) => erase === 'delete')),
    replacements: fields.flatMap(({ name, required, type }) => {
      const clearing = parts.filter(
        ({ erase, own }) => erase === 'anonymise' && own.includes(name.toLowerCase()),
      );
      if (clearing.length === 0 || (required && type !== 'string')) return [];
      const column = quoteName(name);
      return [
        `CASE WHEN ${erasable(clearing)} THEN ${required ? quoteText(anonymised) : 'NULL'} ELSE ${column} END AS ${column}`,
      ];
    }),
    held: `(${anyOf(parts.map(({ matches }) => matches))} AND ${hold})`,
    retained,
    until: `greatest(${parts.map(({ until }) => until).join(', ')})`,
  };
};
