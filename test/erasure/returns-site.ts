import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { SuppressionView } from '../../src/privacy/suppressions/suppressions.ts';
import { asDelivery } from '../files/delivery.ts';
import { openInstallation, query } from '../recovery/installation.ts';
import { openSnapshots } from '../recovery/snapshots.ts';

/** An installation that can be restored, with shorthands for erasing people and delivering their records again. */
export const openReturnsSite = async () => {
  const site = await openInstallation();
  const snapshots = await openSnapshots(site);
  const file = async (name: string, text: string): Promise<string> => {
    await writeFile(join(site.folder, name), text);
    return join(site.folder, name);
  };

  return {
    ...site,
    snapshots,
    file,
    /** Erases a person. Some of their data may have to stay. */
    erase: async (cpf: string, reference: string): Promise<void> => {
      const { error } = await site.attempt('erase', cpf, '--reference', reference);
      if (error) throw new Error(error);
    },
    /** Loads lines of CSV, and returns the notices. */
    load: async (table: string, lines: readonly string[], ...flags: string[]): Promise<string> => {
      const path = await file('input.csv', lines.join('\n'));
      const { notices } = await site.lastro<{ notices: string[] }>(
        'load',
        path,
        '--table',
        table,
        '--force',
        ...asDelivery(flags),
      );
      return notices.join('\n');
    },
    /** The sorted rows of a query, each as one line. */
    lines: async (sql: string): Promise<string[]> =>
      (await query<object>(site, sql)).map((row) => Object.values(row).join()).sort(),
    /** What the officer sees under a request. */
    returns: async (reference: string): Promise<string[]> => {
      const { items } = await site.lastro<{ items: SuppressionView[] }>('suppression', reference);
      return items.flatMap(({ returns }) => returns.map(({ place, outcome }) => `${place} ${outcome}`));
    },
    close: async (): Promise<void> => {
      await snapshots.close();
      await site.close();
    },
  };
};

export type ReturnsSite = Awaited<ReturnType<typeof openReturnsSite>>;
