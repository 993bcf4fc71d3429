import { Command } from 'commander';
import { expect, it } from 'vitest';
import { registerCommands } from './commands.ts';

const withAction = new Set<Command>();

class Recording extends Command {
  override createCommand = (name?: string): Command => new Recording(name);
  override action(handler: Parameters<Command['action']>[0]): this {
    withAction.add(this);
    return super.action(handler);
  }
}

const commands = Object.entries(await registerCommands(() => new Recording('lastro')));

/** Commands that have no result to print as JSON. */
const withoutJson = {
  'lastro api': 'a server; its ready line is always JSON',
  'lastro backup': 'a server; its ready line is always JSON',
  'lastro completion': 'prints a shell script',
};

it('every command accepts --json', () => {
  // A command inherits `--json` from its parent.
  const accepts = (command: Command | null): boolean =>
    command !== null && (command.options.some(({ long }) => long === '--json') || accepts(command.parent));
  const missing = commands.filter(([, command]) => withAction.has(command) && !accepts(command));
  expect(
    missing.map(([name]) => name),
    'add .option(...jsonOption)',
  ).toEqual(Object.keys(withoutJson));
});

it('every command, argument and option has a description', () => {
  const missing = commands.flatMap(([name, command]) => [
    ...(command.description() ? [] : [name]),
    ...[...command.registeredArguments, ...command.options]
      .filter(({ description }) => !description)
      .map((each) => `${name} ${each.name()}`),
  ]);
  expect(missing).toEqual([]);
});
