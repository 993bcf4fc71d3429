import type { OnNotice } from '../../shared/notice.ts';
import { sum } from '../../shared/sum.ts';
import { countDueDeskOrders } from '../desk/due.ts';
import { deletionUnits, meterReads } from '../dynamodb/capacity.ts';
import { selectOrders } from '../dynamodb/scan.ts';
import { monthOf, monthText } from '../eligibility.ts';
import { openReturns } from '../erasure/traces.ts';
import { textOf } from '../items/item.ts';
import type { OrderRow } from '../items/row-codec.ts';
import { withSampledKinds } from '../mapping/documents.ts';
import { billedBytes, splitOrder, storedBytes } from '../mapping/item-keys.ts';
import { monthlySaving, type StoragePrices } from '../saving.ts';
import type { ArchiveDeps, ArchiveRequest } from '../writing/dependencies.ts';
import { classifyOrders } from './classify.ts';
import { defaultLimits } from './run.ts';
import { selectionOf } from './selection.ts';
import { openWarnings } from './warnings.ts';

/** The due orders of one area and creation month (`2025-03`). `bytes` is their size as DynamoDB counts it. */
type Window = { readonly areaId: string; readonly month: string; orders: number; bytes: number };

/**
 * On-demand prices in us-east-1, in dollars per million units, as published since November 2024. Other
 * regions need their own.
 */
export const defaultPrices = { readUnits: 0.125, writeUnits: 0.625 };

/** Compression ratio, measured on sandbox orders: as zstd Parquet they take a sixth of their size as JSON. */
const compression = 6;

type PlanDeps = Pick<
  ArchiveDeps,
  'pool' | 'lake' | 'journal' | 'table' | 'mapping' | 'clock' | 'segments'
> & {
  readonly notice?: OnNotice;
};

type PlanOptions = {
  readonly prices?: typeof defaultPrices;
  readonly storagePrices?: Partial<StoragePrices>;
  readonly pace: typeof defaultPrices;
};

/** Previews what a run would do now. It reads the orders, but changes nothing and takes no lease. */
export const planArchive = async (
  { pool, lake, journal, table: unmetered, mapping, clock, segments, notice = () => {} }: PlanDeps,
  request: ArchiveRequest,
  { prices = defaultPrices, storagePrices, pace }: PlanOptions,
) => {
  const now = clock();
  const { table, units: selectionUnits } = meterReads(unmetered);
  const selection = request.withoutTable ? undefined : await selectionOf({ table, mapping }, request, now);
  const found = new Map<string, Window>();
  const total = {
    read: 0,
    due: 0,
    open: 0,
    unknown: 0,
    young: 0,
    unfit: 0,
    restored: 0,
    waiting: 0,
    erased: 0,
    unindexed: selection?.unindexed ?? 0,
  };
  /** Order counts by status, for unknown statuses: those that mean neither finished nor in progress. */
  const unknownStatuses: Record<string, number> = {};
  const warnings = openWarnings({ pool, lake, mapping }, request.table, notice);
  const returns = await openReturns(journal, notice);
  let recheckUnits = 0;
  let writeUnits = 0;
  let freedBytes = 0;
  if (selection)
    for await (const { items } of selectOrders(table, { ...selection, segments, onPage: warnings.addPage })) {
      const { cutoff, facts } = selection;
      const judging = {
        cutoff,
        now,
        table: request.table,
        idKinds: withSampledKinds({}, items),
        undoesErasure: returns.refuses,
      };
      for (const order of await classifyOrders({ pool, lake, mapping }, items, judging)) {
        const bytes = storedBytes(order.item);
        total.read++;
        warnings.add(order);
        if (order.verdict === 'due' || order.verdict === 'again') {
          total.due++;
          freedBytes += billedBytes(order.item);
          for (const item of splitOrder(order.item)) writeUnits += deletionUnits(item, facts.indexes);
          // A run queries an order's related items before deleting them, and again afterwards.
          if (table.byKey?.hasRelated) recheckUnits += Math.ceil(bytes / 4_096) + 1;
          add(found, order.row, bytes);
        } else total[order.verdict === 'unprovable' ? 'waiting' : order.verdict]++;
        const status = textOf(order.item.status_ordem) ?? '';
        if (order.verdict === 'unknown') unknownStatuses[status] = (unknownStatuses[status] ?? 0) + 1;
      }
    }
  await warnings.end();
  returns.warn();

  const windows = [...found.values()]
    .sort((one, other) => (`${one.areaId} ${one.month}` < `${other.areaId} ${other.month}` ? -1 : 1))
    .map((window) => ({
      ...window,
      expectedBytesOut: Math.round(window.bytes / compression),
      objects: Math.ceil(
        Math.max(window.orders / defaultLimits.batchOrders, window.bytes / defaultLimits.batchBytes),
      ),
    }));
  const readUnits = selectionUnits() + recheckUnits;
  const dynamodbBytes = sum(windows.map(({ bytes }) => bytes));
  const lakeBytes = sum(windows.map(({ expectedBytesOut }) => expectedBytesOut));

  return {
    /** The index that the run would query. Null if it would scan. */
    index: selection?.facts.index?.name ?? null,
    windows,
    total,
    /** The desk's own orders that are due. The other figures are about DynamoDB. */
    deskDue: await countDueDeskOrders(pool, request, now),
    unknownStatuses,
    bytes: dynamodbBytes,
    objects: sum(windows.map(({ objects }) => objects)),
    saving: monthlySaving({ dynamodbBytes: freedBytes, lakeBytes }, storagePrices),
    /** The capacity units, on-demand cost and minimum duration of the run. */
    expected: {
      readUnits,
      writeUnits,
      dollars: (readUnits * prices.readUnits + writeUnits * prices.writeUnits) / 1e6,
      seconds: Math.ceil(readUnits / pace.readUnits + writeUnits / pace.writeUnits),
    },
  };
};

export type ArchivePlan = Awaited<ReturnType<typeof planArchive>>;

const add = (windows: Map<string, Window>, { area_id, data_criacao }: OrderRow, bytes: number): void => {
  const month = monthText(monthOf(data_criacao).from);
  const key = `${area_id}\n${month}`;
  const window = windows.get(key) ?? { areaId: area_id, month, orders: 0, bytes: 0 };
  window.orders++;
  window.bytes += bytes;
  windows.set(key, window);
};
