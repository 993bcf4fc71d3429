import { existsSync } from 'node:fs';
import { mkdir, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ExpectedError } from '../../platform/errors.ts';
import { headKey } from '../../platform/journal/state.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import type { Store } from '../../platform/store/store.ts';
import type { StoreFolder } from './scan.ts';

/** The folder that the settings name is not the installation's object store, or has been lost. */
export class MissingStoreError extends ExpectedError {}

/**
 * Returns the folder that a backup must copy. There is none if the object store is a bucket, or holds the backups itself.
 * @throws MissingStoreError
 */
export const findStoreFolder = async (
  db: Db,
  url: string,
  backups: Store,
): Promise<StoreFolder | undefined> => {
  if (!url.startsWith('file:')) {
    return undefined;
  }

  const path = fileURLToPath(url);
  if (!existsSync(join(path, headKey))) {
    const { rows } = await db.query<{ url: string | null }>('SELECT journal_url AS url FROM recovery_state');
    const written = rows[0]?.url;
    if (written && !written.startsWith('file:')) {
      return undefined;
    }
    if (written && !existsSync(join(path, headKey))) {
      throw new MissingStoreError(
        `the object store is not backed up: ${path} has no journal, and the database last wrote one to ${written}. ` +
          'Run the backup where that folder is, with the same OBJECT_STORE. If it is lost, see docs/runbooks/database-lost.md',
        1,
      );
    }
    await mkdir(path, { recursive: true });
  }

  const root = await realpath(path);
  if (backups.url === `file://${root}`) {
    return undefined;
  }

  const inside = backups.url.startsWith(`file://${root}/`)
    ? [`${backups.url.slice(`file://${root}/`.length)}/`]
    : [];
  return { root, skipped: ['backup/', ...inside] };
};
