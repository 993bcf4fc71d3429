import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import type { Desk } from '../services/builders/desk.ts';

const program = fileURLToPath(new URL('./worker-process.ts', import.meta.url));

export type CrashingWorker = {
  readonly kill: () => void;
  /** Resolves to the signal that ended the worker, or null if it exited normally. */
  readonly ended: Promise<NodeJS.Signals | null>;
};

/**
 * Starts a worker process on a desk's database. It kills itself at the `at`-th hit of the failpoint `point`.
 */
export const startWorkerProcess = async (
  desk: Pick<Desk, 'databaseUrl' | 'home' | 'sandbox'>,
  { point, at = 1, env = {} }: { point?: string; at?: number; env?: Record<string, string> } = {},
): Promise<CrashingWorker> => {
  const child: ChildProcess = spawn(process.execPath, [program], {
    // The worker exits when its standard input closes, so it cannot outlive the test.
    stdio: ['pipe', 'pipe', 'inherit'],
    env: {
      ...process.env,
      DATABASE_URL: desk.databaseUrl,
      LASTRO_HOME: desk.home,
      LASTRO_LOG_LEVEL: 'fatal',
      PARTNERS_URL: desk.sandbox.url,
      OIDC_ISSUER: desk.sandbox.issuer,
      // Low concurrency, so that repeated kills do not exhaust the retries of the same jobs.
      WORKER_CONCURRENCY: '4',
      ...env,
      ...(point === undefined ? {} : { CRASH_POINT: point, CRASH_AT: String(at) }),
    },
  });
  const ended = once(child, 'exit').then(([, signal]) => signal as NodeJS.Signals | null);
  if (child.stdout) await Promise.race([once(child.stdout, 'data'), ended]);
  return { kill: () => void child.kill('SIGKILL'), ended };
};
