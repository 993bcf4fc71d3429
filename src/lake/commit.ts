import type { Pool } from 'pg';
import { assertFence, type Fence } from '../platform/ledger/leases.ts';
import { type Tx, transaction } from '../platform/postgres/pool.ts';
import { requireHiveCanFollow } from './catalog/hive-manifests.ts';
import { formatTableName } from './iceberg/catalog.ts';
import type { DataFile, LiveFile, PartitionValue } from './iceberg/manifests/data-file.ts';
import type { Predicate } from './iceberg/scan/predicate.ts';
import type { SchemaChange } from './iceberg/schema/evolution.ts';
import { TableConflictError } from './iceberg/snapshots.ts';
import type { CommitOptions, Committed, Lake, Table } from './iceberg/table.ts';
import {
  append,
  changeSchema,
  loadTable,
  overwriteFiles,
  overwritePartition,
  requireTransactions,
  revertCommit,
  rollbackTo,
  setProperties,
  tableFiles,
} from './iceberg/tables.ts';
import type { RewriteDeps } from './maintenance/compact.ts';
import { deleteRows } from './maintenance/remove-rows.ts';
import { type ChangedGroups, markStale } from './model-registry/staleness.ts';
import type { ExamineDeps } from './policies/masks/examine.ts';
import { applyMasks, type MaskUpdate, planMasks } from './policies/masks/in-commit.ts';
import type { SearchDeps } from './scan-groups.ts';

/** The lake, and the database whose transaction a commit runs in. */
export type CommitDeps = { readonly lake: Lake; readonly pool: Pool };

export type CommitRequest = {
  /**
   * The lease that the writer holds: the commit is refused if the lease has passed to someone else. `'none'` is for
   * writers that share nothing with other writers.
   */
  readonly fence: Fence | 'none';
  /** Idempotency key: a table that already has a snapshot with this id is not changed again. Default: a new id. */
  readonly id?: string;
  /** Recorded in each snapshot's summary as `lastro.run`. */
  readonly runId?: string;
  /** The writer's idle session, in which the new files are searched for personal data. Default: a new one. */
  readonly using?: Omit<SearchDeps, 'lake'> | undefined;
};

/**
 * One change of one table. If `table` is a `Table` object rather than a name, it is the state that the new
 * files were computed from, and the commit fails with `TableConflictError` when another writer has changed
 * the replaced files since.
 */
export type Change = Pick<CommitOptions, 'forgetBounds' | 'summary'> & {
  /** Overrides the commit's id. Two changes of one table in one commit need different ids. */
  readonly id?: string;
  /**
   * The partitions that this change makes stale, for SQL models that rely on commits to name them. Without an entry,
   * such a model is rebuilt in full.
   */
  readonly groups?: ChangedGroups;
  /** Changes the columns in the same transaction. New files must be written for `withSchemaChanges(table, schema)`. */
  readonly schema?: readonly SchemaChange[] | undefined;
  /**
   * Iceberg table properties to set in the same commit, because their values describe the rows being written.
   */
  readonly properties?: Readonly<Record<string, string>> | undefined;
  /** Those of the added files that only hold rows which the table has. They need no search for personal data. */
  readonly copies?: readonly DataFile[];
} & (
    | { readonly table: Table | string; readonly append: readonly DataFile[] }
    | {
        readonly table: Table;
        readonly replace: readonly LiveFile[] | 'all';
        /** Data files, and position delete files (see `openUpsert`). */
        readonly with: readonly DataFile[];
      }
    | {
        readonly table: Table | string;
        /** The partitions to replace, each as raw values in the order of the table's partition spec. */
        readonly replacePartitions: readonly (readonly PartitionValue[])[];
        readonly with: readonly DataFile[];
      }
    | { readonly table: Table | string; readonly deleteWhere: Predicate; readonly using: RewriteDeps }
    /** Makes an earlier snapshot current again. */
    | { readonly table: Table | string; readonly rollbackTo: string }
    /** Undoes the commit with this id, and keeps later ones. */
    | { readonly table: Table | string; readonly revert: string }
  );

/** Results keyed by table name. A table that the commit left unchanged has no entry. */
export type CommitResult = {
  readonly snapshots: Readonly<Record<string, string>>;
  readonly deletedRows: Readonly<Record<string, number>>;
};

