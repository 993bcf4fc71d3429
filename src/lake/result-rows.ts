/**
 * A column of a result set. `type` is in Trino's spelling, lower case: `bigint`, `decimal(12, 2)`,
 * `array(varchar)`.
 */
export type Column = { readonly name: string; readonly type: string };

/**
 * A value as every engine gives it, ready for JSON. Nothing loses digits:
 *
 * - integers are numbers up to 2^53 − 1 in magnitude, text beyond; decimals are text with their scale
 * - doubles are numbers; `NaN`, `Infinity` and `-Infinity` are text
 * - dates are `2026-01-31`; timestamps `2026-01-31T23:59:59.123456`, with `Z` (UTC) where the type has a time zone;
 *   the fraction has 0, 3 or 6 digits
 * - binary is base64; JSON columns are their text; intervals and the like are the engine's text
 * - lists are arrays; rows and maps are objects (a map's key that is not text is its JSON)
 */
export type SqlValue = null | boolean | number | string | SqlValue[] | { [key: string]: SqlValue };

export type Batch = {
  readonly columns: readonly Column[];
  /** The result rows, each with its values in column order. */
  readonly rows: readonly SqlValue[][];
  /** Rows were left out because of `maxRows`; only on the last batch. */
  readonly truncated: boolean;
};
