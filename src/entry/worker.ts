import { workOnAlerts } from '../alerts/jobs.ts';
import { workOnInsights } from '../insights/jobs.ts';
import { workOnMandates } from '../mandates/jobs.ts';
import { workOnDecisions } from '../models/jobs.ts';
import { workOnOrders } from '../orders/jobs.ts';
import { resumeWaiting } from '../orders/orders.ts';
import { partnerNames, recordChanges } from '../partners/partners.ts';
import { workOnStreams } from '../pipelines/pipelines.ts';
import { removeDeadWorkFolders, workFolder } from '../platform/cli/temp-dir.ts';
import { connectionsOf } from '../platform/connections/connections.ts';
import { hasPart } from '../platform/jobs/roles.ts';
import { watchStuckJobs } from '../platform/jobs/stuck-jobs.ts';
import { workOn } from '../platform/jobs/work.ts';
import { holderName } from '../platform/ledger/leases.ts';
import { recordAreaWebhooks } from '../platform/messaging/area-webhooks.ts';
import { watchUnsentMail } from '../platform/messaging/mail-metrics.ts';
import { workOnMail } from '../platform/messaging/mail-worker.ts';
import { subscribersOf } from '../platform/messaging/outbox.ts';
import { openSqs } from '../platform/messaging/sqs.ts';
import { reportRunning } from '../platform/metrics.ts';
import { workOnAuditChecks } from '../platform/security/audit-check.ts';
import { bankNameOf } from '../platform/settings/documents.ts';
import { openDecisions } from '../quorum/quorum.ts';
import { setRegionActiveMetric } from '../recovery/recovery.ts';
import { workOnReports } from '../reports/jobs.ts';
import { openPdfChecker } from '../signed-pdf/signed-pdf.ts';
import { allWork, runKinds, runRetries } from './queues.ts';
import type { Parts } from './services.ts';
import { type JobDeps, openJobDeps, prepareWorker } from './worker/data-jobs.ts';
import type { WorkerParts } from './worker/data-worker.ts';

type ReachedPoint = (point: string) => void | Promise<void>;

export type RunningWorker = { close: () => Promise<void> };

/** On `close`, or if start-up fails, shutdown runs in this order: `atOnce`, `beforeJobs`, the job queue, `afterJobs`. */
type Shutdown = {
  atOnce: DisposableStack;
  beforeJobs: AsyncDisposableStack;
  afterJobs: AsyncDisposableStack;
};

const workOnDeskJobs = async (
  parts: Parts & Pick<JobDeps, 'openLake'>,
  { atOnce, beforeJobs, afterJobs }: Shutdown,
  reached: ReachedPoint | undefined,
): Promise<void> => {
  const { config, db, jobs, partners, clock, log, keys, store, senders } = parts;

  const sqs = openSqs({ region: config.AWS_REGION, endpoint: config.AWS_ENDPOINT_URL, store: store.store });
  afterJobs.defer(sqs.close);
  // The worker has its own threads for quorum decisions, so that it and an API in the same process cannot
  // starve each other.
  const decisions = openDecisions();
  afterJobs.defer(decisions.close);
  const desk = {
    db,
    jobs,
    partners,
    clock,
    log,
    keys,
    metrics: parts.metrics,
    ...subscribersOf(config),
    idOf: parts.orders.idOf,
    store: store.store,
    sendWebhook: senders.sendWebhook,
    sendToQueue: sqs.send,
    seal: { keys, store: store.store },
    retention: config.ORDER_RETENTION,
    bankName: bankNameOf(config),
    decisions,
    checkPdf: openPdfChecker(config, clock),
    concurrency: config.WORKER_CONCURRENCY,
    reached,
  };
  parts.onPartnerState((partner, state) => {
    if (state !== 'closed') return;
    resumeWaiting(desk, partner).catch((error: unknown) =>
      log.error({ err: error, partner }, 'could not resume waiting orders; they will be retried on schedule'),
    );
  });

  await recordAreaWebhooks(db, desk);
  const orders = await workOnOrders(desk);
  beforeJobs.defer(orders.close);
  await workOnMandates({
    ...desk,
    store: store.store,
    retentionDays: config.MANDATES_RETENTION_DAYS,
    publicUrl: parts.reports.publicUrl,
  });
  const reports = await workOnReports({
    ...parts.reports,
    jobs,
    log,
    store: store.store,
    holder: holderName('report'),
    removeDeadFolders: () => removeDeadWorkFolders(config.LASTRO_HOME),
    concurrency: config.REPORT_CONCURRENCY,
    reached,
  });
  atOnce.defer(reports.stop);
  await workOnMail({
    db,
    jobs,
    log,
    clock,
    send: senders.sendMail,
    connections: config.SMTP_CONNECTIONS,
    reached,
  });
  if (senders.sendMail) watchUnsentMail(parts);

  const insights = await workOnInsights({ ...parts, workFolder: () => workFolder(config.LASTRO_HOME) });
  atOnce.defer(insights.stop);
  afterJobs.defer(insights.close);
  await workOnAuditChecks({ ...parts, ...desk.seal });
  await workOnDecisions(parts);
};

