import { rm, stat } from 'node:fs/promises';
import type { DuckDBConnection } from '@duckdb/node-api';
import { type BulkheadPolicy, bulkhead } from 'cockatiel';
import { withHint } from '../../platform/duckdb/error-hints.ts';
import { interruptOn } from '../../platform/duckdb/interrupt.ts';
import {
  type DuckOptions,
  type DuckSession,
  openDuckDb,
  quoteName,
  quoteText,
} from '../../platform/duckdb/session.ts';
import { distinctNotices } from '../../shared/notice.ts';
import { readFailure } from '../cache/range-server.ts';
import type { FileCache } from '../file-cache.ts';
import type { Lake } from '../iceberg/table.ts';
import type { QuerySource } from '../policies/mask-notices.ts';
import { parseStatement } from '../query/duckdb-statement.ts';
import { type LakeEngine, QueryError, type QueryOptions, querySignal } from '../query/engine.ts';
import type { Node } from '../query/parse-tree/node.ts';
import { toSql } from '../query/parse-tree/parser.ts';
import { copyInChildProcess, runInChildProcess } from './isolation/run-in-process.ts';
import { copyPreparedQuery, type PreparedQuery, runPreparedQuery } from './isolation/run-query.ts';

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
  const isConcurrent = (): boolean => concurrency - slots.executionSlots > 1;
  const closing = new AbortController();
  // An isolated query is only parsed in this process, which leaves no state, so its session can serve the next one.
  const parsers: DuckSession[] = [];

  const run = async function* <T>(
    options: QueryOptions,
    work: (running: Running) => AsyncGenerator<T>,
  ): AsyncGenerator<T> {
    const { signal, clear } = querySignal(options, closing.signal);
    const over = Promise.withResolvers<void>();
    let isReusable = false;

    try {
      await acquireSlot(slots, over.promise, signal);
      const session = parsers.pop() ?? (await openDuckDb(limits));
      await using release = new AsyncDisposableStack();
      release.defer(async () => {
        if (isReusable && !signal.aborted) parsers.push(session);
        else await session.close();
      });

      await using held = new AsyncDisposableStack();
      held.defer(interruptOn(signal, session.connection));
      if (options.keepsOrder) await session.connection.run('SET preserve_insertion_order = true');
      yield* work({ connection: session.connection, signal, held, isConcurrent });
      isReusable = isolated;
    } catch (error) {
      signal.throwIfAborted();
      throw await toQueryError(readFailure(error));
    } finally {
      clear();
      over.resolve();
    }
  };

  return {
    query: (sql, options = {}) =>
      run(options, async function* (running) {
        const query = {
          ...(await prepare(open, running, sql, options)),
          maxRows: options.maxRows ?? Infinity,
        };
        const { connection, signal } = running;
        yield* isolated
          ? runInChildProcess(query, limits, signal)
          : runPreparedQuery(connection, query, signal);
      }),

    copyTo: async (sql, target, options = {}) => {
      const copying = run(options, async function* (running) {
        const query = await prepare(open, running, sql, options);
        const { connection, signal } = running;
        try {
          const rows = await (isolated
            ? copyInChildProcess(query, target, limits, signal)
            : copyPreparedQuery(connection, query, target, signal));
          yield { rows, bytes: (await stat(target.file)).size };
        } catch (error) {
          await rm(target.file, { force: true });
          throw error;
        }
      });
      for await (const copied of copying) return copied;
      throw new Error('COPY returned no result');
    },

    close: async () => {
      closing.abort(new Error('the SQL engine was closed'));
      await Promise.all(parsers.splice(0).map((session) => session.close()));
    },
  };
};

type Running = {
  readonly connection: DuckDBConnection;
  readonly signal: AbortSignal;
  readonly isConcurrent: () => boolean;
  /** Resources to release when the query ends. */
  readonly held: AsyncDisposableStack;
};

/** Returns the query that answers SHOW TABLES. */
const tablesQuery = async ({ lake }: LakeParts, namespace: string | undefined): Promise<string> => {
  const { formatTableName } = await import('../iceberg/catalog.ts');
  const { listTables } = await import('../iceberg/tables.ts');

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
  { connection, signal, held, isConcurrent }: Running,
  sql: string,
  { parameters = [], named, timeZone, localFiles = false, guard, onNotices, snapshots }: QueryOptions,
): Promise<PreparedQuery> => {
  const withoutTables = { sql, parameters, timeZone, views: [], files: localFiles ? null : [] };
  const show = localFiles && /^show\s+(?:all\s+)?tables(?:\s+from\s+([\w.]+))?\s*;?$/i.exec(sql.trim());
  if (show) return { ...withoutTables, sql: await tablesQuery(await open(), show[1]) };

  const statement = await parseStatement(connection, sql, {
    parameters: parameters.length,
    named,
    localFiles,
    timeZone,
  });
  const parsed = { ...withoutTables, hasDynamicPivot: statement.hasDynamicPivot, named: statement.named };
  if (statement.tables.length === 0) return parsed;

  // A query that reads only local files needs none of these modules.
  const { planViews, viewSql } = await import('./duckdb-views.ts');
  const { scanLocations } = await import('../iceberg/scan/scan.ts');

  const { lake, cache } = await open();
  const sources = new Map<Node, QuerySource>();
  const views = await planViews({ lake, connection, guard, snapshots, timeZone, sources }, statement);
  if (onNotices) {
    // Tracing a query takes several modules that `lastro sql` does not need.
    const { findHiddenColumns, findMaskNotices, refuseMaskedKeys } = await import(
      '../policies/mask-notices.ts'
    );
    const { findValueNotices } = await import('../policies/value-notices.ts');
    refuseMaskedKeys(statement, sources);
    onNotices(
      distinctNotices([
        ...findMaskNotices(statement, sources),
        ...findValueNotices(statement, [...sources.values()]),
      ]),
      findHiddenColumns(statement, sources),
    );
  }
  signal.throwIfAborted();
  const plans = views.flatMap((view) => ('plan' in view ? [view.plan] : []));
  const locations = [...new Set(plans.flatMap(scanLocations))];
  const scanned = plans.flatMap((plan) => plan.files);
  const { localPath, http } = held.use(
    await cache.read(scanned, { connection, signal, isConcurrent: isConcurrent() }),
  );
  // A new statement ends an abandoned one. Closing the connection would too, but it blocks the event loop, which
  // DuckDB's threads need for their ranges.
  if (http) held.defer(async () => void (await connection.run('SELECT 1').catch(() => {})));

  const travels = statement.tables.some((mention) => mention.at !== undefined);
  return {
    ...parsed,
    http,
    sql: travels ? await toSql(connection, statement.tree) : sql,
    variables: Object.assign({}, ...views.map((view) => 'plan' in view && view.access?.variables)),
    views: views.flatMap((view) => {
      const [namespace, name] = [quoteName(view.namespace), quoteName(view.name)];
      return [
        `CREATE SCHEMA IF NOT EXISTS ${namespace}`,
        `CREATE VIEW ${namespace}.${name} AS ${viewSql(view, localPath)}`,
      ];
    }),
    files: localFiles ? null : locations.map(localPath),
  };
};

const toQueryError = async (error: unknown): Promise<unknown> => {
  const { CacheLimitError } = await import('../cache/whole-files.ts');
  if (error instanceof CacheLimitError)
    return new QueryError(error.message, { cause: error, fault: 'engine' });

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
