/** Compares a table that lost its entry with those that took its source, as after a rename. */
import type { Db } from '../platform/postgres/pool.ts';
import { plainCount } from '../shared/wording/counted.ts';
import { pipeline } from './runs.ts';

type Successor = { readonly name: string; readonly files: number; readonly replays: number };

/** Returns a sentence for each other table of the same source that lacks events of this one. */
export const lackedBySuccessors = async (db: Db, table: string): Promise<string[]> => {
  const { rows } = await db.query<Successor>(
    `SELECT name,
       (SELECT count(*) FROM (
          SELECT object, hash FROM consolidated_objects WHERE table_name = $2
          EXCEPT SELECT object, hash FROM consolidated_objects WHERE table_name = name) lacked)::int AS files,
       (SELECT count(*) FROM consolidate_replays r WHERE table_name = $2 AND NOT EXISTS (
          SELECT FROM consolidate_replays WHERE table_name = name AND quarantine_id = r.quarantine_id))::int AS replays
     FROM (SELECT DISTINCT subject AS name FROM runs
           WHERE kind = $1 AND subject <> $2 AND counts IS NOT NULL
             AND source IN (SELECT source FROM runs WHERE kind = $1 AND subject = $2)
             AND subject IN (SELECT table_name FROM declared_tables WHERE removed_at IS NULL)) successors
     ORDER BY 1`,
    [pipeline, table],
  );

  return rows.flatMap(({ name, files, replays }) => {
    const lacked = [
      ...(files > 0 ? [`${plainCount(files, 'file')} that the source no longer has`] : []),
      ...(replays > 0
        ? [plainCount(replays, 'replayed quarantine entry', 'replayed quarantine entries')]
        : []),
    ];
    return lacked.length > 0
      ? `${name} reads the same source, but it and its domains lack the events of ${lacked.join(' and ')}.`
      : [];
  });
};
