import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Config } from '../config.ts';
import { openStore, type StoreDeps } from './open-store.ts';
import type { OpenedStore } from './store.ts';

type StoreSettings = Pick<Config, 'OBJECT_STORE' | 'LASTRO_HOME' | 'AWS_REGION' | 'AWS_ENDPOINT_URL'>;

/** Returns the URL of the object store: `OBJECT_STORE`, or else a folder in LASTRO_HOME. */
export const configuredStoreUrl = (config: StoreSettings): string =>
  config.OBJECT_STORE ?? pathToFileURL(join(config.LASTRO_HOME, 'store')).href;

/** Opens the configured object store. Callers that issue signed links to a directory store pass `links`. */
export const openConfiguredStore = (
  config: StoreSettings,
  { links }: Pick<StoreDeps, 'links'> = {},
): Promise<OpenedStore> =>
  openStore(configuredStoreUrl(config), {
    links,
    s3: {
      region: config.AWS_REGION,
      endpoint: config.AWS_ENDPOINT_URL,
    },
  });
