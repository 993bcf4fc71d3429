// Fills a home with a past release and upgrades it. This checkout must find all its data, and store more of each kind.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type Check, openChecks } from './checks.ts';
import { holdDatabase } from './database.ts';
import { type Lastro, newSite, openLastro } from './driver.ts';
import { fillHome, type Kept, prepareStores } from './fill.ts';
import { interruptUpgrade } from './interrupted.ts';
import { checkout, installRelease, type Version } from './releases.ts';
import { rewrittenSince, withoutRetiredJobs } from './rewritten.ts';
import { countRows, losses, readDatabase, readLake } from './rows.ts';
import { assertVerifies, saveSamples, signedFilesOf } from './signed-files.ts';
import { type NamedStore, storesOf } from './stores/stores.ts';

export const upgradeWhole = async (
  old: Lastro,
  current: Lastro,
  version: Version,
  check: Check,
): Promise<void> => {
  const lake = await readLake(old);
  const database = withoutRetiredJobs(await readDatabase(old.site));

  if (version === '0.1.0') {
    await check('the upgrade is killed at each of its steps', () => interruptUpgrade(current));
  }
  await current.text('schema', 'upgrade');

  await check('the database has every value', async () => {
    assert.deepEqual(losses(database, await readDatabase(current.site), rewrittenSince(version)), []);
  });
  await check('the lake has the same rows', async () => {
    // Releases before 0.12.0 write instants in UTC.
    const found = await readLake(current, Object.keys(lake), ['--zone', 'UTC']);

    assert.deepEqual(losses(lake, found), []);
    assert.deepEqual(countRows(found), countRows(lake));
  });
};

export const useStores = async (
  current: Lastro,
  version: Version,
  kept: Kept,
  check: Check,
): Promise<void> => {
  const use = async (stores: NamedStore[]): Promise<void> => {
    for (const step of ['read', 'write'] as const) {
      for (const [name, store] of stores) {
        await check(`${step} ${name}`, () => store[step](current, kept[name], version));
      }
    }
  };
  const { unserved, served } = storesOf(version);

  await using _ = await holdDatabase(current.site);
  await use(unserved);

  const stop = await current.serve(['up', '--json']);
  await use(served);
  await stop();
};

export const upgradeHome = async (
  version: Version,
  folder: string,
  options: { samples?: boolean },
): Promise<void> => {
  await using stack = new AsyncDisposableStack();
  const site = await newSite(folder);
  await prepareStores(site, version, stack);
  const [old, current] = [installRelease(version), checkout].map((root) => stack.use(openLastro(root, site)));
  const { check, summarise } = openChecks(`the home of ${version}`);

  const kept = await fillHome(old, version, check);
  const signed = join(folder, 'signed');
  for (const name of signedFilesOf(version)) {
    await check(`${name} verifies`, () => assertVerifies(signed, name, version));
  }
  if (options.samples) {
    saveSamples(signed, version);
  }

  await upgradeWhole(old, current, version, check);
  await useStores(current, version, kept, check);
  summarise();
};
