import { join } from 'node:path';
import { interruptOn } from '../../platform/duckdb/interrupt.ts';
import { allRows, literalPath, openDuckDb, quoteName } from '../../platform/duckdb/session.ts';
import type { CopyTarget, QueryOptions } from '../query/engine.ts';
import { type ExportDeps, exportQuery } from './export-query.ts';

/** A column of a result, with its DuckDB type and the SQL for its value. Nested values are JSON text. */
export type ResultColumn = { readonly name: string; readonly type: string; readonly value: string };

export type StagedResult = Awaited<ReturnType<typeof stageResult>>;

/** Runs a query on any engine, and opens its result as a relation of a new DuckDB session. */
export const stageResult = async (
  deps: ExportDeps,
  sql: string,
  { rowLimit, ...options }: QueryOptions & Pick<CopyTarget, 'rowLimit'>,
) => {
  await using cleanup = new AsyncDisposableStack();
  const session = cleanup.use(await openDuckDb({ temporaryParent: await deps.workFolder() }));
  if (options.signal) cleanup.defer(interruptOn(options.signal, session.connection));

  const file = join(session.folder, 'result.parquet');
  const { rows, truncated } = await exportQuery(
    deps,
    sql,
    { file, format: 'parquet', isTemporary: true, hasExactSums: true, rowLimit },
    options,
  );

  await session.connection.run('SET preserve_insertion_order = true');
  const relation = `read_parquet(${literalPath(file)}, hive_partitioning = false)`;
  const columns = (await allRows(session.connection, `DESCRIBE FROM ${relation}`)).map(
    (row): ResultColumn => {
      const [name, type] = [String(row['column_name']), String(row['column_type'])];
      return /^(STRUCT|MAP)\(|\]$/.test(type)
        ? { name, type: 'JSON', value: `to_json(${quoteName(name)})` }
        : { name, type, value: quoteName(name) };
    },
  );

  const owned = cleanup.move();
  return { session, relation, columns, rows, truncated, [Symbol.asyncDispose]: () => owned.disposeAsync() };
};
