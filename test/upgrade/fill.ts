import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Check } from './checks.ts';
import { holdDatabase } from './database.ts';
import { type Lastro, type Site, until } from './driver.ts';
import { isSince, type Version } from './releases.ts';
import { type NamedStore, storesOf } from './stores/stores.ts';

/** What each store's `fill` returned, by the store's name. */
export type Kept = Record<string, unknown>;

export const prepareStores = async (
  site: Site,
  version: Version,
  stack: AsyncDisposableStack,
): Promise<void> => {
  mkdirSync(join(site.folder, 'signed'), { recursive: true });
  // Loading the sandbox's years of data would take most of the test's time.
  if (isSince(version, '0.10.0')) {
    site.env.LASTRO_SANDBOX_PIPELINES = 'false';
  }

  for (const [, { prepare }] of Object.values(storesOf(version)).flat()) {
    await prepare?.(site, stack);
  }
};

/** The export of the desk's tables to the lake ends by declaring views, which are listed without a row count. */
const waitForExport = ({ json }: Lastro) =>
  until('the export to the lake', async () => {
    const tables = await json('tables');
    return (
      tables.some(({ table }) => table === 'gold.consultas_parceiros') &&
      tables.some(({ rows }) => rows === null)
    );
  });

/** Fills a home, through commands and API calls, with every kind of data that the release can store. */
export const fillHome = async (old: Lastro, version: Version, check: Check): Promise<Kept> => {
  const kept: Kept = {};
  const fill = async (chosen: NamedStore[]): Promise<void> => {
    for (const [name, store] of chosen) {
      await check(`${version} fills ${name}`, async () => {
        kept[name] = await store.fill(old, version);
      });
    }
  };
  const { unserved, served } = storesOf(version);

  // The first store comes before the hold, so that the release creates its own database.
  await fill(unserved.slice(0, 1));
  await using _ = await holdDatabase(old.site);
  await fill(unserved.slice(1));

  const stop = await old.serve(['up', '--json']);
  await fill(served);
  if (isSince(version, '0.2.0')) {
    await waitForExport(old);
  }
  await stop();

  return kept;
};
