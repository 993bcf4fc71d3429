import { type Command, InvalidArgumentError, Option } from 'commander';
import type { CliContext, RegisterCommands } from '../platform/cli/context.ts';
import { effect } from '../platform/cli/effects.ts';
import { jsonOption } from '../platform/cli/json-option.ts';
import { integerOption } from '../platform/cli/numbers.ts';
import { acceptsOut } from '../platform/cli/output-option.ts';

// Each command's implementation is loaded only when it runs.
const training = () => import('./commands/train.ts');
const showing = () => import('./commands/show.ts');
const changes = () => import('./commands/changes.ts');
const outputs = () => import('./commands/outputs.ts');

const asOf = ['--as-of <day>', 'use only data known on this day (default: today)'] as const;
const reason = ['--reason <text>', 'reason, recorded in the audit trail'] as const;
const versionHelp = 'version number or hash prefix';

const dryRun = (): Option =>
  new Option('--dry-run', 'only show the effect on recent applications; needs no --reason').implies({
    reason: 'dry run',
  });

const repeated = (value: string, earlier: string[] = []): string[] => [...earlier, value];

const shareOf = (text: string): number =>
  /^\d+([.,]\d+)?\s?%$/.test(text) ? Number.parseFloat(text.replace(',', '.')) / 100 : 0;

const approvalOption = (text: string): number => {
  const share = shareOf(text);
  if (share > 0 && share <= 1) return share;
  throw new InvalidArgumentError('expected a share of the applications with its sign, such as 70%');
};

const cutOffArgument = (text: string): number | { probability: number } => {
  if (/^\d+[.,]\d+$/.test(text))
    throw new InvalidArgumentError('expected whole points, or a probability with its sign, such as 12.5%');
  if (!text.endsWith('%')) return integerOption(0, 2_000)(text);
  const probability = shareOf(text);
  if (probability > 0 && probability < 1) return { probability };
  throw new InvalidArgumentError('expected a probability above 0% and below 100%');
};

/** Registers `lastro model` and its subcommands. */
export const register: RegisterCommands = (program, context) => {
  program.enablePositionalOptions();
  const model = program
    .command('model')
    .description('train, promote and monitor credit models')
    .addHelpText(
      'after',
      `
Examples:
  lastro model new giro --from credito.base --target mau   propose a model for a labelled table
  lastro model train giro                     train a version on today's data
  lastro model show giro 2                    show a version's scorecard
  lastro model report giro 2                  write its validation report
  lastro model report giro --monitoring       write the month's report for a committee
  lastro model promote giro 2 --reason …      make it the champion
  lastro model rollback giro --reason …       make the previous champion active again
  lastro model cut-off giro 570 --reason …    approve from 570 points
  lastro model cut-off giro --approval 70% --dry-run
  lastro model retire giro --reason …         end its decisions and monitoring
  lastro model export giro --out giro.parquet   write its training rows
  lastro model reword giro                    change its reasons, but no score
  lastro model score giro --from credito.novas --table credito.notas
  lastro model reproduce giro 2               train it again and compare the bytes
  lastro model unpin giro 2 --reason …        let its training data be erased
  lastro model list                           list the models and their champions
  lastro model monitor giro --check           exit with 1 if an alert is critical
  lastro model explain dec_01K…               show the reasons for a decision`,
    );
  effect(model.command('new'), 'writes-files', { needsSettings: 'local' })
    .description('write a model definition: proposed for a labelled table, or a commented example')
    .argument('<name>', 'model name: lower-case letters, digits and _')
    .option('--from <table>', 'a lake table with one row per application')
    .option('--target <column>', 'column that marks defaults, or has their dates')
    .option(
      '--bad <value>',
      "the target's value for a default, unless it is 1 or true (repeatable)",
      repeated,
    )
    .option(
      '--good <value>',
      'its value for a repaid loan (repeatable; needed if several are no default)',
      repeated,
    )
    .option(
      '--refused <mark>',
      'the rows that got no loan: COLUMN=VALUE, COLUMN= if empty, or COLUMN if filled (repeatable)',
      repeated,
    )
    .option(
      '--granted <column>',
      'a column whose values without defaults do mark granted loans (repeatable)',
      repeated,
    )
    .option('--contract-date <column>', 'the day of the contract, which is empty if there was none')
    .option('--id <column>', 'unique key column (default: one named like a key, or else a hash of the row)')
    .option('--weight <column>', 'sampling weight: the number of applications that a row stands for')
    .option('--date <column>', 'the application date, for out-of-time evaluation and monthly metrics')
    .option('--months <n>', 'outcome window of the target, in months', integerOption(1, 60), 12)
    .option('--area <id>', 'the area that owns the model', 'CRD01')
    .option('--folder <path>', 'target folder (default: LASTRO_MODELS, or ./models)')
    .option(...jsonOption)
    .action(async (name, options) => (await import('./commands/new.ts')).newCommand(context, name, options));
  addTraining(model, context);
  addShowing(model, context);
  addChanges(model, context);
};

