import { quoteName, quoteText } from '../../../platform/duckdb/session.ts';
import type { RowHolds } from '../../../platform/privacy/holds.ts';
import type { HeldSource } from '../../iceberg/governance.ts';
import type { Field, Schema } from '../../iceberg/schema/schema.ts';
import { type Lineage, originOf } from '../../lineage/lineage.ts';
import type { TablePolicy } from '../../policies/table-policy.ts';
import { isAmongSql, isPersonSql, type SoughtPerson, subjectValueSql } from './matching.ts';
import { anyOf, pseudonymsSql } from './mentions.ts';
import { withoutPartiesSql } from './parties-sql.ts';
import {
  anonymised,
  declaredSubjects,
  findField,
  isLink,
  type LinkedPeriod,
  type Subject,
  type TypedColumn,
} from './subjects.ts';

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
 * Whether a SQL model must copy this column unchanged for the result to identify a person. True for codes and for JSON
 * documents about several people: a derived value, such as `cod_cliente + 1`, could be anybody's.
 */
export const needsExactCopy = (subject: Subject): boolean => subject.parts !== undefined || isLink(subject);

/**
 * Returns the columns of a SQL model that derive from a source table's CPF columns, with those columns'
 * erasure settings. Erasing a person from the model then gives the same result as its next build.
 */
export const inheritedSubjects = (lineage: Lineage, table: string, subjects: readonly Subject[]): Subject[] =>
  subjects
    .filter((subject) => !needsExactCopy(subject))
    .flatMap(({ column, erase, own, member }) =>
      derivedColumns(lineage, table, [column]).map((name) => ({
        column: name,
        erase,
        field: name,
        member,
        own: derivedColumns(lineage, table, own),
      })),
    );

export type ErasureRequest = RowHolds & SoughtPerson & { readonly at: Date };

/** The id of a legal hold that covers the whole table: on the person, or on an area that is among its readers. */
const holdOnTable = (
  { readers, area }: HeldSource,
  { heldAreas, personHold, broadHold }: RowHolds,
): string | undefined => {
  if (personHold !== undefined || area !== undefined) return personHold;
  return typeof readers === 'string' ? broadHold : heldAreas.find((held) => readers.areas.includes(held));
};

/** The legal holds that can apply to rows that the table no longer has, such as raw records and earlier snapshots. */
export const holdsOnCopies = (policy: HeldSource, request: RowHolds): readonly string[] => {
  const whole = holdOnTable(policy, request);
  if (whole !== undefined) return [whole];
  return policy.area === undefined ? [] : request.heldAreas;
};

export const isHeld = (policy: TablePolicy, request: RowHolds): boolean =>
  holdsOnCopies(policy, request).length > 0;

/** SQL for the values under which a column may name an order, a person or a company; see `heldKeys`. */
const keysSql = (text: string, type: Field['type']): string[] => {
  if (type === 'long') return [`lpad(${text}, 11, '0')`, `left(lpad(${text}, 14, '0'), 8) || '/'`];
  if (type !== 'string') return [];

  const plain = `translate(${text}, ' ./-', '')`;
  return [text, plain, `CASE WHEN length(${plain}) = 14 THEN left(${plain}, 8) || '/' END`];
};

/** Like `holdAmongSql`, for the values of the SQL expression `list`. */
const holdInListSql = (list: string, held: readonly (readonly [string, string])[]): string[] => {
  if (held.length === 0) return [];

  const [keys, ids] = [held.map(([key]) => quoteText(key)), held.map(([, id]) => quoteText(id))];
  return [`[${ids}][list_position([${keys}], list_intersect(${list}, [${keys}])[1])]`];
};

/**
 * Returns SQL for the id of a legal hold that covers any of the SQL expressions `values`.
 * @param held pairs of a value under a legal hold and that hold's id
 */
const holdAmongSql = (values: readonly string[], held: readonly (readonly [string, string])[]): string[] =>
  values.length > 0 ? holdInListSql(`[${values}]`, held) : [];

