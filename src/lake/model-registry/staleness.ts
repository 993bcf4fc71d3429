import type { Pool } from 'pg';
import { type Db, type Tx, transaction } from '../../platform/postgres/pool.ts';
import type { Baseline } from './baseline.ts';
import { type Groups, isTracked, type SqlModel } from './model.ts';

/** A model with more stale partitions (groups) than this is rebuilt in full. */
export const maxGroups = 200;

/**
 * The model partitions (groups) that a change affects, keyed by `SqlModel.incremental.grouping`. A model
 * whose key is missing here becomes entirely stale.
 */
export type ChangedGroups = Readonly<Record<string, readonly string[]>>;

/**
 * The mark that leaves it to the refresh to find the stale partitions (see `isTracked`). It holds no value of any row.
 */
const unlisted = '[]';

/**
 * Marks the models that read a table as stale, in the transaction that changes it. With `all`, every partition of every
 * model is stale.
 */
export const markStale = async (tx: Tx, table: string, groups: ChangedGroups | 'all' = {}): Promise<void> => {
  // The INSERT locks `sql_model_stale` even if no model reads the changed table. `registerModel` relies on
  // that lock to wait for commits in progress.
  await tx.query(
    `INSERT INTO sql_model_stale (table_name, group_key)
     SELECT DISTINCT table_name, g::text
     FROM sql_models, jsonb_array_elements(
       coalesce(CASE WHEN grouping = table_name THEN $3::jsonb ELSE $2::jsonb -> grouping END, '[null]')) AS g
     WHERE $1 = ANY (reads) ORDER BY 1, 2
     ON CONFLICT (table_name, group_key) DO UPDATE SET version = excluded.version`,
    groups === 'all' ? [table, null, null] : [table, JSON.stringify(groups), `[${unlisted}]`],
  );
};

/**
 * The partitions that a model must recompute, and the versions of the `sql_model_stale` rows that its build
 * will delete.
 */
export type Staleness = {
  readonly groups: Groups;
  readonly versions: readonly string[];
  /** Why the whole table is stale, if `groups` is null. */
  readonly reason?: string;
  /**
   * The partitions whose source rows changed. Set only for a full rebuild of a table that an earlier release may have
   * refreshed incorrectly. Any other partition that the rebuild changes is reported as `corrected`.
   */
  readonly explained?: readonly string[];
  /** True if the installation's time zone has changed, and the rows depend on it. */
  readonly isRezoned?: boolean;
  /** Why the rows that an earlier release stored may be wrong. */
  readonly correction?: string;
  /** True if only rows of its sources changed, in commits that did not name the partitions. */
  readonly hasOnlyRowChanges?: boolean;
  /** The state from which a tracked model can find its stale partitions, although `groups` is null. */
  readonly baseline?: Baseline | undefined;
};

type State = Pick<SqlModel, 'table' | 'hash' | 'incremental' | 'installationZone' | 'ignoresZone'>;

/** What is recorded of a registered model. `keys` and `versions` are those of its rows in `sql_model_stale`. */
export type ModelRecord = {
  readonly hash: string | null;
  readonly zone: string;
  readonly reads: readonly string[] | null;
  readonly may_have_drifted: boolean;
  readonly correction: string | null;
  readonly baseline: Baseline | null;
  readonly keys: readonly string[];
  readonly versions: readonly string[];
};

export const readModelRecords = async (
  db: Db,
  tables: readonly string[],
): Promise<Map<string, ModelRecord>> => {
  const { rows } = await db.query<ModelRecord & { table_name: string }>(
    `SELECT table_name, hash, zone, reads, may_have_drifted, correction, baseline, marks.*
     FROM sql_models m, LATERAL (
       SELECT coalesce(array_agg(group_key), '{}') AS keys, coalesce(array_agg(version::text), '{}') AS versions
       FROM sql_model_stale WHERE table_name = m.table_name) marks
     WHERE table_name = ANY ($1)`,
    [tables],
  );
  return new Map(rows.map((row) => [row.table_name, row]));
};

