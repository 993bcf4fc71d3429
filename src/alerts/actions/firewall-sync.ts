import type { Pool } from 'pg';
import type { Log } from '../../platform/log.ts';
import { blockedAddresses } from './blocked.ts';
import type { Firewall } from './firewall.ts';

export type FirewallDeps = {
  readonly db: Pool;
  readonly log: Log;
  /** The external firewall. If undefined, only Lastro itself rejects blocked addresses. */
  readonly firewall?: Firewall | undefined;
};

/** Returns a function that writes the blocked addresses to the firewall, unless a write is in progress. It never throws. */
export const openFirewallSync = ({ db, log, firewall }: FirewallDeps): (() => Promise<void>) => {
  let isSyncing = false;
  return async () => {
    if (!firewall || isSyncing) return;
    isSyncing = true;
    try {
      await firewall(await blockedAddresses(db));
    } catch (error) {
      log.error({ err: error }, 'could not write the blocked addresses to the firewall; will retry');
    } finally {
      isSyncing = false;
    }
  };
};
