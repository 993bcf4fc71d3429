import { type Command, Option } from 'commander';
import { checkOption } from '../platform/cli/check-option.ts';
import type { CliContext, RegisterCommands } from '../platform/cli/context.ts';
import { effect } from '../platform/cli/effects.ts';
import { alwaysJsonOption, jsonOption } from '../platform/cli/json-option.ts';
import { positiveOption } from '../platform/cli/numbers.ts';
import type { RunOptions } from './commands/options.ts';
import type { ScheduleOptions } from './commands/schedules.ts';
import { inputFormats } from './input-format.ts';

/** Loads the implementation of `lastro quarantine` for consolidation's quarantine tables. */
export const loadConsolidateQuarantine = () => import('./commands/quarantine.ts');

/** Loads the commands for schedules, which `lastro schedules` shares. */
export const loadSchedules = () => import('./commands/schedules.ts');

/** `lastro consolidate` */
export const register: RegisterCommands = (program, context) => addConsolidate(program, context);

/** Imports the implementation lazily, when a command is called. */
const load = (): Promise<typeof import('./commands/runs.ts')> => import('./commands/runs.ts');

const tableOption = '--table <namespace.name>';

/** Adds the options shared by a run and a schedule. */
const runOptions = (command: Command): Command =>
  command
    .option(tableOption, 'target table; created if it does not exist')
    .addOption(
      new Option(
        '--format <name>',
        'read log events as Firehose delivers them; a new table remembers this',
      ).choices(inputFormats),
    )
    .option('--partition <columns>', 'partitioning of new files: day(ingested_at), topic, kafka_partition, …')
    .option(...jsonOption)
    .option('--domains <folder>', 'SQL models to refresh from the events')
    .option(
      '--schema <path>',
      'quarantine events that break this JSON Schema, or a folder of TOPIC.schema.json; the table remembers it',
    )
    .option('--wait-mb <megabytes>', 'defer input smaller than this to a later run', positiveOption)
    .option('--wait-minutes <minutes>', 'max time that --wait-mb may defer input', positiveOption, 60)
    .option('--batch-mb <megabytes>', 'max input size per commit', positiveOption)
    .option('--max-memory-mb <megabytes>', 'max memory of the process', positiveOption)
    .option('--max-batch-seconds <seconds>', 'max duration of a batch', positiveOption);

/** `schema` is false for `--no-schema`. */
type Flags = Omit<RunOptions, 'schema'> & { readonly schema?: string | false };

const addConsolidate = (program: Command, context: CliContext): void => {
  const command = runOptions(
    effect(program.command('consolidate'), 'writes-tables', { printsOutcome: true, createsDatabase: true }),
  )
    .description('load many small JSON files into an Iceberg table, exactly once')
    .argument('[source]', 'a directory, or s3://bucket/prefix')
    .option('--dry-run', 'preview the run without changing anything')
    .addOption(new Option(...checkOption).conflicts('every'))
    .addOption(
      new Option('--no-fetch', 'read no source; only refresh --domains from the stored events').conflicts([
        'every',
        'dryRun',
      ]),
    )
    .option('--read-bin', "make an existing table load Kafka Connect's .bin files from now on")
    .option('--no-schema', 'stop checking events against the schema that the table remembers')
    .addOption(
      new Option(
        '--changed-files <kind>',
        "whether a loaded file that has changed is a correction, which replaces that file's rows, or a new delivery; the table remembers it",
      ).choices(['correction', 'delivery']),
    )
    .option('--every <minutes>', 'repeat at this interval until interrupted', positiveOption)
    .addHelpText(
      'after',
      `
Examples:
  lastro consolidate ./kconnect --table kconnect.events --dry-run
  lastro consolidate s3://kconnect/topics --table kconnect.events --json
  lastro consolidate ./kconnect --table kconnect.events --domains ./domains --every 5
  lastro consolidate schedule add s3://kconnect/topics --table kconnect.events --cron "*/5 * * * *"
  lastro consolidate runs
  lastro consolidate feedback
  lastro consolidate rollback run_01K…
Exit codes: 0 success, 1 the run failed or another run has locked the table, 2 invalid usage.`,
    )
    .action(async (source: string | undefined, { schema, ...options }: Flags) => {
      const { consolidateCommand, declaredOptions } = await import('./commands/consolidate.ts');
      const declared = Object.entries(declaredOptions(context, options.table));
      const omitted = declared.filter(([name]) => command.getOptionValueSource(name) !== 'cli');
      const stated = schema === false ? { forgetsSchema: true } : { schema };
      const completed: RunOptions = { ...options, ...stated, ...Object.fromEntries(omitted) };

      return consolidateCommand(context, source ?? completed.source, completed);
    });
  addRuns(command, context);
  addSchedules(command, context);
};

const addSchedules = (command: Command, context: CliContext): void => {
  const schedule = command
    .command('schedule')
    .description('schedule a consolidation; `lastro schedules` lists and removes schedules')
    .addHelpText(
      'after',
      `
A worker (lastro up, lastro worker) starts each run in a separate process. Runs of one table never overlap.

Examples:
  lastro consolidate schedule add s3://kconnect/topics --table kconnect.events --cron "*/5 * * * *"
  lastro consolidate schedule add ./kconnect --table kconnect.events --cron "30 2 * * *" --domains ./domains
  lastro schedules --kind consolidate
  lastro schedules remove consolidate kconnect.events`,
    );
  runOptions(effect(schedule.command('add'), 'writes', { createsDatabase: true }))
    .description('create or replace the schedule of a table')
    .argument('<source>', 'a directory, or s3://bucket/prefix')
    .option('--cron <expression>', 'cron expression in UTC: minute, hour, day, month, day of week')
    .action(async (source: string, _: unknown, child: Command) =>
      (await loadSchedules()).addScheduleCommand(context, source, child.optsWithGlobals<ScheduleOptions>()),
    );
};

const addRuns = (command: Command, context: CliContext): void => {
  effect(command.command('runs'), 'reads')
    .description('list the runs, newest first')
    .option(tableOption, 'filter by table')
    .option(...jsonOption)
    .action(async (_: unknown, child: Command) =>
      (await load()).runsCommand(context, child.optsWithGlobals()),
    );
  effect(command.command('rollback'), 'writes-tables')
    .description(
      'undo a run in one commit: its events, quarantine entries, SQL model rows and ledger entries',
    )
    .argument('<run>', 'run id')
    .option(
      '--domains <folder>',
      "SQL models to recompute without the run (default: those of the table's entry or latest run)",
    )
    .option('--dry-run', 'show what would be undone, and change nothing')
    .option(...jsonOption)
    .action(async (runId: string, _: unknown, child: Command) =>
      (await load()).rollbackCommand(context, runId, child.optsWithGlobals()),
    );
  effect(command.command('assist'), 'writes')
    .description('process batches for a running consolidation; workers do this if LAKE_ASSISTANTS is set')
    .addHelpText('after', '\nExample:\n  lastro consolidate assist run_01K…')
    .argument('<run>', 'run id')
    .option(...jsonOption)
    .action(async (runId: string, _: unknown, child: Command) =>
      (await import('./commands/assist.ts')).assistCommand(context, runId, child.optsWithGlobals()),
    );
  effect(command.command('feedback'), 'writes')
    .description('send pending feedback messages to Kafka')
    .option('--domains <folder>', 'SQL models whose schemas validate the changed records')
    .option(...alwaysJsonOption)
    .action(async (_: unknown, child: Command) =>
      (await load()).feedbackCommand(context, child.optsWithGlobals()),
    );
};
