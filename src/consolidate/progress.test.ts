import { describe, expect, it, vi } from 'vitest';
import { showBytes } from '../shared/bytes.ts';
import type { Notice } from '../shared/notice.ts';
import { defaultLimits, watchLimits } from './limits.ts';
import { sourceEmptyNotice } from './notices.ts';
import type { Plan } from './plan.ts';
import { openProgress } from './progress.ts';

const plan = {
  files: 1_000,
  bytes: 2e6,
  skipped: 5,
  ignored: 0,
  deferred: 0,
  batches: [{}],
} as unknown as Plan;

const recorded = (isTTY: boolean) => {
  const written: string[] = [];
  let now = 0;
  const progress = openProgress({ isTTY, write: (text) => written.push(text) }, () => now);
  return {
    written,
    progress,
    pass: (ms: number) => {
      now += ms;
    },
  };
};

describe('progress', () => {
  it('draws a progress bar with the rate and time left in a terminal, and clears the bar to print a notice', () => {
    const { written, progress, pass } = recorded(true);
    progress.planned(plan);
    expect(written.pop()).toBe('1,000 files, 2.0 MB, in 1 batch (5 already loaded)\n');
    pass(1_000);
    progress.progress(250, 5e5);
    expect(written.pop()).toBe(
      '\r\u001b[K[======                  ] 250 of 1,000 files, 250/s, 500.0 kB/s, 3 s left',
    );
    pass(10);
    progress.progress(10, 1e4);
    expect(written).toEqual([]);
    progress.notice(sourceEmptyNotice({ source: 'in/', table: 'raw.events' }));
    expect(written).toEqual(['\r\u001b[K', 'in/ has never had a file for raw.events; check its name\n']);
  });

  it('prints a progress line every minute when the output is not a terminal', () => {
    const { written, progress, pass } = recorded(false);
    progress.planned(plan);
    pass(59_000);
    progress.progress(300, 6e5);
    pass(1_000);
    progress.progress(600, 12e5);
    expect(written.slice(1)).toEqual(['read 900 of 1,000 files, 15/s, 30.0 kB/s, 7 s left\n']);
    progress.end();
    expect(written).toHaveLength(2);
  });

  it('formats byte counts with decimal units', () => {
    expect([0, 550.374, 999, 1_000, 1.25e9].map(showBytes)).toEqual([
      '0 B',
      '550 B',
      '999 B',
      '1.0 kB',
      '1.3 GB',
    ]);
  });
});

describe('batch time and memory limits', () => {
  it('warns once when a batch reaches 80 % of its time or memory limit, and aborts the batch above the limit', () => {
    vi.useFakeTimers();
    const notices: string[] = [];
    let memory = 790e6;
    const limits = { ...defaultLimits, memoryBytes: 1e9, batchMs: 10_000 };
    const notice = ({ message }: Notice): number => notices.push(message);
    const watch = watchLimits({ limits, batch: 'batch 1', notice, rss: () => memory });
    vi.advanceTimersByTime(1_000);
    expect(notices).toEqual([]);
    memory = 850e6;
    vi.advanceTimersByTime(1_000);
    expect(notices).toEqual([
      expect.stringMatching(/^batch 1: memory 850 MB, over 80 % of the limit of 1000 MB/),
    ]);
    vi.advanceTimersByTime(7_000);
    expect(notices.at(1)).toMatch(/^batch 1: time 8 s, over 80 % of the limit of 10 s/);
    expect(watch.signal.aborted).toBe(false);
    memory = 1_100e6;
    vi.advanceTimersByTime(200);
    watch.stop();
    expect(String(watch.signal.reason)).toMatch(/memory 1100 MB exceeds the limit of 1000 MB/);
    expect(notices).toHaveLength(2);
  });
});
