import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';

/** The stand-in's result for one query: values as Athena's text, null for a missing one. */
export type AthenaResult = {
  columns?: { name: string; type: string; precision?: number; scale?: number }[];
  rows?: (string | null)[][];
  /** Rows per GetQueryResults page, including the header row. */
  pageSize?: number;
  /** Number of times that GetQueryExecution reports RUNNING. With Infinity the query never ends. */
  running?: number;
  failure?: string;
  /** The AthenaError category: 1 system, 2 user, 3 other. */
  failureCategory?: number;
  statementType?: 'DML' | 'DDL' | 'UTILITY';
  /** The location of an UNLOAD's manifest. */
  manifest?: string;
  /** The number of rows that a write statement changed. Such a statement's result has no header row. */
  updateCount?: number;
  /** The query reports RUNNING until this resolves to its result. */
  later?: Promise<AthenaResult>;
};

/** The input of StartQueryExecution. Parameters are SQL literals, as Athena requires. */
export type AthenaStart = {
  readonly sql: string;
  readonly parameters: readonly string[];
  readonly outputLocation: string;
  /** Aborted by StopQueryExecution. */
  readonly signal: AbortSignal;
};

export type AthenaStandIn = {
  url: string;
  /** The Athena API calls received so far, in order, each with its action name and input. */
  calls: { action: string; input: Record<string, unknown> }[];
  stopped: string[];
  /** Fails the next calls, of any action, with these errors. */
  spoil: (...faults: { status: number; type: string }[]) => void;
  close: () => Promise<void>;
};

/** The quota for a query string, in bytes of UTF-8. It cannot be raised. */
const maxQueryBytes = 262_144;

const invalid = (message: string) => ({ status: 400, body: { __type: 'InvalidRequestException', message } });

/**
 * Starts a fake Athena that serves the JSON protocol (`X-Amz-Target: AmazonAthena.…`) to the real SDK. It
 * executes no SQL.
 */
export const startAthenaStandIn = async (
  answer: (sql: string, start: AthenaStart) => AthenaResult | Promise<AthenaResult>,
): Promise<AthenaStandIn> => {
  const queries: { sql: string; answer: AthenaResult; looks: number; stop: AbortController }[] = [];
  const calls: AthenaStandIn['calls'] = [];
  const stopped: string[] = [];
  const faults: { status: number; type: string }[] = [];

  const execution = (id: number): unknown => {
    const query = queries[id];
    if (!query) return undefined;
    query.looks += 1;
    const over = !query.answer.later && query.looks > (query.answer.running ?? 1);
    const state = query.stop.signal.aborted
      ? 'CANCELLED'
      : !over
        ? 'RUNNING'
        : query.answer.failure
          ? 'FAILED'
          : 'SUCCEEDED';
    return {
      QueryExecutionId: `q-${id}`,
      StatementType: query.answer.statementType ?? 'DML',
      ...(query.answer.manifest === undefined
        ? {}
        : { Statistics: { DataManifestLocation: query.answer.manifest } }),
      Status: {
        State: state,
        ...(over && query.answer.failure
          ? {
              StateChangeReason: query.answer.failure,
              AthenaError: { ErrorCategory: query.answer.failureCategory ?? 3 },
            }
          : {}),
      },
    };
  };

  const results = (id: number, token: unknown): unknown => {
    const {
      columns = [],
      rows = [],
      pageSize = 1_000,
      statementType = 'DML',
      updateCount,
    } = queries[id]?.answer ?? {};
    const header =
      statementType === 'DML' && updateCount === undefined ? [columns.map(({ name }) => name)] : [];
    const from = typeof token === 'string' ? Number(token) : 0;
    const all: (string | null)[][] = [...header, ...rows];
    return {
      ...(from + pageSize < all.length ? { NextToken: String(from + pageSize) } : {}),
      UpdateCount: updateCount,
      ResultSet: {
        Rows: all.slice(from, from + pageSize).map((row) => ({
          Data: row.map((value) => (value === null ? {} : { VarCharValue: value })),
        })),
        ResultSetMetadata: {
          ColumnInfo: columns.map(({ name, type, precision = 0, scale = 0 }) => ({
            Name: name,
            Type: type,
            Precision: precision,
            Scale: scale,
          })),
        },
      },
    };
  };

  const perform = async (
    action: string,
    input: Record<string, unknown>,
  ): Promise<{ status: number; body: unknown }> => {
    const fault = faults.shift();
    if (fault) return { status: fault.status, body: { __type: fault.type, message: 'Rate exceeded' } };
    const id = Number(/^q-(\d+)$/.exec(String(input.QueryExecutionId))?.[1] ?? -1);
    switch (action) {
      case 'StartQueryExecution': {
        const sql = String(input.QueryString);
        if (sql.includes('refuse me')) return invalid('line 1:8: mismatched input');
        if (Buffer.byteLength(sql) > maxQueryBytes)
          return invalid(`queryString must have length less than or equal to ${maxQueryBytes}`);
        const stop = new AbortController();
        const start = startOf(input, stop.signal);
        const wrong = start.parameters.find((text) => !/^'(?:[^']|'')*'$/.test(text) || text.length > 1_024);
        if (wrong !== undefined || !/^s3:\/\/|^$/.test(start.outputLocation))
          return invalid('wrong parameter');
        const query: (typeof queries)[number] = { sql, answer: {}, looks: 0, stop };
        const number = queries.push(query) - 1;
        query.answer = await answer(sql, start);
        void query.answer.later?.then((result) => Object.assign(query, { answer: result }));
        return { status: 200, body: { QueryExecutionId: `q-${number}` } };
      }
      case 'GetQueryExecution':
        return { status: 200, body: { QueryExecution: execution(id) } };
      case 'GetQueryResults':
        if (Number(input.MaxResults ?? 0) > 1_000) return invalid('MaxResults is more than 1000');
        if (queries[id]?.answer.later) return invalid('Query has not yet finished');
        return { status: 200, body: results(id, input.NextToken) };
      case 'StopQueryExecution': {
        const query = queries[id];
        if (query) {
          query.stop.abort();
          stopped.push(query.sql);
        }
        return { status: 200, body: {} };
      }
      default:
        return invalid(`unknown action ${action}`);
    }
  };

  const server = createServer((request: IncomingMessage, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      const action = String(request.headers['x-amz-target']).replace('AmazonAthena.', '');
      const input = JSON.parse(Buffer.concat(chunks).toString() || '{}') as Record<string, unknown>;
      calls.push({ action, input });
      void perform(action, input).then(({ status, body }) =>
        response
          .writeHead(status, { 'content-type': 'application/x-amz-json-1.1' })
          .end(JSON.stringify(body)),
      );
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    calls,
    stopped,
    spoil: (...next) => void faults.push(...next),
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
};

const startOf = (input: Record<string, unknown>, signal: AbortSignal): AthenaStart => {
  const { OutputLocation = '' } = (input.ResultConfiguration ?? {}) as { OutputLocation?: string };
  return {
    sql: String(input.QueryString),
    parameters: (input.ExecutionParameters ?? []) as string[],
    outputLocation: OutputLocation,
    signal,
  };
};
