import { EventEmitter } from 'node:events';
import { Readable, Writable } from 'node:stream';
import { runCommandLine } from '../../../src/entry/command-line.ts';

export type Ended = { readonly exitCode: number; readonly stdout: string; readonly stderr: string };

/** Runs a whole command line in this process, as if it were typed in `folder` with only these variables set. */
export const runInFolder = async (
  folder: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
): Promise<Ended> => {
  const texts = { stdout: '', stderr: '' };
  const into = (name: keyof typeof texts): Writable =>
    new Writable({
      write: (chunk, _, done) => {
        texts[name] += String(chunk);
        done();
      },
    });
  const streams = { stdin: Readable.from([]), stdout: into('stdout'), stderr: into('stderr') };
  const proc = Object.assign(new EventEmitter(), { ...streams, env }) as unknown as NodeJS.Process;
  const before = process.cwd();
  process.chdir(folder);
  try {
    return { exitCode: await runCommandLine(proc, args), ...texts };
  } finally {
    process.chdir(before);
  }
};
