import { ancestry, rolledBackSnapshots, type Table } from '../lake/lake.ts';
import type { Fence } from '../platform/ledger/leases.ts';
import * as ledger from '../platform/ledger/ledger.ts';
import type { Db, Tx } from '../platform/postgres/pool.ts';

/** The name that loads use as their run kind, ledger pipeline and table owner. */
export const loadKind = 'load';

export type LoadedFile = {
  readonly fingerprint: string;
  readonly name: string;
  readonly runId: string;
  /** The zone in which a database evaluated the rows, `none` for a plain table, or null if unrecorded (UTC). */
  readonly sourceZone: string | null;
};

type Run = { readonly runId: string; readonly fence: Fence };

/** The files whose rows are in the table, oldest first. */
export const loadedFiles = async (db: Db, { metadata }: Table): Promise<LoadedFile[]> => {
  const { rows } = await db.query<LoadedFile & { snapshotId: string | null; replacedIn: string | null }>(
    `SELECT fingerprint, name, run_id AS "runId", snapshot_id AS "snapshotId", source_zone AS "sourceZone",
       (SELECT snapshot_id FROM loaded_files r WHERE r.run_id = f.replaced_by LIMIT 1) AS "replacedIn"
     FROM loaded_files f WHERE table_uuid = $1 ORDER BY seq`,
    [metadata['table-uuid']],
  );
  // `lastro table rollback` leaves snapshots behind that are no longer part of the table's history.
  const abandoned = new Set([
    ...rolledBackSnapshots(metadata),
    ...metadata.snapshots.map((snapshot) => snapshot['snapshot-id']),
  ]);
  for (const snapshot of ancestry(metadata, metadata['current-snapshot-id']))
    abandoned.delete(snapshot['snapshot-id']);
  return rows.filter(
    ({ snapshotId, replacedIn }) =>
      !abandoned.has(snapshotId ?? '') && (replacedIn === null || abandoned.has(replacedIn)),
  );
};

/** Records a load's files, in the transaction of its commit. */
export const recordFiles = async (
  tx: Tx,
  table: Table,
  load: {
    runId: string;
    snapshotId: string | undefined;
    replace: boolean;
    files: readonly Omit<LoadedFile, 'runId'>[];
  },
): Promise<void> => {
  const { runId, snapshotId = null, files } = load;
  const uuid = table.metadata['table-uuid'];
  if (load.replace) {
    const replaced = [...new Set((await loadedFiles(tx, table)).map((file) => file.runId))];
    await tx.query('UPDATE loaded_files SET replaced_by = $2 WHERE run_id = ANY ($1)', [replaced, runId]);
  }
  await tx.query(
    `INSERT INTO loaded_files (table_uuid, run_id, snapshot_id, fingerprint, name, source_zone)
     SELECT $1, $2, $3, * FROM unnest($4::text[], $5::text[], $6::text[])`,
    [
      uuid,
      runId,
      snapshotId,
      files.map(({ fingerprint }) => fingerprint),
      files.map(({ name }) => name),
      files.map(({ sourceZone }) => sourceZone),
    ],
  );
};

/**
 * Records a load as a time interval in the pipeline ledger. Loads have no schedule, so each interval starts
 * where the previous one ended and leaves no gap.
 */
export const recordInterval = async (
  tx: Tx,
  table: string,
  run: Run & { at: Date },
  output: ledger.Json,
): Promise<void> => {
  const { runId, fence, at } = run;
  const { rows } = await tx.query<{ last: Date | null }>(
    'SELECT max(window_to) AS last FROM intervals WHERE pipeline = $1 AND source = $2',
    [loadKind, table],
  );
  const from = rows[0]?.last ?? new Date(at.getTime() - 1);
  const to = new Date(Math.max(at.getTime(), from.getTime() + 1));
  const { intervals } = await ledger.plan(tx, { pipeline: loadKind, source: table, windows: [{ from, to }] });
  for (const { id } of intervals) {
    await ledger.start(tx, { id, fence, runId });
    await ledger.markDone(tx, { id, fence, runId, output });
  }
};

/** Records that a load was undone, so that its files can be loaded again. */
export const recordRollback = async (tx: Tx, { runId, fence }: Run): Promise<void> => {
  await tx.query('DELETE FROM loaded_files WHERE run_id = $1', [runId]);
  await tx.query('UPDATE loaded_files SET replaced_by = NULL WHERE replaced_by = $1', [runId]);
  await tx.query(`UPDATE runs SET state = 'rolled_back' WHERE run_id = $1`, [runId]);
  const { rows } = await tx.query<{ id: string }>(
    'SELECT id FROM intervals WHERE pipeline = $1 AND run_id = $2',
    [loadKind, runId],
  );
  // Mark the ledger interval as done, not as missing data: nothing is missing, and a missing interval would
  // raise an alert that no later load clears.
  for (const { id } of rows) {
    await ledger.reopen(tx, { id, fence, to: 'planned', reason: `run ${runId} was rolled back` });
    await ledger.start(tx, { id, fence, runId });
    await ledger.markDone(tx, { id, fence, runId, output: { rolledBack: true } });
  }
};
