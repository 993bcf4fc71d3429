import { describePartitions } from '../../lake/lake.ts';
import { type CliContext, withOpened, write, writeOutput } from '../../platform/cli/context.ts';
import { explainBrokenFile } from '../../platform/cli/declared-files.ts';
import { mapSettled } from '../../platform/concurrency.ts';
import { ExpectedError, expectedError } from '../../platform/errors.ts';
import { type CommandResult, concludeRun } from '../../platform/jobs/conclude-run.ts';
import { RunCancelledError, runOrigin } from '../../platform/jobs/runs.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { pipelinesInUse } from '../built-in-use.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { missingAddressOf } from '../definition/sandbox-sources.ts';
import {
  type CadenceName,
  cadenceNames,
  cadencesOf,
  isIncremental,
  returnsChanges,
} from '../definition/windows.ts';
import { type CommandDeps, openCommandDeps } from '../dependencies.ts';
import { goldGraph } from '../gold/refresh.ts';
import { checksRun, pipelineRun } from '../jobs.ts';
import { sendLineage } from '../lineage/send-lineage.ts';
import type { WindowOutcome } from '../load-window.ts';
import { formatAge } from '../monitoring/freshness.ts';
import { formatRetention, isRetentionCritical } from '../monitoring/replication-lag.ts';
import { needsAttention, neverPlanned, type PipelineStatus, pipelineStatus } from '../monitoring/status.ts';
import { findOutdated } from '../outdated/outdated.ts';
import { type Listed, loadPipelines, pipelineNamed } from '../registry.ts';
import { type Layer, layers, loadsSilver, type PipelineRun, runPipeline } from '../run.ts';
import { isEditedSinceFailure } from '../runs.ts';
import { withSession } from '../session.ts';
import { assistTyping } from '../transform/1-type/shared-typing.ts';
import { blankResult, judgeRun, type PipelineResult } from './run-result.ts';

/** Runs `work` with the dependencies of the pipeline commands, and closes them afterwards. */
export const withDeps = <Result>(
  context: CliContext,
  work: (deps: CommandDeps) => Promise<Result>,
): Promise<Result> => withOpened(openCommandDeps(context), work);

export const print = (context: CliContext, text: string): Promise<void> => write(context.stdout, `${text}\n`);

/** `lastro pipeline assist` */
export const assistCommand = (
  context: CliContext,
  runId: string,
  { json }: { json?: boolean },
): Promise<void> =>
  withDeps(context, async (deps) => {
    const groups = await withSession(deps, (session) =>
      assistTyping({ ...deps, session }, runId, context.signal),
    );
    await writeOutput(
      context,
      json,
      { runId, groups },
      `${runId}: parsed ${plainCount(groups, 'group')} of responses`,
    );
  });

/** `lastro pipeline list` */
export const listCommand = async (context: CliContext, { json }: { json?: boolean }): Promise<void> => {
  const config = context.config();
  const { listed, broken } = await loadPipelines(config.LASTRO_PIPELINES, config.LASTRO_HOME);
  const rows = listed.map(toRow);
  const lines = rows.map(
    ({ name, about, windows, gold }) =>
      `${name.padEnd(22)} ${windows.padEnd(14)} ${about}${gold.length > 0 ? `\n${' '.repeat(38)}gold: ${gold.join(', ')}` : ''}`,
  );
  const text = [...lines, ...broken.map(explainBrokenFile)].join('\n');
  await writeOutput(context, json, [...rows, ...broken], text);
};

const toRow = ({ pipeline, file, own }: Listed) => ({
  name: pipeline.name,
  about: pipeline.about,
  windows: cadencesOf(pipeline)
    .map(({ name }) => name)
    .join(', '),
  gold: (pipeline.gold ?? []).map(({ name }) => name),
  own,
  file,
});

export type RunCommandOptions = {
  all?: boolean;
  cadence?: string;
  refill?: boolean;
  rebuild?: boolean;
  fetch?: boolean;
  layer?: string;
  limit?: number;
  maxShrink?: number;
  parallel: number;
  check?: boolean;
  json?: boolean;
};

export const cadenceOption = (text: string | undefined): CadenceName | undefined => {
  const name = cadenceNames.find((each) => each === text);
  if (text === undefined || name) return name;
  throw new ExpectedError(`--cadence: expected ${cadenceNames.join(', ')}, found ${JSON.stringify(text)}`);
};

