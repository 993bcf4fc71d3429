import { hash } from 'node:crypto';
import { commit, type DataFile, type LiveFile, loadTable, type Table } from '../../lake/lake.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { newId } from '../../shared/ids.ts';
import { finalStatuses, monthOf, monthText } from '../eligibility.ts';
import { canonicalItem, mark, storedItem } from '../items/item.ts';
import { InvalidItemError, itemOf, type OrderRow, rowOrError } from '../items/row-codec.ts';
import { sourceOf } from '../journal/runs.ts';
import { asOrder } from '../mapping/as-order.ts';
import type { TableMapping } from '../mapping/mapping.ts';
import type { ArchivedRow } from '../table/parquet-reader.ts';
import { rowsOfFile, scanWindow } from '../table/reader.ts';
import { archivedOrdersTable } from '../table/schema.ts';
import { requireSameOrders } from '../writing/compact.ts';
import { writeStage } from '../writing/parquet.ts';
import { openStage, removeStage, stagedOrder } from '../writing/staging.ts';
import type { RunContext } from './batch.ts';

type Window = { readonly areaId: string; readonly month: Date };

/** Raise this when `asOrder` reads an item differently, so that the next run computes archived rows again. */
const readingVersion = 3;

const fingerprintOf = (mapping: TableMapping | undefined): string => {
  // The index only finds orders, and changes no row.
  const reading = mapping ? { ...mapping, index: undefined } : null;
  return hash('sha256', canonicalJson([readingVersion, JSON.parse(JSON.stringify(reading))]), 'hex');
};

/**
 * Returns the row that the mapping gives for an archived order, `same` if that is the stored one, or `unreadable`.
 * The order keeps its area and month, because its batch's signed statement names them.
 */
export const remappedRow = (
  row: ArchivedRow,
  mapping: TableMapping | undefined,
): { readonly row: OrderRow | 'same' | 'unreadable'; readonly isPinned: boolean } => {
  const before = itemOf(row);
  // Running without the mapping, perhaps by mistake, must not undo it.
  if (!mapping && before[mark] !== undefined) return { row: 'same', isPinned: false };

  const read = (how: TableMapping | undefined): OrderRow | 'same' | 'unreadable' => {
    const order = asOrder(storedItem(before), how);
    if (order === null) return 'unreadable';
    if (order === before || canonicalItem(order) === canonicalItem(before)) return 'same';

    const next = rowOrError(order);
    if (next instanceof InvalidItemError) return 'unreadable';
    return next.ordem_id === row.ordem_id && finalStatuses.has(next.status_ordem) ? next : 'unreadable';
  };

  const next = read(mapping);
  if (typeof next === 'string' || !mapping) return { row: next, isPinned: false };
  const pins = {
    ...(next.area_id !== row.area_id && { area_id: `=${row.area_id}` }),
    ...(monthText(next.data_criacao) !== monthText(row.data_criacao) && {
      data_criacao: `=${row.data_criacao.toISOString()}`,
    }),
  };
  if (Object.keys(pins).length === 0) return { row: next, isPinned: false };
  return { row: read({ ...mapping, attributes: { ...mapping.attributes, ...pins } }), isPinned: true };
};

type Tally = { remapped: number; unreadable: number; pinned: number };

/** Writes a data file again with the mapping's rows. Returns null if none of them differs. */
const rewriteFile = async (
  { deps, session }: RunContext,
  { table, window, file }: { table: Table; window: Window; file: DataFile },
  isOwn: (row: ArchivedRow) => boolean,
  tally: Tally,
): Promise<DataFile | null> => {
  const opened = await session();
  const stager = openStage(opened.folder, window.areaId, monthOf(window.month).from);
  const before = tally.remapped;
  for await (const rows of rowsOfFile(deps.lake.store, file)) {
    for (const row of rows) {
      const next = isOwn(row) ? remappedRow(row, deps.mapping) : undefined;
      const changed = typeof next?.row === 'object' ? next.row : undefined;
      if (changed) tally.remapped++;
      if (next?.row === 'unreadable') tally.unreadable++;
      if (next?.isPinned) tally.pinned++;
      stager.add(stagedOrder(changed ?? row, row.hash_versao, row.arquivado_em));
    }
  }

  const stage = stager.close();
  try {
    if (tally.remapped === before) return null;
    return await writeStage({ lake: deps.lake, session: opened }, table, stage, new Date(0));
  } finally {
    await removeStage(stage);
  }
};

