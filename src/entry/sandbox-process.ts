import { fork } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { ExpectedError } from '../platform/errors.ts';

export type SandboxAddresses = { readonly url: string; readonly issuer: string; readonly smtp: string };

export type SandboxProcess = SandboxAddresses & {
  /** Resolves when the process exits, with its last lines of standard error. */
  readonly ended: Promise<string>;
  readonly stop: () => Promise<void>;
};

const program = fileURLToPath(new URL('../../sandbox/main.ts', import.meta.url));

const isAddresses = (message: unknown): message is SandboxAddresses =>
  typeof message === 'object' && message !== null && 'url' in message && 'issuer' in message;

/**
 * Starts the sandbox in a child process, because it is not part of the product and can then use another core.
 * The child sends its addresses when ready, and exits when this process does, even if it is killed. It is
 * detached from the terminal's process group, so that Ctrl-C does not cut running orders off from their
 * partners.
 * @throws ExpectedError with the child's last error output if it exits before it is ready
 */
export const startSandboxProcess = async ({
  port,
  home,
}: {
  port: number;
  home: string;
}): Promise<SandboxProcess> => {
  const child = fork(program, ['--port', String(port), '--home', home], {
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    detached: true,
  });
  const words: string[] = [];
  if (child.stderr) {
    createInterface(child.stderr).on('line', (line) => {
      words.push(line);
      if (words.length > 10) words.shift();
    });
  }
  const ended = new Promise<string>((resolve) => {
    child.once('close', () => resolve(words.join('\n')));
    child.once('error', (error) => resolve(error.message));
  });
  // Wait for the message with the sandbox's addresses and ignore others: under `node --watch`, the child also
  // reports the files that it loads on the same IPC channel.
  const ready = new Promise<SandboxAddresses>((resolve) => {
    child.on('message', (message) => {
      if (isAddresses(message)) resolve(message);
    });
  });
  const answer = await Promise.race([ready, ended]);
  if (typeof answer === 'string') throw new ExpectedError(`the sandbox did not start: ${answer}`, 1);
  const stop = async (): Promise<void> => {
    child.kill('SIGTERM');
    const late = setTimeout(() => child.kill('SIGKILL'), 5_000);
    await ended;
    clearTimeout(late);
  };
  return { ...answer, ended, stop };
};
