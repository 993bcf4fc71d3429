import { ExpectedError } from '../platform/errors.ts';
import type { OnNotice } from '../shared/notice.ts';
import { nearLimitNotice } from './notices.ts';
import type { ReadLimits } from './reading/protocol.ts';

export type Limits = {
  /** Max resident memory of the process. DuckDB gets 40 % of it. */
  readonly memoryBytes: number;
  /** Max duration of one batch, from its first file to its commit. */
  readonly batchMs: number;
  /** Max input bytes per batch, which keeps a batch within the memory and time limits. */
  readonly batchBytes: number;
  readonly batchFiles: number;
  readonly read: ReadLimits;
};

/**
 * Default limits of a batch. 700 MB of nested JSON give about 130 MB of Parquet, within the target file size
 * of 100 to 200 MB. Measured on 70,000 files (139 MB): a batch takes two seconds and 350 MB of memory.
 */
export const defaultLimits: Limits = {
  memoryBytes: 1_000_000_000,
  batchMs: 10 * 60_000,
  batchBytes: 700_000_000,
  batchFiles: 400_000,
  read: { maxDocumentBytes: 16 * 1024 * 1024, maxDepth: 512, maxFileBytes: 64 * 1024 * 1024 },
};

const warnAt = 0.8;
const megabytes = (bytes: number): string => `${Math.round(bytes / 1e6)} MB`;

/**
 * Monitors one batch. Calls `notice` once when time or memory passes 80 % of its limit. Aborts `signal` above
 * the limit, in which case nothing of the batch is committed.
 */
export const watchLimits = ({
  limits,
  batch,
  notice,
  rss = () => process.memoryUsage.rss(),
}: {
  limits: Limits;
  batch: string;
  notice: OnNotice;
  rss?: () => number;
}): { signal: AbortSignal; stop: () => void } => {
  const abort = new AbortController();
  const started = performance.now();
  const warned = new Set<string>();
  const check = (
    what: string,
    used: number,
    limit: number,
    show: (value: number) => string,
    advice: string,
  ): void => {
    if (used > limit) {
      abort.abort(
        new ExpectedError(
          `${batch}: ${what} ${show(used)} exceeds the limit of ${show(limit)}; ${advice}`,
          1,
        ),
      );
    } else if (used > limit * warnAt && !warned.has(what)) {
      warned.add(what);
      notice(nearLimitNotice({ batch, what, used: show(used), limit: show(limit), advice }));
    }
  };
  const poll = (): void => {
    const smaller = 'reduce the batch size (--batch-mb) or raise the limit';
    check('memory', rss(), limits.memoryBytes, megabytes, `${smaller} (--max-memory-mb)`);
    const seconds = (ms: number): string => `${Math.round(ms / 1000)} s`;
    check('time', performance.now() - started, limits.batchMs, seconds, `${smaller} (--max-batch-seconds)`);
  };
  const timer = setInterval(poll, 200);
  timer.unref();
  return { signal: abort.signal, stop: () => clearInterval(timer) };
};
