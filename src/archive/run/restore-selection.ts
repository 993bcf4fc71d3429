import type { Lake } from '../../lake/lake.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { type BatchTables, batchTables } from '../journal/batch-tables.ts';
import { deskSource } from '../journal/batches.ts';
import { rowAreaSql, rowMonthSql } from '../journal/moves.ts';
import { type ArchivedVersion, versionsOf } from '../journal/versions.ts';
import { currentVersions } from '../table/read-versions.ts';

export type RestoreSelection = {
  /** The DynamoDB table that is written to. */
  readonly table: string;
  /**
   * Restores only orders archived from this DynamoDB table. Default: `table` if orders were ever archived
   * from it, otherwise all tables.
   */
  readonly fromTable?: string;
  readonly orderIds?: readonly string[];
  readonly areaId?: string;
  /** Restores only orders created in this month. */
  readonly month?: Date;
};

type Selected = {
  readonly versions: ArchivedVersion[];
  readonly missing: string[];
  /**
   * For each order that was archived only from a DynamoDB table other than the requested one: that table's
   * name, by order id. Such orders are in `versions` only if they were selected by id.
   */
  readonly foreign: Map<string, string>;
};

/**
 * Selects the current archived version of each requested order, whatever its deletion outcome. The caller
 * checks whether it is in DynamoDB.
 */
export const selectVersions = async (
  { pool: db, lake }: { pool: Db; lake: Lake },
  selection: RestoreSelection,
): Promise<Selected> => {
  const { orderIds, fromTable, areaId, month } = selection;
  const tables = await batchTables(db);
  const source = sourceTable(tables, selection);
  const isOwn = (version: ArchivedVersion): boolean => {
    const { first, last } = tables.get(version.batchId) ?? {};
    return source === undefined || first === source || last === source;
  };
  const isRequested = (version: ArchivedVersion): boolean =>
    (areaId === undefined || version.areaId === areaId) &&
    (month === undefined || version.month.getTime() === month.getTime());
  const firstTable = (version: ArchivedVersion): string => tables.get(version.batchId)?.first ?? '';

  const selected: Omit<Selected, 'versions'> = { missing: [], foreign: new Map() };
  const orders: ArchivedVersion[][] = [];
  for (const id of orderIds ?? (await archivedIds(db, selection))) {
    // `tables` has the batches that were verified when this restore began. Versions in a batch verified since
    // are left to the next restore.
    const versions = (await versionsOf(db, id)).filter(({ batchId }) => tables.has(batchId));
    const requested = versions.filter(isRequested);
    const [newest] = requested;
    const own = requested.find(isOwn);
    if (own) {
      // `own` was archived from the requested DynamoDB table. If that table is a copy and the batch of `own`
      // first came from the original, later versions archived from the original are restored to the copy too.
      orders.push(versions.filter((each) => isOwn(each) || firstTable(each) === firstTable(own)));
    } else if (newest) {
      selected.foreign.set(id, firstTable(newest));
      if (orderIds && fromTable === undefined)
        orders.push(versions.filter((each) => firstTable(each) === firstTable(newest)));
    } else selected.missing.push(id);
  }
  return { ...selected, versions: await currentVersions(lake, orders) };
};

/**
 * Returns the DynamoDB table whose archived orders are restored. Undefined if the target table is new or
 * renamed, in which case orders from every table are restored.
 */
const sourceTable = (
  tables: ReadonlyMap<string, BatchTables>,
  { table, fromTable }: RestoreSelection,
): string | undefined => {
  const archived = new Set([...tables.values()].flatMap(({ first, last }) => [first, last]));
  if (fromTable === undefined) return archived.has(table) ? table : undefined;
  if (archived.has(fromTable)) return fromTable;
  const names = [...archived].sort().join(', ') || 'none yet';
  throw new ExpectedError(`--from-table: expected an archived table (${names}), found ${fromTable}`);
};

const archivedIds = async (db: Db, { areaId, month }: RestoreSelection): Promise<string[]> => {
  const { rows } = await db.query<{ id: string }>(
    `SELECT DISTINCT r.ordem_id AS id FROM archive_receipts r JOIN archive_batches b USING (batch_id)
     WHERE r.ordem_id IS NOT NULL AND b.source <> $3 AND ($1::text IS NULL OR ${rowAreaSql} = $1) AND ($2::date IS NULL OR ${rowMonthSql} = $2)
     ORDER BY 1`,
    [areaId ?? null, month?.toISOString().slice(0, 10) ?? null, deskSource],
  );
  return rows.map(({ id }) => id);
};
