import { setTimeout as sleep } from 'node:timers/promises';
import { openProgressLine, type ProgressStream } from '../../platform/cli/progress-line.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { counted } from '../../shared/wording/counted.ts';
import { isEnded, type Report } from '../report.ts';
import { findReport } from '../requests/requests.ts';

const pollIntervalMs = 250;
const barWidth = 24;

const line = ({ status, progress }: Report): string => {
  if (status === 'queued') return 'queued';
  const { rows, expectedRows } = progress ?? {};
  if (expectedRows == null) return 'running';
  const done = rows ?? 0;
  const part = expectedRows === 0 ? 1 : Math.min(1, done / expectedRows);
  const filled = Math.round(part * barWidth);
  const bar = `[${'='.repeat(filled)}${' '.repeat(barWidth - filled)}]`;
  return `${bar} ${done.toLocaleString('en-US')} of ${counted(expectedRows, 'row')}`;
};

/** Shows a report's progress until it finishes or `signal` aborts, and returns its latest state. */
export const followReport = async (
  { db }: { db: Db },
  id: string,
  { stderr, signal }: { stderr: ProgressStream; signal: AbortSignal },
): Promise<Report> => {
  const shown = openProgressLine(stderr);
  try {
    for (;;) {
      const report = await findReport(db, null, id);
      if (isEnded(report) || signal.aborted) return report;
      shown.show(() => line(report));
      await sleep(pollIntervalMs, undefined, { signal }).catch(() => {});
    }
  } finally {
    shown.end();
  }
};
