import { countRepeatedKeys } from '../../../lake/lake.ts';
import { type DuckSession, quoteName, quoteText } from '../../../platform/duckdb/session.ts';
import type { Db } from '../../../platform/postgres/pool.ts';
import { maxShrinkPercent } from '../../../shared/completeness.ts';
import { sumOf } from '../../../shared/sum.ts';
import { plainCount } from '../../../shared/wording/counted.ts';
import type { FullSnapshot, Pipeline, Slice } from '../../definition/declaration.ts';
import { isDeclaredSlice } from '../../definition/windows.ts';
import { PipelineError } from '../../errors.ts';
import { countEach } from '../workspace.ts';

/** Two snapshots of a table as SQL relations (anything valid after FROM), each with one row per key. */
export type Snapshots = {
  /** The earlier snapshot. If undefined, every row is new. */
  readonly before: string | undefined;
  readonly after: string;
  readonly key: readonly string[];
  /** The columns to compare. A column that one snapshot lacks must be selected there as null. */
  readonly columns: readonly string[];
};

/**
 * Rejects an implausible snapshot. Otherwise an API that returns half of its list with a success status would
 * delete the other half. The snapshot stays in bronze for a person to review.
 * @throws PipelineError if it is empty or much smaller than the previous one
 */
export const guardSnapshot = (
  { before, after, erased = 0 }: { before: number; after: number; erased?: number },
  { minShare = 1 - maxShrinkPercent / 100, minRows = 1 }: FullSnapshot['guard'] = {},
  what = 'the snapshot',
): void => {
  const requiredRows = Math.max(minRows - erased, Math.ceil(before * minShare));
  if (after < requiredRows)
    throw new PipelineError(
      `${what} has ${plainCount(after, 'row')}, expected at least ${requiredRows} (the previous one had ` +
        `${before}); no row was deleted. If this is correct, run the pipeline once with --max-shrink 100%`,
    );
};

/** Counts the records of the previous list whose slices are no longer declared. The next list is expected to lack them. */
export const recordsOfRemovedSlices = async (db: Db, pipeline: Pipeline): Promise<number> => {
  const { rows } = await db.query<{ slice: Slice; records: number }>(
    `SELECT slice, coalesce(sum(records), 0)::int AS records FROM pipeline_captures
     WHERE refused IS NULL AND set_id = (
       SELECT set_id FROM pipeline_sets WHERE pipeline = $1 AND state = 'merged' ORDER BY completed_at DESC LIMIT 1)
     GROUP BY slice`,
    [pipeline.name],
  );
  const removed = rows.filter(({ slice }) => !isDeclaredSlice(pipeline, slice));
  // If no slice is left, as after a renamed one, the previous size is still the best expectation.
  return removed.length === rows.length ? 0 : sumOf(removed, ({ records }) => records);
};

/** @throws PipelineError if a key is duplicated */
export const requireUniqueKey = async (
  session: DuckSession,
  rows: string,
  key: readonly string[],
): Promise<void> => {
  const twice = await countRepeatedKeys(session, rows, key);
  if (twice > 0)
    throw new PipelineError(
      `the key (${key.join(', ')}) is not unique in the snapshot: ${plainCount(twice, 'key is', 'keys are')} duplicated; no changes were derived`,
    );
};

/**
 * Compares two snapshots into the session table `mudancas`: `operacao` (insert, update, delete), the key
 * columns, `antes` and `depois` (the row as JSON, or null if absent) and `colunas` (the changed columns).
 * DuckDB spills the join to disk if needed.
 * @throws PipelineError if a key is duplicated; nothing is derived then
 */
export const diffSnapshots = async (
  session: DuckSession,
  { before, after, key, columns }: Snapshots,
): Promise<{ readonly inserted: number; readonly updated: number; readonly deleted: number }> => {
  await requireUniqueKey(session, after, key);

  const keys = key.map(quoteName);
  const all = columns.map(quoteName);
  const old = before ?? `(SELECT ${all.join(', ')} FROM ${after} AS none WHERE false)`;
  const json = (side: string): string =>
    `to_json(struct_pack(${all.map((name) => `${name} := ${side}.${name}`).join(', ')}))::VARCHAR`;
  const compared = columns.filter((name) => !key.includes(name));
  const differs = (name: string): string => `b.${quoteName(name)} IS DISTINCT FROM a.${quoteName(name)}`;
  const changed = compared.map((name) => `CASE WHEN ${differs(name)} THEN ${quoteText(name)} END`);
  await session.connection.run(
    `CREATE OR REPLACE TABLE mudancas AS
     SELECT CASE WHEN b.lastro_there IS NULL THEN 'insert' WHEN a.lastro_there IS NULL THEN 'delete' ELSE 'update' END AS operacao,
            ${keys.map((name) => `coalesce(a.${name}, b.${name}) AS ${name}`).join(', ')},
            CASE WHEN b.lastro_there THEN ${json('b')} END AS antes,
            CASE WHEN a.lastro_there THEN ${json('a')} END AS depois,
            CASE WHEN a.lastro_there AND b.lastro_there THEN concat_ws(', ', ${['NULL', ...changed].join(', ')}) END AS colunas
     FROM (SELECT *, true AS lastro_there FROM ${old} AS o) b
     FULL JOIN (SELECT *, true AS lastro_there FROM ${after} AS n) a ON ${keys.map((name) => `b.${name} IS NOT DISTINCT FROM a.${name}`).join(' AND ')}
     WHERE a.lastro_there IS NULL OR b.lastro_there IS NULL${compared.map((name) => ` OR ${differs(name)}`).join('')}`,
  );
  return countEach(session, 'mudancas', {
    inserted: `operacao = 'insert'`,
    updated: `operacao = 'update'`,
    deleted: `operacao = 'delete'`,
  });
};
