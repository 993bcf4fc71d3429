import type { RegisterCommands } from '../platform/cli/context.ts';
import { addDecideCommand } from './commands/decide.ts';
import { addExplainCommand } from './commands/explain.ts';
import { addForecastCommand } from './commands/forecast.ts';
import { addKeysCommand } from './commands/keys.ts';
import { addLintCommand } from './commands/lint.ts';
import { addNewCommand } from './commands/new.ts';
import { addReplayCommand } from './commands/replay.ts';
import { addVerifyCommand } from './commands/verify.ts';

/** Registers `lastro quorum …`. Each subcommand is in its own file. */
export const register: RegisterCommands = (program, context) => {
  const quorum = program
    .command('quorum')
    .description('decide whether a group of people can sign an act for a party');
  addDecideCommand(quorum, context);
  addExplainCommand(quorum, context);
  addLintCommand(quorum, context);
  addVerifyCommand(quorum, context);
  addReplayCommand(quorum, context);
  addForecastCommand(quorum, context);
  addNewCommand(quorum, context);
  addKeysCommand(quorum, context);
};
