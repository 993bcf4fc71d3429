import type { Db } from '../../platform/postgres/pool.ts';
import type { Store } from '../../platform/store/store.ts';
import { objectKey } from './documents.ts';

/**
 * After a database restore, schedules the deletion, at time `after`, of documents that were uploaded since
 * `since` and that the database no longer lists. Otherwise neither data retention nor erasure would ever
 * delete them.
 */
export const releaseUndoneDocuments = async (
  db: Db,
  store: Store,
  { since, after }: { readonly since: Date; readonly after: Date },
): Promise<void> => {
  const folder = objectKey('');
  const hashes: string[] = [];
  for await (const { key, lastModified } of store.list(folder))
    if (lastModified >= since) hashes.push(key.slice(folder.length));
  await db.query(
    `INSERT INTO documentos_a_remover (hash_sha256, desde) SELECT hash, $2 FROM unnest($1::text[]) hash
     WHERE NOT EXISTS (SELECT FROM documentos_mandato WHERE hash_sha256 = hash) ON CONFLICT DO NOTHING`,
    [hashes, after],
  );
};
