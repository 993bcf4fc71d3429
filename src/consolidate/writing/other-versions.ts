import type { Db } from '../../platform/postgres/pool.ts';
import type { Quarantined } from './quarantine.ts';

const urlOf = ({ source, objectKey }: Quarantined): string => `${source}/${objectKey}`;

/**
 * Finds the quarantine entries whose file was later ingested with different content. Maps each one's id to the runs
 * that ingested the file's other versions. Earlier versions count, since a later one stores only what they lacked.
 */
export const runsOfOtherVersions = async (
  db: Db,
  table: string,
  entries: readonly Quarantined[],
): Promise<ReadonlyMap<string, readonly string[]>> => {
  const urls = [...new Set(entries.map(urlOf))];
  const folders = [...new Set(urls.map((url) => url.slice(0, url.lastIndexOf('/') + 1)))];
  const { rows } = await db.query<{ url: string; hash: string; runId: string }>(
    `SELECT folder || name AS url, hash, run_id AS "runId"
     FROM consolidate_objects JOIN consolidate_batches USING (run_id, batch), unnest(names, hashes) AS o (name, hash)
     WHERE table_name = $1 AND folder = ANY ($2) AND folder || name = ANY ($3)
     ORDER BY committed_at`,
    [table, folders, urls],
  );
  const versionsOf = Map.groupBy(rows, ({ url }) => url);

  const runs = new Map<string, string[]>();
  for (const entry of entries) {
    const versions = versionsOf.get(urlOf(entry)) ?? [];
    const own = versions.findIndex(({ runId }) => runId === entry.runId);
    const differs = ({ hash }: { hash: string }): boolean => hash !== versions[own]?.hash;
    if (versions.slice(own + 1).some(differs)) {
      const others = versions.filter(differs).map(({ runId }) => runId);
      runs.set(entry.id, others);
    }
  }
  return runs;
};
