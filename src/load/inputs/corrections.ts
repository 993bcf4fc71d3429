import { deletionAfter } from '../../lake/lake.ts';
import type { LoadedFile } from '../journal.ts';
import { recordedName } from '../sources/files.ts';
import type { Work } from '../work.ts';
import type { SourceFile } from './input.ts';

/** Whether a load gave a file's rows precedence over those of a loaded file that comes later in `paths`. */
const isOutOfOrder = (loaded: readonly LoadedFile[], paths: readonly string[]): boolean => {
  const known = new Set<string>();

  for (const files of Map.groupBy(loaded, ({ runId }) => runId).values()) {
    const applied = files.map(({ name }) => name);
    for (const name of applied) {
      known.add(name);
    }

    const inOrder = paths.slice(paths.indexOf(applied[0] ?? '')).filter((path) => known.has(path));
    if (inOrder.join('\n') !== applied.join('\n')) {
      return true;
    }
  }
  return false;
};

/**
 * Whether anything but these files, in their order, may have changed the table since the first of them was loaded: a file
 * that is not among them, one of them that was loaded out of turn, a deletion or an erasure.
 */
export const isCorrected = async (
  { deps: { pool }, request, target: { loaded } }: Work,
  files: readonly SourceFile[],
): Promise<boolean> => {
  const paths = new Set(files.map(({ name }) => recordedName(name)));
  const since = loaded.slice(loaded.findIndex(({ name }) => paths.has(name)));
  if (since.some(({ name }) => !paths.has(name)) || isOutOfOrder(since, [...paths])) {
    return true;
  }

  const runIds = [...new Set(since.map(({ runId }) => runId))];
  if (await deletionAfter(pool, request.table, runIds)) {
    return true;
  }

  // A receipt of release 0.7.0 or earlier names no tables, so it counts for all.
  const { rows } = await pool.query<{ mayBeErased: boolean }>(
    `SELECT began IS NULL OR EXISTS (SELECT FROM erasure_receipts WHERE erased_at >= began AND coalesce(outcome->'erasedByTable' ? $2, true)) AS "mayBeErased"
     FROM (SELECT min(started_at) AS began FROM runs WHERE run_id = ANY ($1)) loads`,
    [runIds, request.table],
  );
  return rows.some(({ mayBeErased }) => mayBeErased);
};
