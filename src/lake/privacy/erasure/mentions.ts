import { quoteName, quoteText } from '../../../platform/duckdb/session.ts';
import { cpfCandidatesDuckDb, cpfFragments, cpfPattern, unknownCpf } from '../../../shared/cpf-mentions.ts';
import type { ScanPlan } from '../../iceberg/scan/scan.ts';
import type { Field } from '../../iceberg/schema/schema.ts';
import { memberSql } from '../../layouts/json-member.ts';

const isNumber = ({ type }: Field): boolean =>
  typeof type === 'string' && /^(int|long|double|decimal)/.test(type);

/**
 * Returns SQL for a column as text. In binary data each non-printable byte becomes a quote, so that its hex
 * escape cannot merge with adjacent digits.
 */
export const textSql = ({ name, type }: Pick<Field, 'name' | 'type'>): string =>
  type === 'binary'
    ? `regexp_replace(${quoteName(name)}::VARCHAR, '\\\\x[0-9A-F]{2}', '"', 'g')`
    : `${quoteName(name)}::VARCHAR`;

/** Returns a SQL condition, never null, that is true if the column contains the CPF. */
export const mentionSql = (field: Field, cpf: string): string => {
  if (cpf === unknownCpf) return 'false';

  const column = quoteName(field.name);
  if (isNumber(field)) return `coalesce(${column}::DOUBLE = ${Number(cpf)}, false)`;
  if (typeof field.type === 'string' && field.type !== 'string' && field.type !== 'binary') return 'false';
  const maybe = cpfFragments(cpf).map((fragment) => `contains(${column}::VARCHAR, '${fragment}')`);
  return `CASE WHEN ${maybe.join(' OR ')} THEN regexp_matches(${textSql(field)}, ${quoteText(cpfPattern(cpf))}) ELSE false END`;
};

/** Returns SQL that lists the numbers in these columns that may be CPFs. It misses none that `mentionSql` matches. */
export const candidatesSql = (fields: readonly Field[]): string => {
  const texts = fields.filter((field) => !isNumber(field)).map(textSql);
  const numbers = fields.filter(isNumber).map(({ name }) => `TRY_CAST(${quoteName(name)} AS BIGINT)`);
  return `list_concat([${numbers}]::BIGINT[], ${cpfCandidatesDuckDb(`concat_ws('|', ${["''", ...texts]})`)})`;
};

/** Matches a pseudonym of any area, or a person's opaque id. */
const anyPseudonym = '(?:[\\w.*?-]+-|pes_)[0-9a-f]{20}\\b';

/** Returns SQL that lists the pseudonyms and opaque ids in these columns, also inside texts, lists and documents. */
export const pseudonymsSql = (fields: readonly Pick<Field, 'name' | 'type'>[]): string => {
  const texts = fields.filter(
    ({ type }) => typeof type !== 'string' || type === 'string' || type === 'binary',
  );
  return `regexp_extract_all(concat_ws('|', ${["''", ...texts.map(textSql)]}), ${quoteText(anyPseudonym)})`;
};

/**
 * Returns a non-null SQL condition that is true if the column identifies the row as this person's. A JSON
 * document may mention anybody, so only the value at `member` is checked. Without `member`, a JSON document
 * never matches.
 */
export const holderSql = (field: Field, member: readonly string[] | undefined, cpf: string): string => {
  const mentions = mentionSql(field, cpf);
  if (field.type !== 'string') return mentions;
  const isHolder = member
    ? `coalesce(regexp_matches(${memberSql(field.name, member)}, ${quoteText(cpfPattern(cpf))}), false)`
    : 'false';
  return `CASE WHEN NOT ${mentions} THEN false WHEN regexp_matches(${quoteName(field.name)}, '^\\s*[[{]') THEN ${isHolder} ELSE true END`;
};

export const anyOf = (conditions: readonly string[]): string => `(${conditions.join(' OR ') || 'false'})`;

/** A SQL condition: any column of the row has the CPF. */
export const rowMentionSql = ({ schema }: Pick<ScanPlan, 'schema'>, cpf: string): string =>
  anyOf(schema.fields.map((field) => mentionSql(field, cpf)));

/**
 * Returns a subquery that lists `values`. DuckDB binds one comma-separated literal far faster than
 * thousands of literals.
 */
export const listSql = (values: Iterable<string | number>, type: string): string =>
  `(SELECT TRY_CAST(unnest(string_split(${quoteText([...values].join())}, ',')) AS ${type}))`;
