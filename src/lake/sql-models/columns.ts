import { quoteName } from '../../platform/duckdb/session.ts';
import { currentSchema } from '../iceberg/metadata.ts';
import type { SchemaChange } from '../iceberg/schema/evolution.ts';
import { isSameType } from '../iceberg/schema/replace-columns.ts';
import type { Column } from '../iceberg/schema/schema.ts';
import type { Table } from '../iceberg/table.ts';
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
 * Returns the columns for a model whose definition is unchanged. Readers rely on the table, so existing
 * columns keep their order, and only new columns and types come from the inputs. Releases up to 0.3 stored a
 * sum of integers as a double; that type is kept while a double represents every value exactly.
 */
export const keptColumns = async (result: ModelResult, table: Table): Promise<ModelColumn[]> => {
  const stored = currentSchema(table.metadata).fields.flatMap(({ name, type }) =>
    typeof type === 'string' ? [{ name, type }] : [],
  );
  const columns: ModelColumn[] = [];
  for (const old of stored) {
    const column = result.columns.find(({ name }) => name === old.name) ?? old;
    const wasSum = old.type === 'double' && isSameType(column.type, 'decimal(38,0)');
    columns.push(wasSum && (await fitsDouble(result, old.name)) ? old : column);
  }
  return [...columns, ...result.columns.filter(({ name }) => !stored.some((old) => old.name === name))];
};

const fitsDouble = async ({ rows, relation }: ModelResult, column: string): Promise<boolean> =>
  (await rows(`SELECT 1 AS hit FROM ${relation} WHERE abs(${quoteName(column)}) > ${2 ** 53} LIMIT 1`))
    .length === 0;
