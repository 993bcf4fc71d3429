import type { Pool } from 'pg';
import { type OpenAlerts, openAlerts } from '../alerts/alerts.ts';
import { archivedOrder } from '../archive/archive.ts';
import { openCallCounter } from '../insights/insights.ts';
import { guardUnconfirmed, withMandates } from '../mandates/mandates.ts';
import type { OrdersDeps } from '../orders/orders.ts';
import {
  type BreakerState,
  lastChange,
  type OpenPartners,
  openConfiguredPartners,
  type PartnerName,
  type PartnersDeps,
  withContract,
} from '../partners/partners.ts';
import { workFolder } from '../platform/cli/temp-dir.ts';
import type { Config } from '../platform/config.ts';
import { type ConnectionBudget, connectionBudget } from '../platform/connection-budget.ts';
import { type Authenticate, openAuthentication } from '../platform/http/auth.ts';
import { type Identity, readIdentity } from '../platform/http/identity-file.ts';
import type { RateLimits } from '../platform/http/rate-limits.ts';
import { watchWithdrawals } from '../platform/http/withdrawals.ts';
import type { Jobs } from '../platform/jobs/jobs.ts';
import { openJobs } from '../platform/jobs/open-jobs.ts';
import { type Log, openLog } from '../platform/log.ts';
import { watchDisk } from '../platform/machine-metrics.ts';
import { subscribersOf } from '../platform/messaging/outbox.ts';
import { openSenders, type Senders } from '../platform/messaging/senders.ts';
import { callbackProblem, webhookPolicy } from '../platform/messaging/webhooks.ts';
import { type Metrics, openMetrics } from '../platform/metrics.ts';
import { openDatabaseClock } from '../platform/postgres/clock.ts';
import { checkWritable } from '../platform/postgres/connection.ts';
import { openProbe, watchDatabase } from '../platform/postgres/database-metrics.ts';
import { openPool } from '../platform/postgres/pool.ts';
import { personIdsFromKeys } from '../platform/privacy/person-ids.ts';
import { publicUrl } from '../platform/public-url.ts';
import { requireSetting } from '../platform/real-systems.ts';
import { openConfiguredLinks } from '../platform/security/configured-links.ts';
import {
  installationKeys,
  installationSecret,
  knownPersonIdKeys,
} from '../platform/security/installation-secrets.ts';
import type { SigningKeys } from '../platform/security/signing-keys.ts';
import { openConfiguredStore } from '../platform/store/configured-store.ts';
import type { LinkKeys } from '../platform/store/links.ts';
import type { OpenedStore } from '../platform/store/store.ts';
import { measuredStore } from '../platform/store/store-metrics.ts';
import { startTelemetry } from '../platform/telemetry.ts';
import type { SubjectDeps } from '../privacy/privacy.ts';
import { keepJournal } from '../recovery/jobs.ts';
import { type BackupSummary, registerWalMetrics, watchBackups } from '../recovery/recovery.ts';
import type { ReportRoutesDeps } from '../reports/http.ts';
import { openReportMaker, type ReportMaker, reportLimits } from '../reports/reports.ts';
import { compatibilitySettings } from './compatibility.ts';
import { watchSizes } from './installation/sizes.ts';
import { allQueues } from './queues.ts';

/** The inputs of a process: its settings and the URL of the configured or embedded database. */
export type ProcessDeps = { config: Config; databaseUrl: string };

/** The services that make up a Lastro process. They are wired only here and in `api.ts` and `worker.ts`. */
export type Parts = {
  config: Config;
  log: Log;
  metrics: Metrics;
  db: Pool;
  budget: ConnectionBudget;
  jobs: Jobs;
  partners: OpenPartners;
  keys: SigningKeys;
  store: OpenedStore;
  identity: Identity;
  authenticate: Authenticate;
  /**
   * Whether the person or client that a download link was issued to has since had access rights withdrawn.
   */
  isWithdrawn: (holder: string) => boolean;
  orders: OrdersDeps;
  reports: ReportRoutesDeps & SubjectDeps & { maker: ReportMaker };
  alerts: OpenAlerts;
  backups: () => Promise<BackupSummary>;
  /** The keys that sign download links for a directory store. Undefined for S3, which signs its own. */
  links: LinkKeys | undefined;
  senders: Senders;
  /** The database's time, which all processes share. */
  clock: () => Date;
  /** Registers a listener for state changes of the partners' circuit breakers. */
  onPartnerState: (listener: (partner: PartnerName, state: BreakerState) => void) => void;
  close: () => Promise<void>;
};

/**
 * Opens the services that the API and the worker need, once per process even if it runs both. On failure,
 * closes those already opened. `works` is true if the process runs jobs, and so also supervises the job
 * queue. `resilience` lets tests shorten the partners' timeouts and retries.
 */
