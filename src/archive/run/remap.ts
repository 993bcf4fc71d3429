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
import { hasLeftItems } from './order-items.ts';
import { countOrder, emptyTally, lostKeys, remapNotices, type Tally } from './remap-notices.ts';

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

/** How many orders of each data file are looked up in DynamoDB. Each costs one query. */
const sampledPerFile = 25;

/** Notes an area if one of these orders left items in DynamoDB that the mapping now calls related to it. */
const lookForLeftItems = async (
  { deps }: RunContext,
  rows: readonly ArchivedRow[],
  tally: Tally,
): Promise<void> => {
  const { byKey } = deps.table;
  if (!byKey?.hasRelated) {
    return;
  }

  for (const row of rows) {
    if (!tally.itemsLeft.has(row.area_id) && (await hasLeftItems(byKey, itemOf(row)))) {
      tally.itemsLeft.set(row.area_id, row.ordem_id);
    }
  }
};

const countRow = (tally: Tally, row: ArchivedRow, next: ReturnType<typeof remappedRow>): void => {
  if (next.row === 'unreadable') {
    countOrder(tally.kept, 'unreadable', row.ordem_id);
  }
  if (next.isPinned) {
    countOrder(tally.kept, 'pinned', row.ordem_id);
  }
  if (typeof next.row === 'object') {
    tally.remapped++;
    for (const key of lostKeys(itemOf(row), itemOf(next.row))) {
      countOrder(tally.lost, key, row.ordem_id);
    }
  }
};

/** Writes a data file again with the mapping's rows. Returns null if none of them differs. */
const rewriteFile = async (
  context: RunContext,
  { table, window, file }: { table: Table; window: Window; file: DataFile },
  isOwn: (row: ArchivedRow) => boolean,
  tally: Tally,
): Promise<DataFile | null> => {
  const { deps, session } = context;
  const opened = await session();
  const stager = openStage(opened.folder, window.areaId, monthOf(window.month).from);
  const before = tally.remapped;
  const sample: ArchivedRow[] = [];
  for await (const rows of rowsOfFile(deps.lake.store, file)) {
    for (const row of rows) {
      const next = isOwn(row) ? remappedRow(row, deps.mapping) : undefined;
      const changed = typeof next?.row === 'object' ? next.row : undefined;
      if (next) {
        countRow(tally, row, next);
      }
      if (next && next.row !== 'unreadable' && sample.length < sampledPerFile) {
        sample.push(row);
      }
      stager.add(stagedOrder(changed ?? row, row.hash_versao, row.arquivado_em));
    }
  }

  const stage = stager.close();
  try {
    await lookForLeftItems(context, sample, tally);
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

  const tally = emptyTally();
  for (const window of windows) {
    if (await remapWindow(context, window, tally))
      await deps.pool.query(
        `UPDATE archive_batches SET mapping_hash = $2 WHERE ${outdated} AND area_id = $3 AND month = $4::date`,
        [...values, window.areaId, `${monthText(window.month)}-01`],
      );
    else tally.postponed++;
    counts.remapped = tally.remapped;
  }

  for (const notice of remapNotices(tally)) {
    deps.report?.notice?.(notice);
  }
};
