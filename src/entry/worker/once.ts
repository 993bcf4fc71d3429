import { openPassAlerts } from '../../alerts/alerts.ts';
import type { ActiveAlert } from '../../alerts/contract.ts';
import { sendWaitingFeedback } from '../../consolidate/jobs.ts';
import { type CliContext, withOpened } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { type CommandResult, concludeRun, type RunFlags } from '../../platform/jobs/conclude-run.ts';
import type { JobReport } from '../../platform/jobs/jobs.ts';
import { runLeaseFor } from '../../platform/jobs/run-lease.ts';
import { whenFree } from '../../platform/jobs/when-free.ts';
import { addressOf } from '../../platform/postgres/pool.ts';
import { openJobDeps, workOnDataJobs, workOnSharedJobs } from './data-jobs.ts';
import { requireDataSecrets } from './data-secrets.ts';
import { type DataParts, openDataParts } from './data-services.ts';

export type OnceFlags = RunFlags & { readonly maxMinutes?: number };

type Passed = {
  readonly runs: readonly JobReport[];
  readonly alerts: readonly ActiveAlert[];
  /** Whether `--max-minutes` ended the pass. */
  readonly stopped: boolean;
  readonly notices: readonly string[];
  /** What was left undone outside the runs. */
  readonly incomplete: readonly string[];
};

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
  timeUp: AbortSignal,
): Promise<Passed> => {
  if (timeUp.aborted) {
    throw new ExpectedError(
      '--max-minutes ran out before any work began; check the database and the store with lastro doctor --role data',
      1,
    );
  }

  const stopping = AbortSignal.any([interrupted, timeUp]);
  const sendAlerts = await openPassAlerts({ ...parts, env: process.env });
  const pass = parts.jobs.openPass(parts.db);
  const deps = openJobDeps({ ...parts, jobs: pass.jobs }, stopping);

  await workOnSharedJobs(deps);
  // The scheduler sets the pace, so a pass does not wait for the pauses that a permanent worker keeps between runs.
  const { lacking, close } = await workOnDataJobs(deps, { ignoresPauses: true });
  const runs = await pass.run(stopping).finally(close);
  interrupted.throwIfAborted();

  const stopped = timeUp.aborted;
  const unsent = parts.config.KAFKA_BROKERS && !stopped ? await sendWaitingFeedback(deps, stopping) : [];
  const { firing, incomplete } = await sendAlerts();

  // The Terraform example's alarm counts these lines.
  parts.log.info({ runs: runs.length, stopped }, 'pass finished');

  const notices = runs.flatMap((run) => (run.notices ?? []).map((text) => `${nameRun(run)}: ${text}`));
  if (stopped) notices.push('Stopped at --max-minutes. The next pass continues.');
  if (parts.config.LASTRO_STREAMS?.length)
    notices.push('Streams (LASTRO_STREAMS) were not read: they need a permanent worker.');
  if (!parts.config.DATABASE_URL) notices.push(`Used the embedded database in ${parts.config.LASTRO_HOME}.`);
  if (lacking.length > 0) notices.push(`Not configured here: ${lacking.join(', ')}.`);

  return {
    runs,
    alerts: firing,
    stopped,
    notices,
    incomplete: [...firing.flatMap(stalledPipelines), ...unsent, ...incomplete],
  };
};

const nameRun = ({ kind, subject }: JobReport): string => `${kind} ${subject}`.trim();

const leftUndone = (run: JobReport): string[] => {
  const reasons = run.outcome === 'busy' ? ['another run is in progress'] : (run.incomplete ?? []);
  return reasons.map((reason) => `${nameRun(run)}: ${reason}`);
};

const describePass = ({ runs, alerts: firing, stopped, notices, incomplete }: Passed): CommandResult => {
  const failures = runs
    .filter(({ outcome }) => outcome === 'failed')
    .map((run) => `${nameRun(run)} failed: ${run.error}`);
  const alerts = firing.map(({ name, labels, annotations }) => ({
    name,
    severity: labels['severity'],
    summary: (annotations['summary'] ?? name).trim(),
  }));

  const lines = [
    ...runs.map(
      (run) =>
        `${nameRun(run)}: ${run.stopped ? 'stopped' : run.outcome}${run.runId ? ` (${run.runId})` : ''}`,
    ),
    ...(runs.length === 0 && !stopped ? ['Nothing is due.'] : []),
    ...alerts.map(({ name, severity, summary }) => `${severity} alert ${name}: ${summary}`),
    ...notices,
  ];
  const result = {
    fields: { runs, alerts, stopped, notices },
    error: failures.length > 0 ? new ExpectedError(failures.join('\n  '), 1) : undefined,
    incomplete: [...runs.flatMap(leftUndone), ...incomplete],
    critical: alerts
      .filter(({ severity }) => severity === 'critical')
      .map(({ name, summary }) => `${name}: ${summary}`),
  };
  return { result, text: lines.join('\n') };
};

/** `lastro worker --role data --once`. Passes on one database take turns. */
export const onceCommand = (context: CliContext, flags: OnceFlags): Promise<void> =>
  concludeRun(
    context,
    { flags, blank: { fields: { runs: [], alerts: [], stopped: false, notices: [] } } },
    async () => {
      const timeUp = new AbortController();
      if (flags.maxMinutes !== undefined) setTimeout(() => timeUp.abort(), flags.maxMinutes * 60_000).unref();

      const config = context.config();
      await requireDataSecrets(config);
      const databaseUrl = addressOf(await context.postgres());

      return withOpened(openDataParts({ config, databaseUrl }, { isPermanent: false }), (parts) => {
        const lease = runLeaseFor({ pool: parts.db, signal: context.signal }, 'worker', 'once');
        return whenFree(lease, async ({ signal }) =>
          describePass(await doDueWork(parts, signal, timeUp.signal)),
        );
      });
    },
  );
