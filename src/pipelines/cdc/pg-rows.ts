import { listSql } from '../../platform/databases/relation.ts';
import { readRows, type SourceTable } from '../database/source-table.ts';
import type { ChangeRecord, MissingValue } from './change-record.ts';

const lookupsAtOnce = 500;

const fill = ({ record, column }: MissingValue, row: ChangeRecord | undefined): void => {
  const note = row ? '_looked_up' : '_unavailable';
  const noted = record[note];
  record[note] = [...(Array.isArray(noted) ? noted : []), column];
  record[column] = row?.[column] ?? null;
};

/**
 * Fills in the TOASTed values that updates did not send, by reading them from the source table's current
 * rows. If a row has since been changed or deleted, a later change record reflects that.
 */
export const lookUp = async (table: SourceTable, missing: readonly MissingValue[]): Promise<void> => {
  const keySql = (row: ChangeRecord): string =>
    `(${table.key.map(({ name, literal }) => (row[name] == null ? 'NULL' : literal(String(row[name])))).join(', ')})`;

  for (let at = 0; at < missing.length; at += lookupsAtOnce) {
    const batch = missing.slice(at, at + lookupsAtOnce);
    const where = `(${listSql(table.key, 'orderSql')}) IN (${batch.map(({ record }) => keySql(record)).join(', ')})`;
    const { records } = await readRows(table, { after: null, limit: lookupsAtOnce, where });

    const found = new Map(records.map((row) => [keySql(row), row]));
    for (const value of batch) fill(value, found.get(keySql(value.record)));
  }
};