export const layerOption = (text: string | undefined): Layer | undefined => {
  const layer = layers.find((each) => each === text);
  if (text === undefined || layer) return layer;
  throw new ExpectedError(`--layer: expected silver, gold or checks, found ${JSON.stringify(text)}`);
};

/**
 * Returns the named pipelines or, with `all`, those in use. A command cannot tell whether the sandbox runs beside it, so
 * it assumes that by default, unless LASTRO_SANDBOX_PIPELINES is false.
 */
export const chosen = async (
  { config, env }: CliContext,
  { pool, catalogue }: CommandDeps,
  names: readonly string[],
  { all, hasSandbox = true }: { all: boolean; hasSandbox?: boolean },
): Promise<Pipeline[]> => {
  if (all === names.length > 0) {
    throw new ExpectedError('expected either pipeline names or --all; see --help');
  }
  if (!all) {
    return names.map((name) => pipelineNamed(catalogue, name));
  }

  const missingAddress = missingAddressOf(config(), process.env, hasSandbox);
  const inUse = await pipelinesInUse({ db: pool, env, missingAddress }, catalogue.listed);
  return inUse.map(({ pipeline }) => pipeline);
};

const withMaxShrink = (pipeline: Pipeline, percent: number | undefined): Pipeline => {
  const { windows } = pipeline;
  if (percent === undefined || !('full' in windows)) return pipeline;

  return { ...pipeline, windows: { ...windows, guard: { minShare: (100 - percent) / 100, minRows: 0 } } };
};

const runChosen = async (
  context: CliContext,
  deps: CommandDeps,
  names: string[],
  options: RunCommandOptions,
): Promise<CommandResult> => {
  const pipelines = await chosen(context, deps, names, { all: options.all === true });
  const request = {
    ...options,
    cadence: cadenceOption(options.cadence),
    layer: layerOption(options.layer),
    windows: options.fetch === false ? [] : undefined,
    retryNow: runOrigin(context.env).trigger !== 'schedule',
    signal: context.signal,
  };

  const result = await mapSettled(pipelines, options.parallel, async (pipeline): Promise<PipelineResult> => {
    try {
      const retryNow = request.retryNow || (await isEditedSinceFailure(deps.pool, pipeline));
      const run = await runPipeline(deps, withMaxShrink(pipeline, options.maxShrink), {
        ...request,
        retryNow,
      });
      // A worker reports outdated days itself.
      const isByWorker = runOrigin(context.env).jobId !== undefined;
      const outdated = isByWorker ? undefined : await findOutdated(deps, pipeline);
      return await judgeRun(deps.pool, pipeline, { ...run, ...(outdated && { outdated }) }, request);
    } catch (error) {
      // A locked or broken pipeline must not stop the others.
      const known = expectedError(error);
      if (context.signal.aborted || error instanceof RunCancelledError) throw error;
      if (pipelines.length === 1 && !known) throw error;

      const { subject, fields } = blankResult(pipeline.name);
      return { subject, error, fields: { ...fields, error: known?.message ?? String(error) } };
    }
  });
  const runs = result.map(({ fields }) => fields);
  for (const lost of await sendLineage(deps, context.config(), runs)) {
    await write(context.stderr, `${lost}\n`);
  }

  // With `--all`, a pipeline file that could not be loaded makes the command fail.
  if (options.all && deps.catalogue.broken.length > 0) context.setExitCode(1);

  // Only a person who names a pipeline is told how to load it again.
  const named = options.all || !loadsSilver(request.layer) ? [] : pipelines;
  return {
    result,
    text: runs.map((run, at) => showRun(run, named[at])).join('\n'),
    summary: runs.flatMap(runLines).flatMap((text) => text.split('\n').map((line) => line.slice(2))),
    failure: firstFailure(runs),
  };
};

/** `lastro pipeline run` */
export const runCommand = (
  context: CliContext,
  names: string[],
  options: RunCommandOptions,
): Promise<void> => {
  const blank =
    names.length > 0 ? names.map(blankResult) : [{ fields: { pipeline: null, windows: [], gold: [] } }];
  const incidents = options.layer === 'gold' || options.layer === 'checks' ? checksRun : pipelineRun;

  return concludeRun(context, { flags: options, blank, incidents }, () =>
    withDeps(context, (deps) => runChosen(context, deps, names, options)),
  );
};