/** Returns SQL for the id of a legal hold on anybody whom these columns (`subjects`) identify in a row, or null. */
export const subjectHoldSql = (
  subjects: readonly Subject[],
  fields: readonly TypedColumn[],
  { heldKeys = {}, heldCodes = [] }: RowHolds,
): string => {
  const holds = subjects.flatMap((subject) => {
    const value = subjectValueSql(subject, fields);
    if (!isLink(subject)) {
      const padded = `CASE WHEN length(${value}) BETWEEN 8 AND 10 THEN lpad(${value}, 11, '0') END`;
      const unpadded = `regexp_replace(${value}, '^000', '')`;
      const spellings = [...keysSql(value, subject.isNumeric ? 'long' : 'string'), padded, unpadded];
      return holdAmongSql(spellings, Object.entries(heldKeys));
    }

    const held = heldCodes.filter(({ target }) => target === subject.target);
    const isHeldCode = isAmongSql(
      value,
      held.map(({ code }) => code),
    );
    return holdAmongSql(
      [value],
      held.map(({ code, owner }) => [code, owner]),
    ).map((hold) => `CASE WHEN ${isHeldCode} THEN ${hold} END`);
  });
  return `coalesce(${['NULL::VARCHAR', ...holds]})`;
};

/** SQL for the id of a legal hold that keeps a row, or null. A row whose area is empty may be a held area's. */
export const rowHoldSql = (own: TablePolicy, fields: readonly TypedColumn[], request: RowHolds): string => {
  const policy = own.heldSource ?? own;
  const { heldAreas, heldKeys = {}, heldPseudonyms = {} } = request;
  const area = fields.find(({ name }) => name.toLowerCase() === policy.area?.toLowerCase());
  const whole =
    holdOnTable(policy, request) ?? (policy.area !== undefined && !area ? heldAreas[0] : undefined);
  if (whole !== undefined) return quoteText(whole);

  const candidates: string[] = [];
  if (area && heldAreas.length > 0) {
    const value = `coalesce(${quoteName(area.name)}::VARCHAR, ${quoteText(heldAreas[0] ?? '')})`;
    candidates.push(`CASE WHEN ${value} IN (${heldAreas.map(quoteText)}) THEN ${value} END`);
  }

  const values = fields.flatMap(({ name, type }) => keysSql(`${quoteName(name)}::VARCHAR`, type));
  const linksAndParties = declaredSubjects(own, { fields }).filter(needsExactCopy);
  candidates.push(
    ...holdAmongSql(values, Object.entries(heldKeys)),
    ...holdInListSql(pseudonymsSql(fields), Object.entries(heldPseudonyms)),
    subjectHoldSql(linksAndParties, fields, request),
  );
  return `coalesce(${candidates})`;
};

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
  /** SQL for the declared legal ground for retaining a row, or NULL if there is none. */
  readonly keptOn?: string;
  /** SQL for why the erasure cannot decide a row, or NULL. */
  readonly doubt?: string;
  /** The id of the hold that keeps a row. */
  readonly heldBy?: string;
  /** When a row's retention ends, as a date: `infinity` if the row has no date to count from. */
  readonly until: string;
};

/**
 * Returns the `SELECT * REPLACE` item that anonymises a column, or nothing if the column is unaffected
 * or cannot be emptied.
 * @param subjects the identifying columns of the people to anonymise, each with a SQL condition for their rows
 */
export const anonymisingSql = (
  { name, type, required }: TypedColumn & { readonly required?: boolean },
  subjects: readonly (Subject & { readonly condition: string })[],
): string[] => {
  const clearing = subjects.filter(({ own }) => own.includes(name.toLowerCase()));
  if (clearing.length === 0 || (required && type !== 'string')) return [];

  const isEmptied = anyOf(clearing.flatMap(({ parts, condition }) => (parts ? [] : [condition])));
  const removals = clearing.filter(({ parts }) => parts);
  const [column, empty] = [quoteName(name), required ? quoteText(anonymised) : 'NULL'];
  const rest = removals.length > 0 ? withoutPartiesSql(name, removals) : column;
  return [`CASE WHEN ${isEmptied} THEN ${empty} ELSE ${rest} END AS ${column}`];
};

