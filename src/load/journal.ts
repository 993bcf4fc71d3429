import { ancestry, rolledBackSnapshots, type Table } from '../lake/lake.ts';
import type { Fence } from '../platform/ledger/leases.ts';
import * as ledger from '../platform/ledger/ledger.ts';
import type { Db, Tx } from '../platform/postgres/pool.ts';

/** The name that loads use as their run kind, ledger pipeline and table owner. */
export const loadKind = 'load';

/** A fingerprint begins with this many characters of the content's SHA-256. */
export const hashLength = 64;

/** The column values that all rows of a file share, such as a date from its name; see `replacing/file-values.ts`. */
export type FileValues = Readonly<Record<string, string | null>>;

/** The name of a data file that has only one loaded file's rows, or the range of those rows in a shared data file. */
export type WrittenRows = string | { readonly name: string; readonly first: number; readonly rows: number };

export type LoadedFile = {
  readonly seq: string;
  /** Null if release 0.7.0 or an earlier one loaded the file. */
  readonly values: FileValues | null;
  readonly fingerprint: string;
  readonly name: string;
  /** The paths of the files that `--replace-by` skipped because they had the same content. */
  readonly copies: readonly string[] | null;
  /** For each column in the file, in order, the Iceberg field id of its table column. Null if not recorded. */
  readonly columnIds: readonly number[] | null;
  /** Whether the last row had no line ending and was quarantined. Null if not recorded. */
  readonly endsMidRow: boolean | null;
  /** The file's size. Null if not recorded. */
  readonly bytes: number | null;
  /** Where its rows were written. Null if unknown. */
  readonly dataFiles: readonly WrittenRows[] | null;
  readonly runId: string;
  /**
   * The time zone in which the source database evaluated the view or query. `none` if the source was an ordinary
   * table. Null if no zone was recorded, in which case UTC is assumed.
   */
  readonly sourceZone: string | null;
};

type Run = { readonly runId: string; readonly fence: Fence };

export type RecordedFile = LoadedFile & {
  readonly snapshotId: string | null;
  /** The run that replaced the file's rows, and that run's snapshot. */
  readonly replacedBy: string | null;
  readonly replacedIn: string | null;
  /** True if the user loaded other files in place of this file, which may still exist; see `replacing/outdated.ts`. */
  readonly isReplacedByChoice: boolean | null;
};

/** Returns what follows the content's hash in a workbook's fingerprint: each sheet counts as a separate file. */
export const sheetIn = ({ fingerprint }: Pick<LoadedFile, 'fingerprint'>): string =>
  fingerprint.slice(hashLength).split('\n')[0] ?? '';

/** Returns every path at which a loaded file's content was seen. */
export const pathsOf = ({ name, copies }: Pick<LoadedFile, 'name' | 'copies'>): string[] => [
  name,
  ...(copies ?? []),
];

/** The files that were loaded into the table, oldest first, including those that were replaced since. */
export const recordedFiles = async (db: Db, { metadata }: Table): Promise<RecordedFile[]> => {
  const { rows } = await db.query<RecordedFile>(
    `SELECT seq, file_values AS "values", copies, column_ids AS "columnIds", ends_mid_row AS "endsMidRow",
       bytes::float8, data_files AS "dataFiles", replaced_by AS "replacedBy", replaced_by_choice AS "isReplacedByChoice",
       fingerprint, name, run_id AS "runId", snapshot_id AS "snapshotId", source_zone AS "sourceZone",
       (SELECT snapshot_id FROM loaded_files r WHERE r.run_id = f.replaced_by LIMIT 1) AS "replacedIn"
     FROM loaded_files f WHERE table_uuid = $1 ORDER BY seq`,
    [metadata['table-uuid']],
  );
  return rows;
};

