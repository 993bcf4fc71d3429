import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { expect } from 'vitest';
import { copyTemplateCluster } from '../services/servers/template-cluster.ts';
import { type Server, startServer } from './backed-up.ts';
import { type Outcome, runCommandLine } from './installation.ts';

const entry = join(import.meta.dirname, '../../src/entry/lastro.ts');

/** An installation with the default settings: its database, object store and keys are all in its home. */
export const openHome = async (opened: AsyncDisposableStack) => {
  const root = await mkdtemp(join(tmpdir(), 'lastro-home-'));
  opened.defer(() => rm(root, { recursive: true, force: true }));
  const [home, backups] = [join(root, 'home'), join(root, 'backups')];
  const env: Record<string, string> = { LASTRO_HOME: home, BACKUP_STORE: pathToFileURL(backups).href };
  await copyTemplateCluster(home);

  let running: Server | undefined;
  const server = async (): Promise<Server> => (running ??= await startServer(home));
  const stop = async (): Promise<void> => {
    await running?.stop();
    running = undefined;
  };
  opened.defer(stop);

  const attempt = (...args: string[]): Promise<Outcome> =>
    runCommandLine(env, async () => (await server()).db, args);
  const lastro = async (...args: string[]): Promise<string> => {
    const { exitCode, error, stdout } = await attempt(...args);
    expect({ exitCode, error }, `${args.join(' ')}: ${stdout}`).toEqual({ exitCode: 0 });
    return stdout;
  };

  return {
    root,
    home,
    backups,
    env,
    server,
    attempt,
    /** Runs a command that must succeed, and returns its output. */
    lastro,
    load: async (table: string, csv: string, ...options: string[]): Promise<void> => {
      const file = join(await mkdtemp(join(root, 'input-')), 'rows.csv');
      await writeFile(file, csv);
      await lastro('load', file, '--table', table, ...options);
    },
    /** Runs a command as a process of its own, which also copies its journal entries to the object store. */
    spawn: (...args: string[]) =>
      promisify(execFile)(process.execPath, [entry, ...args], { env: { ...process.env, ...env } }),
    /** Stops the database, and deletes a folder of the home. Default: the whole home. */
    lose: async (folder = ''): Promise<void> => {
      await stop();
      await rm(join(home, folder), { recursive: true });
    },
  };
};

export type Home = Awaited<ReturnType<typeof openHome>>;
