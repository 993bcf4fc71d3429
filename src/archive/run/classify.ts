import { setImmediate } from 'node:timers/promises';
import { loadTable } from '../../lake/lake.ts';
import { maskText } from '../../shared/mask.ts';
import { isStorableText } from '../../shared/storable-text.ts';
import { type Eligibility, eligibilityOf, monthOf, unfitCause } from '../eligibility.ts';
import type { Returns } from '../erasure/traces.ts';
import { openReturns } from '../erasure/traces.ts';
import { type Item, itemHash, storedItem, textOf } from '../items/item.ts';
import type { IdKinds } from '../items/party-ids.ts';
import { InvalidItemError, type OrderRow, rowOrError } from '../items/row-codec.ts';
import { type KnownVersion, knownVersions, openOutcomes } from '../journal/receipts.ts';
import { sourceOf } from '../journal/runs.ts';
import { withDocuments, withSampledKinds } from '../mapping/documents.ts';
import { keyFault, keyText, sharedIdFault } from '../mapping/item-keys.ts';
import { usesItemKeys } from '../mapping/mapping.ts';
import { mayBePartial } from '../mapping/partial-write.ts';
import { tableKinds } from '../table/id-kinds.ts';
import { archivedOrdersTable } from '../table/schema.ts';
import type { ArchiveDeps } from '../writing/dependencies.ts';
import { openStage, type Stage, type Stager, stagedOrder } from '../writing/staging.ts';
import type { RunContext } from './context.ts';
import { compareWithArchived } from './earlier-version.ts';
import { completeWrites } from './partial-writes.ts';
import { openWarnings } from './warnings.ts';

/** The decision on an order that was read: archive it, delete it again, or skip it. */
type Judgement =
  | { readonly verdict: 'due'; readonly row: OrderRow; readonly hash: string; readonly itemsLeft?: number }
  /** This exact version is already archived but is in DynamoDB again, so only the deletion is repeated. */
  | { readonly verdict: 'again'; readonly row: OrderRow; readonly version: KnownVersion }
  | { readonly verdict: 'unfit'; readonly fault: string }
  | {
      readonly verdict:
        | Exclude<Eligibility, 'due' | 'unfit'>
        | 'restored'
        | 'waiting'
        | 'unprovable'
        | 'erased';
    };

export type Classified = Judgement & { readonly item: Item; readonly id: string };

type Judging = {
  /** Returns the time before which an order must have been last updated to be due for archiving. */
  readonly cutoff: (item: Item) => Date;
  readonly now: Date;
  /** Name of the DynamoDB table. */
  readonly table: string;
  readonly idKinds: IdKinds;
  readonly undoesErasure: Returns['refuses'];
};

const withSharedId = ({ item, id }: Classified): Classified => ({
  item,
  id,
  verdict: 'unfit',
  fault: sharedIdFault,
});

