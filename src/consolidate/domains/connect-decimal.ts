/**
 * Defines `connect_decimal(text, scale)` in a DuckDB session. Kafka Connect's JSON converter writes a decimal as Base64
 * of its unscaled value, in big-endian two's complement. The point is inserted as text, since DuckDB divides in
 * floating point.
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
  connect_scaled(connect_unscaled(hex(from_base64(encoded))), scale::UTINYINT)`;
