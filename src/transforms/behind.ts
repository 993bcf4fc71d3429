import { removedDefinitionsSql } from '../lake/lake.ts';
import type { Db } from '../platform/postgres/pool.ts';

/** Selects each publication's `name` with each `source`: a table that it lists, or that one of its views reads. */
export const publishedTablesSql = `SELECT name, source FROM publications LEFT JOIN publication_copies c USING (name),
    LATERAL (SELECT unnest(publications.tables) UNION SELECT jsonb_path_query(c.tables, '$[*].reads[*].table') #>> '{}') s (source)
  WHERE removed_at IS NULL`;

/** Selects the derived tables that are stale although a worker has tried to build them since their last build. */
const failedBuildsSql = `SELECT DISTINCT m.table_name FROM runs r JOIN sql_models m ON r.kind = 'transform' AND m.table_name = r.subject
  WHERE r.state = 'failed' AND NOT r.interactive AND NOT r.details ? 'isRetired' AND r.finished_at > m.built_at
    AND m.table_name IN (SELECT table_name FROM sql_model_stale)
    AND m.table_name NOT IN (SELECT table_name FROM declared_tables GROUP BY 1 HAVING every(removed_at IS NOT NULL))`;

/**
 * Defines `reached (source, name)`: the tables that lack data, each with the source at fault, which may be itself.
 *
 * A pipeline has failed while a window has failed or used up its attempts. A consolidation has failed if its latest run
 * ended before it had loaded its events, which is when it stores its counts. A table whose definition was removed gets
 * no data either, unless another definition has taken its place. `$1` names the pipelines whose files do not load.
 */
const reachedSql = `WITH RECURSIVE removed AS (
    SELECT * FROM (${removedDefinitionsSql}) d
    WHERE table_name NOT IN (SELECT table_name FROM declared_tables WHERE removed_at IS NULL)
  ), pipelines (pipeline) AS (
    SELECT pipeline FROM intervals i JOIN runs r USING (run_id)
    WHERE i.state <> 'done' AND (i.state = 'failed' OR (i.state = 'hole' AND attempts >= max_attempts))
      AND r.kind = 'pipeline' AND NOT r.details ? 'isRetired'
    UNION SELECT substring(owner FROM '^pipeline (.+)') FROM removed WHERE owner LIKE 'pipeline %'
    UNION SELECT unnest($1::text[])
  ), failed (source, name) AS (
    SELECT 'silver.' || pipeline,
      unnest(ARRAY['silver.' || pipeline, 'silver.' || pipeline || '_historico', 'bronze.' || pipeline, 'mudancas.' || pipeline])
    FROM pipelines
    UNION
    SELECT name, name FROM (SELECT DISTINCT unnest(reads) AS name FROM sql_models) sources
    WHERE (SELECT state = 'failed' AND counts IS NULL AND NOT details ? 'isRetired' FROM runs
           WHERE kind = 'consolidate' AND subject = name AND (state = 'done' OR (state = 'failed' AND NOT interactive))
           ORDER BY seq DESC LIMIT 1)
    UNION SELECT table_name, table_name FROM removed
    UNION SELECT table_name, table_name FROM (${failedBuildsSql}) builds
  ), reached (source, name) AS (
    SELECT * FROM failed UNION SELECT source, table_name FROM reached JOIN sql_models ON name = ANY (reads)
  )`;

const sourcesByName = async (
  db: Db,
  sql: string,
  skipped: readonly string[] = [],
): Promise<Map<string, string[]>> => {
  const { rows } = await db.query<{ name: string; sources: string[] }>(`${reachedSql} ${sql}`, [skipped]);
  return new Map(rows.map(({ name, sources }) => [name, sources]));
};

/**
 * Returns the derived tables that lack data because a table upstream could not be fetched or built, or has lost its
 * definition, each with those tables, such as `silver.cambio`.
 * @param skipped the pipelines whose files do not load, which the database does not know
 */
export const tablesBehind = (db: Db, skipped: readonly string[] = []): Promise<Map<string, string[]>> =>
  sourcesByName(
    db,
    `SELECT name, array_agg(source ORDER BY source) AS sources FROM reached JOIN sql_models ON table_name = name
     WHERE hash IS NOT NULL AND name <> source AND name NOT IN (SELECT table_name FROM removed) GROUP BY 1 ORDER BY 1`,
    skipped,
  );

/** Like `tablesBehind`, for publications. */
export const publicationsBehind = (db: Db): Promise<Map<string, string[]>> =>
  sourcesByName(
    db,
    `SELECT p.name, array_agg(DISTINCT r.source) AS sources
     FROM (${publishedTablesSql}) p JOIN reached r ON r.name = p.source GROUP BY 1`,
  );

/** Returns the tables that workers have recorded as having lost their definition. */
export const recordedRemovals = async (db: Db): Promise<string[]> => {
  const { rows } = await db.query<{ table_name: string }>(removedDefinitionsSql);
  return rows.map((row) => row.table_name);
};

/** Returns the derived tables that keep outdated rows, because a worker's build of them failed. */
const failedBuilds = async (db: Db): Promise<string[]> => {
  const { rows } = await db.query<{ table_name: string }>(failedBuildsSql);
  return rows.map((row) => row.table_name);
};

/** Why tables are at fault. One that is in neither list could not be fetched. */
export type BehindCauses = { readonly removed: readonly string[]; readonly unbuilt: readonly string[] };

export const behindCauses = async (db: Db): Promise<BehindCauses> => ({
  removed: await recordedRemovals(db),
  unbuilt: await failedBuilds(db),
});

export const describeBehind = (sources: readonly string[], { removed, unbuilt }: BehindCauses): string => {
  const causeOf = (source: string): string => {
    if (removed.includes(source)) {
      return 'no definition builds';
    }
    return unbuilt.includes(source) ? 'could not build' : 'could not fetch';
  };

  const causes = [...Map.groupBy(sources, causeOf)].map(([cause, tables]) => `${cause} ${tables.join(', ')}`);
  return `behind: ${causes.sort().join('; ')}`;
};
