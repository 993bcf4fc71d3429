import {
  ancestry,
  describePlacement,
  loadTable,
  refreshReaders,
  staleReaders,
  whyStale,
} from '../../lake/lake.ts';
import { type CliContext, write, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { keptOutWindows } from '../../platform/ledger/kept-out.ts';
import { messageOf } from '../../shared/errors.ts';
import { defineNotice, type Notice } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { typedDate, typedInstant } from '../../shared/written/date.ts';
import { startOf } from '../../shared/zones.ts';
import type { Pipeline } from '../definition/declaration.ts';
import {
  type CadenceName,
  cadencesOf,
  gapsIn,
  isIncremental,
  lookbackOf,
  readsFullLists,
} from '../definition/windows.ts';
import { backfillWindows, type DueWindow, dueWindows } from '../due-windows.ts';
import { goldTable } from '../gold/gold.ts';
import { goldGraph, goldOfPipeline } from '../gold/refresh.ts';
import { canLoseKeys } from '../lost-keys.ts';
import { isListOutdated, keepOutdated, outdatedSets } from '../outdated/outdated.ts';
import { windowsToReload } from '../outdated/reload.ts';
import { pipelineTables } from '../pipeline-tables.ts';
import { changedGold, type PipelinePlan, snapshotDifference } from '../plan.ts';
import { pipelineNamed } from '../registry.ts';
import { rollbackPipeline } from '../rollback.ts';
import { type RunOptions, runPipeline, underLease } from '../run.ts';
import { doneRuns, isModelChanged } from '../runs.ts';
import { historyTable, silverTable } from '../schema/silver-tables.ts';
import { withSession } from '../session.ts';
import type { Difference } from '../transform/difference.ts';
import type { PipelineDeps } from '../types.ts';
import { showBackfill } from './backfill-text.ts';
import { previewRun } from './dry-run.ts';
import {
  cadenceOption,
  chosen,
  layerOption,
  type RunCommandOptions,
  reloadCommand,
  reloadFailure,
  withDeps,
} from './run.ts';

const hasStaleGold = (deps: PipelineDeps, pipeline: Pipeline): Promise<boolean> =>
  withSession(deps, async (session) => {
    const nodes = goldOfPipeline(await goldGraph(deps, session), pipeline);
    const reasons = await Array.fromAsync(nodes, ({ transform }) => transform && whyStale(deps, transform));
    return reasons.some(Boolean);
  });

/** `lastro pipeline plan` and `lastro pipeline run --dry-run` */
export const planCommand = (
  context: CliContext,
  names: string[],
  options: Omit<RunCommandOptions, 'parallel'>,
): Promise<void> =>
  withDeps(context, async (deps) => {
    const plans: (PipelinePlan | FailedPlan)[] = [];
    const [cadence, layer] = [cadenceOption(options.cadence), layerOption(options.layer)];
    const staleGold = new Set<string>();
    const pipelines = await chosen(context, deps, names, { all: options.all === true || names.length === 0 });
    for (const pipeline of pipelines) {
      try {
        if (layer === 'gold' && (await hasStaleGold(deps, pipeline))) staleGold.add(pipeline.name);
        plans.push(await previewRun(deps, pipeline, { ...options, cadence, layer }));
      } catch (error) {
        // If one pipeline cannot be planned, the dry-run plans of the others are still shown.
        if (pipelines.length === 1) throw error;
        plans.push({
          pipeline: pipeline.name,
          error: messageOf(error),
        });
      }
    }
    const shown = plans.map((plan) =>
      'error' in plan
        ? `${plan.pipeline}\n  a run would fail: ${plan.error}`
        : showPlan(plan, { isForced: options.rebuild === true, hasStaleGold: staleGold.has(plan.pipeline) }),
    );
    await writeOutput(context, options.json, plans, shown.join('\n'));
    if (plans.some((plan) => 'error' in plan)) context.setExitCode(1);
  });

type FailedPlan = { readonly pipeline: string; readonly error: string };

const shownWindows = 20;

const showPlan = (
  plan: PipelinePlan,
  { isForced, hasStaleGold }: { isForced: boolean; hasStaleGold: boolean },
): string => {
  const { pipeline, windows, calls, expectedPages, cost, rebuild, goldChanged, changes } = plan;
  const lines = windows
    .slice(0, shownWindows)
    .map(
      ({ cadence, from, to, reason, calls: n }) =>
        `  ${cadence} [${from}, ${to}): ${reason}, ${plainCount(n, 'call')}`,
    );
  if (windows.length > shownWindows)
    lines.push(`  … and ${plainCount(windows.length - shownWindows, 'more window')}`);
  if (windows.length > 0) {
    lines.push(
      `  ${plainCount(calls, 'call')}, about ${expectedPages} with pagination${cost > 0 ? `, cost ${cost}` : ''}`,
    );
  }
  if (rebuild.length > 0) {
    const [first] = rebuild;
    lines.push(
      `  ${isForced ? '--rebuild' : 'silver model changed'}: ${plainCount(rebuild.length, 'window')} from ${first?.from} will be rebuilt from bronze, without calling the source`,
    );
  }
  if (plan.outdated) lines.push(`  ${plan.outdated.notice}`);
  if (hasStaleGold) lines.push('  stale gold tables will be refreshed');
  if (goldChanged.length > 0) lines.push(`  gold SQL changed: ${goldChanged.join(', ')}`);
  for (const { table, difference } of changes) lines.push(`  ${table}: ${showDifference(difference)}`);
  for (const each of plan.engines) {
    const isSame =
      'difference' in each && each.difference.added + each.difference.changed + each.difference.removed === 0;
    const found =
      'error' in each
        ? each.error
        : isSame
          ? 'identical rows'
          : `DIFFERENT rows: ${showDifference(each.difference)}`;
    lines.push(`  ${each.table} on DuckDB and on ${each.engine}: ${found}`);
  }
  const placements = plan.runsOn.map((each) => `  ${each.table} ${describePlacement(each)}`);
  return [`${pipeline}${lines.length === 0 ? ': nothing to do' : ''}`, ...lines, ...placements].join('\n');
};

const showDifference = ({ added, changed, removed, same, examples }: Difference): string => {
  const rows = (sign: string, list: readonly unknown[]): string =>
    list.map((row) => `\n    ${sign} ${JSON.stringify(row)}`).join('');
  return (
    `${added} added, ${changed} changed, ${removed} removed, ${same} unchanged` +
    rows('+', examples.added) +
    rows('~', examples.changed) +
    rows('-', examples.removed)
  );
};

const dateOption = (name: string, text: string, zone: string | undefined): Date => {
  const day = typedDate(text);
  const at = day?.length === 10 ? startOf(day, zone) : typedInstant(text);
  if (!at) throw new ExpectedError(`${name}: expected a date such as 2024-01-31, found ${text}`);
  return at;
};

export type BackfillOptions = {
  from?: string;
  to?: string;
  removeMissing?: boolean;
  outdated?: boolean;
  cadence?: string;
  dryRun?: boolean;
  json?: boolean;
};

const windowsToBackfill = async (
  { pool, clock }: PipelineDeps,
  pipeline: Pipeline,
  cadence: CadenceName,
  { from, to }: BackfillOptions,
): Promise<DueWindow[]> => {
  const { source, zone } = pipeline;
  const isTable = source.kind === 'custom' && source.readTable !== undefined;
  // One read of a table has all its rows, whatever the window.
  const withWholeRead = (windows: DueWindow[]): DueWindow[] =>
    windows.map((window) => (isTable && window === windows.at(-1) ? { ...window, readsAll: true } : window));

  if (from !== undefined && to === undefined && (isTable || isIncremental(pipeline))) {
    const since = dateOption('--from', from, zone);
    if (since >= clock()) throw new ExpectedError(`--from: expected a date in the past, found ${from}`);
    if (!isTable) return [{ cadence, from: since, to: clock(), reason: 'again' }];
  }
  if (isTable && to === undefined)
    return withWholeRead(await dueWindows(pool, pipeline, { now: clock(), cadence, refill: true }));

  if (from === undefined || to === undefined)
    throw new ExpectedError('expected a range, as in --from 2024-01-01 --to 2024-02-01');
  const range = { cadence, from: dateOption('--from', from, zone), to: dateOption('--to', to, zone) };
  if (range.from >= range.to) throw new ExpectedError('--from must be before --to (which is exclusive)');
  return withWholeRead(await backfillWindows(pool, pipeline, range));
};

/** Lists the ranges before a backfill's first window that its lookback requests too. */
const showLookback = async (
  { pool }: PipelineDeps,
  pipeline: Pipeline,
  [first]: readonly DueWindow[],
): Promise<string[]> => {
  if (!first) return [];

  const keptOut = await keptOutWindows(pool, { pipeline: pipeline.name, source: first.cadence });
  return gapsIn(lookbackOf(pipeline, first.cadence, first.from), keptOut).map(
    ({ from, to }) => `  including the lookback [${from.toISOString()}, ${to.toISOString()})`,
  );
};

const backfillRebuildsNotice = defineNotice({
  code: 'pipelines.backfill_rebuilds',
  harmlessBecause: "The table is rebuilt from the user's own definition, and bronze is unchanged.",
  message: ({ table }: { table: string }) =>
    `The definition of ${table} differs from the stored one, so a backfill rebuilds all of ${table} with it; see \`lastro plan\`.`,
});

/** A backfill applies the definition at hand, which may be an edit that nobody has merged. */
const definitionNotices = async ({ pool }: PipelineDeps, pipeline: Pipeline): Promise<Notice[]> => {
  const changed = (await isModelChanged(pool, pipeline)) ? [silverTable(pipeline.name)] : [];
  changed.push(...(await changedGold(pool, pipeline)).map(goldTable));

  return changed.map((table) => backfillRebuildsNotice({ table }));
};

type Backfill = { readonly windows: DueWindow[] } & Pick<RunOptions, 'lostKeys'>;

const outdatedBackfill = async (
  deps: PipelineDeps,
  pipeline: Pipeline,
  options: BackfillOptions,
): Promise<Backfill> => {
  if ((options.from ?? options.to ?? options.cadence) !== undefined) {
    throw new ExpectedError('--outdated finds its own windows; remove --from, --to and --cadence');
  }

  if (await isListOutdated(deps, pipeline)) {
    return { windows: await dueWindows(deps.pool, pipeline, { now: deps.clock(), refill: true }) };
  }
  const isOutdated = (await outdatedSets(deps, pipeline)).length > 0;
  return isOutdated
    ? { windows: await windowsToReload(deps, pipeline), lostKeys: 'outdated' }
    : { windows: [] };
};

const rangeBackfill = async (
  deps: PipelineDeps,
  pipeline: Pipeline,
  options: BackfillOptions,
): Promise<Backfill> => {
  const { name } = pipeline;
  const [first] = cadencesOf(pipeline);
  const cadence = cadenceOption(options.cadence) ?? first?.name ?? 'daily';
  if (!cadencesOf(pipeline).some((each) => each.name === cadence))
    throw new ExpectedError(`${name} has no ${cadence} windows to backfill`);
  const { windows: declared, source } = pipeline;
  if ('full' in declared && !declared.asOf && source.kind === 'http') {
    throw new ExpectedError(
      `${name}: cannot backfill a source that returns only current data; set windows.asOf if its API supports historical queries. To fetch the current list again: ${reloadCommand(pipeline)}`,
    );
  }
  if (options.removeMissing && !canLoseKeys(pipeline) && !readsFullLists(pipeline))
    throw new ExpectedError(
      `--remove-missing needs a database table, or requests for a date range; ${name} has neither`,
    );

  const windows = await windowsToBackfill(deps, pipeline, cadence, options);
  return { windows, lostKeys: options.removeMissing ? 'remove' : 'report' };
};

/** `lastro pipeline backfill` */
export const backfillCommand = (context: CliContext, name: string, options: BackfillOptions): Promise<void> =>
  withDeps(context, async (deps) => {
    const pipeline = pipelineNamed(deps.catalogue, name);
    const { windows, lostKeys } = await (options.outdated ? outdatedBackfill : rangeBackfill)(
      deps,
      pipeline,
      options,
    );
    for (const notice of await definitionNotices(deps, pipeline))
      await write(options.json ? context.stderr : context.stdout, `${notice.message}\n`);

    const lookback = await showLookback(deps, pipeline, windows);
    if (options.dryRun) {
      const shown = windows.map(({ cadence, from, to, reason }) => ({ cadence, from, to, reason }));
      const lines = windows.map(
        ({ from, to, reason }) => `  [${from.toISOString()}, ${to.toISOString()}): ${reason}`,
      );
      return writeOutput(context, options.json, shown, [name, ...lines, ...lookback].join('\n'));
    }
    const result = await runPipeline(deps, pipeline, {
      windows,
      lostKeys,
      signal: context.signal,
    });
    const stale = await staleReaders(deps, [
      silverTable(name),
      historyTable(name),
      ...(pipeline.gold ?? []).map((gold) => goldTable(gold.name)),
    ]);
    await writeOutput(
      context,
      options.json,
      { ...result, ...stale.fields },
      showBackfill(pipeline, result, { lookback, cadence: options.cadence }) + stale.text,
    );

    const failure = reloadFailure([result]);
    if (failure) throw failure;
  });

export type DiffOptions = { from?: string; to?: string; gold?: string; json?: boolean };

/** `lastro pipeline diff` */
export const diffCommand = (context: CliContext, name: string, options: DiffOptions): Promise<void> =>
  withDeps(context, async (deps) => {
    const pipeline = pipelineNamed(deps.catalogue, name);
    const gold = pipeline.gold?.find((each) => each.name === options.gold);
    if (options.gold !== undefined && !gold)
      throw new ExpectedError(`${name} has no gold table ${options.gold}`);
    const table = gold ? goldTable(gold.name) : silverTable(name);
    const snapshotOf = async (run: string | undefined): Promise<string | undefined> => {
      if (run === undefined || /^\d+$/.test(run)) return run;
      const found = (await doneRuns(deps.pool, name)).find(({ runId }) => runId === run);
      const snapshot = found?.snapshots?.tables[table];
      if (!snapshot)
        throw new ExpectedError(
          `expected a snapshot, or a run of ${name} that changed ${table}, found ${run}`,
        );
      return snapshot;
    };
    const from = (await snapshotOf(options.from)) ?? (await previousSnapshot(deps, table));
    const difference = await snapshotDifference(deps, table, gold?.key ?? pipeline.silver.key, {
      from,
      to: await snapshotOf(options.to),
    });
    const text = `${table}: ${showDifference(difference)}`;
    await writeOutput(context, options.json, { table, from, difference }, text);
  });

const previousSnapshot = async (deps: PipelineDeps, table: string): Promise<string> => {
  const { metadata } = await loadTable(deps.lake, table);
  // Skip compaction snapshots, which have the same rows as their parents.
  const changed = ancestry(metadata, metadata['current-snapshot-id']).find(
    ({ summary }) => summary.operation !== 'replace',
  );
  const parent = changed?.['parent-snapshot-id'];
  if (!parent) throw new ExpectedError(`${table} has no previous snapshot`, 1);
  return parent;
};

/** `lastro pipeline rollback` */
export const rollbackCommand = (
  context: CliContext,
  name: string,
  { to, before, keepOut, json }: { to?: string; before?: string; keepOut?: boolean; json?: boolean },
): Promise<void> =>
  withDeps(context, async (deps) => {
    const pipeline = pipelineNamed(deps.catalogue, name);
    const run = to ?? before;
    if (run === undefined || (to !== undefined && before !== undefined)) {
      throw new ExpectedError('expected --to RUN or --before RUN; `lastro pipeline status` shows the runs');
    }
    const done = await rollbackPipeline(deps, pipeline, {
      run,
      before: before !== undefined,
      keepsOut: keepOut,
      signal: context.signal,
    });
    const holes = done.windows.map(({ cadence, from, to: end }) => `\n  hole: ${cadence} [${from}, ${end})`);
    const text = `Rolled ${name} back to its state ${done.to === null ? 'before the first run' : `after ${done.to}`}: ${plainCount(done.undone.length, 'run')} undone${holes.join('')}`;
    const stale = await refreshReaders(context, deps, pipelineTables(name));
    await writeOutput(context, json, { ...done, ...stale.fields }, text + stale.text);
  });

/** `lastro pipeline keep` */
export const keepCommand = (context: CliContext, name: string, { json }: { json?: boolean }): Promise<void> =>
  withDeps(context, async (deps) => {
    const pipeline = pipelineNamed(deps.catalogue, name);
    const windows = await underLease(deps, pipeline, context.signal, () => keepOutdated(deps, pipeline));

    const text =
      windows === 0
        ? `${name} has no outdated windows.`
        : `Kept ${plainCount(windows, 'window')} of ${name} as fetched.`;
    await writeOutput(context, json, { pipeline: name, windows }, text);
  });