/**
 * The only way to change rows in the lake. In a single PostgreSQL transaction it checks that the writer still
 * holds its lease, applies the changes in the order of their table names (so that two commits cannot
 * deadlock), and marks the SQL models that read those tables as stale. It then calls `also` to write whatever
 * must become visible with the changes: ledger rows, stream positions, outbox messages. Empty changes are
 * skipped. Personal data in the new files is masked in the same transaction.
 * @throws FenceLostError the lease has passed to another holder; nothing was committed
 * @throws TableConflictError another writer changed the files that a change replaces; nothing was committed
 */
export function commit(
  deps: CommitDeps,
  request: CommitRequest,
  changes: readonly Change[],
): Promise<CommitResult>;
export function commit<T>(
  deps: CommitDeps,
  request: CommitRequest,
  changes: readonly Change[],
  also: (tx: Tx, result: CommitResult) => Promise<T>,
): Promise<T>;
export async function commit<T>(
  { lake, pool }: CommitDeps,
  request: CommitRequest,
  changes: readonly Change[],
  also?: (tx: Tx, result: CommitResult) => Promise<T>,
): Promise<T | CommitResult> {
  const ordered = sortByTable(request, changes);
  if (also || ordered.length > 1) requireTransactions(lake, 'this operation');
  const masks = await masksOf({ ...request.using, lake }, ordered);

  return transaction(pool, async (tx) => {
    if (request.fence !== 'none') await assertFence(tx, request.fence);

    // Glue cannot join the transaction. The lease's row stays locked while Glue updates the table's
    // metadata location, so no other writer can take the lease meanwhile.
    const catalogTx = lake.catalog.alone ? undefined : tx;

    const snapshots: Record<string, string> = {};
    const deletedRows: Record<string, number> = {};
    for (const change of ordered) {
      const name = getTableName(change);
      const update = masks.get(change);
      if (update) await applyMasks(lake, name, update, tx);

      const applied = await apply(lake, change, buildOptions(request, change, catalogTx));
      if (!applied) continue;

      snapshots[name] = applied.snapshotId;
      if (applied.deletedRows !== undefined) deletedRows[name] = applied.deletedRows;
    }

    // Mark SQL models stale only after all tables are locked: holding locks on `sql_model_stale` rows while
    // waiting for a table could deadlock with that table's writer.
    await markModelsStale(tx, ordered, snapshots);

    const result = { snapshots, deletedRows };
    return also ? also(tx, result) : result;
  });
}

/** Applies changes to a draft, which has no other writer and no records in the database. */
export const commitToDraft = async (
  draft: ExamineDeps & { readonly stored: object },
  changes: readonly Change[],
): Promise<void> => {
  const { lake } = draft;
  const masks = await masksOf(draft, changes);

  for (const change of changes) {
    const update = masks.get(change);
    if (update) await applyMasks(lake, getTableName(change), update);

    await apply(lake, change, {});
  }
};

const addedFiles = (change: Change): readonly DataFile[] => {
  if ('append' in change) return change.append;
  return 'with' in change ? change.with : [];
};

const filesWithNewRows = (change: Change): DataFile[] => {
  const copies = new Set(change.copies);
  return addedFiles(change).filter((file) => !copies.has(file));
};

/** Returns the masks that each table needs for its changes, under the first of them. */
const masksOf = async (
  deps: ExamineDeps,
  changes: readonly Change[],
): Promise<Map<Change, MaskUpdate | undefined>> => {
  const masks = new Map<Change, MaskUpdate | undefined>();

  for (const own of Map.groupBy(changes, getTableName).values()) {
    const [first] = own;
    const write = {
      schema: own.flatMap(({ schema = [] }) => schema),
      files: own.flatMap(filesWithNewRows),
      properties: Object.assign({}, ...own.map(({ properties }) => properties)),
    };
    if (first) masks.set(first, await planMasks(deps, { table: first.table, ...write }));
  }
  return masks;
};

