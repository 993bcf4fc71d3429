import { type Command, Option } from 'commander';
import { checkOption } from '../platform/cli/check-option.ts';
import type { CliContext } from '../platform/cli/context.ts';
import { effect } from '../platform/cli/effects.ts';
import { jsonOption } from '../platform/cli/json-option.ts';
import { repeatedListOption } from '../platform/cli/list-option.ts';
import { integerOption, percentOption } from '../platform/cli/numbers.ts';
import { ExpectedError } from '../platform/errors.ts';
import type { BackfillOptions, DiffOptions } from './commands/change.ts';
import type { LoadDerived } from './commands/lineage.ts';
import type { NewOptions } from './commands/new.ts';
import type { QuarantineFilter } from './commands/quarantine.ts';
import type { RunCommandOptions } from './commands/run.ts';

// The implementations are imported lazily, when a command is called.
const load = () => import('./commands/run.ts');
const loadChanges = () => import('./commands/change.ts');

/** Loads the code that `lastro quarantine` uses for pipelines. */
export const loadPipelineQuarantine = () => import('./commands/quarantine.ts');

/** Loads the code that `lastro schedules` uses for pipelines. */
export const loadPipelineSchedules = () => import('./commands/schedules.ts');

/** What `pipeline lineage` needs from the capabilities that import this one. */
type WholeLake = {
  readonly loadDerived?: LoadDerived;
  readonly printMermaid?: (name: string | undefined, options: { json?: boolean }) => Promise<void>;
};

/** `lastro pipeline` */
export const register = (program: Command, context: CliContext, lineage: WholeLake = {}): void => {
  program.enablePositionalOptions();
  const pipeline = program
    .command('pipeline')
    .enablePositionalOptions()
    .description('load external sources into bronze, silver and gold tables')
    .addHelpText(
      'after',
      `
Examples:
  lastro pipeline list                        list the pipelines
  lastro pipeline plan bcb_sgs                preview a run and the effect of model changes
  lastro pipeline run bcb_sgs                 run one pipeline
  lastro pipeline run --all --json            run all pipelines, for an external scheduler
  lastro pipeline status --check              exit with 1 if something is missing or stale
  lastro pipeline new my_source               write a commented example
Exit codes: 0 success, 1 a run or a check failed, 2 invalid usage.`,
    );
  addList(pipeline, context);
  addPlan(pipeline, context);
  addRun(pipeline, context);
  addBackfill(pipeline, context);
  addKeep(pipeline, context);
  addStatus(pipeline, context);
  addCompare(pipeline, context);
  addDiff(pipeline, context);
  addRollback(pipeline, context);
  addQuarantine(pipeline, context);
  addLineage(pipeline, context, lineage);
  addAssist(pipeline, context);
  addNew(pipeline, context);
};

const addList = (pipeline: Command, context: CliContext): void => {
  effect(pipeline.command('list'), 'reads', { createsDatabase: true })
    .description('list the built-in pipelines, those from `pipeline new` and those in LASTRO_PIPELINES')
    .option(...jsonOption)
    .action(async (options: { json?: boolean }) => (await load()).listCommand(context, options));
};

const addKeep = (pipeline: Command, context: CliContext): void => {
  effect(pipeline.command('keep'), 'writes')
    .description('record that the stored windows are still right after an edit of the request or the range')
    .argument('<name>', 'pipeline name')
    .option(...jsonOption)
    .addHelpText('after', '\nExample:\n  lastro pipeline keep vendas')
    .action(async (name: string, options: { json?: boolean }) =>
      (await loadChanges()).keepCommand(context, name, options),
    );
};