/** Separates the files that count as loaded from those that a later load replaced. Both lists are oldest first. */
export const fileHistory = async (
  db: Db,
  table: Table,
): Promise<Record<'loaded' | 'replaced', RecordedFile[]>> => {
  const { metadata } = table;
  const rows = await recordedFiles(db, table);

  // `lastro table rollback` leaves snapshots behind that are no longer part of the table's history.
  const abandoned = new Set([
    ...rolledBackSnapshots(metadata),
    ...metadata.snapshots.map((snapshot) => snapshot['snapshot-id']),
  ]);
  for (const snapshot of ancestry(metadata, metadata['current-snapshot-id']))
    abandoned.delete(snapshot['snapshot-id']);

  const { loaded = [], replaced = [] } = Object.groupBy(
    rows.filter(({ snapshotId }) => !abandoned.has(snapshotId ?? '')),
    ({ replacedIn }) => (replacedIn === null || abandoned.has(replacedIn) ? 'loaded' : 'replaced'),
  );
  return { loaded, replaced };
};

/**
 * Returns the table's loaded files that were neither replaced nor rolled back, oldest first. Deleting a file's rows
 * from the table does not remove the file from this list.
 */
export const loadedFiles = async (db: Db, table: Table): Promise<LoadedFile[]> =>
  (await fileHistory(db, table)).loaded;

/** Records that the file at `path` has the content of a loaded file. */
export const recordCopy = async (
  db: Db,
  { runId, name, fingerprint }: Pick<LoadedFile, 'runId' | 'name' | 'fingerprint'>,
  path: string,
): Promise<void> => {
  await db.query(
    `UPDATE loaded_files SET copies = coalesce(copies, '[]') || to_jsonb($4::text)
     WHERE run_id = $1 AND name = $2 AND fingerprint = $3`,
    [runId, name, fingerprint, path],
  );
};

/** Records a load's files, in the transaction of its commit. */
export const recordFiles = async (
  tx: Tx,
  table: Table,
  load: {
    runId: string;
    snapshotId: string | undefined;
    /** The earlier files whose rows the load removes. */
    superseded: readonly LoadedFile[];
    isByChoice: (superseded: LoadedFile) => boolean;
    files: readonly Omit<LoadedFile, 'runId' | 'seq' | 'copies'>[];
  },
): Promise<void> => {
  const { runId, snapshotId = null, files } = load;
  const uuid = table.metadata['table-uuid'];

  await tx.query(
    'UPDATE loaded_files SET replaced_by = $2, replaced_by_choice = seq = ANY ($3) WHERE seq = ANY ($1)',
    [
      load.superseded.map(({ seq }) => seq),
      runId,
      load.superseded.filter(load.isByChoice).map(({ seq }) => seq),
    ],
  );
  await tx.query(
    `INSERT INTO loaded_files (table_uuid, run_id, snapshot_id, fingerprint, name, source_zone, file_values, column_ids, ends_mid_row, bytes, data_files)
     SELECT $1, $2, $3, fingerprint, name, zone, file_values, string_to_array(ids, ',')::int[], ends_mid_row, bytes, data_files
     FROM unnest($4::text[], $5::text[], $6::text[], $7::jsonb[], $8::text[], $9::boolean[], $10::bigint[], $11::jsonb[])
       f (fingerprint, name, zone, file_values, ids, ends_mid_row, bytes, data_files)`,
    [
      uuid,
      runId,
      snapshotId,
      files.map(({ fingerprint }) => fingerprint),
      files.map(({ name }) => name),
      files.map(({ sourceZone }) => sourceZone),
      files.map(({ values }) => JSON.stringify(values)),
      files.map(({ columnIds }) => columnIds?.join() ?? null),
      files.map(({ endsMidRow }) => endsMidRow),
      files.map(({ bytes }) => bytes),
      files.map(({ dataFiles }) => dataFiles && JSON.stringify(dataFiles)),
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
  await tx.query(
    'UPDATE loaded_files SET replaced_by = NULL, replaced_by_choice = NULL WHERE replaced_by = $1',
    [runId],
  );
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

/** Deletes the list of a dropped table's files. */
export const forgetLoadedFiles = async (tx: Tx, { metadata }: Table): Promise<void> => {
  await tx.query('DELETE FROM loaded_files WHERE table_uuid = $1', [metadata['table-uuid']]);
};
