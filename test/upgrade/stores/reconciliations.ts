import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { cnpjNumber } from '../../services/builders/document-numbers.ts';
import { type Lastro, openLastro, words } from '../driver.ts';
import type { Store } from './store.ts';

/** A restore needs a stopped database, and the other stores keep theirs running. */
const inOwnHome = ({ root, site }: Lastro): Lastro =>
  openLastro(root, { ...site, env: { ...site.env, LASTRO_HOME: join(site.folder, 'restored-home') } });

const placeHold = ({ text }: Lastro, number: number): Promise<string> =>
  text(...words(`hold ${cnpjNumber(300 + number)} --reason Processo-${number}`));

const reasonsOf = async ({ json }: Lastro): Promise<string[]> =>
  (await json('hold')).holds.map(({ reason }) => reason).sort();

/** Places a hold, puts back the database from before it, and reconciles that database. */
const restoreBeforeHold = async (lastro: Lastro, number: number): Promise<void> => {
  const cluster = join(lastro.site.env.LASTRO_HOME, 'postgres');
  const copy = join(lastro.site.folder, 'restored-copy');

  // Unlike `cpSync`, this keeps the files' owner, who differs under root.
  execFileSync('cp', ['-a', cluster, copy]);
  await placeHold(lastro, number);

  rmSync(cluster, { recursive: true });
  renameSync(copy, cluster);
  await lastro.text(...words('database restored --reason incidente'));
};

/** A database that was restored and reconciled, and the stored result of its next reconciliation. */
export const reconciliations: Store = {
  since: '0.11.0',

  fill: async (old) => {
    await using lastro = inOwnHome(old);
    await lastro.text('schema', 'upgrade');
    await placeHold(lastro, 1);
    await restoreBeforeHold(lastro, 2);
  },

  read: async (current) => {
    await using lastro = inOwnHome(current);
    await lastro.text('schema', 'upgrade');

    assert.deepEqual(await reasonsOf(lastro), ['Processo-1', 'Processo-2']);
  },

  write: async (current) => {
    await using lastro = inOwnHome(current);
    await restoreBeforeHold(lastro, 3);
    assert.deepEqual(await reasonsOf(lastro), ['Processo-1', 'Processo-2', 'Processo-3']);

    const stored = await lastro.json('database', 'reconciliations');
    assert.equal(stored.at(-1)?.reconciliation.finished, true);
  },
};
