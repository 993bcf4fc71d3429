import { checkTimesSort, type OrderIndex } from '../dynamodb/indexes.ts';
import { OrdersTableError, type TableFacts } from '../dynamodb/orders-table.ts';
import { before, isCandidate } from '../eligibility.ts';
import { type Item, textOf } from '../items/item.ts';
import { mayBeOrder } from '../mapping/item-keys.ts';
import type { TableMapping } from '../mapping/mapping.ts';
import type { ArchiveDeps, ArchiveRequest } from '../writing/dependencies.ts';

type SelectionDeps = Pick<ArchiveDeps, 'table' | 'mapping'>;

const sampledEntries = 100;

const checkIndexTimes = async (
  { table, mapping }: SelectionDeps,
  index: OrderIndex | null,
): Promise<string | undefined> => {
  if (!index || !mapping) return undefined;

  const { items } = await table.page({ kind: 'index scan', index, limit: sampledEntries });
  const orders = items.filter((entry) => mayBeOrder(entry, mapping));
  return checkTimesSort(index, orders, mapping);
};

const describeSource = async (deps: SelectionDeps, { scan }: ArchiveRequest): Promise<TableFacts> => {
  const facts = await deps.table.describe();
  if (scan) return { ...facts, index: null };

  const error = facts.indexError ?? (await checkIndexTimes(deps, facts.index));
  if (error === undefined) return facts;
  throw new OrdersTableError(
    `the index ${deps.mapping?.index} of table ${facts.name} cannot be used: ${error}. Nothing was deleted from the table; run with --scan, or change "index" in the mapping`,
  );
};

/**
 * Estimates how many orders the index lacks, from counts that DynamoDB updates every six hours. They say nothing about
 * a table that may have other items than orders.
 */
const countUnindexed = ({ items, index }: TableFacts, mapping: TableMapping | undefined): number => {
  const hasOnlyOrders = !mapping?.sortKey && !mapping?.key.prefix;
  return index && hasOnlyOrders ? Math.max(0, items - index.items) : 0;
};

/**
 * Builds the request for `selectOrders`. `cutoff` gives the time before which an order must have been last updated.
 * @throws OrdersTableError if the table, the mapping or its index cannot be used
 */
export const selectionOf = async (deps: SelectionDeps, request: ArchiveRequest, now: Date) => {
  const { mapping } = deps;
  const { olderThan, areaAges, areaId, signal } = request;
  const facts = await describeSource(deps, request);

  const cutoff = (item: Item): Date => before(now, areaAges.get(textOf(item.area_id) ?? '') ?? olderThan);
  const cutoffs = [olderThan, ...areaAges.values()].map((age) => before(now, age).getTime());
  const latestCutoff = new Date(Math.max(...cutoffs));

  const isWanted = (entry: Item): boolean => {
    const area = textOf(entry.area_id);
    if (area === undefined) return isCandidate(entry, latestCutoff);
    return area === (areaId ?? area) && isCandidate(entry, cutoff(entry));
  };
  return {
    facts,
    mapping,
    latestCutoff,
    areaId,
    isWanted,
    signal,
    cutoff,
    unindexed: countUnindexed(facts, mapping),
  };
};

export type Selection = Awaited<ReturnType<typeof selectionOf>>;
