import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Config } from '../config.ts';
import { ExpectedError } from '../errors.ts';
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

/**
 * Opens a store other than the object store, such as that of the backups. It may be on another S3 server:
 * `s3://bucket/prefix?endpoint=https://s3.example&profile=backups`, where `profile` names credentials in the AWS
 * credentials file.
 * @throws ExpectedError if the endpoint is not a URL
 */
export const openSeparateStore = async (config: StoreSettings, url: string): Promise<OpenedStore> => {
  const query = new URLSearchParams(url.split('?')[1]);
  const endpoint = query.get('endpoint') ?? config.AWS_ENDPOINT_URL;
  if (endpoint !== undefined && !/^https?:$/.test(URL.parse(endpoint)?.protocol ?? ''))
    throw new ExpectedError(
      `${url.split('?')[0]}: expected an endpoint such as ?endpoint=https://s3.example`,
    );

  return openStore(url, {
    s3: { region: config.AWS_REGION, endpoint, profile: query.get('profile') ?? undefined },
  });
};

/** Returns a store's URL as it may be shown: without a user, a password or a query. */
export const withoutCredentials = (url: string): string =>
  url.replace(/\/\/[^/]*@/, '//').replace(/\?.*/, '');
