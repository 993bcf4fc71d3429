import { randomUUID } from 'node:crypto';
import { ExpectedError } from '../../platform/errors.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import { parseTableName } from '../iceberg/catalog.ts';
import { toTable } from '../iceberg/changes.ts';
import { commitTable, requireCurrent } from '../iceberg/commit.ts';
import { snapshotById } from '../iceberg/metadata.ts';
import { expiredRefs, mainBranch, tableAt, withBranchHead, withoutRefs } from '../iceberg/refs.ts';
import { evolveSchema, type SchemaChange } from '../iceberg/schema/evolution.ts';
import { stageFiles, withSnapshot } from '../iceberg/snapshots.ts';
import type { Lake, Table } from '../iceberg/table.ts';
import { type Expired, removeSnapshots } from './expire.ts';

const isTaken = (table: string, branch: string): ExpectedError =>
  new ExpectedError(`${table} already has a branch or tag ${branch}`, 1);

export type NewBranch = {
  readonly tx?: Tx;
  /**
   * Age after which the branch may be removed (Iceberg's `max-ref-age-ms`), by `dropExpiredBranches` or by
   * snapshot expiry in any engine. Default: it stays until dropped.
   */
  readonly maxAgeMs?: number;
  /** Schema changes that apply only to the branch. */
  readonly schema?: readonly SchemaChange[];
};

const requireBranchName = (branch: string): void => {
  // A branch name cannot start with a digit, because where a table version is expected, an all-digit name is
  // read as a snapshot id.
  if (!/^[A-Za-z_][A-Za-z0-9_.-]{0,254}$/.test(branch) || branch === mainBranch) {
    throw new Error(
      `expected a branch name other than ${mainBranch} that starts with a letter or _ and contains only letters, digits, _, - and ., found ${JSON.stringify(branch)}`,
    );
  }
};

/**
 * Creates a branch from the table's current state. The branch starts with a new snapshot of the same files,
 * so that `maxAgeMs` counts from now, the branch can have its own columns, and an empty table can be
 * branched.
 * @returns the table as seen from the branch, to use as the basis of commits with `branch`
 * @throws ExpectedError if the name is taken
 */
export const createBranch = async (
  lake: Lake,
  name: string,
  branch: string,
  { tx, maxAgeMs, schema = [] }: NewBranch = {},
): Promise<Table> => {
  requireBranchName(branch);
  const parsed = parseTableName(name);
  const current = await requireCurrent(lake, parsed, tx);
  const staged = await stageFiles(lake.store, current.metadata, []);
  const commitId = `branch:${branch}:${randomUUID()}`;
  const done = await commitTable(lake, parsed, tx, async ({ metadata }) => {
    if (metadata.refs[branch]) throw isTaken(name, branch);
    const own = schema.length === 0 ? metadata : evolveSchema(metadata, schema);
    const next = await withSnapshot(lake, own, {
      operation: 'append',
      staged,
      remove: new Set(),
      commitId,
      summary: { 'lastro.branch': branch },
    });
    return withBranchHead(
      metadata,
      next,
      branch,
      maxAgeMs === undefined ? {} : { 'max-ref-age-ms': maxAgeMs },
    );
  });
  const table = tableAt(toTable(parsed, done), branch);
  // Return the table as unsorted if the branch replaces its columns, because the sort order may refer to a
  // replaced field.
  return schema.some((change) => 'columns' in change)
    ? { ...table, metadata: { ...table.metadata, 'default-sort-order-id': 0 } }
    : table;
};

/**
 * Tags a snapshot, which keeps it and its files until it is `maxAgeMs` old, or indefinitely. Idempotent.
 * @throws ExpectedError if the name is taken by another ref; Error if the snapshot does not exist
 */
export const createTag = async (
  lake: Lake,
  name: string,
  { tag, snapshotId, tx, maxAgeMs }: { tag: string; snapshotId: string; tx?: Tx; maxAgeMs?: number },
): Promise<void> => {
  requireBranchName(tag);
  await commitTable(lake, parseTableName(name), tx, async ({ metadata }) => {
    const known = metadata.refs[tag];
    if (known?.type === 'tag' && known['snapshot-id'] === snapshotId) return null;
    if (known) throw isTaken(name, tag);
    snapshotById(metadata, snapshotId);
    const age = maxAgeMs === undefined ? {} : { 'max-ref-age-ms': maxAgeMs };
    return {
      ...metadata,
      refs: { ...metadata.refs, [tag]: { 'snapshot-id': snapshotId, type: 'tag', ...age } },
    };
  });
};

/**
 * Drops a branch, with the snapshots and files that only it uses. A crash midway leaves orphan files for
 * `removeOrphans`. A missing branch is not an error.
 */
export const dropBranch = (lake: Lake, name: string, branch: string): Promise<Expired> => {
  requireBranchName(branch);
  return removeSnapshots(lake, name, (metadata) =>
    metadata.refs[branch]?.type === 'branch' ? withoutRefs(metadata, [branch]) : null,
  );
};

/** Drops branches and tags that have exceeded their maximum age, such as those left by killed processes. */
export const dropExpiredBranches = (lake: Lake, name: string): Promise<Expired> =>
  removeSnapshots(lake, name, (metadata) => {
    const expired = expiredRefs(metadata, lake.clock());
    return expired.length === 0 ? null : withoutRefs(metadata, expired);
  });
