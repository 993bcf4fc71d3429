import { declaredConsolidations } from '../consolidate/consolidate.ts';
import { openSession } from '../lake/lake.ts';
import { openCommandDeps } from '../pipelines/pipelines.ts';
import { type CliContext, withOpened, writeOutput } from '../platform/cli/context.ts';
import { ExpectedError } from '../platform/errors.ts';
import {
  type CommandResult,
  concludeRun,
  outcomeFields,
  type RunFlags,
  type RunResult,
} from '../platform/jobs/conclude-run.ts';
import { outcomeOf } from '../platform/jobs/outcomes/outcome.ts';
import { runOrigin } from '../platform/jobs/runs.ts';
import { behindCauses } from './behind.ts';
import { planTransforms, type TablePlan } from './plan.ts';
import { recordDefinitions } from './removed/removed.ts';
import { runTransforms, type TableOutcome, type TransformDeps } from './run.ts';
import { listTransforms } from './status.ts';
import { knownFiles } from './store.ts';
import { listText, outcomeText, planText } from './text.ts';

export type Options = RunFlags & { readonly rebuild?: boolean };

const noFiles =
  'no transforms: set LASTRO_TRANSFORMS to a folder with files such as gold/vendas.sql; see docs/data/transforms.md';

/** Runs `work` with the pipeline commands' dependencies, because transforms may also refresh pipelines' gold tables. */
const withDeps = <Result>(
  context: CliContext,
  work: (deps: TransformDeps) => Promise<Result>,
): Promise<Result> =>
  withOpened(openCommandDeps(context), async (deps) => {
    await using session = await openSession(deps.lake, { temporaryParent: deps.stagingFolder });
    const config = context.config();
    const definitions = { folder: config.LASTRO_TRANSFORMS, consolidations: declaredConsolidations(config) };
    return await work({ ...deps, session, ...definitions });
  });

const requireFolder = (context: CliContext): void => {
  if (context.config().LASTRO_TRANSFORMS === undefined) throw new ExpectedError(noFiles);
};

const joinedErrors = (tables: readonly Pick<TableOutcome, 'error'>[]): ExpectedError | undefined => {
  const errors = tables.flatMap(({ error }) => error ?? []);
  return errors.length > 0 ? new ExpectedError(errors.join('\n  '), 1) : undefined;
};

const hasNews = ({ state, warning }: TableOutcome | TablePlan): boolean =>
  state !== 'current' || warning !== undefined;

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
  const { table, runId, cause, error, state, waitingFor = [], warning, alerts } = outcome;
  const critical = new Set(alerts.filter(({ severity }) => severity === 'critical').map(({ name }) => name));

  return {
    runId,
    error: cause ?? error,
    incomplete: [
      ...(state === 'waiting' ? [`${table} waits for ${waitingFor.join(', ') || 'its sources'}`] : []),
      ...(warning ? [`${table} is stale: ${warning}`] : []),
    ],
    critical: [...critical].map((name) => `${table} has the critical alert "${name}"`),
  };
};

const runNamed = async (
  context: CliContext,
  deps: TransformDeps,
  names: readonly string[],
  { rebuild }: Options,
): Promise<CommandResult> => {
  const isWorker = runOrigin(context.env).trigger !== 'terminal';
  if (!isWorker) {
    await recordDefinitions({ ...deps, config: context.config(), env: context.env, standpoint: 'command' });
  }

  const notices: string[] = [];
  const notice = (message: string): void => {
    notices.push(message);
    deps.notice?.(message);
  };

  const tables = await runTransforms(
    { ...deps, notice },
    { names, rebuild, isWorker, signal: context.signal },
  );
  const lines = [...tables.filter(isWorthShowing).map(outcomeText), ...(await workerHint(deps))];

  // A worker runs this command for one table, and takes the outcome for that table's. Related tables must not affect it.
  const judged = isWorker ? tables.filter(({ isRequested }) => isRequested) : tables;
  const results = judged.map(judgeTable);
  const failed = results.find((each) => outcomeOf(each) === 'failed') ?? results.find(({ error }) => error);
  const printed = tables.map(({ cause, ...table }) => ({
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
    forPass: notices.length > 0 ? { notices } : {},
  };
  const summary = tables.filter(hasNews).flatMap((table) => outcomeText(table).split('\n'));
  return { result, text: lines.join('\n') || noFiles, summary, failure: joinedErrors(judged) };
};

export const runCommand = (context: CliContext, names: readonly string[], options: Options): Promise<void> =>
  concludeRun(context, { flags: options, blank: { fields: { tables: [] } } }, async () => {
    requireFolder(context);
    return withDeps(context, (deps) => runNamed(context, deps, names, options));
  });

export const planCommand = async (
  context: CliContext,
  names: readonly string[],
  { json }: Options,
): Promise<void> => {
  requireFolder(context);
  await withDeps(context, async (deps) => {
    const tables = await planTransforms(deps, { names, signal: context.signal });

    await writeOutput(
      context,
      json,
      { tables },
      tables.filter(isWorthShowing).map(planText).join('\n') || noFiles,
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
