/**
 * The commands that print an `outcome` end here, whoever started them.
 *
 *   outcome      exit code               incident
 *   done         0                       resolved
 *   incomplete   1                       unchanged
 *   busy         1                       unchanged
 *   failed       that of the error       opened, unless cancelled or run at a terminal
 *
 * A worker reads the stored outcome and updates the incident itself, since its command may be killed.
 */

import { messageOf } from '../../shared/errors.ts';
import { defineNotice, type NoticeText, printNotices } from '../../shared/notice.ts';
import { type CliContext, writeOutput } from '../cli/context.ts';
import { ExpectedError } from '../errors.ts';
import { configuredServiceNow } from './incidents.ts';
import { storeOutcome } from './outcomes/job-outcome.ts';
import {
  type Ending,
  failedRunId,
  markIncomplete,
  type Outcome,
  outcomeOf,
  type SetAside,
  worstOf,
} from './outcomes/outcome.ts';
import { type IncidentKind, updateIncident } from './outcomes/run-incident.ts';
import { failedEnd, runOrigin } from './runs.ts';

/** What a command did with one subject, such as a table or a pipeline. */
export type RunResult = Ending & {
  /** Names the incident, if the command has incidents. */
  readonly subject?: string | undefined;
  /** Absent if there was no work, or the error tells the run. */
  readonly runId?: string | null | undefined;
  /** The command's own fields in `--json`. */
  readonly fields?: object;
  /** The critical checks that fail and the critical alerts that fire. */
  readonly critical?: readonly string[];
  /** What a pass reports about the run, besides its outcome. */
  readonly forPass?: SetAside & { readonly notices?: readonly NoticeText[] };
};

export type CommandResult = {
  /** An array is printed as an array. */
  readonly result: RunResult | RunResult[];
  /** The output without `--json`. */
  readonly text?: string;
  /** The lines that a pass prints about the run. Default: those of `text`. Empty if the command had no work. */
  readonly summary?: readonly string[];
  /** The error that sums up several failed results. Default: the first one's. */
  readonly failure?: unknown;
};

export type RunFlags = { readonly json?: boolean | undefined; readonly check?: boolean | undefined };

type RunCommand = {
  readonly flags: RunFlags;
  /** The result to which the error is added if the work throws. */
  readonly blank?: CommandResult['result'];
  /** Set for the commands that open and resolve incidents when a script runs them. */
  readonly incidents?: IncidentKind;
};

/** What `--json` adds to a command's own fields. */
type OutcomeFields = {
  readonly runId: string | null;
  readonly outcome: Outcome;
  readonly incomplete?: readonly string[];
  readonly critical?: readonly string[];
  readonly error?: string | undefined;
};

export const outcomeFields = ({
  runId,
  error,
  incomplete = [],
  critical = [],
}: RunResult): OutcomeFields => ({
  runId: runId ?? failedRunId(error),
  outcome: outcomeOf({ error, incomplete }),
  ...(incomplete.length > 0 && { incomplete }),
  ...(critical.length > 0 && { critical }),
  ...(error !== undefined && { error: failedEnd(error).error }),
});

const printedResult = (result: RunResult): object => ({ ...result.fields, ...outcomeFields(result) });

const mapResult = <Mapped>(
  result: CommandResult['result'],
  map: (each: RunResult) => Mapped,
): Mapped | Mapped[] => (Array.isArray(result) ? result.map(map) : map(result));

const incidentNotUpdatedNotice = defineNotice({
  code: 'platform.incident_not_updated',
  harmlessBecause: "The run's outcome is recorded, and sets the exit code, whatever ServiceNow answers.",
  message: ({ cause }: { cause: string }) => `could not update ServiceNow: ${cause}`,
});

const reportIncident = async (context: CliContext, kind: IncidentKind, result: RunResult): Promise<void> => {
  const { subject } = result;
  const { trigger, isInteractive } = runOrigin(context.env);
  if (subject === undefined || trigger !== 'terminal') return;

  const failure = result.error === undefined ? undefined : failedEnd(result.error);
  const isCancelled = failure?.state === 'cancelled' || context.signal.aborted;
  if (failure && (isCancelled || isInteractive)) return;

  const notice = printNotices(context.stderr);
  try {
    const serviceNow = configuredServiceNow(context.config());
    await updateIncident({ serviceNow, notice }, kind, {
      subject,
      outcome: outcomeOf(result),
      error: failure?.error,
    });
  } catch (error) {
    notice(incidentNotUpdatedNotice({ cause: messageOf(error) }));
  }
};

const tellWorker = async (
  context: CliContext,
  results: readonly RunResult[],
  summary: readonly string[] | undefined,
): Promise<void> => {
  const { jobId } = runOrigin(context.env);
  const worst = worstOf(results);
  if (jobId === undefined || worst === undefined) return;

  const { runId, outcome, incomplete } = outcomeFields(worst);
  try {
    await storeOutcome(await context.postgres(), jobId, {
      runId,
      outcome,
      incomplete,
      summary,
      ...worst.forPass,
    });
  } catch (error) {
    // The run's own error matters more, and the exit code tells the worker of it.
    if (outcome !== 'failed') throw error;
  }
};

/**
 * Does a command's work, and then stores, prints and reports its outcome.
 * @throws the work's failure, after printing it
 * @throws ExpectedError with `--check`, if a run has a critical check or alert
 */
export const concludeRun = async (
  context: CliContext,
  { flags, blank = {}, incidents }: RunCommand,
  work: () => Promise<CommandResult>,
): Promise<void> => {
  const refusal = context.refusal?.();
  const working = refusal ? Promise.reject(refusal) : work();
  const { result, text, summary, failure } = await working.catch(
    (error: unknown): CommandResult => ({
      result: mapResult(blank, (each) => ({ ...each, error })),
      failure: error,
    }),
  );
  const results = [result].flat();
  const unfinished = results.filter((each) => outcomeOf(each) === 'incomplete');

  for (const { runId, incomplete = [] } of unfinished) {
    if (runId) await markIncomplete(await context.postgres(), runId, incomplete);
  }
  await tellWorker(context, results, summary ?? text?.split('\n'));
  if (incidents && !refusal) {
    for (const each of results) await reportIncident(context, incidents, each);
  }

  if (flags.json || text !== undefined) {
    await writeOutput(context, flags.json, mapResult(result, printedResult), text ?? '');
  }
  const undone = unfinished.flatMap(({ incomplete = [] }) => incomplete);
  for (const reason of undone) context.stderr.write(`incomplete: ${reason}\n`);

  const error = failure ?? results.find((each) => each.error !== undefined)?.error;
  if (error !== undefined) throw error;

  const problems = results.flatMap(({ critical = [] }) => critical);
  if (flags.check && problems.length > 0) throw new ExpectedError(`--check: ${problems.join('; ')}`, 1);
  if (undone.length > 0) context.setExitCode(1);
};
