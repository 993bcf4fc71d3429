import type { DuckDBConnection } from '@duckdb/node-api';
import { digitRules, maskText } from '../../shared/mask.ts';
import { quoteText } from './session.ts';
import { registerTextFunction } from './text-function.ts';

/**
 * Applies one masking rule in DuckDB SQL. This file mirrors `maskText` of src/shared/mask.ts, so that large
 * files are masked while they are copied. The digit rules are shared, and the e-mail rule is rewritten for
 * RE2. A property test checks that both agree.
 */
export const replacedSql = (value: string, [pattern, stays]: readonly [string, string]): string =>
  `regexp_replace(${value}, ${quoteText(pattern)}, '${stays.replaceAll('$', '\\')}', 'g')`;

/** Masking rules as [pattern, replacement], in syntax that RE2 and Java's regex engines interpret alike. */
export const maskRules = [
  ['([\\w.+-])[\\w.+-]*(@[\\w-]+(?:\\.[\\w-]+)+)', '$1***$2'] as const,
  ...digitRules,
];

/**
 * Matches every text that a masking rule would change, in one pass: it is the union of the rules' patterns. A
 * looser test, such as eight digits in a row, would send every contract number and CNPJ through all the
 * replacements, making an export four times as costly.
 */
const suspicion = quoteText(['@', ...digitRules.map(([pattern]) => pattern)].join('|'));

/**
 * Returns SQL that masks the text expression `value`. A bare CPF, such as a client id, is masked by slicing,
 * which is ten times faster than the regexes.
 */
export const maskSql = (value: string): string => {
  const masked = maskRules.reduce(replacedSql, value);
  return `CASE WHEN strlen(${value}) = 11 AND regexp_full_match(${value}, '\\d{11}') THEN concat('***.', ${value}[4:6], '.', ${value}[7:9], '-**') WHEN regexp_matches(${value}, ${suspicion}) THEN ${masked} ELSE ${value} END`;
};

/** Up to this many rows, calling JavaScript costs less than planning the long SQL of `maskSql`. */
const maxRowsInJavaScript = 20_000;

/** Returns the quicker way to mask a text expression in a statement of about `rows` rows on this connection. */
export const openMasking = (connection: DuckDBConnection, rows: number): ((value: string) => string) => {
  if (rows > maxRowsInJavaScript) return maskSql;

  registerTextFunction(connection, 'lastro_mask', maskText);
  return (value) => `lastro_mask(${value})`;
};

/**
 * Returns a SQL condition for whether any of these text and list expressions may need masking. It runs one
 * match on their concatenation, which is four times faster than matching each.
 */
export const suspectSql = ({
  texts,
  lists,
}: {
  texts: readonly string[];
  lists: readonly string[];
}): string => {
  const all = [...texts, ...lists.map((list) => `array_to_string(${list}, ' ')`)];
  return all.length === 0 ? 'false' : `regexp_matches(concat(${all.join(", ' ', ")}), ${suspicion})`;
};
