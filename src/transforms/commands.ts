import { openSession } from '../lake/lake.ts';
import { openCommandDeps } from '../pipelines/pipelines.ts';
import { type CliContext, withOpened, writeOutput } from '../platform/cli/context.ts';
import { ExpectedError } from '../platform/errors.ts';
import { runOrigin } from '../platform/jobs/runs.ts';
import { planTransforms, type TablePlan } from './plan.ts';
import { runTransforms, type TableOutcome, type TransformDeps } from './run.ts';
import { listTransforms } from './status.ts';
import { knownFiles } from './store.ts';
import { listText, outcomeText, planText } from './text.ts';

export type Options = { readonly json?: boolean; readonly rebuild?: boolean };

const noFiles =
  'no transforms: set LASTRO_TRANSFORMS to a folder with files such as gold/vendas.sql; see docs/data/transforms.md';

/** Runs `work` with the pipeline commands' dependencies, because transforms may also refresh pipelines' gold tables. */
const withDeps = (context: CliContext, work: (deps: TransformDeps) => Promise<void>): Promise<void> =>
  withOpened(openCommandDeps(context), async (deps) => {
    await using session = await openSession(deps.lake, { temporaryParent: deps.stagingFolder });
    await work({ ...deps, session, folder: context.config().LASTRO_TRANSFORMS });
  });

const requireFolder = (context: CliContext): void => {
  if (context.config().LASTRO_TRANSFORMS === undefined) throw new ExpectedError(noFiles);
};

const requireSuccess = (tables: readonly Pick<TableOutcome, 'error'>[]): void => {
  const errors = tables.flatMap(({ error }) => error ?? []);
  if (errors.length > 0) throw new ExpectedError(errors.join('\n  '), 1);
};

const isWorthShowing = ({ isRequested, state, warning }: TableOutcome | TablePlan): boolean =>
  isRequested || state !== 'current' || warning !== undefined;

/** Warns if no worker has read the transform files, since their alerts are then evaluated only in manual runs. */
const workerHint = async ({ pool }: TransformDeps): Promise<string[]> => {
  const files = (await knownFiles(pool)).filter(({ isRemoved }) => !isRemoved);
  if (files.length === 0 || files.some(({ isScheduled }) => isScheduled)) return [];
  return [
    'No worker has read these files yet. Workers that were started with LASTRO_TRANSFORMS do so within a minute.',
  ];
};

export const runCommand = async (
  context: CliContext,
  names: readonly string[],
  { json, rebuild }: Options,
): Promise<void> => {
  requireFolder(context);
  await withDeps(context, async (deps) => {
    const isWorker = runOrigin(context.env).trigger !== 'terminal';
    const tables = await runTransforms(deps, { names, rebuild, isWorker, signal: context.signal });
    const lines = [...tables.filter(isWorthShowing).map(outcomeText), ...(await workerHint(deps))];

    await writeOutput(context, json, { tables }, lines.join('\n') || noFiles);
    // A worker runs this command for one table, and takes a non-zero exit code to mean that this table failed. Failures
    // of related tables must therefore not affect the exit code.
    requireSuccess(isWorker ? tables.filter(({ isRequested }) => isRequested) : tables);
  });
};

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
    requireSuccess(tables);
  });
};

export const listCommand = (context: CliContext, { json }: Options): Promise<void> =>
  withDeps(context, async (deps) => {
    const tables = await listTransforms(deps);
    const text = tables.length === 0 ? noFiles : [listText(tables), ...(await workerHint(deps))].join('\n\n');

    await writeOutput(context, json, { tables }, text);
  });