/** Decides what a run does with each order. */
export const classifyOrders = async (
  deps: Pick<ArchiveDeps, 'pool' | 'lake' | 'mapping'>,
  items: readonly Item[],
  { cutoff, now, table, idKinds, undoesErasure }: Judging,
): Promise<Classified[]> => {
  const { pool, mapping } = deps;
  const withDueness = (item: Item) => {
    const id = textOf(item.ordem_id) ?? '';
    return { item, id, dueness: isStorableText(id) ? eligibilityOf(item, cutoff(item)) : 'unfit' };
  };
  const withRow = ({ item: read, id, dueness }: ReturnType<typeof withDueness>) => {
    if (dueness !== 'due') return { item: read, id, hash: null, dueness };
    const item = withDocuments(read, idKinds);
    return { item, id, hash: itemHash(read), row: rowOrError(item) };
  };

  // An item without a status or an update time may be a partial write to an order that is due.
  const read = items.map(withDueness);
  const mayBeDue = read.filter(
    ({ id, dueness }) => dueness === 'due' || (dueness === 'unfit' && isStorableText(id)),
  );

  // Start the query for already archived versions now and await it after hashing the orders, so that the
  // database works in parallel.
  const knownQuery = knownVersions(
    pool,
    mayBeDue.map(({ id }) => id),
  );
  knownQuery.catch(() => {});
  // Yield to the event loop, so that the database pool can hand out a connection and send the queries before
  // the hashing of the orders blocks the thread.
  await setImmediate();
  const made = read.map(withRow);

  const known = await knownQuery;
  const partial = mayBeDue.filter(({ id, item }) => known.versions.has(id) && mayBePartial(item));
  const completed = await completeWrites(deps, table, new Map(partial.map(({ id, item }) => [id, item])));

  const judged = made.map((written): Classified => {
    const { id } = written;
    const whole = completed.get(id);
    const order = whole ? withRow(withDueness(whole)) : written;
    const { item } = order;
    const version = known.versions.get(id)?.find((each) => each.hash === order.hash);
    const isErased = (): boolean =>
      !version &&
      undoesErasure(item, { hasReceipts: known.versions.has(id), isPartial: whole !== undefined });

    if (order.hash === null) {
      if (order.dueness !== 'unfit') return { item, id, verdict: order.dueness };
      return isErased()
        ? { item, id, verdict: 'erased' }
        : { item, id, verdict: 'unfit', fault: unfitCause(item) };
    }

    const { hash, row } = order;
    if ((known.keptUntil.get(id) ?? now) > now) return { item, id, verdict: 'restored' };
    const fault = row instanceof InvalidItemError ? undefined : keyFault(item, mapping);
    if (fault) return { item, id: maskText(id), verdict: 'unfit', fault };
    if (isErased()) return { item, id, verdict: 'erased' };
    if (row instanceof InvalidItemError) return { item, id, verdict: 'unfit', fault: row.message };
    if (!version) return { item, id, verdict: 'due', row, hash };
    // Do not wait for this version's deletion if it is pending in another DynamoDB table. The table being
    // archived is then a copy of that one, and waiting would leave the order in the copy forever.
    const isWaiting = openOutcomes.includes(version.outcome) && version.source === sourceOf(table);
    if (isWaiting || version.outcome === 'unprovable')
      return { item, id, verdict: isWaiting ? 'waiting' : 'unprovable' };
    return { item, id, verdict: 'again', row, version };
  });
  if (!mapping || !usesItemKeys(mapping)) return judged;

  const changed = judged.filter(({ id, verdict }) => verdict === 'due' && known.versions.has(id));
  const differences = await compareWithArchived(
    deps,
    mapping,
    new Map(changed.map(({ id, item }) => [id, item])),
  );
  return judged.map((order) => {
    const difference = differences.get(order.id);
    if (order.verdict !== 'due' || !difference) return order;

    return difference.hasOtherKey ? withSharedId(order) : { ...order, itemsLeft: difference.itemsLeft };
  });
};

/**
 * Positions, by batch id, of orders that are in DynamoDB again in an already archived version. Only their
 * deletion is repeated.
 */
export type AlreadyArchived = ReadonlyMap<string, number[]>;

type Window = {
  readonly areaId: string;
  readonly month: Date;
  readonly ready: Stage[];
  open: Stager;
};

/** The orders that a run stages on disk and then archives together, while it selects the next ones. */
export type Chunk = {
  /** The staging files of each area and month, oldest month first. */
  readonly windows: readonly Stage[][];
  readonly again: AlreadyArchived;
};

/**
 * Creates the consumer of the orders that a run reads from DynamoDB. It counts them, skips those that are not
 * due for archiving, and writes the rest to staging files by area and creation month.
 */
