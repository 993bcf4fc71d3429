import type { RegisterCommands } from '../platform/cli/context.ts';
import { type CommandLoaders, loadSelected } from '../platform/cli/lazy-commands.ts';

const subcommands: CommandLoaders = {
  decide: async () => (await import('./commands/decide.ts')).addDecideCommand,
  explain: async () => (await import('./commands/explain.ts')).addExplainCommand,
  lint: async () => (await import('./commands/lint.ts')).addLintCommand,
  verify: async () => (await import('./commands/verify.ts')).addVerifyCommand,
  replay: async () => (await import('./commands/replay.ts')).addReplayCommand,
  forecast: async () => (await import('./commands/forecast.ts')).addForecastCommand,
  new: async () => (await import('./commands/new.ts')).addNewCommand,
  keys: async () => (await import('./commands/keys.ts')).addKeysCommand,
};

/** Loads `lastro quorum` with the given subcommand, or with all of them. */
export const loadCommands = async (subcommand?: string): Promise<{ register: RegisterCommands }> => {
  const addSubcommands = await loadSelected(subcommands, subcommand);
  return {
    register: (program, context) =>
      addSubcommands(
        program.command('quorum').description('decide whether a group of people can sign an act for a party'),
        context,
      ),
  };
};
