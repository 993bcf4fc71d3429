/** Computes what a build of a SQL model would change, and writes nothing. */

import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import { CacheLimitError } from '../cache/whole-files.ts';
import { currentSchema } from '../iceberg/metadata.ts';
import { isSameType } from '../iceberg/schema/replace-columns.ts';
import { findTable } from '../iceberg/tables.ts';
import { ModelError, type SqlModel } from '../model-registry/model.ts';
import { scan } from '../scan.ts';
import { checkResult } from './check-result.ts';
import { chooseEngine } from './choose-engine.ts';
import { changedColumns } from './columns.ts';
import { runOnDuckDb } from './on-duckdb.ts';
import { comparePartitions, differs, isPartitioned, type PartitionReport } from './partitions.ts';
import type { ModelColumn, ModelDeps, ModelResult } from './result.ts';
import { onBothEngines, runModel, withFallback } from './run-model.ts';

export type Preview = {
  readonly isNew: boolean;
  readonly rows: number;
  /** Counts compare only the columns common to the old and new table. A changed row is one added and one removed. */
  readonly added: number;
  readonly removed: number;
  /** A column whose type changes is in both `addedColumns` and `removedColumns`. */
  readonly addedColumns: readonly string[];
  readonly removedColumns: readonly string[];
  readonly partitions?: PartitionReport;
};

type PreviewDeps = ModelDeps & { readonly previews: Map<string, string> };

const inSession = (
  { session }: ModelDeps,
  columns: readonly ModelColumn[],
): Pick<ModelResult, 'rows' | 'columns'> => ({
  columns,
  rows: (sql) => allRows(session.connection, sql),
});

/** A preview runs on DuckDB, which alone can read other previews, unless only the cluster can compute the model. */
const compute = async (deps: PreviewDeps, model: SqlModel): Promise<ModelResult> => {
  if (model.dialect === 'trino') return runModel(deps, model, undefined);

  return runOnDuckDb(deps, model, undefined).catch(async (error: unknown) => {
    const readsPreview = model.reads.some((table) => deps.previews.has(table));
    if (!deps.lake.cluster || readsPreview) throw error;
    if (error instanceof CacheLimitError) {
      return withFallback(deps, model, (placed) => runModel(deps, placed, undefined));
    }

    // A build sends the cluster what DuckDB rejects. If both reject it, DuckDB's error is the useful one.
    if (!(await chooseEngine(deps, model)).rejection) throw error;
    return runModel(deps, model, undefined).catch(() => Promise.reject(error));
  });
};

/**
 * Computes a model, checks its key and tests, and compares it with its table. The rows are added to
 * `deps.previews`, so that the models previewed after it read them instead of the table.
 * @throws ModelError
 */
export const previewModel = async (deps: PreviewDeps, model: SqlModel): Promise<Preview> => {
  await using result = await compute(deps, model);
  const rows = await checkResult(model, result, undefined);
  const after = quoteName(`preview of ${model.table}`);
  await deps.session.connection.run(`CREATE OR REPLACE TABLE ${after} AS FROM ${await result.local()}`);
  deps.previews.set(model.table, after);

  const table = await findTable(deps.lake, model.table);
  if (!table) return { isNew: true, rows, added: rows, removed: 0, addedColumns: [], removedColumns: [] };

  const { fields } = currentSchema(table.metadata);
  const kept = result.columns.filter((column) =>
    fields.some(({ name, type }) => name === column.name && isSameType(type, column.type)),
  );
  const notKept = (columns: readonly { name: string }[]): string[] =>
    columns.map(({ name }) => name).filter((name) => !kept.some((column) => column.name === name));
  const keepsLayout = changedColumns(result.columns, table).length === 0 && isPartitioned(model, table);
  const by = keepsLayout ? model.incremental?.column : undefined;

  using stored = await scan(deps, table);
  const [before] = await inSession(deps, kept).rows(`SELECT count(*) AS n FROM ${stored.relation}`);
  const compared =
    kept.length === 0
      ? [{ value: null, rows, added: rows, removed: Number(before?.['n']) }]
      : await comparePartitions(inSession(deps, kept), { before: stored.relation, after, by });

  return {
    isNew: false,
    rows,
    added: compared.reduce((sum, { added }) => sum + added, 0),
    removed: compared.reduce((sum, { removed }) => sum + removed, 0),
    addedColumns: notKept(result.columns),
    removedColumns: notKept(fields),
    ...(by !== undefined && {
      partitions: { written: compared.filter(differs).length, total: compared.length },
    }),
  };
};

/**
 * Runs a model on DuckDB and on the lake's SQL cluster, and returns a sentence that says whether the rows match.
 * Returns undefined unless the model may run on both engines.
 */
export const compareEngines = async (deps: ModelDeps, model: SqlModel): Promise<string | undefined> => {
  try {
    return await onBothEngines(deps, model, async ({ duckdb, cluster, columns }) => {
      const compared = await comparePartitions(inSession(deps, columns), { before: duckdb, after: cluster });
      return `DuckDB and ${deps.lake.cluster?.name} give ${compared.some(differs) ? 'different' : 'the same'} rows`;
    });
  } catch (error) {
    if (error instanceof ModelError) return error.message;
    throw error;
  }
};
