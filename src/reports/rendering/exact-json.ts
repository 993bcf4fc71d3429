import type { DuckDBConnection } from '@duckdb/node-api';
import { maskSql, replacedSql } from '../../platform/duckdb/mask-sql.ts';
import { registerTextFunction } from '../../platform/duckdb/text-function.ts';
import { maskPhoneFields, maskText, phoneField } from '../../shared/mask.ts';

export type ExactJson = {
  readonly masked: boolean;
  /**
   * Prefix for the digits of a number that was turned into a string. It is random, so that no document
   * contains it.
   */
  readonly marker: string;
};

const tokens = /"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/gs;

/**
 * Rewrites JSON text so that each number that a double would alter becomes a string: `marker` followed by the
 * number's digits. Masks personal data if requested, also in member names, since a map may be keyed by CPF.
 */
export const exactJson = (json: string, { masked, marker }: ExactJson): string =>
  (masked ? maskPhoneFields(json) : json).replace(tokens, (token) => {
    if (token.startsWith('"')) return masked ? maskedString(token) : token;
    if (masked && /^\d{11,13}$/.test(token) && maskText(token) !== token) return `"${maskText(token)}"`;
    return token.length > 15 || /[eE]/.test(token) || String(Number(token)) !== token
      ? `"${marker}${token}"`
      : token;
  });

const maskedString = (token: string): string => {
  const text: unknown = JSON.parse(token);
  const masked = maskText(String(text));
  return masked === text ? token : JSON.stringify(masked);
};

const exactJsonFunction = 'lastro_exact_json';

/**
 * Registers the DuckDB function `lastro_exact_json(text)`, which rewrites JSON so that its numbers keep all
 * their digits, and masks it if requested.
 */
export const registerExactJson = (connection: DuckDBConnection, how: ExactJson): void => {
  registerTextFunction(connection, exactJsonFunction, (text) => exactJson(text, how));
};

/** Returns SQL that turns the strings that start with `marker` in JSON text back into numbers. */
export const unmarkedJson = (json: string, marker: string): string =>
  `CASE WHEN contains(${json}, '${marker}') THEN regexp_replace(${json}, '"${marker}([0-9.eE+-]+)"', '\\1', 'g') ELSE ${json} END`;

/**
 * Returns SQL that removes the `marker` prefixes, which tag numbers protected as strings, from a JSON member
 * extracted as text: a string, a number, or a list that may contain numbers.
 */
export const unmarkedText = (text: string, marker: string): string =>
  `CASE WHEN starts_with(${text}, '${marker}') THEN substr(${text}, ${marker.length + 1}) ELSE ${unmarkedJson(text, marker)} END`;

/**
 * Matches JSON that cannot be masked as plain text: an escape sequence may hide a word boundary, and masking
 * digits that are part of a JSON number would make the JSON invalid. Such digits are a run that is not a
 * whole quoted string, or a decimal that looks like a phone number with its country code (5511.98765432).
 */
const riskyToMask =
  '\\\\|(?:^|[^"\\w])\\d{11,13}(?:\\W|$)|(?:^|\\W)\\d{11,13}(?:[^"\\w]|$)|\\b55\\d*\\.\\d{4}';

/** Matches number tokens that DuckDB's JSON functions may alter by converting them to doubles. */
const riskyNumber =
  '(?:^|[:\\[,\\s])(?:-?(?:[0-9.]{15}|[0-9]+\\.[0-9]*0(?:[,\\]}\\s]|$)|[0-9.]+[eE]|0\\.000000)|-0(?:[,\\]}\\s]|$))';

/** For so few rows, JavaScript reads every document in less time than DuckDB takes to plan the check. */
const maxUncheckedRows = 100;

/**
 * Returns SQL that prepares a JSON column for extracting its members. Personal data is masked if requested,
 * and numbers that DuckDB would alter become strings with a prefix that marks them as numbers. The JavaScript
 * function is called only for documents that SQL alone cannot handle.
 */
export const preparedJson = (column: string, masked: boolean, rows = Infinity): string => {
  if (rows <= maxUncheckedRows) return `${exactJsonFunction}(${column})`;

  const risk = masked ? `${riskyToMask}|${riskyNumber}` : riskyNumber;
  return `CASE WHEN regexp_matches(${column}, '${risk}') THEN ${exactJsonFunction}(${column}) ELSE ${masked ? maskSql(replacedSql(column, phoneField)) : column} END`;
};
