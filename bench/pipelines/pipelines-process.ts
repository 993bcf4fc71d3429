import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { jdbcCatalog } from '../../src/lake/catalog/jdbc.ts';
import { openDuckDbEngine } from '../../src/lake/engines/duckdb.ts';
import { openFileCache } from '../../src/lake/file-cache.ts';
import { openLake } from '../../src/lake/iceberg/tables.ts';
import { captureWindow } from '../../src/pipelines/capture/capture-window.ts';
import { definePipeline } from '../../src/pipelines/define.ts';
import type { Pipeline } from '../../src/pipelines/definition/declaration.ts';
import { openTransport } from '../../src/pipelines/extract/http.ts';
import { runPipeline, underLease } from '../../src/pipelines/run.ts';
import type { PipelineDeps } from '../../src/pipelines/types.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { openDirectoryStore } from '../../src/platform/store/directory.ts';

// Runs one measurement of bench/pipelines/pipelines.ts in a separate process.
// Arguments: <part> <base address> <database url> <folder> <rows> [<argument>]
const [part = '', base = '', url = '', folder = '', rowText = '0', argument = ''] = process.argv.slice(2);
const rows = Number(rowText);
const pageRows = 500;
const signal = new AbortController().signal;

const bench = (
  name: string,
  total: number,
  windows: Pipeline['windows'] = [{ every: 'day', from: '2024-01-01' }],
): Pipeline =>
  definePipeline({
    name,
    about: 'benchmark',
    source: {
      kind: 'http',
      base: { env: 'BENCH_URL', default: base },
      path: `/rows?offset={offset}&limit={limit}&total=${total}`,
      pagination: { kind: 'offset', size: pageRows },
      records: 'items',
    },
    windows,
    silver: {
      columns: {
        id: { type: 'long' },
        data: { type: 'date' },
        conta: { type: 'string' },
        valor: { type: 'decimal(18,2)', required: true },
        moeda: { type: 'string' },
        descricao: { type: 'string' },
      },
      key: ['id'],
    },
    gold: [
      {
        name: `${name}_por_dia`,
        sql: `SELECT data, count(*) AS linhas, sum(valor) AS soma FROM silver.${name} GROUP BY data`,
        key: ['data'],
      },
    ],
  });

const window = { from: new Date('2024-01-01T00:00:00Z'), to: new Date('2024-01-02T00:00:00Z') };

let ticks = 0;

const openDeps = async (
  pipelines: PipelineDeps['pipelines'],
  now = '2024-01-02T03:00:00Z',
): Promise<PipelineDeps & { end: () => Promise<void> }> => {
  await mkdir(folder, { recursive: true });
  const pool = openPool({ url });
  const store = await openDirectoryStore(join(folder, 'store'));
  const lake = openLake({ store, catalog: jdbcCatalog({ db: pool }) });
  const files = await openFileCache({ store, folder: join(folder, 'cache'), maxBytes: 1e9 });
  const transport = openTransport();
  const engine = openDuckDbEngine({ open: async () => ({ lake, cache: files }) });
  return {
    pool,
    lake,
    files,
    pipelines,
    env: {},
    send: transport.send,
    // The clock must advance: an API response that is not newer than the silver table's data would trigger a
    // rebuild of that table.
    clock: () => new Date(Date.parse(now) + ticks++),
    engine: async () => engine,
    stagingFolder: join(folder, 'staging'),
    end: async () => {
      await engine.close();
      await transport.close();
      await pool.end();
    },
  };
};

const report = (facts: Record<string, number>): void => {
  const usage = process.resourceUsage();
  const cpuSeconds = (usage.userCPUTime + usage.systemCPUTime) / 1e6;
  process.stdout.write(`${JSON.stringify({ ...facts, cpuSeconds, peakMb: usage.maxRSS / 1000 })}\n`);
};

/** Measures the lower bound: fetches the same bytes with the same client, then parses and discards them. */
const floor = async (): Promise<void> => {
  const { send, close } = openTransport();
  const begun = performance.now();
  let bytes = 0;
  let records = 0;
  for (let offset = 0; ; offset += pageRows) {
    const { body } = await send({
      method: 'GET',
      url: `${base}/rows?offset=${offset}&limit=${pageRows}&total=${rows}`,
      headers: {},
      timeoutMs: 30_000,
      maxBytes: 1e9,
      signal,
    });
    bytes += body.length;
    const { items } = JSON.parse(Buffer.from(body).toString()) as { items: unknown[] };
    records += items.length;
    if (items.length < pageRows) break;
  }
  report({ seconds: (performance.now() - begun) / 1000, bytes, rows: records });
  await close();
};

const storedPages = (): never => {
  throw new Error('a benchmark does not resume');
};

const bronze = async (): Promise<void> => {
  const pipeline = bench('bench', rows);
  const deps = await openDeps([pipeline]);
  const begun = performance.now();
  await underLease(deps, pipeline, signal, ({ fence }) =>
    captureWindow(
      { ...deps, storedPages },
      {
        pipeline,
        cadence: 'daily',
        window,
        fence,
        runId: 'run_bench',
        watermark: null,
        signal,
      },
    ),
  );
  report({ seconds: (performance.now() - begun) / 1000 });
  await deps.end();
};

/** Measures only the silver or gold step. Bronze must already be loaded. */
const layer = async (name: 'silver' | 'gold'): Promise<void> => {
  const pipeline = bench('bench', rows);
  const deps = await openDeps([pipeline]);
  const begun = performance.now();
  const { windows, gold } = await runPipeline(deps, pipeline, { layer: name, windows: [], signal });
  const report_ = windows[0]?.report ?? {};
  report({ seconds: (performance.now() - begun) / 1000, rows: report_.added ?? gold[0]?.rows ?? 0 });
  await deps.end();
};

/** Loads fifty pipelines, then times a run with nothing due and a run that refetches unchanged data. */
const idle = async (): Promise<void> => {
  const pipelines = Array.from({ length: 50 }, (_, n) => bench(`idle_${n}`, 20));
  const deps = await openDeps(pipelines);
  for (const pipeline of pipelines) await runPipeline(deps, pipeline, { signal });
  const timed = async (options: Partial<Parameters<typeof runPipeline>[2]>): Promise<number> => {
    const begun = performance.now();
    for (const pipeline of pipelines) await runPipeline(deps, pipeline, { ...options, signal });
    return (performance.now() - begun) / 1000;
  };
  const nothingDue = await timed({});
  const again = { ...window, cadence: 'daily' as const, reason: 'again' as const, again: true };
  const nothingNew = await timed({ windows: [again] });
  report({ nothingDue, nothingNew });
  await deps.end();
};

/** Loads the full list as of `now` into bronze and silver, with history, as a worker would. */
const fullList = async (now: string): Promise<void> => {
  const pipeline = bench('bench', rows, { full: true, every: 'day' });
  const deps = await openDeps([pipeline], now);
  const { windows } = await runPipeline(deps, pipeline, { layer: 'silver', signal });
  if (windows.length !== 1 || windows[0]?.state !== 'done') throw new Error(JSON.stringify(windows));
  await deps.end();
};

/** Prints the first row of a query's result as JSON. */
const query = async (sql: string): Promise<void> => {
  const deps = await openDeps([]);
  for await (const { rows: found } of (await deps.engine()).query(sql)) {
    process.stdout.write(JSON.stringify(found[0]));
  }
  await deps.end();
};

if (part === 'floor') await floor();
else if (part === 'bronze') await bronze();
else if (part === 'silver' || part === 'gold') await layer(part);
else if (part === 'full') await fullList(argument);
else if (part === 'query') await query(argument);
else await idle();
