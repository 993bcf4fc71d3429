import { fileURLToPath } from 'node:url';
import { linkedToBackup } from './backup-link.ts';
import { openDirectoryStore } from './directory.ts';
import { type LinkKeys, linkSigner } from './links.ts';
import type { S3Options } from './s3.ts';
import type { OpenedStore } from './store.ts';
import { StoreAccessError } from './store.ts';

export type StoreDeps = {
  readonly s3?: S3Options;
  /**
   * Keys for signing links to a directory store, which the API serves at `baseUrl`. Without them, `signedUrl`
   * throws.
   */
  readonly links?: LinkKeys & { readonly baseUrl: string };
};

/**
 * Opens the object store at `file:///folder` or `s3://bucket/prefix`. A query such as `?region=us-east-1`
 * overrides the configured region.
 * @throws Error for any other URL
 */
export const openStore = async (url: string, deps: StoreDeps = {}): Promise<OpenedStore> => {
  if (url.startsWith('file://')) {
    const store = await openDirectoryStore(fileURLToPath(url));
    const { links } = deps;
    const noLinks = async (): Promise<never> => {
      throw new Error(`links to ${store.url} need a link secret and the API's address; none were given`);
    };
    const root = store.url.slice('file://'.length);
    return { ...linkedToBackup(store, root), signedUrl: links ? linkSigner(links) : noLinks };
  }
  if (url.startsWith('s3://')) {
    if (!deps.s3) throw new Error(`opening ${url} needs a region; none was given`);
    // Imported lazily, since the AWS SDK takes a quarter of a second to load.
    const { openS3Store } = await import('./s3.ts');
    const [place = url, query] = url.split('?');
    const region = new URLSearchParams(query).get('region') ?? deps.s3.region;
    return openS3Store(place, { ...deps.s3, region });
  }
  throw new StoreAccessError(
    `expected an object store as file:///folder or s3://bucket/prefix, found ${url}`,
  );
};
