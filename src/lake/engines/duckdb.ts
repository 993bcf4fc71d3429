import { rm, stat } from 'node:fs/promises';
import type { DuckDBConnection } from '@duckdb/node-api';
import { type BulkheadPolicy, bulkhead } from 'cockatiel';
import { withHint } from '../../platform/duckdb/error-hints.ts';
import { interruptOn } from '../../platform/duckdb/interrupt.ts';
import { type DuckOptions, openDuckDb, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import type { FileCache } from '../file-cache.ts';
import { formatTableName } from '../iceberg/catalog.ts';
import { scanLocations } from '../iceberg/scan/scan.ts';
import type { Lake } from '../iceberg/table.ts';
import { listTables } from '../iceberg/tables.ts';
import { confineToFiles } from './duckdb-confinement.ts';
import { exportProjection } from './duckdb-export.ts';
import { parseStatement, toSql } from './duckdb-statement.ts';
import { planViews, viewSql } from './duckdb-views.ts';
import { type CopyTarget, type LakeEngine, QueryError, type QueryOptions, querySignal } from './engine.ts';
import { runInChildProcess } from './isolation/run-in-process.ts';
import { runPreparedQuery } from './isolation/run-query.ts';

export type LakeParts = { readonly lake: Lake; readonly cache: FileCache };

export type DuckDbEngineDeps = {
  /** Opens the lake when a query first names a table. Queries without tables need no catalog. */
  readonly open: () => Promise<LakeParts>;
  /** Resource limits per query. */
  readonly limits?: Pick<DuckOptions, 'memoryLimit' | 'threads' | 'temporaryParent' | 'maxTemporarySize'>;
  /**
   * Maximum number of concurrent queries; others wait. Total memory is at most this times the per-query
   * limit.
   */
  readonly concurrency?: number;
  /** Runs each query in a child process. Use it for untrusted queries from API clients. */
  readonly isolated?: boolean;
};

/**
 * Opens the embedded engine. Each query gets its own DuckDB instance (about 20 ms) with locked settings. The
 * instance has views only of the tables that the query names, and can open only their files that remain after
 * pruning.
 */
export const openDuckDbEngine = ({
  open,
  limits = {},
  concurrency = 2,
  isolated = false,
}: DuckDbEngineDeps): LakeEngine => {
  const slots = bulkhead(concurrency, Number.MAX_SAFE_INTEGER);
  const closing = new AbortController();

  const run = async function* <T>(
    options: QueryOptions,
    work: (running: Running) => AsyncGenerator<T>,
  ): AsyncGenerator<T> {
    const { signal, clear } = querySignal(options, closing.signal);
    const over = Promise.withResolvers<void>();
    try {
      await acquireSlot(slots, over.promise, signal);
      await using session = await openDuckDb(limits);
      using held = new DisposableStack();
      held.defer(interruptOn(signal, session.connection));
      if (options.keepsOrder) await session.connection.run('SET preserve_insertion_order = true');
      yield* work({ connection: session.connection, signal, held });
    } catch (error) {
      signal.throwIfAborted();
      throw toQueryError(error);
    } finally {
      clear();
      over.resolve();
    }
  };

  return {
    query: (sql, options = {}) =>
      run(options, async function* (running) {
        const { maxRows = Infinity, parameters = [], localFiles = false } = options;
        const prepared = await prepare(open, running, sql, options);
        const query = { ...prepared, parameters, maxRows, files: localFiles ? null : prepared.files };
        const { connection, signal } = running;
        yield* isolated
          ? runInChildProcess(query, limits, signal)
          : runPreparedQuery(connection, query, signal);
      }),

    copyTo: async (sql, target, options = {}) => {
      const copying = run(options, async function* (running) {
        const { parameters = [], localFiles = false } = options;
        const { connection, signal } = running;
        const prepared = await prepare(open, running, sql, options);
        for (const view of prepared.views) await connection.run(view);
        if (!localFiles) await confineToFiles(connection, [...prepared.files, target.file]);
        signal.throwIfAborted();
        yield await copyOut(connection, prepared, target, parameters);
      });
      for await (const copied of copying) return copied;
      throw new Error('COPY returned no result');
    },

    close: async () => closing.abort(new Error('the SQL engine was closed')),
  };
};

type Running = {
  readonly connection: DuckDBConnection;
  readonly signal: AbortSignal;
  /** Resources to release when the query ends. */
  readonly held: DisposableStack;
};

type Prepared = { sql: string; views: string[]; files: string[]; hasDynamicPivot?: boolean };

/** Returns the query that answers SHOW TABLES. */
const tablesQuery = async ({ lake }: LakeParts, namespace: string | undefined): Promise<string> => {
  const views = (await lake.catalog.views?.()) ?? [];
  const names = [...(await listTables(lake)).map(formatTableName), ...views.map(({ name }) => name)];
  const shown = names.filter((name) => !namespace || name.startsWith(`${namespace}.`));
  return `SELECT unnest([${shown.map(quoteText).join(', ')}]::VARCHAR[]) AS name ORDER BY name`;
};

/**
 * Parses the query, plans and fetches its tables' files, and returns the statements that create a view for
 * each table.
 */
const prepare = async (
  open: DuckDbEngineDeps['open'],
  { connection, signal, held }: Running,
  sql: string,
  { parameters = [], localFiles = false, guard, snapshots }: QueryOptions,
): Promise<Prepared> => {
  const show = localFiles && /^show\s+(?:all\s+)?tables(?:\s+from\s+([\w.]+))?\s*;?$/i.exec(sql.trim());
  if (show) return { sql: await tablesQuery(await open(), show[1]), views: [], files: [] };

  const statement = await parseStatement(connection, sql, { parameters: parameters.length, localFiles });
  const { hasDynamicPivot } = statement;
  if (statement.tables.length === 0) return { sql, hasDynamicPivot, views: [], files: [] };
  const { lake, cache } = await open();
  const views = await planViews({ lake, connection, guard, snapshots }, statement);
  signal.throwIfAborted();
  const plans = views.flatMap((view) => ('plan' in view ? [view.plan] : []));
  const locations = [...new Set(plans.flatMap(scanLocations))];
  const { localPath } = held.use(await cache.hold(locations, signal));
  const travels = statement.tables.some((mention) => mention.at !== undefined);
  return {
    sql: travels ? await toSql(connection, statement.tree) : sql,
    views: views.flatMap((view) => {
      const [namespace, name] = [quoteName(view.namespace), quoteName(view.name)];
      return [
        `CREATE SCHEMA IF NOT EXISTS ${namespace}`,
        `CREATE VIEW ${namespace}.${name} AS ${viewSql(view, localPath)}`,
      ];
    }),
    hasDynamicPivot,
    files: locations.map(localPath),
  };
};

const copyOut = async (
  connection: DuckDBConnection,
  { sql, hasDynamicPivot }: Prepared,
  { file, format, isTemporary = false, hasExactSums }: CopyTarget,
  parameters: readonly string[],
): Promise<{ rows: number; bytes: number }> => {
  try {
    // CREATE … AS accepts the query with any trailing comment or semicolon. A view cannot have parameters or
    // columns that depend on the data, so such a query uses a table, which must keep the rows' order.
    const kind = parameters.length === 0 && !hasDynamicPivot ? 'VIEW' : 'TABLE';
    if (hasDynamicPivot) await connection.run('SET preserve_insertion_order = true');
    await connection.run(`CREATE TEMP ${kind} answer AS ${sql}`, [...parameters]);
    const select = await exportProjection(connection, 'answer', format, hasExactSums);
    const options = isTemporary && format === 'parquet' ? fastParquet : copyFormats[format];
    const result = await connection.run(
      `COPY (${select}) TO ${quoteText(file)} (${options}, USE_TMP_FILE false)`,
    );
    const rows = Number((await result.getRows())[0]?.[0] ?? 0);
    return { rows, bytes: (await stat(file)).size };
  } catch (error) {
    await rm(file, { force: true });
    throw error;
  }
};

const fastParquet =
  'FORMAT parquet, COMPRESSION snappy, DICTIONARY_SIZE_LIMIT 1024, WRITE_BLOOM_FILTER false';

const copyFormats = {
  parquet: 'FORMAT parquet, COMPRESSION zstd',
  // RFC 4180 requires CRLF line endings, which DuckDB does not write, but all CSV parsers accept LF.
  csv: "FORMAT csv, HEADER true, NULLSTR ''",
  ndjson: 'FORMAT json',
} as const;

const toQueryError = (error: unknown): unknown => {
  // DuckDB's error messages start with their kind: `Binder Error: …`, `Out of Memory Error: …`.
  const kind =
    error instanceof Error && !(error instanceof QueryError)
      ? /^([\w ]+) Error: /i.exec(error.message)?.[1]
      : undefined;
  if (error instanceof Error && kind !== undefined) {
    const fault = /^(out of memory|io|internal|fatal|http)$/i.test(kind) ? 'engine' : 'query';
    return new QueryError(withHint(error.message.trim()), { cause: error, fault });
  }
  return error;
};

/**
 * Waits until the limit on concurrent queries allows another one, and holds that slot until the promise
 * `over` resolves.
 */
const acquireSlot = (slots: BulkheadPolicy, over: Promise<void>, signal: AbortSignal): Promise<void> =>
  new Promise((resolve, reject) => {
    signal.throwIfAborted();
    signal.addEventListener('abort', () => reject(signal.reason), { once: true });
    void slots.execute(() => {
      resolve();
      return over;
    });
  });
