import { formatTableName, planFiles, type RewriteDeps, scanRanges, type Table } from '../../lake/lake.ts';
import { allRows, quoteText } from '../../platform/duckdb/session.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import type { Quarantined, QuarantinedWithBytes } from './quarantine.ts';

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

/**
 * Returns the entries that were cut off, and that a later version of their file gave whole: the table has a document at
 * the same place that begins with the entry's bytes. A name that is reused for other content does not count.
 */
export const completedEntries = async (
  deps: RewriteDeps & { readonly pool: Db },
  table: Table,
  entries: readonly QuarantinedWithBytes[],
): Promise<QuarantinedWithBytes[]> => {
  const otherVersions = await runsOfOtherVersions(deps.pool, formatTableName(table.name), entries);
  const rewritten = entries.filter(({ id }) => otherVersions.has(id));
  if (rewritten.length === 0) {
    return [];
  }

  const runs = [...new Set([...otherVersions.values()].flat())];
  const plan = await planFiles(deps.lake, table, { filter: [{ column: 'run_id', op: 'in', values: runs }] });
  using stored = await scanRanges(deps, plan);
  const places = rewritten.map((entry) => quoteText(`${urlOf(entry)}#${entry.position}`));
  const found = await allRows(
    deps.session.connection,
    `SELECT source || '/' || object_key || '#' || position AS place, run_id, document FROM ${stored.relation}
     WHERE place IN (${places.join(', ')})`,
  );
  const documentsAt = Map.groupBy(found, (row) => row['place']);

  return rewritten.filter((entry) =>
    documentsAt.get(`${urlOf(entry)}#${entry.position}`)?.some((row) => {
      const start = Buffer.from(String(row['document'])).subarray(0, entry.raw.length);
      return otherVersions.get(entry.id)?.includes(String(row['run_id'])) && start.equals(entry.raw);
    }),
  );
};
