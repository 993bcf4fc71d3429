import type { Pool } from 'pg';
import type { Config } from '../config.ts';
import type { LinkKeys } from '../store/links.ts';
import { installationSecret } from './installation-secrets.ts';

/** Whether the object store is S3, which presigns its own URLs and so needs no `LINK_SECRET`. */
export const storeSignsLinks = ({ OBJECT_STORE }: Config): boolean =>
  OBJECT_STORE?.startsWith('s3:') === true;

/**
 * Returns the signing key (`LINK_SECRET`) and base URL for a directory store's links. Without `PUBLIC_URL`
 * they are relative to the API. Returns undefined for S3, which signs its own links.
 */
export const openConfiguredLinks = async (
  config: Config,
  db: Pool,
): Promise<(LinkKeys & { readonly baseUrl: string }) | undefined> =>
  storeSignsLinks(config)
    ? undefined
    : {
        secret: Buffer.from(await installationSecret(config, db, 'LINK_SECRET'), 'hex'),
        clock: () => new Date(),
        baseUrl: config.PUBLIC_URL ?? '',
      };