/** The first failure's message as one line, because workers quote only the last line of a command's output. */
const firstFailure = (results: readonly PipelineResult['fields'][]): ExpectedError | undefined => {
  const [first, ...others] = results
    .flatMap(({ error, windows }) => [error, ...windows.map((window) => window.error)])
    .filter((error) => error !== undefined);
  if (first === undefined) return undefined;
  const more = others.length === 0 ? '' : ` (and ${plainCount(others.length, 'more failure')})`;
  return new ExpectedError(`${first.replaceAll(/\s*\n\s*/g, ' ')}${more}`, 1);
};

/** A window that was loaded before stays done when its backfill fails, so no later run requests it again. */
export const reloadFailure = (results: readonly PipelineResult['fields'][]): ExpectedError | undefined => {
  const failure = firstFailure(results);
  const advice = 'Correct the cause and repeat this command, because later runs do not repeat a backfill';
  return failure && new ExpectedError(`${failure.message.replace(/\.$/, '')}. ${advice}`, 1);
};

const day = (at: Date | null): string =>
  at?.toISOString().replace('T00:00:00.000Z', '').replace(':00.000Z', 'Z') ?? '';

const showWindow = ({ cadence, from, to, state, report, error }: WindowOutcome): string => {
  const place = from === null ? 'rebuild from bronze' : `${cadence} [${day(from)}, ${day(to)})`;
  if (state === 'failed') return `  ${place}: failed: ${error}`;
  const { calls = 0, records = 0, added = 0, restated = 0, removed = 0, quarantined = 0 } = report;
  const asked = calls > 0 ? `${plainCount(calls, 'call')}, ` : '';
  const notices = (report.notices ?? []).map((notice) => `\n    ${notice}`).join('');
  if (state === 'skipped') return `  ${place}: ${asked}nothing new${notices}`;

  const scope =
    report.newEntries === undefined
      ? ''
      : `\n    these counts cover all of bronze, not only what changed; ${plainCount(report.newEntries, 'new quarantine entry', 'new quarantine entries')}`;
  // `added` counts versions, including the new version of each restated row.
  return `  ${place}: ${asked}${plainCount(records, 'record')} → ${added - restated} new, ${restated} restated, ${removed} removed, ${quarantined} quarantined${notices}${scope}`;
};

/** The command that fetches again what a pipeline has already loaded. */
export const reloadCommand = ({ name, windows, source }: Pipeline): string =>
  'full' in windows || returnsChanges({ source })
    ? `lastro pipeline run ${name} --refill`
    : `lastro pipeline backfill ${name} --from DATE${isIncremental({ source }) ? '' : ' --to DATE'}`;

/** What a run did, indented by two spaces. Empty if nothing was due. */
const runLines = (run: PipelineRun & { error?: string }): string[] => {
  const gold = run.gold
    .filter(({ state }) => state !== 'current')
    .flatMap(({ gold: name, state, rows, partitions }) => [
      `  gold.${name}: ${state === 'waiting' ? 'waiting for its input tables' : `${plainCount(rows, 'row')}, ${state}`}`,
      ...(partitions ? [`    ${describePartitions(partitions)}`] : []),
    ]);
  const windows = run.windows.map(showWindow);
  const others = (run.goldFailures ?? []).map(
    ({ owner, error }) => `  not built, in pipeline ${owner}: ${error}`,
  );
  return [
    ...(run.changedReaders ?? []).map(
      ({ table, readers }) => `  changed the readers of ${table} to ${readers}`,
    ),
    ...windows,
    ...gold,
    ...others,
    ...(run.checkFailures ?? []).map((failure) => `  ${failure}`),
    ...(run.outdated ? [`  ${run.outdated.notice}`] : []),
    ...(run.error === undefined ? [] : [`  failed: ${run.error}`]),
  ];
};

/** Formats a run. If nothing was due and `pipeline` is given, it says how to load that pipeline again. */
export const showRun = (run: PipelineRun & { error?: string }, pipeline?: Pipeline): string => {
  const lines = runLines(run);
  if (lines.length > 0) return [run.pipeline, ...lines].join('\n');

  const hint = pipeline ? `\n  to fetch again: ${reloadCommand(pipeline)}` : '';
  return `${run.pipeline}: nothing is due${hint}`;
};

