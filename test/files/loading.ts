import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { loadCommands } from '../../src/lake/cli.ts';
import { openConfiguredLake, setProperties } from '../../src/lake/lake.ts';
import { register, registerTableChanges } from '../../src/load/cli.ts';
import type { LoadSummary } from '../../src/load/load.ts';
import type { RegisterCommands } from '../../src/platform/cli/context.ts';
import { parseConfig } from '../../src/platform/config.ts';
import { registerTableRemovals } from '../../src/tables/cli.ts';
import { runCommand } from '../services/builders/command-line.ts';
import { testDatabase } from '../services/servers/postgres.ts';

const { register: registerLake } = await loadCommands();

const both: RegisterCommands = (program, context) => {
  register(program, context);
  registerLake(program, context);
  registerTableChanges(program, context);
  registerTableRemovals(program, context);
};

/** Creates a dedicated database and lake, and runs `lastro load` and the lake commands in this process. */
export const startLoading = async (env: NodeJS.ProcessEnv = {}) => {
  const database = await testDatabase();
  const folder = await mkdtemp(join(tmpdir(), 'lastro-load-'));
  const home = join(folder, 'home');
  const lastro = (args: readonly string[], more: { stdin?: string; signal?: AbortSignal } = {}) =>
    runCommand(both, args, { pool: database.pool, env: { LASTRO_HOME: home, ...env }, ...more });
  return {
    database,
    folder,
    home,
    lastro,
    file: async (name: string, content: string | Uint8Array): Promise<string> => {
      const path = join(folder, name);
      await mkdir(dirname(path), { recursive: true });
      await writeFile(path, content);
      return path;
    },
    load: async (source: string, table: string, ...args: string[]): Promise<LoadSummary> =>
      JSON.parse((await lastro(['load', source, '--table', table, '--json', ...args])).stdout),
    rows: async (query: string): Promise<unknown[][]> =>
      (JSON.parse((await lastro(['sql', '--json', query])).stdout) as object[]).map(Object.values),
    /** Removes a table's property, as if a release without it had written the table. */
    forget: async (table: string, property: string): Promise<void> => {
      const config = parseConfig({ LASTRO_HOME: home, ...env });
      const { lake, close } = await openConfiguredLake({ config, pool: database.pool });
      await setProperties(lake, table, { [property]: null }).finally(close);
    },
    close: async (): Promise<void> => {
      await rm(folder, { recursive: true, force: true });
      await database.drop();
    },
  };
};

export type Loading = Awaited<ReturnType<typeof startLoading>>;

/** Returns the columns of a load summary, each as `name type`. */
export const typesOf = ({ columns }: LoadSummary): string[] =>
  columns.map(({ name, type }) => `${name} ${type}`);
