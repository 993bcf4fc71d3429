import type { HandOver } from '../../recovery/recovery.ts';
import type { Parts } from '../services.ts';

/** Resolves the alerts that this process raised without its database, since the new region cannot know them. */
export const handOverAlerts =
  ({ alerts, db }: Pick<Parts, 'alerts' | 'db'>): HandOver =>
  () => {
    if (!alerts.isIsolated()) return undefined;

    // An ended pool refuses every query, so no order is accepted even if the database comes back meanwhile.
    db.end().catch(() => {});
    return alerts.resolveUnstored();
  };
