import { type Command, InvalidArgumentError, Option } from 'commander';
import { addReaderOptions, allReaderOptions, dataExtensions } from '../files/reader-options.ts';
import { checkOption } from '../platform/cli/check-option.ts';
import type { RegisterCommands } from '../platform/cli/context.ts';
import { effect } from '../platform/cli/effects.ts';
import { jsonOption } from '../platform/cli/json-option.ts';
import { listOption, repeatedListOption } from '../platform/cli/list-option.ts';
import { integerOption, percentOption } from '../platform/cli/numbers.ts';
import { acceptsOut } from '../platform/cli/output-option.ts';
import { readersOption } from '../platform/cli/readers-option.ts';
import type { LoadFlags } from './commands/load.ts';
import type { AlterFlags } from './commands/table.ts';

const commands = () => import('./commands/load.ts');

const tableCommands = () => import('./commands/table.ts');

const assignment = (text: string, before: Record<string, string> = {}): Record<string, string> => {
  const at = text.indexOf('=');
  if (at < 1) throw new InvalidArgumentError('expected COLUMN=VALUE.');
  return { ...before, [text.slice(0, at).trim()]: text.slice(at + 1) };
};

/** `lastro load`: loads files or a database's rows into a lake table. */
export const register: RegisterCommands = (program, context) => {
  const load = effect(program.command('load'), 'writes-tables', {
    printsOutcome: true,
    createsDatabase: true,
    unless: ['list'],
  })
    .description('load files, or a PostgreSQL or MySQL table, into a lake table')
    .usage('<source...> --table <namespace.name> [options]')
    .argument(
      '[source...]',
      `files (${dataExtensions.join(', ')} or fixed-width; also in gzip and zip), folders, patterns, s3://…, postgres://…, mysql://… or - for standard input`,
    )
    .option('--table <namespace.name>', 'the table to load into; created if it does not exist')
    .addOption(
      new Option(
        '--append',
        "add the rows; without this, --replace, --replace-by or --key, a load takes the table's mode",
      ).conflicts(['replace', 'replaceBy', 'key']),
    )
    .addOption(
      new Option(
        '--changed-files <kind>',
        "in an append, whether a loaded file that has changed is a correction, which replaces that file's rows, or a new delivery; delivery also adds a loaded file's namesake from another folder; the table remembers it",
      ).choices(['correction', 'delivery']),
    )
    .option('--replace', "replace all of the table's rows")
    .addOption(
      new Option(
        '--replace-by <columns>',
        "replace the rows that have the input's values in these columns, which come from file names, folders or constants",
      )
        .argParser(listOption)
        .conflicts(['replace', 'key']),
    )
    .option(
      '--max-shrink <percent>',
      'hold back a replaced table, day or file that would lose more than this share of its rows (default: 50%)',
      percentOption,
    )
    .option(
      '--key <columns>',
      'upsert: replace the rows that have the same values in these columns',
      listOption,
    )
    .addOption(
      new Option(
        '--precedence <rule>',
        "with --key, which of a folder's files wins a key: the later name, or the later arrival; the table remembers it",
      ).choices(['name', 'arrival']),
    )
    .option('--dry-run', 'read and check everything, show a preview, and change nothing')
    .addOption(
      new Option('--format <name>', 'dynamodb: the source is the folder of a full DynamoDB export')
        .choices(['dynamodb'])
        .conflicts(['sourceTable', 'query', 'list']),
    )
    .option('--source-table <name>', 'the table to read from postgres://… or mysql://…')
    .option('--query <sql>', 'the query to read from postgres://… or mysql://…')
    .option(
      '--source-zone <zone>',
      "the time zone in which a view or query is evaluated: server, a name or an offset (default: that of the table's earlier loads, or server)",
    )
    .addOption(
      new Option(
        '--list',
        'list the files, zip members and sheets of the sources, and load nothing',
      ).conflicts('json'),
    )
    .option(
      '--recipe <file>',
      "how to read the files, in place of the table's recipe; see lastro table recipe",
    )
    .option(
      '--rename <old=new>',
      'read a column that has had two titles as one column; repeatable',
      assignment,
    )
    .option('--origin', 'add the columns source_file, source_line and source_run')
    .option(
      '--from-name <pattern>',
      "add columns from the file's name, such as 'pos_{filial}_{dia:yyyyMMdd}.csv'",
    )
    .option(
      '--partitions',
      'add columns from name=value folders to an existing table, as a new one gets them',
    )
    .option('--no-partitions', 'add no columns from name=value folders')
    .option('--constant <column=value>', 'add a column with this value; repeatable', assignment)
    .option(
      '--evolve',
      'accept a file that lacks columns of the table, and widen types even if its recipe has evolve: false',
    )
    .option(
      '--max-quarantined <rows>',
      "fail if more than this many rows are invalid (default: 5% of a file's rows, or three)",
      integerOption(0),
    )
    .option('--ignore-totals', 'load the rows of a file whose total disagrees with them')
    .option('--force', 'load files that were loaded before or held back, and let --replace empty the table')
    .option(...readersOption)
    .option(
      '--personal <columns>',
      'personal columns, each as NAME[:masked|hidden|clear][:delete|anonymise][:via=TABLE][:with=A+B]; delete or anonymise marks the CPF by which `lastro erase` may change rows, or with via a code that TABLE links to a CPF; in a row about several people, with lists the other columns of that person; repeatable',
      repeatedListOption,
    )
    .option(
      '--retain <column:days>',
      'do not erase a row, the rows that link to it or those on its path to the person until so many days after the date in this column; add :unlinked to keep only the row',
    )
    .option('--ground <text>', 'the legal ground for the personal columns, for `lastro access record`')
    .option(...checkOption)
    .option(...jsonOption);
  addReaderOptions(load)
    .option('--no-hidden-rows', 'leave out the rows that a sheet hides or filters out')
    .addOption(
      new Option('--all-sheets', 'read every sheet that has the header of the open one').conflicts('sheet'),
    )
    .addHelpText(
      'after',
      `
Examples:
  lastro load carteira.xlsx --table credito.carteira --dry-run
  lastro load 'exports/*.csv' --table credito.parcelas
  lastro load diario/ --table credito.mov --from-name 'mov_{dia:yyyyMMdd}*' --replace-by dia
  lastro load clientes.csv --table credito.clientes --key cnpj
  lastro load pessoas.csv --table credito.pessoas --personal cpf:delete,nome:hidden
  lastro load german.data --table credito.german --separator space --no-header
  lastro load postgres://reader@db/erp --source-table public.contratos --table erp.contratos --replace
  lastro load mysql://reader@db/loja --source-table pedidos --table loja.pedidos --replace
  lastro load rollback run_01K…`,
    )
    .action(async (sources: string[], flags: LoadFlags) =>
      (await commands()).loadCommand(context, sources, flags),
    );
  effect(load.command('rollback'), 'writes-tables')
    .description('undo a load: remove its rows and restore those that it replaced')
    .argument('<run>', 'run id of the load')
    .option('--dry-run', 'show what would be undone, and change nothing')
    .option(...jsonOption)
    .action(async (runId: string, _: unknown, command: Command) =>
      (await commands()).rollbackCommand(context, runId, command.optsWithGlobals()),
    );
};