const addRun = (pipeline: Command, context: CliContext): void => {
  effect(pipeline.command('run'), 'writes-tables', { printsOutcome: true, createsDatabase: true })
    .description('load the windows that are due into bronze, silver and gold')
    .argument('[names...]', 'pipeline names, unless --all is given')
    .option('--all', 'run all pipelines')
    .option('--cadence <name>', 'only minutely, hourly, daily or full windows')
    .option(
      '--refill',
      'also load windows that were skipped or rolled back, or read a full list or a database again',
    )
    .option('--rebuild', 'rebuild silver from bronze, and the gold tables from silver')
    .option(
      '--max-shrink <percent>',
      'for this run, the share of its rows that a full list may lose (default: 50%, or windows.guard)',
      percentOption,
    )
    .option('--no-fetch', 'call no source; only apply changed definitions to the stored responses')
    .option(
      '--layer <name>',
      'silver: only bronze and silver; gold: stale gold tables and checks; checks: only those',
    )
    .option('--limit <count>', 'max runs per pipeline, each of up to catchUpSpan windows', integerOption())
    .option('--parallel <count>', 'number of pipelines to run concurrently', integerOption(), 2)
    .option('--dry-run', 'preview the run, like `plan`')
    .option(...checkOption)
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
Examples:
  lastro pipeline run bcb_sgs
  lastro pipeline run bcb_sgs bcb_ptax --json
  lastro pipeline run brasilapi_bancos --refill
  lastro pipeline run --all --cadence hourly`,
    )
    .action(async (names: string[], options: RunCommandOptions & { dryRun?: boolean }) =>
      options.dryRun
        ? (await loadChanges()).planCommand(context, names, options)
        : (await load()).runCommand(context, names, options),
    );
};

const addStatus = (pipeline: Command, context: CliContext): void => {
  effect(pipeline.command('status'), 'reads')
    .description('show watermarks, holes, freshness, quarantine and the last runs')
    .argument('[names...]', 'pipeline names (default: all)')
    .option('--check', 'exit with 1 if something failed, is missing or is stale')
    .option(...jsonOption)
    .action(async (names: string[], options: { check?: boolean; json?: boolean }) =>
      (await load()).statusCommand(context, names, options),
    );
};

const addPlan = (pipeline: Command, context: CliContext): void => {
  effect(pipeline.command('plan'), 'reads', { createsDatabase: true })
    .description(
      'preview the windows, calls and cost of a run, the rows that a changed model would alter, and differences between engines',
    )
    .argument('[names...]', 'pipeline names (default: all)')
    .option('--cadence <name>', 'only minutely, hourly, daily or full windows')
    .option('--refill', 'also load windows that were skipped or rolled back, or fetch a full list again')
    .option(...jsonOption)
    .action(async (names: string[], options: { cadence?: string; refill?: boolean; json?: boolean }) =>
      (await loadChanges()).planCommand(context, names, options),
    );
};

const addBackfill = (pipeline: Command, context: CliContext): void => {
  effect(pipeline.command('backfill'), 'writes-tables', { createsDatabase: true })
    .description('load a date range or a database table again, and report the rows that it has lost')
    .argument('<name>', 'pipeline name')
    .option('--from <date>', 'start of the range; a database table needs none')
    .option('--to <date>', 'end of the range, exclusive; an incremental source needs none')
    .option('--remove-missing', 'remove the rows that the source no longer returns; the history keeps them')
    .option(
      '--outdated',
      'load what an edit of the request or the range has outdated, and remove the rest of it',
    )
    .option('--cadence <name>', 'minutely, hourly or daily, if the pipeline has several')
    .option('--dry-run', 'list the windows without loading them')
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
Existing rows are replaced only when the new responses are merged, so a failed backfill changes nothing.

Examples:
  lastro pipeline backfill bcb_sgs --from 2024-01-01 --to 2024-02-01 --dry-run
  lastro pipeline backfill bcb_sgs --from 2024-01-01 --to 2024-02-01
  lastro pipeline backfill contratos --remove-missing
  lastro pipeline backfill vendas --outdated`,
    )
    .action(async (name: string, options: BackfillOptions) =>
      (await loadChanges()).backfillCommand(context, name, options),
    );
};

const addCompare = (pipeline: Command, context: CliContext): void => {
  effect(pipeline.command('compare'), 'operates')
    .description('compare a silver table with its database table now: counts, sums and the rows that differ')
    .argument('<name>', 'pipeline name')
    .option(...jsonOption)
    .addHelpText(
      'after',
      '\nExits with 1 if any row differs.\n\nExample:\n  lastro pipeline compare contratos',
    )
    .action(async (name: string, options: { json?: boolean }) =>
      (await import('./commands/compare.ts')).compareCommand(context, name, options),
    );
};

const addDiff = (pipeline: Command, context: CliContext): void => {
  effect(pipeline.command('diff'), 'reads')
    .description('show the rows added, changed and removed between two runs or snapshots of a table')
    .argument('<name>', 'pipeline name')
    .option('--from <run>', 'run or snapshot id (default: the previous snapshot)')
    .option('--to <run>', 'run or snapshot id (default: the current snapshot)')
    .option('--gold <table>', 'compare this gold table instead of the silver table')
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
Examples:
  lastro pipeline diff bcb_sgs
  lastro pipeline diff bcb_sgs --from run_01K… --gold selic_mensal`,
    )
    .action(async (name: string, options: DiffOptions) =>
      (await loadChanges()).diffCommand(context, name, options),
    );
};

const addRollback = (pipeline: Command, context: CliContext): void => {
  effect(pipeline.command('rollback'), 'writes-tables')
    .description(
      'roll the silver table and its watermark back to an earlier run, and refresh its downstream tables',
    )
    .argument('<name>', 'pipeline name')
    .option('--to <run>', 'restore the state after this run')
    .option('--before <run>', 'restore the state before this run')
    .option('--keep-out', 'keep a lookback from requesting the undone windows until a refill')
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
Rolled-back windows become holes in the ledger; \`lastro pipeline run NAME --refill\` loads them again.

Examples:
  lastro pipeline rollback bcb_sgs --before run_01K…`,
    )
    .action(async (name: string, options: { to?: string; before?: string; json?: boolean }) =>
      (await loadChanges()).rollbackCommand(context, name, options),
    );
};

