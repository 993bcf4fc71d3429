import type { CliContext } from './context.ts';

export type ProgressStream = Pick<CliContext['stderr'], 'isTTY'> & {
  readonly write: (text: string) => unknown;
};

const terminalEveryMs = 100;
const logEveryMs = 60_000;

/**
 * Reports progress. On a terminal it updates one line in place; otherwise it writes a line every minute.
 */
export const openProgressLine = (stream: ProgressStream, now: () => number = () => performance.now()) => {
  const isTerminal = stream.isTTY === true;
  let shownAt = now();
  let isShown = false;
  const end = (): void => {
    if (isTerminal && isShown) stream.write('\r\u001b[K');
    isShown = false;
  };
  return {
    isTerminal,
    /** Shows the progress text, throttled. On a terminal, `isLast` bypasses the throttle. */
    show: (text: () => string, isLast = false): void => {
      const at = now();
      if (at - shownAt < (isTerminal ? terminalEveryMs : logEveryMs) && !(isTerminal && isLast)) return;
      shownAt = at;
      isShown = true;
      stream.write(isTerminal ? `\r\u001b[K${text()}` : `${text()}\n`);
    },
    /** Clears the progress line and prints a permanent message. */
    print: (message: string): void => {
      end();
      stream.write(`${message}\n`);
    },
    end,
  };
};