/** Adds `recipe` and `alter`, for loaded tables, to the `lastro table` command, which must already be registered. */
export const registerTableChanges: RegisterCommands = (program, context) => {
  const table = program.commands.find((command) => command.name() === 'table');
  if (!table) throw new Error('expected the command "table"');
  const subcommand = (name: string, description: string, example: string): Command =>
    table
      .command(name)
      .description(description)
      .addHelpText('after', `\nExample:\n  lastro table ${name} credito.posicao ${example}`)
      .argument('<name>', 'table name, as namespace.table')
      .option(...jsonOption);
  acceptsOut(
    effect(subcommand('recipe', "show how a loaded table's files are read", '--output recipe.yaml'), 'reads'),
  )
    .option('--output <file>', 'save it as YAML, for --recipe')
    .action(async (name: string, flags: { output?: string; json?: boolean }) =>
      (await tableCommands()).recipeCommand(context, name, flags),
    );
  const alter = effect(
    subcommand('alter', 'change the types, column names or recipe of a loaded table', '--type valor=double'),
    'writes',
  )
    .option('--rename <old=new>', 'rename a column; repeatable', assignment)
    .option('--drop-column <columns>', 'drop these columns', repeatedListOption)
    .option('--recipe <file>', 'replace the recipe')
    .action(async (name: string, flags: AlterFlags) =>
      (await tableCommands()).alterCommand(context, name, flags),
    );
  for (const option of allReaderOptions())
    if (['--type', '--decimal', '--date-order', '--time-zone'].includes(option.long ?? ''))
      alter.addOption(option);
};
