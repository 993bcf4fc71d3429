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

const [bareCnpj] = anchored(['\\d{14}', '']);

/** An area code, a 9 and eight more digits. */
const bareMobile = anchored(['[1-9]{2}9\\d{4}(\\d{4})', '***$1']);

export const documentName = /cpf|cnpj|documento/i;
const phoneName = /fone|phone|celular|mobile|whats|(^|[_. ])(tel|cel|fax)([_. \d]|$)/i;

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

/** The weights of the digits before a document's last check digit. The first check digit uses all but the first weight. */
const checkWeights = {
  cpf: [11, 10, 9, 8, 7, 6, 5, 4, 3, 2],
  cnpj: [6, 5, 4, 3, 2, 9, 8, 7, 6, 5, 4, 3, 2],
};

/** SQL, valid in both engines, for whether bare digits end in the check digits of a CPF or a CNPJ. */
const hasCheckDigitsSql = (value: string, kind: keyof typeof checkWeights): string => {
  const digit = (at: number): string => `strpos('123456789', substr(${value}, ${at}, 1))`;
  const checks = [checkWeights[kind].slice(1), checkWeights[kind]].map((weights) => {
    const terms = weights.map((weight, at) => `${digit(at + 1)} * ${weight}`);
    return `(${terms.join(' + ')}) * 10 % 11 % 10 = ${digit(weights.length + 1)}`;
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

  const isMobile = `${matches(value, bareMobile[0])} AND NOT (${hasCheckDigitsSql(value, 'cpf')})`;
  // A column that is named like a phone may hold documents too.
  const cpf = anchored(bareCpf);
  const isCpf = `${matches(value, cpf[0])} AND NOT ${matches(value, bareMobile[0])} AND ${hasCheckDigitsSql(value, 'cpf')}`;
  const isCnpj = `${matches(value, bareCnpj)} AND ${hasCheckDigitsSql(value, 'cnpj')}`;
  const isPhone = `${matches(value, barePhone[0])} AND NOT (${isCnpj})`;
  const phoneCases = {
    phones: [when(cpf, isCpf), when(barePhone, isPhone)],
    documents: [],
    unknown: [when(bareMobile, isMobile)],
  };
  const cases = [...phoneCases[contentOf(column, policy)], ...commonRules.map((rule) => when(rule))];
  return `CASE ${cases.join(' ')} END`;
};
