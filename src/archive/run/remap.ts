import { hash } from 'node:crypto';
import { commit, type DataFile, type LiveFile, loadTable, type Table } from '../../lake/lake.ts';
import { addJournalEntry } from '../../platform/journal/journal.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { newId } from '../../shared/ids.ts';
import { monthOf, monthText } from '../eligibility.ts';
import { itemHash, textOf } from '../items/item.ts';
import type { IdKinds } from '../items/party-ids.ts';
import { itemOf, type OrderRow } from '../items/row-codec.ts';
import { archivedBatches, markMapping, type Window, windowKey, windowsOf } from '../journal/batches.ts';
import { type MovedRows, movedEntry, recordMove, rowAreaSql, rowMonthSql } from '../journal/moves.ts';
import { erasedEntry, eraseReceipts, type ReceiptPosition } from '../journal/receipts.ts';
import { sourceOf } from '../journal/runs.ts';
import { versionsOf } from '../journal/versions.ts';
import { centsOf, openAmountFaults } from '../mapping/amount.ts';
import { asWhole } from '../mapping/partial-write.ts';
import { recordedKinds, recordKinds, sampleTableKinds } from '../table/id-kinds.ts';
import type { ArchivedRow } from '../table/parquet-reader.ts';
import { rowsOfFile, scanWindow } from '../table/reader.ts';
import { archivedOrdersTable } from '../table/schema.ts';
import { requireSameOrders } from '../writing/compact.ts';
import { writeStage } from '../writing/parquet.ts';
import { openStage, removeStage, type Stager, stagedOrder } from '../writing/staging.ts';
import { sampleArchived } from './archived-sample.ts';
import type { RunContext } from './context.ts';
import { hasLeftItems, readLive } from './order-items.ts';
import { countOrder, emptyTally, lostKeys, remapNotices, type Tally } from './remap-notices.ts';
import { misplacedOrder, type Reading, type Remapped, remappedErasedRow, remappedRow } from './remap-row.ts';

/** Raise this when an item is read differently, so that the next run computes archived rows again. */
const readingVersion = 4;

/** Which columns of ids are left as they are stored. */
const codeColumns = ({ requester, participant }: IdKinds): string =>
  `${requester === 'codes'} ${participant === 'codes'}`;

const fingerprintOf = ({ mapping, idKinds }: Reading): string => {
  // The index only finds orders, and changes no row.
  const places = JSON.parse(JSON.stringify(mapping ? { ...mapping, index: undefined } : null));
  return hash('sha256', canonicalJson([readingVersion, places, codeColumns(idKinds)]), 'hex');
};

type Pass = {
  readonly context: RunContext;
  readonly reading: Reading;
  /** The table's batches by their archiving time, which every row keeps. */
  readonly batchIds: ReadonlyMap<number, string>;
  readonly tally: Tally;
  readonly amounts: ReturnType<typeof openAmountFaults>;
};

type Receipt = ReceiptPosition & { readonly isRestored: boolean };

/** What one area and month will commit. */
type Rewrite = {
  readonly table: Table;
  readonly window: Window;
  /** The receipts of its rows from the run's DynamoDB table, by hash. */
  readonly receipts: ReadonlyMap<string, Receipt>;
  /** By batch and destination. */
  readonly moves: Map<string, MovedRows>;
  readonly retired: { readonly row: ArchivedRow; readonly receipt: ReceiptPosition }[];
  changesAmounts: boolean;
};

/** How many orders of each data file are looked up in DynamoDB. Each costs one query. */
const sampledPerFile = 25;

/** Notes an area if one of these orders left items in DynamoDB that the mapping now calls related to it. */
const lookForLeftItems = async ({ context, tally }: Pass, rows: readonly ArchivedRow[]): Promise<void> => {
  const { byKey } = context.deps.table;
  if (!byKey?.hasRelated) {
    return;
  }

  for (const row of rows) {
    if (!tally.itemsLeft.has(row.area_id) && (await hasLeftItems(byKey, itemOf(row)))) {
      tally.itemsLeft.set(row.area_id, row.ordem_id);
    }
  }
};

/** Whether the mapping would not have archived this row, and its content is now where the mapping puts it. */
const isBackInPlace = async ({ context: { deps } }: Pass, row: ArchivedRow): Promise<boolean> => {
  const order = misplacedOrder(asWhole(itemOf(row)), deps.mapping);
  if (!order) {
    return false;
  }

  const [id, content] = [textOf(order.ordem_id) ?? '', itemHash(order)];
  if (id !== row.ordem_id && (await versionsOf(deps.pool, id)).some(({ hash }) => hash === content)) {
    return true;
  }
  const live = await readLive(deps.table, order);
  return live !== undefined && itemHash(live) === content;
};

