import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { defineNotice, type OnNotice } from '../../shared/notice.ts';
import { processExists } from '../cli/temp-dir.ts';
import type { Db } from '../postgres/pool.ts';
import { isHeld, readLease } from './leases.ts';

/** Whether a holder's name, from `holderName`, is that of a process of this machine that has ended. */
const hasEnded = (holder: string): boolean => {
  const [, host, pid] = /@(.+):(\d+):\w+$/.exec(holder) ?? [];
  return host === hostname() && !processExists(Number(pid));
};

const awaitingLeaseNotice = defineNotice({
  code: 'platform.awaiting_lease',
  harmlessBecause: 'The command only starts later.',
  message: ({ until }: { until: string }) =>
    `An earlier command was killed. Waiting for its lease, which ends at ${until}.`,
});

/**
 * Waits for a killed process's lease to expire. It is not taken sooner, because a container with the same host name may
 * hold it; such a holder renews the lease, which ends the wait.
 */
export const outwaitKilledHolder = async (
  db: Db,
  name: string,
  { notify, signal }: { notify?: OnNotice | undefined; signal?: AbortSignal | undefined },
): Promise<void> => {
  const lease = await readLease(db, name);
  if (!lease || !hasEnded(lease.holder) || !(await isHeld(db, name))) return;

  notify?.(awaitingLeaseNotice({ until: lease.until.toISOString() }));
  const isUnchanged = async (): Promise<boolean> =>
    (await readLease(db, name))?.until.getTime() === lease.until.getTime();

  while ((await isHeld(db, name)) && (await isUnchanged())) await sleep(250, undefined, { signal });
};
