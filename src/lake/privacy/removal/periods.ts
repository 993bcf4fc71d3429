import { quoteName } from '../../../platform/duckdb/session.ts';
import type { Db } from '../../../platform/postgres/pool.ts';
import { monthsText } from '../../../platform/privacy/retention.ts';
import { messageOf } from '../../../shared/errors.ts';
import { defineNotice, type Notice } from '../../../shared/notice.ts';
import { counted } from '../../../shared/wording/counted.ts';
import { formatTableName } from '../../iceberg/catalog.ts';
import { currentSchema } from '../../iceberg/metadata.ts';
import { planFiles } from '../../iceberg/scan/scan.ts';
import type { Table } from '../../iceberg/table.ts';
import { loadTable } from '../../iceberg/tables.ts';
import { countRows } from '../../maintenance/matching-files.ts';
import { policyOfTable } from '../../policies/decide.ts';
import type { LakeDeps } from '../erasure/contract.ts';
import { anyOf } from '../erasure/mentions.ts';
import { protectedRowsSql } from '../links/protected-rows.ts';

/** A table's rows are kept for `months` after the date in `column`. */
export type TablePeriod = { readonly table: string; readonly months: number; readonly column: string };

export const periodText = ({ months, column }: Omit<TablePeriod, 'table'>): string =>
  `${monthsText(months)} after ${column}`;

/**
 * Returns a table's retention period, with the date column's current name. Locks the setting until the
 * transaction ends.
 */
export const periodOf = async (db: Db, { name, metadata }: Table): Promise<TablePeriod | undefined> => {
  const { rows } = await db.query<{ months: number; id: number; name: string }>(
    `SELECT months, column_id AS id, column_name AS name FROM table_retention
     WHERE table_uuid = $1 AND months IS NOT NULL FOR SHARE`,
    [metadata['table-uuid']],
  );
  const [stored] = rows;
  if (!stored) return undefined;

  const column = currentSchema(metadata).fields.find(({ id }) => id === stored.id) ?? stored;
  return { table: formatTableName(name), months: stored.months, column: column.name };
};

/**
 * Returns the retention cut-off, `months` before `now`; earlier rows expire. One month before 31 March
 * is the last day of February.
 */
export const firstKeptDay = (now: Date, months: number): string => {
  const day = new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() - months + 1, 0));
  day.setUTCDate(Math.min(day.getUTCDate(), now.getUTCDate()));
  return day.toISOString().slice(0, 10);
};

/** Counts the rows that a snapshot wrote and that the table's period would delete today. */
const countExpired = async (deps: LakeDeps, period: TablePeriod, snapshotId: string): Promise<number> => {
  const { lake, policies } = deps;
  const table = await loadTable(lake, period.table);
  const whole = await planFiles(lake, table);
  const written = { ...whole, files: whole.files.filter(({ file }) => file.snapshotId === snapshotId) };

  const isOld = `${quoteName(period.column)} < DATE '${firstKeptDay(lake.clock(), period.months)}'`;
  const [old = 0] = await countRows(deps, written, [isOld]);
  if (old === 0) return 0;

  const governed = { name: period.table, table, policy: await policyOfTable(lake, policies, table, 'all') };
  const isProtected = anyOf(Object.values(await protectedRowsSql(deps, governed, lake.clock())));
  const [expired = 0] = await countRows(deps, written, [`${isOld} AND NOT ${isProtected}`]);
  return expired;
};

const expiredRowsStoredNotice = defineNotice({
  code: 'lake.expired_rows_stored',
  harmlessBecause: 'Workers delete the rows at their next nightly run.',
  message: ({ expired, period, table }: { expired: number; period: string; table: string }) =>
    `stored ${counted(expired, 'row')} past the table's period (${period}). Workers delete such rows each night; to do it now, run \`lastro retention ${table} --apply\``,
});

const periodUncheckedNotice = defineNotice({
  code: 'lake.period_unchecked',
  harmlessBecause: 'Workers apply the period each night, whatever this check finds.',
  message: ({ cause }: { cause: string }) =>
    `could not check the rows against the table's retention period: ${cause}`,
});

/** Returns a notice if a commit stored rows that are past the table's period. Never throws, since the commit stands. */
export const expiredRowNotices = async (
  deps: LakeDeps,
  table: Table,
  snapshotId: string,
): Promise<Notice[]> => {
  try {
    const period = await periodOf(deps.pool, table);
    const expired = period ? await countExpired(deps, period, snapshotId) : 0;
    if (!period || expired === 0) return [];

    return [expiredRowsStoredNotice({ expired, period: periodText(period), table: period.table })];
  } catch (error) {
    return [periodUncheckedNotice({ cause: messageOf(error) })];
  }
};
