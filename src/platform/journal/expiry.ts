import { mapSettled } from '../concurrency.ts';
import type { Db } from '../postgres/pool.ts';
import { recentPrefix, type Stores, segmentFolder } from './state.ts';

/**
 * Returns the retention in days of the order desk's journal entries. It exceeds that of Lastro's backups, and
 * Aurora's maximum of 35 days.
 */
export const recentEntryDays = (backupKeepDays: number): number => Math.max(35, backupKeepDays) + 1;

/**
 * Deletes the recovery journal's old checkpoints, and up to 500 of its segments (stored batches of entries)
 * that hold only order desk entries and are too old for any restore to need. The stored results of
 * reconciliations repeat such entries, and are kept for as many days.
 */
export const expireSegments = async ({ db, store }: Stores, days: number): Promise<void> => {
  // Checkpoints (journal publications without entries) are kept for a day, because in a replica of the object
  // store the `journal/head` pointer may still name an old one.
  await db.query(`DELETE FROM journal_segments WHERE checkpoint AND created_at < now() - interval '1 day'`);
  await db.query('DELETE FROM reconciliations WHERE finished_at < now() - make_interval(days => $1)', [days]);
  const { rows } = await db.query<{ id: string }>(
    `SELECT segment_id AS id FROM journal_segments
     WHERE created_at < now() - make_interval(days => $1) AND starts_with(segment_id, $2) ORDER BY created_at LIMIT 500`,
    [days, recentPrefix],
  );
  if (rows.length === 0) return;
  // Delete journal segments from the object store before their rows in `journal_segments`: a stored segment
  // that the database does not list would be taken as a sign of a database restore.
  await mapSettled(rows, 8, ({ id }) => store.remove(`${segmentFolder}${id}`));
  await db.query('DELETE FROM journal_segments WHERE segment_id = ANY ($1)', [rows.map(({ id }) => id)]);
};

/**
 * Whether the database was restored to so old a state that journal entries written since then may have
 * expired.
 */
export const predatesRecentEntries = async (db: Db, days: number): Promise<boolean> => {
  const { rows } = await db.query<{ old: boolean | null }>(
    'SELECT max(created_at) < now() - make_interval(days => $1) AS old FROM journal_segments',
    [days],
  );
  return rows[0]?.old === true;
};
