import {
  changeFeedback,
  domainsOf,
  openDelivery,
  scheduledConsolidations,
} from '../consolidate/consolidate.ts';
import { openSession } from '../lake/lake.ts';
import { goldOutcome, openCommandDeps, sendLineage, tablesOfBrokenFiles } from '../pipelines/pipelines.ts';
import { type CliContext, withOpened, writeOutput } from '../platform/cli/context.ts';
import { unlessInvalid } from '../platform/cli/definition-warnings.ts';
import { ExpectedError } from '../platform/errors.ts';
import {
  type CommandResult,
  concludeRun,
  outcomeFields,
  type RunFlags,
  type RunResult,
} from '../platform/jobs/conclude-run.ts';
import { isInPass } from '../platform/jobs/in-pass.ts';
import { outcomeOf } from '../platform/jobs/outcomes/outcome.ts';
import { runOrigin } from '../platform/jobs/runs.ts';
import { messageOf } from '../shared/errors.ts';
import { defineNotice, type Notice, noticeTexts, type OnNotice } from '../shared/notice.ts';
import { behindCauses } from './behind.ts';
import { loadDefinitions } from './graph.ts';
import { planTransforms, type TablePlan } from './plan.ts';
import { recordDefinitions } from './removed/removed.ts';
import { type RunRequest, runTransforms, type TableOutcome, type TransformDeps } from './run.ts';
import { listTransforms } from './status.ts';
import { knownFiles } from './store.ts';
import { listText, outcomeText, planText } from './text.ts';

export type Options = RunFlags & { readonly rebuild?: boolean };

const allCurrent = 'All derived tables are up to date.';
const noFiles =
  'no transforms: set LASTRO_TRANSFORMS to a folder with files such as gold/vendas.sql; see docs/data/transforms.md';

type CommandDeps = TransformDeps & Awaited<ReturnType<typeof openCommandDeps>>;

/** Runs `work` with all definitions at hand. */
const withDeps = <Result>(
  context: CliContext,
  work: (deps: CommandDeps) => Promise<Result>,
): Promise<Result> =>
  withOpened(openCommandDeps(context), async (deps) => {
    await using session = await openSession(deps.lake, { temporaryParent: deps.stagingFolder });
    const config = context.config();

    return await work({
      ...deps,
      session,
      folder: config.LASTRO_TRANSFORMS,
      consolidations: await unlessInvalid(() => scheduledConsolidations(deps.pool, config)),
      skippedInPass: isInPass() ? await tablesOfBrokenFiles(deps.pool, deps.catalogue.broken) : undefined,
      openFeedback: changeFeedback(config.KAFKA_BROKERS ? config.KAFKA_FEEDBACK_TOPIC : undefined),
    });
  });

/** @throws ExpectedError if a command has no table, since the setting is probably missing */
const requireTables = ({ folder }: TransformDeps, tables: readonly unknown[]): void => {
  if (folder === undefined && tables.length === 0) throw new ExpectedError(noFiles);
};

const feedbackWaitingNotice = defineNotice({
  code: 'transforms.feedback_waiting',
  harmlessBecause: 'The messages stay in the outbox until a later delivery succeeds.',
  message: ({ unsent }: { unsent: string }) => `feedback messages are waiting for Kafka: ${unsent}`,
});

const lineageNotSentNotice = defineNotice({
  code: 'transforms.lineage_not_sent',
  harmlessBecause: 'Lineage only describes a run, whose tables are committed.',
  message: ({ lost }: { lost: string }) => lost,
});

/** Refreshes tables, and then sends their feedback to Kafka and the gold tables' lineage. Neither fails the command. */
const runAndAnnounce = async (
  context: CliContext,
  deps: CommandDeps,
  request: RunRequest,
): Promise<TableOutcome[]> => {
  const config = context.config();
  const tables = await runTransforms(deps, request);

  if (deps.openFeedback && tables.some(({ state }) => state === 'done')) {
    const domains = await Array.fromAsync(deps.consolidations ?? [], (each) =>
      unlessInvalid(() => domainsOf(each)),
    );
    const deliver = openDelivery(
      config,
      deps.pool,
      domains.flatMap((each) => each ?? []),
    );
    const unsent = await deliver?.(context.signal).then(({ error }) => error, messageOf);
    if (unsent) deps.notice?.(feedbackWaitingNotice({ unsent }));
  }

  const runs = tables.flatMap((table) =>
    table.pipeline && table.runId ? { pipeline: table.pipeline, windows: [], gold: goldOutcome(table) } : [],
  );
  for (const lost of runs.length > 0 ? await sendLineage(deps, config, runs) : [])
    deps.notice?.(lineageNotSentNotice({ lost }));
  return tables;
};

/** Refreshes those of these tables whose definitions are at hand, and returns the lines to print. */
export const refreshDownstream = (context: CliContext, stale: readonly string[]): Promise<string[]> =>
  withDeps(context, async (deps) => {
    const { definitions = [] } = (await unlessInvalid(() => loadDefinitions(deps))) ?? {};
    const names = stale.filter((name) => definitions.some(({ table }) => table === name));
    const tables =
      names.length > 0 ? await runAndAnnounce(context, deps, { names, signal: context.signal }) : [];

    if (tables.some(({ error }) => error)) context.setExitCode(1);
    return tables
      .filter(hasNews)
      .flatMap((table) => [outcomeText(table), ...(table.error ? [`  ${table.error}`] : [])]);
  });