/** Returns the partitions that a model must recompute, or undefined if it is up to date. */
export const readStaleness = async (db: Db, model: State): Promise<Staleness | undefined> =>
  stalenessOf(model, (await readModelRecords(db, [model.table])).get(model.table));

/** Like `readStaleness`, from a record that was read before. */
export const stalenessOf = (model: State, state: ModelRecord | undefined): Staleness | undefined => {
  const { keys = [], versions = [] } = state ?? {};
  const whole = (reason: string): Staleness => ({ groups: null, versions, reason });
  if (!state?.hash) return whole('this is its first build');
  if (state.hash !== model.hash) return whole('its definition changed');

  const { installationZone: zone = state.zone, ignoresZone } = model;
  if (zone !== state.zone && !ignoresZone) {
    return { ...whole(`the time zone changed from ${state.zone} to ${zone}`), isRezoned: true };
  }
  if (state.correction) return { ...whole('an earlier release built it'), correction: state.correction };

  const named = keys.flatMap((key) => (JSON.parse(key) as string | [] | null) ?? []);
  const areAllNamed = named.length === versions.length;
  const hasOnlyRowChanges = keys.length > 0 && keys.every((key) => key === unlisted);
  if (state.reads === null || state.may_have_drifted)
    return {
      ...whole('an earlier release built it'),
      ...(areAllNamed && state.reads !== null && { explained: named }),
      ...(hasOnlyRowChanges && { hasOnlyRowChanges }),
    };

  if (versions.length === 0) return undefined;
  if (hasOnlyRowChanges) {
    const baseline = state.baseline?.hash === model.hash ? state.baseline : undefined;
    return { ...whole("its last build did not record its sources' versions"), hasOnlyRowChanges, baseline };
  }
  if (!model.incremental || !areAllNamed) return whole('a change of its source may affect any partition');
  if (isTracked(model)) return { ...whole('an earlier release changed its source'), explained: named };
  if (named.length > maxGroups) return whole(`more than ${maxGroups} partitions are stale`);
  return { groups: named.sort(), versions };
};

/** The hashes of the definitions that these tables were last built with. A table that was never built has no entry. */
export const builtHashes = async (db: Db, tables: readonly string[]): Promise<Map<string, string>> => {
  const { rows } = await db.query<{ table_name: string; hash: string }>(
    'SELECT table_name, hash FROM sql_models WHERE table_name = ANY ($1) AND hash IS NOT NULL',
    [tables],
  );
  return new Map(rows.map((row) => [row.table_name, row.hash]));
};

/**
 * Returns the models that a commit has marked as stale, each with the version of its newest row in
 * `sql_model_stale`.
 */
export const staleModels = async (db: Db): Promise<Map<string, string>> => {
  const { rows } = await db.query<{ table_name: string; version: string }>(
    `SELECT table_name, coalesce(max(version), 0) AS version FROM sql_models LEFT JOIN sql_model_stale USING (table_name)
     WHERE version IS NOT NULL OR reads IS NULL OR may_have_drifted GROUP BY 1`,
  );
  return new Map(rows.map((row) => [row.table_name, row.version]));
};

/** The models that have never been built, and read a table that does not exist yet. They stay stale until it does. */
export const waitingModels = async (db: Db): Promise<string[]> => {
  const { rows } = await db.query<{ table_name: string }>(
    `SELECT DISTINCT m.table_name FROM sql_models m, unnest(m.reads) AS source
     WHERE m.hash IS NULL AND lower(source) NOT IN (
       SELECT lower(t.table_namespace || '.' || t.table_name) FROM iceberg_tables t UNION ALL SELECT name FROM lake_views)`,
  );
  return rows.map((row) => row.table_name);
};

/** Every model that has been registered, of any kind, with the tables that it reads. */
export const registeredModels = async (db: Db): Promise<Pick<SqlModel, 'table' | 'reads'>[]> => {
  const { rows } = await db.query<{ table: string; reads: string[] }>(
    'SELECT table_name AS table, reads FROM sql_models WHERE reads IS NOT NULL',
  );
  return rows;
};

