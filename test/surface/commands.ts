import { Command } from 'commander';
import { commandGroups } from '../../src/entry/commands/groups.ts';
import type { CliContext } from '../../src/platform/cli/context.ts';
import { sortedRecord } from './surface.ts';

const entriesOf = (command: Command, parent: string): [string, Command][] =>
  [command.name(), ...command.aliases()].flatMap((name) => [
    [`${parent} ${name}`, command] as [string, Command],
    ...command.commands.flatMap((child) => entriesOf(child, `${parent} ${name}`)),
  ]);

/** Every command, by its full name. No action runs. */
export const registerCommands = async (
  newProgram = () => new Command('lastro'),
): Promise<Record<string, Command>> => {
  const entries: [string, Command][] = [];
  for (const [name, group] of Object.entries(commandGroups)) {
    const program = newProgram();
    (await group.load()).register(program, { env: {} } as CliContext);
    const own = program.commands.filter((each) => [each.name(), ...each.aliases()].includes(name));
    entries.push(...own.flatMap((each) => entriesOf(each, 'lastro')));
  }
  return sortedRecord(entries);
};
