// The fast path for large CSV files. One pattern recognises a plain line: a data row whose every cell is
// written in the usual way. Such lines go to DuckDB as they are. Any other record, such as a title, a total or a row
// with an odd value, is split and converted by itself, so both paths give the same rows, line numbers and rejections.

import type { Table } from '../reading/table.ts';
import type { Column } from '../tables/columns.ts';
import type { LinePattern } from '../tables/line-pattern.ts';
import type { Digits } from '../tables/profile.ts';
import { totalLineStart } from '../tables/totals.ts';
import { digitsOfType, plainMissing, plainValue } from './plain-cells.ts';

/**
 * A column, and the most digits that its numbers may have on the fast CSV path. `digits` can only narrow what
 * the column's type allows.
 */
export type PlainColumn = { readonly column: Column; readonly digits?: Digits };

/** The cells in each part of a line's pattern. That of a time of day has about 1 kB. */
const cellsPerPart = 16;

/** Characters that end a line, or that the reader changes or rejects: NUL, combining accents and surrogates. */
const notPlain = String.raw`"\r\n\0\u0300-\u036f\ud800-\udfff`;

const literal = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');

/** Whether a table's dialect and width allow the fast path. */
export const canScan = ({ scan, header }: Table): boolean =>
  scan !== undefined &&
  /^[,;|\t]$/.test(scan.dialect.separator) &&
  scan.dialect.quote !== "'" &&
  header.length > 1;

type Syntax = { readonly separator: string; readonly hasQuotes: boolean };

const textCell = ({ scientific, document }: Column, { separator, hasQuotes }: Syntax): string => {
  const odd = [
    !scientific && String.raw`\d(?:[.,]\d+)?E\+`,
    document && String.raw`\d{1,${document === 'cpf' ? 10 : 13}}["${separator}\r\n]`,
  ].filter(Boolean);
  const guard = odd.length > 0 ? `(?!"?(?:${odd.join('|')}))` : '';
  // Unquoted cells are trimmed.
  const bare = String.raw`(?!\s)[^${separator}${notPlain}]+(?<!\s)`;
  return `${guard}(?:${bare}|${hasQuotes ? `"[^${notPlain}]*(?:""[^${notPlain}]*)*"|` : ''})`;
};

const cellPattern = ({ column, digits }: PlainColumn, syntax: Syntax): string => {
  if (column.type === 'string' && !column.empty) return textCell(column, syntax);
  const missing = plainMissing(column);
  const room = digitsOfType(column);
  const value =
    column.type === 'string'
      ? undefined
      : plainValue(column, {
          whole: Math.min(room.whole, digits?.whole ?? Infinity),
          scale: Math.min(room.scale, digits?.scale ?? Infinity),
          minScale: digits?.minScale ?? 0,
        });
  const values = [value, missing && literal(missing), ''].filter((one) => one !== undefined);
  const plain = `(?:${values.join('|')})`;
  const bare = column.decimal === ',' && syntax.separator === ',' ? '' : plain;
  return syntax.hasQuotes ? `(?:${bare}|"${plain}")` : bare;
};

/** Builds the pattern of one plain line. The table must satisfy `canScan`. */
export const plainLine = ({ header, layout, scan }: Table, columns: readonly PlainColumn[]): LinePattern => {
  const { separator: character = '', quote, lineEnding = '\n' } = scan?.dialect ?? {};
  const separator = literal(character);
  const title = literal(layout?.titles[0] ?? '').replaceAll('"', '""');
  const notData = [
    ...(layout ? [totalLineStart(layout, separator)] : []),
    // Exclude empty rows and footers, which have nothing beyond their first cell.
    String.raw`(?:"[^"\r\n]*(?:""[^"\r\n]*)*"|[^${separator}\r\n]*)[${separator}"]*[\r\n]`,
    ...(layout?.headerLine === null ? [] : [`"?${title}"?${separator}`]),
  ];
  const cells = columns.map((column) => cellPattern(column, { separator, hasQuotes: quote !== 'none' }));
  const trailing = separator.repeat((layout?.rawWidth ?? 0) - header.length);

  return Array.from({ length: Math.ceil(cells.length / cellsPerPart) }, (_, part) => {
    const [from, to] = [part * cellsPerPart, (part + 1) * cellsPerPart];
    const start = part === 0 ? `(?!${notData.join('|')})` : '';
    const end = to < cells.length ? separator : trailing + lineEnding;
    return start + cells.slice(from, to).join(separator) + end;
  });
};
