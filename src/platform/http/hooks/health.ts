import { setTimeout as sleep } from 'node:timers/promises';
import type { Log } from '../../log.ts';
import type { Metrics } from '../../metrics.ts';
import type { App } from '../app.ts';
import { Problem } from '../problem.ts';

/** What the health and metrics routes need. */
export type HealthDeps = {
  log: Log;
  metrics: Metrics;
  /** The readiness check for `/readyz`. A rejection means "not ready", and its cause is logged. */
  ready: () => Promise<void>;
};

/**
 * Timeout of the readiness check. It is shorter than a load balancer's (5 s or more), so that the cause of a
 * failed probe is logged.
 */
const readyWithinMs = 3_000;

/** Shares one check among concurrent probes, caches its result for a second, and times out each probe. */
const limited = (check: () => Promise<void>): (() => Promise<void>) => {
  let pending: Promise<void> | undefined;
  return async () => {
    pending ??= check().finally(() => setTimeout(() => (pending = undefined), 1_000).unref());
    const late = sleep(readyWithinMs, undefined, { ref: false }).then(() => {
      throw new Error(`readiness check timed out after ${readyWithinMs} ms`);
    });
    late.catch(() => {});
    await Promise.race([pending, late]);
  };
};

/** Serves `/livez`, `/readyz` and `/metrics`. */
export const serveHealth = (app: App, { metrics, ready, log }: HealthDeps): void => {
  const isReady = limited(ready);
  app.get('/livez', { config: { access: 'probe' }, schema: { hide: true } }, async () => ({ status: 'ok' }));
  app.get('/readyz', { config: { access: 'probe' }, schema: { hide: true } }, async () => {
    await isReady().catch((error: unknown) => {
      // The route is public and database errors name hosts and users, so the cause goes only to the log.
      log.warn({ err: error }, 'not ready');
      throw new Problem('unavailable', 'A required dependency is unavailable. See the service log.');
    });
    return { status: 'ok' };
  });
  app.get('/metrics', { config: { access: 'loopback' }, schema: { hide: true } }, async (_request, reply) =>
    reply.type(metrics.contentType).send(await metrics.metrics()),
  );
};
