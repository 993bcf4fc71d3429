/** What PostgreSQL records about transforms besides their runs and staleness: their files. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type Definition, transformOwner } from '../lake/lake.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { loadTransforms } from './folder.ts';

/** A transform's SQL file, as recorded in PostgreSQL by a command or a worker that read its folder. */
export type KnownFile = {
  readonly table: string;
  readonly folder: string;
  readonly path: string;
  /** Whether the file is in the folder that workers read, so that its table is refreshed automatically. */
  readonly isScheduled: boolean;
  readonly isRemoved: boolean;
};

export const knownFiles = async (db: Db): Promise<KnownFile[]> => {
  const { rows } = await db.query<KnownFile>(
    `SELECT table_name AS table, folder, path, is_scheduled AS "isScheduled", is_removed AS "isRemoved"
     FROM transform_files ORDER BY table_name`,
  );
  return rows;
};

/** The LASTRO_TRANSFORMS folder of the current process, and the files in it. */
export type FolderView = {
  readonly folder: string | undefined;
  readonly files: readonly Pick<Definition, 'table' | 'path'>[];
  readonly isWorker: boolean;
};

/**
 * Whether a recorded SQL file has been deleted. A file missing from this process's folder may still exist: a user may
 * run a command in a local checkout, while the workers read another folder or run on another machine.
 */
export const isGone = (known: KnownFile, { files, isWorker }: FolderView): boolean => {
  if (files.some(({ table }) => table === known.table)) return false;
  if (known.isRemoved || (isWorker && known.isScheduled)) return true;

  return existsSync(known.folder) && !existsSync(join(known.folder, known.path));
};

/**
 * Marks a transform's file as removed, and resolves its alerts, including any for a failed run. Also marks the table as
 * stale, so that it is rebuilt if the file is restored.
 */
const retire = async (db: Db, table: string): Promise<void> => {
  await db.query(
    `WITH alerts AS (DELETE FROM transform_alerts WHERE table_name = $1),
       failures AS (UPDATE runs SET details = details || '{"isRetired": true}'
                    WHERE kind = $2 AND subject = $1 AND state = 'failed'),
       file AS (UPDATE transform_files SET is_removed = true, is_scheduled = false WHERE table_name = $1)
     SELECT mark_sql_model($1, NULL)`,
    [table, transformOwner],
  );
};

/**
 * Records a folder's files, and marks deleted files as removed. Once a worker has recorded which folder a file is in, a
 * user's command that runs with another folder does not change that record.
 */
export const recordFiles = async (db: Db, view: FolderView): Promise<void> => {
  const { folder = '.', files, isWorker } = view;
  await db.query(
    `INSERT INTO transform_files AS f (table_name, path, folder, is_scheduled)
     SELECT *, $3::text, $4::boolean FROM unnest($1::text[], $2::text[]) ORDER BY 1
     ON CONFLICT (table_name) DO UPDATE SET folder = $3, is_scheduled = $4, is_removed = false
     WHERE ($4 OR NOT f.is_scheduled) AND f IS DISTINCT FROM excluded`,
    [files.map(({ table }) => table), files.map(({ path }) => path), resolve(folder), isWorker],
  );

  for (const known of await knownFiles(db))
    if (!known.isRemoved && isGone(known, view)) await retire(db, known.table);
};

/** Returns the file that still declares a table, in `folder` or in the workers' folder. */
export const transformFileOf = async (
  { db, folder }: { readonly db: Db; readonly folder: string | undefined },
  table: string,
): Promise<string | undefined> => {
  const files = await loadTransforms(folder);
  const own = files.find((file) => file.table === table);
  if (own) return join(folder ?? '', own.path);

  const known = (await knownFiles(db)).find((file) => file.table === table);
  const isKept = known?.isScheduled && !isGone(known, { folder, files, isWorker: false });
  return isKept ? join(known.folder, known.path) : undefined;
};