/** Returns SQL for a period's last day if it covers the code that the SQL `code` reads, or else NULL. */
export const linkedEndSql = ({ codes, until }: LinkedPeriod, code: string): string =>
  `CASE WHEN ${isAmongSql(code, codes)} THEN DATE ${quoteText(until)} END`;

/**
 * Returns SQL for the last day of a row's retention period (`until`), and for whether the row is still retained at the
 * time `at` (`keeps`). A row without a date is retained unless the SQL condition `isReleased` is true.
 */
export const retentionSql = (
  { retain, linkedPeriods = [] }: Pick<Subject, 'retain' | 'linkedPeriods'>,
  fields: readonly TypedColumn[],
  at: Date,
  isReleased = 'false',
): { until: string; keeps: string } => {
  const from = findField(fields, retain?.from);
  const until = from ? `(TRY_CAST(${quoteName(from.name)} AS DATE) + ${retain?.days})` : 'NULL::DATE';
  const today = `DATE ${quoteText(at.toISOString().slice(0, 10))}`;
  const keeps = retain ? `coalesce(${until} >= ${today}, NOT ${isReleased})` : 'false';
  if (linkedPeriods.length === 0) return { until, keeps };

  const ownEnd = `CASE WHEN ${keeps} THEN coalesce(${until}, DATE 'infinity') END`;
  const linkedEnds = linkedPeriods.map((period) =>
    linkedEndSql(period, subjectValueSql(period.from, fields)),
  );
  const lastEnd = `greatest(${[ownEnd, ...linkedEnds]})`;
  return { until: lastEnd, keeps: `(${lastEnd} IS NOT NULL)` };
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
 * default, the column must hold their CPF or one of their codes.
 * @param isReleased a SQL condition for rows whose retention is known to have ended
 */
export const subjectRule = (
  subjects: readonly (Subject & { readonly matches?: string })[],
  policy: TablePolicy,
  { fields }: Schema,
  request: ErasureRequest,
  isReleased = 'false',
): RowRule => {
  const heldBy = rowHoldSql(policy, fields, request);
  const hold = `(${heldBy} IS NOT NULL)`;
  const parts = subjects.map((subject) => {
    const { until, keeps } = retentionSql(subject, fields, request.at, isReleased);
    const matches = subject.matches ?? isPersonSql(subject, fields, request);
    return { ...subject, until, matches, retained: `(${matches} AND ${keeps})` };
  });
  const retained = anyOf(parts.map((part) => part.retained));
  const grounds = parts.flatMap(({ matches, keptOn }) =>
    keptOn ? [`CASE WHEN ${matches} THEN ${quoteText(keptOn)} END`] : [],
  );
  const keptOn = `coalesce(${['NULL::VARCHAR', ...grounds]})`;
  const doubts = parts.flatMap(({ matches, doubts = [] }) =>
    doubts.map(
      ({ why, rowsSql }) => `CASE WHEN ${matches} AND ${rowsSql(fields)} THEN ${quoteText(why)} END`,
    ),
  );
  const doubt = `coalesce(${['NULL::VARCHAR', ...doubts]})`;

  const erasable = (chosen: typeof parts): string =>
    `(${anyOf(chosen.map(({ matches }) => matches))} AND NOT ${hold} AND NOT ${retained} AND ${keptOn} IS NULL AND ${doubt} IS NULL)`;
  const anonymising = parts
    .filter(({ erase }) => erase === 'anonymise')
    .map((part) => ({ ...part, condition: erasable([part]) }));

  return {
    erasable: erasable(parts.filter(({ erase }) => erase !== 'keep')),
    deleted: erasable(parts.filter(({ erase }) => erase === 'delete')),
    replacements: fields.flatMap((field) => anonymisingSql(field, anonymising)),
    keptOn,
    doubt,
    held: `(${anyOf(parts.map(({ matches }) => matches))} AND ${hold})`,
    heldBy,
    retained,
    until: `greatest(${parts.map((part) => `CASE WHEN ${part.retained} THEN coalesce(${part.until}, DATE 'infinity') END`).join(', ')})`,
  };
};
