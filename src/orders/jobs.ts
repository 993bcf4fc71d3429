import type { Partners } from '../partners/partners.ts';
import { watchBacklog } from '../platform/jobs/backlog.ts';
import type { Jobs } from '../platform/jobs/jobs.ts';
import { type DeliveryDeps, deliver } from '../platform/messaging/delivery.ts';
import { deliveryQueue } from '../platform/messaging/outbox.ts';
import type { Metrics } from '../platform/metrics.ts';
import { pollArrivals } from './assembly/arrivals.ts';
import { type AssemblyDeps, assemble } from './assembly/assembly.ts';
import type { NotificationDeps } from './assembly/notification.ts';
import { watchChanges } from './changes/follow.ts';
import { type HousekeepingDeps, removeExpired, runHousekeeping } from './housekeeping.ts';
import { watchOrders } from './order-metrics.ts';
import {
  arrivalsCron,
  arrivalsQueue,
  assemblyQueue,
  housekeepingCron,
  housekeepingQueue,
  largeAssemblyQueue,
  notificationQueue,
  retentionCron,
  retentionQueue,
  revocationCron,
  revocationQueue,
} from './queues.ts';
import { type RevocationDeps, retryRevocationChecks } from './signed-document/revocation-retry.ts';
import { runNotificationJob } from './signing/notify.ts';

export type OrderWorkDeps = Omit<AssemblyDeps, 'jobs'> &
  Omit<NotificationDeps, 'reached'> & { partners: Pick<Partners, 'arrivals' | 'parameters'> } & Omit<
    DeliveryDeps,
    'db'
  > &
  Omit<RevocationDeps, 'jobs'> &
  Omit<HousekeepingDeps, 'jobs'> & {
    jobs: Jobs;
    metrics: Metrics;
    /** Maximum number of orders assembled concurrently. */
    concurrency: number;
  };

/**
 * Starts the order workers and schedules, which run until the job system is closed. `close` stops watching
 * for mandate and partner changes.
 */
export const workOnOrders = async (deps: OrderWorkDeps): Promise<{ close: () => Promise<void> }> => {
  const { jobs } = deps;
  const assembly = { ...deps, counted: watchOrders(deps) };
  watchBacklog(deps, [assemblyQueue, largeAssemblyQueue, notificationQueue]);
  await jobs.work(assemblyQueue, deps.concurrency, (job, context) => assemble(assembly, job, context));
  await jobs.work(largeAssemblyQueue, 8, (job, context) =>
    assemble(assembly, job, { ...context, acceptsLarge: true }),
  );
  await jobs.work(notificationQueue, 16, (job, context) => runNotificationJob(deps, job, context));
  await jobs.work(arrivalsQueue, 1, (_, context) => pollArrivals(deps, context));
  await jobs.work(revocationQueue, 1, (_, context) => retryRevocationChecks(deps, context));
  await jobs.work(deliveryQueue, 16, (job, context) => deliver(deps, job, context));
  await jobs.work(housekeepingQueue, 1, async () => {
    await runHousekeeping(deps);
  });
  await jobs.work(retentionQueue, 1, async () => {
    await removeExpired(deps);
  });
  await jobs.schedule({ queue: arrivalsQueue, cron: arrivalsCron });
  await jobs.schedule({ queue: revocationQueue, cron: revocationCron });
  await jobs.schedule({ queue: housekeepingQueue, cron: housekeepingCron });
  await jobs.schedule({ queue: retentionQueue, cron: retentionCron });
  return watchChanges(deps);
};
