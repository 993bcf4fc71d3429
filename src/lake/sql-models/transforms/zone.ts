/** Gives a transform that names no time zone the installation's, and finds out whether a change of that zone affects it. */
import { z } from 'zod';
import type { Db } from '../../../platform/postgres/pool.ts';
import { recipeProperty } from '../../iceberg/governance.ts';
import { findReadableTable } from '../../iceberg/unreadable.ts';
import type { SqlModel } from '../../model-registry/model.ts';
import { tablesBeforeZone, zoneChoice } from '../../zone.ts';
import type { Dependency } from '../graph.ts';
import { modelUsesZone } from '../zone-use.ts';
import type { Definition, TransformGraphDeps } from './transform.ts';

/** SQL in Trino's dialect and `portable` SQL run as written, in UTC. A session is in UTC if the model has no zone. */
export const inInstallationZone = ({ lake }: TransformGraphDeps, model: SqlModel): SqlModel => {
  const isAsWritten = model.dialect === 'trino' || model.dialect === 'portable';
  const installationZone = model.zone === undefined && !isAsWritten ? lake.zone?.name : undefined;
  const zone = model.zone ?? installationZone;

  return { ...model, installationZone, zone: zone === 'UTC' ? undefined : zone };
};

const builtZone = async (db: Db, table: string): Promise<string | undefined> => {
  const { rows } = await db.query<{ zone: string }>(
    'SELECT zone FROM sql_models WHERE table_name = $1 AND hash IS NOT NULL',
    [table],
  );
  return rows[0]?.zone;
};

const recipeZones = z.object({
  timeZone: z.string().optional(),
  columns: z
    .record(
      z.string(),
      z.object({
        type: z.string().optional(),
        widens: z.boolean().optional(),
        timeZone: z.string().optional(),
      }),
    )
    .default({}),
});

/** Whether a load's recipe declares a column of instants without a zone. An inferred column has offsets in all its values. */
const assumesZone = (recipe = '{}'): boolean => {
  const { timeZone, columns } = recipeZones.parse(JSON.parse(recipe));
  return Object.values(columns).some(
    (column) => column.type === 'timestamptz' && !column.widens && !(column.timeZone ?? timeZone),
  );
};

/** Whether a table is, or is derived from, an older load that may have read times without an offset as UTC. */
const readsTimesAsUtc = async (
  { lake, pool }: TransformGraphDeps,
  reads: readonly string[],
): Promise<boolean> => {
  const { rows } = await pool.query<{ name: string }>(
    `WITH RECURSIVE upstream (name) AS (
       SELECT unnest($1::text[]) UNION SELECT unnest(reads) FROM sql_models JOIN upstream ON table_name = name)
     SELECT name FROM upstream JOIN tables_before_zone ON table_name = name`,
    [reads],
  );

  const tables = await Array.fromAsync(rows, ({ name }) => findReadableTable(lake, name));
  return tables.some((table) => assumesZone(table?.metadata.properties[recipeProperty]));
};

/** Marks a table whose rows are the same in every zone, and makes one wait whose zone the operator has yet to choose. */
export const checkZone = async <
  Node extends Definition & { readonly model: Dependency; readonly wait?: string | undefined },
>(
  deps: TransformGraphDeps,
  node: Node,
): Promise<Node> => {
  const { table, transform } = node;
  const { zone } = deps.lake;
  if (!zone || transform?.model.installationZone === undefined) return node;

  const built = await builtZone(deps.pool, table);
  if (built === zone.name) return node;

  const isOlder = async (): Promise<boolean> =>
    built === undefined
      ? readsTimesAsUtc(deps, node.model.reads)
      : built === 'UTC' && (await tablesBeforeZone(deps.pool, [table])).length > 0;
  const isUndecided = !zone.isStated && (await isOlder());
  if (built === undefined && !isUndecided) return node;

  if (!(await modelUsesZone(deps, transform.model))) {
    return { ...node, transform: { ...transform, model: { ...transform.model, ignoresZone: true } } };
  }
  return isUndecided ? { ...node, wait: zoneChoice } : node;
};

/** Records the installation's zone for the tables that ignore it, so that their SQL is not examined again. */
export const adoptZone = async (db: Db, graph: readonly Definition[]): Promise<void> => {
  for (const { transform } of graph) {
    if (!transform?.model.ignoresZone) continue;

    const { table, hash, installationZone } = transform.model;
    await db.query('UPDATE sql_models SET zone = $3 WHERE table_name = $1 AND hash = $2', [
      table,
      hash,
      installationZone,
    ]);
  }
};