/** `lastro pipeline status` */
export const statusCommand = (
  context: CliContext,
  names: string[],
  { check, json }: { check?: boolean; json?: boolean },
): Promise<void> =>
  withDeps(context, async (deps) => {
    const wanted = await chosen(context, deps, names, { all: names.length === 0, hasSandbox: false });
    // Programs look up any pipeline in the JSON, so it also has the built-in ones that are not in use.
    const pipelines = json && names.length === 0 ? deps.pipelines : wanted;
    const graph = await withSession(deps, (session) => goldGraph(deps, session));
    const found: PipelineStatus[] = [];
    for (const pipeline of pipelines) found.push(await pipelineStatus(deps, pipeline, graph));

    const isWanted = ({ pipeline }: PipelineStatus): boolean => wanted.some(({ name }) => name === pipeline);
    await writeOutput(
      context,
      json,
      found.map((status) => (isWanted(status) ? status : { ...status, unused: true })),
      found.map(showStatus).join('\n') || 'No pipeline is in use; see lastro pipeline list.',
    );

    const troubled = found
      .filter((status) => isWanted(status) && needsAttention(status))
      .map(({ pipeline }) => pipeline);
    if (names.length === 0) troubled.push(...deps.catalogue.broken.map(({ file }) => file));
    if (check && troubled.length > 0) throw new ExpectedError(`check failed for ${troubled.join(', ')}`, 1);
  });

const staleShown = 20;

/**
 * Formats table freshness (one line per stale table or row group, and one summary line for the fresh ones)
 * and the WAL that the source database retains.
 */
const showTables = ({ tables, hold, holdError }: PipelineStatus): string[] => {
  const stale = tables.filter((each) => each.stale);
  const fresh = tables.length - stale.length;
  return [
    ...stale.slice(0, staleShown).map((each) => `  STALE: ${formatAge(each)}`),
    ...(stale.length > staleShown ? [`  … and ${stale.length - staleShown} more`] : []),
    ...(fresh > 0
      ? [
          `  ${plainCount(fresh, 'table or group meets its freshness target', 'tables or groups meet their freshness targets')}`,
        ]
      : []),
    ...(hold === null
      ? []
      : [`  ${isRetentionCritical(hold) ? 'OVER LIMIT: ' : ''}${formatRetention(hold)}`]),
    ...(holdError === null ? [] : [`  could not read the source's replication lag: ${holdError}`]),
  ];
};

const showStatus = (status: PipelineStatus): string => {
  const { pipeline, cadences, age, freshness, stale, modelChanged, quarantined, goldOwed, lastRuns } = status;
  const lines = cadences.flatMap(({ cadence, doneTo, due, failed, holes, keptOut = [] }) => [
    `  ${cadence}: ${doneTo ? `loaded up to ${doneTo}` : 'not loaded yet'}, ${due} due, ${failed} failed, ${plainCount(holes.length, 'hole')}`,
    ...holes.map(({ from, to, reason }) => `    hole [${from}, ${to}): ${reason}`),
    ...keptOut.map(({ from, to }) => `    kept out of the lookback until a refill: [${from}, ${to})`),
    ...holes
      .filter(({ reason }) => reason === neverPlanned && cadence !== 'full')
      .map(
        ({ from, to }) =>
          `    to load what was never planned: lastro pipeline backfill ${pipeline} --cadence ${cadence} --from ${from} --to ${to}`,
      ),
  ]);
  if (age !== null) {
    const target =
      freshness === null ? '' : stale ? `, STALE: the target is ${freshness} h` : `, target ${freshness} h`;
    lines.push(`  newest window ended ${age} h ago${target}`);
  } else if (stale) lines.push(`  STALE: never loaded, the target is ${freshness} h`);
  lines.push(...showTables(status));
  for (const { name, outcome, severity } of status.failingChecks)
    lines.push(
      `  ${severity.toUpperCase()}: check "${name}" ${outcome === 'error' ? 'could not be run' : 'failed'}`,
    );
  lines.push(...status.incomplete.map((reason) => `  INCOMPLETE: ${reason}`));
  if (modelChanged) lines.push('  model changed: the next run rebuilds silver (see `lastro pipeline plan`)');
  if (status.outdated) lines.push(`  OUTDATED: ${status.outdated.notice}`);
  if (quarantined > 0) lines.push(`  ${quarantined} in quarantine`);
  if (goldOwed.length > 0) lines.push(`  stale gold tables: ${goldOwed.join(', ')}`);
  const [last] = lastRuns;
  if (last)
    lines.push(`  last run ${last.runId}: ${last.state}${last.error === null ? '' : `, ${last.error}`}`);
  return [pipeline, ...lines].join('\n');
};
