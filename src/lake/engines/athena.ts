import { setTimeout as sleep } from 'node:timers/promises';
import {
  AthenaClient,
  type AthenaClientConfig,
  AthenaServiceException,
  GetQueryExecutionCommand,
  paginateGetQueryResults,
  type QueryExecution,
  StartQueryExecutionCommand,
  StopQueryExecutionCommand,
} from '@aws-sdk/client-athena';
import { awsRequests } from '../../platform/proxy.ts';
import {
  type CopyOptions,
  type CopyTarget,
  type LakeEngine,
  limitRows,
  QueryError,
  type QueryOptions,
  querySignal,
} from '../query/engine.ts';
import { readOnly } from '../query/read-only.ts';
import { textLiteral, trinoTimestamp } from '../query/trino-types.ts';
import { exactDouble, exactInteger } from '../query/values.ts';
import type { Batch, SqlValue } from '../result-rows.ts';
import { clearScratch, collectUnloaded, scratchUrl, unloadSql } from './athena-unload.ts';
import { copyBatches } from './export-file.ts';

export type AthenaOptions = {
  /** AWS SDK client configuration: region, endpoint and credentials. */
  readonly client: AthenaClientConfig;
  readonly workGroup: string;
  /** Athena's name for the Glue catalog. Default: `AwsDataCatalog`. */
  readonly catalog?: string;
  /** Location for query results, as `s3://bucket/prefix/`, unless the workgroup sets one. */
  readonly outputLocation?: string;
  /** Initial interval for polling a running query, in ms. It doubles up to 2 s. */
  readonly pollMs?: number;
  /** Results with more rows are exported with UNLOAD if possible. Default: 10,000, which is ten sequential pages. */
  readonly maxPagedRows?: number;
  /** Accepts statements that write. Only for Lastro's own SQL. */
  readonly writable?: boolean;
};

/** The Athena API's maximum length of an execution parameter. */
const longestParameter = 1_024;

/**
 * Opens an Amazon Athena engine. It starts a query, polls until it finishes, and reads the stored result in
 * pages of 1,000 rows. Nested values stay in Athena's own text form, whose separators are ambiguous; use
 * `CAST(x AS JSON)` in the query to make them parseable.
 *
 * A large Parquet export with a scratch area uses UNLOAD: Athena's workers write in parallel, and the files
 * are merged locally. UNLOAD uses Hive types, which have no time zones.
 */
export const openAthenaEngine = (options: AthenaOptions): LakeEngine => {
  // The SDK retries throttled calls (TooManyRequestsException) with backoff. A retry cannot start a query
  // twice, because each start carries an idempotency token.
  const client = new AthenaClient({ maxAttempts: 6, requestHandler: awsRequests(), ...options.client });
  const closing = new AbortController();

  /**
   * Runs the statement and, once it succeeds, yields the output of `read`. On an abort or error, the query is
   * stopped in Athena.
   */
  async function* run<T>(
    statement: string,
    queryOptions: QueryOptions,
    read: (execution: QueryExecution, id: string, signal: AbortSignal) => AsyncIterable<T>,
  ): AsyncGenerator<T> {
    const { signal, clear } = querySignal(queryOptions, closing.signal);
    let running: string | undefined;
    try {
      signal.throwIfAborted();
      running = await startQuery(client, options, statement, queryOptions);
      const id = running;
      const execution = await pollUntilFinished(client, id, options.pollMs ?? 100, signal);
      running = undefined;
      yield* read(execution, id, signal);
    } catch (error) {
      signal.throwIfAborted();
      throw toQueryError(error);
    } finally {
      clear();
      if (running !== undefined) {
        await client
          .send(new StopQueryExecutionCommand({ QueryExecutionId: running }))
          .catch(() => undefined);
      }
      // If this cleanup fails, the caller that supplied the temporary prefix removes its objects later.
      if (queryOptions.scratch) await clearScratch(queryOptions.scratch).catch(() => undefined);
    }
  }

  async function* query(sql: string, queryOptions: QueryOptions = {}): AsyncGenerator<Batch> {
    const batches = run(
      options.writable ? sql : readOnly(sql, queryOptions),
      queryOptions,
      (execution, id, signal) => pages(client, id, execution, signal),
    );
    yield* limitRows(batches, queryOptions.maxRows);
  }

  const copyTo = async (
    sql: string,
    target: CopyTarget,
    copyOptions: CopyOptions = {},
  ): Promise<{ rows: number; bytes: number }> => {
    const { scratch, expectedRows = 0 } = copyOptions;
    const { maxPagedRows = 10_000 } = options;
    if (!scratch || target.format !== 'parquet' || expectedRows <= maxPagedRows)
      return copyBatches(query(sql, copyOptions), target);
    const unloading = run(
      unloadSql(readOnly(sql, copyOptions), scratch),
      copyOptions,
      async function* (execution, _, signal) {
        yield await collectUnloaded({ scratch, execution, signal }, target.file);
      },
    );
    for await (const done of unloading) return done;
    throw new Error('the export returned no result');
  };

  return {
    name: 'athena',
    query,
    copyTo,
    close: async () => {
      closing.abort(new Error('the SQL engine was closed'));
      client.destroy();
    },
  };
};