/**
 * Starts a permanent worker on services that were opened with `works: true`. Any number of workers may run. `close` waits
 * for running jobs and closes the job queue, but leaves the other services open. `reached` is called at each named
 * failpoint, so that tests can interrupt a job there.
 */
export const startWorker = async (
  parts: Parts | WorkerParts,
  { reached, hasSandbox }: { reached?: ReachedPoint; hasSandbox?: boolean } = {},
): Promise<RunningWorker> => {
  const { config, role, db, jobs, log, metrics, alerts } = parts;

  await using starting = new AsyncDisposableStack();
  const afterJobs = starting.use(new AsyncDisposableStack());
  starting.defer(() => jobs.close());
  const beforeJobs = starting.use(new AsyncDisposableStack());
  const atOnce = starting.use(new DisposableStack());

  const stopping = new AbortController();
  atOnce.defer(() => stopping.abort());
  const deps = openJobDeps(parts, { stopping: stopping.signal, afterJobs, hasSandbox });
  await removeDeadWorkFolders(config.LASTRO_HOME);

  if ('orders' in parts)
    await workOnDeskJobs({ ...parts, openLake: deps.openLake }, { atOnce, beforeJobs, afterJobs }, reached);

  await prepareWorker(deps);
  const work = role === 'desk' ? runKinds.filter((kind) => kind.role === 'any') : allWork;
  const lacking = await workOn({ ...deps, permanentRole: role }, work);
  if (lacking.length > 0) log.info(`not configured here: ${lacking.join(', ')}`);

  const streams = workOnStreams({
    ...deps,
    streams: config.LASTRO_STREAMS ?? [],
    // A partner's stream announces revoked powers, which must reach open orders even if no data worker runs.
    consumes: (name) => role !== 'desk' || partnerNames.some((partner) => partner === name),
    kafka: connectionsOf(config).kafka,
    inCommit: recordChanges,
  });
  beforeJobs.defer(streams.close);

  watchStuckJobs(parts);
  // A data worker may lack the settings of the desk's channels and actions.
  if (role !== 'data' || !(await hasPart(db, 'desk'))) {
    await workOnAlerts({ ...alerts.deliver, jobs, retries: runRetries, services: alerts.services });
  }

  const report = (isRunning: boolean): void => {
    if (role !== 'data') reportRunning(metrics, 'worker', isRunning);
    if (role !== 'desk') reportRunning(metrics, 'data', isRunning);
  };
  report(true);
  setRegionActiveMetric(metrics, true);
  log.info({ role }, 'worker started');

  atOnce.defer(jobs.beginShutdown);
  atOnce.defer(() => report(false));
  const started = starting.move();
  return { close: () => started.disposeAsync() };
};
