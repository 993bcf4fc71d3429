import { findTable, type Lake } from '../../lake/lake.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { itemOf } from '../items/row-codec.ts';
import { type Batch, windowsOf } from '../journal/batches.ts';
import { knownVersions } from '../journal/receipts.ts';
import { currentFirst } from '../table/current-version.ts';
import { liveRowsOfFile } from '../table/deleted-rows.ts';
import type { ArchivedRow } from '../table/parquet-reader.ts';
import { scanWindow } from '../table/reader.ts';
import { archivedOrdersTable } from '../table/schema.ts';

/** Why an order that is in the archive has no receipt, and cannot be restored. */
export const changedText = 'an erasure anonymised a person in it and emptied its receipt';

/**
 * Finds the newest row of an order that an erasure changed. No receipt names such a row, so it is searched for in the
 * areas and months that have an emptied receipt.
 */
export const findChangedOrder = async (
  { db, lake }: { readonly db: Db; readonly lake: Lake },
  orderId: string,
): Promise<ArchivedRow | undefined> => {
  const { rows: batches } = await db.query<Pick<Batch, 'areaId' | 'month' | 'movedTo'>>(
    `SELECT area_id AS "areaId", month::timestamp AT TIME ZONE 'UTC' AS month, moved_to AS "movedTo" FROM archive_batches
     WHERE batch_id IN (SELECT batch_id FROM archive_receipts WHERE outcome = 'erased')`,
  );
  const windows = windowsOf(batches);
  const table = windows.length > 0 && (await findTable(lake, archivedOrdersTable));
  if (!table) return undefined;

  const found: ArchivedRow[] = [];
  for (const window of windows)
    for (const file of await scanWindow(lake, table, window, [
      { column: 'ordem_id', op: '=', value: orderId },
    ]))
      for await (const rows of liveRowsOfFile(lake.store, table, file))
        found.push(...rows.filter((row) => row.ordem_id === orderId));

  const receipts = (await knownVersions(db, [orderId])).versions.get(orderId) ?? [];
  return found
    .filter((row) => !receipts.some(({ hash }) => hash === row.hash_versao))
    .map((row) => ({ row, item: itemOf(row), archivedAt: row.arquivado_em }))
    .sort(currentFirst)[0]?.row;
};