const joinedErrors = (tables: readonly Pick<TableOutcome, 'error'>[]): ExpectedError | undefined => {
  const errors = tables.flatMap(({ error }) => error ?? []);
  return errors.length > 0 ? new ExpectedError(errors.join('\n  '), 1) : undefined;
};

const hasNews = ({ state }: TableOutcome | TablePlan): boolean => state !== 'current';

const isWorthShowing = (table: TableOutcome | TablePlan): boolean => table.isRequested || hasNews(table);

/** Warns if no worker has read the transform files, since their alerts are then evaluated only in manual runs. */
const workerHint = async ({ pool }: TransformDeps): Promise<string[]> => {
  const files = (await knownFiles(pool)).filter(({ isRemoved }) => !isRemoved);
  if (files.length === 0 || files.some(({ isScheduled }) => isScheduled)) return [];
  return [
    'No worker has read these files yet. Workers that were started with LASTRO_TRANSFORMS do so within a minute.',
  ];
};

const judgeTable = (outcome: TableOutcome): RunResult => {
  const { table, runId, cause, error, state, waitingFor = [], alerts } = outcome;
  const critical = new Set(alerts.filter(({ severity }) => severity === 'critical').map(({ name }) => name));

  return {
    runId,
    error: cause ?? error,
    incomplete: [
      ...(state === 'waiting' ? [`${table} waits for ${waitingFor.join(', ') || 'its sources'}`] : []),
    ],
    critical: [...critical].map((name) => `${table} has the critical alert "${name}"`),
  };
};

const runNamed = async (
  context: CliContext,
  deps: CommandDeps,
  names: readonly string[],
  { rebuild }: Options,
): Promise<CommandResult> => {
  const isWorker = runOrigin(context.env).trigger !== 'terminal';
  if (!isWorker) {
    await recordDefinitions({ ...deps, config: context.config(), env: context.env, standpoint: 'command' });
  }

  const notices: Notice[] = [];
  const notice: OnNotice = (each) => {
    notices.push(each);
    deps.notice?.(each);
  };

  const tables = await runAndAnnounce(
    context,
    { ...deps, notice },
    { names, rebuild, isWorker, signal: context.signal },
  );
  requireTables(deps, tables);
  const lines = [...tables.filter(isWorthShowing).map(outcomeText), ...(await workerHint(deps))];

  // A worker runs this command for one table, and takes the outcome for that table's. Related tables must not affect it.
  const judged = isWorker ? tables.filter(({ isRequested }) => isRequested) : tables;
  const results = judged.map(judgeTable);
  const failed = results.find((each) => outcomeOf(each) === 'failed') ?? results.find(({ error }) => error);
  const printed = tables.map(({ cause, pipeline: _, ...table }) => ({
    ...table,
    ...outcomeFields(judgeTable({ ...table, cause })),
  }));
  const result = {
    fields: { tables: printed },
    // Each table has its own run.
    runId: results.length === 1 ? results[0]?.runId : failed?.runId,
    error: failed?.error,
    incomplete: results.flatMap(({ incomplete = [] }) => incomplete),
    critical: results.flatMap(({ critical = [] }) => critical),
    forPass: notices.length > 0 ? { notices: noticeTexts(notices) } : {},
  };
  const summary = tables.filter(hasNews).flatMap((table) => outcomeText(table).split('\n'));
  return {
    result,
    text: lines.join('\n') || (tables.length > 0 ? allCurrent : noFiles),
    summary,
    failure: joinedErrors(judged),
  };
};

export const runCommand = (context: CliContext, names: readonly string[], options: Options): Promise<void> =>
  concludeRun(context, { flags: options, blank: { fields: { tables: [] } } }, async () => {
    return withDeps(context, (deps) => runNamed(context, deps, names, options));
  });

/** Refreshes these derived tables and their dependencies, if they are stale, for a command that is about to read them. */
export const refreshTables = (context: CliContext, tables: readonly string[]): Promise<TableOutcome[]> =>
  withDeps(context, (deps) =>
    runAndAnnounce(context, deps, { names: [], upTo: tables, signal: context.signal }),
  );

export const planCommand = async (
  context: CliContext,
  names: readonly string[],
  { json }: Options,
): Promise<void> => {
  await withDeps(context, async (deps) => {
    const tables = await planTransforms(deps, { names, signal: context.signal });
    requireTables(deps, tables);

    await writeOutput(
      context,
      json,
      { tables },
      tables.filter(isWorthShowing).map(planText).join('\n') || (tables.length > 0 ? allCurrent : noFiles),
    );
    const failure = joinedErrors(tables);
    if (failure) throw failure;
  });
};

export const listCommand = (context: CliContext, { json }: Options): Promise<void> =>
  withDeps(context, async (deps) => {
    const tables = await listTransforms(deps);
    const causes = await behindCauses(deps.pool);
    const text =
      tables.length === 0 ? noFiles : [listText(tables, causes), ...(await workerHint(deps))].join('\n\n');

    await writeOutput(context, json, { tables }, text);
  });
