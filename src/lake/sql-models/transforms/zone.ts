/** Gives a transform that names no time zone the installation's, and finds out whether a change of that zone affects it. */
import { z } from 'zod';
import type { Db } from '../../../platform/postgres/pool.ts';
import { recipeProperty } from '../../iceberg/governance.ts';
import { findReadableTable } from '../../iceberg/unreadable.ts';
import type { SqlModel } from '../../model-registry/model.ts';
import { zoneChoice } from '../../zone.ts';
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

export type ZoneRecords = {
  /** The zone of each model's last build. */
  readonly built: ReadonlyMap<string, string>;
  /** The tables that a release without an installation's zone created. */
  readonly older: ReadonlySet<string>;
};

export const readZoneRecords = async (db: Db): Promise<ZoneRecords> => {
  const built = await db.query<{ table: string; zone: string }>(
    'SELECT table_name AS table, zone FROM sql_models WHERE hash IS NOT NULL',
  );
  const older = await db.query<{ table: string }>('SELECT table_name AS table FROM tables_before_zone');

  return {
    built: new Map(built.rows.map(({ table, zone }) => [table, zone])),
    older: new Set(older.rows.map(({ table }) => table)),
  };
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
  records: ZoneRecords,
): Promise<Node> => {
  const { table, transform } = node;
  const { zone } = deps.lake;
  if (!zone || transform?.model.installationZone === undefined) return node;

  const built = records.built.get(table);
  if (built === zone.name) return node;

  const isOlder = async (): Promise<boolean> =>
    built === undefined
      ? records.older.size > 0 && readsTimesAsUtc(deps, node.model.reads)
      : built === 'UTC' && records.older.has(table);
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
