import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { withHint } from '../../platform/duckdb/error-hints.ts';
import { interruptOn } from '../../platform/duckdb/interrupt.ts';
import { allRows, inTimeZone, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { messageOf } from '../../shared/errors.ts';
import { currentSchema } from '../iceberg/metadata.ts';
import { duckType, icebergType } from '../iceberg/schema/duckdb-types.ts';
import type { Table } from '../iceberg/table.ts';
import { ModelError, ModelSqlError, type SqlModel, subquery } from '../model-registry/model.ts';
import { streamDataFiles } from '../parquet/stream-writer.ts';
import type { LakeEngine } from '../query/engine.ts';
import { scan } from '../scan.ts';
import { within } from './partitions.ts';
import type { ModelColumn, ModelDeps, ModelResult, Part } from './result.ts';
import { showInputs, showListedTables } from './session-tables.ts';

/** Storage types for DuckDB types that Iceberg lacks. A sum of integers is a HUGEINT, and must stay exact. */
const storedAs: Readonly<Record<string, ModelColumn['type']>> = {
  HUGEINT: 'decimal(38, 0)',
  UHUGEINT: 'decimal(38, 0)',
  ENUM: 'string',
  TIMESTAMP_S: 'timestamp',
};

export const storedType = (given: string): ModelColumn['type'] | undefined =>
  icebergType(given) ?? storedAs[given.replace(/\(.*/s, '')];

/**
 * Returns a SELECT that casts the query's columns to types that Iceberg supports, and the columns with those
 * types.
 */
export const inLakeTypes = async (
  { session: { connection } }: Pick<ModelDeps, 'session'>,
  model: Pick<SqlModel, 'label'>,
  sql: string,
) => {
  const select = `SELECT * FROM ${subquery(sql)}`;
  const columns = (await allRows(connection, `DESCRIBE ${select}`)).map((row): ModelColumn => {
    const [name, given] = [String(row['column_name']), String(row['column_type'])];
    const type = storedType(given);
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

/** DuckDB's errors have no class of their own. Their messages start with a kind, such as `Binder Error: `. */
export const isDuckDbError = (error: unknown): boolean => /^\w[\w ]* Error: /.test(messageOf(error));

const failed = (model: SqlModel, error: unknown): unknown => {
  if (error instanceof ModelError || !isDuckDbError(error)) return error;

  return new ModelSqlError(model, withHint(messageOf(error)));
};

/** The columns of a model's result on DuckDB, without reading a row. @throws ModelError DuckDB does not accept the SQL */
export const describeOnDuckDb = async (deps: ModelDeps, model: SqlModel): Promise<ModelColumn[]> => {
  await using held = new AsyncDisposableStack();
  try {
    return (await inLakeTypes(deps, model, await showInputs(deps, model, null, { held, empty: true })))
      .columns;
  } catch (error) {
    throw failed(model, error);
  }
};

/** A test can read the views of the model's sources, which must then have all their rows. */
const testsMayReadSources = ({ tests = [], reads, input }: SqlModel): boolean => {
  const names = [...reads, ...(input ? [input.name] : [])].map((name) =>
    name.replace(/.*\./, '').toLowerCase(),
  );
  return tests.some(({ sql }) => names.some((name) => sql.toLowerCase().includes(name)));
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
    part && !part.groups ? `SELECT * FROM ${subquery(sql)} AS model WHERE ${part.condition}` : sql;
  try {
    let sql: string;
    if (engine) {
      const file = join(session.folder, `${randomUUID()}.parquet`);
      held.defer(() => rm(file, { force: true }));
      await engine.copyTo(restricted(model.sql), { file, format: 'parquet' }, { signal });
      sql = `SELECT * FROM read_parquet(${quoteText(file)})`;
    } else {
      sql = restricted(await showInputs(deps, model, part?.groups ?? null, { held, narrow: part?.narrow }));
    }
    const { columns, select } = await inLakeTypes(deps, model, sql);
    const [created] = await inTimeZone(connection, model.zone, () =>
      allRows(connection, `CREATE OR REPLACE TABLE result AS ${select}`),
    );
    held.defer(async () => void (await connection.run('DROP TABLE IF EXISTS result')));
    if (part?.narrow && testsMayReadSources(model)) await showInputs(deps, model, null, { held });

    const kept = held.move();
    return {
      columns,
      count: Number(created?.['Count']),
      relation: 'result',
      rows: async (query, reads = []) => {
        const shown = await showListedTables(deps, { sql: query, zone: model.zone, reads }, { held: kept });
        return inTimeZone(connection, model.zone, () => allRows(connection, shown));
      },
      local: async () => 'result',
      previous: async (table, filter) => kept.use(await scan(deps, table, { filter })).relation,
      write: (table, only) => streamDataFiles(deps, table, within(inTableTypes(columns, table), only)),
      [Symbol.asyncDispose]: () => kept.disposeAsync(),
    };
  } catch (error) {
    signal?.throwIfAborted();
    throw failed(model, error);
  }
};
