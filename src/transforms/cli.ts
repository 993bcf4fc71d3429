import { checkOption } from '../platform/cli/check-option.ts';
import type { CliContext, RegisterCommands } from '../platform/cli/context.ts';
import { effect } from '../platform/cli/effects.ts';
import { jsonOption } from '../platform/cli/json-option.ts';
import type { Options } from './commands.ts';

/** Loads the commands on demand, so that `--help` does not load the lake. */
const commands = () => import('./commands.ts');

export const refreshDownstream = async (context: CliContext, tables: readonly string[]): Promise<string[]> =>
  (await commands()).refreshDownstream(context, tables);

const namesArgument = ['[names...]', 'tables, such as gold.aprovacao (default: all files)'] as const;

/** `lastro transform`: tables and alerts that SQL files declare. */
export const register: RegisterCommands = (program, context) => {
  const transform = program
    .command('transform')
    .description('derive tables and raise alerts with SQL files')
    .addHelpText(
      'after',
      `
The folder LASTRO_TRANSFORMS has one SELECT for each table: gold/aprovacao.sql is the table gold.aprovacao.
See docs/data/transforms.md.

Examples:
  lastro transform run
  lastro transform plan gold.aprovacao
  lastro transform list`,
    );

  effect(transform.command('run'), 'writes-tables', { printsOutcome: true })
    .description('build the stale tables in dependency order, and evaluate their alerts')
    .argument(...namesArgument)
    .option('--rebuild', 'also build them if they are up to date')
    .option(...checkOption)
    .option(...jsonOption)
    .action(async (names: string[], options: Options) =>
      (await commands()).runCommand(context, names, options),
    );
  effect(transform.command('plan'), 'reads')
    .description('show what a run would change, and write nothing')
    .argument(...namesArgument)
    .option(...jsonOption)
    .action(async (names: string[], options: Options) =>
      (await commands()).planCommand(context, names, options),
    );
  effect(transform.command('list'), 'reads')
    .description("list each table's state, sources and firing alerts")
    .option(...jsonOption)
    .action(async (options: Options) => (await commands()).listCommand(context, options));
};