export const openParts = async (
  { config, databaseUrl }: ProcessDeps,
  { service, works, resilience }: { service: string; works: boolean } & Pick<PartnersDeps, 'resilience'>,
): Promise<Parts> => {
  const identity = readIdentity(config, requireSetting(config, 'OIDC_ISSUER'));
  await using opening = new AsyncDisposableStack();
  const log = openLog({ level: config.LASTRO_LOG_LEVEL, service });
  const metrics = openMetrics(service);
  if (config.OTEL_EXPORTER_OTLP_ENDPOINT) {
    const telemetry = await startTelemetry({
      endpoint: config.OTEL_EXPORTER_OTLP_ENDPOINT,
      service: `lastro-${service}`,
    });
    opening.defer(telemetry.close);
  }
  const budget = connectionBudget(config, { api: service !== 'worker', worker: works });
  if (service !== 'lastro' && budget.total > config.DATABASE_POOL)
    log.warn(`DATABASE_POOL is too small for this process, which uses up to ${budget.total} connections`);
  const db = openPool({
    url: databaseUrl,
    max: budget.main,
    // A new connection plans each prepared statement five times, which would slow every burst after a short pause.
    idleSeconds: 60,
    name: `lastro-${service}`,
    // Requests must not wait long for a locked row. Workers get more time, because their statements do more
    // work.
    statementSeconds: works ? 600 : 60,
  });
  opening.defer(() => db.end());
  const probe = openProbe(databaseUrl, service);
  opening.defer(() => probe.end());
  opening.defer(watchDatabase({ db, probe, metrics, log }));
  registerWalMetrics({ db, metrics, log });
  watchDisk(metrics, config.LASTRO_HOME);
  opening.defer(watchSizes({ config, db, metrics }));
  const { now: clock, close: closeClock } = await openDatabaseClock(db);
  opening.defer(closeClock);
  const jobs = await openJobs({
    url: databaseUrl,
    queues: allQueues,
    works,
    connections: budget.jobs,
    log,
    metrics,
  });
  opening.defer(() => jobs.close());
  const listeners: ((partner: PartnerName, state: BreakerState) => void)[] = [];
  const calls = openCallCounter({ db, clock, log, prices: config.PARTNER_PRICES });
  opening.defer(calls.close);
  const external = await openConfiguredPartners(config, {
    clock,
    resilience,
    redisUrl: config.REDIS_URL,
    metrics,
    log,
    onCall: calls.count,
    changedAt: async (partner, documents) =>
      config.LASTRO_STREAMS?.some(({ name }) => name === partner) ? lastChange(db, partner, documents) : null,
    onStateChange: (partner, state) => {
      for (const listener of listeners) listener(partner, state);
    },
  });
  opening.defer(() => external?.close());
  const compatibility = await compatibilitySettings(config, db);
  const partners = guardUnconfirmed(
    db,
    withMandates(
      { db, jobs, clock, config },
      external && withContract(compatibility.PARTNERS_CONTRACT, external),
    ),
  );
  const links = await openConfiguredLinks(config, db);
  const plainStore = await openConfiguredStore(config, { links });
  opening.defer(plainStore.close);
  const store = { ...plainStore, store: measuredStore(plainStore.store, metrics) };
  // Start the recovery journal first: after a restore, it replays the access withdrawals and secret rotations
  // that the next lines check.
  opening.defer(await keepJournal(config, { db, store: store.store, jobs, clock, metrics, log }));
  const access = await watchWithdrawals(openAuthentication(...identity.issuers), { db, log });
  opening.defer(access.close);
  const idOf = personIdsFromKeys(
    await installationSecret(config, db, 'PERSON_ID_KEY'),
    knownPersonIdKeys(config),
  );
  const webhookProblem = (url: string, areas?: readonly string[]) =>
    callbackProblem(url, webhookPolicy(config), areas);
  const maker = openReportMaker({ config, db, store: store.store });
  const webhookSecret = await installationSecret(config, db, 'WEBHOOK_SECRET');
  const senders = openSenders(config, { webhookSecret, clock });
  opening.defer(senders.close);
  const alerts = await openAlerts({
    config,
    env: process.env,
    db,
    probe,
    jobs,
    log,
    clock,
    metrics,
    service,
    senders,
  });
  opening.defer(alerts.close);
  // Evaluate alerts whenever a partner's circuit breaker changes state, so that on-call staff learn of an
  // outage or recovery within seconds.
  listeners.push(alerts.look);
  const keys = await installationKeys(config, db);
  const opened = opening.move();
  return {
    config: { ...config, ...compatibility },
    log,
    metrics,
    db,
    budget,
    jobs,
    partners,
    keys,
    senders,
    store,
    identity,
    authenticate: access.authenticate,
    isWithdrawn: access.isWithdrawn,
    orders: {
      db,
      jobs,
      partners,
      clock,
      idOf,
      store: store.store,
      ...subscribersOf(config),
      archivedOrder: (orderKey) => archivedOrder(db, orderKey),
      callbackProblem: webhookProblem,
    },
    reports: {
      config,
      db,
      jobs,
      maker,
      clock,
      limits: reportLimits(config),
      signedUrl: store.signedUrl,
      publicUrl: publicUrl(config),
      callbackProblem: webhookProblem,
      sendsMail: config.SMTP_URL !== undefined,
      idOf,
      workFolder: () => workFolder(config.LASTRO_HOME),
    },
    alerts,
    backups: watchBackups({ config, db, metrics, log }),
    links,
    clock,
    onPartnerState: (listener) => listeners.push(listener),
    close: () => opened.disposeAsync(),
  };
};

/** For `/readyz`: rejects if requests or jobs cannot reach the database, or if it does not accept writes. */
export const checkReadiness = async ({ db, jobs }: Pick<Parts, 'db' | 'jobs'>): Promise<void> => {
  await Promise.all([checkWritable(db), jobs.ping()]);
};

export const rateLimits = (config: Config): RateLimits => ({
  client: config.RATE_LIMIT_PER_MINUTE,
  address: config.RATE_LIMIT_ADDRESS_PER_MINUTE,
  refused: config.RATE_LIMIT_REFUSED_PER_MINUTE,
});
