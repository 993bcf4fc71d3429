import { deletionAfter } from '../../lake/lake.ts';
import { recordedName, sourceLabel } from '../sources/files.ts';
import type { Work } from '../work.ts';
import type { SourceFile } from './input.ts';

/**
 * Whether anything but these files may have changed the table since the first of them was loaded: a file that is not among
 * them, a load of another source, a deletion or an erasure.
 */
export const isCorrected = async (
  { deps: { pool }, request, target: { loaded } }: Work,
  files: readonly SourceFile[],
): Promise<boolean> => {
  const paths = new Set(files.map(({ name }) => recordedName(name)));
  const since = loaded.slice(loaded.findIndex(({ name }) => paths.has(name)));
  const runIds = [...new Set(since.map(({ runId }) => runId))];
  if (since.some(({ name }) => !paths.has(name)) || (await deletionAfter(pool, request.table, runIds))) {
    return true;
  }

  // A receipt of release 0.7.0 or earlier names no tables, so it counts for all.
  const { rows } = await pool.query<{ sources: string[] | null; isErased: boolean }>(
    `SELECT sources, EXISTS (SELECT FROM erasure_receipts WHERE erased_at >= began AND coalesce(outcome->'erasedByTable' ? $2, true)) AS "isErased"
     FROM (SELECT array_agg(DISTINCT source) AS sources, min(started_at) AS began FROM runs WHERE run_id = ANY ($1)) loads`,
    [runIds, request.table],
  );

  const own = 'url' in request.from ? undefined : recordedName(sourceLabel(request.from));
  const isOther = (source: string): boolean => recordedName(source) !== own;
  return rows.some(({ sources, isErased }) => isErased || (sources?.some(isOther) ?? true));
};
