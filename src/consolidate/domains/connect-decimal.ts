/** Matches everything up to a JSON text's next number, and that number. Digits inside strings are passed over. */
const nextNumber = String.raw`((?:"(?:[^"\\]|\\.)*"|[^"\d-])*)(-?\d[\d.eE+-]*)`;

/**
 * Defines two DuckDB macros that read decimals without floating-point rounding.
 *
 * `connect_decimal(text, scale)` decodes Kafka Connect's format: Base64 of the unscaled value, in big-endian two's
 * complement. It inserts the decimal point as text, because DuckDB divides in floating point.
 *
 * `json_decimal(document, path[, scale])` reads a number, Base64 or Debezium's `{ scale, value }`. DuckDB extracts JSON
 * numbers as doubles, so the macro first quotes every number in the document: `1.10` becomes `"1.10"`. It wraps the
 * document as `[document,0]`, because `nextNumber` can skip a string only if a number follows it.
 */
export const connectDecimalMacro = `
CREATE OR REPLACE TEMP MACRO connect_unscaled(digits) AS CASE
  WHEN length(digits) NOT BETWEEN 2 AND 32 THEN error('connect_decimal: expected 1 to 16 bytes in Base64')
  ELSE unhex(lpad(digits, 32, CASE WHEN digits >= '8' THEN 'F' ELSE '0' END))::BIT::HUGEINT END;

CREATE OR REPLACE TEMP MACRO connect_scaled(unscaled, scale) AS CAST(
  CASE WHEN unscaled < 0 THEN '-' ELSE '' END
    || left(lpad(abs(unscaled)::VARCHAR, 80, '0'), 80 - scale) || '.' || right(lpad(abs(unscaled)::VARCHAR, 80, '0'), scale)
  AS DECIMAL(38, 18));

CREATE OR REPLACE TEMP MACRO connect_decimal(encoded, scale) AS
  connect_scaled(connect_unscaled(hex(from_base64(encoded))), scale::UTINYINT);

CREATE OR REPLACE TEMP MACRO connect_digits(document, path) AS
  json_extract_string(json_extract(regexp_replace('[' || document || ',0]', '${nextNumber}', '\\1"\\2"', 'g'), '$[0]'), path);

CREATE OR REPLACE TEMP MACRO connect_any(document, path, scale) AS CASE
  WHEN json_type(document, path) = 'OBJECT' THEN connect_decimal(
    json_extract_string(json_extract(document, path), '$.value'),
    coalesce(json_extract_string(json_extract(document, path), '$.scale'), 'an object without a scale'))
  WHEN json_type(document, path) = 'VARCHAR' AND scale IS NOT NULL THEN connect_decimal(json_extract_string(document, path), scale)
  ELSE CAST(connect_digits(document, path) AS DECIMAL(38, 18)) END;

CREATE OR REPLACE TEMP MACRO json_decimal
  (document, path) AS connect_any(document, path, NULL),
  (document, path, scale) AS connect_any(document, path, scale)`;
