import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import { messageOf } from '../../shared/errors.ts';
import type { RunOrigin } from './runs.ts';
import { type WarmCommand, warmArgument } from './warm-process.ts';

const program = fileURLToPath(new URL('../../entry/lastro.ts', import.meta.url));

type Outcome = {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  /** True if the command was asked to stop before it finished. */
  readonly isStopped?: boolean;
  /** Set if the command did not stop, and was killed. */
  readonly killedBecause?: string | undefined;
};

/**
 * Runs a command line of lastro in a child process, so that its memory, threads and crashes affect no other run. With
 * `warm`, the process may be one that has finished another small command (see `serveCommands`).
 */
export type RunLastro = (
  args: readonly string[],
  options: {
    signal: AbortSignal;
    origin?: RunOrigin;
    warm?: boolean | undefined;
    env?: NodeJS.ProcessEnv | undefined;
  },
) => Promise<Outcome>;

/** Trailing characters of standard error to keep, since the end says why a command failed. */
const keptCharacters = 4_000;

/**
 * Limits of the pool of idle child processes, each of which holds about 250 MB. The idle timeout exceeds the
 * default five minutes between scheduled runs, so that the next run can reuse a process.
 */
const idle = { processes: 2, ms: 6 * 60_000 };

/**
 * Runs `lastro` commands in child processes, with this process's `LASTRO_HOME` and settings. If `signal` or
 * `stopping` aborts, the command is asked to stop at its next safe point. If `killing` aborts, it is killed, and fails
 * with that signal's reason. Disposing of `afterJobs` ends the idle processes, and waits for them.
 */
export const openRunLastro = ({
  home,
  stopping,
  killing,
  afterJobs,
}: {
  home: string;
  stopping: AbortSignal;
  killing?: AbortSignal | undefined;
  afterJobs?: Pick<AsyncDisposableStack, 'defer'>;
}): RunLastro => {
  const pool = openIdlePool(stopping);
  afterJobs?.defer(pool.close);

  return async (args, { signal: asked, origin, warm = false, env: added }) => {
    const signal = AbortSignal.any([asked, stopping]);
    const env = {
      ...process.env,
      ...added,
      LASTRO_HOME: home,
      ...(origin ? { LASTRO_RUN_TRIGGER: origin.trigger, LASTRO_RUN_BY: origin.startedBy } : {}),
      LASTRO_RUN_JOB: origin?.jobId ?? '',
    };
    if (!warm) {
      const child = spawn(process.execPath, [program, ...args], { env, stdio: ['ignore', 'pipe', 'pipe'] });
      return (await outcomeOf(child, { signal, killing })).outcome;
    }
    const child =
      pool.take() ??
      spawn(process.execPath, [program, warmArgument], { env, stdio: ['ignore', 'pipe', 'pipe', 'ipc'] });
    const command: WarmCommand = { args, env, endMark: `\0${randomUUID()}` };
    const ending = outcomeOf(child, { signal, killing }, command.endMark);
    // Send errors are ignored: if the child has died, `outcomeOf` reports its exit.
    child.send(command, () => {});
    const { outcome, isAlive } = await ending;
    if (isAlive && !signal.aborted) pool.keep(child);
    else if (isAlive) dismiss(child);
    return outcome;
  };
};

/** Collects a child's output until it exits, or until both outputs end with `endMark`. */
const outcomeOf = (
  child: ChildProcess,
  { signal, killing }: { signal: AbortSignal; killing: AbortSignal | undefined },
  endMark?: string,
): Promise<{ outcome: Outcome; isAlive: boolean }> =>
  new Promise((resolve, reject) => {
    const texts = { stdout: '', stderr: '' };
    const stop = (): void => void child.kill('SIGTERM');
    let killedBecause: string | undefined;
    const kill = (): void => {
      killedBecause = messageOf(killing?.reason);
      child.kill('SIGKILL');
    };
    const end = (code: number, isAlive: boolean): void => {
      signal.removeEventListener('abort', stop);
      killing?.removeEventListener('abort', kill);
      child.off('error', reject).off('close', onClose);
      for (const stream of [child.stdout, child.stderr]) stream?.removeAllListeners('data');
      const [stdout = '', stderr = ''] = [texts.stdout, texts.stderr].map((text) =>
        text.replace(endMark ?? '', ''),
      );
      const isStopped = signal.aborted && !killing?.aborted;
      resolve({ outcome: { code, stdout, stderr, isStopped, killedBecause }, isAlive });
    };
    // A process killed by a signal has no exit code.
    const onClose = (code: number | null): void => end(code ?? 1, false);
    for (const name of ['stdout', 'stderr'] as const) {
      child[name]?.setEncoding('utf8').on('data', (chunk: string) => {
        texts[name] = (texts[name] + chunk).slice(name === 'stderr' ? -keptCharacters : 0);
        if (endMark !== undefined && texts.stdout.includes(endMark) && texts.stderr.includes(endMark))
          end(0, true);
      });
    }
    signal.addEventListener('abort', stop, { once: true });
    killing?.addEventListener('abort', kill, { once: true });
    child.once('error', reject).once('close', onClose);
    if (signal.aborted) stop();
  });

/** Ends a reusable child process, which exits when its IPC channel closes. */
const dismiss = (child: ChildProcess): void => {
  if (child.connected) child.disconnect();
};

/** An idle child must not keep its parent running. */
const setReferenced = (child: ChildProcess, isReferenced: boolean): void => {
  const pipes = [child.stdout, child.stderr].filter((stream) => stream instanceof Socket);
  for (const handle of [child, child.channel, ...pipes]) {
    if (isReferenced) handle?.ref();
    else handle?.unref();
  }
};

const openIdlePool = (stopping: AbortSignal) => {
  const waiting = new Map<ChildProcess, NodeJS.Timeout>();
  const remove = (child: ChildProcess): void => {
    clearTimeout(waiting.get(child));
    waiting.delete(child);
  };
  const retire = (child: ChildProcess): void => {
    remove(child);
    dismiss(child);
  };
  stopping.addEventListener('abort', () => [...waiting.keys()].forEach(retire), { once: true });
  return {
    take: (): ChildProcess | undefined => {
      for (const child of [...waiting.keys()].reverse()) {
        remove(child);
        if (!child.connected) continue;
        setReferenced(child, true);
        return child;
      }
      return undefined;
    },
    keep: (child: ChildProcess): void => {
      setReferenced(child, false);
      waiting.set(child, setTimeout(() => retire(child), idle.ms).unref());
      for (const oldest of [...waiting.keys()].slice(0, -idle.processes)) retire(oldest);
    },
    close: async (): Promise<void> => {
      const alive = [...waiting.keys()].filter(({ connected }) => connected);
      for (const child of alive) {
        child.ref();
        retire(child);
      }
      await Promise.all(alive.map((child) => once(child, 'exit')));
    },
  };
};
