import { visibleAreas } from '../platform/http/auth.ts';
import { type LiveTopic, writtenSinceSql } from '../platform/http/live.ts';

/** Live events for alerts that fire, are acknowledged or are resolved. */
export const liveAlerts: LiveTopic = {
  scope: 'ops:read',
  changes: async (db, principal, { snapshot }) => {
    const { rows } = await db.query<{ id: string; name: string; state: string }>(
      `SELECT alert_id AS id, name, state FROM (
         SELECT *, xmin AS written FROM alerts ORDER BY alert_id DESC LIMIT 200
       ) a
       WHERE state <> 'pending' AND ($2::text[] IS NULL OR labels->>'area' IS NULL OR labels->>'area' = ANY ($2))
         AND ${writtenSinceSql('written', '$1')}`,
      [snapshot, visibleAreas(principal)],
    );
    return rows.map((data) => ({ event: 'alert', data }));
  },
};