type QuarantineOptions = QuarantineFilter & { show?: string; replay?: boolean; json?: boolean };

const addQuarantine = (pipeline: Command, context: CliContext): void => {
  effect(pipeline.command('quarantine'), 'writes-tables', { onlyWith: ['replay'] })
    .description('list, show or replay the rows and values that violated the contract or a check')
    .argument('<name>', 'pipeline name')
    .option('--reason <reason>', 'filter by reason')
    .option('--column <column>', 'filter by column')
    .option('--all', 'include entries that a later run accepted')
    .option('--limit <count>', 'max number of rows', integerOption())
    .option('--show <id>', 'show one entry, with its response from bronze')
    .option('--replay', 'apply the current contract to all of bronze, and accept the rows that are now valid')
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
Examples:
  lastro pipeline quarantine bcb_ptax --reason tipo
  lastro pipeline quarantine bcb_ptax --show q_5f…
  lastro pipeline quarantine bcb_ptax --replay       after fixing the contract`,
    )
    .action(async (name: string, options: QuarantineOptions) => {
      const commands = await loadPipelineQuarantine();
      if (options.show !== undefined) return commands.showQuarantinedCommand(context, name, options.show);
      await (options.replay
        ? commands.replayCommand(context, name, options)
        : commands.quarantineCommand(context, name, options));
    });
};

const addAssist = (pipeline: Command, context: CliContext): void => {
  effect(pipeline.command('assist'), 'writes')
    .description('parse responses for a running pipeline; workers do this if LAKE_ASSISTANTS is set')
    .addHelpText('after', '\nExample:\n  lastro pipeline assist run_01K…')
    .argument('<run>', 'run id')
    .option(...jsonOption)
    .action(async (runId: string, options: { json?: boolean }) =>
      (await import('./commands/run.ts')).assistCommand(context, runId, options),
    );
};

const addLineage = (
  pipeline: Command,
  context: CliContext,
  { loadDerived, printMermaid }: WholeLake,
): void => {
  effect(pipeline.command('lineage'), 'reads', { createsDatabase: true })
    .description('show the sources of the columns of a pipeline or table, or draw the lake')
    .argument('[name]', 'a pipeline, or a table such as gold.selic_mensal; optional with --mermaid')
    .option('--openlineage', 'print OpenLineage events, one per line')
    .addOption(
      new Option(
        '--mermaid',
        'print a Mermaid diagram of its upstream and downstream tables, or of all',
      ).conflicts('openlineage'),
    )
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
Examples:
  lastro pipeline lineage bcb_sgs
  lastro pipeline lineage gold.selic_mensal --openlineage
  lastro pipeline lineage --mermaid > lake.mmd`,
    )
    .action(
      async (
        name: string | undefined,
        options: { json?: boolean; openlineage?: boolean; mermaid?: boolean },
      ) => {
        if (options.mermaid && printMermaid) return printMermaid(name, options);
        if (name === undefined)
          throw new ExpectedError('expected a pipeline or a table; only --mermaid shows all of them');

        return (await import('./commands/lineage.ts')).lineageCommand(context, name, options, loadDerived);
      },
    );
};

const addNew = (pipeline: Command, context: CliContext): void => {
  effect(pipeline.command('new'), 'writes-files', { needsSettings: 'local' })
    .description(
      'create a pipeline file from an API, a database table, a saved response or a commented template',
    )
    .argument('<name>', 'pipeline name: lower-case letters, digits and _')
    .option('--folder <path>', 'target folder (default: LASTRO_PIPELINES, or ./pipelines)')
    .option(
      '--from <url-or-file>',
      'propose pagination, key and column types from this API, database (postgres://… or mysql://…) or saved JSON response',
    )
    .option('--source-table <name>', 'the table or view to read from the database in --from')
    .option('--key <columns>', "the columns that identify a view's rows", repeatedListOption)
    .option('--exclude <columns>', 'columns to leave in the database', repeatedListOption)
    .option(
      '--header <header>',
      "header for --from URL, such as 'authorization: Bearer $API_TOKEN'; repeatable",
      (header: string, earlier: string[] = []) => [...earlier, header],
    )
    .option(
      '--keep-dates',
      "request the URL's dates in every run, instead of turning them into daily windows",
    )
    .option('--print', 'print the template instead of writing a file')
    .option(...jsonOption)
    .action(async (name: string, options: NewOptions) =>
      (await import('./commands/new.ts')).newCommand(context, name, options),
    );
};
