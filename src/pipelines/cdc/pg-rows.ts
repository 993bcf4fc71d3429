import type { Db } from '../../platform/postgres/pool.ts';
import type { ChangeRecord, MissingValue } from './change-record.ts';
import { keyColumns, pgName, pgTable, type SourceTable, type TableColumn, textColumns } from './pg-table.ts';
import { recordValue } from './pg-value.ts';

/** A row with each value as PostgreSQL's text. */
type TextRow = Record<string, string | null>;

const rowRecord = ({ columns }: SourceTable, row: TextRow): ChangeRecord =>
  Object.fromEntries(columns.map(({ name, typeOid }) => [name, recordValue(typeOid, row[name] ?? null)]));

const names = (columns: readonly TableColumn[]): string =>
  columns.map(({ name }) => `t.${pgName(name)}`).join(', ');

const parameters = (columns: readonly TableColumn[], first = 1): string =>
  columns.map(({ type }, n) => `$${first + n}::${type}`).join(', ');

const lookupsAtOnce = 500;

/**
 * Fills in the TOASTed values that updates did not send, by reading them from the source table's current
 * rows. If a row has since been changed or deleted, a later change record reflects that.
 */
export const lookUp = async (db: Db, table: SourceTable, missing: readonly MissingValue[]): Promise<void> => {
  const key = keyColumns(table);
  const keyOf = (row: ChangeRecord | TextRow): string => JSON.stringify(key.map(({ name }) => row[name]));
  const byKey = new Map<string, MissingValue[]>();
  for (const each of missing) {
    const id = keyOf(each.record);
    byKey.set(id, [...(byKey.get(id) ?? []), each]);
  }
  const ids = [...byKey.keys()];
  for (let at = 0; at < ids.length; at += lookupsAtOnce) {
    const asked = ids.slice(at, at + lookupsAtOnce);
    const tuples = asked.map((_, n) => `(${parameters(key, n * key.length + 1)})`).join(', ');
    const values = asked.flatMap((id) => JSON.parse(id) as unknown[]);
    const { rows } = await db.query<TextRow>(
      `SELECT ${textColumns(table.columns)} FROM ${pgTable(table)} AS t WHERE (${names(key)}) IN (${tuples})`,
      values,
    );
    const found = new Map(rows.map((row) => [keyOf(rowRecord(table, row)), row]));
    for (const id of asked) for (const each of byKey.get(id) ?? []) fill(table, each, found.get(id));
  }
};

const fill = (table: SourceTable, { record, column }: MissingValue, row: TextRow | undefined): void => {
  const note = row ? '_looked_up' : '_unavailable';
  const noted = record[note];
  record[note] = [...(Array.isArray(noted) ? noted : []), column];
  const typeOid = table.columns.find(({ name }) => name === column)?.typeOid ?? 0;
  record[column] = row ? recordValue(typeOid, row[column] ?? null) : null;
};
