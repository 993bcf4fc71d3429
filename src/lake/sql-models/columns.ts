import { quoteName } from '../../platform/duckdb/session.ts';
import type { Notice } from '../../shared/notice.ts';
import { currentSchema } from '../iceberg/metadata.ts';
import type { SchemaChange } from '../iceberg/schema/evolution.ts';
import { isPartitionSource, isSameType } from '../iceberg/schema/replace-columns.ts';
import type { Column, Field } from '../iceberg/schema/schema.ts';
import type { Table } from '../iceberg/table.ts';
import type { SqlModel } from '../model-registry/model.ts';
import { inexactColumnsNotice } from './notices.ts';
import type { ModelColumn, ModelResult } from './result.ts';

/**
 * Returns the schema change that gives a derived table exactly these columns, or none if it already has them.
 * The change must be committed with a rewrite of all rows.
 */
export const changedColumns = (columns: readonly Column[], table: Table): SchemaChange[] => {
  const { fields } = currentSchema(table.metadata);
  const isKept = (column: Column, at: number): boolean => {
    const field = fields[at];
    return (
      field?.name === column.name &&
      isSameType(field.type, column.type) &&
      (!('doc' in column) || field.doc === column.doc)
    );
  };
  return fields.length === columns.length && columns.every(isKept) ? [] : [{ columns }];
};

/**
 * Returns the columns for a model whose definition is unchanged. They are the query's. Releases up to 0.3 stored a sum
 * of integers as a double; that type is kept while a double represents every value exactly.
 */
export const keptColumns = async (result: ModelResult, table: Table): Promise<ModelColumn[]> => {
  const { fields } = currentSchema(table.metadata);
  const columns = await Array.fromAsync(result.columns, async (column): Promise<ModelColumn> => {
    const { name, type } = column;
    const wasSum =
      fields.some((old) => old.name === name && old.type === 'double') && isSameType(type, 'decimal(38,0)');
    return wasSum && (await fitsDouble(result, name)) ? { name, type: 'double' } : column;
  });

  // Iceberg cannot remove a column by which the table was once partitioned, so that one stays, with nulls.
  const lost = fields.filter(
    (field) => !columns.some(({ name }) => name === field.name) && isPartitionSource(table.metadata, field),
  );
  return [
    ...columns,
    ...lost.flatMap(({ name, type }) => (typeof type === 'string' ? [{ name, type }] : [])),
  ];
};

const fitsDouble = async ({ rows, relation }: ModelResult, column: string): Promise<boolean> =>
  (await rows(`SELECT 1 AS hit FROM ${relation} WHERE abs(${quoteName(column)}) > ${2 ** 53} LIMIT 1`))
    .length === 0;

/** Matches a division by a power of ten, as from cents. For averages and ratios, floating point is what authors expect. */
const division = /\/\s*10+(\.0*)?(?![\w.])/;

/** Names the floating-point columns that a table gains, if its SQL rescales: on DuckDB, even decimals then give a double. */
export const floatingPointNotice = (
  { label, sql }: Pick<SqlModel, 'label' | 'sql'>,
  columns: readonly Column[],
  table: Table | null,
): Notice | undefined => {
  const doublesIn = (all: readonly (Column | Field)[]): string[] =>
    all.filter(({ type }) => type === 'double').map(({ name }) => name);
  const before = table ? doublesIn(currentSchema(table.metadata).fields) : [];
  const gained = doublesIn(columns).filter((name) => !before.includes(name));

  if (gained.length === 0 || !division.test(sql)) return undefined;
  return inexactColumnsNotice({ label, gained });
};
