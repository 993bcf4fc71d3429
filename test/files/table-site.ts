import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { LoadSummary } from '../../src/load/load.ts';
import type { Deleted } from '../../src/tables/delete.ts';
import { openInstallation } from '../recovery/installation.ts';
import { openSnapshots } from '../recovery/snapshots.ts';
import { asDelivery } from './delivery.ts';

/** An installation with all commands, and shorthands for filling and reading its lake. */
export const openTableSite = async (store: 'directory' | 's3' = 'directory') => {
  const site = await openInstallation(store);
  const snapshots = await openSnapshots(site);

  /** Runs a command with `--json`, and rejects with its error message if it fails. */
  const lastro = async <Answer>(...args: string[]): Promise<Answer> => {
    const { stdout, stderr, exitCode, error } = await site.attempt(...args, '--json');
    if (exitCode !== 0) throw new Error(String(error ?? stderr));
    return JSON.parse(stdout);
  };

  const file = async (name: string, text: string): Promise<string> => {
    const path = join(site.folder, name);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, text);
    return path;
  };

  return {
    site,
    snapshots,
    close: async (): Promise<void> => {
      await snapshots.close();
      await site.close();
    },
    lastro,
    file,
    load: async (table: string, text: string, ...flags: string[]) =>
      lastro<LoadSummary>('load', await file(`${table}.csv`, text), '--table', table, ...asDelivery(flags)),
    delete: (table: string, where: string, ...flags: string[]) =>
      lastro<Deleted>('table', 'delete', table, '--where', where, ...flags),
    /** Returns the sorted values of a column. */
    values: async (table: string, column = 'n'): Promise<unknown[]> =>
      (await lastro<object[]>('sql', `SELECT ${column} FROM ${table} ORDER BY 1`)).flatMap(Object.values),
  };
};

export type TableSite = Awaited<ReturnType<typeof openTableSite>>;
