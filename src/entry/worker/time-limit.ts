/** `--max-minutes` must end a pass even if the store or the database never answers. */
import type { CliContext } from '../../platform/cli/context.ts';

/** `timeUp` asks the runs to stop, and `killing` kills those that have not. */
export type TimeLimit = {
  readonly timeUp: AbortSignal;
  readonly killing: AbortSignal;
  /** Called once the pass has printed its result. */
  readonly onPrinted: () => void;
};

/** A healthy run may need minutes to stop, for example while it fits a model or compacts a partition. */
const killAfterMinutes = 9;
/** The rest of the grace period lets the pass record the killed runs and send their alerts. */
const exitAfterMinutes = 10;

/** The fields of a pass that has no result. */
export const blankPass = {
  runs: [],
  alerts: [],
  stopped: false,
  notices: [],
  behind: [],
  quarantined: 0,
  overwritten: 0,
  tombstones: 0,
};

const overdue = (what: string, minutes: number): string =>
  `${what} had not stopped ${minutes} minutes after --max-minutes, and was killed; check the store and the database with lastro doctor --role data`;

/** Starts the clock. Its timers are never cleared, since a hanging connection may also outlive the command. */
export const startTimeLimit = (
  { stdout, stderr }: Pick<CliContext, 'stdout' | 'stderr'>,
  {
    once,
    maxMinutes,
    json,
  }: { readonly once?: boolean; readonly maxMinutes?: number; readonly json?: boolean | undefined },
): TimeLimit => {
  const timeUp = new AbortController();
  const killing = new AbortController();
  let isPrinted = false;

  const exit = (): void => {
    const error = overdue('the pass', exitAfterMinutes);
    const result = { ...blankPass, stopped: true, runId: null, outcome: 'failed', error };
    if (json && !isPrinted) stdout.write(`${JSON.stringify(result)}\n`);
    stderr.write(`lastro: ${error}\n`);
    process.exit(1);
  };

  // A custom source may call `process.exit(0)`, or wait for a promise that never settles.
  const requireReport = (code: number): void => {
    if (code !== 0) return;
    stderr.write('lastro: the pass ended before its report\n');
    process.exitCode = 1;
  };
  if (once) process.once('exit', requireReport);

  if (maxMinutes !== undefined) {
    const after = (minutes: number, act: () => void): void =>
      void setTimeout(act, (maxMinutes + minutes) * 60_000).unref();
    after(0, () => timeUp.abort());
    after(killAfterMinutes, () => killing.abort(new Error(overdue('the run', killAfterMinutes))));
    after(exitAfterMinutes, exit);
  }

  return {
    timeUp: timeUp.signal,
    killing: killing.signal,
    onPrinted: () => {
      isPrinted = true;
      process.off('exit', requireReport);
    },
  };
};
