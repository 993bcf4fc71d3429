import type { Command } from 'commander';

/** Lets a command that has `--output` accept `--out` too, which is what other commands call it. */
export const acceptsOut = (command: Command): Command =>
  command
    .option('--out <file>', 'the same as --output')
    .on('option:out', (file: string) => command.setOptionValue('output', file));
