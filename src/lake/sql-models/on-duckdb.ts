import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { withHint } from '../../platform/duckdb/error-hints.ts';
import { interruptOn } from '../../platform/duckdb/interrupt.ts';
import { allRows, inTimeZone, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { messageOf } from '../../shared/errors.ts';
import { parseStatement, toSql } from '../engines/duckdb-statement.ts';
import { planViews, viewSql } from '../engines/duckdb-views.ts';
import type { LakeEngine } from '../engines/engine.ts';
import { currentSchema } from '../iceberg/metadata.ts';
import { planFiles, type ScanPlan, scanLocations, scanSql } from '../iceberg/scan/scan.ts';
import { duckType, icebergType } from '../iceberg/schema/duckdb-types.ts';
import type { Table } from '../iceberg/table.ts';
import { loadTable } from '../iceberg/tables.ts';
import { writeDataFiles } from '../parquet/writer.ts';
import { scan } from '../scan.ts';
import { type Groups, ModelError, type SqlModel, subquery } from './model.ts';
import type { ModelColumn, ModelDeps, ModelResult, Part } from './result.ts';

/**
 * Creates the views that a model's SQL reads, and returns that SQL. The views last until `held` is disposed
 * of.
 */
const showInputs = async (
  deps: ModelDeps,
  model: SqlModel,
  { groups, empty }: { groups: Groups; empty: boolean },
  held: AsyncDisposableStack,
): Promise<string> => {
  const {
    lake,
    session: { connection },
  } = deps;
  const chosen = (plan: ScanPlan): ScanPlan => (empty ? { ...plan, files: [] } : plan);
  const hold = async (plans: readonly ScanPlan[]) =>
    held.use(await deps.files.hold(plans.flatMap(scanLocations), deps.signal)).localPath;
  const show = async (name: string, select: string): Promise<void> => {
    await connection.run(`CREATE OR REPLACE VIEW ${name} AS ${select}`);
    held.defer(async () => void (await connection.run(`DROP VIEW IF EXISTS ${name}`)));
  };
  const { input } = model;
  if (input) {
    const plan = chosen(
      await planFiles(lake, await loadTable(lake, input.table), { filter: input.filter(groups) }),
    );
    await show(quoteName(input.name), input.select(scanSql(plan, await hold([plan])), 'duckdb', groups));
    return model.sql;
  }
  const statement = await parseStatement(connection, model.sql, { timeZone: model.zone });
  const views = (
    await planViews({ lake, connection, guard: undefined, timeZone: model.zone }, statement)
  ).map((view) => ('plan' in view ? { ...view, plan: chosen(view.plan) } : view));
  const localPath = await hold(views.flatMap((view) => ('plan' in view ? [view.plan] : [])));
  for (const view of views) {
    await connection.run(`CREATE SCHEMA IF NOT EXISTS ${quoteName(view.namespace)}`);
    await show(`${quoteName(view.namespace)}.${quoteName(view.name)}`, viewSql(view, localPath));
  }
  return statement.tables.some(({ at }) => at !== undefined) ? toSql(connection, statement.tree) : model.sql;
};

/** Storage types for DuckDB types that Iceberg lacks. A sum of integers is a HUGEINT, and must stay exact. */
const storedAs: Readonly<Record<string, ModelColumn['type']>> = {
  HUGEINT: 'decimal(38, 0)',
  UHUGEINT: 'decimal(38, 0)',
  ENUM: 'string',
  TIMESTAMP_S: 'timestamp',
};

/**
 * Returns a SELECT that casts the query's columns to types that Iceberg supports, and the columns with those
 * types.
 */
export const inLakeTypes = async (
  { session: { connection } }: Pick<ModelDeps, 'session'>,
  model: SqlModel,
  sql: string,
) => {
  const select = `SELECT * FROM ${subquery(sql)}`;
  const columns = (await allRows(connection, `DESCRIBE ${select}`)).map((row): ModelColumn => {
    const [name, given] = [String(row['column_name']), String(row['column_type'])];
    const type = icebergType(given) ?? storedAs[given.replace(/\(.*/s, '')];
    if (type) return { name, type };
    throw new ModelError(
      model,
      `column ${name} is of type ${given}; cast it to a primitive type, or to JSON to keep its structure`,
    );
  });
  const casts = columns.map(
    ({ name, type }) => `CAST(${quoteName(name)} AS ${duckType(type)}) AS ${quoteName(name)}`,
  );
  return { columns, select: `SELECT ${casts.join(', ')} FROM (${select})` };
};

/**
 * Returns the `result` relation cast to the column types of the model's table, which may keep an earlier type
 * (see `keptColumns`).
 */
const inTableTypes = (columns: readonly ModelColumn[], { metadata }: Table): string => {
  const casts = currentSchema(metadata).fields.flatMap(({ name, type }) =>
    type === 'double' && columns.some((column) => column.name === name && column.type !== type)
      ? [`CAST(${quoteName(name)} AS DOUBLE) AS ${quoteName(name)}`]
      : [],
  );
  return casts.length === 0 ? 'result' : `(SELECT * REPLACE (${casts.join(', ')}) FROM result)`;
};

const failed = (model: SqlModel, error: unknown): unknown =>
  error instanceof ModelError || !/^\w[\w ]* Error: /.test(messageOf(error))
    ? error
    : new ModelError(model, `its model failed: ${withHint(messageOf(error))}`);

/** The columns of a model's result on DuckDB, without reading a row. @throws ModelError DuckDB does not accept the SQL */
export const describeOnDuckDb = async (deps: ModelDeps, model: SqlModel): Promise<ModelColumn[]> => {
  await using held = new AsyncDisposableStack();
  try {
    return (
      await inLakeTypes(deps, model, await showInputs(deps, model, { groups: null, empty: true }, held))
    ).columns;
  } catch (error) {
    throw failed(model, error);
  }
};

/**
 * Runs a model into the session's table `result`. With `engine` (SQL_ENGINE set without TRANSFORM_ENGINE),
 * that engine computes the rows and this process fetches them.
 * @throws ModelError
 */
export const runOnDuckDb = async (
  deps: ModelDeps,
  model: SqlModel,
  part: Part | undefined,
  engine?: LakeEngine,
): Promise<ModelResult> => {
  const { session, signal } = deps;
  const { connection } = session;
  await using held = new AsyncDisposableStack();
  if (signal) held.defer(interruptOn(signal, connection));
  const restricted = (sql: string): string =>
    part && !model.input ? `SELECT * FROM ${subquery(sql)} AS model WHERE ${part.condition}` : sql;
  try {
    let sql: string;
    if (engine) {
      const file = join(session.folder, `${randomUUID()}.parquet`);
      held.defer(() => rm(file, { force: true }));
      await engine.copyTo(restricted(model.sql), { file, format: 'parquet' }, { signal });
      sql = `SELECT * FROM read_parquet(${quoteText(file)})`;
    } else {
      sql = restricted(await showInputs(deps, model, { groups: part?.groups ?? null, empty: false }, held));
    }
    const { columns, select } = await inLakeTypes(deps, model, sql);
    await inTimeZone(connection, model.zone, () =>
      connection.run(`CREATE OR REPLACE TABLE result AS ${select}`),
    );
    held.defer(async () => void (await connection.run('DROP TABLE IF EXISTS result')));
    const kept = held.move();
    return {
      columns,
      relation: 'result',
      rows: (query) => inTimeZone(connection, model.zone, () => allRows(connection, query)),
      local: async () => 'result',
      previous: async (table) => kept.use(await scan(deps, table, { filter: part?.filter })).relation,
      write: (table) => writeDataFiles(deps, table, inTableTypes(columns, table)),
      [Symbol.asyncDispose]: () => kept.disposeAsync(),
    };
  } catch (error) {
    signal?.throwIfAborted();
    throw failed(model, error);
  }
};
