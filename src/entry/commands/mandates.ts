import type { Command } from 'commander';
import { registerCorrect, register as registerMandates } from '../../mandates/cli.ts';
import type { RegisterCommands } from '../../platform/cli/context.ts';

/** Registers `lastro mandates`, with the commands that also read orders. */
export const register: RegisterCommands = (program, context) => {
  registerMandates(program, context);
  const mandates = program.commands.find((command) => command.name() === 'mandates') as Command;

  registerCorrect(mandates, context, async (companies) => {
    const { withRehearsal } = await import('../order/rehearsal.ts');
    const { correctedOrdersFinder } = await import('../../orders/orders.ts');
    return withRehearsal(context, (deps) => correctedOrdersFinder(deps)(companies));
  });
};
