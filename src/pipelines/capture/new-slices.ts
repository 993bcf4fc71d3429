import type { Db } from '../../platform/postgres/pool.ts';
import type { Pipeline, Slice } from '../definition/declaration.ts';
import { declaredStart } from '../definition/fetched-as.ts';

/**
 * Returns each slice's `{since}`. All slices share one cursor, which says nothing about a slice that the latest merged
 * read lacked, so that one starts from the first window.
 */
export const sinceOfSlices = async (
  db: Db,
  { pipeline }: { readonly pipeline: Pipeline },
  since: Date | undefined,
): Promise<(slice: Slice) => Date | undefined> => {
  const start = declaredStart(pipeline);
  if (!since || !start || since <= start || !pipeline.slices?.length) return () => since;

  const { rows } = await db.query<{ slice: Slice }>(
    `SELECT DISTINCT slice FROM pipeline_captures WHERE refused IS NULL AND set_id = (
       SELECT set_id FROM pipeline_sets WHERE pipeline = $1 AND state = 'merged' AND watermark IS NOT NULL
       ORDER BY completed_at DESC LIMIT 1)`,
    [pipeline.name],
  );
  const wasRead = (slice: Slice): boolean =>
    rows.some((read) => Object.entries(slice).every(([name, value]) => read.slice[name] === value));
  return (slice) => (rows.length === 0 || wasRead(slice) ? since : start);
};
