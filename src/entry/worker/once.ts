import { openPassAlerts } from '../../alerts/alerts.ts';
import type { ActiveAlert } from '../../alerts/contract.ts';
import { sendWaitingFeedback } from '../../consolidate/jobs.ts';
import { pipelineRun } from '../../pipelines/jobs.ts';
import { loadPipelines, outdatedNotices, skippedPipelines } from '../../pipelines/pipelines.ts';
import { type CliContext, withOpened } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { concludeRun, type RunFlags } from '../../platform/jobs/conclude-run.ts';
import { runPass } from '../../platform/jobs/pass.ts';
import { runLeaseFor } from '../../platform/jobs/run-lease.ts';
import { whenFree } from '../../platform/jobs/when-free.ts';
import { prepareWork } from '../../platform/jobs/work.ts';
import { addressOf } from '../../platform/postgres/pool.ts';
import { noticeTexts } from '../../shared/notice.ts';
import { behindCauses, recordedRemovals, tablesBehind } from '../../transforms/transforms.ts';
import { allWork, type WorkDeps } from '../queues.ts';
import { openJobDeps, prepareWorker } from './data-jobs.ts';
import { requireDataSecrets } from './data-secrets.ts';
import { type DataParts, openDataParts } from './data-services.ts';
import { refuseEmptyInstallation } from './empty-installation.ts';
import { embeddedDatabaseNotice, streamsNotReadNotice, timeLimitReachedNotice } from './notices.ts';
import { passNotices } from './pass-notices.ts';
import { openPassOrder } from './pass-order.ts';
import { describePass, type Passed } from './pass-report.ts';
import { blankPass, type TimeLimit } from './time-limit.ts';

export type OnceFlags = RunFlags & { readonly maxMinutes?: number };

/** A pipeline has no run in a pass if its file is broken, or its window has used up its attempts. Its alert tells. */
const stalledPipelines = ({ name, labels: { kind, subject } }: ActiveAlert): string[] => {
  if (name === 'PipelineFileBroken') return ['a pipeline file does not load; see lastro pipeline list'];

  const hasFailed = name === 'RunFailed' && kind === 'pipeline';
  return hasFailed
    ? [`pipeline ${subject} has not recovered; to try again now: lastro pipeline run ${subject}`]
    : [];
};

const doDueWork = async (
  parts: DataParts,
  interrupted: AbortSignal,
  { timeUp, killing }: TimeLimit,
): Promise<Passed> => {
  if (timeUp.aborted) {
    throw new ExpectedError(
      '--max-minutes ran out before any work began; check the database and the store with lastro doctor --role data',
      1,
    );
  }

  const stopping = AbortSignal.any([interrupted, timeUp]);
  const sendAlerts = await openPassAlerts({ ...parts, env: process.env });
  await using afterJobs = new AsyncDisposableStack();
  const deps = {
    ...openJobDeps(parts, { stopping, killing, afterJobs }),
    ignoresPauses: true,
    appliesChangedDefinitions: true,
    signal: stopping,
  };

  const removedBefore = await recordedRemovals(parts.db);
  await prepareWorker(deps);
  const { taken, lacking } = await prepareWork<WorkDeps>(deps, allWork);
  const order = openPassOrder(deps, taken);
  const runs = await runPass(deps, order.steps);
  interrupted.throwIfAborted();

  const stopped = timeUp.aborted;
  const unsent = parts.config.KAFKA_BROKERS && !stopped ? await sendWaitingFeedback(deps, stopping) : [];
  const unapplied = stopped ? [] : await order.leftUndone();
  const outdated = taken.includes(pipelineRun) ? noticeTexts(await outdatedNotices(deps)) : [];
  const { firing, incomplete } = await sendAlerts();

  // The Terraform example's alarm counts these lines.
  parts.log.info({ runs: runs.length, stopped }, 'pass finished');

  const notices = await passNotices({ deps, taken, removedBefore });
  if (stopped) notices.push(timeLimitReachedNotice());
  if (parts.config.LASTRO_STREAMS?.length) notices.push(streamsNotReadNotice());
  if (!parts.config.DATABASE_URL) notices.push(embeddedDatabaseNotice({ home: parts.config.LASTRO_HOME }));

  const catalogue = await loadPipelines(parts.config.LASTRO_PIPELINES, parts.config.LASTRO_HOME);
  const behind = await tablesBehind(parts.db, await skippedPipelines(parts.db, catalogue));

  return {
    runs,
    alerts: firing,
    stopped,
    notices: noticeTexts(notices),
    lacking,
    behind: [...behind].map(([table, sources]) => ({ table, behind: sources })),
    causes: await behindCauses(parts.db),
    incomplete: [...firing.flatMap(stalledPipelines), ...outdated, ...unapplied, ...unsent, ...incomplete],
  };
};

/** `lastro worker --role data --once`. Passes on one database take turns. */
export const onceCommand = (context: CliContext, flags: OnceFlags, limit: TimeLimit): Promise<void> =>
  concludeRun(context, { flags, blank: { fields: blankPass } }, async () => {
    const config = context.config();
    await requireDataSecrets(config);
    const databaseUrl = addressOf(await context.postgres());

    // The text already says what the pass did, so its JSON logs need --json or a stated level.
    const isQuiet = !flags.json && config.LASTRO_LOG_LEVEL === 'info' && !process.env['LASTRO_LOG_LEVEL'];
    const logged = isQuiet ? { ...config, LASTRO_LOG_LEVEL: 'warn' as const } : config;

    return withOpened(
      openDataParts({ config: logged, databaseUrl }, { isPermanent: false }),
      async (parts) => {
        const lease = runLeaseFor({ pool: parts.db, signal: context.signal }, 'worker', 'once');
        const passed = await whenFree(lease, ({ signal }) => doDueWork(parts, signal, limit), limit.timeUp);
        await refuseEmptyInstallation(parts, passed);

        return describePass(passed);
      },
    );
  });