export const openSink = async (context: RunContext, cutoff: (item: Item) => Date, folder: string) => {
  const { deps, counts, knownNames, run } = context;
  const { batchOrders, batchBytes, chunkOrders, chunkBytes } = deps.limits;
  const warnings = openWarnings(deps, run.table, (notice) => deps.report?.notice?.(notice));
  const returns = await openReturns(deps.journal, (notice) => deps.report?.notice?.(notice));
  const knownKinds = await tableKinds(deps, await loadTable(deps.lake, archivedOrdersTable), run.table);
  let windows = new Map<string, Window>();
  let again = new Map<string, number[]>();
  // The key of each order that was taken, by its id. It is empty if the id determines it.
  let ids = new Map<string, string>();
  let idsBefore = new Map<string, string>();
  let [orders, bytes, due] = [0, 0, 0];

  const windowOf = (areaId: string, month: Date): Window => {
    const key = `${areaId}\n${month.toISOString()}`;
    const found = windows.get(key);
    if (found) return found;
    const made = { areaId, month, ready: [], open: openStage(folder, areaId, month) };
    windows.set(key, made);
    return made;
  };

  const stage = (row: OrderRow, hash: string): void => {
    const window = windowOf(row.area_id, monthOf(row.data_criacao).from);
    const before = window.open.bytes();
    window.open.add(stagedOrder(row, hash));
    returns.add(row);
    bytes += window.open.bytes() - before;
    orders++;
    due++;
    if (window.open.orders() < batchOrders && window.open.bytes() < batchBytes) return;
    window.ready.push(window.open.close());
    window.open = openStage(folder, window.areaId, window.month);
  };

  const take = async (items: readonly Item[]): Promise<void> => {
    counts.read += items.length;
    const idKinds = withSampledKinds(knownKinds, items);
    const judging = { cutoff, now: run.at, table: run.table, idKinds, undoesErasure: returns.refuses };
    const classified = await classifyOrders(deps, items, judging);
    if (classified.some(({ verdict }) => verdict === 'due')) context.usedIdKinds.push(idKinds);

    for (const judged of classified) {
      const { id } = judged;
      const stored = storedItem(judged.item);
      for (const name of Object.keys(stored)) knownNames.add(name);

      // An order can be read twice, because a page was repeated or the order moved in the index. Ignore the
      // second read: the first may still be being archived, so the database cannot yet show it as a
      // duplicate.
      const key = deps.mapping && usesItemKeys(deps.mapping) ? keyText(stored, deps.mapping) : '';
      const takenKey = ids.get(id) ?? idsBefore.get(id);
      if (takenKey === key) continue;

      const order = takenKey === undefined ? judged : withSharedId(judged);
      if (order.verdict === 'due' || order.verdict === 'again') ids.set(id, key);
      else counts[order.verdict]++;
      if (order.verdict === 'due') stage(order.row, order.hash);
      if (order.verdict === 'again') {
        const { batchId, position } = order.version;
        again.set(batchId, [...(again.get(batchId) ?? []), position]);
      }
      warnings.add(order);
    }
  };

  /**
   * Returns the orders staged so far as one chunk, and starts a new chunk. Call it only once the previous
   * chunk is archived: duplicate orders are detected in memory for the last two chunks, and through the
   * database for all earlier ones.
   */
  const takeChunk = async (): Promise<Chunk> => {
    await warnings.requireCents();
    // Before the orders are archived, since no later run would notice them if this one were killed.
    returns.warn();

    const taken = [...windows.values()]
      .sort(
        (one, other) => one.month.getTime() - other.month.getTime() || (one.areaId < other.areaId ? -1 : 1),
      )
      .map(({ open, ready }) => [...ready, open.close()].filter((each) => each.orders.ids.length > 0));
    const chunk = { windows: taken, again };
    [windows, again] = [new Map(), new Map()];
    [idsBefore, ids] = [ids, new Map()];
    [orders, bytes] = [0, 0];
    return chunk;
  };

  return {
    take,
    /** Number of orders written to staging files since the run began. */
    due: (): number => due,
    /** Number of orders written to staging files and not yet handed over for archiving. */
    staged: (): number => orders,
    isFull: (): boolean => orders >= chunkOrders || bytes >= chunkBytes,
    takeChunk,
    onPage: warnings.addPage,
    /** Reports what is known only once all orders were read. */
    warn: warnings.end,
  };
};
