import { mkdtempDisposable, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { interruptOn } from '../../platform/duckdb/interrupt.ts';
import { openDuckDb, quoteText } from '../../platform/duckdb/session.ts';
import { copyBatches } from '../engines/export-file.ts';
import type { CopyTarget, LakeEngine, QueryOptions } from '../query/engine.ts';
import type { Batch } from '../result-rows.ts';

export type ExportDeps = { readonly engine: LakeEngine; readonly workFolder: () => Promise<string> };

export type Exported = { readonly rows: number; readonly bytes: number; readonly truncated: boolean };

/** Writes the result of a query to a file: all rows, or the first `maxRows`. */
export const exportQuery = async (
  deps: ExportDeps,
  sql: string,
  target: CopyTarget,
  { maxRows, ...options }: QueryOptions,
): Promise<Exported> => {
  if (maxRows === undefined) return { ...(await deps.engine.copyTo(sql, target, options)), truncated: false };
  if (target.format === 'parquet') return exportFirstParquetRows(deps, sql, target, { ...options, maxRows });
  let truncated = false;
  const batches = async function* (): AsyncGenerator<Batch> {
    for await (const batch of deps.engine.query(sql, { ...options, maxRows })) {
      truncated = batch.truncated;
      yield batch;
    }
  };
  const written = await copyBatches(batches(), target);
  return { ...written, truncated };
};

/**
 * Writes the first `maxRows` rows as Parquet. Streaming them through JavaScript would turn nested columns
 * into JSON text, so the engine exports all rows to a temporary file, and the first rows are copied from it.
 */
const exportFirstParquetRows = async (
  { engine, workFolder }: ExportDeps,
  sql: string,
  { file, hasExactSums }: CopyTarget,
  { maxRows, ...options }: QueryOptions & { readonly maxRows: number },
): Promise<Exported> => {
  await using cleanup = new AsyncDisposableStack();
  const folder = cleanup.use(await mkdtempDisposable(join(await workFolder(), 'sql-')));
  const whole = join(folder.path, 'whole.parquet');
  const { rows } = await engine.copyTo(sql, { file: whole, format: 'parquet', hasExactSums }, options);
  const { connection } = cleanup.use(await openDuckDb({ temporaryParent: folder.path }));
  if (options.signal) cleanup.defer(interruptOn(options.signal, connection));
  await connection.run('SET preserve_insertion_order = true');
  await connection.run(
    `COPY (FROM read_parquet(${quoteText(whole)}, hive_partitioning = false) LIMIT ${maxRows})
     TO ${quoteText(file)} (FORMAT parquet, COMPRESSION zstd, USE_TMP_FILE false)`,
  );
  return { rows: Math.min(rows, maxRows), bytes: (await stat(file)).size, truncated: rows > maxRows };
};
