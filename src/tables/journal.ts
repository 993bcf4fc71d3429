import { type Backlog, bodiesOf, entriesOf, upsertRows } from '../platform/journal/replay.ts';
import { type TableChange, tableChangeKind, tableChangeShape } from '../platform/journal/table-changes.ts';
import type { Undone } from '../platform/journal/undone.ts';
import type { Db } from '../platform/postgres/pool.ts';

type Entry = TableChange & { readonly at: string };

const isLoad = ({ action }: Entry): boolean => action === 'create' || action === 'load';

/** Leaves out what the restored database has: an entry may reach the object store long after its change. */
const lostEntries = async (db: Db, entries: readonly Entry[]): Promise<Entry[]> => {
  const { rows } = await db.query<{ runId: string; state: string }>(
    `SELECT run_id AS "runId", state FROM runs WHERE run_id = ANY ($1) AND state IN ('done', 'rolled_back')`,
    [entries.flatMap(({ runId }) => runId ?? [])],
  );
  const states = new Map(rows.map(({ runId, state }) => [runId, state]));

  return entries.filter(({ action, runId = '' }) =>
    action === 'undo' ? states.get(runId) !== 'rolled_back' : !states.has(runId),
  );
};

/** Reduces one table's changes, oldest first, to those whose effect lasted. Its loads become one entry. */
const netChanges = (entries: readonly Entry[]): Entry[] => {
  const dropAt = entries.findLastIndex(({ action }) => action === 'drop');
  const sinceDrop = entries.slice(dropAt + 1);
  // A run has two entries if it was made and then undone.
  const byRun = Map.groupBy(sinceDrop, ({ runId }) => runId);
  const lasting = sinceDrop.filter(({ runId }) => runId === undefined || byRun.get(runId)?.length === 1);

  const others = lasting.filter((entry) => !isLoad(entry));
  const [firstLoad, ...laterLoads] = lasting.filter(isLoad);
  const drop = entries[0]?.action === 'create' ? undefined : entries[dropAt];

  if (!firstLoad) return drop ? [drop, ...others] : others;
  if (drop) {
    const text = 'it was rebuilt from its files, and now has its earlier rows; rebuild it again';
    return [{ ...firstLoad, text }, ...others];
  }
  if (laterLoads.length === 0) return [firstLoad, ...others];

  const text = `${laterLoads.length + 1} loads, up to ${laterLoads.at(-1)?.at.slice(0, 19)}Z; load their files again`;
  return [{ ...firstLoad, text }, ...others];
};

/**
 * After a restore from backup, reapplies each table's latest retention period, and returns the loads, deletions and
 * drops that the restore undid. Deletions are not run again, because their conditions may match other rows now.
 */
export const replayTableChanges = async (db: Db, backlog: Backlog): Promise<Undone[]> => {
  await upsertRows(
    db,
    { table: 'table_retention', key: 'table_name', updateIf: 't.changed_at < excluded.changed_at' },
    bodiesOf(backlog, 'lake.retention'),
  );

  const lost = await lostEntries(db, entriesOf(backlog, tableChangeKind, tableChangeShape));
  return [...Map.groupBy(lost, ({ table }) => table).values()]
    .flatMap(netChanges)
    .map(({ table, text, at }) => ({ area: null, kind: 'table', id: table, at, reapplied: false, text }));
};
