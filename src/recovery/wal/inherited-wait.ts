import type { Pool } from 'pg';
import { liftBackupWait } from '../server-settings.ts';
import { recordMissingCopy } from '../service-state.ts';
import { missingWalGrants } from './rights.ts';
import { readWalState } from './supervisor.ts';

/**
 * Stops commits on a promoted replica from waiting for `lastro backup`. The replica inherits that setting but has no
 * backup service connected, so commits would hang. Waits for the bank's own standbys are not changed. The caller must
 * hold the region lease.
 * @throws Error with the missing grants, if the role may not change the setting
 */
export const liftInheritedWait = async (pool: Pool, notice: (line: string) => void): Promise<void> => {
  const { waits, connected, hasOwnStandbys, hasRights, role } = await readWalState(pool);
  if (hasOwnStandbys)
    return notice(
      'taking over the database; this waits until a standby in synchronous_standby_names is connected',
    );
  if (connected) return;

  await recordMissingCopy(pool, { waits });
  if (!waits) return;
  if (!hasRights) {
    const grants = (await missingWalGrants(pool, role)).join(' ');
    // The suggested SQL sets `synchronous_commit` first; otherwise the GRANTs would also hang waiting for the backup.
    throw new Error(
      `commits wait for lastro backup, and ${role} may not lift that wait. Run as a superuser: SET synchronous_commit = local; ${grants}`,
    );
  }

  await liftBackupWait(pool);
  notice('orders have no second copy until `lastro backup` runs on this database');
};