const addTraining = (model: Command, context: CliContext): void => {
  effect(model.command('train'), 'writes-journal')
    .description('train a version and check it against the promotion gate')
    .argument('<name>', 'model name')
    .option(...asOf)
    .addOption(new Option(...reason).default('asked for at a terminal', 'a generic note'))
    .option(...jsonOption)
    .action(async (name, options) => (await training()).trainCommand(context, name, options));
  effect(model.command('reword'), 'writes')
    .description("make a version with the champion's scores and the definition's current reasons")
    .argument('<name>', 'model name')
    .option(...jsonOption)
    .action(async (name, options) => (await training()).rewordCommand(context, name, options));
  effect(model.command('monitor'), 'writes-tables')
    .description('compare live decisions and actual defaults with the predictions, and store the metrics')
    .argument('<name>', 'model name')
    .option(...asOf)
    .option('--check', 'exit with 1 if an alert is critical, or nothing was measured')
    .option('--strict', 'as --check, and also exit with 1 if there was too little data to judge')
    .option(...jsonOption)
    .action(async (name, options) => (await training()).monitorCommand(context, name, options));
  effect(model.command('reproduce'), 'reads')
    .description('train a version again from its snapshots and compare the bytes')
    .argument('<name>', 'model name')
    .argument('<version>', versionHelp)
    .option(...jsonOption)
    .action(async (name, version, options) =>
      (await training()).reproduceCommand(context, name, version, options),
    );
  effect(model.command('unpin'), 'writes-tables')
    .description("let a version's training snapshots expire or be erased; it then cannot be reproduced")
    .argument('<name>', 'model name')
    .argument('[version]', `${versionHelp} (default: all)`)
    .requiredOption(...reason)
    .option(...jsonOption)
    .action(async (name, version, options) =>
      (await training()).unpinCommand(context, name, version, options),
    );
  effect(model.command('score'), 'writes-tables')
    .description('score a table, file or query in a batch, into a lake table')
    .argument('<name>', 'model name')
    .argument('[version]', `${versionHelp} (default: the champion)`)
    .requiredOption(
      '--from <source>',
      "a table, a file or a SQL query with the version's variables, or the customer's key",
    )
    .requiredOption(
      '--table <name>',
      'the table to write; a run replaces the rows of the keys that it scores',
    )
    .option('--replace', "delete the table's other rows")
    .option(
      '--at <instant>',
      "compute features as they were known then: `application` for each row's data_proposta, `now`, or an instant such as 2026-12-01T09:00:00-03:00 (default: `application` if the source has that column, or else `now`)",
    )
    .option(
      '--key <column>',
      'the unique key of the source; without it, an identifier column or the row number',
      'proposta_id',
    )
    .option(...jsonOption)
    .action(async (name, version, options) =>
      (await outputs()).scoreCommand(context, name, version, options),
    );
};