const windowOf = (row: OrderRow): Window => ({ areaId: row.area_id, month: monthOf(row.data_criacao).from });

const noteChange = (pass: Pass, rewrite: Rewrite, row: ArchivedRow, next: OrderRow): void => {
  const { batchIds, tally } = pass;
  const [before, order] = [itemOf(row), itemOf(next)];
  tally.remapped++;
  rewrite.changesAmounts ||= centsOf(before) !== centsOf(order);
  for (const key of lostKeys(before, order)) {
    countOrder(tally.lost, key, row.ordem_id);
  }

  const target = windowOf(next);
  if (windowKey(target) === windowKey(rewrite.window)) {
    return;
  }

  const receipt = rewrite.receipts.get(row.hash_versao);
  const batchId = receipt?.batchId ?? batchIds.get(row.arquivado_em.getTime()) ?? '';
  const key = `${batchId} ${windowKey(target)}`;
  const move = rewrite.moves.get(key) ?? {
    batchId,
    areaId: target.areaId,
    month: monthText(target.month),
    positions: [],
  };
  if (receipt) {
    move.positions.push(receipt.position);
  }
  rewrite.moves.set(key, move);
  tally.moved++;
};

/** Decides what becomes of a row, and notes it. A row from another DynamoDB table stays the same. */
const judgeRow = async (pass: Pass, rewrite: Rewrite, row: ArchivedRow): Promise<Remapped | 'retired'> => {
  const { reading, batchIds, tally } = pass;
  const receipt = rewrite.receipts.get(row.hash_versao);
  if (!receipt && !batchIds.has(row.arquivado_em.getTime())) {
    return 'same';
  }

  const next = receipt ? remappedRow(row, reading) : remappedErasedRow(row, reading);
  if (next === 'unreadable' && receipt?.isRestored && (await isBackInPlace(pass, row))) {
    rewrite.retired.push({ row, receipt: { batchId: receipt.batchId, position: receipt.position } });
    tally.retired++;
    return 'retired';
  }

  if (next === 'unreadable') {
    countOrder(tally.kept, 'unreadable', row.ordem_id);
  } else if (next !== 'same') {
    noteChange(pass, rewrite, row, next);
  }
  return next;
};

/** Writes a data file's rows again, in one file for each area and month. Returns null if none of them differs. */
const rewriteFile = async (pass: Pass, rewrite: Rewrite, file: DataFile): Promise<DataFile[] | null> => {
  const { lake } = pass.context.deps;
  const session = await pass.context.session();
  const stagers = new Map<string, Stager>();
  const sample: ArchivedRow[] = [];
  let differs = false;

  for await (const rows of rowsOfFile(lake.store, file)) {
    for (const row of rows) {
      const next = await judgeRow(pass, rewrite, row);
      differs ||= next !== 'same' && next !== 'unreadable';
      if (next === 'retired') {
        continue;
      }
      if (next !== 'unreadable' && rewrite.receipts.has(row.hash_versao) && sample.length < sampledPerFile) {
        sample.push(row);
      }

      const kept = typeof next === 'string' ? row : next;
      const target = windowOf(kept);
      const stager = stagers.get(windowKey(target)) ?? openStage(session.folder, target.areaId, target.month);
      stagers.set(windowKey(target), stager);
      stager.add(stagedOrder(kept, row.hash_versao, row.arquivado_em));
    }
  }

  const stages = [...stagers.values()].map((stager) => stager.close());
  try {
    await lookForLeftItems(pass, sample);

    const written: DataFile[] = [];
    for (const stage of differs ? stages : []) {
      written.push(await writeStage({ lake, session }, rewrite.table, stage, new Date(0)));
    }
    return differs ? written : null;
  } finally {
    await Promise.all(stages.map(removeStage));
  }
};

const readReceipts = async ({ deps, run }: RunContext, window: Window): Promise<Map<string, Receipt>> => {
  const { rows } = await deps.pool.query<Receipt & { hash: string }>(
    `SELECT encode(r.version_hash, 'hex') AS hash, batch_id AS "batchId", position,
       EXISTS (SELECT FROM archive_restores s WHERE s.ordem_id = r.ordem_id) AS "isRestored"
     FROM archive_receipts r JOIN archive_batches b USING (batch_id)
     WHERE b.source = $3 AND r.version_hash IS NOT NULL AND (b.area_id = $1 AND b.month = $2 OR b.moved_to <> '[]')
       AND ${rowAreaSql} = $1 AND ${rowMonthSql} = $2`,
    [window.areaId, `${monthText(window.month)}-01`, sourceOf(run.table)],
  );
  return new Map(rows.map(({ hash, ...receipt }) => [hash, receipt]));
};

