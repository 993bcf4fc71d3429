import { once } from 'node:events';
import { createServer, request as forward } from 'node:http';
import type { AddressInfo } from 'node:net';
import { GetTableCommand, GlueClient, UpdateTableCommand } from '@aws-sdk/client-glue';
import { GetObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { type AthenaResult, type AthenaStart, startAthenaStandIn } from './athena.ts';
import { asAthenaRuns, type FindTable, type IcebergMetadata, UserError } from './athena-rules.ts';
import { startGlue } from './glue.ts';
import { seaweedKeys } from './seaweed.ts';

export type AthenaOnTrino = {
  /** One address for Athena, Glue and S3, as AWS_ENDPOINT_URL requires. */
  readonly endpoint: string;
  /** Makes the next query execute and then report a system error. */
  readonly failNextQuery: () => Promise<void>;
  readonly close: () => Promise<void>;
};

/** The most partitions that one INSERT may write. Trino's own limit applies to each writer, not to the statement. */
const maxPartitions = 100;

type Column = { name: string; type: string };
type Page = { nextUri?: string; columns?: Column[]; data?: unknown[][]; error?: Record<string, string> };

const runOnTrino = async (url: string, sql: string, signal?: AbortSignal) => {
  const headers = { 'x-trino-user': 'athena', 'x-trino-catalog': 'glue', 'x-trino-time-zone': 'UTC' };
  // Numbers keep their text, so that a bigint stays exact.
  const exact = (_key: string, value: unknown, context?: { source?: string }): unknown =>
    typeof value === 'number' ? context?.source : value;
  const result = { columns: [] as Column[], rows: [] as unknown[][] };
  // Without the client capability PARAMETRIC_DATETIME, Trino sends timestamps in milliseconds, as Athena does.
  let response = await fetch(`${url}/v1/statement`, { method: 'POST', headers, body: sql });
  for (;;) {
    const { nextUri, columns, data = [], error } = JSON.parse(await response.text(), exact) as Page;
    if (error)
      throw new (error['errorType'] === 'USER_ERROR' ? UserError : Error)(
        `${error['errorName']}: ${error['message']}`,
      );
    result.columns = columns ?? result.columns;
    result.rows = result.rows.concat(data);
    if (nextUri === undefined) return result;
    response = await fetch(nextUri, { headers, method: signal?.aborted ? 'DELETE' : 'GET' });
    if (response.status === 204) throw new Error('the query was cancelled');
  }
};

/**
 * Converts a Trino column to Athena's metadata, which names types without their parameters and reports `real`
 * as `float`.
 */
const columnInfo = ({ name, type }: Column) => {
  const [, precision = 0, scale = 0] = /^decimal\((\d+), ?(\d+)/.exec(type) ?? [];
  const bare = type.replace(/\(.*\)/s, '');
  return { name, type: bare === 'real' ? 'float' : bare, precision: Number(precision), scale: Number(scale) };
};

const textOf = (value: unknown, type: string | undefined): string | null => {
  if (value === null) return null;
  if (type === 'varbinary')
    return Buffer.from(String(value), 'base64')
      .toString('hex')
      .replace(/..(?!$)/g, '$& ');
  return Array.isArray(value) ? `[${value.map(String).join(', ')}]` : String(value);
};

/** Sends each request to Athena, Glue or S3 by its X-Amz-Target. The Host header stays, so S3 can check the signature. */
const startRouter = async (services: { AmazonAthena: string; AWSGlue: string; s3: string }) => {
  const server = createServer((request, response) => {
    const { method, headers, url: path } = request;
    const [service] = String(headers['x-amz-target']).split('.');
    const to = service === 'AmazonAthena' || service === 'AWSGlue' ? services[service] : services.s3;
    const sent = forward(to, { method, headers, path, agent: false }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
    );
    request.pipe(sent.on('error', () => response.destroy()));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    close: () => server.close().closeAllConnections(),
  };
};

const openTables = (glueEndpoint: string, s3Endpoint: string) => {
  const client = { region: 'us-east-1', credentials: seaweedKeys };
  const glue = new GlueClient({ ...client, endpoint: glueEndpoint });
  const s3 = new S3Client({ ...client, endpoint: s3Endpoint, forcePathStyle: true });
  const entry = (DatabaseName: string, Name: string) =>
    glue.send(new GetTableCommand({ DatabaseName, Name })).then(
      ({ Table }) => Table?.Parameters,
      (error: Error) => (error.name === 'EntityNotFoundException' ? undefined : Promise.reject(error)),
    );
  const find: FindTable = async (database, table) => {
    const [, Bucket, Key] =
      /^s3:\/\/([^/]+)\/(.+)/.exec((await entry(database, table))?.['metadata_location'] ?? '') ?? [];
    if (!Key) return undefined;
    const { Body } = await s3.send(new GetObjectCommand({ Bucket, Key }));
    return JSON.parse((await Body?.transformToString()) ?? '') as IcebergMetadata;
  };
  const undoCommit = async (DatabaseName: string, Name: string): Promise<void> => {
    const now = await entry(DatabaseName, Name);
    const Parameters = { ...now, metadata_location: now?.['previous_metadata_location'] ?? '' };
    await glue.send(new UpdateTableCommand({ DatabaseName, TableInput: { Name, Parameters } }));
  };
  const close = (): void => {
    glue.destroy();
    s3.destroy();
  };
  return { find, undoCommit, close };
};

/**
 * Starts stand-ins of Athena and Glue. A real Trino runs the queries, under the rules of `athena-rules.ts`, and sees only
 * the tables in Glue. `storage` holds Trino's properties for the S3 server.
 */
export const startAthenaOnTrino = async (
  trinoUrl: string,
  s3Endpoint: string,
  storage: readonly string[],
): Promise<AthenaOnTrino> => {
  await using opened = new AsyncDisposableStack();
  const glue = await startGlue();
  opened.defer(glue.close);
  const properties = [
    'iceberg.catalog.type=glue',
    // If Trino collected table statistics on write, each INSERT would make two Iceberg commits.
    'iceberg.extended-statistics.collect-on-write=false',
    `hive.metastore.glue.endpoint-url=${glue.endpoint}`,
    'hive.metastore.glue.region=us-east-1',
    `hive.metastore.glue.aws-access-key=${seaweedKeys.accessKeyId}`,
    `hive.metastore.glue.aws-secret-key=${seaweedKeys.secretAccessKey}`,
    ...storage,
  ].map((line) => line.replace(/^(.*?)=(.*)$/, `"$1" = '$2'`));
  await runOnTrino(trinoUrl, `CREATE CATALOG glue USING iceberg WITH (${properties.join(', ')})`);
  const tables = openTables(glue.endpoint, s3Endpoint);
  opened.defer(tables.close);
  let failsNext = false;

  const execute = async (given: string, { outputLocation, signal }: AthenaStart): Promise<AthenaResult> => {
    if (outputLocation === '') throw new UserError('No output location provided');
    const { sql, target } = await asAthenaRuns(given, tables.find);
    const { columns, rows } = await runOnTrino(trinoUrl, sql, signal);
    if (failsNext) {
      failsNext = false;
      throw new Error('INTERNAL_ERROR_QUERY_ENGINE');
    }
    const result = { columns: columns.map(columnInfo) };
    if (!target)
      return { ...result, rows: rows.map((row) => row.map((value, at) => textOf(value, columns[at]?.type))) };
    const updateCount = Number(rows[0]?.[0]);
    const summary = updateCount > 0 ? (await tables.find(...target))?.snapshots?.at(-1)?.summary : undefined;
    if (summary?.['added-data-files'] && Number(summary['changed-partition-count']) > maxPartitions) {
      await tables.undoCommit(...target);
      throw new UserError(
        `ICEBERG_TOO_MANY_OPEN_PARTITIONS: exceeded the limit of ${maxPartitions} open partitions`,
      );
    }
    return { ...result, updateCount };
  };
  const athena = await startAthenaStandIn((sql, start) => ({
    later: execute(sql, start).catch((error: Error) => ({
      failure: error.message,
      failureCategory: error instanceof UserError ? 2 : 1,
    })),
  }));
  opened.defer(athena.close);
  const router = await startRouter({ AmazonAthena: athena.url, AWSGlue: glue.endpoint, s3: s3Endpoint });
  opened.defer(router.close);
  const kept = opened.move();
  return {
    endpoint: router.url,
    failNextQuery: async () => {
      failsNext = true;
    },
    close: () => kept.disposeAsync(),
  };
};
