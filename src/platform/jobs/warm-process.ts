import { setTimeout as sleep } from 'node:timers/promises';
import { write } from '../cli/context.ts';
import { reloadDefinitions } from '../cli/definition-imports.ts';
import { emptyWorkFolders } from '../cli/temp-dir.ts';

/**
 * The command-line argument that starts a reusable (warm) child process, which receives its commands from its
 * parent.
 */
export const warmArgument = '--warm';

/**
 * A command for a reusable child process. The process writes `endMark` to stdout and stderr if the command
 * succeeded and it can take another.
 */
export type WarmCommand = {
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly endMark: string;
};

/**
 * A process is not reused after a long command, for which start-up time hardly matters, or once its memory
 * has grown.
 */
const limits = { runMs: 30_000, rssBytes: 512 * 1024 * 1024, commands: 100 };

/** How long to wait for the sockets and files of a finished command to close. */
const settle = { tries: 20, ms: 10 };

const nextCommand = (): Promise<WarmCommand | undefined> =>
  new Promise((resolve) => {
    const end = (command?: WarmCommand): void => {
      process.off('message', end).off('disconnect', end);
      resolve(command);
    };
    if (process.connected) process.on('message', end).on('disconnect', end);
    else resolve(undefined);
  });

/** Whether the command has left no timer, socket or child process that could act during the next one. */
const isIdle = async (): Promise<boolean> => {
  for (let attempt = 0; attempt < settle.tries; attempt++) {
    // Open pipes do not count as activity: they are this process's stdout, stderr and IPC channel to its
    // parent.
    if (process.getActiveResourcesInfo().every((resource) => resource === 'PipeWrap')) return true;
    await sleep(settle.ms);
  }
  return false;
};

/**
 * Runs the parent process's `lastro` commands one after another, which saves loading Node and Lastro for
 * each. Every command gets its own environment, connections and temporary files, and reloads the modules that
 * users wrote. The process ends after any command that fails, exceeds the time or memory in `limits`, or
 * leaves something running. Returns the exit code of the last command.
 */
export const serveCommands = async (run: (args: readonly string[]) => Promise<number>): Promise<number> => {
  for (let count = 1; ; count++) {
    const command = await nextCommand();
    if (!command) return 0;
    for (const name of Object.keys(process.env)) if (!(name in command.env)) delete process.env[name];
    Object.assign(process.env, command.env);
    reloadDefinitions();
    const begun = performance.now();
    const code = await run(command.args);
    const isSmall = performance.now() - begun < limits.runMs && process.memoryUsage.rss() < limits.rssBytes;
    if (code !== 0 || !isSmall || count === limits.commands || !process.connected || !(await isIdle()))
      return code;
    await emptyWorkFolders();
    await Promise.all([write(process.stdout, command.endMark), write(process.stderr, command.endMark)]);
    process.stdout.removeAllListeners('error');
  }
};
