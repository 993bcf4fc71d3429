import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { definePipeline } from '../../../src/pipelines/define.ts';
import type { Pipeline, Silver } from '../../../src/pipelines/definition/declaration.ts';
import type { HttpSourceInput } from '../../../src/pipelines/definition/input.ts';
import { openTransport } from '../../../src/pipelines/extract/http.ts';
import { listIntervals } from '../../../src/platform/ledger/queries.ts';
import { pipelineFixture } from '../builders/pipelines.ts';
import { testDatabase } from './postgres.ts';

export type Handler = (request: IncomingMessage, response: ServerResponse) => void;

/** Sends `value` as JSON; a string is sent unchanged. */
export const json = (response: ServerResponse, value: unknown, status = 200): void => {
  response.writeHead(status, { 'content-type': 'application/json' });
  response.end(typeof value === 'string' ? value : JSON.stringify(value));
};

/** A valid record for the pipelines of `scriptedApi`. */
export const row = (id: number): object => ({ id, valor: `${id}.50`, nota: 'a' });

/** A local API whose responses a test sets in `handler`, with a database, a lake and pipelines that read it. */
export const scriptedApi = async () => {
  const database = await testDatabase();
  const fixture = await pipelineFixture(database.pool, { at: '2024-01-03T02:00:00Z' });
  const transport = openTransport();
  const server = createServer((request, response) => api.handler(request, response));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  let made = 0;
  const makePipeline = ({
    source = {},
    silver = {},
  }: {
    source?: Partial<HttpSourceInput>;
    silver?: Partial<Silver>;
  } = {}) =>
    definePipeline({
      name: `fault_${++made}`,
      about: 'an API that misbehaves',
      source: {
        kind: 'http',
        base: { env: 'X', default: `http://127.0.0.1:${(server.address() as AddressInfo).port}` },
        path: '/rows?day={from:date}&page={page}',
        pagination: { kind: 'page', size: 2 },
        retry: { tries: 3, delayMs: 1 },
        timeoutMs: 2_000,
        ...source,
      },
      windows: [{ every: 'day', from: '2024-01-01', catchUpSpan: 1 }],
      silver: {
        columns: {
          id: { type: 'int' },
          valor: { type: 'decimal(10,2)', required: true },
          nota: { type: 'string' },
        },
        key: ['id'],
        budget: { share: 1 },
        ...silver,
      },
    });

  const handler: Handler = (_, response) => response.end('[]');
  const api = {
    handler,
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    database,
    fixture,
    transport,
    makePipeline,
    run: (pipeline: Pipeline, env: NodeJS.ProcessEnv = {}, limit = 1) =>
      fixture.run(pipeline, { limit }, { send: transport.send, env }),
    states: async (pipeline: Pipeline): Promise<string[]> =>
      (await listIntervals(database.pool, { pipeline: pipeline.name })).map(({ state }) => state),
    close: async (): Promise<void> => {
      server.closeAllConnections();
      server.close();
      await transport.close();
      await fixture.close();
      await database.drop();
    },
  };
  return api;
};

export type ScriptedApi = Awaited<ReturnType<typeof scriptedApi>>;