const addShowing = (model: Command, context: CliContext): void => {
  effect(model.command('export'), 'writes-tables')
    .description("write a version's training rows, with every feature as it was known")
    .argument('<name>', 'model name')
    .argument('[version]', `${versionHelp} (default: the latest)`)
    .requiredOption('--out <file>', 'the file to write: .parquet or .csv')
    .option(...jsonOption)
    .action(async (name, version, options) =>
      (await import('./commands/export.ts')).exportCommand(context, name, version, options),
    );
  effect(model.command('list'), 'reads')
    .description('list the declared models with their champions')
    .option(...jsonOption)
    .action(async (options) => (await showing()).listCommand(context, options));
  effect(model.command('show'), 'reads')
    .description("show a model's versions and history, or one version's scorecard")
    .argument('<name>', 'model name')
    .argument('[version]', versionHelp)
    .option(...jsonOption)
    .action(async (name, version, options) => (await showing()).showCommand(context, name, version, options));
  acceptsOut(effect(model.command('report'), 'reads'))
    .description("write a version's validation report, or the monitoring report, as one HTML file")
    .argument('<name>', 'model name')
    .argument('[version]', `${versionHelp} (default: the latest)`)
    .option('--monitoring', "write the champion's latest monitoring report instead")
    .option('--output <file>', 'output file (default: NAME-VERSION.html, or NAME-monitoring-DAY.html)')
    .option(...jsonOption)
    .action(async (name, version, options) =>
      (await outputs()).reportCommand(context, name, version, options),
    );
  effect(model.command('explain'), 'reads')
    .description('show the reasons for a decision')
    .argument(
      '<decision>',
      "decision id (dec_…), or an applicationId for all of that application's decisions",
    )
    .option(...jsonOption)
    .action(async (decision, options) =>
      (await import('./commands/explain.ts')).explainCommand(context, decision, options),
    );
};

const addChanges = (model: Command, context: CliContext): void => {
  effect(model.command('promote'), 'writes-journal')
    .description('make a version the champion')
    .argument('<name>', 'model name')
    .argument('<version>', versionHelp)
    .requiredOption(...reason)
    .option(
      '--overrule <id>',
      'overrule one objection of the gate, such as fairness:sexo (repeatable)',
      repeated,
    )
    .option('--despite-objections', 'overrule all objections')
    .addOption(dryRun())
    .option(...jsonOption)
    .action(async (name, version, options) =>
      (await changes()).promoteCommand(context, name, version, options),
    );
  effect(model.command('rollback'), 'writes-journal')
    .description('make the previous champion active again')
    .argument('<name>', 'model name')
    .requiredOption(...reason)
    .option(...jsonOption)
    .action(async (name, options) => (await changes()).rollbackCommand(context, name, options));
  effect(model.command('retire'), 'writes-journal')
    .description("end a model's decisions and monitoring, and keep its records")
    .argument('<name>', 'model name')
    .requiredOption(...reason)
    .option(...jsonOption)
    .action(async (name, options) => (await changes()).retireCommand(context, name, options));
  effect(model.command('cut-off'), 'writes-journal')
    .description('change the lowest approved score without retraining')
    .argument('<name>', 'model name')
    .argument(
      '[score]',
      'the new cut-off: points, or the highest default probability, such as 12.5%',
      cutOffArgument,
    )
    .option(
      '--approval <share>',
      'instead: the share of the recent applications to approve, such as 70%',
      approvalOption,
    )
    .requiredOption(...reason)
    .option(
      '--overrule <id>',
      'overrule one fairness objection, such as fairness:sexo (repeatable)',
      repeated,
    )
    .addOption(dryRun())
    .option(...jsonOption)
    .action(async (name, score, options) => (await changes()).cutOffCommand(context, name, score, options));
};
