import { z } from 'zod';
import { registeredFiles } from '../platform/cli/registered-files.ts';
import type { Queue } from '../platform/jobs/jobs.ts';
import {
  enqueueRun,
  type RunKind,
  type RunWorkDeps,
  retryOf,
  runQueue,
  workOnRuns,
} from '../platform/jobs/run-kinds.ts';
import { withoutDrafts } from '../platform/jobs/runs.ts';
import { type Db, transaction } from '../platform/postgres/pool.ts';
import { type RetentionDeps, removeExpiredDecisions } from './decisions/retention.ts';
import { type Catalogue, loadModels } from './definition/registry.ts';
import { trainKind } from './lifecycle/train.ts';
import { monitorKind, readMonitoringResult } from './monitoring/monitor.ts';

const docs = 'docs/data/models.md';
const input = z.strictObject({
  model: z.string(),
  asOf: z.string().optional(),
  reason: z.string().optional(),
});
type Input = z.output<typeof input>;

const asOfOption = ({ asOf }: Input): string[] => (asOf === undefined ? [] : ['--as-of', asOf]);

/** Trains a new version, or rewords the champion. */
export const trainRun: RunKind<Input & { rewords?: number | undefined }> = {
  name: trainKind,
  role: 'data',
  input: input.extend({ rewords: z.int().optional() }),
  subject: ({ model }) => model,
  command: (one) =>
    one.rewords !== undefined
      ? ['model', 'reword', one.model, '--json']
      : [
          'model',
          'train',
          one.model,
          '--json',
          ...asOfOption(one),
          ...(one.reason === undefined ? [] : ['--reason', one.reason]),
        ],
  failure: (model) => `Training of credit model ${model} failed`,
  docs,
};

/** Monitors a model, and queues retraining if the monitoring result asks for it. */
export const monitorRun: RunKind<Input> = {
  name: monitorKind,
  role: 'data',
  input,
  subject: ({ model }) => model,
  command: (one) => ['model', 'monitor', one.model, '--json', ...asOfOption(one)],
  failure: (model) => `Monitoring of credit model ${model} failed`,
  docs,
  onDone: async (tx, jobs, { model }) => {
    const reason = (await readMonitoringResult(tx, model))?.retrain;
    if (reason) await enqueueRun(jobs, tx, trainRun, { model, reason });
  },
};

/** The daily job that queues monitoring runs. It is scheduled after the nightly data have arrived. */
const dueQueue: Queue<object> = {
  name: 'models_due',
  role: 'data',
  retryLimit: 3,
  retryDelaySeconds: 30,
  retryDelayMaxSeconds: 300,
  expireInSeconds: 600,
};

/** Decisions expire after a period that the desk's partners know. */
const retentionQueue: Queue<object> = { ...dueQueue, name: 'decision-retention', role: 'desk' };

const daily = '0 9 * * *';

export const modelQueues: readonly Queue<object>[] = [
  dueQueue,
  retentionQueue,
  runQueue(trainRun),
  runQueue(monitorRun),
];

export const modelRetries = { [trainKind]: retryOf(trainRun), [monitorKind]: retryOf(monitorRun) };

/**
 * The names of the models to monitor. A registered file is a draft until its first successful training. A file that
 * does not load may declare any model, so all champions are monitored while there is one.
 */
export const scheduledModels = async (db: Db, { listed, broken }: Catalogue): Promise<string[]> => {
  const declared = await withoutDrafts(db, trainKind, listed, ({ model }) => model.name);
  const names = declared.map(({ model }) => model.name);
  if (broken.length === 0) return names;

  const { rows } = await db.query<{ model: string }>(
    "SELECT model FROM model_roles WHERE role = 'champion' AND upper_inf(during) ORDER BY model",
  );
  return [...new Set([...names, ...rows.map(({ model }) => model)])];
};

type ModelFiles = { readonly folder: string | undefined; readonly home: string };

export const hasModelFiles = async ({ folder, home }: ModelFiles): Promise<boolean> =>
  folder !== undefined || (await registeredFiles(home, 'models')).length > 0;

/** Deletes expired credit decisions daily. */
export const workOnDecisions = async (deps: RetentionDeps & Pick<RunWorkDeps, 'jobs'>): Promise<void> => {
  await deps.jobs.work(retentionQueue, 1, async () => {
    await removeExpiredDecisions(deps);
  });
  await deps.jobs.schedule({ queue: retentionQueue, cron: daily });
};

/** Starts the workers that train models and monitor them daily. */
export const workOnModels = async (deps: RunWorkDeps & ModelFiles): Promise<void> => {
  const { jobs, db, log, folder, home } = deps;
  await jobs.work(dueQueue, 1, async () => {
    const { listed, broken } = await loadModels(folder, home);
    for (const { file, error } of broken) log.error({ file }, `model file skipped: ${error}`);
    await transaction(db, async (tx) => {
      for (const model of await scheduledModels(tx, { listed, broken }))
        await enqueueRun(jobs, tx, monitorRun, { model });
    });
  });
  await workOnRuns(deps, trainRun);
  await workOnRuns(deps, monitorRun);
  await jobs.schedule({ queue: dueQueue, cron: daily });
};