const startQuery = async (
  client: AthenaClient,
  options: AthenaOptions,
  statement: string,
  { parameters = [], scratch, timeZone = 'UTC' }: QueryOptions,
): Promise<string> => {
  if (timeZone !== 'UTC')
    throw new QueryError(
      `Athena cannot set a time zone; omit the zone and write AT TIME ZONE '${timeZone}' in the query, or use DuckDB`,
    );
  // Athena expects each parameter as a SQL literal, so strings are quoted.
  const values = parameters.map(textLiteral);
  const tooLong = values.find((value) => value.length > longestParameter);
  if (tooLong !== undefined)
    throw new QueryError(
      `expected parameters of at most ${longestParameter} characters for Athena, found one of ${tooLong.length}`,
    );
  const outputLocation = scratch ? scratchUrl(scratch, 'answers/') : options.outputLocation;
  // No abort signal here: a query that started without returning its id could never be stopped.
  const started = await client.send(
    new StartQueryExecutionCommand({
      QueryString: statement,
      WorkGroup: options.workGroup,
      QueryExecutionContext: { Catalog: options.catalog ?? 'AwsDataCatalog' },
      ExecutionParameters: values.length === 0 ? undefined : values,
      ResultConfiguration: outputLocation === undefined ? undefined : { OutputLocation: outputLocation },
    }),
  );
  if (started.QueryExecutionId === undefined) throw new Error("Athena's response has no query id");
  return started.QueryExecutionId;
};

const pollUntilFinished = async (
  client: AthenaClient,
  id: string,
  pollMs: number,
  signal: AbortSignal,
): Promise<QueryExecution> => {
  for (let pause = pollMs; ; pause = Math.min(pause * 2, Math.max(pollMs, 2_000))) {
    const { QueryExecution: execution } = await client.send(
      new GetQueryExecutionCommand({ QueryExecutionId: id }),
      { abortSignal: signal },
    );
    const state = execution?.Status?.State;
    if (execution && state === 'SUCCEEDED') return execution;
    if (state === 'FAILED' || state === 'CANCELLED') {
      const reason = execution?.Status?.StateChangeReason ?? 'no reason given';
      // Athena's error categories: 1 is a system error, 2 a user error, 3 other.
      const fault = execution?.Status?.AthenaError?.ErrorCategory === 2 ? 'query' : 'engine';
      throw new QueryError(`Athena ${state.toLowerCase()} query ${id}: ${reason}`, { fault });
    }
    await sleep(pause, undefined, { signal });
  }
};

async function* pages(
  client: AthenaClient,
  id: string,
  execution: QueryExecution,
  signal: AbortSignal,
): AsyncGenerator<Omit<Batch, 'truncated'>> {
  const paginator = paginateGetQueryResults({ client }, { QueryExecutionId: id }, { abortSignal: signal });
  let first = true;
  for await (const page of paginator) {
    const columns = (page.ResultSet?.ResultSetMetadata?.ColumnInfo ?? []).map((info) => ({
      name: info.Name ?? '',
      type: info.Type === 'decimal' ? `decimal(${info.Precision}, ${info.Scale})` : (info.Type ?? 'unknown'),
    }));
    // The first row of a SELECT result is the header.
    const given = (page.ResultSet?.Rows ?? []).slice(first && execution.StatementType === 'DML' ? 1 : 0);
    const rows = given.map(({ Data }) =>
      columns.map(({ type }, n) => fromAthena(Data?.[n]?.VarCharValue, type)),
    );
    if (first || rows.length > 0) yield { columns, rows };
    first = false;
  }
}

/** Converts an Athena value. Athena sends every value as text, and omits nulls. */
const fromAthena = (text: string | undefined, type: string): SqlValue => {
  if (text === undefined) return null;
  switch (type) {
    case 'boolean':
      return text === 'true';
    case 'tinyint':
    case 'smallint':
    case 'integer':
    case 'bigint':
      return exactInteger(BigInt(text));
    case 'float':
    case 'real':
    case 'double':
      return exactDouble(Number(text));
    case 'varbinary':
      return Buffer.from(text.replaceAll(' ', ''), 'hex').toString('base64');
    default:
      return type.startsWith('timestamp') ? trinoTimestamp(text, type) : text;
  }
};

const toQueryError = (error: unknown): unknown => {
  if (!(error instanceof AthenaServiceException)) return error;
  return error.name === 'InvalidRequestException'
    ? new QueryError(`Athena rejected the query: ${error.message}`, { cause: error })
    : new QueryError(`Athena is unavailable: ${error.name}: ${error.message}`, {
        cause: error,
        fault: 'engine',
      });
};
