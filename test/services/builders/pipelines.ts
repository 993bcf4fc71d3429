import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Pool } from 'pg';
import { jdbcCatalog } from '../../../src/lake/catalog/jdbc.ts';
import { openDuckDbEngine } from '../../../src/lake/engines/duckdb.ts';
import { openFileCache } from '../../../src/lake/file-cache.ts';
import { planFiles, scanLocations, scanSql } from '../../../src/lake/iceberg/scan/scan.ts';
import type { Lake } from '../../../src/lake/iceberg/table.ts';
import { findTable, openLake } from '../../../src/lake/iceberg/tables.ts';
import type { Pipeline } from '../../../src/pipelines/definition/declaration.ts';
import type { HttpRequest, HttpResponse } from '../../../src/pipelines/extract/http.ts';
import { type PipelineRun, type RunOptions, runPipeline } from '../../../src/pipelines/run.ts';
import type { PipelineDeps } from '../../../src/pipelines/types.ts';
import { allRows, openDuckDb, type RowObject } from '../../../src/platform/duckdb/session.ts';
import { openDirectoryStore } from '../../../src/platform/store/directory.ts';

/** A stub API that maps a request to a response. It may throw to simulate a transport error. */
export type TestApi = (
  request: Pick<HttpRequest, 'method' | 'url' | 'headers' | 'body'>,
) => HttpResponse | Promise<HttpResponse>;

export const jsonResponse = (value: unknown, status = 200): HttpResponse =>
  rawResponse(JSON.stringify(value), status);

export const rawResponse = (text: string, status = 200, type = 'application/json'): HttpResponse => ({
  status,
  headers: { 'content-type': type },
  body: Buffer.from(text),
});

export type PipelineFixture = {
  readonly deps: PipelineDeps;
  readonly lake: Lake;
  readonly folder: string;
  /** Sets the test's clock, which does not advance by itself. */
  readonly setClock: (text: string) => void;
  readonly run: (
    pipeline: Pipeline,
    options?: Partial<RunOptions>,
    deps?: Partial<PipelineDeps>,
  ) => Promise<PipelineRun>;
  /** Returns a table's sorted rows with JSON values, or no rows if the table does not exist. */
  readonly rows: (table: string, columns?: string) => Promise<RowObject[]>;
  readonly close: () => Promise<void>;
};

/**
 * Creates a lake in a temporary folder and the pipeline dependencies, with a stub API instead of the network.
 */
export const pipelineFixture = async (
  pool: Pool,
  {
    api,
    pipelines = [],
    at = '2024-01-10T02:00:00Z',
    folder: given,
    lake: givenLake,
  }: { api?: TestApi; pipelines?: readonly Pipeline[]; at?: string; folder?: string; lake?: Lake } = {},
): Promise<PipelineFixture> => {
  const folder = given ?? (await mkdtemp(join(tmpdir(), 'lastro-pipelines-')));
  const store = givenLake?.store ?? (await openDirectoryStore(join(folder, 'store')));
  const lake = givenLake ?? openLake({ store, catalog: jdbcCatalog({ db: pool }) });
  const files = await openFileCache({ store, folder: join(folder, 'cache'), maxBytes: 1e9 });
  const engine = openDuckDbEngine({ open: async () => ({ lake, cache: files }) });
  let now = Date.parse(at);
  const deps: PipelineDeps = {
    pool,
    lake,
    files,
    clock: () => new Date(now),
    env: {},
    send: async (request) => {
      if (!api) throw new Error(`no test API for ${request.url}`);
      return api(request);
    },
    engine: async () => engine,
    pipelines,
    stagingFolder: join(folder, 'staging'),
    sleep: async () => {},
  };
  const session = await openDuckDb({ temporaryParent: join(folder, 'reader') });
  return {
    deps,
    lake,
    folder,
    setClock: (text) => {
      now = Date.parse(text);
    },
    run: (pipeline, options = {}, changed = {}) =>
      runPipeline(
        { ...deps, pipelines: pipelines.length > 0 ? pipelines : [pipeline], ...changed },
        pipeline,
        {
          signal: new AbortController().signal,
          ...options,
        },
      ),
    rows: async (table, columns = '*') => {
      const found = await findTable(lake, table);
      if (!found) return [];
      const plan = await planFiles(lake, found);
      using held = await files.hold(scanLocations(plan));
      return await allRows(
        session.connection,
        `SELECT ${columns} FROM ${scanSql(plan, held.localPath)} ORDER BY ALL`,
      );
    },
    close: async () => {
      await session.close();
      await engine.close();
      if (given === undefined) await rm(folder, { recursive: true, force: true });
    },
  };
};
