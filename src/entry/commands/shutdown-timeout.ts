import type { Writable } from 'node:stream';

/** The shutdown timeout. Amazon ECS and Kubernetes kill a process 30 s after SIGTERM. */
const shutdownTimeoutMs = 25_000;

/**
 * Call it when a service starts to shut down. If the shutdown exceeds its timeout, because a database or store does not
 * respond, the process exits with a message. Nothing is lost: other processes, or the next start, continue the
 * unfinished work.
 */
export const startShutdownTimeout = (stderr: Writable): void => {
  setTimeout(() => {
    stderr.write(
      `lastro: shutdown timed out after ${shutdownTimeoutMs / 1_000} s; unfinished work resumes in another process or ` +
        'at the next start\n',
    );
    process.exit(1);
  }, shutdownTimeoutMs).unref();
};
