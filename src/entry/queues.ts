import { alertQueues } from '../alerts/jobs.ts';
import { archiveRun } from '../archive/jobs.ts';
import { consolidateAssist, consolidateRun } from '../consolidate/jobs.ts';
import { insightQueues } from '../insights/queues.ts';
import { catalogChore, maintenanceRun } from '../lake/jobs.ts';
import { loadRun } from '../load/jobs.ts';
import { mandateRetentionQueue, workListQueue } from '../mandates/queues.ts';
import { migrateRun } from '../migrate/jobs.ts';
import { decisionRetentionQueue, monitorRun, trainRun } from '../models/jobs.ts';
import { orderQueues } from '../orders/queues.ts';
import {
  checksRun,
  type PipelineWorkDeps,
  pipelineAlertsChore,
  pipelineAssistRun,
  pipelineRun,
} from '../pipelines/jobs.ts';
import type { Config } from '../platform/config.ts';
import type { Queue } from '../platform/jobs/jobs.ts';
import { type RetryRun, retryOf, retryRules } from '../platform/jobs/run-kinds.ts';
import { isKind, queuesOf, type Work } from '../platform/jobs/work.ts';
import { mailQueues } from '../platform/messaging/mail-worker.ts';
import { auditCheckQueue } from '../platform/security/audit-check.ts';
import { publishRun } from '../publish/jobs.ts';
import { backupRun, drillRun } from '../recovery/jobs.ts';
import { reportQueues, retryReport } from '../reports/queues.ts';
import { tableRetentionRun } from '../tables/jobs.ts';
import { transformRun } from '../transforms/jobs.ts';
import { definitionsChore } from '../transforms/transforms.ts';

export type WorkDeps = PipelineWorkDeps & {
  readonly config: Config;
  readonly afterJobs: Pick<AsyncDisposableStack, 'defer'>;
};

/** Every kind of run, and the lake's chores. A pass takes them in this order, so each follows those that write its input. */
export const allWork: readonly Work<WorkDeps>[] = [
  archiveRun,
  backupRun,
  drillRun,
  definitionsChore,
  loadRun,
  consolidateRun,
  consolidateAssist,
  tableRetentionRun,
  pipelineRun,
  pipelineAssistRun,
  transformRun,
  checksRun,
  pipelineAlertsChore,
  monitorRun,
  trainRun,
  publishRun,
  migrateRun,
  catalogChore,
  maintenanceRun,
];

export const runKinds = allWork.filter(isKind).filter(({ assists }) => !assists);

/** The job queues of all of Lastro's modules. */
export const allQueues: readonly Queue<object>[] = [
  ...orderQueues,
  ...reportQueues,
  ...mailQueues,
  ...queuesOf(allWork),
  ...insightQueues,
  ...alertQueues,
  auditCheckQueue,
  mandateRetentionQueue,
  workListQueue,
  decisionRetentionQueue,
];

/** The retry handlers of `lastro runs retry`, by run kind. */
export const runRetries: Readonly<Record<string, RetryRun>> = {
  ...Object.fromEntries(runKinds.map((kind) => [kind.name, retryOf(kind)])),
  report: retryReport,
};

/** The kinds of run that the API shows as data flows, and how each is retried. */
export const flowRuns = {
  pipeline: retryRules(pipelineRun),
  transform: retryRules(transformRun),
  load: retryRules(loadRun),
  consolidate: retryRules(consolidateRun),
  archive: retryRules(archiveRun),
};
