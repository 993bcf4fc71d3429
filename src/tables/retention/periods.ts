import type { Pool } from 'pg';
import {
  type CommitDeps,
  currentSchema,
  type Field,
  findTable,
  formatTableName,
  openConfiguredLake,
  periodOf,
  type Table,
  type TablePeriod,
} from '../../lake/lake.ts';
import { withOpened } from '../../platform/cli/context.ts';
import type { Config } from '../../platform/config.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Tx } from '../../platform/postgres/pool.ts';

/** Returns the retention periods of all tables, or of the table `only`. */
export const readTablePeriods = async ({ lake, pool }: CommitDeps, only?: string): Promise<TablePeriod[]> => {
  const { rows } = await pool.query<{ name: string }>(
    'SELECT table_name AS name FROM table_retention WHERE table_name = coalesce($1, table_name) ORDER BY 1',
    [only],
  );

  const periods: TablePeriod[] = [];
  for (const { name } of rows) {
    const table = await findTable(lake, name);
    const period = table && (await periodOf(pool, table));
    if (period) periods.push(period);
  }
  return periods;
};

/** Like `readTablePeriods`, for a caller that has not opened the lake. */
export const configuredPeriods = (deps: { config: Config; pool: Pool }): Promise<TablePeriod[]> =>
  withOpened(openConfiguredLake(deps), ({ lake }) => readTablePeriods({ lake, pool: deps.pool }));

/** @throws ExpectedError unless the table has a column of this name with dates or timestamps */
export const dateColumn = (table: Table, column: string | undefined): Field => {
  const name = formatTableName(table.name);
  const { fields } = currentSchema(table.metadata);
  const dated = fields.filter(
    ({ type }) => type === 'date' || type === 'timestamp' || type === 'timestamptz',
  );
  const found = dated.find((field) => field.name.toLowerCase() === column?.toLowerCase());
  if (found) return found;

  const problem =
    column === undefined
      ? "a table's period needs the column that dates its rows"
      : `${name} has no date column "${column}"`;
  const advice =
    dated.length > 0
      ? `set the period with --column and one of: ${dated.map((field) => field.name).join(', ')}`
      : `first give a column that type: lastro table alter ${name} --type COLUMN=date`;
  throw new ExpectedError(`${problem}; ${advice}`);
};

export const savePeriod = async (tx: Tx, table: Table, { months, column }: TablePeriod): Promise<void> => {
  await tx.query(
    `INSERT INTO table_retention (table_name, table_uuid, months, column_id, column_name, changed_at)
     VALUES ($1, $2, $3, $4, $5, clock_timestamp())
     ON CONFLICT (table_name) DO UPDATE
       SET table_uuid = $2, months = $3, column_id = $4, column_name = $5, changed_at = clock_timestamp()`,
    [formatTableName(table.name), table.metadata['table-uuid'], months, dateColumn(table, column).id, column],
  );
};

/**
 * Removes a table's retention period. Sets `months` to NULL instead of deleting the row, so that the recovery journal
 * can reapply the removal after a restore from backup.
 */
export const endPeriod = async (tx: Tx, name: string): Promise<void> => {
  await tx.query(
    'UPDATE table_retention SET months = NULL, changed_at = clock_timestamp() WHERE table_name = $1',
    [name],
  );
};

/** Deletes a dropped table's period. A restore that brings the table back brings its period back too. */
export const forgetPeriod = async (tx: Tx, name: string): Promise<void> => {
  await tx.query('DELETE FROM table_retention WHERE table_name = $1', [name]);
};