/** Corrects one area and month in one commit. Returns false if it has to wait for a later run. */
const remapWindow = async (context: RunContext, window: Window, tally: Tally): Promise<boolean> => {
  const { deps, run, rebuilder } = context;
  const { lake, pool } = deps;
  const inWindow = `b.area_id = $1 AND b.month = $2::date`;
  const values = [window.areaId, `${monthText(window.month)}-01`];

  // A window with an unverified batch must wait, because verifying or reverting a batch needs its original file.
  // The table is loaded before that check, so that it cannot contain a batch that the check missed.
  const table = await loadTable(lake, archivedOrdersTable);
  const unverified = await pool.query(
    `SELECT FROM archive_batches b WHERE ${inWindow} AND state = 'committed'`,
    values,
  );
  const files = await scanWindow(lake, table, window);
  if (unverified.rowCount || files.some(({ deletes }) => deletes.length > 0)) return false;

  // A row without a receipt of this table came from another table, or an erasure changed it.
  const { rows } = await pool.query<{ version: string }>(
    `SELECT encode(r.version_hash, 'hex') AS version FROM archive_receipts r JOIN archive_batches b USING (batch_id)
     WHERE ${inWindow} AND b.source = $3 AND r.version_hash IS NOT NULL`,
    [...values, sourceOf(run.table)],
  );
  const own = new Set(rows.map(({ version }) => version));

  const remove: LiveFile[] = [];
  const add: DataFile[] = [];
  for (const { file } of files) {
    context.signal.throwIfAborted();
    const written = await rewriteFile(
      context,
      { table, window, file },
      (row) => own.has(row.hash_versao),
      tally,
    );
    if (!written) continue;
    remove.push(file);
    add.push(written);
  }
  if (add.length === 0) return true;

  await requireSameOrders(rebuilder, lake, { remove, add });
  await deps.failpoint?.('before-remap');
  const change = { table, replace: remove, with: add, forgetBounds: true };
  await commit({ lake, pool }, { fence: run.fence, id: newId('map', run.at) }, [change]);
  return true;
};

/**
 * Computes the rows of earlier runs again from their stored items, if the table's mapping has changed since. Each row
 * keeps its item, hash and archiving time, so receipts stay valid. It is safe to repeat after a crash.
 * @throws ExpectedError if the new files do not hold the same items; nothing is committed then
 */
export const remapArchived = async (context: RunContext): Promise<void> => {
  const { deps, run, counts } = context;
  const values = [sourceOf(run.table), fingerprintOf(deps.mapping)];
  const outdated = `source = $1 AND mapping_hash IS DISTINCT FROM $2 AND state IN ('verified', 'finished')`;
  await deps.pool.query(`UPDATE archive_batches SET mapping_hash = $2 WHERE ${outdated} AND run_id = $3`, [
    ...values,
    run.runId,
  ]);
  const { rows: windows } = await deps.pool.query<Window>(
    `SELECT DISTINCT area_id AS "areaId", month::timestamp AT TIME ZONE 'UTC' AS month FROM archive_batches
     WHERE ${outdated} ORDER BY 2, 1`,
    values,
  );

  const tally = { remapped: 0, unreadable: 0, pinned: 0 };
  let postponed = 0;
  for (const window of windows) {
    if (await remapWindow(context, window, tally))
      await deps.pool.query(
        `UPDATE archive_batches SET mapping_hash = $2 WHERE ${outdated} AND area_id = $3 AND month = $4::date`,
        [...values, window.areaId, `${monthText(window.month)}-01`],
      );
    else postponed++;
    counts.remapped = tally.remapped;
  }

  const notices = [
    [tally.remapped, 'orders that were archived earlier now have the columns of the current mapping'],
    [
      tally.unreadable,
      'archived orders keep their columns: the mapping does not read them as closed orders with the same id',
    ],
    [tally.pinned, 'archived orders keep their area and month of creation, which their receipts state'],
    [
      postponed,
      'months of an area keep an earlier mapping for now: run `lastro archive compact`, then run again',
    ],
  ] as const;
  for (const [count, text] of notices) if (count > 0) deps.report?.notice?.(`${count} ${text}`);
};
