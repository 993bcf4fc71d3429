import type { Command } from 'commander';
import { commandSections, loadAllCommands } from '../../src/entry/commands/groups.ts';
import type { CliContext } from '../../src/platform/cli/context.ts';
import { code, page, table } from './markdown.ts';

const blocksOf = (command: Command, path: string): string[] => {
  const help = command.createHelp();
  const rows = [
    ...help.visibleArguments(command).map((each) => [code(each.name()), help.argumentDescription(each)]),
    ...command.options
      .filter(({ hidden }) => !hidden)
      .map((each) => [code(each.flags), help.optionDescription(each)]),
  ];
  const usage = command.registeredArguments.map((each) => {
    const name = `${each.name()}${each.variadic ? '...' : ''}`;
    return each.required ? `<${name}>` : `[${name}]`;
  });
  return [
    `## ${code([path, ...usage].join(' '))}`,
    `${command
      .description()
      .replace(/^./, (first) => first.toUpperCase())
      .replace(/\.$/, '')}.`,
    ...(rows.length > 0 ? [table(['Parameter', 'Description'], rows)] : []),
    ...command.commands.flatMap((child) => blocksOf(child, `${path} ${child.name()}`)),
  ];
};

const fileName = (heading: string): string => `${heading.toLowerCase().replaceAll(/[^a-z]+/g, '-')}.md`;

/** Returns an index, and one page for each section of `lastro --help`, by their paths. */
export const commandPages = async (): Promise<Record<string, string>> => {
  // An empty CLI context is enough, because registering a command does not run its action.
  const commands = await loadAllCommands({ env: {} } as CliContext);
  const pages: Record<string, string> = {};
  const index: string[][] = [];

  for (const [heading, groups] of Object.entries(commandSections)) {
    const members = commands.filter((each) => each.name() in groups);
    const path = `commands/${fileName(heading)}`;
    const blocks = members.flatMap((each) => blocksOf(each, `lastro ${each.name()}`));

    pages[`docs/reference/${path}`] = page(
      `Commands: ${heading}`,
      'See also [all commands](../commands.md).',
      blocks,
    );
    index.push([`[${heading}](${path})`, members.map((each) => code(each.name())).join(', ')]);
  }

  pages['docs/reference/commands.md'] = page(
    'Commands',
    'Results go to standard output; progress and logs go to standard error. Exit codes: 0 success, 1 failure or a negative result, 2 invalid usage or input, 3 a cancelled run. `--help` adds examples.',
    [table(['Page', 'Commands'], index)],
  );
  return pages;
};
