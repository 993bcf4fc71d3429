/**
 * Publications: copies of lake tables and views in another PostgreSQL database, for BI tools.
 *
 * The commit point is one transaction in that database, which also records what it holds. The desk's own record is
 * written afterwards, and only says when a refresh is due and what an erasure must list.
 */

export {
  completeReceipts,
  eraseFromPublications,
  type PublicationErasure,
  type PublishedTables,
  publicationsOf,
} from './erasure.ts';
export { type Followers, followerLines, followerNotices, followersOf } from './followers.ts';
export { listPublications, replayPublications } from './publications.ts';
