import { liveAlerts } from '../alerts/alerts.ts';
import { alertRoutes } from '../alerts/http.ts';
import { hasDatabase, openDatabase } from '../consorcio/consorcio.ts';
import { consorcioRoutes } from '../consorcio/http.ts';
import { flowRoutes } from '../flows/http.ts';
import { insightRoutes } from '../insights/http.ts';
import { lakeRoutes } from '../lake/http.ts';
import { mandateRoutes } from '../mandates/http.ts';
import { liveChanges, usesStoredRecords } from '../mandates/mandates.ts';
import { migrationRoutes } from '../migrate/http.ts';
import { modelRoutes } from '../models/http.ts';
import { orderRoutes } from '../orders/http.ts';
import {
  affectedOrdersFinder,
  auditRoutes,
  inviteAgainWith,
  liveOrders,
  openOrdersOf,
  paperRoutes,
  reviewRoutes,
  signatureCheckRoutes,
  signedDocumentRoutes,
} from '../orders/orders.ts';
import { liveRoutes } from '../platform/http/live.ts';
import { liveRuns } from '../platform/http/live-runs.ts';
import { objectRoutes } from '../platform/http/objects.ts';
import { type PortalSettings, portalRoutes } from '../platform/http/portal.ts';
import { endConnections, openHttp } from '../platform/http/server.ts';
import { openIssuerClient } from '../platform/http/session/issuer.ts';
import { sessionAuthorization, sessionRoutes } from '../platform/http/session/session.ts';
import { deliveryRoutes } from '../platform/messaging/http.ts';
import { reportRunning } from '../platform/metrics.ts';
import { addressOf } from '../platform/postgres/pool.ts';
import { requireSetting } from '../platform/real-systems.ts';
import { usesSandbox } from '../platform/sandbox.ts';
import { loadSigningKeys, publicJwks, signingKeysFile } from '../platform/security/signing-keys.ts';
import { bankNameOf } from '../platform/settings/documents.ts';
import { version } from '../platform/version.ts';
import { privacyRoutes } from '../privacy/http.ts';
import { findAudited } from '../privacy/privacy.ts';
import { queryRoutes } from '../queries/http.ts';
import { quorumRoutes } from '../quorum/http.ts';
import { openDecisions } from '../quorum/quorum.ts';
import { backupRoutes } from '../recovery/http.ts';
import { setRegionActiveMetric } from '../recovery/recovery.ts';
import { reportRoutes } from '../reports/http.ts';
import { liveReports } from '../reports/reports.ts';
import { forRequests, openPdfChecker, watchDocumentSigner } from '../signed-pdf/signed-pdf.ts';
import { listenAt } from './ports.ts';
import { flowRuns } from './queues.ts';
import { checkReadiness, type Parts, rateLimits } from './services.ts';

export type RunningApi = {
  url: string;
  /** Closes clients' keep-alive connections gracefully, without a reset. Takes up to two seconds. */
  endConnections: () => Promise<void>;
  close: () => Promise<void>;
};

/**
 * Starts the API on `LASTRO_HOST:LASTRO_PORT`. `close` waits for running requests, and leaves the shared
 * services (`parts`) open.
 */