const markModelsStale = async (
  tx: Tx,
  changes: readonly Change[],
  snapshots: CommitResult['snapshots'],
): Promise<void> => {
  for (const change of changes) {
    const name = getTableName(change);
    if (name in snapshots) {
      const isUndo = 'rollbackTo' in change || 'revert' in change;
      await markStale(tx, name, isUndo ? 'all' : change.groups);
    } else if (change.schema?.length) {
      // A change of columns without rows makes no snapshot, but still changes what a model's query returns.
      await markStale(tx, name, 'all');
    }
  }
};

const getTableName = ({ table }: Change): string =>
  typeof table === 'string' ? table : formatTableName(table.name);

/**
 * Sorts the changes by table name. Throws if two share a table and an id, because the second would be
 * silently skipped as a duplicate.
 */
const sortByTable = (request: CommitRequest, changes: readonly Change[]): Change[] => {
  const seen = new Set<string>();
  for (const change of changes) {
    const id = change.id ?? request.id;
    if (id === undefined) continue;

    const key = `${getTableName(change)} ${id}`;
    if (seen.has(key)) {
      throw new Error(
        `two changes to ${getTableName(change)} have the commit id ${id}; give each its own id`,
      );
    }
    seen.add(key);
  }

  return changes.toSorted((a, b) => {
    if (getTableName(a) === getTableName(b)) return 0;
    return getTableName(a) < getTableName(b) ? -1 : 1;
  });
};

const buildOptions = ({ id, runId }: CommitRequest, change: Change, tx: Tx | undefined): CommitOptions => {
  const commitId = change.id ?? id;
  return {
    tx,
    forgetBounds: change.forgetBounds,
    summary: { ...(runId === undefined ? {} : { 'lastro.run': runId }), ...change.summary },
    ...(commitId === undefined ? {} : { commitId }),
  };
};

type Applied = Pick<Committed, 'snapshotId'> &
  Partial<Pick<Committed, 'already'>> & { readonly deletedRows?: number };

/** A change's properties go into the metadata file of its snapshot. If it adds none, they need a file of their own. */
const apply = async (lake: Lake, change: Change, options: CommitOptions): Promise<Applied | null> => {
  const { properties } = change;
  const applied = await applyRows(lake, change, { ...options, properties });

  const hasNewSnapshot = applied?.already === false;
  if (properties && !hasNewSnapshot) {
    await setProperties(lake, getTableName(change), properties, options);
  }
  return applied;
};

const applyRows = async (lake: Lake, change: Change, options: CommitOptions): Promise<Applied | null> => {
  const name = getTableName(change);

  if (change.schema?.length) {
    const { metadata } = await changeSchema(lake, name, change.schema, options);
    if ('replace' in change && metadata['last-column-id'] !== change.table.metadata['last-column-id']) {
      throw new TableConflictError(`the columns of ${name} were changed concurrently`);
    }
  }

  if ('append' in change) {
    return change.append.length === 0 ? null : append(lake, name, { add: change.append }, options);
  }

  if ('replace' in change) {
    const { table: basis, with: add } = change;
    const remove =
      change.replace === 'all'
        ? (await tableFiles(lake, basis)).filter(({ content }) => content === 'data')
        : change.replace;

    // A change that sets snapshot summary properties is committed even if it adds and removes no files.
    if (remove.length === 0 && add.length === 0 && !change.summary) return null;

    return overwriteFiles(lake, name, { basis, remove, add }, options);
  }

  if ('replacePartitions' in change) {
    const { table, replacePartitions: partitions, with: add } = change;
    if (partitions.length === 0 && add.length === 0) return null;

    const basis = typeof table === 'string' ? undefined : table;
    return overwritePartition(lake, name, { partitions, add, basis }, options);
  }

  if ('deleteWhere' in change) {
    const { committed, rows } = await deleteRows(change.using, name, change.deleteWhere, options);
    return committed && { ...committed, deletedRows: rows };
  }

  if ('revert' in change) {
    const reverted = await revertCommit(lake, name, change.revert, options);
    await requireHiveCanFollow(lake, reverted.table, reverted.snapshotId);
    return reverted;
  }

  await requireHiveCanFollow(lake, await loadTable(lake, name, options.tx), change.rollbackTo);
  await rollbackTo(lake, name, change.rollbackTo, options);
  return { snapshotId: change.rollbackTo };
};
