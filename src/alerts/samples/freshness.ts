import { dataService } from '../../platform/jobs/roles.ts';
import type { Reading } from './history.ts';

/** A process that has stored no metrics for this long is considered stopped. */
export const silentMs = 20_000;

/**
 * How long a process that has stopped reporting metrics keeps its service's alerts from resolving. After a database
 * restart, for example, a healthy worker may report again before the worker that has the problem.
 */
const graceMs = 30_000;

/** Returns the services that a process stands for. `lastro up` runs both the API and the worker. */
export const servicesOf = (service: string): string[] =>
  service === 'lastro' ? ['api', 'worker'] : [service];

export const workerServices: readonly string[] = ['worker', dataService];

type Process = Omit<Reading, 'samples' | 'instance'> & { missedAtMs?: number };

/** Tracks when each process last reported metrics, so that missing data is not mistaken for a resolved problem. */
export const openFreshness = () => {
  const processes = new Map<string, Process>();
  /**
   * The time of the newest reading from any process that `expire` removed. The same stored readings are loaded
   * repeatedly, so without this cut-off an old reading would make `add` track a removed process again.
   */
  let forgottenUntilMs = Number.NEGATIVE_INFINITY;

  return {
    add: ({ instance, service, ms, unread }: Reading): void => {
      const knownMs = processes.get(instance)?.ms ?? forgottenUntilMs;
      if (ms > knownMs) processes.set(instance, { service, ms, unread });
    },

    /** Starts the grace period of each silent process, and forgets those whose period is over. */
    expire: (nowMs: number): void => {
      for (const [instance, process] of processes) {
        if (nowMs - process.ms <= silentMs) continue;
        process.missedAtMs ??= nowMs;
        if (nowMs - process.missedAtMs < graceMs) continue;

        processes.delete(instance);
        forgottenUntilMs = Math.max(forgottenUntilMs, process.ms);
      }
    },

    /**
     * Whether all of a service's processes are reporting, and at least one read all `metrics` without an error. A
     * metric that the service no longer exports counts as read.
     */
    hasAnswered: (service: string, metrics: readonly string[], nowMs: number): boolean => {
      const ofService = [...processes.values()].filter((each) => servicesOf(each.service).includes(service));
      const areReporting = ofService.every(({ ms }) => nowMs - ms <= silentMs);
      return areReporting && ofService.some(({ unread }) => !metrics.some((name) => unread.includes(name)));
    },
  };
};

export type Freshness = ReturnType<typeof openFreshness>;
