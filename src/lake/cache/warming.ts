/**
 * Decides when files that several statements read are better downloaded whole. Ranges save bytes, but every statement
 * that reads them must load the extension and request each range, even a cached one.
 */
import { type SizedFile, totalBytes, type WholeFiles } from './whole-files.ts';

/** What could be downloaded in the time that one statement loses to ranges: a second, at 100 MB/s. */
const statementCostBytes = 100e6;

/** A statement waits for a download only if the panels of one dashboard would lose as much time. */
const maxAwaitedBytes = 6 * statementCostBytes;

const maxCountedFiles = 100_000;

export type Warming = {
  /** Whether a statement should wait for these files, because they are few and probably not read by it alone. */
  readonly isWorthWaiting: (files: readonly SizedFile[], isConcurrent: boolean) => boolean;
  /**
   * Counts a statement that read these files by ranges. Once such statements have lost as much time as the download
   * takes, it starts in the background.
   */
  readonly count: (files: readonly SizedFile[]) => void;
};

export const openWarming = (whole: WholeFiles, maxBytes: number, signal: AbortSignal): Warming => {
  const paidShares = new Map<string, number>();

  return {
    isWorthWaiting: (files, isConcurrent) =>
      totalBytes(files) <= maxAwaitedBytes &&
      (isConcurrent || files.some(({ path }) => paidShares.has(path))),

    count: (files) => {
      if (whole.neededBytes(files) > maxBytes) return;
      if (paidShares.size > maxCountedFiles) paidShares.clear();

      const share = statementCostBytes / Math.max(maxAwaitedBytes, totalBytes(files));
      for (const { path } of files) paidShares.set(path, (paidShares.get(path) ?? 0) + share);

      const due = files.filter(({ path }) => (paidShares.get(path) ?? 0) >= 1);
      for (const { path } of due) paidShares.delete(path);
      // If the download fails, statements go on reading ranges, and report the store's errors themselves.
      whole.pin(due, { signal }).then(
        ({ release }) => release(),
        () => {},
      );
    },
  };
};
