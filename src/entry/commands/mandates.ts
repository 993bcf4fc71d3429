import type { Command } from 'commander';
import { registerCorrect, register as registerMandates } from '../../mandates/cli.ts';
import type { RegisterCommands } from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import { jsonOption } from '../../platform/cli/json-option.ts';

/** Registers `lastro mandates`, with the commands that also read orders. */
export const register: RegisterCommands = (program, context) => {
  registerMandates(program, context);
  const mandates = program.commands.find((command) => command.name() === 'mandates') as Command;

  registerCorrect(mandates, context, async (records) => {
    const { withRehearsal } = await import('../order/rehearsal.ts');
    const { affectedOrdersFinder } = await import('../../orders/orders.ts');
    return withRehearsal(context, (deps) => affectedOrdersFinder(deps)(records));
  });

  effect(mandates.command('check-upgrade'), 'reads')
    .description(
      'before upgrading, list who gains or loses a power and the orders concerned; changes nothing',
    )
    .option('--installed <folder>', 'the release in use (default: node_modules/lastro)')
    .option('--signed-since <day>', 'leave out orders that were signed before this day')
    .option(...jsonOption)
    .addHelpText(
      'after',
      '\nExamples:\n  lastro mandates check-upgrade --installed ../production/node_modules/lastro\n\nExit code 1 if something could not be checked. See docs/operations/upgrading.md.',
    )
    .action(async (options) =>
      (await import('../order/check-upgrade-command.ts')).checkUpgradeCommand(context, options),
    );
};
