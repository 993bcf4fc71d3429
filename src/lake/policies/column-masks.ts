/** The mask of a `masked` text column, for DuckDB and for Trino. */

import { maskRules } from '../../platform/duckdb/mask-sql.ts';
import type { TablePolicy } from './table-policy.ts';

/** A pattern, and the replacement that keeps its visible groups. */
export type MaskRule = readonly [pattern: string, stays: string];

/** How an engine tests and replaces a text with a regular expression. */
export type RegexDialect = {
  readonly matches: (value: string, pattern: string) => string;
  readonly replaced: (value: string, rule: MaskRule) => string;
};

const cnpjPatterns = [
  '((?:[1-9A-Z][0-9A-Z]{2}|0[1-9A-Z][0-9A-Z]|00[1-9A-Z])[0-9A-Z]{9}\\d{2})',
  '([0-9A-Z]{2}\\.[0-9A-Z]{3}\\.[0-9A-Z]{3}/[0-9A-Z]{4}-\\d{2})',
];

/** Matches the values that a `masked` text column shows unchanged. */
export const visibleCnpj = new RegExp(`^(?:${cnpjPatterns.join('|')})$`);

/** Makes a rule match only a whole value. It ends in `\z`, because Trino's `$` also matches before a final line break. */
const anchored = ([pattern, stays]: MaskRule): MaskRule => [`^(?:${pattern})\\z`, stays];

const bareCpf: MaskRule = ['(\\d{3})(\\d{3})(\\d{3})\\d{2}', '***.$2.$3-**'];

/** A CNPJ stays visible, because it identifies a company, unless it starts with 000 and so may be a zero-padded CPF. */
const commonRules = [bareCpf, ...cnpjPatterns.map((pattern) => [pattern, '$1'] as const), ...maskRules].map(
  anchored,
);

/** A phone number that is as long as a CPF or a CNPJ, with or without the codes of a carrier and a country. */
const barePhone = anchored(['\\d{7,10}(\\d{4})', '***$1']);

/** An area code, a 9 and eight more digits. */
const bareMobile = anchored(['[1-9]{2}9\\d{4}(\\d{4})', '***$1']);

export const documentName = /cpf|cnpj|documento/i;
const phoneName = /fone|phone|celular|mobile|whats|(^|[_. ])(tel|cel)([_. \d]|$)/i;

/** What a column holds, judging by its name and by the names of the columns that a SQL model copied it from. */
const contentOf = (column: string, { inheritedFrom }: Pick<TablePolicy, 'inheritedFrom'>) => {
  const origins = inheritedFrom?.get(column.toLowerCase()) ?? [];
  const names = [column, ...origins.map((origin) => origin.slice(origin.lastIndexOf('.') + 1))].join(' ');

  const isPhone = phoneName.test(names);
  if (isPhone === documentName.test(names)) {
    return 'unknown';
  }
  return isPhone ? 'phones' : 'documents';
};

/** SQL, valid in both engines, for whether eleven digits end in the check digits of a CPF. */
const hasCheckDigitsSql = (value: string): string => {
  const digit = (at: number): string => `strpos('123456789', substr(${value}, ${at}, 1))`;
  const checks = [10, 11].map((position) => {
    const terms = Array.from({ length: position - 1 }, (_, at) => `${digit(at + 1)} * ${position - at}`);
    return `(${terms.join(' + ')}) * 10 % 11 % 10 = ${digit(position)}`;
  });
  return checks.join(' AND ');
};

/**
 * Returns SQL that masks `value`, a text of `column`, and yields null unless one rule matches all of it.
 *
 * A mobile number without punctuation has eleven digits, like a CPF. It must not get the CPF's mask, whose six digits
 * and the last four of a phone's mask together give the number away. The column's name decides, or else the check digits.
 */
export const columnMaskSql = (
  { matches, replaced }: RegexDialect,
  policy: Pick<TablePolicy, 'inheritedFrom'>,
  column: string,
  value: string,
): string => {
  const when = (rule: MaskRule, condition = matches(value, rule[0])): string =>
    `WHEN ${condition} THEN ${replaced(value, rule)}`;

  const isMobile = `${matches(value, bareMobile[0])} AND NOT (${hasCheckDigitsSql(value)})`;
  // A column that is named like a phone may hold documents too.
  const cpf = anchored(bareCpf);
  const isCpf = `${matches(value, cpf[0])} AND NOT ${matches(value, bareMobile[0])} AND ${hasCheckDigitsSql(value)}`;
  const phoneCases = {
    phones: [when(cpf, isCpf), when(barePhone)],
    documents: [],
    unknown: [when(bareMobile, isMobile)],
  };
  const cases = [...phoneCases[contentOf(column, policy)], ...commonRules.map((rule) => when(rule))];
  return `CASE ${cases.join(' ')} END`;
};
