import { isMissing, ruleReader } from '../../platform/columns/read.ts';
import { type ColumnRule, commonLeniencies } from '../../platform/columns/rule.ts';
import { quoted } from '../../platform/io/file-error.ts';
import { isShortenedNumber } from '../../shared/written/number.ts';
import type { Column } from './columns.ts';
import { withoutFootnote } from './profile.ts';
import type { Cell, RowProblem } from './rows.ts';

/**
 * The result of converting a cell to its column's type: text that SQL casts to that type without loss, null
 * for an empty cell, or the reason why it does not fit.
 */
export type Value = string | null | RowProblem;

/**
 * Builds the rule that converts a column's cells to its type. If the column has no decimal mark or date
 * order, they default to a point and day-month-year.
 */
export const ruleOf = ({
  type,
  decimal = '.',
  dateOrder = 'dmy',
  centuryStart,
  document,
  timeZone,
}: Column): ColumnRule => ({
  type,
  accept: commonLeniencies,
  decimal,
  dateOrder,
  centuryStart,
  document,
  zone: timeZone === 'UTC' ? undefined : timeZone,
});

/**
 * Converts the cells of one column. Nothing is rounded: a value with more digits than the type holds does not fit.
 * Timestamps are the exception: they are cut to microseconds, because SQL Server and .NET write seven decimals.
 */
export const valueReader = (column: Column): ((cell: Cell | undefined) => Value) => {
  const { title, type, decimal, dateOrder } = column;
  const convert = ruleReader(ruleOf(column));
  const problem = (message: string): RowProblem => ({
    code: 'value',
    message: `column ${quoted(title)}: ${message}`,
  });
  const convention = decimal
    ? ` with a decimal ${decimal === ',' ? 'comma' : 'point'}`
    : dateOrder
      ? ` (${dateOrder})`
      : '';
  return (cell) => {
    if (!cell) return null;
    const text = typeof cell === 'string' ? cell : cell.text;
    if (type !== 'string' && isMissing(text)) return null;
    if (typeof cell !== 'string' && cell.kind === 'error')
      return column.errorsAsNull
        ? null
        : problem(
            `the cell holds ${text}; ${text.startsWith('#') ? 'correct its formula' : 'recalculate and save the workbook'}, or pass --errors-as-null`,
          );
    if (typeof cell === 'string' && !column.scientific && isShortenedNumber(text))
      return problem(
        `a spreadsheet shortened the number to ${text}; format the column as text and export it again, or pass --scientific`,
      );
    const value = convert(
      column.hasFootnotes && type !== 'string' ? withoutFootnote(text) : text,
      typeof cell !== 'string' && cell.kind === 'number',
    );
    return value === undefined ? problem(`expected ${type}${convention}, found ${quoted(text)}`) : value;
  };
};
