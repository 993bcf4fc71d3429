import { type Command, Option } from 'commander';
import type { CliContext, RegisterCommands } from '../platform/cli/context.ts';
import { effect } from '../platform/cli/effects.ts';
import { jsonOption } from '../platform/cli/json-option.ts';

/** `lastro migrate` */
export const register: RegisterCommands = (program, context) => {
  const migrate = program
    .command('migrate')
    .description('migrate a SQL Server database to PostgreSQL and certify that the data is equal')
    .addHelpText(
      'after',
      `
Set the addresses in MIGRATE_SOURCE and MIGRATE_TARGET: other users of the machine can read command lines.

Examples:
  lastro migrate assess                       find blockers without changing anything
  lastro migrate plan --into consorcio        write the plan and DDL for review
  lastro migrate run consorcio                copy, resume, or apply new changes
  lastro migrate plan --update consorcio      plan again after the source or plan.json has changed
  lastro migrate adopt consorcio              start from rows that another tool copied
  lastro migrate status consorcio             show rows, stages and losses
  lastro migrate validate consorcio           compare every column and sign a certificate
  lastro migrate verify certificate.jws       verify a certificate offline
  lastro migrate model consorcio              document the target, with a diagram
  lastro migrate cutover consorcio --freeze ./stop-writes --thaw ./allow-writes --switch ./use-postgres
  lastro migrate rollback consorcio           undo the copy, or script the changes since the cutover
Exit codes: 0 success, 1 blocked or failed, 2 invalid usage.`,
    );
  addPlanning(migrate, context);
  addCopying(migrate, context);
  addSwitching(migrate, context);
};

const targetOption = [
  '--target <url>',
  "PostgreSQL (default: MIGRATE_TARGET, or Lastro's own database)",
] as const;

const collect = (value: string, earlier: readonly string[] = []): string[] => [...earlier, value];

/**
 * Adds the options shared by `assess` and `plan`. They are the same because `assess` tests the DDL that
 * `plan` would write.
 */
const withDesign = (command: Command): Command =>
  command
    .argument('[source]', 'address of the SQL Server (default: MIGRATE_SOURCE)')
    .option(
      '--name <name>',
      'name of the migration and of its schema in the target (default: the database name)',
    )
    .option(
      '--include <pattern>',
      'migrate only matching tables, such as dbo.Cota or "Vendas.*"; repeatable',
      collect,
    )
    .option('--exclude <pattern>', 'skip matching tables and views; repeatable', collect)
    .option('--views-as-tables <pattern>', 'copy the rows of matching views into tables; repeatable', collect)
    .addOption(
      new Option('--collation <columns>', 'which columns stay case-insensitive')
        .choices(['keys', 'all'])
        .default('keys'),
    )
    .option('--keep-case', 'keep names as the source spells them, for applications that quote them')
    .option('--time-zone <name>', "IANA time zone of the source's clock (default: its current UTC offset)")
    .option(
      '--source-language <name>',
      "language of the applications' sessions, such as Brazilian (default: the login's)",
    )
    .option(...jsonOption);

// Each command's implementation is imported only when the command runs.
const addPlanning = (migrate: Command, context: CliContext): void => {
  const commands = () => import('./commands/plan.ts');
  withDesign(effect(migrate.command('assess'), 'reads', { createsDatabase: true }))
    .description(
      'list all objects and blockers, and test the DDL on the target; exits with 1 if anything must be resolved first',
    )
    .option(
      '--target <url>',
      "PostgreSQL to test the DDL on (default: MIGRATE_TARGET, or Lastro's own database)",
    )
    .option('--all', 'list every finding, instead of summarising similar ones')
    .option('--no-rehearsal', 'do not connect to a target')
    .action(async (source: string | undefined, options) =>
      (await commands()).assessCommand(context, source, options),
    );
  withDesign(effect(migrate.command('plan'), 'writes-files', { createsDatabase: true }))
    .description('write the plan, DDL and views as files for review')
    .option('--into <folder>', 'folder to create for the plan')
    .addOption(
      new Option('--update <folder>', 'plan again in this folder, keeping its decisions and edits').conflicts(
        'into',
      ),
    )
    .option(...targetOption)
    .action(async (source: string | undefined, options, command: Command) => {
      if (options.into !== undefined) return (await commands()).planCommand(context, source, options);
      if (options.update === undefined)
        command.error("error: required option '--into <folder>' not specified, nor '--update <folder>'");

      // The default must not replace the plan's own choice.
      const collation =
        command.getOptionValueSource('collation') === 'default' ? undefined : options.collation;
      return (await import('./commands/update.ts')).updateCommand(context, source, { ...options, collation });
    });
  effect(migrate.command('model'), 'reads')
    .description("write the target's diagram and columns, with the transformed tables")
    .argument('<plan>', 'plan folder')
    .option(...targetOption)
    .option('--out <file>', "Markdown file to write (default: target-model.md in the plan's folder)")
    .option(...jsonOption)
    .action(async (plan: string, options) =>
      (await import('./commands/model.ts')).modelCommand(context, plan, options),
    );
};

