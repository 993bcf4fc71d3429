import type { Column, SqlValue } from '../result-rows.ts';

/**
 * Formats an RFC 4180 field, quoted if it has a quote, a comma, a line break, or leading or trailing
 * whitespace. Null is an empty field.
 */
const csvField = (value: SqlValue | undefined): string => {
  if (value === null || value === undefined) return '';
  const text = typeof value === 'object' ? JSON.stringify(value) : String(value);
  // An empty string is quoted to distinguish it from null.
  return text === '' || /[",\r\n]|^\s|\s$/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
};

export const csvHeader = (columns: readonly Column[]): string => csvRow(columns.map(({ name }) => name));

export const csvRow = (row: readonly (SqlValue | undefined)[]): string =>
  `${row.map(csvField).join(',')}\r\n`;