/** Corrects one area and month in one commit. Returns false if it has to wait for a later run. */
const remapWindow = async (pass: Pass, window: Window): Promise<boolean> => {
  const { deps, run, rebuilder, signal } = pass.context;
  const { lake, pool } = deps;

  // A window with an unverified batch must wait, because verifying or reverting a batch needs its original file.
  // The table is loaded before that check, so that it cannot contain a batch that the check missed.
  const table = await loadTable(lake, archivedOrdersTable);
  const unverified = await pool.query(
    `SELECT FROM archive_batches WHERE area_id = $1 AND month = $2::date AND state = 'committed'`,
    [window.areaId, `${monthText(window.month)}-01`],
  );
  const files = await scanWindow(lake, table, window);
  if (unverified.rowCount || files.some(({ deletes }) => deletes.length > 0)) return false;

  const receipts = await readReceipts(pass.context, window);
  const rewrite: Rewrite = { table, window, receipts, moves: new Map(), retired: [], changesAmounts: false };
  const remove: LiveFile[] = [];
  const add: DataFile[] = [];
  for (const { file } of files) {
    signal.throwIfAborted();
    const written = await rewriteFile(pass, rewrite, file);
    if (written) {
      remove.push(file);
      add.push(...written);
    }
  }
  if (remove.length === 0) return true;

  if (rewrite.changesAmounts) {
    await pass.amounts.requireTableInCents();
  }
  await requireSameOrders(rebuilder, lake, { remove, add, dropped: rewrite.retired.map(({ row }) => row) });
  await deps.failpoint?.('before-remap');

  const change = { table, replace: remove, with: add, forgetBounds: true };
  await commit({ lake, pool }, { fence: run.fence, id: newId('map', run.at) }, [change], async (tx) => {
    for (const move of rewrite.moves.values()) {
      await recordMove(tx, move);
      await addJournalEntry(tx, movedEntry.kind, move);
    }

    const emptied = rewrite.retired.map(({ receipt }) => receipt);
    if (emptied.length > 0) {
      await eraseReceipts(tx, emptied);
      await addJournalEntry(tx, erasedEntry.kind, { receipts: emptied });
    }
  });
  return true;
};

/** Judges the table's ids again if it has new rows, since a first, small sample can mislead. */
const settleIdKinds = async ({ deps, run, counts }: RunContext): Promise<IdKinds> => {
  const archive = await loadTable(deps.lake, archivedOrdersTable);
  const recorded = recordedKinds(archive, run.table);
  if (recorded && counts.batches === 0) {
    return recorded;
  }

  const kinds = await sampleTableKinds(deps, archive, run.table);
  if (JSON.stringify(kinds) !== JSON.stringify(recorded)) {
    await recordKinds(deps.lake, run.table, kinds);
  }
  return kinds;
};

/**
 * Computes the rows of earlier runs again from their stored items, if the table's mapping has changed since, and moves
 * them to the area and month that it gives. Each row keeps its item, hash and archiving time, so receipts stay valid. It
 * is safe to repeat after a crash.
 * @throws ExpectedError if the new files do not hold the same items; nothing is committed then
 */
export const remapArchived = async (context: RunContext): Promise<void> => {
  const { deps, run, counts, usedIdKinds } = context;
  const batches = await archivedBatches(deps.pool, sourceOf(run.table));
  if (batches.length === 0) {
    return;
  }

  const reading = { mapping: deps.mapping, idKinds: await settleIdKinds(context) };
  const fingerprint = fingerprintOf(reading);
  const wereIdsReadRight = usedIdKinds.every((used) => codeColumns(used) === codeColumns(reading.idKinds));
  const unmarked = batches.filter(({ mappingHash }) => mappingHash !== fingerprint);
  const outdated = unmarked.filter(({ runId }) => runId !== run.runId || !wereIdsReadRight);

  // If this pass stops midway, their rows follow neither mapping, so even the former one must compute them again.
  await markMapping(deps.pool, outdated, null);

  const batchIds = new Map(batches.map(({ archivedAt, batchId }) => [archivedAt.getTime(), batchId]));
  const amounts = openAmountFaults(() => sampleArchived(deps, run.table));
  const pass: Pass = { context, reading, batchIds, tally: emptyTally(), amounts };
  const postponed = new Set<string>();
  for (const window of windowsOf(outdated)) {
    if (!(await remapWindow(pass, window))) {
      postponed.add(windowKey(window));
    }
    counts.remapped = pass.tally.remapped + pass.tally.retired;
  }

  const done = unmarked.filter(
    (batch) => !windowsOf([batch]).some((window) => postponed.has(windowKey(window))),
  );
  await markMapping(deps.pool, done, fingerprint);

  for (const notice of remapNotices({ ...pass.tally, postponed: postponed.size })) {
    deps.report?.notice?.(notice);
  }
};
