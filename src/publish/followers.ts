import { dependentModels } from '../lake/lake.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { type Notice, noticeTexts } from '../shared/notice.ts';
import { followersLoseRowsNotice } from './notices.ts';
import { listPublications } from './publications.ts';

/** The SQL models and publications that are built from a table, directly or through models and views. */
export type Followers = { readonly models: readonly string[]; readonly publications: readonly string[] };

export const followersOf = async (db: Db, table: string): Promise<Followers> => {
  const models = await dependentModels(db, table);
  const changed = new Set([table, ...models]);

  const publications = (await listPublications(db)).filter(({ tables, copy }) => {
    const behindViews = copy?.tables.flatMap(({ reads }) => reads.map((read) => read.table)) ?? [];
    return [...tables, ...behindViews].some((name) => changed.has(name));
  });
  return { models, publications: publications.map(({ name }) => name) };
};

/** Returns notices that list the SQL models and publications affected by removing a table's rows. */
export const followerNotices = ({ models, publications }: Followers): Notice[] =>
  Object.entries({ 'SQL models': models, Publications: publications })
    .filter(([, names]) => names.length > 0)
    .map(([kind, names]) => followersLoseRowsNotice({ kind, names }));

export const followerLines = (followers: Followers): string[] => noticeTexts(followerNotices(followers));
