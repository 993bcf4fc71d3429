import { spawn } from 'node:child_process';
import { addAbortListener, once } from 'node:events';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import type { Pool } from 'pg';
import type { CliContext } from '../../src/platform/cli/context.ts';
import { ExpectedError } from '../../src/platform/errors.ts';

/** A running installation that receives sample data. `examples` is the folder that `copyExamples` returned. */
export type Demo = { context: CliContext; db: Pool; api: string; days: number; examples: string };

const program = fileURLToPath(new URL('../../src/entry/lastro.ts', import.meta.url));

/** Copies the examples into `folder`, because Node does not run TypeScript under `node_modules`. Returns the copy. */
export const copyExamples = async (folder: string): Promise<string> => {
  const copy = join(folder, 'examples');
  await cp(new URL('../../examples', import.meta.url), copy, { recursive: true });
  return copy;
};

/**
 * Runs a command as a user would type it, and returns its standard output. If the demo is interrupted, it stops the
 * command and waits for its exit.
 * @throws ExpectedError with the end of the command's output if it fails
 */
export const lastro = async (
  { context }: Demo,
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
): Promise<string> => {
  context.signal.throwIfAborted();
  const child = spawn(process.execPath, [program, ...args], {
    env: { ...context.env, ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const listener = addAbortListener(context.signal, () => child.kill());

  const [output, errors, [code]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'close'),
  ]).finally(listener[Symbol.dispose]);

  if (code !== 0)
    throw new ExpectedError(`"lastro ${args.join(' ')}" failed:\n${(output + errors).slice(-2_000)}`, 1);
  return output;
};
