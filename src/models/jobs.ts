import { z } from 'zod';
import { registeredFiles } from '../platform/cli/registered-files.ts';
import type { Config } from '../platform/config.ts';
import { isScheduleDue } from '../platform/jobs/completions.ts';
import type { Queue } from '../platform/jobs/jobs.ts';
import { keepFailures, reviewFailures } from '../platform/jobs/latest-runs.ts';
import type { RunWorkDeps } from '../platform/jobs/perform.ts';
import { enqueueRun } from '../platform/jobs/run-kinds.ts';
import { withoutDrafts } from '../platform/jobs/runs.ts';
import { type DueRun, roleNeeds, type WithRole, type WorkKind } from '../platform/jobs/work.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { type RetentionDeps, removeExpiredDecisions } from './decisions/retention.ts';
import { type Catalogue, loadModels } from './definition/registry.ts';
import { trainKind } from './lifecycle/train.ts';
import { monitorKind, readMonitoringResult } from './monitoring/monitor.ts';
import { isRetired, listChampions } from './versions/roles.ts';

const docs = 'docs/data/models.md';
const input = z.strictObject({
  model: z.string(),
  asOf: z.string().optional(),
  reason: z.string().optional(),
});
type Input = z.output<typeof input>;

const asOfOption = ({ asOf }: Input): string[] => (asOf === undefined ? [] : ['--as-of', asOf]);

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
export const decisionRetentionQueue: Queue<object> = {
  ...dueQueue,
  name: 'decision-retention',
  role: 'desk',
};

const daily = '0 9 * * *';

type Deps = RunWorkDeps & WithRole & { readonly config: Pick<Config, 'LASTRO_MODELS' | 'LASTRO_HOME'> };

const hasModelFiles = async ({ config }: Deps): Promise<boolean> =>
  config.LASTRO_MODELS !== undefined || (await registeredFiles(config.LASTRO_HOME, 'models')).length > 0;

const needs = roleNeeds('credit models (LASTRO_MODELS)', hasModelFiles);

/** Trains a new version, or rewords the champion. */
export const trainRun: WorkKind<Input & { rewords?: number | undefined }, Deps> = {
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
  needs,
  due: (deps) => () => dueTraining(deps),
};

/** Monitors a model, and queues retraining if the monitoring result asks for it. */
export const monitorRun: WorkKind<Input, Deps> = {
  name: monitorKind,
  role: 'data',
  input,
  subject: ({ model }) => model,
  command: (one) => ['model', 'monitor', one.model, '--json', ...asOfOption(one)],
  failure: (model) => `Monitoring of credit model ${model} failed`,
  docs,
  needs,
  poll: { queue: dueQueue, cron: daily },
  due: (deps) => () => dueMonitoring(deps),
  onDone: async (tx, jobs, { model }) => {
    const reason = (await readMonitoringResult(tx, model))?.retrain;
    if (reason) await enqueueRun(jobs, tx, trainRun, { model, reason });
  },
};

/**
 * The names of the models to monitor: every champion, with or without its file, and the declared models that are not
 * retired. A registered file is a draft until its first successful training.
 */
export const scheduledModels = async (db: Db, { listed }: Catalogue): Promise<string[]> => {
  const names = new Set((await listChampions(db)).map(({ model }) => model));
  for (const { model } of await withoutDrafts(db, trainKind, listed, (each) => each.model.name)) {
    if (!(await isRetired(db, model.name))) {
      names.add(model.name);
    }
  }
  return [...names];
};

/** Deletes expired credit decisions daily. */
export const workOnDecisions = async (deps: RetentionDeps & Pick<RunWorkDeps, 'jobs'>): Promise<void> => {
  await deps.jobs.work(decisionRetentionQueue, 1, async () => {
    await removeExpiredDecisions(deps);
  });
  await deps.jobs.schedule({ queue: decisionRetentionQueue, cron: daily });
};

/** Yields the models that have not been monitored since the last scheduled time. */
async function* dueMonitoring(deps: Deps): AsyncGenerator<DueRun<Input>> {
  const { db, log, config } = deps;
  const { listed, broken } = await loadModels(config.LASTRO_MODELS, config.LASTRO_HOME);
  for (const { file, error } of broken) log.error({ file }, `model file skipped: ${error}`);
  const models = await scheduledModels(db, { listed, broken });

  const review = broken.length > 0 ? keepFailures : reviewFailures;
  for (const kind of [monitorKind, trainKind]) await review(db, kind, models);

  for (const model of models) {
    if (await isScheduleDue(deps, { kind: monitorKind, subject: model, cron: daily }))
      yield { input: { model } };
  }
}

/** Whether a worker has monitored a model since its last training that finished, or that a person cancelled. */
const isMonitoredSinceTraining = async (db: Db, model: string): Promise<boolean> => {
  const { rows } = await db.query<{ isByWorker: boolean }>(
    `SELECT kind = $2 AND job_id IS NOT NULL AS "isByWorker" FROM runs
     WHERE subject = $1 AND kind IN ($2, $3) AND (state = 'done' OR (kind = $3 AND cancelled_by IS NOT NULL))
     ORDER BY seq DESC LIMIT 1`,
    [model, monitorKind, trainKind],
  );
  return rows[0]?.isByWorker === true;
};

/** Yields the retraining that a worker's monitoring asked for. Monitoring by hand starts none. */
async function* dueTraining({ db, config }: Deps): AsyncGenerator<DueRun<Input>> {
  for (const model of await scheduledModels(db, await loadModels(config.LASTRO_MODELS, config.LASTRO_HOME))) {
    const reason = (await readMonitoringResult(db, model))?.retrain;
    if (reason && (await isMonitoredSinceTraining(db, model))) yield { input: { model, reason } };
  }
}
