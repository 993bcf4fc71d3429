/**
 * Tests whether an identifying column (a `Subject`) holds a given person's CPF or code, in SQL and in JavaScript. The
 * SQL conditions never evaluate to null.
 */

import { quoteText } from '../../../platform/duckdb/session.ts';
import type { PersonCode } from '../../../platform/privacy/person-codes.ts';
import { cpfPattern } from '../../../shared/cpf-mentions.ts';
import type { Field } from '../../iceberg/schema/schema.ts';
import { memberSql } from '../../layouts/json-member.ts';
import { anyOf, holderSql, textSql } from './mentions.ts';
import { anonymised, findField, isLink, isNumeric, type Subject, type TypedColumn } from './subjects.ts';

/**
 * The person to search for. Their `codes`, such as customer numbers, are ignored if they are shared with or reassigned
 * to somebody else.
 */
export type SoughtPerson = { readonly cpf: string; readonly codes?: readonly PersonCode[] | undefined };

export const codesIn = ({ codes = [] }: Pick<SoughtPerson, 'codes'>, target: string | undefined): string[] =>
  codes.filter((each) => each.target === target && each.ownership === 'own').map(({ code }) => code);

const paddedNumber = /^0*(\d+?)(?:\.0*)?$/;

/**
 * Normalises a code, such as a customer number, for comparison: trims it and, for a numeric column,
 * turns `007.0` into `7`.
 */
export const codeOf = (subject: Pick<Subject, 'isNumeric'>, text: string): string =>
  subject.isNumeric ? text.trim().replace(paddedNumber, '$1') : text.trim();

export const codeSql = (subject: Pick<Subject, 'isNumeric'>, text: string): string =>
  subject.isNumeric ? `regexp_replace(trim(${text}), '${paddedNumber.source}', '\\1')` : `trim(${text})`;

export const hasValueSql = (text: string): string => `coalesce(${text} NOT IN ('', '${anonymised}'), false)`;

export const isAmongSql = (text: string, codes: readonly string[]): string =>
  codes.length === 0 ? 'false' : `coalesce(${text} IN (${codes.map(quoteText)}), false)`;

/**
 * Returns SQL that reads the CPF or code from an identifying column, as text. The SQL is NULL if
 * `fields` lacks the column.
 */
export const subjectValueSql = (
  { column, member, parts }: Pick<Subject, 'column' | 'member' | 'parts'>,
  fields: readonly TypedColumn[],
): string => {
  const field = findField(fields, column);
  if (!field) return 'NULL::VARCHAR';

  const whole = textSql(field);
  if (field.type === 'int' || field.type === 'long') return whole;
  if (!member || field.type !== 'string') return codeSql({ isNumeric: isNumeric(field) }, whole);

  const inDocument = memberSql(field.name, member);
  return parts
    ? `trim(${inDocument})`
    : `trim(CASE WHEN regexp_matches(${whole}, '^\\s*[[{]') THEN ${inDocument} ELSE ${whole} END)`;
};

/** Returns a SQL condition that is true if the column `subject` holds the person's CPF or one of their codes. */
export const isPersonSql = (subject: Subject, fields: readonly Field[], person: SoughtPerson): string => {
  if (isLink(subject)) return isAmongSql(subjectValueSql(subject, fields), codesIn(person, subject.target));

  const field = findField(fields, subject.column);
  return field ? holderSql(field, subject.member, person.cpf) : 'false';
};

export const isAnyPersonSql = (
  subjects: readonly Subject[],
  fields: readonly Field[],
  person: SoughtPerson,
): string => anyOf(subjects.map((subject) => isPersonSql(subject, fields, person)));

/** Returns a SQL condition that is true if any of the columns `subjects` identifies somebody other than `person`. */
export const hasOtherPersonSql = (
  subjects: readonly Subject[],
  fields: readonly Field[],
  person: SoughtPerson,
): string =>
  anyOf(
    subjects.map(
      (subject) =>
        `(${hasValueSql(subjectValueSql(subject, fields))} AND NOT ${isPersonSql(subject, fields, person)})`,
    ),
  );

/** Like `isPersonSql`, for an unparsed source value, which the SQL expression `text` reads. */
export const isPersonTextSql = (subject: Subject, text: string, person: SoughtPerson): string =>
  isLink(subject)
    ? isAmongSql(codeSql(subject, text), codesIn(person, subject.target))
    : `coalesce(regexp_matches(${text}, ${quoteText(cpfPattern(person.cpf))}), false)`;

/** Returns the same test as `isPersonTextSql`, for JavaScript. */
export const personTest = ({
  cpf,
  codes = [],
}: SoughtPerson): ((subject: Subject, text: string | null | undefined) => boolean) => {
  const pattern = new RegExp(cpfPattern(cpf));
  const own = new Set(
    codes.filter(({ ownership }) => ownership === 'own').map(({ target, code }) => `${target} ${code}`),
  );

  return (subject, text) =>
    isLink(subject) ? own.has(`${subject.target} ${codeOf(subject, text ?? '')}`) : pattern.test(text ?? '');
};
