/** A new installation for one input: PostgreSQL, the API, a worker for orders and reports, and a configuration folder. */
import { join } from 'node:path';
import { openDuckDb } from '../../src/platform/duckdb/session.ts';
import { writeFiles } from '../../test/services/builders/transforms.ts';
import { freePort } from '../../test/services/runner/free-port.ts';
import { type Desk, openDesk } from '../orders/desk.ts';
import { cpuSecondsOfTrees, measure, postmasterPid, type Running, start } from '../processes.ts';

export type Site = AsyncDisposable & {
  readonly desk: Desk;
  /** The settings of every command. A job may add to them. */
  readonly env: Record<string, string>;
  readonly path: (name: string) => string;
  readonly write: (files: Readonly<Record<string, string>>) => Promise<void>;
  /** Runs a command, and fails unless its output matches. */
  readonly lastro: (expected: RegExp, ...args: string[]) => Promise<string>;
  /** Starts a stand-in, and returns its first line. */
  readonly serve: (...args: string[]) => Promise<Running['line']>;
  readonly duckdb: (sql: string) => Promise<void>;
  /** The CPU seconds of everything so far: this process, commands, services, stand-ins and PostgreSQL. */
  readonly cpuSeconds: () => number;
};

export type Work = () => Promise<unknown>;

/** One timed job. The steps of a workload run in order, and each may need the one before it. */
export type Step = {
  readonly job: string;
  readonly via: 'command' | 'HTTP' | 'library';
  readonly run: Work;
  /** DuckDB, PostgreSQL or Node doing the bare work. */
  readonly floor?: Work;
};

export type Workload = {
  /** What the input has many of. */
  readonly shape: string;
  /** How many, in the small input. */
  readonly size: number;
  readonly prepare: (site: Site, size: number) => Promise<Step[]>;
};

export const series = <Item>(length: number, itemAt: (at: number) => Item): Item[] =>
  Array.from({ length }, (_, at) => itemAt(at));

export const openSite = async (entry: string): Promise<Site> => {
  await using opened = new AsyncDisposableStack();
  const desk = opened.use(await openDesk({ env: { LASTRO_SANDBOX_PIPELINES: 'false' } }));
  const session = opened.use(await openDuckDb());
  const path = (name: string): string => join(desk.home, 'work', name);
  await writeFiles(path('config'), { 'README.md': '' });

  const env = { ...desk.settings, LASTRO_CONFIG: path('config') };
  const roots = [process.pid, await postmasterPid(desk.db)];
  const owned = opened.move();

  return {
    desk,
    env,
    path,
    write: (files) => writeFiles(path(''), files),
    lastro: async (expected, ...args) => {
      const { stdout } = await measure(process.execPath, [entry, ...args], { env });
      if (!expected.test(stdout)) throw new Error(`lastro ${args.join(' ')} printed: ${stdout}`);
      return stdout;
    },
    serve: async (...args) => {
      const running = await start(
        [entry, 'sandbox', ...args, '--port', String(await freePort()), '--json'],
        env,
      );
      owned.defer(running.stop);
      return running.line;
    },
    duckdb: async (sql) => void (await session.connection.run(sql)),
    cpuSeconds: () => cpuSecondsOfTrees(roots),
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
};

/** A floor: DuckDB copies the rows of a query to a Parquet file. */
export const copied =
  ({ duckdb, path }: Site, select: string): Work =>
  () =>
    duckdb(`COPY (${select}) TO '${path('floor.parquet')}' (FORMAT parquet, COMPRESSION zstd)`);

/** The data files of a lake table, for DuckDB. */
export const filesOf = ({ desk }: Site, table: string): string =>
  `read_parquet('${join(desk.home, 'store/warehouse', ...table.split('.'))}-*/data/**/*.parquet', hive_partitioning = false)`;
