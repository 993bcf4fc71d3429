import type { Db } from '../../../platform/postgres/pool.ts';
import { readHolds } from '../../../platform/privacy/holds.ts';
import { messageOf } from '../../../shared/errors.ts';
import { defineNotice, type Notice } from '../../../shared/notice.ts';
import { plainCount } from '../../../shared/wording/counted.ts';
import { formatTableName } from '../../iceberg/catalog.ts';
import { planFiles } from '../../iceberg/scan/scan.ts';
import type { LakeHolds, Table } from '../../iceberg/table.ts';
import type { RewriteDeps } from '../../maintenance/compact.ts';
import { countRows } from '../../maintenance/matching-files.ts';
import { heldCopyText } from '../holds/holds.ts';
import type { RowCondition } from './condition.ts';

/**
 * The `kind` of runs that delete rows, by `lastro table delete` or by retention. The run's `subject`
 * is the table's name.
 */
export const deletionKind = 'delete';

/**
 * Returns the run id of a table's latest deletion that has not been undone. With `runIds`, considers only deletions
 * after the earliest of those runs.
 */
export const deletionAfter = async (
  db: Db,
  table: string,
  runIds?: readonly string[],
  except: readonly string[] = [],
): Promise<string | undefined> => {
  const { rows } = await db.query<{ runId: string }>(
    `SELECT run_id AS "runId" FROM runs
     WHERE kind = $1 AND subject = $2 AND state = 'done' AND run_id <> ALL ($4)
       AND ($3::text[] IS NULL OR seq > (SELECT min(seq) FROM runs WHERE run_id = ANY ($3)))
     ORDER BY seq DESC LIMIT 1`,
    [deletionKind, table, runIds, except],
  );
  return rows[0]?.runId;
};

/**
 * Returns the run ids of a table's earlier deletions that removed no row matching the condition. Omits a deletion that
 * cannot be checked, because the snapshot before or after it has expired, or the condition's `columns` have
 * changed since.
 */
export const deletionsOutside = async (
  deps: RewriteDeps & { readonly pool: Db },
  table: Table,
  { sql, filter }: RowCondition,
  columns: readonly string[],
): Promise<string[]> => {
  const { metadata } = table;
  const fieldsAt = (schemaId: number | undefined): string | undefined =>
    metadata.schemas
      .find((schema) => schema['schema-id'] === schemaId)
      ?.fields.filter(({ name }) => columns.includes(name))
      .map(({ id, name, type }) => `${id} ${name} ${type}`)
      .join();
  const parents = new Map(
    metadata.snapshots
      .filter((snapshot) => fieldsAt(snapshot['schema-id']) === fieldsAt(metadata['current-schema-id']))
      .map((snapshot) => [snapshot['snapshot-id'], snapshot['parent-snapshot-id']]),
  );
  const { rows: deletions } = await deps.pool.query<{ runId: string; after: string }>(
    `SELECT run_id AS "runId", details->'snapshots'->>subject AS after FROM runs
     WHERE kind = $1 AND subject = $2 AND state = 'done' AND details->'snapshots'->>subject = ANY ($3)`,
    [deletionKind, formatTableName(table.name), [...parents.keys()]],
  );
  const countAt = async (snapshotId: string): Promise<number | undefined> =>
    (await countRows(deps, await planFiles(deps.lake, table, { snapshotId, filter }), [sql]))[0];

  const outside: string[] = [];
  for (const { runId, after } of deletions) {
    const before = parents.get(after);
    if (before && parents.has(before) && (await countAt(before)) === (await countAt(after)))
      outside.push(runId);
  }
  return outside;
};

/**
 * Records that a run replaced rows of a table or reloaded a file. This prevents undoing the table's earlier deletions,
 * which could restore outdated or duplicate rows.
 * @param unrelated the deletions that concern other rows, and so can still be undone
 */
export const markSuperseding = async (
  db: Db,
  table: string,
  runId: string,
  unrelated: readonly string[] = [],
): Promise<void> => {
  if (await deletionAfter(db, table))
    await db.query('UPDATE runs SET details = details || $2::jsonb WHERE run_id = $1', [
      runId,
      JSON.stringify({ supersedes: true, unrelated }),
    ]);
};

export const readAgainNotice = defineNotice({
  code: 'lake.file_read_again',
  harmlessBecause:
    'The user delivered the file again, erased people still stay out, and a rollback undoes the run.',
  message: ({ files: [first, ...others], deletion }: { files: readonly string[]; deletion: string }) =>
    `${first}${others.length > 0 ? ` and ${plainCount(others.length, 'more file')} are` : ' is'} read again, which brings back any rows deleted since (last by ${deletion}); repeat lastro table delete if they must stay out`,
});

const heldRowsKeptNotice = defineNotice({
  code: 'lake.held_rows_kept',
  harmlessBecause: 'It reports that the held rows were copied, as the hold requires.',
  message: heldCopyText,
});

const heldRowsPendingNotice = defineNotice({
  code: 'lake.held_rows_pending',
  harmlessBecause: "The rows stay in the table's earlier snapshots, and maintenance tries again.",
  message: ({ problem, cause }: { problem: string; cause: string }) =>
    `${problem}, and maintenance will try again: ${cause}`,
});

/** Preserves the rows under a legal hold that a commit removed from a table, and returns notices for the user. */
export const heldCopyNotices = async (
  { lake, pool }: { lake: { holds?: Pick<LakeHolds, 'keep'> | undefined }; pool: Db },
  table: string,
): Promise<Notice[]> => {
  try {
    return ((await lake.holds?.keep(table)) ?? []).map(heldRowsKeptNotice);
  } catch (error) {
    const mayBeHeld = await readHolds(pool).then(
      (holds) => holds.length > 0,
      () => true,
    );
    const problem = mayBeHeld
      ? 'replaced rows under a legal hold are not copied yet'
      : 'the codes in replaced rows are not recorded for later erasures yet';
    return [heldRowsPendingNotice({ problem, cause: messageOf(error) })];
  }
};
