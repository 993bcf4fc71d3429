import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type DuckDBConnection, DuckDBInstance, type Json } from '@duckdb/node-api';

export type DuckOptions = {
  /**
   * Memory limit in DuckDB's notation, such as `400MB`. Above it, a query spills to disk or fails; the
   * process survives.
   */
  readonly memoryLimit?: string;
  readonly threads?: number;
  /** Parent of the session's own folder, which `close` removes. Default: the system's. */
  readonly temporaryParent?: string;
  readonly maxTemporarySize?: string;
};

/** An in-memory DuckDB with resource limits. Close it with `close` or `await using`. */
export type DuckSession = AsyncDisposable & {
  readonly connection: DuckDBConnection;
  /** The session's folder for staged files and DuckDB's spill files. `close` removes it. */
  readonly folder: string;
  /** DuckDB's memory limit in bytes, so that callers can split their work to fit it. */
  readonly memoryBytes: number;
  /** Opens another connection for concurrent work, also in UTC. It is closed with the session. */
  readonly connect: () => Promise<DuckDBConnection>;
  /** From now on, a statement on any of the session's connections throws what `map` makes of its error. Streams do not. */
  readonly mapErrors: (map: ErrorMap) => void;
  readonly close: () => Promise<void>;
};

export type RowObject = Record<string, Json>;

type ErrorMap = (error: unknown) => unknown;

/** Settings that decide what users' SQL means. With two of them, every division by zero gives null. */
const dialectSettings = {
  lambda_syntax: 'ENABLE_SINGLE_ARROW',
  error_on_division_by_zero: 'false',
  ieee_floating_point_ops: 'false',
  regex_match_operator_semantics: 'full',
  legacy_disable_null_type: 'true',
  table_function_identifier_conversion: 'ENABLE_IMPLICIT_STRING',
};

/** This optimizer lets a cast replace a CSV column's declared type, so that a DOUBLE `12` becomes '12', not '12.0'. */
const unsafeOptimizer = 'type_pushdown';

/** The driver's `runAndRead…` methods call `run`, so this covers them too. */
const mapRunErrors = (connection: DuckDBConnection, map: ErrorMap): void => {
  const run = connection.run.bind(connection);
  connection.run = (...args) => run(...args).catch((error: unknown) => Promise.reject(map(error)));
};

/**
 * Opens DuckDB with limits on memory, spill and threads, in UTC (timestamps would otherwise use the machine's
 * zone). Extensions are never fetched or autoloaded. Insertion order is not preserved, since that makes many-file
 * reads quadratic and buffers whole row groups: add ORDER BY if order matters.
 */
export const openDuckDb = async (options: DuckOptions = {}): Promise<DuckSession> => {
  const { memoryLimit = '400MB' } = options;
  const parent = options.temporaryParent ?? tmpdir();
  await mkdir(parent, { recursive: true });
  const folder = await mkdtemp(join(parent, 'lastro-duckdb-'));
  const spill = join(folder, 'spill');
  let instance: DuckDBInstance | undefined;
  const connections: DuckDBConnection[] = [];
  const close = async (): Promise<void> => {
    for (const connection of connections.splice(0)) connection.closeSync();
    instance?.closeSync();
    instance = undefined;
    await rm(folder, { recursive: true, force: true });
  };
  try {
    instance = await DuckDBInstance.create(':memory:', {
      ...dialectSettings,
      disabled_optimizers: unsafeOptimizer,
      memory_limit: memoryLimit,
      threads: String(options.threads ?? 2),
      temp_directory: spill,
      max_temp_directory_size: options.maxTemporarySize ?? '4GB',
      preserve_insertion_order: 'false',
      autoinstall_known_extensions: 'false',
      autoload_known_extensions: 'false',
      allow_community_extensions: 'false',
      allow_persistent_secrets: 'false',
      // With the external file cache on, DuckDB can use the old Parquet footer of a file overwritten with
      // the same size within a second. An Iceberg manifest would then get the wrong column bounds, and
      // queries would skip the file.
      enable_external_file_cache: 'false',
    });
    const opened = instance;
    const errorMaps: ErrorMap[] = [];
    const connect = async (): Promise<DuckDBConnection> => {
      const connection = await opened.connect();
      connections.push(connection);
      for (const map of errorMaps) mapRunErrors(connection, map);
      return connection;
    };
    const connection = await connect();
    await connection.run("SET GLOBAL TimeZone = 'UTC'");
    // DuckDB orders NaN above every number, but other programs leave NaN out of Parquet's statistics, so `x > 5` would
    // miss such rows. This setting belongs to an extension, and cannot be passed when the instance is created.
    await connection.run('SET GLOBAL parquet_can_have_nan = true');
    return {
      connection,
      folder,
      memoryBytes: bytesOf(memoryLimit),
      connect,
      mapErrors: (map) => {
        errorMaps.push(map);
        for (const each of connections) mapRunErrors(each, map);
      },
      close,
      [Symbol.asyncDispose]: close,
    };
  } catch (error) {
    await close();
    throw error;
  }
};

/** Runs `work` with the connection in a time zone, and returns it to UTC afterwards. */
export const inTimeZone = async <T>(
  connection: DuckDBConnection,
  zone: string | undefined,
  work: () => Promise<T>,
): Promise<T> => {
  if (zone === undefined) return work();

  await connection.run(`SET SESSION TimeZone = ${quoteText(zone)}`);
  try {
    return await work();
  } finally {
    await connection.run("SET SESSION TimeZone = 'UTC'");
  }
};

/** Runs `work` with these optimizers off. `RESET disabled_optimizers` would also turn the unsafe one on. */
export const withoutOptimizers = async <T>(
  connection: DuckDBConnection,
  optimizers: readonly string[],
  work: () => Promise<T>,
): Promise<T> => {
  const disable = (names: readonly string[]): Promise<unknown> =>
    connection.run(`SET disabled_optimizers = ${quoteText([unsafeOptimizer, ...names].join())}`);

  await disable(optimizers);
  try {
    return await work();
  } finally {
    await disable([]);
  }
};

/** The bytes of a size such as `400MB` or `2GB`. */
export const bytesOf = (size: string): number => Number.parseFloat(size) * (/gi?b$/i.test(size) ? 1e9 : 1e6);

/** Runs one statement and returns its rows as JSON values (decimals, longs and times as strings). */
export const allRows = async (connection: DuckDBConnection, sql: string): Promise<RowObject[]> =>
  (await connection.runAndReadAll(sql)).getRowObjectsJson();

/** Quotes text as a SQL string literal. */
export const quoteText = (text: string): string => {
  // DuckDB takes the statement as a C string, so anything after a NUL would be silently dropped.
  if (text.includes('\0')) throw new Error(`SQL text must not contain NUL, found ${JSON.stringify(text)}`);
  return `'${text.replaceAll("'", "''")}'`;
};

/** Quotes a path with glob characters escaped. DuckDB would otherwise treat `report [1].csv` as a pattern. */
export const literalPath = (path: string): string => quoteText(path.replace(/[*?[]/g, '[$&]'));

/** Quotes a SQL identifier. */
export const quoteName = (name: string): string => {
  if (name.includes('\0'))
    throw new Error(`a SQL identifier must not contain NUL, found ${JSON.stringify(name)}`);
  return `"${name.replaceAll('"', '""')}"`;
};
