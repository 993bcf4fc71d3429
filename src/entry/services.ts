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
} from '../partners/partners.ts';
import { workFolder } from '../platform/cli/temp-dir.ts';
import type { Config } from '../platform/config.ts';
import { type Authenticate, openAuthentication } from '../platform/http/auth.ts';
import { type Identity, readIdentity } from '../platform/http/identity-file.ts';
import type { RateLimits } from '../platform/http/rate-limits.ts';
import { watchWithdrawals } from '../platform/http/withdrawals.ts';
import { recordPart } from '../platform/jobs/roles.ts';
import { watchSubscribers } from '../platform/messaging/area-webhooks.ts';
import { subscribersOf } from '../platform/messaging/outbox.ts';
import { openSenders, type Senders } from '../platform/messaging/senders.ts';
import { callbackProblem, webhookPolicy } from '../platform/messaging/webhooks.ts';
import { checkWritable } from '../platform/postgres/connection.ts';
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
import type { SubjectDeps } from '../privacy/privacy.ts';
import { keepJournal } from '../recovery/jobs.ts';
import { type BackupSummary, registerWalMetrics, watchBackups } from '../recovery/recovery.ts';
import type { ReportRoutesDeps } from '../reports/http.ts';
import { openReportMaker, type ReportMaker, reportLimits } from '../reports/reports.ts';
import {
  type BaseParts,
  openBaseParts,
  type ProcessDeps,
  type ProcessKind,
  watchProcess,
} from './base-services.ts';
import { orderRetention } from './order-retention.ts';

/** The services that make up a process of the desk. They are wired only here and in `api.ts` and `worker.ts`. */
export type Parts = BaseParts & {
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
  /** Registers a listener for state changes of the partners' circuit breakers. */
  onPartnerState: (listener: (partner: PartnerName, state: BreakerState) => void) => void;
};

/**
 * Opens the services that the API and the worker need, once per process even if it runs both. On failure,
 * closes those already opened. `resilience` lets tests shorten the partners' timeouts and retries.
 */
export const openParts = async (
  { config, databaseUrl }: ProcessDeps,
  { service, works, role, resilience }: ProcessKind & Pick<PartnersDeps, 'resilience'>,
): Promise<Parts> => {
  const identity = readIdentity(config, requireSetting(config, 'OIDC_ISSUER'));

  await using opening = new AsyncDisposableStack();
  const base = await openBaseParts({ config, databaseUrl }, { service, works, role });
  opening.defer(base.close);

  const { log, metrics, db, jobs, clock } = base;
  const { probe, close: stopWatching } = watchProcess(base, databaseUrl, service);
  opening.defer(stopWatching);
  registerWalMetrics({ db, metrics, log });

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
    changedAt: async (partner, documents) => {
      const hasStream = config.LASTRO_STREAMS?.some(({ name }) => name === partner);
      return hasStream ? lastChange(db, partner, documents) : null;
    },
    onStateChange: (partner, state) => {
      for (const listener of listeners) listener(partner, state);
    },
  });
  opening.defer(() => external?.close());

  const partners = guardUnconfirmed(db, withMandates({ db, jobs, clock, config }, external));

  const links = await openConfiguredLinks(config, db);
  const plainStore = await openConfiguredStore(config, { links });
  opening.defer(plainStore.close);
  const store = { ...plainStore, store: measuredStore(plainStore.store, metrics) };

  // Start the recovery journal first: after a restore, it replays the access withdrawals and secret rotations
  // that the next lines check.
  opening.defer(await keepJournal(config, { db, store: store.store, jobs, clock, metrics, log }));
  // Check LINK_SECRET again: the object store was opened with it before the replay could reveal a rotation.
  await openConfiguredLinks(config, db);

  const access = await watchWithdrawals(openAuthentication(...identity.issuers), { db, log });
  opening.defer(access.close);
  const receivers = works ? undefined : await watchSubscribers(config, { db, log });
  opening.defer(() => receivers?.close());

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
    role,
    senders,
  });
  opening.defer(alerts.close);
  // Evaluate alerts whenever a partner's circuit breaker changes state, so that on-call staff learn of an
  // outage or recovery within seconds.
  listeners.push(alerts.look);

  const keys = await installationKeys(config, db);
  const retention = await orderRetention(config, db);
  await recordPart(db, 'desk');

  const opened = opening.move();
  return {
    ...base,
    config: { ...config, ORDER_RETENTION: retention },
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
      ...(receivers?.subscribers ?? subscribersOf(config)),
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