/** Adds the plan argument and the options shared by commands that use both the source and the target. */
const withAddresses = (command: Command): Command =>
  command
    .argument('<plan>', 'plan folder')
    .option('--source <url>', 'SQL Server (default: MIGRATE_SOURCE)')
    .option(...targetOption)
    .option(...jsonOption);

const discardOption = [
  '--discard <table>',
  'give up what others wrote in this table or view, which the command would otherwise refuse to lose; repeatable',
  collect,
] as const;

/** Adds the options of the commands that copy rows. */
const withCopying = (command: Command): Command =>
  withAddresses(command)
    .option(...discardOption)
    .option('--accept-source', 'copy from this source although the target was copied from another address');

const addCopying = (migrate: Command, context: CliContext): void => {
  withCopying(effect(migrate.command('run'), 'writes', { createsDatabase: true }))
    .description('copy missing and changed rows to the target; resumes after an interruption')
    .action(async (plan: string, options) =>
      (await import('./commands/run.ts')).runCommand(context, plan, options),
    );
  withCopying(effect(migrate.command('adopt'), 'writes', { createsDatabase: true }))
    .description('start from rows that another tool copied: those in the target, or AWS DMS files')
    .option(
      '--dms <url>',
      'location of the CSV or Parquet files of DMS: s3://bucket/prefix or file:///folder',
    )
    .option('--dms-null <marker>', 'the CsvNullValue of DMS (default: NULL)')
    .action(async (plan: string, options) =>
      (await import('./commands/adopt.ts')).adoptCommand(context, plan, options),
    );
  withAddresses(effect(migrate.command('validate'), 'writes', { createsDatabase: true }))
    .description('compare every column of source and target, and sign a certificate if they are equal')
    .option('--out <file>', 'also write the certificate to this file')
    .action(async (plan: string, options) =>
      (await import('./commands/validate.ts')).validateCommand(context, plan, options),
    );
  effect(migrate.command('status'), 'reads')
    .description('show the progress of migrations')
    .argument('[name]', 'name of a migration (default: all)')
    .option(...jsonOption)
    .action(async (name: string | undefined, options) =>
      (await import('./commands/status.ts')).statusCommand(context, name, options),
    );
  effect(migrate.command('verify'), 'reads')
    .description('verify a certificate with public keys only, without database or network')
    .argument('<file>', 'certificate file')
    .option('--keys <file>', 'public keys as a JWK set (default: those of LASTRO_HOME)')
    .option(...jsonOption)
    .action(async (file: string, options) =>
      (await import('./commands/validate.ts')).verifyCommand(context, file, options),
    );
};

const addSwitching = (migrate: Command, context: CliContext): void => {
  const commands = () => import('./commands/switch.ts');
  withCopying(effect(migrate.command('cutover'), 'writes'))
    .description(
      'freeze the source, copy and verify its last changes, and switch; thaws the source on failure',
    )
    .requiredOption('--freeze <command>', 'shell command that stops all writes to the source')
    .requiredOption('--thaw <command>', 'shell command that allows writes again; may run without a freeze')
    .option('--switch <command>', 'shell command that points the applications at the target; may run twice')
    .option('--rehearse', 'thaw the source after the proof, and do not run --switch')
    .option('--accept-target-changes', 'repeat a failed --switch although the target was written since')
    .option('--max-freeze <seconds>', 'max time to copy and verify the last changes', '600')
    .option('--full-proof', 'compare all tables and views again during the freeze, not only changed rows')
    .option('--out <file>', 'also write the certificate to this file')
    .action(async (plan: string, options) => (await commands()).cutoverCommand(context, plan, options));
  withAddresses(effect(migrate.command('rollback'), 'writes'))
    .description('before the cutover: remove the copy; after it: print the changes of the target as T-SQL')
    .option('--thaw <command>', 'shell command that thaws a source that an interrupted cutover left frozen')
    .option('--out <file>', 'write the T-SQL to this file, and the changes of transformed tables beside it')
    .addOption(
      new Option(
        '--returned',
        'after the cutover: check that the source has the changes of the target, and allow a new cutover',
      ).conflicts(['out', 'thaw']),
    )
    .addOption(
      new Option(
        '--drop-transformed',
        'before the cutover: also remove what transform/ created, and empty what it filled',
      ).conflicts(['out', 'returned']),
    )
    .addOption(
      new Option(discardOption[0], `before the cutover: ${discardOption[1]}`)
        .argParser(collect)
        .conflicts(['out', 'returned']),
    )
    .option('--discard-changes', 'with --returned: give up the changes that the source lacks')
    .option('--discard-transformed', 'with --returned: give up only the changes of transformed tables')
    .action(async (plan: string, options) => (await commands()).rollbackCommand(context, plan, options));
};
