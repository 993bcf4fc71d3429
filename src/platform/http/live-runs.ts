import { type LiveTopic, writtenSinceSql } from './live.ts';

/** Number of most recent runs to check for changes. Older runs are of no interest to a live page. */
const newest = 200;

/** Live topic for runs: an event when a run starts or ends, and its progress every few seconds. */
export const liveRuns: LiveTopic = {
  scope: 'ops:read',
  changes: async (db, _principal, { snapshot }) => {
    const { rows } = await db.query<{ id: string; kind: string; state: string; progress: unknown }>(
      `SELECT run_id AS id, kind, state, progress FROM (
         SELECT *, xmin AS written FROM runs ORDER BY seq DESC LIMIT ${newest}
       ) r WHERE ${writtenSinceSql('written', '$1')}`,
      [snapshot],
    );
    return rows.map((data) => ({ event: 'run', data }));
  },
};
