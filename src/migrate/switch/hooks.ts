import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Writable } from 'node:stream';
import { ExpectedError } from '../../platform/errors.ts';
import type { RecordLock } from '../state/record.ts';

// A hook is a shell command that the operator supplies to stop the applications' writes, allow them again, or
// point the applications at another database. It may be called twice. A hook keeps running if Lastro is
// killed, so its shell inherits the target's lock; otherwise a late thaw or switch could take effect during
// the next command.

/**
 * Shell code that runs the hook command in `$1`. Only the outer shell holds file descriptor 3, the connection
 * with the target's lock, so a daemon that the hook starts does not keep the lock. The trap makes that shell
 * wait for the hook after a signal.
 */
const holding = 'trap : INT TERM HUP; (exec sh -c "$1" 3>&-); exit $?';

const succeeded = async (what: string, child: ChildProcess): Promise<void> => {
  const [code, signal] = (await once(child, 'exit')) as [number | null, string | null];
  if (code !== 0) throw new ExpectedError(`${what} failed with ${code ?? signal}`, 1);
};

const slowSeconds = 15;

/** Says on standard error, beside the hook's own output, that it is still running. Only the operator can safely end it. */
const reportingDelay = (what: string, running: Promise<void>): Promise<void> => {
  let seconds = 0;
  const timer = setInterval(() => {
    seconds += slowSeconds;
    process.stderr.write(
      `lastro: ${what} is still running after ${seconds} s, and the source may be refusing writes. ` +
        'An ALTER DATABASE waits for all other sessions, unless it has WITH ROLLBACK IMMEDIATE\n',
    );
  }, slowSeconds * 1_000);

  return running.finally(() => clearInterval(timer));
};

/**
 * Runs a hook; its output goes to standard error. Errors do not repeat the command, which may contain a password.
 * @throws ExpectedError if its exit code is not 0
 */
export const runHook = (
  what: string,
  command: string,
  lock?: RecordLock | Writable | null,
): Promise<void> => {
  const hook = spawn('sh', ['-c', holding, 'sh', command], { stdio: ['ignore', 2, 2, lock ?? 'ignore'] });
  return reportingDelay(what, succeeded(what, hook));
};

/**
 * Starts a watchdog process that outlives this one and thaws the source if its standard input closes without
 * a message, for any reason. The freeze hook also holds that input open, so the thaw cannot run before the
 * freeze ends.
 */
export const guardThaw = (command: string, lock?: RecordLock) => {
  const guard = spawn('sh', ['-c', `read word && exit 0; ${holding}`, 'sh', command], {
    // The watchdog gets its own process group, so that Ctrl-C at the terminal does not reach it.
    detached: true,
    stdio: ['pipe', 2, 2, lock ?? 'ignore'],
  });
  const ended = succeeded('THE SOURCE MAY STILL BE FROZEN: the --thaw command', guard);
  // Prevents an unhandled rejection: a failure of the thaw command is reported through the promise that `end`
  // returns.
  ended.catch(() => {});
  guard.stdin?.on('error', () => {});
  const end = (word: string): Promise<void> => {
    if (!guard.stdin?.writableEnded) guard.stdin?.end(word);
    return ended;
  };
  return {
    /** Runs the hook that freezes the source. @throws ExpectedError if it fails */
    freeze: (hook: string) => runHook('The --freeze command', hook, guard.stdin),
    /** Stops the watchdog without thawing, so that the source stays frozen whatever happens next. */
    keepFrozen: () => end('keep\n'),
    /** Thaws the source, and waits for it. @throws ExpectedError if the hook fails */
    thaw: () => reportingDelay('The --thaw command', end('')),
  };
};
