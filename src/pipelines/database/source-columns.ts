/** The silver types of a source table's columns, and how those columns have changed. */

import { fittingDecimal } from '../../platform/columns/database-type.ts';
import type { SourceColumn } from '../../platform/databases/relation.ts';
import { defineNotice, type Notice } from '../../shared/notice.ts';
import type { SilverColumn, SourcePage } from '../definition/declaration.ts';
import type { SourceRecord, SourceTable } from './source-table.ts';

/** PostgreSQL gives a quotient of at least 0.0001 at most this many decimals, unless an operand has more. */
const quotientScale = 20;

/** The type that `lastro load` gives, but with room for the later values of a `numeric` without a scale. */
export const silverType = (
  { name, type, sourceType }: Pick<SourceColumn, 'name' | 'type' | 'sourceType'>,
  sample: readonly SourceRecord[],
): SilverColumn['type'] => {
  if (type !== 'numeric') return type;

  const digits = sample.map((record) =>
    String(record[name] ?? '')
      .replace('-', '')
      .split('.'),
  );
  const whole = digits.reduce((max, [before = '']) => Math.max(max, before.length), 0);
  const scale = digits.reduce((max, [, after = '']) => Math.max(max, after.replace(/0+$/, '').length), 0);

  const mayGrow = !sourceType.includes('(') && whole + quotientScale <= 38;
  return fittingDecimal(whole, mayGrow ? Math.max(scale, quotientScale) : scale);
};

const allRowsReadNotice = defineNotice({
  code: 'pipelines.all_rows_read',
  harmlessBecause: 'Reading every row gives the new columns their values, and only takes longer.',
  message: ({
    name,
    changed,
    areNewColumnsText,
  }: {
    name: string;
    changed: readonly string[];
    areNewColumnsText: boolean;
  }) =>
    `all rows were read again, because ${name} has new or changed columns: ${changed.join(', ')}${areNewColumnsText ? '; a new one is text until silver.columns declares its type' : ''}`,
});

/**
 * Compares the table's columns with those of the previous read. A new or retyped column changes rows without any sign
 * in a cursor or a log, so all rows must be read again.
 */
export const columnChanges = (
  table: SourceTable,
  known: readonly string[] | undefined,
  areNewColumnsText = false,
): { columns: string[]; readsAll: boolean; notice: Notice | undefined } => {
  const columns = table.columns.map(({ name, sourceType }) => `${name} ${sourceType}`);
  const changed = known ? columns.filter((column) => !known.includes(column)) : [];
  const notice =
    known?.length && changed.length > 0
      ? allRowsReadNotice({ name: table.name, changed, areNewColumnsText })
      : undefined;
  return { columns, readsAll: changed.length > 0, notice };
};

export const tableLayout = ({
  withheld,
  renamed,
  columns,
}: SourceTable): NonNullable<SourcePage['layout']> => ({
  withheld,
  ...(renamed.length > 0 && { renamed }),
  columns: columns.map(({ name, identity, type }) => ({ name, identity, type })),
});