/** The models that read a table. */
export const modelsReading = async (db: Db, table: string): Promise<string[]> => {
  const { rows } = await db.query<{ table_name: string }>(
    'SELECT table_name FROM sql_models WHERE $1 = ANY (reads) ORDER BY 1',
    [table],
  );
  return rows.map((row) => row.table_name);
};

/** The models that read a table, directly or through other models, sorted by name. */
export const dependentModels = async (db: Db, table: string): Promise<string[]> => {
  const { rows } = await db.query<{ name: string }>(
    `WITH RECURSIVE reached (name) AS (
       SELECT $1::text UNION SELECT table_name FROM sql_models, reached WHERE name = ANY (reads))
     SELECT name FROM reached WHERE name <> $1 ORDER BY 1`,
    [table],
  );
  return rows.map(({ name }) => name);
};

/** Deletes the state of a model whose table is dropped, so that a later model of this name starts from scratch. */
export const forgetModel = async (db: Db, table: string): Promise<void> => {
  await db.query('DELETE FROM sql_models WHERE table_name = $1', [table]);
};

/**
 * Records which tables a model reads. Call it before reading them, so that every later commit to those tables
 * marks the model as stale.
 */
export const registerModel = async (pool: Pool, model: State, tables: readonly string[]): Promise<void> => {
  const values = [model.table, tables.toSorted(), model.incremental?.grouping ?? null];
  const known = await pool.query(
    'SELECT FROM sql_models WHERE table_name = $1 AND reads = $2 AND grouping IS NOT DISTINCT FROM $3',
    values,
  );
  if (known.rowCount === 1) return;
  await transaction(pool, async (tx) => {
    // The lock waits for in-flight commits that have already looked up dependent models and missed this one.
    await tx.query('LOCK TABLE sql_model_stale IN SHARE ROW EXCLUSIVE MODE');
    await tx.query(
      `INSERT INTO sql_models (table_name, reads, grouping) VALUES ($1, $2, $3)
       ON CONFLICT (table_name) DO UPDATE SET reads = $2, grouping = $3`,
      values,
    );
    await tx.query('SELECT mark_sql_model($1, NULL)', [model.table]);
  });
};

/**
 * Records a build, in the transaction that commits it, and deletes the `sql_model_stale` rows that were read
 * before the build. Newer rows stay.
 */
export const recordBuild = async (
  tx: Tx,
  model: State,
  { versions }: Pick<Staleness, 'versions'>,
  baseline?: Baseline,
): Promise<void> => {
  // Skip locked rows: another commit is giving them a new version, so they would stay anyway, and waiting
  // could deadlock.
  await tx.query(
    `DELETE FROM sql_model_stale WHERE (table_name, group_key) IN (
       SELECT table_name, group_key FROM sql_model_stale WHERE table_name = $1 AND version = ANY ($2) FOR UPDATE SKIP LOCKED)`,
    [model.table, versions],
  );
  await tx.query(
    `UPDATE sql_models SET hash = $2, built_at = statement_timestamp(), may_have_drifted = false, correction = NULL,
       baseline = $3, zone = coalesce($4, zone)
     WHERE table_name = $1`,
    [model.table, model.hash, baseline ? JSON.stringify(baseline) : null, model.installationZone],
  );
};

/** Marks a registered model as entirely stale, so that it is rebuilt in full. */
export const markModel = async (db: Db, table: string): Promise<void> => {
  await db.query('SELECT mark_sql_model(table_name, NULL) FROM sql_models WHERE table_name = $1', [table]);
};

/** Makes a registered model due for a refresh, in which a tracked model computes only what has changed. */
export const requestRefresh = async (db: Db, table: string): Promise<void> => {
  await db.query(
    `INSERT INTO sql_model_stale (table_name, group_key)
     SELECT table_name, CASE WHEN grouping = table_name THEN $2 ELSE 'null' END FROM sql_models WHERE table_name = $1
     ON CONFLICT (table_name, group_key) DO UPDATE SET version = excluded.version`,
    [table, unlisted],
  );
};