export const startApi = async (parts: Parts): Promise<RunningApi> => {
  const { config, db, clock, authenticate } = parts;
  const issuer = openIssuerClient(parts.identity.portal);
  const sessions = {
    db,
    clock,
    issuer,
    publicUrl: config.PUBLIC_URL,
    hours: config.PORTAL_SESSION_HOURS,
    hasConsorcio: () => hasDatabase(db, config.CONSORCIO_URL),
  };
  const authorizationOf = sessionAuthorization(sessions);
  const app = await openHttp({
    log: parts.log,
    metrics: parts.metrics,
    authenticate,
    sessions: authorizationOf,
    isBlocked: parts.alerts.isBlocked,
    limits: rateLimits(config),
    bodyLimit: config.MAX_BODY_BYTES,
    trustedProxies: config.LASTRO_TRUSTED_PROXIES,
    redisUrl: config.REDIS_URL,
    version,
    ready: () => checkReadiness(parts),
  });
  const decisions = openDecisions();
  app.addHook('onClose', () => decisions.close());
  const consorcio = openDatabase(
    config.CONSORCIO_URL ?? addressOf(parts.db),
    parts.budget.consorcio || undefined,
  );
  app.addHook('onClose', () => consorcio.close());
  const jwks = async () =>
    publicJwks(await loadSigningKeys({ ...signingKeysFile(config), createIfAbsent: false }));
  try {
    await sessionRoutes({ ...sessions, authenticate })(app);
    const documentSigner = await watchDocumentSigner({
      ...parts,
      // With PERSON_ID_KEY, processes share the generated PDF signing certificate through the object store.
      // Without it, secrets are kept in LASTRO_HOME, which all processes then share.
      shared: config.PERSON_ID_KEY ? { store: parts.store.store, secret: config.PERSON_ID_KEY } : undefined,
    });
    await orderRoutes({
      ...parts.orders,
      decisions,
      keys: parts.keys,
      jwks,
      documentSigner,
      bank: config.BANK_NAME,
      logo: config.BANK_LOGO,
      publicUrl: parts.reports.publicUrl,
    })(app);
    await reportRoutes(parts.reports)(app);
    await privacyRoutes({ ...parts.reports, documentSigner, keys: parts.keys })(app);
    await auditRoutes({ db, clock, findAudited: (cpf) => findAudited(parts.reports, cpf) })(app);
    await alertRoutes({ ...parts, routes: parts.alerts.routes, rules: parts.alerts.rules })(app);
    await backupRoutes(parts)(app);
    await deliveryRoutes({ db, jobs: parts.jobs, clock, sendWebhook: parts.senders.sendWebhook })(app);
    await liveRoutes({
      db,
      topics: {
        orders: liveOrders,
        reports: liveReports,
        runs: liveRuns,
        alerts: liveAlerts,
        changes: liveChanges,
      },
      principalNow: async (request) =>
        authenticate(request.headers.authorization ?? (await authorizationOf(request)), {
          session: request.headers.authorization === undefined,
        }),
    })(app);
    await insightRoutes(parts)(app);
    await lakeRoutes(parts)(app);
    await queryRoutes(parts)(app);
    await flowRoutes({ ...parts, runKinds: flowRuns })(app);
    await modelRoutes({ ...parts.orders, config, log: parts.log, metrics: parts.metrics })(app);
    await migrationRoutes(parts)(app);
    const { store } = parts.store;
    await mandateRoutes({
      db,
      store,
      clock,
      config,
      partners: parts.orders.partners,
      openOrders: openOrdersOf,
      inviteAgain: inviteAgainWith(parts.orders),
      findAffectedOrders: affectedOrdersFinder({ ...parts.orders, decisions }),
      idOf: parts.orders.idOf,
      keys: parts.keys,
      documentSigner,
    })(app);
    await reviewRoutes({ ...parts.orders, decisions, store })(app);
    await paperRoutes({ ...parts.orders, decisions, store })(app);
    const signing = {
      ...parts.orders,
      decisions,
      store,
      keys: parts.keys,
      checkPdf: forRequests(openPdfChecker(config, clock)),
    };
    await signedDocumentRoutes(signing)(app);
    await signatureCheckRoutes({ ...signing, usesStoredPowers: usesStoredRecords(config, 'powers') })(app);
    if (parts.links) await objectRoutes({ store, keys: parts.links, isWithdrawn: parts.isWithdrawn })(app);
    await consorcioRoutes({ base: consorcio, clock: parts.clock })(app);
    await quorumRoutes({ jwks, decisions })(app);
    await (await portalRoutes(portalSettings(parts), { connect: config.PORTAL_CONNECT ?? [] }))(app);
    const url = await listenAt(app, {
      host: config.LASTRO_HOST,
      port: config.LASTRO_PORT,
      what: 'the API',
      advice: 'LASTRO_PORT to a free port',
    });
    reportRunning(parts.metrics, 'api');
    setRegionActiveMetric(parts.metrics, true);
    return { url, endConnections: () => endConnections(app), close: () => app.close() };
  } catch (error) {
    await app.close();
    throw error;
  }
};

const portalSettings = ({ config }: Parts): PortalSettings => ({
  issuer: requireSetting(config, 'OIDC_ISSUER'),
  clientId: config.PORTAL_CLIENT_ID,
  scope: config.PORTAL_SCOPE,
  archiveOlderThan: config.ARCHIVE_OLDER_THAN,
  bankName: bankNameOf(config),
  ...(usesSandbox(config) && { isSandbox: true }),
});
