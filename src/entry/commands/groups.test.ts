import { Command } from 'commander';
import { describe, expect, it } from 'vitest';
import { registerCommands } from '../../../test/surface/commands.ts';
import { declaredEffect } from '../../platform/cli/effects.ts';
import { openCliContext } from './context.ts';
import { commandGroups } from './groups.ts';

const loadAll = async (): Promise<Command> => {
  const program = new Command('lastro');
  const context = openCliContext(process);
  // Load each group separately, as the CLI does, because one module may register several commands.
  for (const [name, { load }] of Object.entries(commandGroups)) {
    const group = new Command('lastro');
    (await load()).register(group, context);
    for (const command of group.commands)
      if (command.name() === name || !(command.name() in commandGroups)) program.addCommand(command);
  }
  await context.close();
  return program;
};

/** Returns a command's `--help` output, including any added help text. */
const helpOf = (command: Command): string => {
  let text = '';
  command.configureOutput({ writeOut: (part) => (text += part) }).outputHelp();
  return text;
};

type Leaf = { name: string; command: Command; parents: readonly Command[] };

const leavesOf = (command: Command, parents: readonly Command[] = []): Leaf[] => {
  const name = [...parents, command].map((each) => each.name()).join(' ');
  return command.commands.length === 0
    ? [{ name, command, parents }]
    : command.commands.flatMap((inner) => leavesOf(inner, [...parents, command]));
};

describe('command groups', () => {
  it("registers every listed command with a description and an example in its own or a parent's help", async () => {
    const program = await loadAll();
    expect(program.commands.map((command) => command.name()).sort()).toEqual(
      Object.keys(commandGroups).sort(),
    );
    const poor = leavesOf(program).filter(({ name, command, parents }) => {
      const example = new RegExp(`^[^\\w\\n]*(?:npx |[A-Z_]+=.* )?${name}(?: |$)`, 'm');
      const texts = [...parents, command].map((each) => helpOf(each).replace(/^Usage: .*$/m, ''));
      return command.description() === '' || !texts.some((text) => example.test(text));
    });
    expect(poor.map(({ name }) => name)).toEqual([]);
  });
});

describe('declared effects', () => {
  const allCommands = async () => Object.entries(await registerCommands());

  it('every command with an action declares its effect', async () => {
    const withAction = (await allCommands()).filter(([, command]) => command._actionHandler);

    expect(withAction.length).toBeGreaterThan(200);
    expect(withAction.filter(([, command]) => !declaredEffect(command)).map(([name]) => name)).toEqual([]);
  });

  it('every option on which an effect depends exists, and has no default', async () => {
    for (const [name, command] of await allCommands()) {
      const { onlyWith = [], unless = [] } = declaredEffect(command) ?? {};
      const unset = command.options.filter(({ defaultValue }) => defaultValue === undefined);

      expect(
        unset.map((option) => option.attributeName()),
        name,
      ).toEqual(expect.arrayContaining([...onlyWith, ...unless]));
    }
  });
});
